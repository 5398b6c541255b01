package io.leasehold.harness.check.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.harness.check.history.HistoryBlock.Found;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;

/** Reads a history line by line, and rejects one that would exhaust the heap. */
public final class HistoryReader {

  /** Key of the note that counts a log's different compressed histories, if it has several. */
  public static final String BLOCKS_NOTE = "compressed histories in the file";

  private static final String REMEDY = "pass the history.jsonl of a chaos run";

  /** The heap that a check needs for each character of the lines that are not samples. */
  private static final int HEAP_BYTES_PER_CHARACTER = 3;

  private HistoryReader() {}

  /**
   * Reads a whole history: a file of JSON lines, or the first complete {@link HistoryBlock} in a
   * log. Either may be gzipped.
   *
   * @param events receives each event in file order
   * @return the header
   * @throws UnreadableHistoryException when a line is malformed, or the file exceeds a limit
   */
  public static HistoryHeader read(Path file, Consumer<HistoryEvent> events)
      throws UnreadableHistoryException {
    if (!Files.isRegularFile(file)) {
      throw new UnreadableHistoryException(file + " is not a file: " + REMEDY);
    }
    try {
      Optional<Found> block = block(file);
      try (InputStream in =
              block.isEmpty() ? open(file) : HistoryBlock.open(file, block.get().first());
          BufferedReader lines = BoundedLines.of(new InputStreamReader(in, UTF_8.newDecoder()))) {
        String first = lines.readLine();
        if (first == null) {
          throw new UnreadableHistoryException(file + " is empty: " + REMEDY);
        }
        HistoryHeader header = header(file, first);
        readEvents(file, lines, 1, events);
        int blocks = block.map(Found::count).orElse(0);
        return blocks > 1
            ? HistoryBlock.withNote(header, BLOCKS_NOTE, Integer.toString(blocks))
            : header;
      }
    } catch (BoundedLines.TooLongException e) {
      throw new UnreadableHistoryException(
          "%s: %s: %s, or only a log's lines from BEGIN to END"
              .formatted(file, e.getMessage(), REMEDY),
          e);
    } catch (EOFException e) {
      throw new UnreadableHistoryException(file + " is a truncated gzip file: copy it again", e);
    } catch (CharacterCodingException e) {
      throw new UnreadableHistoryException(file + " is not a text file: " + REMEDY, e);
    } catch (IOException e) {
      throw new UnreadableHistoryException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads the history fragment of one process. Ignores a truncated last line, because the process
   * may have been killed while writing it.
   */
  public static void readFragment(Path file, Consumer<HistoryEvent> events)
      throws UnreadableHistoryException {
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      readEvents(file, lines, 0, events);
    } catch (IOException e) {
      throw new UnreadableHistoryException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** Finds the compressed histories in a log, and none in a file that begins with a header. */
  private static Optional<Found> block(Path file) throws IOException, UnreadableHistoryException {
    try (BufferedReader log = openLog(file)) {
      String first = log.readLine();
      if (first == null || isHeader(first)) {
        return Optional.empty();
      }
    }
    try (BufferedReader log = openLog(file)) {
      return HistoryBlock.find(file, log);
    }
  }

  private static boolean isHeader(String line) {
    try {
      var _ = HistoryJson.header(line);
      return true;
    } catch (JacksonException _) {
      return false;
    }
  }

  /** A log can have any encoding, and this one accepts all bytes. */
  private static BufferedReader openLog(Path file) throws IOException {
    return BoundedLines.of(new InputStreamReader(open(file), ISO_8859_1));
  }

  private static InputStream open(Path file) throws IOException {
    InputStream in = new BufferedInputStream(Files.newInputStream(file));
    try {
      in.mark(2);
      int magic = in.read() | (in.read() << 8);
      in.reset();
      return magic == GZIPInputStream.GZIP_MAGIC ? new GZIPInputStream(in) : in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private static HistoryHeader header(Path file, String line) throws UnreadableHistoryException {
    try {
      return HistoryJson.header(line);
    } catch (JacksonException e) {
      throw new UnreadableHistoryException(
          file + ":1: invalid history header" + reason(e) + ": " + REMEDY, e);
    }
  }

  /**
   * Returns a validation message in parentheses. Omits Jackson's, which describe Java internals.
   */
  private static String reason(Exception e) {
    Throwable ours = e instanceof JacksonException ? e.getCause() : e;
    return ours instanceof IllegalArgumentException || ours instanceof IOException
        ? " (" + ours.getMessage() + ")"
        : "";
  }

  private static void readEvents(
      Path file, BufferedReader lines, int linesBefore, Consumer<HistoryEvent> events)
      throws IOException, UnreadableHistoryException {
    long heap = Runtime.getRuntime().maxMemory();
    long characters = 0;
    long number = linesBefore;
    String line = lines.readLine();
    while (line != null) {
      number++;
      // Samples are most of a history, but a check merges them.
      characters += SampleJson.isSample(line) ? 0 : line.length();
      if (characters > heap / HEAP_BYTES_PER_CHARACTER) {
        throw new UnreadableHistoryException(
            ("%s:%s: the events exceed the limit of %s MiB, which is 1/%s of the heap:"
                    + " run check with a larger heap, by java -Xmx")
                .formatted(
                    file,
                    number,
                    (heap / HEAP_BYTES_PER_CHARACTER) >> 20,
                    HEAP_BYTES_PER_CHARACTER));
      }
      String next = lines.readLine();
      if (!line.isBlank()) {
        boolean isLast = next == null;
        boolean mayBeTruncated = isLast && linesBefore == 0;
        try {
          events.accept(event(line));
        } catch (IOException | JacksonException | IllegalArgumentException e) {
          if (!mayBeTruncated) {
            String what =
                isLast
                        && !(e instanceof MismatchedInputException
                            || e instanceof ValueInstantiationException)
                    ? ": truncated line"
                    : ": invalid history line";
            throw new UnreadableHistoryException(file + ":" + number + what + reason(e), e);
          }
        }
      }
      line = next;
    }
  }

  private static HistoryEvent event(String line) throws IOException {
    return SampleJson.isSample(line) ? SampleJson.read(line) : HistoryJson.event(line);
  }
}
