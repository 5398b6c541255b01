package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.store.StoreStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of itself and the cluster.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE or LISTENER
 * @param leader the leader's id; null if unknown
 * @param leaseTimeNanos the replicated clock at the applied index
 * @param waitsFor why the node is not serving yet; otherwise omitted
 * @param warning a problem that does not prevent it from serving; otherwise omitted
 * @param failure why the node has stopped serving; otherwise omitted
 */
public record StatusView(
    String node,
    String role,
    @Nullable String leader,
    long term,
    long appliedIndex,
    long leaseTimeNanos,
    List<MemberView> members,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String waitsFor,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String failure) {

  public StatusView {
    requireNonNull(node, "node");
    members = List.copyOf(members);
  }

  /** Converts the library's status. */
  public static StatusView of(StoreStatus status) {
    return new StatusView(
        status.node(),
        status.role().name(),
        status.leader().orElse(null),
        status.term(),
        status.appliedIndex(),
        status.leaseTimeNanos(),
        status.members().stream()
            .map(member ->
                new MemberView(
                    member.id(),
                    member.address(),
                    status.listeners().contains(member.id()),
                    status.memberWarnings().get(member.id())))
            .toList(),
        status.waitsFor().orElse(null),
        status.warning().orElse(null),
        status.failure().orElse(null));
  }

  /** Returns a copy without a removed member, whose removal the node may not have applied yet. */
  public StatusView without(String removed) {
    return new StatusView(
        node,
        role,
        leader,
        term,
        appliedIndex,
        leaseTimeNanos,
        members.stream().filter(member -> !member.id().equals(removed)).toList(),
        waitsFor,
        warning,
        failure);
  }

  /** Returns a copy without the warning, for a view that has its own field of that name. */
  StatusView withoutWarning() {
    return new StatusView(
        node, role, leader, term, appliedIndex, leaseTimeNanos, members, waitsFor, null, failure);
  }

  /**
   * One member.
   *
   * @param address the Raft address
   * @param listener whether the member is non-voting; omitted if false
   * @param warning the problem that the responding node observes with this member; omitted if none
   */
  public record MemberView(
      String id,
      String address,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean listener,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning) {}
}
