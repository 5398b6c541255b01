package io.leasehold.store.member.storage;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.table.TableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.junit.jupiter.api.Test;

final class StartFailuresTest {

  private static StoreConfig config(String host, int port) {
    return StoreConfig.of("c", "n1", List.of(new Member("n1", host, port)), Path.of("folder"));
  }

  @Test
  void portInUseIsReportedWithARemedy() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertStartFails(
          () -> StartFailures.requireFreePort(config("127.0.0.1", taken.getLocalPort())),
          "port " + taken.getLocalPort(),
          "stop the process using the port");
    }
  }

  /** The address is reserved for documentation (RFC 5737), so no machine has it. */
  @Test
  void nonLocalAddressIsNotReportedAsAPortInUse() {
    assertThatThrownBy(() -> StartFailures.requireFreePort(config("192.0.2.1", 7_101)))
        .isInstanceOf(StoreStartException.class)
        .hasMessageContaining("192.0.2.1, which is not an address of this machine")
        .hasMessageNotContaining("stop the process using the port");
  }

  @Test
  void failuresOtherThanCorruptionKeepTheirCauseAndAdviseNoDeletion() {
    List<Throwable> causes =
        List.of(
            new NoSuchMethodError("MeterRegistry.timer(String, Tags)"),
            new NoClassDefFoundError("RuntimeVersion$RuntimeDomain"),
            new OutOfMemoryError("unable to create native thread"),
            new IllegalArgumentException("Invalid DNS name"),
            new NullPointerException(),
            new AccessDeniedException("raft-meta"),
            new IOException("cannot open /data/NO_SPACE/log"),
            new TableException("written by a newer version"));

    for (Throwable cause : causes) {
      assertThat(StartFailures.explain(config("127.0.0.1", 1), new CompletionException(cause)))
          .hasMessageContaining(cause.toString())
          .hasMessageNotContainingAny("empty", "delete", "disk")
          .rootCause()
          .isSameAs(cause);
    }
  }

  @Test
  void interruptIsNotBlamedOnTheDisk() {
    List<Throwable> causes =
        List.of(
            new ClosedByInterruptException(),
            new FileLockInterruptionException(),
            new InterruptedIOException(),
            new CompletionException(new InterruptedException()),
            new StoreStartException("check the disk", new ClosedByInterruptException()));

    for (Throwable cause : causes) {
      assertThat(StartFailures.explain(config("127.0.0.1", 1), cause))
          .hasMessageContaining("its thread was interrupted")
          .hasMessageNotContainingAny("disk", "directory");
    }
    assertThat(StartFailures.explain(config("127.0.0.1", 1), new SocketTimeoutException()))
        .hasMessageNotContaining("interrupted");
  }

  @Test
  void corruptionComesWithItsRemedy() {
    StoreConfig config = config("127.0.0.1", 1);

    assertThat(StartFailures.explain(config, new ChecksumException("mismatch", 8)))
        .hasMessageContainingAll("keep the data directory", "if a majority runs", "recover");
    assertThat(StartFailures.explain(config, TableException.corrupt("bad row", null)))
        .hasMessageContainingAll("bad row", "keep the data directory");
  }

  @Test
  void controlCharactersFromACorruptFileAreReplaced() {
    IOException damaged = new IOException("'term' not found in {\u001b[2J\u0000\n=}");

    assertThat(StartFailures.explain(config("127.0.0.1", 1), damaged))
        .hasMessageContaining("'term' not found in {?[2J??=}");
  }
}
