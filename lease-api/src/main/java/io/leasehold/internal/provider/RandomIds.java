package io.leasehold.internal.provider;

import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Unguessable random numbers for calls that must not block. The default {@link SecureRandom} can
 * read a device at any call, so it only supplies a seed when a provider starts. Thread-safe.
 */
public final class RandomIds {

  /** For recipes and claims. Draws from the generator of the provider that started last. */
  public static final RandomGenerator SHARED = () -> latest().nextLong();

  private static final int SEED_BYTES = 32;

  private static volatile @Nullable Random latest;

  private RandomIds() {}

  /**
   * Returns a new generator, which {@link #SHARED} uses too. May block. Each provider calls this at
   * its start, so that processes restored from one memory image draw different ids.
   */
  public static Random reseed() {
    return reseed(new SecureRandom());
  }

  static Random reseed(Random system) {
    Random seeded = seededBy(system);
    latest = seeded;
    return seeded;
  }

  private static Random seededBy(Random system) {
    try {
      // Not DRBG, which seeds itself from /dev/random, and so can stall a start on older kernels.
      SecureRandom generator = SecureRandom.getInstance("SHA1PRNG");
      byte[] seed = new byte[SEED_BYTES];
      system.nextBytes(seed);
      generator.setSeed(seed);
      return generator;
    } catch (NoSuchAlgorithmException restricted) {
      // As in FIPS mode, which allows only its own generator.
      return system;
    }
  }

  /** A custom backend has not seeded a generator, so its first recipe does. */
  private static Random latest() {
    Random seeded = latest;
    return seeded == null ? reseed() : seeded;
  }
}
