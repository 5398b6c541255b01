package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a replica that {@link StoreConfig} cannot hold, because a released record gains
 * no components. Applications set them through {@code MemberConfig}.
 *
 * @param clientAdmins the client identities that may administer the cluster; {@code *} permits all
 * @param autoReplaceAfter how long a member must have an empty data directory before the leader
 *     replaces it; empty if the leader never does
 * @param bootstrap whether this node may take part in forming a new cluster
 * @param fencingTokenFloor a value that new tokens exceed once this node has led; 0 for none
 * @param ephemeralPort whether its port was chosen at random, so that no existing cluster can call
 *     it
 * @param warning a configuration error that did not prevent the start, for the health to report
 */
@Internal
public record StoreOptions(
    Set<String> clientAdmins,
    Optional<Duration> autoReplaceAfter,
    boolean bootstrap,
    long fencingTokenFloor,
    boolean ephemeralPort,
    Optional<String> warning) {

  /** Half the range of tokens, which leaves room for grants and restores. */
  private static final long FENCING_TOKEN_FLOOR_MAX = 1L << 52;

  public static final StoreOptions DEFAULT =
      new StoreOptions(Set.of(), Optional.empty(), true, 0, false, Optional.empty());

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is outside its limits
   */
  public StoreOptions {
    clientAdmins = Set.copyOf(clientAdmins);
    requireNonNull(autoReplaceAfter, "autoReplaceAfter");
    for (String admin : clientAdmins) {
      if (!admin.matches("[*]|[A-Za-z0-9._-]{1,64}")) {
        throw new IllegalArgumentException(
            "an admin must be * or a client identity of 1 to 64 letters, digits, dots, underscores or hyphens: "
                + Quoted.text(admin));
      }
    }
    if (fencingTokenFloor < 0 || fencingTokenFloor > FENCING_TOKEN_FLOOR_MAX) {
      throw new IllegalArgumentException(
          "fencingTokenFloor must be from 0 to %s: %s"
              .formatted(FENCING_TOKEN_FLOOR_MAX, fencingTokenFloor));
    }
    Duration delay = autoReplaceAfter.orElse(Duration.ofSeconds(1));
    if (delay.compareTo(Duration.ofSeconds(1)) < 0 || delay.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "autoReplaceAfter must be from 1 s to 24 h: " + DurationText.of(delay));
    }
  }

  public StoreOptions withClientAdmins(Set<String> identities) {
    return new StoreOptions(
        identities, autoReplaceAfter, bootstrap, fencingTokenFloor, ephemeralPort, warning);
  }

  public StoreOptions withAutoReplaceAfter(Duration delay) {
    return new StoreOptions(
        clientAdmins, Optional.of(delay), bootstrap, fencingTokenFloor, ephemeralPort, warning);
  }

  public StoreOptions withBootstrap(boolean allowed) {
    return new StoreOptions(
        clientAdmins, autoReplaceAfter, allowed, fencingTokenFloor, ephemeralPort, warning);
  }

  public StoreOptions withFencingTokenFloor(long floor) {
    return new StoreOptions(
        clientAdmins, autoReplaceAfter, bootstrap, floor, ephemeralPort, warning);
  }

  public StoreOptions withEphemeralPort() {
    return new StoreOptions(
        clientAdmins, autoReplaceAfter, bootstrap, fencingTokenFloor, true, warning);
  }

  public StoreOptions withWarning(String text) {
    return new StoreOptions(
        clientAdmins,
        autoReplaceAfter,
        bootstrap,
        fencingTokenFloor,
        ephemeralPort,
        Optional.of(text));
  }
}
