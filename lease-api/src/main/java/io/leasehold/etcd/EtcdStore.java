package io.leasehold.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.Context;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.claims.Claim;
import io.leasehold.internal.claims.ClaimStore;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Stores one key per held lease under a common prefix. Does not close the client.
 *
 * @param admission takes an acquire's TTL, and completes when that acquire may write
 */
record EtcdStore(
    Client client,
    String prefix,
    Timer timer,
    CallWindow window,
    Function<Duration, CompletionStage<Void>> admission)
    implements ClaimStore {

  @Override
  public String backend() {
    return "etcd";
  }

  @Override
  public Claim claim(LeaseSettings settings) {
    return new EtcdClaim(
        client,
        key(settings.name()),
        settings,
        new Hedging(timer, window, settings.ttl()),
        () -> admission.apply(settings.ttl()));
  }

  /**
   * Runs {@code freed} when the key is deleted, and also when the watch is established, so that an
   * earlier deletion is not missed.
   */
  @Override
  public Subscription watch(String name, Runnable freed) {
    WatchOption deletions = WatchOption.builder().withNoPut(true).withCreateNotify(true).build();
    // Closing a watcher leaves its call queued during an outage; only its context cancels the call.
    // The action runs outside that context, which would also cancel the calls that it makes.
    Context.CancellableContext call = Context.ROOT.withCancellation();
    Context previous = call.attach();
    try {
      Watch.Watcher watcher =
          client.getWatchClient().watch(key(name), deletions, _ -> Context.ROOT.run(freed));
      return () -> {
        try (call) {
          watcher.close();
        }
      };
    } finally {
      call.detach(previous);
    }
  }

  private ByteSequence key(String name) {
    return ByteSequence.from(prefix + name, UTF_8);
  }
}
