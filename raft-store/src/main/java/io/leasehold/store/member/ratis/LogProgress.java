package io.leasehold.store.member.ratis;

/** How far the local log has been appended, flushed, committed and applied. */
public interface LogProgress {

  /** Returns the last log index, flushed or not; -1 if the log is empty. */
  long lastIndex();

  long flushedIndex();

  /** Returns the index up to which this member may apply entries. */
  long ownCommittedIndex();

  long appliedIndex();
}
