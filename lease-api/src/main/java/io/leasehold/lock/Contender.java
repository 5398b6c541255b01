package io.leasehold.lock;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The provider, settings, timer and randomness that the acquires of one recipe instance share. */
record Contender(
    LeaseProvider provider, LeaseSettings settings, Timer timer, RandomGenerator random) {

  /** The length of {@link #newId()}. */
  static final int ID_LENGTH = 16;

  /** Real time. It keeps no context, because a request may build a recipe that outlives it. */
  static final Timer SYSTEM_TIMER =
      (delay, task) -> scheduleInRealTime(ThreadContext.capture(), delay, task);

  Contender {
    Arguments.checkNotNull("provider", provider);
    Arguments.checkNotNull("settings", settings);
    Arguments.checkNotNull("timer", timer);
    Arguments.checkNotNull("random", random);
    requireRoom("owner", settings.owner(), LeaseLimits.OWNER_BYTES_MAX, 1 + ID_LENGTH);
    if (settings.reclaim()) {
      throw new InvalidLeaseArgumentException(
          "reclaim", "is not supported, because each acquire has its own owner; disable it");
    }
  }

  /** Rejects a name that is too long for a suffix of the given length. */
  void requireRoomInName(int suffixBytes) {
    requireRoom("name", settings.name(), LeaseLimits.NAME_BYTES_MAX, suffixBytes);
  }

  /** Returns the provider's inspector, or explains that the recipe needs one. */
  LeaseInspector inspectorFor(String recipe) {
    try {
      return provider.inspector();
    } catch (UnsupportedOperationException e) {
      throw new UnsupportedOperationException(
          "%s needs an inspector, which the backend of %s lacks; use the Raft or in-memory store"
              .formatted(recipe, Quoted.text(settings.name())),
          e);
    }
  }

  /** Returns settings with a new owner, since handles with the same owner would share a grant. */
  LeaseSettings newCaller() {
    return settings.withOwner(settings.owner() + "#" + newId()).withAcquireRetries(1);
  }

  String newId() {
    synchronized (random) {
      return HexFormat.of().toHexDigits(random.nextLong());
    }
  }

  int nextInt(int bound) {
    synchronized (random) {
      return random.nextInt(bound);
    }
  }

  private static void requireRoom(String field, String text, int bytesMax, int suffixBytes) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes + suffixBytes > bytesMax) {
      throw new InvalidLeaseArgumentException(
          field,
          "leaves no room for a suffix: %s has %s bytes of UTF-8; use at most %s"
              .formatted(Quoted.text(text), bytes, bytesMax - suffixBytes));
    }
  }

  /**
   * Returns one acquire's timer. By default, its tasks have the context of this method's caller.
   */
  Timer timerOfCall() {
    if (!SYSTEM_TIMER.equals(timer)) {
      return timer;
    }
    ThreadContext context = ThreadContext.capture();
    return (delay, task) -> scheduleInRealTime(context, delay, task);
  }

  /**
   * Uses the JDK's shared scheduler, so that a recipe has nothing to close. Each task gets its own
   * thread, because it completes a stage whose dependents may block. The rules for BlockHound refer
   * to this method by name.
   */
  private static Timer.Cancellable scheduleInRealTime(
      ThreadContext context, Duration delay, Runnable task) {
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    var _ =
        due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(() -> startWhenPossible(context, task));
    return () -> due.cancel(false);
  }

  /** The task must not run here, where it could block every timeout of the JVM. */
  private static void startWhenPossible(ThreadContext context, Runnable task) {
    if (!context.tryStart("lease-timeout", task)) {
      var _ = scheduleInRealTime(context, Duration.ofMillis(100), task);
    }
  }
}
