package io.leasehold.harness.chaos.workload;

import io.leasehold.Lease;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The fenced resource: one file per lease with a counter and the token of the last write. Writes
 * with older tokens are rejected. All processes share the directory. A write is skipped if the file
 * is locked, because the locking process may be paused. Confined to the workload's thread.
 */
final class GuardedCounter {

  private static final int BYTES = 2 * Long.BYTES;

  private final Path folder;

  GuardedCounter(Path folder) {
    this.folder = folder;
  }

  /** Writes once, if the lease is held. */
  void write(Handle handle, Lease lease, Recorder recorder) {
    OptionalLong token = lease.fencingToken();
    if (token.isPresent() && lease.checkAlive()) {
      write(handle, token.getAsLong(), recorder);
    }
  }

  void write(Handle handle, long token, Recorder recorder) {
    long before = recorder.now();
    Path file = folder.resolve(handle.lease());
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      try (@Nullable FileLock lock = channel.tryLock()) {
        if (lock == null) {
          return;
        }
        ByteBuffer content = ByteBuffer.allocate(BYTES);
        boolean written = channel.read(content, 0) == BYTES;
        long lastToken = written ? content.getLong(0) : 0;
        long count = (written ? content.getLong(Long.BYTES) : 0) + 1;
        boolean accepted = token >= lastToken;
        if (accepted) {
          content.clear().putLong(token).putLong(count).flip();
          channel.write(content, 0);
        }
        recorder.write(
            new Guarded(
                recorder.now(),
                before,
                handle.node(),
                handle.run(),
                handle.lease(),
                token,
                accepted,
                accepted ? count : 0));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot access the fenced resource", e);
    }
  }
}
