package com.example.oldest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.plain.Invoices;
import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.google.protobuf.StringValue;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RaftLeases;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.store.Member;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OldestVersionsIT {

  @Test
  void locksMetersSnapshotsAndARestartWorkWithTheOldestVersions(@TempDir Path directory)
      throws Exception {
    MemberConfig config = config(directory, FreePorts.next());
    MeterRegistry meters = new SimpleMeterRegistry();
    var report =
        new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ofHours(1));

    try (RaftLeases leases = RaftLeases.builder(config).meters(meters).start();
        LeaseLockProvider locks = new LeaseLockProvider(leases, "n1")) {
      locks.lock(report).orElseThrow().unlock();
      Lease lease = leases.lease(LeaseSettings.of("invoices", "n1", Duration.ofSeconds(30)));
      assertThat(lease.acquire().toCompletableFuture().join()).isTrue();
      assertThat(leases.admin().snapshot("n1").toCompletableFuture().join()).isPositive();
      Timer acquired =
          meters.get("leasehold.acquires").tags("outcome", "acquired", "queued", "false").timer();
      await().until(() -> acquired.count() > 0);
      assertThat(meters.getMeters()).allSatisfy(meter -> assertThat(meter.measure()).isNotEmpty());
    }

    try (RaftLeases leases = RaftLeases.start(config);
        LeaseLockProvider locks = new LeaseLockProvider(leases, "n1")) {
      assertThat(locks.lock(report)).isEmpty();
    }
  }

  @Test
  void applicationKeepsItsOwnProtobuf() throws Exception {
    StringValue message = StringValue.of("invoice");

    assertThat(StringValue.parseFrom(message.toByteArray())).isEqualTo(message);
    assertThat(StringValue.class.getResource("StringValue.class"))
        .asString()
        .contains("protobuf-java-3.25");
  }

  @Test
  void plainApplicationRunsAndExits(@TempDir Path directory) throws Exception {
    String output =
        JavaProcess.run(0, directory, "-cp", JavaProcess.CLASS_PATH, Invoices.class.getName());

    assertThat(output).contains("Sent invoice 3", "INFO io.leasehold").doesNotContain("SLF4J");
  }

  @Test
  void failedStartDoesNotKeepTheJvmAlive(@TempDir Path directory) throws Exception {
    String output =
        JavaProcess.run(1, directory, "-cp", JavaProcess.CLASS_PATH, PortInUse.class.getName());

    assertThat(output).contains("StoreStartException", "port");
  }

  /** Lets a failed start escape from {@code main}. */
  static final class PortInUse {
    public static void main(String[] args) throws IOException {
      try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        RaftLeases.start(config(Path.of("leases"), taken.getLocalPort())).close();
      }
    }
  }

  private static MemberConfig config(Path directory, int port) {
    return MemberConfig.of("shop", "n1", Member.parseAll("n1=127.0.0.1:" + port), directory)
        .withRequestTimeout(JavaProcess.TIMEOUT);
  }
}
