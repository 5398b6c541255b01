package io.leasehold.pekko;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.UntypedAbstractActor;

/**
 * Reports when a cluster singleton has stopped. Pekko's singleton manager releases its lease as
 * soon as it stops being the oldest member, while the singleton may still be processing messages.
 *
 * <p>It passes no lambda to Pekko, because their types differ between Pekko 1 and 2.
 */
final class SingletonWatcher extends UntypedAbstractActor {

  private final ActorRef singleton;
  private final CompletableFuture<Void> stopped;

  SingletonWatcher(ActorRef singleton, CompletableFuture<Void> stopped) {
    this.singleton = singleton;
    this.stopped = stopped;
  }

  /** Completes when all the singletons have stopped; immediately if there are none. */
  static CompletableFuture<?> whenStopped(List<ActorRef> singletons, ExtendedActorSystem system) {
    return CompletableFuture.allOf(
        singletons.stream()
            .map(singleton -> watch(singleton, system).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private static CompletionStage<?> watch(ActorRef singleton, ExtendedActorSystem system) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    try {
      system.systemActorOf(
          Props.create(SingletonWatcher.class, singleton, stopped),
          "leasehold-singleton-watcher-" + UUID.randomUUID());
      return stopped;
    } catch (IllegalStateException terminating) {
      return system.getWhenTerminated();
    }
  }

  @Override
  public void preStart() {
    getContext().watch(singleton);
  }

  @Override
  public void onReceive(Object message) {
    if (message instanceof Terminated) {
      stopped.complete(null);
      getContext().stop(getSelf());
    }
  }
}
