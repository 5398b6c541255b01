package io.leasehold.harness.chaos.workload;

import java.time.Duration;
import java.util.Random;

/**
 * The seeded random choices of the clients, the singleton and the recipes. Confined to one thread.
 *
 * <p>Most holds are short, to produce many operations. One in ten lasts up to three TTLs, so that
 * faults hit holders that depend on renewals.
 */
final class Mix {

  private final Random random;
  private final Duration thinkTime;

  /** {@code thinkTime} is the mean of an additional pause before each acquire. */
  Mix(long seed, Duration thinkTime) {
    this.random = new Random(seed);
    this.thinkTime = thinkTime;
  }

  /** The maximum wait of an acquire; two in five acquires wait. */
  Duration wait(Duration ttl) {
    return random.nextInt(5) < 2
        ? Duration.ofMillis(50 + random.nextInt((int) ttl.toMillis()))
        : Duration.ZERO;
  }

  Duration hold(Duration ttl) {
    int kind = random.nextInt(20);
    if (kind < 14) {
      return Duration.ofMillis(random.nextInt(15));
    }
    return kind < 18
        ? Duration.ofMillis(30 + random.nextInt(400))
        : ttl.plusMillis(random.nextInt((int) ttl.toMillis() * 2));
  }

  Duration think() {
    return withThinkTime(
        random.nextInt(8) == 0 ? 100 + random.nextInt(300) : 1 + random.nextInt(25));
  }

  private Duration withThinkTime(long millis) {
    long range = 2 * thinkTime.toMillis();
    return Duration.ofMillis(range == 0 ? millis : millis + random.nextLong(range));
  }

  /** After a loss, the client retries almost immediately. */
  Duration thinkAfterLoss() {
    return Duration.ofMillis(random.nextInt(20));
  }

  /**
   * The maximum wait of an HTTP acquire. Some exceed the TTL, to test the validity period of a late
   * grant.
   */
  Duration waitOverHttp(Duration ttl) {
    return random.nextInt(4) == 0
        ? Duration.ZERO
        : Duration.ofMillis(50 + random.nextLong(ttl.toMillis() * 5));
  }

  /** Whether an HTTP holder stops renewing instead of releasing. */
  boolean abandons() {
    return random.nextInt(4) == 0;
  }

  boolean confirms() {
    return random.nextInt(12) == 0;
  }

  boolean writes() {
    return random.nextInt(4) == 0;
  }

  Duration untilRevocation() {
    return Duration.ofMillis(1_000 + random.nextInt(4_000));
  }

  /** One task in three outlasts the TTL, so it depends on renewals. */
  Duration task(Duration ttl) {
    return random.nextInt(3) == 0
        ? ttl.plusMillis(random.nextInt((int) ttl.toMillis() * 2))
        : Duration.ofMillis(50 + random.nextInt(900));
  }

  Duration step() {
    return Duration.ofMillis(1 + random.nextInt(15));
  }

  boolean fails() {
    return random.nextInt(3) == 0;
  }

  /**
   * Half of the tasks stop immediately when cancelled; the others take up to a third of the TTL.
   */
  Duration linger(Duration ttl) {
    return random.nextBoolean()
        ? Duration.ZERO
        : Duration.ofMillis(random.nextInt((int) ttl.toMillis() / 3));
  }

  /** One hold in twelve outlasts its TTL. */
  Duration holdOfRecipe(Duration ttl) {
    return random.nextInt(12) == 0
        ? ttl.plusMillis(random.nextInt((int) ttl.toMillis() / 2))
        : Duration.ofMillis(10 + random.nextInt(100));
  }

  /** The pause between a recipe's acquires. Sometimes long, so that some acquires find no queue. */
  Duration thinkBetweenGrants() {
    return withThinkTime(random.nextInt(random.nextInt(4) == 0 ? 1_000 : 100));
  }

  Duration untilFailure() {
    return Duration.ofMillis(random.nextInt(900));
  }

  Duration untilStepDown() {
    return Duration.ofMillis(2_000 + random.nextInt(6_000));
  }

  Duration cooldown() {
    return Duration.ofMillis(random.nextInt(1_500));
  }

  int oneOf(int count) {
    return random.nextInt(count);
  }
}
