package io.leasehold.raft;

import static io.leasehold.internal.blocking.Stages.join;
import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.FreeMembers;
import io.leasehold.store.TestCertificates;
import io.leasehold.testing.RecordedLog;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An error of the application's code on one of a member's own threads. */
final class ApplicationErrorIT {

  private static final String SECRET = "https://meters.example/?key=s3cret";

  @Test
  void onlyTheMembersOwnLogHasTheMessage(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    int port = FreeMembers.named("clients").port();
    MemberConfig config =
        MemberConfig.of("dev", "n1", List.of(FreeMembers.named("n1")), directory.resolve("data"))
            .withRequestTimeout(LIMIT)
            .withTls(certificates.certificate("n1", "ca", "leasehold:dev/n1"))
            .withClientPort(port);
    MeterRegistry meters = new SimpleMeterRegistry();
    meters
        .config()
        .onMeterAdded(meter -> {
          if ("late".equals(meter.getId().getTag("identity"))) {
            throw new AssertionError(SECRET);
          }
        });

    try (RecordedLog memberLog = RecordedLog.of("io.leasehold.store");
        RecordedLog clientLog = RecordedLog.of("io.leasehold.raft.internal.remote");
        RaftLeases member = RaftLeases.builder(config).meters(meters).start();
        RemoteLeases bystander = connect(certificates, port, "bystander")) {
      awaitUntil(() -> join(bystander.health()).serves());
      try (RemoteLeases _ = connect(certificates, port, "late")) {
        awaitUntil(() -> !clientLog.linesWith("an essential thread failed").isEmpty());
      }

      assertThat(clientLog.linesWith(SECRET)).isEmpty();
      assertThat(member.status().failure().orElseThrow())
          .contains("java.lang.AssertionError", "this member's log")
          .doesNotContain(SECRET);
      assertThat(memberLog.exceptionMessages()).contains(SECRET);
    }
  }

  private static RemoteLeases connect(TestCertificates certificates, int port, String identity) {
    return RemoteLeases.connect(
        RemoteLeasesConfig.of("dev", "127.0.0.1:" + port)
            .withCloseTimeout(Duration.ofMillis(100))
            .withTls(certificates.certificate(identity, "ca", "leasehold-client:dev/" + identity)));
  }
}
