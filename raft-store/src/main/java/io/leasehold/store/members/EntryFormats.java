package io.leasehold.store.members;

import io.leasehold.store.codec.EntryCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/** The log entry formats that the other members have reported. Thread-safe. */
final class EntryFormats {

  private static final int FIRST = 1;

  private final Supplier<List<RaftPeerId>> others;

  /** By peer id, because a member's replacement answers under its name before it is added. */
  private final Map<RaftPeerId, Integer> reported = new ConcurrentHashMap<>();

  EntryFormats(Supplier<List<RaftPeerId>> others) {
    this.others = others;
  }

  void record(PeerInfo answer) {
    reported.put(answer.peer(), answer.entryFormat());
  }

  void forgetNonMembers() {
    reported.keySet().retainAll(others.get());
  }

  /** Returns the newest format that every member is known to read. */
  int shared() {
    return oldest(FIRST);
  }

  /** Returns the newest format that the log may contain. Only an older member rules one out. */
  int possiblyUsed() {
    return oldest(EntryCodec.FORMAT);
  }

  private int oldest(int ifUnreported) {
    return others.get().stream()
        .mapToInt(peer -> reported.getOrDefault(peer, ifUnreported))
        .reduce(EntryCodec.FORMAT, Math::min);
  }
}
