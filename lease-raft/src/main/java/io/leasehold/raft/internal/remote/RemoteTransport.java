package io.leasehold.raft.internal.remote;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.internal.queue.TurnListener;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.Work;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.time.Timer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client to a cluster through one member's client port at a time. After a change of
 * member, subscribers are notified that they may have missed events. Thread-safe: all work runs on
 * the client's strand.
 */
public final class RemoteTransport implements Transport, AutoCloseable {

  /** The most time between two checks that a watched member's events are current. */
  private static final long WATCH_CHECK_NANOS_MAX = 4_000_000_000L;

  private final ClientRuntime runtime;
  private final String name;
  private final SessionRange sessions;
  private final AtomicInteger sessionCounter;
  private final AtomicInteger connections = new AtomicInteger();
  private final BatchCodec batches = new BatchCodec(Limits.DEFAULT);
  private final ReplyCodec replies = new ReplyCodec();
  private final Subscriptions subscriptions = new Subscriptions();
  private final Map<Optional<Batch.Origin>, Attempt> unanswered = new HashMap<>();
  private final FailoverBudget budget;
  private final CommandPause pause;
  private final MemberSelector selector;
  private final ReadQueue reads;
  private final QueueTurns turns;
  private final SessionId firstSession;
  private @Nullable DelayedRenewal renewal;
  private boolean rejoining;
  private Runnable heldRejection = () -> {};
  private Timer.Cancellable heldUntil = () -> {};
  private volatile @Nullable String lastRejection;
  private volatile @Nullable String stopReason;
  private volatile @Nullable Throwable fatalError;

  private record Attempt(Batch batch, CompletableFuture<BatchReply> result, long resendNanos) {}

  /**
   * Starts to connect.
   *
   * @param random the source of jitter and of the secret that protects this client's sessions
   */
  public RemoteTransport(
      Network network, ClientRuntime runtime, RemoteSettings settings, RandomGenerator random) {
    this.runtime = runtime;
    this.name = settings.name();
    byte[] secret = new byte[ClientProtocol.SECRET_BYTES];
    random.nextBytes(secret);
    sessions = SessionRange.derive(secret);
    // The counter starts at a random value, because a timed lease's owner is made unique with the
    // low 64 bits of a session id.
    sessionCounter = new AtomicInteger(random.nextInt());
    Hello hello =
        Hello.newBuilder()
            .setCluster(settings.cluster())
            .setName(name)
            .setSecret(ByteString.copyFrom(secret))
            .build();
    // No session has this id, so the batch commits without any effect.
    ByteString noOp = encode(Batch.of(newSessionId(), 2, List.of()));
    firstSession = newSessionId();
    Command open = new Command.OpenSession(name, settings.sessionTtl().toNanos());
    // Marked as a retry, because another connection attempt may already have opened the session.
    Propose opening =
        Propose.newBuilder()
            .setAttempt(1)
            .setBatch(encode(Batch.of(firstSession, 1, List.of(open))))
            .build();
    budget = new FailoverBudget(runtime::nowNanos);
    pause = new CommandPause(runtime::nowNanos, random);
    Candidate.Dialer dialer = new Candidate.Dialer(network, runtime, budget, hello, noOp, opening);
    selector = new MemberSelector(dialer, settings, random, new SelectedStream());
    reads = new ReadQueue(runtime, selector, budget, subscriptions, settings.readTimeout());
    turns = new QueueTurns(runtime, reads);
    runtime.run(selector::connect);
  }

  /** Returns an unused id from the range that members accept from this client. */
  public SessionId newSessionId() {
    return sessions.id(sessionCounter.getAndIncrement());
  }

  /** Returns how often this client has connected or moved to a member. */
  public int connections() {
    return connections.get();
  }

  public ConnectionStatus status() {
    String stopped = fatalError == null ? stopReason : abortReason();
    return stopped == null ? selector.status() : ConnectionStatus.disconnected(stopped);
  }

  private String abortReason() {
    return "this client stopped after " + fatalError + "; restart the process";
  }

  @Override
  public String node() {
    return name;
  }

  @Override
  public Optional<String> notReadyReason() {
    return status().problem().or(() -> Optional.ofNullable(lastRejection));
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    CompletableFuture<BatchReply> result = new CompletableFuture<>();
    runtime.run(() -> send(batch, attempt, result));
    return result;
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt, Deadline deadline) {
    budget.follow(deadline);
    return propose(batch, attempt);
  }

  @Override
  public long pauseNanos() {
    return pause.nanosLeft();
  }

  @Override
  public void hurry() {
    runtime.run(() -> {
      if (renewal != null) {
        renewal.hurry(runtime.nowNanos());
      }
    });
  }

