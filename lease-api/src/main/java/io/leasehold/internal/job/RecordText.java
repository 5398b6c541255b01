package io.leasehold.internal.job;

import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Pause;
import io.leasehold.internal.job.JobRecord.Result;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The text of a {@link JobRecord}, which is a format that releases share. After the tag and the
 * version, each line has a key and its values. Times are milliseconds since 1970, and free text is
 * last in its line. A text is known only if formatting its record gives the same text.
 *
 * <p>Only a paused job has version 2. So release 16 runs every other job, and no paused one.
 */
final class RecordText {

  static final int OWNER_BYTES_MAX = 128;
  static final int ERROR_BYTES_MAX = 256;

  /** Leaves room in the checkpoint for the line of the pause. */
  static final int PAUSED_ERROR_BYTES_MAX = 224;

  private static final String NEVER = "never";
  private static final String UNKNOWN = "unknown";

  private final StringBuilder text = new StringBuilder(256).append(JobRecord.TAG);

  private RecordText() {}

  static String format(JobRecord record) {
    RecordText out = new RecordText();
    out.text.append(record.pause() == null ? 1 : 2);
    out.line("settled", record.settled());
    out.line("next", record.next());
    out.line("latest", record.latest());
    if (record.open() instanceof Open(var tick, var attempts)) {
      out.line("open", tick, attempts);
    }
    if (record.rerun() instanceof Open(var tick, var attempts)) {
      out.line("rerun", tick, attempts);
    }
    if (record.running() instanceof Attempt(var since, var requested, var repeatable, var owner)) {
      out.line("running", since, requested, repeatable, owner);
    }
    if (record.backoff() instanceof Backoff(var failures, var crashes, var since, var delay)) {
      out.line("backoff", failures, crashes, since, delay.toMillis());
    }
    if (record.last() instanceof Result(var tick, var outcome, var at, var owner, var error)) {
      out.line("last", tick, outcome, at, owner);
      out.line("error", error.isEmpty() ? null : error);
    }
    out.line("success", record.lastSuccess());
    out.line("failed", record.failedTick());
    out.line("abandoned", record.abandonedAt());
    out.line("refused", record.refused());
    out.line(
        "counts", record.missed(), record.skipped(), record.abandoned(), record.acknowledged());
    if (record.pause() instanceof Pause(var token, var since, var state)) {
      out.line("paused", token, since, state);
    }
    return out.text.toString();
  }

  private void line(String key, @Nullable Object first, Object... others) {
    if (first != null) {
      text.append('\n').append(key);
      append(first);
      for (Object value : others) {
        append(value);
      }
    }
  }

  private void append(Object value) {
    text.append(' ');
    if (!(value instanceof Instant time)) {
      text.append(value);
    } else if (time.equals(Timetable.NEVER)) {
      text.append(NEVER);
    } else if (time.equals(Timetable.UNKNOWN)) {
      text.append(UNKNOWN);
    } else {
      text.append(time.toEpochMilli());
    }
  }

  static Optional<JobRecord> parse(String text) {
    Map<String, String> lines = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      String[] parts = line.split(" ", 2);
      lines.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    try {
      return Optional.of(read(lines))
          .filter(it -> it.running() == null || it.runningTick().isPresent())
          .filter(it -> format(it).equals(text));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException malformed) {
      return Optional.empty();
    }
  }

  private static JobRecord read(Map<String, String> lines) {
    String next = lines.getOrDefault("next", "");
    String error = lines.getOrDefault("error", "");
    String[] counts = values(lines.getOrDefault("counts", ""));
    return new JobRecord(
        time(lines.getOrDefault("settled", "")),
        switch (next) {
          case NEVER -> Timetable.NEVER;
          case UNKNOWN -> Timetable.UNKNOWN;
          default -> time(next);
        },
        optional(lines.get("latest"), it -> time(it[0])),
        optional(lines.get("open"), RecordText::open),
        optional(lines.get("rerun"), RecordText::open),
        optional(lines.get("running"), RecordText::attempt),
        optional(lines.get("backoff"), RecordText::backoff),
        optional(
            lines.get("last"),
            it -> new Result(time(it[0]), Outcome.valueOf(it[1]), time(it[2]), it[3], error)),
        optional(lines.get("success"), it -> time(it[0])),
        optional(lines.get("failed"), it -> time(it[0])),
        optional(lines.get("abandoned"), it -> time(it[0])),
        optional(lines.get("refused"), it -> time(it[0])),
        Long.parseLong(counts[0]),
        Long.parseLong(counts[1]),
        Long.parseLong(counts[2]),
        Long.parseLong(counts[3]),
        optional(
            lines.get("paused"),
            it -> new Pause(Long.parseLong(it[0]), time(it[1]), Pause.State.valueOf(it[2]))));
  }

  private static <T> @Nullable T optional(@Nullable String line, Function<String[], T> reader) {
    return line == null ? null : reader.apply(values(line));
  }

  private static String[] values(String line) {
    return line.split(" ", 4);
  }

  private static Instant time(String millis) {
    return Instant.ofEpochMilli(Long.parseLong(millis));
  }

  private static Open open(String[] values) {
    return new Open(time(values[0]), Integer.parseInt(values[1]));
  }

  private static Attempt attempt(String[] values) {
    return new Attempt(
        time(values[0]),
        Boolean.parseBoolean(values[1]),
        Boolean.parseBoolean(values[2]),
        values[3]);
  }

  private static Backoff backoff(String[] values) {
    return new Backoff(
        Integer.parseInt(values[0]),
        Integer.parseInt(values[1]),
        time(values[2]),
        Duration.ofMillis(Long.parseLong(values[3])));
  }

  /** Shortens to whole characters, and replaces control characters and unpaired surrogates. */
  static String firstLine(String text, int bytesMax) {
    StringBuilder line = new StringBuilder();
    int bytes = 0;
    for (int at = 0; at < text.length(); ) {
      int c = text.codePointAt(at);
      at += Character.charCount(c);
      bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
      if (c == '\n' || c == '\r' || bytes > bytesMax) {
        break;
      }
      boolean unfit = Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE;
      line.appendCodePoint(unfit ? ' ' : c);
    }
    return text.contentEquals(line) ? text : line.toString(); // Many records share one owner.
  }
}
