package io.leasehold.internal.claims;

import io.leasehold.internal.provider.Callbacks;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Creates providers that call the store on the current thread, for virtual time. */
final class VirtualLeases {

  private VirtualLeases() {}

  static StoreLeases on(
      ClaimStore store, Ticker ticker, Timer timer, Executor callbacks, Runnable closed) {
    LeaseClient client =
        new LeaseClient(
            store, ticker, timer, new Callbacks(callbacks), Runnable::run, Runnable::run);
    return new StoreLeases(client, Duration.ZERO, closed);
  }
}
