package com.example.shop;

import static com.example.support.Waits.awaitAsserted;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.support.FreePorts;
import com.example.support.JavaProcess;
import com.example.support.Postgres;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.postgresql.Driver;

/** Three processes of the quick start's jar, with {@link FencedReport} and a JDBC driver added. */
final class FencedShops implements AutoCloseable {

  /** Shorter than the quick start's, so that more ticks fall within a restart. */
  static final Duration PERIOD = Duration.ofSeconds(10);

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final Pattern PAUSED = Pattern.compile("Paused the report of (\\S+Z)");

  private final Path directory;
  private final List<String> command = new ArrayList<>();
  private final List<JavaProcess> started = new ArrayList<>();
  private final Map<String, JavaProcess> running = new TreeMap<>();

  private record PausedRun(String id, JavaProcess process, Instant tick) {}

  FencedShops(Path directory, Postgres database, String... options) throws IOException {
    this.directory = directory;
    List<String> members = new ArrayList<>();
    for (String id : IDS) {
      members.add(id + "=127.0.0.1:" + FreePorts.next());
    }
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("application.jar"),
            "-Dloader.path=" + copyTask(directory) + "," + locationOf(Driver.class),
            "org.springframework.boot.loader.launch.PropertiesLauncher",
            "--spring.main.sources=" + FencedReport.class.getName(),
            "--leasehold.members=" + String.join(",", members),
            "--report.cron=*/" + PERIOD.toSeconds() + " * * * * *",
            "--report.url=" + database.url()));
    command.addAll(List.of(options));
  }

  /** Separates the task from the other test classes, one of which would replace the member. */
  private static Path copyTask(Path directory) throws IOException {
    String file = FencedReport.class.getName().replace('.', '/') + ".class";
    Path classes = directory.resolve("classes");
    Files.createDirectories(classes.resolve(file).getParent());
    Files.copy(locationOf(FencedReport.class).resolve(file), classes.resolve(file));
    return classes;
  }

  private static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  void startAll() throws IOException {
    for (String id : IDS) {
      start(id);
    }
    awaitReady();
  }

  /** Sends SIGTERM to the job's holder during its next run, restarts it, and returns that tick. */
  Instant restartHolderDuringRun() throws IOException, InterruptedException {
    Files.createFile(directory.resolve(FencedReport.PAUSE_FILE));
    awaitAsserted(() -> assertThat(pausedRun()).as(this::output).isPresent());
    PausedRun run = pausedRun().orElseThrow();
    run.process().terminate();
    start(run.id());
    awaitReady();
    return run.tick();
  }

  /** Returns the output of all processes, including those that have exited. */
  String output() {
    return started.stream().map(JavaProcess::toString).collect(joining("\n"));
  }

  private Optional<PausedRun> pausedRun() {
    for (var shop : running.entrySet()) {
      var line = PAUSED.matcher(shop.getValue().output());
      if (line.find()) {
        Instant tick = Instant.parse(line.group(1));
        return Optional.of(new PausedRun(shop.getKey(), shop.getValue(), tick));
      }
    }
    return Optional.empty();
  }

  private void start(String id) throws IOException {
    var variables = Map.of("LEASEHOLD_ID", id, "LEASEHOLD_CLIENT_PORT", "" + FreePorts.next());
    JavaProcess shop = JavaProcess.start(directory, variables, command.toArray(String[]::new));
    started.add(shop);
    running.put(id, shop);
  }

  private void awaitReady() {
    for (JavaProcess shop : running.values()) {
      shop.awaitOutput("Started ShopApplication", "Consuming");
    }
  }

  @Override
  public void close() {
    started.forEach(JavaProcess::kill);
  }
}
