package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.raft.MemberStatus;
import io.leasehold.raft.NodeHealth;
import io.leasehold.store.StoreStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@code status --connect --json}. Fields that {@link NodeView} also has mean the same.
 * Unknown values are omitted, such as the role of an unreachable member.
 *
 * @param address the Raft address
 * @param state READY, DEGRADED with a warning, or NOT_SERVING or UNREACHABLE with a reason
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MemberReport(
    String node,
    String address,
    @Nullable String clientAddress,
    boolean listener,
    @Nullable String role,
    @Nullable String leader,
    @Nullable Long term,
    @Nullable Long appliedIndex,
    boolean healthy,
    String state,
    @Nullable String warning,
    @Nullable String reason,
    @Nullable Integer release) {

  /** Converts the library's status. */
  public static MemberReport of(MemberStatus member) {
    Optional<NodeHealth> health = member.health();
    Optional<StoreStatus> status = health.map(NodeHealth::status);
    boolean serves = health.filter(NodeHealth::serves).isPresent();
    String problem =
        health
            .map(NodeHealth::reason)
            .filter(reason -> !reason.isEmpty())
            .or(member::unreachable)
            .orElse(null);
    return new MemberReport(
        member.member().id(),
        member.member().address(),
        member.clientAddress().orElse(null),
        member.isListener(),
        status.map(own -> own.role().name()).orElse(null),
        status.flatMap(StoreStatus::leader).orElse(null),
        status.map(StoreStatus::term).orElse(null),
        status.map(StoreStatus::appliedIndex).orElse(null),
        serves,
        health.map(own -> own.state().name()).orElse("UNREACHABLE"),
        serves ? problem : null,
        serves ? null : problem,
        member.release().isPresent() ? member.release().getAsInt() : null);
  }
}
