package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.files.SyncTimes;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.ratis.FlushingServer;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A leader whose disk stalls transfers leadership. */
final class DiskStallDetectorTest {

  private static final Duration TICK = Duration.ofMillis(200);
  private static final StoreConfig CONFIG =
      StoreConfig.of("c", "n1", Member.parseAll("n1=h:1,n2=h:2,n3=h:3"), Path.of("n1"));

  private final VirtualTime time = new VirtualTime();
  private final Server server = new Server();
  private final DiskStallDetector disk =
      new DiskStallDetector(
          CONFIG,
          server,
          new SlowDiskPolicy(new SyncTimes(time), CompletableFuture::new, TICK, time),
          time);

  private void pass(Duration duration) {
    for (Duration passed = Duration.ZERO;
        passed.compareTo(duration) < 0;
        passed = passed.plus(TICK)) {
      time.advance(TICK);
      disk.tick();
    }
  }

  @Test
  void stalledLeaderTransfersLeadershipToTheMostUpToDateFollower() {
    server.last = 12;
    server.lead(follower("n2", 11), follower("n3", 12));

    pass(CONFIG.electionTimeoutMax());
    assertThat(server.transferees).isEmpty();
    pass(TICK);

    assertThat(server.transferees).containsExactly("n3");
  }

  @Test
  void reportsTheStallDuration() {
    server.last = 11;
    server.flushed = 11;
    pass(Duration.ofSeconds(2));
    assertThat(disk.stallDuration()).isZero();

    server.last = 12;
    pass(Duration.ofSeconds(2));
    assertThat(disk.stallDuration()).isEqualTo(Duration.ofSeconds(2));

    server.flushed = 12;
    pass(TICK);
    assertThat(disk.stallDuration()).isZero();
  }

  @Test
  void failedTransferIsRetried() {
    server.last = 12;
    server.lead(follower("n2", 11));

    pass(Duration.ofSeconds(6));
    assertThat(server.transferees).containsExactly("n2");
    pass(TICK.multipliedBy(2));
    assertThat(server.transferees).containsExactly("n2", "n2");
  }

  @Test
  void leaderStaysIfNoFollowerHasFlushedMore() {
    server.last = 12;
    server.lead(follower("n2", 10), follower("n3", -1));

    pass(Duration.ofMinutes(1));

    assertThat(server.transferees).isEmpty();
  }

  @Test
  void timeBeforeTheFirstCheckOfAnEmptyLogIsNotAStall() {
    server.flushed = -1;
    server.last = 0;
    time.advance(Duration.ofSeconds(5));

    pass(TICK);
    assertThat(disk.warning()).isEmpty();
    pass(CONFIG.electionTimeoutMax());
    assertThat(disk.warning()).isPresent();
  }

  @Test
  void idleLogIsNotAStall() {
    server.last = 10;
    server.lead(follower("n2", 10), follower("n3", 10));

    pass(Duration.ofMinutes(1));
    server.last = 11; // the idle time before this entry does not count as a stall
    pass(CONFIG.electionTimeoutMax());

    assertThat(server.transferees).isEmpty();
  }

  @Test
  void slowDiskThatMakesProgressIsNotAStall() {
    server.lead(follower("n2", 1_000), follower("n3", 1_000));
    for (long entry = 11; entry < 100; entry++) {
      server.last = entry + 5;
      server.flushed = entry;
      pass(CONFIG.electionTimeoutMax().minus(TICK));
    }
    assertThat(server.transferees).isEmpty();
  }

  @Test
  void stalledFollowerRequestsNoTransfer() {
    server.last = 12;

    pass(Duration.ofMinutes(1));

    assertThat(server.transferees).isEmpty();
  }

  @Test
  void warningLastsUntilTheStallEnds() {
    server.last = 12;
    pass(CONFIG.electionTimeoutMax());
    assertThat(disk.warning()).isEmpty();

    pass(Duration.ofSeconds(3));
    assertThat(disk.warning())
        .get()
        .asString()
        .contains("Raft log not flushed for", "check the disk of n1");

    server.flushed = 12;
    pass(TICK);
    assertThat(disk.warning()).isEmpty();
  }

  private static LeaderView.Follower follower(String id, long matchIndex) {
    return new LeaderView.Follower(id, true, Duration.ofMillis(10), matchIndex);
  }

  private static final class Server implements FlushingServer {
    long last = 10;
    long flushed = 10;
    Optional<LeaderView> lead = Optional.empty();
    final List<String> transferees = new ArrayList<>();

    void lead(LeaderView.Follower... followers) {
      lead = Optional.of(new LeaderView(Duration.ofHours(1), List.of(followers)));
    }

    @Override
    public long lastIndex() {
      return last;
    }

    @Override
    public long flushedIndex() {
      return flushed;
    }

    @Override
    public Optional<LeaderView> lead() {
      return lead;
    }

    @Override
    public CompletableFuture<Boolean> transfer(String to, Duration limit) {
      transferees.add(to);
      return CompletableFuture.completedFuture(false);
    }
  }
}
