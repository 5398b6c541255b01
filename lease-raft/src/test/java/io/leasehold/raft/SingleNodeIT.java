package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.lock.LeaseScope;
import io.leasehold.store.BackupReport;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SingleNodeIT {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path root;

  @Test
  void fencingTokensKeepIncreasingAfterARestart() throws Exception {
    long first = startAndAcquire();

    assertThat(startAndAcquire()).isEqualTo(first + 1);
  }

  private long startAndAcquire() throws Exception {
    try (RaftLeases leases = RaftLeases.startSingleNode(root.resolve("new/leases"));
        LeaseScope lease = LeaseScope.acquire(leases, "printer", MINUTE, MINUTE)) {
      return lease.fencingToken();
    }
  }

  @Test
  void backupIsRestoredIntoANewCluster() throws Exception {
    Path backup = root.resolve("backup.zip");
    long token;
    try (RaftLeases leases = RaftLeases.startSingleNode(root.resolve("old"));
        LeaseScope lease = LeaseScope.acquire(leases, "printer", MINUTE, MINUTE)) {
      token = lease.fencingToken();
      RaftLeases.internalsOf(leases).backup(backup).toCompletableFuture().join();
    }
    MemberConfig config =
        MemberConfig.of("shop", "n1", FreeMembers.three().subList(0, 1), root.resolve("new"))
            .withRequestTimeout(MINUTE);

    RaftLeases.restore(backup, config, Duration.ZERO);

    try (RaftLeases leases = RaftLeases.start(config)) {
      assertThat(leases.inspector().find("printer").toCompletableFuture().join())
          .hasValueSatisfying(status -> assertThat(status.fencingToken()).isEqualTo(token));
    }
  }

  @Test
  void backupReportDescribesItsFileAndOverwritesNone() throws Exception {
    Path file = root.resolve("backup.zip");
    try (RaftLeases leases = RaftLeases.startSingleNode(root.resolve("data"));
        LeaseScope lease = LeaseScope.acquire(leases, "printer", MINUTE, MINUTE)) {
      BackupReport report = leases.admin().backup(file).toCompletableFuture().join();

      assertThat(report.index()).isPositive();
      assertThat(report).isEqualTo(new BackupReport(report.index(), 1, true, MINUTE));
      assertThat(awaitFailure(leases.admin().backup(file), MINUTE))
          .isInstanceOf(LeaseUnavailableException.class);
      assertThat(BackupFile.report(file)).hasValue(report);
      assertThat(lease.checkAlive()).isTrue();
    }
  }

  @Test
  void scrapeFromAVirtualThreadStartsOnePlatformThread() throws Exception {
    Path events = Files.createTempFile(root, "threads", ".jfr");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    MemberConfig config =
        MemberConfig.of("shop", "n1", FreeMembers.three().subList(0, 1), root.resolve("n1"));
    try (RaftLeases leases = RaftLeases.builder(config).meters(registry).start();
        Recording recording = new Recording()) {
      LeaseScope.acquire(leases, "printer", MINUTE, MINUTE).close();
      recording.enable("jdk.ThreadStart");
      recording.start();
      FutureTask<Double> scrape =
          new FutureTask<>(() -> {
            registry.forEachMeter(meter -> meter.measure().forEach(Measurement::getValue));
            return registry.get("leasehold.members").gauge().value();
          });
      Thread.startVirtualThread(scrape);

      assertThat(scrape).succeedsWithin(MINUTE).isEqualTo(1.0);
      recording.dump(events);
      assertThat(RecordingFile.readAllEvents(events))
          .filteredOn(event -> event.getThread("thread").getJavaName().equals("lease-call"))
          .hasSize(1);
    }
  }
}
