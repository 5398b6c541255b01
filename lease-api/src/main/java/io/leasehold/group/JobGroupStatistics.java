package io.leasehold.group;

import io.leasehold.singleton.SingletonStatistics;
import java.util.List;
import java.util.Map;

/** The live counters and problems of a {@link JobGroup} on this instance. Thread-safe. */
public interface JobGroupStatistics {

  /**
   * Returns the number of valid keys in the latest successful read, or 0 unless the group is
   * started.
   */
  int keys();

  /**
   * Returns the keys whose job is on this instance now, including those that have moved or left and
   * still run a tick.
   */
  Map<String, SingletonStatistics> jobs();

  /** Returns the keys that cannot run, with the reasons. A missing key appears as its position. */
  Map<String, String> invalidKeys();

  /**
   * Returns the keys that need attention, sorted: the invalid ones, and those of {@link #jobs} that
   * are failing, stuck, refused their lease, or {@linkplain SingletonStatistics#overdue overdue} by
   * more than ten minutes.
   */
  List<String> failingKeys();

  /** Returns whether the latest read has thrown, timed out or returned too many keys. */
  boolean sourceFailing();

  /** Returns whether the source had keys since the group's start, and has none now. */
  boolean sourceEmptied();

  /** Returns the number of attempts that have started on this instance. */
  long taskStarts();

  /** Returns the number of local attempts that threw without being cancelled, or timed out. */
  long taskFailures();
}
