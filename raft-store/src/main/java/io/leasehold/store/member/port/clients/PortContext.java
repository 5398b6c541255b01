package io.leasehold.store.member.port.clients;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.time.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of a port that its streams share.
 *
 * @param loop the port's thread, to which all stream state is confined
 * @param reader runs queries
 * @param counter counts usage, separately so that large queries do not delay acquires
 * @param pendingBytes the estimated memory of all unanswered requests
 */
record PortContext(
    StoreConfig store,
    Backend backend,
    Accounts accounts,
    Executor loop,
    Timer timer,
    Executor reader,
    Executor counter,
    AtomicLong pendingBytes) {

  ClientPortConfig config() {
    return store.clients();
  }
}
