package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One event of a watch. Fields that do not apply are omitted.
 *
 * @param event {@code current} or {@code free}: the initial state; {@code granted}, {@code
 *     released}, {@code expired}, {@code taken-over} or {@code revoked}: a change; {@code lost}: an
 *     owner on this node was notified of a loss; {@code leader}: the known leader changed; {@code
 *     behind}: events were dropped for a slow reader, which should list the leases again; {@code
 *     resumed}: the {@code watch} command restarted from the current state
 * @param name the lease name
 * @param owner the new holder of a grant, otherwise the former holder
 * @param node that holder's process
 * @param reason the reason code of a loss
 * @param message the description of a loss
 * @param leader the leader's id; omitted if none is known
 * @param term the Raft term of a leader event
 * @param missed the number of dropped events
 * @param value the holder's value in a {@code current} or {@code granted} event
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EventView(
    String event,
    @Nullable String name,
    @Nullable String owner,
    @Nullable String node,
    @Nullable Long fencingToken,
    @Nullable String reason,
    @Nullable String message,
    @Nullable String leader,
    @Nullable Long term,
    @Nullable Long missed,
    @Nullable String value) {

  public EventView {
    requireNonNull(event, "event");
  }

  /** Converts the library's event. */
  public static EventView of(LeaseEvent event) {
    return new EventView(
        event.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        event.name(),
        event.owner(),
        event.node(),
        event.fencingToken() == 0 ? null : event.fencingToken(),
        null,
        null,
        null,
        null,
        null,
        event.value().isEmpty() ? null : event.value());
  }

  /** A loss that an owner on this node was notified of. */
  public static EventView lost(LeaseLost lost, String node) {
    return new EventView(
        "lost",
        lost.lease(),
        lost.owner(),
        node,
        lost.fencingToken(),
        lost.reason().name(),
        lost.message(),
        null,
        null,
        null,
        null);
  }

  /** A leader change; null means that no leader is known. */
  public static EventView leader(@Nullable String leader, long term) {
    return new EventView("leader", null, null, null, null, null, null, leader, term, null, null);
  }

  /** A leader change whose term is unknown, as on the client port. */
  public static EventView leader(@Nullable String leader) {
    return new EventView("leader", null, null, null, null, null, null, leader, null, null, null);
  }

  /** A watch has resumed from the current state, and may have missed events. */
  public static EventView resumed() {
    return new EventView("resumed", null, null, null, null, null, null, null, null, null, null);
  }

  /** A slow reader has missed events. */
  public static EventView behind(long missed) {
    return new EventView("behind", null, null, null, null, null, null, null, null, missed, null);
  }
}
