package io.leasehold.store.replica;

import io.leasehold.platform.OperatingSystem;
import io.leasehold.store.StoreConfig;
import java.util.Optional;
import java.util.function.Predicate;

/** Warns about a member on a development system whose cluster may extend beyond that machine. */
final class PlatformWarning {

  private PlatformWarning() {}

  /**
   * Returns the warning, if any.
   *
   * @param isLoopback tests a host, and may block. It is not called on Linux
   */
  static Optional<String> of(
      OperatingSystem system, StoreConfig config, Predicate<String> isLoopback) {
    return limit(system)
        .flatMap(
            limit ->
                config.members().stream()
                    .filter(member -> !isLoopback.test(member.host()))
                    .findFirst()
                    .map(
                        member ->
                            "node %s runs on %s, and member %s at %s is not on loopback: use this system only for development and tests, and Linux for production"
                                .formatted(config.nodeId(), limit, member.id(), member.address())));
  }

  private static Optional<String> limit(OperatingSystem system) {
    return switch (system) {
      case WINDOWS -> Optional.of("Windows, where a power failure can lose acknowledged changes");
      case MACOS -> Optional.of("macOS, where sleep is not detected and can give two holders");
      case LINUX, OTHER -> Optional.empty();
    };
  }
}
