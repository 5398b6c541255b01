package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.Violation.Rule;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Plausible bugs, each a small patch to the real code. Most have occurred in other systems
 * (cases.md), and some are also planted in the model checker's model.
 */
@SuppressWarnings("ImmutableEnumChecker") // both collections are unmodifiable copies
enum PlantedFault {
  MARGIN_REMOVED(
      EnumSet.of(Rule.EXCLUSION),
      client("session/ClientSettings", "(long) (ttl.toNanos() * (1 - margin))", "ttl.toNanos()")),

  DEADLINE_FROM_THE_REPLY(
      EnumSet.of(Rule.EXCLUSION),
      client("session/BatchSender", "final long firstSentNanos;", "long firstSentNanos;"),
      client(
          "session/SessionClient",
          "reconciliation.applied(sent,",
          "sent.firstSentNanos = runtime.nowNanos(); reconciliation.applied(sent,")),

  DEADLINE_FROM_THE_RETRY(
      EnumSet.of(Rule.EXCLUSION),
      client("session/BatchSender", "final long firstSentNanos;", "long firstSentNanos;"),
      client(
          "session/BatchSender",
          "    sent.outstanding++;\n",
          "    sent.outstanding++;\n    sent.firstSentNanos = runtime.nowNanos();\n")),

  LATE_RENEWAL_REVIVES(
      EnumSet.of(Rule.LATCH, Rule.EXCLUSION),
      client("session/Reconciliation", "    listener.endOverdue();\n", ""),
      client(
          "lease/GrantTable",
          "    endOverdue();\n    long beforeNanos = session.renewedNanos();\n",
          "    long beforeNanos = firstSentNanos;\n"),
      client("lease/Grant", "      invalidate();\n", "")),

  ALIVE_UNTIL_THE_RELEASE_IS_CONFIRMED(
      EnumSet.of(Rule.RELEASED),
      client("lease/RaftLease", "grant.end();", ""),
      client(
          "lease/LeaseState",
          "!(current.isAliveAt(client.nowNanos()) && current.end())",
          "!current.isAliveAt(client.nowNanos())"),
      client(
          "lease/LeaseState",
          """
                forget(current);
                lastRelease = sendRelease(current.token());
          """,
          """
                lastRelease =
                    sendRelease(current.token())
                        .whenComplete(
                            (done, failure) -> {
                              current.end();
                              forget(current);
                            });
          """)),

  SUSPEND_NOT_NOTICED(
      EnumSet.of(Rule.EXCLUSION),
      world("SimulatedNode", "      process.onWaking(started::distrustClock);\n", "")),

  SUSPEND_FORGETS_WHAT_IS_UNDER_WAY(
      EnumSet.of(Rule.EXCLUSION),
      client("lease/LeaseClient", "      session.distrustClock();\n", "")),

  LATE_GRANT_BELIEVED(
      EnumSet.of(Rule.HONEST_GRANT),
      client(
          "lease/AcquireOperation",
          "    if (!grant.isAliveAt(client.nowNanos())) {\n      client.releaser().releaseInBackground",
          "    if (false) {\n      client.releaser().releaseInBackground")),

  GRANT_OF_AN_EARLIER_ACQUIRE_TAKEN(
      EnumSet.allOf(Rule.class),
      client(
          "lease/AcquireOperation",
          "return grantedAcquisitionId == acquisitionId\n        && (state",
          "return (state")),

  REPLY_TO_AN_EARLIER_BATCH_TAKEN(
      EnumSet.allOf(Rule.class),
      client(
          "session/BatchSender",
          "    if (inFlight != sent) {\n      return;\n    }\n    if (reply != null) {",
          "    if (reply != null) {")),

  ABANDONED_ACQUIRE_NOT_GIVEN_BACK(
      EnumSet.of(Rule.NO_ORPHAN),
      client(
          "lease/AcquireOperation",
          "      client.send(new Command.Leave(holder.name(), acquisitionId), _ -> {});\n      return false;",
          "      return false;")),

  LOST_HOLD_NOT_GIVEN_BACK(
      EnumSet.of(Rule.NO_ORPHAN, Rule.LIVENESS),
      client(
          "lease/LeaseClient",
          "    grant.holder().losePastDeadline(grant);\n    releaser.releaseInBackground(grant.holder().name(), grant.token());\n",
          "    grant.holder().losePastDeadline(grant);\n")),

