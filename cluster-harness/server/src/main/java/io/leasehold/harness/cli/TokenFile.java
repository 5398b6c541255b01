package io.leasehold.harness.cli;

import io.leasehold.text.Padding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads the bearer token of the HTTP API. */
final class TokenFile {

  private TokenFile() {}

  /** Reads a token: one line of printable ASCII. A warning never includes the token. */
  static String read(Path file, Consumer<String> warnings) {
    String token;
    try {
      token = Padding.strip(TextFile.read(file));
    } catch (IOException e) {
      throw new CommandFailedException(
          "the token in " + file + " cannot be read: " + e.getMessage());
    }
    if (!token.matches("[!-~]{16,512}")) {
      throw new CommandFailedException(
          "the token in "
              + file
              + " must be 16 to 512 printable characters on one line: openssl rand -hex 32 > FILE");
    }
    if (token.matches("([\"'`]).*\\1")) {
      warnings.accept(
          "the token in %s is in quotes, which count as part of it; remove them, unless the node and all its callers use them"
              .formatted(file));
    }
    return token;
  }
}
