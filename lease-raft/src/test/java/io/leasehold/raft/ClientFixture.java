package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ManualStore.OtherNode;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.time.Ticker;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One lease client on a {@link ManualStore}, with the lease {@code printer}, and a contender on
 * another node whose commands take effect immediately. The client's callbacks run when time is
 * advanced, even by zero.
 */
public final class ClientFixture {

  static final String PRINTER = "printer";
  static final Duration TTL = Duration.ofSeconds(3);

  /** How long a grant is valid after a renewal: the TTL minus the margin. */
  static final Duration VALIDITY = Duration.ofMillis(2_400);

  /** Longer than any batch waits for more calls. */
  public static final Duration PAST_LINGER = Duration.ofMillis(2);

  static final Duration INTERVAL = Duration.ofSeconds(1);

  final VirtualTime time = new VirtualTime();

  /** The node's clock: virtual time plus the duration of all pauses. */
  final Ticker clock = this::clockNanos;

  public final ManualStore store;
  public final ClientDriver holder;
  final List<LeaseLost> losses = new ArrayList<>();
  private Runnable onCallbackSubmitted = () -> {};
  private long pausedNanos;
  private long sessions;
  private final OtherNode other;

  public ClientFixture() {
    this(Limits.DEFAULT);
  }

  public ClientFixture(Limits limits) {
    this(limits, _ -> ClientMetrics.NONE);
  }

  public ClientFixture(Limits limits, Function<LeaseStore, ClientMetrics> meters) {
    store = new ManualStore(clock, limits);
    other = store.new OtherNode("n2", 1_000);
    holder =
        new ClientDriver(
            store,
            clock,
            time,
            this::callback,
            () -> new SessionId(1, ++sessions),
            ClientDriver.Options.DEFAULT,
            meters.apply(store));
    settle();
  }

  private long clockNanos() {
    return time.nanos() + pausedNanos;
  }

  private void callback(Runnable callback) {
    onCallbackSubmitted.run();
    time.schedule(Duration.ZERO, callback);
  }

  /** Sets a hook that runs whenever a callback is submitted to the executor. */
  void onCallbackSubmitted(Runnable hook) {
    onCallbackSubmitted = hook;
  }

  /** Advances the clocks without firing the node's timers, like a process pause. */
  void pauseProcess(Duration duration) {
    pausedNanos += duration.toNanos();
  }

  public static LeaseSettings settings(String owner) {
    return LeaseSettings.of(PRINTER, owner, TTL).withAcquireRetries(1);
  }

  /** Returns a handle whose losses are recorded. */
  public Lease lease(String owner) {
    Lease lease = holder.lease(settings(owner));
    lease.onLost(losses::add);
    return lease;
  }

  /** Returns a handle of owner a for another lease, whose losses are not recorded. */
  public Lease named(String name) {
    return holder.lease(settings("a").withName(name));
  }

  /** Returns a handle of owner a that holds the lease. */
  public Lease held() {
    Lease lease = lease("a");
    assertThat(result(lease.acquire())).isTrue();
    return lease;
  }

  /** Like {@link #held()}, for a lease that the close releases. */
  Lease heldUntilClose() {
    Lease lease = held();
    lease.releaseOnClose();
    return lease;
  }

  SessionId session() {
    return holder.session().orElseThrow();
  }

  public void advance(Duration duration) {
    time.advance(duration);
  }

  /** Runs the tasks that are due. */
  public void settle() {
    time.runDue();
  }

  /** Asserts that a stage has completed, and returns its result. */
  public <T> T result(CompletionStage<T> stage) {
    settle();
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertThat(future).as("is done").isDone();
    return future.join();
  }

  /** Asserts that a stage has failed, and returns the cause. */
  Throwable failure(CompletionStage<?> stage) {
    settle();
    CompletableFuture<?> future = stage.toCompletableFuture();
    assertThat(future).as("has failed").isCompletedExceptionally();
    return future.exceptionNow();
  }

  boolean isDone(CompletionStage<?> stage) {
    settle();
    return stage.toCompletableFuture().isDone();
  }

  // The other node

  /** Makes the contender try to acquire the lease without queueing. */
  Reply otherAcquires() {
    return otherAcquires(false);
  }

  Reply otherAcquires(boolean queued) {
    return otherDoes(
        new Command.Acquire(PRINTER, "other", TTL.toNanos(), ++acquisitions, queued, false));
  }

  private long acquisitions;

  Reply otherDoes(Command command) {
    return other.does(command).replies().getFirst();
  }

  /** Makes the contender acquire the lease, and queues the handle behind it. */
  CompletionStage<Boolean> queueBehindOther(Lease lease, Duration maxWait) {
    otherAcquires();
    CompletionStage<Boolean> acquired = lease.acquire(maxWait);
    settle();
    return acquired;
  }

  void otherReleases() {
    HeldLease lease = store.table().lease(PRINTER).orElseThrow();
    assertThat(otherDoes(new Command.Release(PRINTER, lease.token())))
        .isInstanceOf(Reply.Released.class);
  }

  /** Renews the contender's session. */
  void otherRenews() {
    other.does();
  }

  /** Revokes the lease safely from the other node. */
  void otherRevokes() {
    HeldLease lease = store.table().lease(PRINTER).orElseThrow();
    assertThat(otherDoes(new Command.Revoke(PRINTER, lease.token(), "maintenance", false)))
        .isInstanceOf(Reply.Revoked.class);
  }

  // The store's state

  /** Returns the owner that has the lease in the store. */
  Optional<String> holderInStore() {
    return store.table().lease(PRINTER).map(lease -> lease.holder().owner());
  }

  long tokenInStore() {
    return store.table().lease(PRINTER).orElseThrow().token();
  }

  int waitersInStore() {
    return store.table().lease(PRINTER).map(lease -> lease.queue().size()).orElse(0);
  }

  /** Asserts that exactly one loss was reported, with this reason. */
  void assertLost(LeaseLost.Reason reason) {
    settle();
    assertThat(losses).extracting(LeaseLost::reason).containsExactly(reason);
  }

  void assertNothingLost() {
    settle();
    assertThat(losses).isEmpty();
  }
}
