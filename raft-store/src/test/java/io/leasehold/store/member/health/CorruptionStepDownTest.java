package io.leasehold.store.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A leader with a corrupt table transfers leadership. */
final class CorruptionStepDownTest {

  private static final StoreConfig CONFIG =
      StoreConfig.of("c", "n1", Member.parseAll("n1=h:1,n2=h:2,n3=h:3"), Path.of("n1"));

  private final VirtualTime time = new VirtualTime();
  private final Server server = new Server();
  private boolean isDamaged = true;
  private final CorruptionStepDown stepDown =
      new CorruptionStepDown(CONFIG, () -> isDamaged, server, time);

  @Test
  void leadershipGoesToTheMostUpToDateFollower() {
    server.lead(follower("n2", 11), follower("n3", 12));

    stepDown.tick();

    assertThat(server.requests).containsExactly("transfer to n3");
  }

  @Test
  void failedTransferAsksTheFollowerToCampaign() {
    server.transfers = false;
    server.lead(follower("n2", 11));

    stepDown.tick();

    assertThat(server.requests).containsExactly("transfer to n2", "stand, n2");
  }

  @Test
  void repeatedStepDownsBackOffExponentially() {
    server.lead(follower("n2", 11));
    List<Duration> at = new ArrayList<>();

    for (Duration since = Duration.ZERO;
        since.compareTo(Duration.ofMinutes(4)) < 0;
        since = since.plusSeconds(1)) {
      int requests = server.requests.size();
      stepDown.tick();
      if (server.requests.size() > requests) {
        at.add(since);
      }
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(at)
        .extracting(Duration::toSeconds)
        .containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
  }

  @Test
  void leaderWithoutAResponsiveFollowerKeepsLeading() {
    server.lead(new LeaderView.Follower("n2", true, Duration.ofMinutes(1), 11));
    stepDown.tick();
    assertThat(server.requests).isEmpty();

    server.lead(follower("n2", 11));
    stepDown.tick();
    assertThat(server.requests).isNotEmpty();
  }

  @Test
  void leaderWithAnIntactTableKeepsLeading() {
    isDamaged = false;
    server.lead(follower("n2", 11));

    stepDown.tick();

    assertThat(server.requests).isEmpty();
  }

  private static LeaderView.Follower follower(String id, long matchIndex) {
    return new LeaderView.Follower(id, true, Duration.ofMillis(10), matchIndex);
  }

  private static final class Server implements CorruptionStepDown.Server {
    boolean transfers = true;
    private Optional<LeaderView> lead = Optional.empty();
    final List<String> requests = new ArrayList<>();

    void lead(LeaderView.Follower... followers) {
      lead = Optional.of(new LeaderView(Duration.ofHours(1), List.of(followers)));
    }

    @Override
    public Optional<LeaderView> lead() {
      return lead;
    }

    @Override
    public CompletableFuture<Boolean> transfer(String to, Duration limit) {
      requests.add("transfer to " + to);
      return CompletableFuture.completedFuture(transfers);
    }

    @Override
    public void requestCampaign(String other) {
      requests.add("stand, " + other);
    }
  }
}
