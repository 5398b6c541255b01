package io.leasehold.internal.provider;

import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Strand;
import java.util.function.Consumer;

/** A registered loss handler, called for one loss at a time and in order. Thread-safe. */
public final class Registration implements Subscription {

  private final Consumer<LeaseLost> handler;
  private final Consumer<Runnable> later;
  private final Consumer<Registration> closed;
  private final Strand strand = new Strand();
  private volatile boolean open = true;

  /**
   * Creates a registration.
   *
   * @param later runs user callbacks with no lock held
   * @param closed called when the registration is closed
   */
  public Registration(
      Consumer<LeaseLost> handler, Consumer<Runnable> later, Consumer<Registration> closed) {
    this.handler = handler;
    this.later = later;
    this.closed = closed;
  }

  /** Queues a call of the handler. */
  public void tell(LeaseLost lost) {
    strand.add(() -> {
      if (open) {
        handler.accept(lost);
      }
    });
    later.accept(strand::runOne);
  }

  @Override
  public void close() {
    open = false;
    closed.accept(this);
  }
}
