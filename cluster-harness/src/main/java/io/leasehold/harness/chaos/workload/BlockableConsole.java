package io.leasehold.harness.chaos.workload;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Standard error, whose writes block while a file exists, like those to a pipe that nobody reads.
 * The block is below Logback, so it also holds the threads of Ratis that log. Thread-safe.
 */
final class BlockableConsole extends OutputStream {

  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

  private final OutputStream console;
  private final File blocker;

  BlockableConsole(OutputStream console, Path blocker) {
    this.console = console;
    this.blocker = blocker.toFile();
  }

  static void install(Path blocker) {
    OutputStream blockable = new BlockableConsole(System.err, blocker);
    System.setErr(new PrintStream(blockable, true, StandardCharsets.UTF_8));
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    boolean interrupted = false;
    while (blocker.exists()) {
      // An interrupt does not end a write to a pipe either.
      interrupted |= Thread.interrupted();
      LockSupport.parkNanos(POLL_NANOS);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    console.write(bytes, offset, length);
    console.flush();
  }
}
