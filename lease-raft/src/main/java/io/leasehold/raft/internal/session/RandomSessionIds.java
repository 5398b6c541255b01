package io.leasehold.raft.internal.session;

import io.leasehold.store.core.SessionId;
import java.util.Random;
import java.util.function.Supplier;

/** Generates random 128-bit session ids. */
public final class RandomSessionIds {

  private RandomSessionIds() {}

  public static Supplier<SessionId> create(Random random) {
    return () -> new SessionId(random.nextLong(), random.nextLong());
  }
}
