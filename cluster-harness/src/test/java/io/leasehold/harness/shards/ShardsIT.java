package io.leasehold.harness.shards;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.Patience;
import io.leasehold.harness.shards.RequestStream.SentRequest;
import io.leasehold.harness.shards.ShardEvent.Kind;
import io.leasehold.harness.shards.ShardProcesses.Downtime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three processes, and repeatedly kills the coordinator or pauses it beyond its TTL. {@code
 * -Dfaults=100} sets the number of faults, and {@code -Dseed=7} changes their order.
 */
final class ShardsIT {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int FAULTS = Integer.getInteger("faults", 4);
  private static final long SEED = Long.getLong("seed", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static List<SentRequest> sent = List.of();
  private static List<List<ShardEvent>> logs = List.of();
  private static List<Downtime> downtimes = List.of();

  @BeforeAll
  static void run() throws Exception {
    try (ShardProcesses processes = ShardProcesses.start(folder, NODES, TTL);
        RequestStream requests = new RequestStream(NODES, processes::http, SEED)) {
      awaitNewerThan(0, requests);
      Random random = new Random(SEED);
      boolean kill = random.nextBoolean();
      for (int fault = 0; fault < FAULTS; fault++) {
        injectFault(kill, processes, requests);
        // The first two faults differ, so that a short run has both a kill and a pause.
        kill = fault == 0 ? !kill : random.nextBoolean();
      }
      sent = requests.end();
      downtimes = processes.downtimes();
      logs = processes.end();
    }
  }

  @Test
  void noShardHasTwoLiveCoordinatorsOrTwoLiveRegions() {
    assertThat(ShardChecker.violations(logs)).as("seed %d", SEED).isEmpty();
  }

  @Test
  void everyRequestToARunningNodeGetsAResponse() {
    assertThat(sent).isNotEmpty();
    assertThat(sent.stream().filter(request -> !wasDown(request)))
        .as("seed %d", SEED)
        .flatExtracting(request -> request.end().join().failure().stream().toList())
        .isEmpty();
  }

  @Test
  void everyReturnedAllocationWasAcceptedByItsRegion() {
    Set<Allocation> answered =
        sent.stream()
            .flatMap(request -> Optional.ofNullable(request.end().join().allocation()).stream())
            .collect(toSet());

    assertThat(allocations(Kind.ACCEPTED)).as("seed %d", SEED).containsAll(answered);
  }

  @Test
  void afterEachFaultANewCoordinatorAllocates() {
    assertThat(allocations(Kind.DECIDED))
        .extracting(Allocation::fencingToken)
        .as("seed %d", SEED)
        .satisfies(tokens -> assertThat(Set.copyOf(tokens)).hasSizeGreaterThan(FAULTS));
  }

  private static void injectFault(boolean kill, ShardProcesses processes, RequestStream requests)
      throws Exception {
    String victim = coordinator(processes);
    long before = requests.newestToken();
    if (kill) {
      processes.killAndRestart(victim);
      awaitNewerThan(before, requests);
    } else {
      processes.pause(victim);
      // A newer coordinator proves that the victim's lease has expired.
      awaitNewerThan(before, requests);
      processes.resume(victim);
    }
    Patience.until(
        "a response from " + victim,
        LIMIT,
        () -> Optional.ofNullable(requests.ask(victim, "s0").join().allocation()));
  }

  private static String coordinator(ShardProcesses processes) throws Exception {
    for (String node : NODES) {
      String leader = processes.leader(node);
      if (!leader.isEmpty()) {
        return leader;
      }
    }
    return NODES.get(0);
  }

  private static void awaitNewerThan(long token, RequestStream requests) {
    Patience.until(
        "a response from a new coordinator",
        LIMIT,
        () -> requests.newestToken() > token ? Optional.of(true) : Optional.empty());
  }

  private static boolean wasDown(SentRequest request) {
    return downtimes.stream()
        .anyMatch(down ->
            down.node().equals(request.node())
                && request.at() < down.to()
                && request.end().join().at() > down.from());
  }

  private static Set<Allocation> allocations(Kind kind) {
    return logs.stream()
        .flatMap(List::stream)
        .filter(event -> event.kind() == kind)
        .flatMap(event -> Optional.ofNullable(event.allocation()).stream())
        .collect(toSet());
  }
}
