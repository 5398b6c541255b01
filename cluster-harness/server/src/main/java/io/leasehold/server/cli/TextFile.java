package io.leasehold.server.cli;

import io.leasehold.store.config.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a small file that a person has saved. */
final class TextFile {

  private static final int BYTES_MAX = 64 * 1024;

  private TextFile() {}

  /** Returns the text without a byte order mark. An exception's message is the cause alone. */
  static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX);
      if (in.read() >= 0) {
        throw new IOException("it is larger than 64 KiB");
      }
      String text = InputText.decode(bytes, CodingErrorAction.REPORT);
      if (text.indexOf(0) >= 0) {
        throw new CharacterCodingException();
      }
      return text;
    } catch (IOException e) {
      throw new IOException(reason(file, e), e);
    }
  }

  private static String reason(Path file, IOException e) {
    if (e instanceof NoSuchFileException) {
      return "the file does not exist";
    }
    // Windows also denies access to a directory that is opened as a file.
    if (e instanceof AccessDeniedException && !Files.isDirectory(file)) {
      return "permission denied";
    }
    if (e instanceof CharacterCodingException) {
      return "it is not a text file in UTF-8";
    }
    return Files.isDirectory(file) ? "it is a directory" : String.valueOf(e.getMessage());
  }
}
