package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.codec.CombinedCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Pins the sequential commits and client round trips of each uncontended operation. A run makes
 * only one of the two take time, and counts how often an operation waits for it.
 */
final class RoundTripsTest {

  private static final Duration UNIT = Duration.ofMillis(100);
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final int TIMED_LEASES = 100;
  private static final LeaseSettings JOB = LeaseSettings.of("job", "a", TTL);

  /** Each prepares a run, and returns the call to measure. */
  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  enum Operation {
    ACQUIRE(1, run -> run.lease("a")::acquire),
    RELEASE(1, run -> run.held("a")::release),
    HAND_OVER(1, RoundTripsTest::handOver),
    LIST(1, run -> () -> run.client.inspector().listPrefix("", "", 100)),
    WATCH(1, run -> () -> firstEvent(run)),
    READ_LOCK(1, run -> () -> run.lock().acquireReadAsync(TTL)),
    WRITE_LOCK(1, run -> () -> run.lock().acquireWriteAsync(TTL)),
    PERMIT(1, run -> () -> run.semaphore().acquireAsync(TTL)),
    PERMIT_WITHOUT_WAITING(2, run -> () -> run.semaphore().acquireAsync(Duration.ZERO)),
    TIMED_LEASE(2, run -> () -> run.client.node().timedLease("job", "a").acquire(TTL));

    final int steps;
    final Function<Run, Supplier<CompletionStage<?>>> prepare;

    Operation(int steps, Function<Run, Supplier<CompletionStage<?>>> prepare) {
      this.steps = steps;
      this.prepare = prepare;
    }

    int countIn(Run run) {
      return run.count(prepare.apply(run));
    }
  }

  @ParameterizedTest
  @EnumSource
  void operationTakesItsCommitsAndAsManyRoundTrips(Operation operation) {
    assertThat(operation.countIn(Run.slowCommits().embedded()))
        .as("commits of a member")
        .isEqualTo(operation.steps);
    assertThat(operation.countIn(Run.slowCommits().remote()))
        .as("commits of a remote client")
        .isEqualTo(operation.steps);
    assertThat(operation.countIn(Run.slowNetwork().remote()))
        .as("round trips of a remote client")
        .isEqualTo(operation.steps);
  }

  @Test
  void lookupTakesNoCommitAndOneRoundTrip() {
    Function<Run, Integer> count = run -> run.count(() -> run.client.inspector().find("job"));

    assertThat(count.apply(Run.slowCommits().embedded())).isZero();
    assertThat(count.apply(Run.slowCommits().remote())).isZero();
    assertThat(count.apply(Run.slowNetwork().remote())).isOne();
  }

  private static Supplier<CompletionStage<?>> handOver(Run run) {
    Lease holder = run.held("a");
    CompletionStage<Boolean> next = run.lease("b").acquire(TTL);
    run.world.advance(UNIT.multipliedBy(2));
    return () -> holder.release().thenCompose(_ -> next);
  }

  private static CompletionStage<?> firstEvent(Run run) {
    CompletableFuture<Object> first = new CompletableFuture<>();
    var _ = run.client.inspector().watch("job", first::complete);
    return first;
  }

  /** The simulation has no handshakes, which take two more round trips in plaintext. */
  @Test
  void firstAcquireTakesTwoCommitsAndTwoRoundTrips() {
    for (Run run : List.of(Run.slowCommits(), Run.slowNetwork())) {
      assertThat(run.count(() -> run.connect().lease(JOB).acquire())).isEqualTo(2);
    }
  }

  @Test
  void httpRenewalsAndReleasesTakeOneCommit() {
    Run run = Run.slowCommits();
    Holds holds = run.holds();
    RepeatableRequest request =
        new RepeatableRequest("a-long-request-id", () -> CompletableFuture.completedFuture(null));
    Hold hold = run.await(holds.acquire(JOB, Duration.ZERO, Optional.empty())).orElseThrow();

    assertThat(run.count(() -> holds.renew("job", hold.id()))).isOne();
    assertThat(run.count(() -> run.holds().renew("job", hold.id()))).as("another member").isOne();
    assertThat(run.count(() -> holds.release("job", hold.id()))).isOne();
    assertThat(run.count(() -> holds.acquire(JOB, Duration.ZERO, Optional.empty()))).isEqualTo(2);
    assertThat(
            run.count(() -> holds.acquire(JOB.withName("other"), TTL, Optional.empty(), request)))
        .as("with a request id")
        .isEqualTo(3);
  }

