package io.leasehold.store.member.membership;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.Member;
import io.leasehold.store.member.peers.ConfiguredMember;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells operators what will happen to a member that runs with another data directory. Assumes that
 * the leader has this node's settings. Thread-safe.
 *
 * @param delay this node's {@code auto-replace-after}
 */
record ReplacementAdvice(Optional<Duration> delay, ReplacementLimit limit) {

  private static final String SEE = " (docs/operations.md, A lost disk)";

  /** The warning about another member while no majority has the data to add it. */
  static final String ABOUT_OTHER_WITHOUT_MAJORITY =
      "runs with a different data directory, and no majority is left to add it: reattach the original one unless its replacement has begun, or see its own status";

  /**
   * Returns the warning about another member.
   *
   * @param replaceable the member, if the node at its address qualifies for automatic replacement
   */
  String aboutOther(Optional<ConfiguredMember> replaceable) {
    return "runs with a different data directory: "
        + replaceable
            .flatMap(this::outlook)
            .orElse(
                "reattach the original one unless its replacement has begun, or add the node again")
        + SEE;
  }

  /**
   * Returns why this node does not serve.
   *
   * @param predecessor the member that this node's new data directory would replace, if any
   */
  String aboutSelf(Member self, Optional<ConfiguredMember> predecessor) {
    return predecessor
            .flatMap(this::outlook)
            .map(outlook ->
                "this node is not a member, because its data directory is new: " + outlook)
            .orElseGet(() ->
                "this node is not a member, because its data directory is new or it was removed: add it on another member with 'members add %s'"
                    .formatted(self.text()))
        + SEE;
  }

  /** Empty if nothing will happen automatically. */
  private Optional<String> outlook(ConfiguredMember member) {
    if (delay.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        limit
            .remaining(member.peer())
            .map(remaining -> limited(member.member(), remaining))
            .orElseGet(() ->
                "the leader adds it after %s (auto-replace-after) if a majority is running and the cluster still has a member of this name, address and role; only if that does not happen, use 'members add %s'"
                    .formatted(DurationText.of(delay.get()), member.member().text())));
  }

  static String limited(Member member, Duration remaining) {
    return "a member is replaced automatically at most once an hour, next in %s; check that its storage is persistent, then wait or use 'members add %s'"
        .formatted(
            DurationText.of(Duration.ofMinutes(remaining.minusNanos(1).toMinutes() + 1)),
            member.text());
  }
}
