package io.leasehold.store.members;

import io.leasehold.store.codec.EntryCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The log entry formats that the other members have reported. Reports are saved and passed on, so
 * that a member that is down does not disable a format after a restart or a leader change.
 * Thread-safe.
 */
final class EntryFormats {

  private static final int FIRST = 1;

  private final Supplier<List<RaftPeerId>> others;

  /**
   * The reported formats. Keyed by peer id, because a replacement node responds under the member's
   * name before it is added.
   */
  private final Map<RaftPeerId, Integer> reported = new ConcurrentHashMap<>();

  EntryFormats(Supplier<List<RaftPeerId>> others, Map<String, Integer> saved) {
    this.others = others;
    saved.forEach((peer, format) -> reported.put(RaftPeerId.valueOf(peer), format));
  }

  /** A member's own report overrides a saved or relayed one, since it may have been downgraded. */
  void record(PeerInfo answer) {
    reported.put(answer.peer(), answer.entryFormat());
    for (RaftPeerId peer : others.get()) {
      int relayed = answer.memberFormats().getOrDefault(peer.toString(), FIRST);
      if (relayed > FIRST) {
        reported.putIfAbsent(peer, relayed);
      }
    }
  }

  /**
   * Returns the reported formats above 1, by peer id. Reports of format 1 are omitted, because an
   * outdated one would let a node of an older version join an upgraded cluster.
   */
  Map<String, Integer> upgraded() {
    Map<String, Integer> upgraded = new HashMap<>();
    reported.forEach(
        (peer, format) -> {
          if (format > FIRST) {
            upgraded.put(peer.toString(), format);
          }
        });
    return upgraded;
  }

  void forgetNonMembers() {
    reported.keySet().retainAll(others.get());
  }

  /** Returns the newest format that every member is known to read. */
  int shared() {
    return oldest(FIRST);
  }

  /**
   * Returns the newest format that the log may contain. A format is excluded only if some member
   * has reported that it cannot read it.
   */
  int possiblyUsed() {
    return oldest(EntryCodec.FORMAT);
  }

  private int oldest(int ifUnreported) {
    return others.get().stream()
        .mapToInt(peer -> reported.getOrDefault(peer, ifUnreported))
        .reduce(EntryCodec.FORMAT, Math::min);
  }
}
