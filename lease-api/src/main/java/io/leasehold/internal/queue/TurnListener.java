package io.leasehold.internal.queue;

/** Receives the decisions about one ticket. */
public interface TurnListener {

  /** Called, possibly repeatedly, when the ticket gets a {@linkplain Turns#turnOf turn}. */
  void proceed(int turn);

  /** Called if more than {@link QueueView#AHEAD_MAX} tickets precede this one. */
  void reject();
}
