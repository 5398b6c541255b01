package io.leasehold.server.cli;

import static io.leasehold.harness.TestPrograms.leasehold;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.process.ChildProcess;
import io.leasehold.harness.process.Program;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Runs each command from the packaged jar in its own process. */
final class CommandLineIT {

  @Test
  void everyCommandOfTheJarHasHelp() {
    List<String> commands = commands("", LeaseholdCommand.commandLine()).toList();

    commands.parallelStream()
        .map(command -> run((command + "--help").split(" ")))
        .forEach(run -> {
          assertThat(run.code()).as(run.command()).isZero();
          assertThat(run.err()).as(run.command()).isEmpty();
          assertThat(run.out()).contains("Usage: leasehold " + run.command().replace("--help", ""));
        });
    assertThat(commands).contains("", "up ", "members add ").hasSizeGreaterThanOrEqualTo(19);
  }

  @Test
  void everyCommandReportsAnUnknownOptionInOneLine() {
    List<String> commands = commands("", LeaseholdCommand.commandLine()).toList();

    commands.parallelStream()
        .map(command -> run((command + "--no-such-option").split(" ")))
        .forEach(run -> {
          assertThat(run.code()).as(run.command()).isEqualTo(2);
          assertThat(run.out()).as(run.command()).isEmpty();
          assertThat(run.err())
              .as(run.command())
              .hasLineCount(1)
              .contains("unknown option --no-such-option");
        });
  }

  @Test
  void jsonOutputIsOneObjectPerLineWithoutColours() {
    try (HttpNodes nodes = new HttpNodes()) {
      String http = "--http=" + nodes.address("n1");
      NodeClient.await(
          nodes.client("n1").acquire("größe", "a", Duration.ofSeconds(3), Duration.ZERO));
      NodeClient.await(
          nodes.client("n1").acquire("unwanted", "a", Duration.ofSeconds(3), Duration.ZERO));

      Stream.of(
              List.of("revoke", "unwanted", http),
              List.of("status", http),
              List.of("leases", http),
              List.of("members", http),
              List.of("members", "add", "n1=127.0.0.1:9001", http),
              List.of("members", "remove", "n2", http),
              List.of("snapshot", http),
              List.of("transfer", http, "--to=n1"),
              List.of("compare", http + "," + nodes.address("n2")))
          .parallel()
          .map(
              args -> run(Stream.concat(args.stream(), Stream.of("--json")).toArray(String[]::new)))
          .forEach(run -> {
            assertThat(run.code()).as(run.command() + run.err()).isZero();
            assertThat(run.err()).as(run.command()).isEmpty();
            assertThat(run.out().lines().toList())
                .isNotEmpty()
                .allMatch(line -> Wire.read(line, JsonNode.class).isObject());
          });
      assertThat(run("leases", http, "--json").out()).contains("größe");
    }
  }

  @Test
  void watchPrintsJsonEventsWithoutBuffering() {
    try (HttpNodes nodes = new HttpNodes()) {
      NodeClient.await(
          nodes.client("n1").acquire("printer", "a", Duration.ofSeconds(3), Duration.ZERO));
      Program command = program("watch", "--json", "--http=" + nodes.address("n1"));
      try (ChildProcess watch = command.start("watch", Duration.ofSeconds(30))) {
        String first = watch.lines().findFirst().orElseThrow();

        assertThat(Wire.read(first, JsonNode.class).has("event")).as(first).isTrue();
      }
    }
  }

  /** Returns the full names of a command and all its subcommands, with a space after each word. */
  private static Stream<String> commands(String words, CommandLine command) {
    return Stream.concat(
        Stream.of(words),
        command.getSubcommands().entrySet().stream()
            .flatMap(each -> commands(words + each.getKey() + " ", each.getValue())));
  }

  private record JarRun(String command, int code, String out, String err) {}

  private static Program program(String... args) {
    return leasehold(List.of(args))
        .options("-XX:+UseSerialGC", "-Dfile.encoding=UTF-8", "-Dsun.stdout.encoding=UTF-8");
  }

  private static JarRun run(String... args) {
    try {
      Process process = program(args).builder().redirectError(Redirect.PIPE).start();
      process.getOutputStream().close();
      String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new JarRun(String.join(" ", args), process.waitFor(), out, err);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
