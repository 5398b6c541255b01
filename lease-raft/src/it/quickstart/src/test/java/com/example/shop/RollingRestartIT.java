package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.Postgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts the holder of the quick start's job three times, or {@code -Drestarts} times. Each
 * SIGTERM arrives while a run has an open, fenced transaction in a real PostgreSQL.
 */
final class RollingRestartIT {

  private static final int RESTARTS = Integer.getInteger("restarts", 3);
  private static final Pattern WARNING =
      Pattern.compile(
          "WARN.*Singleton report cancelled its tick of (\\S+), which is not repeated: .*shutdownGrace");

  @TempDir Path directory;
  @TempDir Path databaseDirectory;

  /** The ticks that got a SIGTERM, those that committed a row, and the output of all processes. */
  private record Outcome(List<Instant> signalled, List<Instant> finished, String log) {

    /** Counts from the first SIGTERM, because a cluster that is still starting may skip a tick. */
    List<Instant> lost() {
      Instant last = Collections.max(finished);
      return Stream.iterate(signalled.get(0), last::isAfter, tick -> tick.plus(FencedShops.PERIOD))
          .filter(tick -> !finished.contains(tick))
          .toList();
    }

    List<Instant> warned() {
      return WARNING.matcher(log).results().map(line -> Instant.parse(line.group(1))).toList();
    }
  }

  @Test
  void everyTickFinishesExactlyOnce() throws Exception {
    Outcome outcome = restartHolders();

    assertThat(outcome.finished())
        .as(outcome::log)
        .doesNotHaveDuplicates()
        .containsAll(outcome.signalled());
    assertThat(outcome.lost()).as(outcome::log).isEmpty();
    assertThat(outcome.log()).doesNotContain("cancelled its tick", "failed in its tick");
  }

  @Test
  void eachTickThatOutlastsTheGraceHasItsWarning() throws Exception {
    Outcome outcome =
        restartHolders("--report.remaining=1m", "--spring.lifecycle.timeout-per-shutdown-phase=8s");

    assertThat(outcome.finished()).as(outcome::log).doesNotHaveDuplicates();
    assertThat(outcome.lost())
        .as(outcome::log)
        .isEqualTo(outcome.signalled())
        .containsExactlyInAnyOrderElementsOf(outcome.warned());
  }

  private Outcome restartHolders(String... options) throws Exception {
    try (Postgres database = Postgres.start(databaseDirectory);
        FencedShops shops = new FencedShops(directory, database, options)) {
      database.execute(
          "create table fencing (lease varchar(512) primary key, fencing_token bigint not null)");
      // A unique key would hide a repeated tick.
      database.execute("create table reports (id serial, tick bigint, token bigint)");
      shops.startAll();
      List<Instant> signalled = new ArrayList<>();
      for (int i = 0; i < RESTARTS; i++) {
        signalled.add(shops.restartHolderDuringRun());
      }
      Instant last = Collections.max(signalled);
      awaitAsserted(
          () -> assertThat(finished(database)).as(shops::output).anyMatch(last::isBefore));

      List<Long> tokens = database.numbers("select token from reports order by id");
      assertThat(tokens).isSorted();
      assertThat(database.numbers("select fencing_token from fencing"))
          .containsExactly(Collections.max(tokens));
      List<Instant> finished = finished(database);
      System.out.println("SIGTERM in " + signalled + "; finished " + finished + " with " + tokens);
      return new Outcome(signalled, finished, shops.output());
    }
  }

  private static List<Instant> finished(Postgres database) throws SQLException {
    return database.numbers("select tick from reports order by id").stream()
        .map(Instant::ofEpochSecond)
        .toList();
  }
}
