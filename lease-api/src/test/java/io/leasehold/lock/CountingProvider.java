package io.leasehold.lock;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.Subscription;
import io.leasehold.internal.queue.AccessTurns;
import io.leasehold.internal.queue.Blockers;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.internal.queue.Ticket;
import io.leasehold.testing.ForwardingProvider;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Counts a provider's reads and events. Not thread-safe. */
final class CountingProvider extends ForwardingProvider implements LeaseInspector {

  private static final String SILENT = "silent#";

  private final LeaseProvider provider;

  /** The listings and started watches. */
  int reads;

  /** The events that were not part of a watch's initial state. */
  int changes;

  /** All events and listed leases. */
  int rows;

  int openWatches;
  int blockersWatched;

  CountingProvider(LeaseProvider provider) {
    super(provider);
    this.provider = provider;
  }

  /**
   * Uses up the provider's watches of blockers. As in release 14, its waiters then follow the whole
   * queue until their turn.
   */
  void preventSleep() {
    var contender =
        new Contender(
            this,
            RecipeFixture.settings("silent"),
            Contender.SYSTEM_TIMER,
            new SplittableRandom(1));
    var _ =
        BlockerWatch.tryStart(
            new TicketQueue(contender, new QueueLayout(SILENT, SILENT, AccessTurns::new)),
            new Blockers(
                Collections.nCopies(BlockerWatch.WATCHES_MAX, new Ticket(1, "", "")),
                BlockerWatch.WATCHES_MAX));
  }

  @Override
  public Subscription watch(String name, Consumer<LeaseEvent> observer) {
    if (name.equals(SILENT)) {
      return () -> {};
    }
    blockersWatched += name.contains("#") ? 1 : 0;
    return counted(provider.inspector().watch(name, counting(observer)));
  }

  @Override
  public Subscription watchPrefix(String prefix, Consumer<LeaseEvent> observer) {
    return counted(provider.inspector().watchPrefix(prefix, counting(observer)));
  }

  @Override
  public Subscription watchAll(Consumer<LeaseEvent> observer) {
    return watchPrefix("", observer);
  }

  private Consumer<LeaseEvent> counting(Consumer<LeaseEvent> observer) {
    return event -> {
      rows++;
      changes += event.kind() == LeaseEvent.Kind.CURRENT ? 0 : 1;
      observer.accept(event);
    };
  }

  private Subscription counted(Subscription watch) {
    reads++;
    openWatches++;
    return () -> {
      openWatches--;
      watch.close();
    };
  }

  @Override
  public CompletionStage<List<LeaseStatus>> list() {
    reads++;
    return provider.inspector().list();
  }

  @Override
  public CompletionStage<List<LeaseStatus>> listPrefix(String prefix, String after, int limit) {
    reads++;
    return provider
        .inspector()
        .listPrefix(prefix, after, limit)
        .thenApply(page -> {
          rows += page.size();
          return page;
        });
  }

  @Override
  public CompletionStage<Optional<LeaseStatus>> find(String name) {
    reads++;
    return provider.inspector().find(name);
  }

  @Override
  public CompletionStage<Boolean> revoke(String name, long token, String reason) {
    return provider.inspector().revoke(name, token, reason);
  }

  @Override
  public CompletionStage<Boolean> revokeUnsafely(String name, long token, String reason) {
    return provider.inspector().revokeUnsafely(name, token, reason);
  }

  @Override
  public LeaseInspector inspector() {
    return this;
  }
}
