package io.leasehold.harness.deploy;

import static io.leasehold.harness.deploy.ProductionHosts.IDS;
import static io.leasehold.harness.deploy.ProductionHosts.block;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows deployment.md in plain Java. Only Linux has several loopback addresses by default. */
@NullMarked
@EnabledOnOs(OS.LINUX)
final class ProductionIT {

  @AutoClose private ProductionHosts hosts;

  @BeforeEach
  void createHosts(@TempDir Path directory) {
    hosts = new ProductionHosts(directory);
  }

  @Test
  void dependenciesAreTheTestedOnes() throws IOException {
    assertThat(
            Pattern.compile("<artifactId>(.+)</artifactId><version>(.+)</version>")
                .matcher(block("<dependency>"))
                .results()
                .map(match -> match.group(1) + "-" + match.group(2) + ".jar"))
        .hasSize(4)
        .anyMatch(jar -> jar.startsWith("slf4j-api-2.")) // or kafka-clients can bring 1.7
        .allMatch(ProductionHosts.LIBRARIES::contains);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void programBootstrapsRestartsBacksUpAndReportsALostQuorum() throws Exception {
    String start = block("Shop /etc/shop");
    String awaitTolerance = block("--require-tolerance");
    String backup = block("snapshot save");
    hosts.install();
    for (String id : IDS) {
      hosts.start(id, start);
    }
    for (String id : IDS) {
      awaitReadiness(id, 200);
    }
    long firstToken = waiting().until(this::greatestToken, token -> token > 0);

    // An earlier date stands in for the passing of days.
    String restart = start.replace("java ", "java -Dleasehold.bootstrap=2026-03-31 ");
    for (String id : IDS) {
      hosts.run(0, awaitTolerance);
      hosts.process(id).stop();
      hosts.start(id, restart);
      awaitReadiness(id, 200);
    }
    waiting().until(this::greatestToken, token -> token > firstToken);

    assertThat(hosts.get("n1", "/metrics").body())
        .contains("leasehold_serving{", "leasehold_singleton_started{singleton=\"poller\"} 1")
        .contains("\nratis_");
    assertThat(logs())
        .containsPattern("INFO +io.leasehold.* - Singleton poller started")
        .doesNotContainPattern("(INFO|WARN) +org.apache.ratis");
    assertThat(hosts.run(0, block("leasehold run")).lines()).contains("granted");
    hosts.run(0, backup);

    hosts.process("n3").stop();
    hosts.process("n2").stop();
    awaitReadiness("n1", 503);
    assertThat(hosts.get("n1", "/health").body()).containsPattern("quorum|majority|leader");
    assertThat(hosts.get("n1", "/live").statusCode()).isEqualTo(200);
    assertThat(hosts.run(3, backup)).contains("no majority confirmed");

    hosts.process("n1").stop();
    assertEmptiedMembersWait(restart);
  }

  private void assertEmptiedMembersWait(String restart) throws IOException {
    for (String id : IDS) {
      hosts.loseDisk(id);
      hosts.start(id, restart);
    }
    for (String id : IDS) {
      awaitReadiness(id, 503);
      waiting()
          .untilAsserted(() ->
              assertThat(hosts.get(id, "/health").body())
                  .containsSubsequence("no listed member", "has passed", "restore a backup"));
    }
    assertThat(greatestToken()).isZero();
  }

  private void awaitReadiness(String id, int status) {
    waiting()
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .failFast(() -> assertThat(hosts.process(id).isAlive()).as("%s", hosts.log(id)).isTrue())
        .untilAsserted(() ->
            assertThat(hosts.get(id, "/health").statusCode()).as("%s", logs()).isEqualTo(status));
  }

  private long greatestToken() throws IOException {
    return Pattern.compile("polls with token (\\d+)\n")
        .matcher(logs())
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .max()
        .orElse(0);
  }

  private String logs() throws IOException {
    return hosts.log("n1") + hosts.log("n2") + hosts.log("n3");
  }

  private static ConditionFactory waiting() {
    return await().atMost(Duration.ofMinutes(2));
  }
}
