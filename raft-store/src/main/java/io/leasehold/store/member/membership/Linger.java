package io.leasehold.store.member.membership;

import io.leasehold.store.Member;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.MemberLink;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.WorkState;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays a voter's stop while {@link LingerPolicy} requires it, and provides this member's {@link
 * WorkState} for the same decision of the others. Thread-safe.
 */
public final class Linger {

  private static final QueuedLogger LOG = QueuedLogger.of(Linger.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Replaces the usual timeout once a member has responded, so that it survives a pause. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  private final String self;
  private final Roster roster;
  private final MemberWatch watch;
  private final PeerTimers timers;
  private final Ticker ticker;
  private final AtomicReference<@Nullable Long> finishedNanos = new AtomicReference<>();
  private final AtomicBoolean logged = new AtomicBoolean();
  private volatile Supplier<WorkState> work = () -> WorkState.IDLE;

  Linger(String self, Roster roster, MemberWatch watch, PeerTimers timers, Ticker ticker) {
    this.self = self;
    this.roster = roster;
    this.watch = watch;
    this.timers = timers;
    this.ticker = ticker;
  }

  /** Sets the source of this member's state, which must not block. */
  public void report(Supplier<WorkState> work) {
    this.work = work;
  }

  WorkState work() {
    return finishedNanos.get() == null ? work.get() : WorkState.FINISHED;
  }

  /**
   * Reports from now on that this member has finished, and blocks until it may leave. It needs no
   * thread of the replica, which may fail or close meanwhile. An interrupt ends the wait, and is
   * preserved.
   *
   * @param isOver whether the replica has stopped
   */
  public void await(BooleanSupplier isOver) {
    long now = ticker.nanos();
    Long earlier = finishedNanos.compareAndExchange(null, now);
    List<String> awaited = roster.others().stream().filter(name -> !watch.isSilent(name)).toList();
    Polls polls = new Polls(new LingerPolicy(earlier == null ? now : earlier, awaited));
    try {
      while (roster.isVoter() && !isOver.getAsBoolean() && !polls.mayLeave()) {
        polls.round();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Has at most one request to each member in flight, so that a silent one delays no other. */
  private final class Polls {

    private record Response(String member, Optional<PeerInfo> info) {}

    private final LingerPolicy policy;
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    private final Set<String> inFlight = new HashSet<>();
    private final Set<String> responded = new HashSet<>();

    Polls(LingerPolicy policy) {
      this.policy = policy;
    }

    boolean mayLeave() {
      return policy.mayLeave(roster.voters().stream().map(Member::id).toList(), ticker.nanos());
    }

    void round() throws InterruptedException {
      roster.links().values().forEach(this::ask);
      policy.retain(roster.others());
      long endNanos = ticker.nanos() + POLL_INTERVAL.toNanos();
      while (!mayLeave()) {
        Response response = responses.poll(endNanos - ticker.nanos(), TimeUnit.NANOSECONDS);
        if (response == null) {
          logOnce();
          return;
        }
        receive(response.member(), response.info());
      }
    }

    private void ask(MemberLink link) {
      String member = link.member().id();
      if (inFlight.add(member)) {
        var _ =
            link.fetchInfo(responded.contains(member) ? PAUSE_MAX : timers.response())
                .whenComplete(
                    (info, _) -> responses.add(new Response(member, Optional.ofNullable(info))));
      }
    }

    private void receive(String member, Optional<PeerInfo> response) {
      inFlight.remove(member);
      response
          .filter(info -> info.peer().equals(roster.peer(member)))
          .ifPresentOrElse(
              info -> {
                responded.add(member);
                boolean serves = info.condition().problem().isEmpty();
                policy.responded(member, info.run().work(), serves, ticker.nanos());
              },
              () -> policy.failed(member));
    }

    private void logOnce() {
      List<String> finishing = policy.finishing(ticker.nanos());
      if (!finishing.isEmpty() && !logged.getAndSet(true)) {
        LOG.info("node {} keeps voting until the work on {} has stopped", self, finishing);
      }
    }
  }
}
