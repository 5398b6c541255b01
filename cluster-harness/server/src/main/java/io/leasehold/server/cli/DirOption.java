package io.leasehold.server.cli;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.member.storage.StoreLocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks the {@code --dir} of a command that may create a member's store. */
final class DirOption {

  private DirOption() {}

  /**
   * Returns a warning for an empty value, which usually comes from an unset shell variable. It is
   * no error, because a store may already exist there.
   */
  static Optional<String> warningIfEmpty(Path dir) {
    return dir.toString().isEmpty()
        ? Optional.of(
            "--dir is empty, so the data directory is the working directory, %s; pass that path to keep using it"
                .formatted(Quoted.line(dir.toAbsolutePath().toString())))
        : Optional.empty();
  }

  /**
   * Rejects the root directory of an {@code up} cluster. Its nodes' stores are in subdirectories,
   * so the command would create a new store beside them.
   */
  static void requireNotOfUp(CommandSpec spec, Path dir) {
    if (Files.exists(dir.resolve("up.lock"))
        && StoreLocation.existing(dir.resolve("n1")).isPresent()
        && StoreLocation.existing(dir).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--dir %s holds a cluster created by `up`; pass a node's directory, such as %s, or choose another one"
              .formatted(dir, dir.resolve("n1")));
    }
  }
}
