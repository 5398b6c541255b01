package io.leasehold.server.cli;

import io.leasehold.store.config.InputText;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the bearer token of the HTTP API. */
final class TokenFile {

  private TokenFile() {}

  /** Reads a token: one line of printable ASCII. An error never includes the token. */
  static String read(Path file) {
    String token;
    try {
      token = InputText.strip(TextFile.read(file));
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
      throw new CommandFailedException(
          "the token in %s is in quotes; remove them, on the node and on all its callers"
              .formatted(file));
    }
    return token;
  }
}