  @Test
  void httpRenewalDoesNotWaitForThoseInFlight() {
    Run run = Run.slowCommits();
    Holds holds = run.holds();
    Hold first = run.await(holds.acquire(JOB, Duration.ZERO, Optional.empty())).orElseThrow();
    Hold second =
        run.await(holds.acquire(JOB.withName("other"), Duration.ZERO, Optional.empty()))
            .orElseThrow();
    var _ = holds.renew("job", first.id());
    run.world.advance(UNIT.dividedBy(4));

    assertThat(run.time(() -> holds.renew("other", second.id()))).isLessThan(UNIT.plusMillis(5));
  }

  @Test
  void callDoesNotWaitWhileItsClientsRenewalIsDelayed() {
    Run run = new Run(Duration.ofMillis(2), Duration.ofMillis(2)).remote();
    var _ = run.held("a");
    long entries = run.group.log().size();
    long renewal = run.client.renewedNanos() + run.client.renewalIntervalNanos();
    run.world.advance(Duration.ofNanos(renewal - run.process.nanos()).plusMillis(10));
    assertThat(run.group.log().size()).as("the member still holds it back").isEqualTo(entries);

    Duration time = run.time(run.client.lease(JOB.withName("other"))::acquire);

    assertThat(time).isLessThan(Duration.ofMillis(15));
    assertThat(run.group.log().size()).isEqualTo(entries + 2);
  }

  @Test
  void idleClientsStillShareTheEntriesOfTheirRenewals() {
    Run run = new Run(Duration.ofMillis(2), Duration.ofMillis(2));
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      leases.add(run.connect().lease(JOB.withName("job" + i)));
      assertThat(run.await(leases.get(i).acquire())).isTrue();
    }
    long entries = run.group.log().size();

    run.world.advance(TTL.multipliedBy(2));

