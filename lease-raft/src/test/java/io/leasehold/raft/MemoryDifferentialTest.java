package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the same random calls on the in-memory provider and on the production client and core, and
 * compares all results, tokens, values, checkpoints, losses, events and listings after each step.
 */
final class MemoryDifferentialTest {

  private static final int STEPS = 300;
  private static final int HANDLES = 12;
  private static final List<String> NODES = List.of("n1", "n2");
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration STEP = Duration.ofMillis(100);

  /** Longer than the TTL and than both request timeouts. */
  private static final Duration OUTAGE = Duration.ofSeconds(11);

  /** An acquire's maximum wait. It ends between two steps, so it never races with a call. */
  private static final Duration WAIT = Duration.ofMillis(1_550);

  private final VirtualTime time = new VirtualTime();
  private final ManualStore store = new ManualStore(time);
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final Backend memory = new Backend();
  private final Backend raft = new Backend();
  private long sessions;

  private enum Action {
    TRY,
    QUEUE,
    RELEASE,
    CANCEL,
    REVOKE,
    SAVE,
    SAVE_AND_RELEASE,
    DELETE,
    READ,
    DISCARD
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 40);
  }

  private void start(Duration ttl) {
    for (String node : NODES) {
      LeaseProvider provider = cluster.node(node);
      memory.addNode(provider::lease, provider.inspector(), ttl);
      ClientDriver client =
          new ClientDriver(
              store,
              time,
              time,
              task -> time.schedule(Duration.ZERO, task),
              () -> new SessionId(1, ++sessions),
              ClientDriver.Options.DEFAULT);
      raft.addNode(client::lease, client.inspector(), ttl);
    }
    memory.watch();
    raft.watch();
    time.advance(STEP);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void bothImplementationsBehaveAlike(long seed) {
    start(TTL);
    Random random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      Action action = Action.values()[random.nextInt(Action.values().length)];
      int handle = random.nextInt(HANDLES);
      perform(action, handle);
      time.advance(STEP);
      if (random.nextInt(50) == 0) {
        // Let all waits end first, because their outcome in a partition depends on renewal timing.
        time.advance(TTL);
        saveInAPartition(random.nextBoolean() ? STEP : OUTAGE);
      }
      assertAlike("seed %s, step %s: %s on handle %s".formatted(seed, step, action, handle));
    }
  }

  @Test
  void saveThatTimesOutHasAnUnknownOutcomeAndTakesEffectInBoth() {
    start(Duration.ofMinutes(5));
    for (Action action : List.of(Action.TRY, Action.SAVE)) {
      perform(action, 0);
      time.advance(STEP);
    }

    saveInAPartition(OUTAGE);

    assertThat(assertAlike("after the partition"))
        .contains("SAVE on 0: " + LeaseIndeterminateException.class)
        .anyMatch(line -> line.startsWith("checkpoints") && line.contains("save 2"));
  }

  private void perform(Action action, int handle) {
    memory.perform(action, handle);
    raft.perform(action, handle);
  }

  private List<String> assertAlike(String when) {
    List<String> expected = memory.observe();
    assertThat(raft.observe()).as(when).containsExactlyInAnyOrderElementsOf(expected);
    return expected;
  }

  private void saveInAPartition(Duration duration) {
    NODES.forEach(cluster::disconnect);
    store.holdProposals();
    // Of one lease only. A second save would wait behind the first, so Raft would know that it had
    // no effect. In memory, every save that times out has an unknown outcome.
    for (int handle = 0; handle < HANDLES; handle += 2) {
      perform(Action.SAVE, handle);
    }
    time.advance(duration);
    store.expireDue();
    NODES.forEach(cluster::reconnect);
    store.resumeProposals();
    time.advance(TTL);
  }

  private final class Backend {
    private final List<Lease> handles = new ArrayList<>();
    private final List<LeaseInspector> inspectors = new ArrayList<>();
    private final Map<Integer, CompletableFuture<?>> lastQueued = new HashMap<>();
    private final List<String> observed = new ArrayList<>();

    private final Map<Integer, Long> lastTokens = new HashMap<>();
    private int saves;

    void addNode(Function<LeaseSettings, Lease> leases, LeaseInspector inspector, Duration ttl) {
      inspectors.add(inspector);
      for (int i = 0; i < HANDLES / NODES.size(); i++) {
        Lease lease =
            leases.apply(
                LeaseSettings.of("lease-" + i % 2, "owner-" + handles.size(), ttl)
                    .withAcquireRetries(1)
                    .withValue(i % 3 == 0 ? "" : "value-" + handles.size()));
        lease.onLost(lost -> observed.add(lost.owner() + " lost: " + lost.reason()));
        handles.add(lease);
      }
    }

    void watch() {
      inspectors
          .getFirst()
          .watchPrefix(
              "lease-1",
              event -> {
                if (event.kind() == LeaseEvent.Kind.GRANTED) {
                  observed.add(
                      "granted %s, token %s, value %s"
                          .formatted(event.name(), event.fencingToken(), event.value()));
                }
              });
    }

    void perform(Action action, int handle) {
      Lease lease = handles.get(handle);
      CompletionStage<?> call =
          switch (action) {
            case TRY -> lease.acquire();
            case QUEUE -> lease.acquire(WAIT);
            case RELEASE -> lease.release();
            case CANCEL ->
                CompletableFuture.completedFuture(
                    lastQueued.containsKey(handle) && lastQueued.get(handle).cancel(false));
            case REVOKE ->
                inspectors
                    .get(0)
                    .revoke(lease.settings().name(), lease.fencingToken().orElse(1), "test");
            case SAVE -> checkpoint(handle).saveAsync("save " + ++saves);
            case SAVE_AND_RELEASE -> {
              perform(Action.SAVE, handle);
              yield lease.release();
            }
            case DELETE -> checkpoint(handle).deleteAsync();
            case READ -> checkpoint(handle).readAsync();
            case DISCARD -> inspectors.get(1).deleteCheckpoint(lease.settings().name(), "test");
          };
      if (action == Action.QUEUE) {
        lastQueued.put(handle, call.toCompletableFuture());
      }
      call.whenComplete((value, failure) ->
          observed.add(
              "%s on %s: %s"
                  .formatted(
                      action,
                      handle,
                      failure == null ? value : Futures.unwrap(failure).getClass())));
    }

    /** Uses the token that the handle had at its previous use, so some changes are stale. */
    private Checkpoint checkpoint(int handle) {
      Lease lease = handles.get(handle);
      long token = lease.fencingToken().orElse(0);
      Long previous = token == 0 ? lastTokens.get(handle) : lastTokens.put(handle, token);
      return lease.checkpoint(previous == null ? token : previous);
    }

    /** Returns the current state and the outcomes since the last call. */
    List<String> observe() {
      CompletableFuture<List<LeaseStatus>> listing = inspectors.get(1).list().toCompletableFuture();
      inspectors
          .get(0)
          .listPrefix("lease-0", "", 2)
          .thenAccept(
              page -> observed.add("page " + page.stream().map(LeaseStatus::value).toList()));
      inspectors
          .get(1)
          .listCheckpoints("lease-", "", 2)
          .thenAccept(page -> observed.add("checkpoints " + page));
      time.runDue();
      assertThat(listing).isCompleted();
      for (LeaseStatus row : listing.join()) {
        observed.add(
            "%s: %s, token %s, %s waiting, value %s"
                .formatted(
                    row.name(), row.owner(), row.fencingToken(), row.waiters(), row.value()));
      }
      handles.forEach(
          lease -> observed.add(lease.settings().owner() + ": " + lease.fencingToken()));
      List<String> result = List.copyOf(observed);
      observed.clear();
      return result;
    }
  }
}