  /** Other streams may have an opening too. Their responses are outdated after the first's. */
  @Override
  public Optional<SessionId> sessionBeingOpened() {
    MemberStream member = selector.current();
    return connections.get() == 1 && member != null && member.hasOpening()
        ? Optional.of(firstSession)
        : Optional.empty();
  }

  @Override
  public long idleNanosMax() {
    return needsEvents() ? WATCH_CHECK_NANOS_MAX : Long.MAX_VALUE;
  }

  private boolean needsEvents() {
    return subscriptions.isWatching() || turns.isWaiting();
  }

  private void send(Batch batch, int attempt, CompletableFuture<BatchReply> result) {
    if (fatalError != null) {
      stop(abortReason());
    }
    selector.proposed(!isRoutine(batch));
    MemberStream member = selector.current();
    Attempt earlier = unanswered.get(batch.origin());
    if (member == null || !member.isResponsive()) { // retries must not pile up in a dead connection
      reject(batch, "no member is reachable", result);
    } else if (attempt > 0 && member.topology().getLeader().isEmpty()) {
      // The member announces the next leader. Until then, retries would only slow the election.
      reject(batch, "no leader is known", result);
    } else if (earlier != null
        && earlier.batch().equals(batch)
        && runtime.nowNanos() - earlier.resendNanos() < 0) {
      // Waits for the attempt in flight instead of resending the batch. The stream is reliable, and
      // the member fails an attempt when the leader changes.
      var _ =
          earlier
              .result()
              .whenComplete((reply, failure) -> {
                if (failure == null) {
                  result.complete(reply);
                } else {
                  result.completeExceptionally(failure);
                }
              });
    } else {
      sendTo(member, batch, attempt, result);
    }
  }

  private void sendTo(
      MemberStream member, Batch batch, int attempt, CompletableFuture<BatchReply> result) {
    Attempt sent = new Attempt(batch, result, runtime.nowNanos() + budget.resendNanos());
    unanswered.put(batch.origin(), sent);
    long delayNanos =
        batch.commands().isEmpty() ? Long.MAX_VALUE : rejoining ? member.spreadNanos() : 0;
    Propose propose =
        Propose.newBuilder()
            .setBatch(encode(batch))
            .setAttempt(attempt)
            .setMaxDelayNanos(Math.min(delayNanos, budget.combineNanos()))
            .build();
    // After a change of member, the delay must stay: it spreads the load of a failover.
    DelayedRenewal delayed =
        batch.commands().isEmpty() && !rejoining
            ? new DelayedRenewal(member, propose, runtime.nowNanos())
            : null;
    renewal = delayed == null ? renewal : delayed;
    long seenIndex = subscriptions.seenIndex();
    Consumer<Response> handler =
        response -> {
          unanswered.remove(batch.origin(), sent);
          boolean copied = delayed != null && delayed.answered();
          if (response.hasFailure()) {
            ProposeException rejection = onFailure(response.getFailure(), copied);
            if (backsOff(member, response.getFailure())) {
              result.completeExceptionally(
                  rejection); // A renewal may be waiting behind this batch.
            } else {
              fail(batch, rejection, result);
            }
          } else {
            rejoining = false;
            if (!Work.isExempt(batch)) {
              pause.end();
            }
            result.complete(onReply(response.getReply(), seenIndex));
          }
        };
    if (sessionBeingOpened().equals(batch.origin().map(Batch.Origin::session))) {
      member.takeOpening(handler);
    } else {
      member.send(Request.newBuilder().setPropose(propose), handler);
    }
  }

  /**
   * Starts a pause if the member asks for one, or is busy and has many clients.
   *
   * @return whether the member asks, and so is known to work
   */
  private boolean backsOff(MemberStream member, Failure failure) {
    if (!failure.getBackOff()
        && (failure.getCode() != Failure.Code.LIMIT || member.spreadNanos() == 0)) {
      return false;
    }
    pause.rejected(member.spreadNanos());
    if (failure.getBackOff()) {
      selector.backedOff();
    }
    return failure.getBackOff();
  }

  private ByteString encode(Batch batch) {
    return UnsafeByteOperations.unsafeWrap(batches.encode(batch));
  }

  /** Whether a batch is a renewal, or the first after a change of member. */
  private boolean isRoutine(Batch batch) {
    return batch.commands().isEmpty() || rejoining;
  }

  private void reject(Batch batch, String why, CompletableFuture<BatchReply> result) {
    fail(batch, new ProposeException(why, true, null), result);
  }

