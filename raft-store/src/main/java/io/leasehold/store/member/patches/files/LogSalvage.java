package io.leasehold.store.member.patches.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Reads what is intact of a Raft log that Ratis may reject, without changing it. */
public final class LogSalvage {

  private LogSalvage() {}

  /**
   * How far a log once reached.
   *
   * @param index the greatest index in an entry or implied by a file name
   * @param isDamaged whether the newest segment ends in bytes that may have been further entries
   */
  public record End(long index, boolean isDamaged) {}

  /**
   * Visits the intact entries of each segment that reaches beyond an index, oldest segment first.
   * Damage leaves gaps between the entries, and stale segments repeat some.
   */
  public static End read(Path group, long index, Consumer<LogEntryProto> visitor)
      throws IOException {
    List<LogSegment> segments = LogTail.segmentsAfter(group, index);
    List<TermIndex> starts = starts(segments);
    long last = 0;
    boolean endsInDamage = false;
    for (LogSegment segment : segments) {
      LogTail content = LogTail.read(segment.file());
      last = Math.max(last, segment.last().orElse(segment.first() - 1));
      for (LogEntryProto entry : content.intactEntries().toList()) {
        if (!isOverwritten(entry, starts)) {
          visitor.accept(entry);
          last = Math.max(last, entry.getIndex());
        }
      }
      endsInDamage = content.endsInDamage();
    }
    return new End(last, endsInDamage);
  }

  /** Returns each segment's first index and its term; Ratis starts a segment for every term. */
  private static List<TermIndex> starts(List<LogSegment> segments) throws IOException {
    List<TermIndex> starts = new ArrayList<>();
    for (LogSegment segment : segments) {
      LogTail.read(segment.file())
          .intactEntries()
          .findFirst()
          .ifPresent(entry -> starts.add(TermIndex.valueOf(entry.getTerm(), segment.first())));
    }
    return starts;
  }

  /** A segment from an earlier copy can have uncommitted entries that a later leader replaced. */
  private static boolean isOverwritten(LogEntryProto entry, List<TermIndex> starts) {
    return starts.stream()
        .anyMatch(
            start -> start.getIndex() <= entry.getIndex() && start.getTerm() > entry.getTerm());
  }
}