    assertThat(leases).allMatch(Lease::checkAlive);
    // The clients connected within a second, and renew six times.
    assertThat(run.group.log().size() - entries).isLessThanOrEqualTo(6 * 10);
  }

  @Test
  void timedLeasesOfAMemberShareLogEntries() {
    Run run = Run.slowCommits().embedded();
    long entries = run.group.log().size();

    assertThat(acquireTimedLeases(run, "a")).containsOnly(true);

    assertThat(run.group.log().size() - entries).isLessThan(10);
  }

  @Test
  void timedLeasesWorkBesideAMemberWithoutCombinedEntries() {
    Run run = new Run(Duration.ZERO, UNIT, CombinedCodec.FORMAT - 1).embedded();
    long entries = run.group.log().size();

    assertThat(acquireTimedLeases(run, "a")).containsOnly(true);

    assertThat(run.group.log().size() - entries).isEqualTo(2 * TIMED_LEASES);
    assertThat(acquireTimedLeases(run, "b")).containsOnly(false);
  }

  /** Each close takes an entry, which delays the renewals behind it. */
  @Test
  void refusedTimedLeasesCloseTheirSessionsAFewAtATime() {
    Run run = Run.slowCommits().embedded();
    assertThat(acquireTimedLeases(run, "a")).containsOnly(true);
    long entries = run.group.log().size();

    assertThat(acquireTimedLeases(run, "b")).containsOnly(false);

    run.world.advance(UNIT.multipliedBy(3).dividedBy(2));
    assertThat(run.group.log().size() - entries).isLessThan(20);
    TimedLease other = run.client.node().timedLease("other", "b");
    assertThat(run.count(() -> other.acquire(TTL))).as("an acquire meanwhile").isEqualTo(2);
    assertThat(run.count(other::release)).as("a release meanwhile").isOne();
    run.world.advance(UNIT.multipliedBy(30));
    assertThat(run.group.log().size() - entries).isGreaterThan(TIMED_LEASES);
  }

  private static List<Boolean> acquireTimedLeases(Run run, String owner) {
    List<CompletionStage<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < TIMED_LEASES; i++) {
      calls.add(run.client.node().timedLease("job" + i, owner).acquire(TTL));
    }
    return calls.stream().map(run::await).toList();
  }

  /** One member, which leads, and a client. */
  static final class Run {
    final World world = new World(1);
    final SimulatedGroup group;
    final SimulatedProcess process = new SimulatedProcess(world, "c1", 0, 1, 0);
    final SimulatedProcess member = new SimulatedProcess(world, "n1", 0, 1, 0);

    @SuppressWarnings("NullAway.Init") // set by embedded or remote
    ClientDriver client;

    Run(Duration roundTrip, Duration commit) {
      this(roundTrip, commit, EntryCodec.FORMAT);
    }

    Run(Duration roundTrip, Duration commit, int sharedFormat) {
      SimulatedNetwork network = new SimulatedNetwork(world);
      group = new SimulatedGroup(world, network, List.of("n1"), Limits.DEFAULT, sharedFormat);
      network.setConditions(new SimulatedNetwork.Conditions(0, 0, 0, 0, 0, 0));
      network.setDelay("c1", "n1", roundTrip.dividedBy(2));
      group.setBehaviour(new SimulatedGroup.Behaviour(commit.toNanos(), commit.toNanos(), 0, 0, 0));
      var _ = group.start(member);
      world.advance(UNIT.multipliedBy(5));
    }

    static Run slowCommits() {
      return new Run(Duration.ZERO, UNIT);
    }

    static Run slowNetwork() {
      return new Run(UNIT, Duration.ZERO);
    }

    Run embedded() {
      return using(
          new ClientDriver(
              store(),
              member,
              member,
              member,
              () -> new SessionId(1, world.random().nextLong()),
              ClientDriver.Options.DEFAULT));
    }

    Run remote() {
      return using(connect());
    }

    private Run using(ClientDriver started) {
      client = started;
      world.advance(UNIT.multipliedBy(5));
      return this;
    }

    ClientDriver connect() {
      return SimulatedDialer.startClient(group, process, ClientDriver.Options.DEFAULT);
    }

    private SimulatedStore store() {
      return new SimulatedStore(group, group.replica("n1"));
    }

    Holds holds() {
      return new Holds(
          "shop",
          () -> 0,
          store(),
          new ClientRuntime(member, member, member, member, _ -> {}),
          new ClientSettings(0.2, TTL, TTL, TTL, 1_000),
          new Random(world.random().nextLong()));
    }

    Lease lease(String owner) {
      return client.lease(JOB.withOwner(owner));
    }

    Lease held(String owner) {
      Lease lease = lease(owner);
      assertThat(await(lease.acquire())).isTrue();
      return lease;
    }

    ReadWriteLease lock() {
      return ReadWriteLease.of(new SimulatedLeases(client), JOB, process, world.random());
    }

    LeaseSemaphore semaphore() {
      return LeaseSemaphore.of(new SimulatedLeases(client), JOB, 4, process, world.random());
    }

    /** Measures a call that starts when nothing is in flight. */
    int count(Supplier<CompletionStage<?>> call) {
      world.advance(UNIT.multipliedBy(3));
      return Math.round((float) time(call).toNanos() / UNIT.toNanos());
    }

    Duration time(Supplier<CompletionStage<?>> call) {
      long start = world.nanos();
      assertThat(await(call.get())).isNotEqualTo(false);
      return Duration.ofNanos(world.nanos() - start);
    }

    <T> T await(CompletionStage<T> stage) {
      CompletableFuture<T> result = stage.toCompletableFuture();
      for (int millis = 0; millis < 2_000 && !result.isDone(); millis++) {
        world.advance(Duration.ofMillis(1));
      }
      assertThat(result).isCompleted();
      return result.join();
    }
  }
}
