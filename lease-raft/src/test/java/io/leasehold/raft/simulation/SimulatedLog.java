package io.leasehold.raft.simulation;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Entry;
import io.leasehold.store.member.expiry.LeaderDuties;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Models Raft's guarantees without its protocol: one sequence of entries whose committed prefix
 * never changes. Only the leader of the latest term can append. An election may truncate the log to
 * any prefix that includes all committed entries. Confined to the simulation's thread.
 */
final class SimulatedLog {

  private final List<LogEntry> entries = new ArrayList<>();
  private long committed;
  private long shared;
  private long term;
  private Optional<String> leader = Optional.empty();

  /**
   * A log entry.
   *
   * @param entry the index, term and timestamp
   * @param batches empty for the first entry of a term
   * @param stampedAtNanos the global time at which the timestamp was taken
   */
  record LogEntry(Entry entry, List<Batch> batches, long stampedAtNanos) {}

  long size() {
    return entries.size();
  }

  long committed() {
    return committed;
  }

  long term() {
    return term;
  }

  Optional<String> leader() {
    return leader;
  }

  LogEntry at(long index) {
    return entries.get(Math.toIntExact(index - 1));
  }

  boolean isLedBy(String node, long inTerm) {
    return inTerm == term && leader.filter(node::equals).isPresent();
  }

  /** Returns the new entry's index, or empty if the node is no longer the leader in that term. */
  OptionalLong append(
      String node,
      long inTerm,
      LeaderDuties.Reading stamp,
      long tokenFloor,
      List<Batch> batches,
      long now) {
    if (!isLedBy(node, inTerm)) {
      return OptionalLong.empty();
    }
    Entry entry = new Entry(size() + 1, inTerm, stamp.nanos(), stamp.term(), tokenFloor);
    entries.add(new LogEntry(entry, batches, now));
    return OptionalLong.of(size());
  }

  /** Notes that the entries so far may have reached a follower. */
  void share() {
    shared = size();
  }

  /** Returns the longest log that a member can have. */
  long sizeOn(String node) {
    return leader.filter(node::equals).isPresent() ? size() : Math.clamp(shared, committed, size());
  }

  /** Commits all entries up to an index, unless the given term is stale. */
  void commit(long index, long inTerm) {
    if (inTerm == term && index <= size()) {
      committed = Math.max(committed, index);
    }
  }

  /** Clears the leader if it is this node, whose process has terminated. */
  void clearLeader(String node) {
    leader = leader.filter(leading -> !leading.equals(node));
  }

  /**
   * Begins a term.
   *
   * @param keep the length of the new leader's log; committed entries are always kept
   * @return the new term
   */
  long elect(String node, long keep) {
    entries.subList(Math.toIntExact(Math.max(keep, committed)), entries.size()).clear();
    shared = size();
    term++;
    leader = Optional.of(node);
    Entry first = new Entry(size() + 1, term, 0, 0, 0);
    entries.add(new LogEntry(first, List.of(), 0));
    return term;
  }
}