  LOSS_TOLD_TWICE(
      EnumSet.of(Rule.LOSS_ONCE),
      client("lease/LossNotifier", "begun.compareAndSet(false, true)", "true"),
      client("lease/LossNotifier", "    loss.markSubmitted();\n", "")),

  LOSS_TOLD_AFTER_A_RELEASE(
      EnumSet.of(Rule.LOSS_ONCE),
      client(
          "lease/LeaseState",
          "      forget(current);\n      lastRelease = sendRelease",
          "      losePastDeadline(current);\n      lastRelease = sendRelease"),
      client("lease/Grant", "return moveTo(Phase.RELEASED);", "return moveTo(Phase.INVALID);")),

  LOSS_WAITS_FOR_THE_TIMER(
      EnumSet.of(Rule.LOSS_IN_TIME),
      client("lease/DeadlineWatch", "if (!spent) {", "if (false) {")),

  LOSS_NOT_TOLD(
      EnumSet.of(Rule.LOSS_ONCE),
      client("lease/LeaseState", "      client.losses().deliver(lost);\n", "")),

  LARGE_SESSION_LISTED_IN_ONE_RESPONSE(
      EnumSet.of(Rule.BOUNDED),
      client("session/Reconciliation", "if (isLarge()) {", "if (false) {"),
      client("session/SessionClient", "reconciliation.isLarge() && !isClosing()", "false")),

  LARGE_SESSION_CLOSED_IN_ONE_ENTRY(
      EnumSet.of(Rule.BOUNDED),
      client("session/SessionClient", "if (reconciliation.isLarge()) {", "if (false) {")),

  EXPIRY_NOT_DECIDED_AGAIN(
      EnumSet.of(Rule.EXCLUSION),
      core(
          "LeaseRules",
          """
                if (grants.isDue(lease)) {
                  grants.end(lease, expired(lease), false);
                }
                return;
          """,
          """
                grants.end(lease, expired(lease), false);
                return;
          """)),

  RELEASE_WITHOUT_TOKEN(
      EnumSet.of(Rule.EXCLUSION),
      core(
          "LeaseRules",
          ".filter(lease -> lease.token() == command.token() && lease.isOf(session))\n        .map(this::release)",
          ".filter(lease -> lease.isOf(session))\n        .map(this::release)")),

  TOKEN_KEPT_BY_A_HAND_OVER(
      EnumSet.of(Rule.TOKEN_ORDER),
      core(
          "Grants",
          "    transaction.state(transaction.state().withNextToken());\n",
          "    if (byOwnCommand) {\n      transaction.state(transaction.state().withNextToken());\n    }\n")),

  COUNTER_NOT_IN_SNAPSHOTS(
      EnumSet.of(Rule.TOKEN_ORDER, Rule.SAME_REPLICAS),
      table(
          "    copy.state = state;\n",
          "    copy.state =\n        new StoreState(\n            state.leaseTimeNanos(), 0, state.sessionsOpened(), state.sessions(), state.leases(), state.memory());\n")),

  HAND_OVER_TO_A_DEAD_WAITER(
      EnumSet.of(Rule.LIVING_HOLDER),
      core("Grants", "      if (isLiving(next)) {", "      if (true) {")),

  LAST_COME_FIRST_SERVED(
      EnumSet.of(Rule.FIRST_COME),
      core("Grants", "Waiter next = queue.removeFirst();", "Waiter next = queue.removeLast();")),

  BATCH_APPLIED_TWICE(
      EnumSet.of(Rule.EXACTLY_ONCE),
      core(
          "LeaseMachine",
          "if (origin.sequence() > session.sequence()) {",
          "if (origin.sequence() >= session.sequence()) {")),

  COMBINED_REPLY_BEFORE_LATER_BATCHES(
      EnumSet.of(Rule.COMPLETE_REPLY),
      core("LeaseMachine", "step.execute(rules, checkpoints);", ""),
      core(
          "LeaseMachine",
          "replies.add(step.reply(",
          "step.execute(rules, checkpoints); replies.add(step.reply(")),

  COMBINED_ENTRY_RENEWS_ONLY_ITS_FIRST_SESSION(
      EnumSet.of(Rule.EXCLUSION, Rule.LIVING_HOLDER, Rule.LIVENESS),
      core(
          "Transaction",
          "  long leaseTimeNanos() {",
          "boolean isFirst() { return sessions.size() == 1; } long leaseTimeNanos() {"),
      core(
          "LeaseMachine",
          "session.renewed(transaction.leaseTimeNanos(),",
          "session.renewed(transaction.isFirst() ? transaction.leaseTimeNanos() : session.renewedNanos(),")),

