package io.leasehold.raft.simulation;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.Limits;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.codec.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Measures the log traffic and lease losses of many idle remote clients. Each client holds 10
 * leases with a TTL of 10 s. Time is virtual, so CPU and disk limits do not show.
 */
final class SessionScale {

  static final int LEASES_PER_CLIENT = 10;

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration PHASE = TTL.multipliedBy(2);

  private final World world = new World(1, Long.MAX_VALUE);
  private final BatchCodec codec = new BatchCodec(Limits.DEFAULT);
  private final EntryCodec entries = new EntryCodec(codec);
  private final List<Lease> leases = new ArrayList<>();
  private final SimulatedGroup group;
  private int losses;

  /** Averages per second. Bytes are entry payloads, without Raft's framing. */
  record Traffic(long entries, long batches, long bytes) {}

  /** The traffic of 20 s before and after the leader is killed, and the leases at the end. */
  record Result(Traffic atRest, Traffic failover, long held, int losses) {}

  private SessionScale(int members) {
    List<String> names = IntStream.rangeClosed(1, members).mapToObj(i -> "n" + i).toList();
    group = new SimulatedGroup(world, new SimulatedNetwork(world), names);
    group.observe(new LogInvariants(world, new GrantHistory(world)));
    names.forEach(name -> group.start(process(name)));
  }

  static Result run(int clients, int members) {
    try (LoggedErrors loggedErrors = LoggedErrors.listen()) {
      Result result = new SessionScale(members).measure(clients);
      loggedErrors.check();
      return result;
    }
  }

  private Result measure(int clients) {
    for (int i = 0; i < clients; i++) {
      String name = "c" + i;
      world.after(world.between(0, TTL.toNanos()), () -> startClient(name));
    }
    world.advance(TTL.plusSeconds(2));
    Traffic atRest = runPhase();
    group.replica(group.leader().orElseThrow()).process().kill();
    Traffic failover = runPhase();
    return new Result(atRest, failover, leases.stream().filter(Lease::checkAlive).count(), losses);
  }

  private SimulatedProcess process(String name) {
    return new SimulatedProcess(world, name, 0, 1, 500_000);
  }

  private void startClient(String name) {
    ClientDriver client =
        SimulatedDialer.startClient(group, process(name), ClientDriver.Options.DEFAULT);
    for (int i = 0; i < LEASES_PER_CLIENT; i++) {
      Lease lease = client.lease(LeaseSettings.of(name + "/" + i, name, TTL));
      var unusedHandler = lease.onLost(_ -> losses++);
      var unusedGrant = lease.acquire();
      leases.add(lease);
    }
  }

  private Traffic runPhase() {
    long before = group.log().committed();
    world.advance(PHASE);
    long batches = 0;
    long bytes = 0;
    for (long index = before + 1; index <= group.log().committed(); index++) {
      batches += group.log().at(index).batches().size();
      bytes += size(group.log().at(index));
    }
    long seconds = PHASE.toSeconds();
    return new Traffic(
        (group.log().committed() - before) / seconds, batches / seconds, bytes / seconds);
  }

  private int size(SimulatedLog.LogEntry logged) {
    List<ByteString> parts =
        logged.batches().stream().map(codec::encode).map(ByteString::copyFrom).toList();
    int body = (parts.size() == 1 ? parts.getFirst() : CombinedCodec.join(parts)).size();
    Stamp stamp =
        new Stamp(
            logged.entry().stampNanos(), logged.entry().stampTerm(), logged.entry().tokenFloor());
    return entries.header(stamp, entries.format(logged.batches()), body).length + body;
  }
}
