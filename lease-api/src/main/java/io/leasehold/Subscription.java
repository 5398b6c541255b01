package io.leasehold;

/** A registration that lasts until it is closed. */
public interface Subscription extends AutoCloseable {

  /** Unsubscribes without waiting for a running handler. Idempotent; never throws. */
  @Override
  void close();
}
