package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.logging.QueuedLogger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Completes the releases that earlier runs of a member could not commit. It sends the batches that
 * their sessions would have sent next (correctness.md, P27). Thread-safe.
 */
public final class PendingReleases {

  private static final QueuedLogger LOG = QueuedLogger.of(PendingReleases.class);
  private static final int COMMANDS_PER_BATCH = 500;
  private static final int BATCHES_MAX = 100;

  private final ClientRuntime runtime;
  private final Transport transport;

  /** Written on the strand. */
  private volatile List<Batch> pending;

  private PendingReleases(ClientRuntime runtime, Transport transport, List<Batch> recorded) {
    this.runtime = runtime;
    this.transport = transport;
    this.pending = List.copyOf(recorded);
  }

  /** Sends the batches in order, and retries each until the store responds or the member closes. */
  public static PendingReleases start(
      ClientRuntime runtime, Transport transport, List<Batch> recorded) {
    PendingReleases releases = new PendingReleases(runtime, transport, recorded);
    runtime.run(releases::sendNext);
    return releases;
  }

  private void sendNext() {
    List<Batch> batches = pending;
    if (batches.isEmpty()) {
      return;
    }
    var _ =
        RetriedBatch.send(
                runtime,
                attempt -> transport.propose(batches.getFirst(), attempt),
                () -> !runtime.isClosing())
            .thenAccept(reply -> {
              if (reply.isPresent()) {
                pending = batches.subList(1, batches.size());
                if (pending.isEmpty()) {
                  LOG.info("node {} has completed the releases of its last run", transport.node());
                }
                runtime.run(this::sendNext);
              }
            });
  }

  /** Returns the batches to record: those of this run, and the earlier ones that are left. */
  public List<Batch> with(List<Batch> ofThisRun) {
    return Stream.concat(ofThisRun.stream(), pending.stream()).limit(BATCHES_MAX).toList();
  }

  /** Whether a command only gives something up, so that it may be sent at any later time. */
  static boolean isRecorded(Command command) {
    return command instanceof Command.Release
        || command instanceof Command.Leave
        || command instanceof Command.CloseSession;
  }

  /**
   * Returns the batches that follow a session's last one. Its close comes last, when it is small.
   *
   * @param sequence the number of the last batch that was sent
   */
  static List<Batch> batchesOf(SessionId session, long sequence, Collection<Command> unfinished) {
    List<Command> commands = new ArrayList<>(unfinished);
    Command close = new Command.CloseSession();
    if (commands.remove(close) && !commands.isEmpty()) { // an empty session obstructs no one
      commands.add(close);
    }
    List<Batch> batches = new ArrayList<>();
    for (int from = 0; from < commands.size(); from += COMMANDS_PER_BATCH) {
      int to = Math.min(commands.size(), from + COMMANDS_PER_BATCH);
      batches.add(
          Batch.of(
              session, sequence + 1 + batches.size(), List.copyOf(commands.subList(from, to))));
    }
    return batches;
  }
}
