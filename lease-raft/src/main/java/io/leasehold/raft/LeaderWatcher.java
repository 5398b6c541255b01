package io.leasehold.raft;

import io.leasehold.store.core.Event;
import io.leasehold.store.protocol.LeaseStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Forwards leader changes to an application's handler. */
record LeaderWatcher(Executor callbacks, Consumer<Optional<String>> handler)
    implements LeaseStore.Watcher {

  @Override
  public void applied(long index, List<Event> events) {}

  @Override
  public void replaced(long index) {}

  @Override
  public void leaderChanged(Optional<String> leader) {
    callbacks.execute(() -> handler.accept(leader));
  }
}
