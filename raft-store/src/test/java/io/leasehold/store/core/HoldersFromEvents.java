package io.leasehold.store.core;

import static io.leasehold.store.core.Invariants.require;

import java.util.HashMap;
import java.util.Map;

/**
 * Derives the holders from events alone. Checks that only free leases are granted, that tokens
 * increase, and that only current grants end.
 */
final class HoldersFromEvents {

  private record Hold(Holder holder, long token, boolean revoked) {}

  private final Map<String, Hold> holds = new HashMap<>();
  private long lastToken;

  void record(Event event) {
    if (event instanceof Event.Granted granted) {
      require(granted.token() > lastToken, "the token did not increase", event);
      lastToken = granted.token();
      Hold hold = new Hold(granted.holder(), granted.token(), false);
      require(holds.put(granted.name(), hold) == null, "a second holder", event);
    } else if (event instanceof Event.Released released) {
      end(released.name(), released.token(), event);
    } else if (event instanceof Event.Expired expired) {
      end(expired.name(), expired.token(), event);
    } else if (event instanceof Event.TakenOver takenOver) {
      end(takenOver.name(), takenOver.token(), event);
    } else if (event instanceof Event.Revoked revoked) {
      end(revoked.name(), revoked.token(), event);
      if (!revoked.freed()) {
        holds.put(revoked.name(), new Hold(revoked.holder(), revoked.token(), true));
      }
    }
  }

  private void end(String name, long token, Event event) {
    Hold ended = holds.remove(name);
    require(
        ended != null && ended.token() == token && ended.holder().equals(event.holder()),
        "the ended grant was not current",
        event);
  }

  void requireSameAs(MapLeaseTable.Contents contents) {
    Map<String, Hold> inTable = new HashMap<>();
    contents
        .leases()
        .forEach((name, lease) ->
            inTable.put(name, new Hold(lease.holder(), lease.token(), lease.isRevoked())));
    require(inTable.equals(holds), "the table differs from the events: " + holds, inTable);
  }
}
