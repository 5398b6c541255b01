package io.leasehold.store.member.health;

import io.leasehold.internal.platform.OperatingSystem;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.tls.PlaintextCheck;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a member on Windows out of clusters that extend beyond its machine. Java cannot sync a
 * directory there, so the member could forget a vote or a grant that others rely on.
 */
@NullMarked
public final class PlatformCheck {

  private PlatformCheck() {}

  /** Returns why this member must not start on this system, if so. May block on Windows. */
  public static Optional<String> of(StoreConfig config) {
    return of(OperatingSystem.current(), config, PlaintextCheck::isLoopback);
  }

  static Optional<String> of(
      OperatingSystem system, StoreConfig config, Predicate<String> isLoopback) {
    if (system != OperatingSystem.WINDOWS) {
      return Optional.empty();
    }
    return config.members().stream()
        .filter(member -> !isLoopback.test(member.host()))
        .findFirst()
        .map(member ->
            "node %s runs on Windows, where a power failure can give two holders, and member %s at %s is not on loopback: run the members on Linux or in WSL, or keep all of them on loopback"
                .formatted(config.nodeId(), member.id(), member.address()));
  }
}
