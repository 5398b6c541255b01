package io.leasehold.harness.cli;

import io.leasehold.text.ByteOrderMark;
import io.leasehold.text.Padding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the bearer token of the HTTP API. */
final class TokenFile {

  private static final int FILE_BYTES_MAX = 64 * 1024;

  private TokenFile() {}

  /** Reads a token: one line of printable ASCII. */
  static String read(Path file) {
    String token;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX);
      if (in.read() >= 0) {
        throw new IOException("it is larger than 64 KiB");
      }
      token = Padding.strip(ByteOrderMark.decode(bytes));
    } catch (IOException e) {
      throw new CommandFailedException(
          "the token in " + file + " cannot be read: " + reason(file, e));
    }
    if (!token.matches("[!-~]{16,512}")) {
      throw new CommandFailedException(
          "the token in "
              + file
              + " must be 16 to 512 printable characters on one line: openssl rand -hex 32 > FILE");
    }
    return token;
  }

  private static String reason(Path file, IOException e) {
    if (e instanceof NoSuchFileException) {
      return "the file does not exist";
    }
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (e instanceof CharacterCodingException) {
      return "it is not a text file";
    }
    return Files.isDirectory(file) ? "it is a directory" : String.valueOf(e.getMessage());
  }
}
