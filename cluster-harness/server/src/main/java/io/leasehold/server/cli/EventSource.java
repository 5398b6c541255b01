package io.leasehold.server.cli;

import io.leasehold.server.wire.EventView;

/** The events of a watch, across reconnections. One thread calls all methods. */
interface EventSource extends AutoCloseable {

  /** Blocks until the next event. {@link EventView#resumed} follows every possible gap. */
  EventView next() throws InterruptedException;

  @Override
  void close();
}
