package io.leasehold.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.contract.Scene;
import io.leasehold.lock.LeaseLock;

/** A check for the built-in providers. It is no contract rule, because it needs internal API. */
public final class LocksPerRequest {

  private LocksPerRequest() {}

  /** Asserts that two locks with one provider, name and owner exclude each other. */
  public static void assertExclusive(Scene scene) {
    LeaseLock first = new LeaseLock(scene.lease("n1"));
    LeaseLock second = new LeaseLock(scene.lease("n1"));

    assertThat(first.tryLock()).isTrue();
    assertThat(second.tryLock()).isFalse();
    first.unlock();
    assertThat(second.tryLock()).isTrue();
    second.unlock();
  }
}
