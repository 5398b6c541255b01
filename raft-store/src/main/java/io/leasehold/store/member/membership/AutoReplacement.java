package io.leasehold.store.member.membership;

import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.membership.ReplacementPolicy.Limited;
import io.leasehold.store.member.membership.ReplacementPolicy.Poll;
import io.leasehold.store.member.membership.ReplacementPolicy.Replace;
import io.leasehold.store.member.membership.ReplacementPolicy.Step;
import io.leasehold.store.member.membership.ReplacementPolicy.Waiting;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@link ReplacementPolicy} for {@link StoreConfig#autoReplaceAfter}. Confined to
 * the node's timer, which calls {@link #tick} several times a second.
 */
public final class AutoReplacement {

  private static final QueuedLogger LOG = QueuedLogger.audit();

  /**
   * Once a follower has been unresponsive for this long, the leader polls the other members at this
   * interval, to detect one with a new, empty data directory.
   */
  private static final Duration POLL_PAUSE = Duration.ofSeconds(1);

  private final String node;
  private final Duration delay;
  private final Membership membership;
  private final Membership.Server local;
  private final Roster roster;
  private final MembershipChange changes;
  private final Ticker ticker;
  private final Executor timer;
  private final ReplacementPolicy policy;
  private boolean polling;
  private long polledNanos;

  /** Retries of a failed replacement are logged only if they end differently. */
  private @Nullable Failure lastFailure;

  private record Failure(Replace change, String reason) {}

  /**
   * @param timer runs tasks on the thread that calls {@link #tick}
   */
  public AutoReplacement(
      String node,
      Duration delay,
      Membership membership,
      Membership.Server local,
      Roster roster,
      MembershipChange changes,
      Ticker ticker,
      Executor timer) {
    this.node = node;
    this.delay = delay;
    this.membership = membership;
    this.local = local;
    this.roster = roster;
    this.changes = changes;
    this.ticker = ticker;
    this.timer = timer;
    this.policy = new ReplacementPolicy(delay, membership.replacementLimit(), ticker);
    this.polledNanos = ticker.nanos();
  }

  public void tick() {
    Optional<LeaderView> lead = local.lead();
    if (lead.isEmpty() || lead.get().silentFor(POLL_PAUSE).isEmpty()) {
      policy.retain(roster.configuredOthers());
      boolean sameLeader = lead.isPresent() && lead.get().lasts().compareTo(POLL_PAUSE) >= 0;
      policy
          .reset(sameLeader ? "it acknowledges entries again" : "leadership has changed")
          .forEach(this::perform);
    } else if (!polling && ticker.nanos() - polledNanos >= POLL_PAUSE.toNanos()) {
      polledNanos = ticker.nanos();
      CompletableFuture<Map<String, PeerInfo>> answers = membership.polls().poll();
      polling = true;
      var _ =
          answers.whenComplete(
              (all, failure) -> timer.execute(() -> polled(failure == null ? all : Map.of())));
    }
  }

  private void polled(Map<String, PeerInfo> answers) {
    polling = false;
    Optional<LeaderView> lead = local.lead();
    if (lead.isPresent()) {
      policy
          .decide(new Poll(membership.groupId(), roster.configuredOthers(), answers, lead.get()))
          .forEach(this::perform);
    }
  }

  private void perform(Step step) {
    switch (step) {
      case Waiting waiting -> {
        LOG.warn(
            "node {}: {} has a new, empty data directory and will be replaced in {} (auto-replace-after), unless it returns with its original one",
            node,
            waiting.former().member().id(),
            DurationText.of(delay));
      }
      case ReplacementPolicy.Interrupted interrupted -> {
        LOG.warn(
            "node {}: the wait to replace {} is reset, because {}",
            node,
            interrupted.former().member().id(),
            interrupted.reason());
      }
      case Limited limited -> {
        LOG.warn(
            "node {}: {} has a new, empty data directory, but {}",
            node,
            limited.former().member().id(),
            ReplacementAdvice.limited(limited.former().member(), limited.remaining()));
      }
      case Replace change -> replace(change);
    }
  }

  private void replace(Replace change) {
    if (lastFailure == null || !lastFailure.change().equals(change)) {
      LOG.warn(
          "node {}: replacing member {} ({} by {}); caller: leader {} (auto-replace-after)",
          node,
          change.former().member().text(),
          change.former().peer(),
          change.successor(),
          node);
    }
    var _ =
        CompletableFuture.completedFuture(change)
            .thenCompose(due -> changes.replace(due.former(), due.successor()))
            .whenComplete((_, failure) -> timer.execute(() -> finished(change, failure)));
  }

  private void finished(Replace change, @Nullable Throwable failure) {
    policy.finished(change);
    String name = change.former().member().id();
    if (failure == null) {
      LOG.info("node {}: member {} has been replaced", node, name);
      return;
    }
    Failure now =
        new Failure(
            change, Quoted.line(String.valueOf(Throwables.getRootCause(failure).getMessage())));
    if (!now.equals(lastFailure)) {
      LOG.warn(
          "node {}: the replacement of {} did not complete ({}); the leader retries unless the new directory is already a member",
          node,
          name,
          now.reason());
    }
    lastFailure = now;
  }
}