  /**
   * Fails an attempt. For a {@linkplain #isRoutine routine} batch, the failure is delayed by a
   * retry pause, or until the member or the topology changes, so that idle clients do not retry in
   * a tight loop.
   */
  private void fail(Batch batch, ProposeException failure, CompletableFuture<BatchReply> result) {
    releaseRejection();
    heldRejection = () -> result.completeExceptionally(failure);
    if (isRoutine(batch)) {
      heldUntil = runtime.after(budget.retryPause(), this::releaseRejection);
    } else {
      releaseRejection();
    }
  }

  private void releaseRejection() {
    Runnable rejection = heldRejection;
    heldRejection = () -> {};
    heldUntil.cancel();
    rejection.run();
  }

  private ProposeException onFailure(Failure failure, boolean copied) {
    String message = Quoted.line(failure.getMessage());
    if (failure.getCode() != Failure.Code.UNAVAILABLE) {
      lastRejection = message;
    }
    if (failure.getCode() == Failure.Code.INVALID || failure.getCode() == Failure.Code.DENIED) {
      selector.rejected();
    }
    return new ProposeException(message, failure.getNotApplied() && !copied, null);
  }

  private BatchReply onReply(ByteString encoded, long seenBeforeSend) {
    BatchReply reply = replies.decode(encoded);
    // A reply with SESSION_UNKNOWN always has the index of a new entry, unlike the stored reply to
    // a retry. A lower index than already seen therefore means that the log has restarted.
    if (reply.status() == BatchReply.Status.SESSION_UNKNOWN
        && reply.index() > 0
        && reply.index() < seenBeforeSend) {
      subscriptions.logRestarted(reply.index());
    }
    lastRejection =
        reply.status() == BatchReply.Status.REFUSED
            ? "the cluster refused a session; its session limit, or this client's, may be reached"
            : null;
    selector.committed(reply.index());
    return reply;
  }

  @Override
  public Subscription watch(LeaseStore.Watcher subscriber) {
    return subscribe(subscriber, null);
  }

  @Override
  public Subscription watch(NameFilter leases, LeaseStore.Watcher subscriber) {
    return subscribe(subscriber, leases);
  }

  private Subscription subscribe(LeaseStore.Watcher subscriber, @Nullable NameFilter filter) {
    runtime.run(() -> subscriptions.add(subscriber, filter));
    return () -> runtime.run(() -> subscriptions.remove(subscriber));
  }

  @Override
  public Subscription follow(Ticket ticket, TurnListener listener, Runnable declined) {
    return turns.follow(ticket, listener, declined);
  }

  @Override
  public boolean hasWaiters(String queue) {
    return turns.hasWaiters(queue);
  }

  @Override
  public CompletionStage<View> readAt(long index) {
    Barrier known = Barrier.at(index);
    return reads.submit(known, Read.newBuilder(), _ -> new RemoteView(reads, known));
  }

  /** The query asks for the confirmation, which saves a message in each direction. */
  @Override
  public Barrier confirm() {
    MemberStream member = selector.current();
    return member != null && member.servesLookups() && member.isResponsive() && member.isReady()
        ? new Barrier(CompletableFuture.completedFuture(null), new CompletableFuture<>(), true)
        : Barrier.unconfirmed();
  }

  /** Returns the view immediately, because each of its queries waits for the barrier. */
  @Override
  public CompletionStage<View> viewAt(Barrier barrier) {
    return CompletableFuture.completedFuture(new RemoteView(reads, barrier));
  }

  /**
   * Stops the client before its next batch, because an error has left it in an unknown state. Does
   * not allocate.
   */
  public void abort(Throwable cause) {
    fatalError = cause;
  }

  @Override
  public void close() {
    runtime.run(() -> stop(ClientRuntime.CLOSED));
  }

  private void stop(String why) {
    if (stopReason == null) {
      stopReason = why;
      selector.close();
      reads.stop(why);
      subscriptions.stop(why);
    }
  }

  private final class SelectedStream implements MemberSelector.Listener {
    @Override
    public void connected(MemberStream stream, boolean recreated) {
      rejoining = connections.incrementAndGet() > 1;
      pause.end();
      // Notify subscribers of possibly missed events before any read can complete.
      subscriptions.connected(stream, recreated);
      releaseRejection();
      // Reporting a leader change makes the session retry immediately.
      subscriptions.leaderChanged(stream.topology());
      turns.askAgain();
      reads.flush();
    }

    @Override
    public void pushed(Response message) {
      if (message.hasTopology()) {
        releaseRejection();
      }
      subscriptions.pushed(message);
      if (message.hasTurn()) {
        turns.pushed(message.getTurn());
      } else if (message.hasGapIndex()) {
        turns.askAgain();
      }
    }

    @Override
    public boolean isWatching() {
      return needsEvents();
    }
  }
}
