package io.leasehold.raft.internal.hold;

import io.leasehold.Subscription;
import io.leasehold.store.core.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Notifies pending acquires of the log entries that concern their sessions. Confined to the strand,
 * except for {@link #isWatched}.
 */
final class SessionWatchers {

  private final Map<SessionId, List<LongConsumer>> watchers = new ConcurrentHashMap<>();

  Subscription watch(SessionId session, LongConsumer watcher) {
    List<LongConsumer> ofSession = watchers.computeIfAbsent(session, _ -> new ArrayList<>());
    ofSession.add(watcher);
    return () -> {
      if (ofSession.remove(watcher) && ofSession.isEmpty()) {
        watchers.remove(session);
      }
    };
  }

  boolean isWatched(SessionId session) {
    return watchers.containsKey(session);
  }

  void changed(SessionId session, long index) {
    List.copyOf(watchers.getOrDefault(session, List.of())).forEach(each -> each.accept(index));
  }

  void allChanged(long index) {
    List.copyOf(watchers.keySet()).forEach(session -> changed(session, index));
  }
}
