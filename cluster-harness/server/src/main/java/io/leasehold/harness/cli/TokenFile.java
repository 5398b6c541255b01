package io.leasehold.harness.cli;

import io.leasehold.text.Padding;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the bearer token of the HTTP API. */
final class TokenFile {

  private TokenFile() {}

  /** Reads a token: one line of printable ASCII. */
  static String read(Path file) {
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
    return token;
  }
}
