package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.protocol.Release;
import io.leasehold.testing.DocumentedJava;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java examples of the README and the manual, and checks the documented versions. */
final class ReadmeTest {

  /** The pages whose examples are compiled in the example applications. */
  private static final Set<String> ELSEWHERE = Set.of("quickstart.md", "billing.md", "outbox.md");

  private static final String CONTEXT =
      """
      import static org.assertj.core.api.Assertions.assertThat;
      import io.leasehold.*;
      import io.leasehold.LeaseEvent.Kind;
      import io.leasehold.fencing.*;
      import io.leasehold.group.*;
      import io.leasehold.lock.*;
      import io.leasehold.memory.*;
      import io.leasehold.partition.*;
      import io.leasehold.pekko.*;
      import io.leasehold.raft.*;
      import io.leasehold.shedlock.*;
      import io.leasehold.singleton.*;
      import io.leasehold.spring.*;
      import io.leasehold.store.*;
      import io.leasehold.time.*;
      import io.leasehold.vertx.*;
      import java.nio.charset.StandardCharsets;
      import java.nio.file.Path;
      import java.sql.*;
      import java.time.Duration;
      import java.time.Instant;
      import java.time.LocalTime;
      import java.time.ZoneId;
      import java.time.temporal.ChronoUnit;
      import java.util.*;
      import java.util.concurrent.*;
      import java.util.concurrent.atomic.*;
      import java.util.function.*;
      import net.javacrumbs.shedlock.core.*;
      import org.apache.pekko.actor.*;
      import org.springframework.beans.factory.annotation.Value;
      import org.springframework.context.annotation.Bean;
      class Context {
        interface Work { boolean remains(); void doNext(long token); }
        interface Stock { int reserve(int items); }
        interface Report { io.vertx.core.Future<Void> write(long token); }
        String[] args;
        String id;
        RaftLeases leases;
        MemberConfig config;
        List<Member> members;
        Properties properties;
        javax.sql.DataSource dataSource;
        LeaseLockRegistry locks;
        io.micrometer.core.instrument.MeterRegistry registry;
        io.vertx.core.Vertx vertx;
        com.typesafe.config.Config pekkoConfig;
        LockProvider oldLocks;
        FencedTransactions fenced;
        Singleton poller;
        Partitions worker;
        FeedFollower.Feed feed;
        FeedFollower.Receiver receiver;
        Stock stock;
        Work work;
        Report report;
        long token;
        Executor executor;
        abstract void saveCheckpoint(long token);
        abstract void serveOrders(SingletonContext context);
        abstract void loadCheckpoint(long token);
        abstract String forwardOrdersAfter(String id);
        abstract boolean importPage(int page);
        abstract long loadCheckpoint(Connection tx) throws SQLException;
        abstract boolean writeBatch(Connection tx, long checkpoint) throws SQLException;
      """;

  @Test
  void everyJavaExampleCompiles(@TempDir Path directory) throws IOException {
    try (Stream<Path> manual = Files.list(Path.of("../docs"))) {
      List<Path> pages =
          Stream.concat(
                  Stream.of(Path.of("../README.md"), Path.of("src/it/boot-4.2/README.md")), manual)
              .filter(page -> page.toString().endsWith(".md"))
              .filter(page -> !ELSEWHERE.contains(page.getFileName().toString()))
              .toList();

      // The server's PrometheusExampleTest has the first library. No module has shedlock-spring.
      // The example applications compile and run ReportService, and the beans for spring-jdbc.
      // BackendExamplesTest has the clients of etcd and Kubernetes, and CheckoutTest runs Checkout.
      // TenantReportsTest runs TenantReports.
      Predicate<String> selected =
          code ->
              Stream.of(
                      "PrometheusMeterRegistry",
                      "EtcdLeases.on(",
                      "KubernetesLeases.on(",
                      "ReportService",
                      "record Checkout",
                      "class TenantReports",
                      "FencedTransactions fenced")
                  .noneMatch(code::contains);

      assertThat(DocumentedJava.assertCompiles(pages, selected, CONTEXT, directory))
          .isGreaterThan(20);
    }
  }

  @Test
  void readmeAndExamplesUseTheDefaultVersion() throws IOException {
    String version = between(read("pom.xml"), "<revision>", "</revision>");

    assertThat(between(read("README.md"), "<dependency>", "</dependency>"))
        .contains("<version>" + version + "</version>");
    assertThat(read("lease-raft/src/it/pom.xml")).contains("<leasehold.version>" + version + "<");
  }

  @Test
  void quickStartUsesTheDefaultVersionAndTheTestedSpringBoot() throws IOException {
    String pom = read("pom.xml");
    String page = read("docs/quickstart.md");

    assertThat(between(page, "<dependency>", "</dependency>"))
        .contains("<version>" + between(pom, "<revision>", "</revision>") + "</version>");
    assertThat(between(page, "<parent>", "</parent>"))
        .contains("<version>" + between(pom, "<spring-boot.version>", "<") + "</version>");
  }

  @Test
  void gradleExampleImportsTheBomAndOnlyItsArtifacts() throws IOException {
    String version = between(read("pom.xml"), "<revision>", "</revision>");
    String example = between(read("docs/embedding.md"), "```kotlin", "```");
    String bom = read("lease-api/bom/pom.xml");

    assertThat(example).contains("platform(\"io.leasehold:leasehold-bom:" + version + "\")");
    assertThat(Pattern.compile("\"io.leasehold:([^:\"]+)").matcher(example).results())
        .hasSizeGreaterThan(1)
        .allSatisfy(name -> assertThat(bom).contains("<artifactId>" + name.group(1) + "<"));
  }

  @Test
  void readmeChangelogAndPinningExampleNameThisRelease() throws IOException {
    String release = "release " + Release.NUMBER;
    String version = "0." + Release.NUMBER + ".0";
    String changelog = read(".github/CHANGELOG.md");

    assertThat(read("README.md")).contains("[" + release + "]", "embedding.md#pinning-a-version");
    assertThat(between(changelog, "\n## ", "\n")).isEqualToIgnoringCase(release);
    assertThat(changelog).contains("Version `" + version + "`").doesNotContain("Unreleased");
    assertThat(read("docs/embedding.md")).contains("To pin " + release, "-Drevision=" + version);
  }

  @Test
  void documentedRocksDbVersionMatchesThePom() throws IOException {
    String used = between(read("pom.xml"), "<rocksdb.version>", "</rocksdb");

    assertThat(read("docs/embedding.md"))
        .contains("<artifactId>rocksdbjni</artifactId>\n  <version>%s</version>\n".formatted(used));
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }

  private static String between(String text, String begin, String end) {
    assertThat(text).contains(begin);
    int from = text.indexOf(begin) + begin.length();
    return text.substring(from, text.indexOf(end, from));
  }
}