  CHECKPOINT_SAVED_BY_A_FORMER_HOLDER(
      EnumSet.of(Rule.FORMER_HOLDER),
      core("CheckpointRules", "lease -> lease.isValidFor(session, token)", "lease -> true")),

  CHECKPOINT_LOST_WITH_ITS_GRANT(
      EnumSet.of(Rule.CHECKPOINT_READ),
      core(
          "Grants",
          "    emit(how, byOwnCommand);\n",
          "    emit(how, byOwnCommand);\n    transaction.removeCheckpoint(lease.name());\n")),

  LEADER_READS_WITHOUT_A_QUORUM(
      EnumSet.of(Rule.INSPECTION, Rule.CHECKPOINT_READ),
      leader("ReadIndex", "if (needed <= 0) {", "if (true) {")),

  VOTER_OF_A_LATER_TERM_CONFIRMS_A_READ(
      EnumSet.of(Rule.INSPECTION, Rule.CHECKPOINT_READ),
      leader("ReadIndex", "failure == null && term == lead.commit().term()", "failure == null")),

  UNCONFIRMED_RESPONSE_ACCEPTED(
      EnumSet.of(Rule.INSPECTION, Rule.CHECKPOINT_READ),
      client("remote/ReadQueue", ".setConfirm(confirm)", ""),
      client("remote/ReadQueue", "response.hasConfirmedIndex()", "true")),

  LEASE_TIME_FALLS(
      EnumSet.of(Rule.LEASE_TIME),
      core("StoreState", "Math.max(leaseTimeNanos, entry.stampNanos())", "entry.stampNanos()")),

  STAMP_OF_ANOTHER_TERM_COUNTS(
      EnumSet.of(Rule.LEASE_TIME), core("Entry", "return stampTerm == term;", "return true;")),

  CLOCK_FROM_ITS_OLD_ANCHOR(
      EnumSet.of(Rule.LEASE_TIME),
      leader(
          "LeaderClock",
          "      if (term == anchoredTerm) {\n",
          "      if (anchoredTerm >= 0 && leadership.isReady()) {\n        anchoredTerm = term;\n")),

  CLOCK_FROM_THE_NODES_OWN(
      EnumSet.of(Rule.LEASE_TIME),
      leader(
          "LeaderClock",
          "long leaseTime = appliedLeaseTime.getAsLong();",
          "long leaseTime = ticker.nanos();")),

  CLOCK_FROM_THE_WALL(
      EnumSet.of(Rule.LEASE_TIME),
      world(
          "SimulatedReplica",
          "() -> table.state().leaseTimeNanos(),",
          "() -> group.wallSeconds(node) * 1_000_000_000L,"));

  private final Set<Rule> expectedRules;
  private final List<Patch> patches;

  PlantedFault(Set<Rule> expectedRules, Patch... patches) {
    this.expectedRules = Set.copyOf(expectedRules);
    this.patches = List.of(patches);
  }

  /**
   * A text replacement in a source file.
   *
   * @param original must occur exactly once in the file
   */
  record Patch(Path source, String original, String replacement) {}

  /** Returns the rules that may detect this fault. */
  Set<Rule> expectedRules() {
    return expectedRules;
  }

  List<Patch> patches() {
    return patches;
  }

  static Patch client(String type, String original, String replacement) {
    return patch("src/main/java/io/leasehold/raft/internal", type, original, replacement);
  }

  static Patch core(String type, String original, String replacement) {
    return patch(
        "../raft-store/src/main/java/io/leasehold/store/core", type, original, replacement);
  }

  private static Patch leader(String type, String original, String replacement) {
    return patch(
        "../raft-store/src/main/java/io/leasehold/store/member/ratis", type, original, replacement);
  }

  private static Patch table(String original, String replacement) {
    return patch(
        "../raft-store/src/test/java/io/leasehold/store/core",
        "MapLeaseTable",
        original,
        replacement);
  }

  private static Patch world(String type, String original, String replacement) {
    return patch("src/test/java/io/leasehold/raft/simulation", type, original, replacement);
  }

  private static Patch patch(String directory, String type, String original, String replacement) {
    return new Patch(Path.of(directory, type + ".java"), original, replacement);
  }
}
