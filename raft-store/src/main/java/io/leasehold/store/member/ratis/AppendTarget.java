package io.leasehold.store.member.ratis;

import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.RoleThreads;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.files.ConfigurationHistory;
import io.leasehold.store.member.patches.replication.AtomicAppends;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The local server's log and role, as the guards of appends and snapshots use them. Thread-safe.
 */
record AppendTarget(
    ServerView server, RoleThreads roleThreads, Supplier<ConfigurationHistory> configurations)
    implements AtomicAppends.Server {

  private static final QueuedLogger LOG = QueuedLogger.of(AppendTarget.class);

  static final String LOG_CLOSED = "the log is closed because the server is shutting down";

  @Override
  public boolean isBound() {
    return server.isBound();
  }

  @Override
  public boolean isAlive() {
    return server.isAlive();
  }

  @Override
  public long term() {
    return server.term();
  }

  @Override
  public long flushedIndex() {
    return server.division().getRaftLog().getFlushIndex();
  }

  @Override
  public Object lock() {
    return RatisInternals.lock(server.division());
  }

  @Override
  public boolean isSettledFor(long leaderTerm) {
    long term = term();
    RaftPeerRole role = server.division().getInfo().getCurrentRole();
    return term > leaderTerm
        || (term == leaderTerm
            && (role == RaftPeerRole.FOLLOWER || role == RaftPeerRole.LISTENER)
            && !roleThreads.hasUnsavedTerm());
  }

  /** Whether the request would truncate the log. False once the log is closed. */
  @Override
  public boolean isCutBy(AppendEntriesRequestProto request) {
    try {
      return firstReplaced(request) < server.division().getRaftLog().getNextIndex();
    } catch (IllegalStateException e) {
      LOG.debug(LOG_CLOSED, e);
      return false;
    }
  }

  /** Returns the first entry that conflicts with the request, or else the log's next index. */
  private long firstReplaced(AppendEntriesRequestProto request) {
    RaftLog log = server.division().getRaftLog();
    try {
      long next = log.getNextIndex();
      for (LogEntryProto entry : request.getEntriesList()) {
        if (entry.getIndex() >= next) {
          break;
        }
        TermIndex there = log.getTermIndex(entry.getIndex()); // null once it is purged
        if (there != null && there.getTerm() != entry.getTerm()) {
          return entry.getIndex();
        }
      }
      return next;
    } catch (IllegalStateException e) {
      LOG.debug(LOG_CLOSED, e);
      return Long.MAX_VALUE;
    }
  }

  @Override
  public CompletableFuture<?> append(AppendEntriesRequestProto request) {
    return request.getEntriesCount() == 0
        ? process(request)
        : configurations.get().replacingFrom(firstReplaced(request), () -> process(request));
  }

  private CompletableFuture<?> process(AppendEntriesRequestProto request) {
    try {
      return RatisInternals.append(server.division(), request);
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot append now; the leader will try again", e);
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void appending(AppendEntriesRequestProto request, Runnable process) {
    var _ =
        configurations
            .get()
            .replacingFrom(
                firstReplaced(request),
                () -> {
                  process.run();
                  return true;
                });
  }

  @Override
  public void offering(InstallSnapshotRequestProto chunk, Runnable process) {
    configurations.get().offering(chunk, process);
  }

  @Override
  public Optional<TermIndex> uncommittedEntry(long index) {
    try {
      RaftLog log = server.division().getRaftLog();
      return index > log.getLastCommittedIndex()
          ? Optional.ofNullable(log.getTermIndex(index))
          : Optional.empty();
    } catch (IllegalStateException e) {
      LOG.debug(LOG_CLOSED, e);
      return Optional.empty();
    }
  }

  @Override
  public CompletableFuture<?> truncate(long index) {
    try {
      return configurations.get().truncate(index);
    } catch (IllegalStateException e) {
      LOG.debug(LOG_CLOSED, e);
      return CompletableFuture.failedFuture(e);
    }
  }
}
