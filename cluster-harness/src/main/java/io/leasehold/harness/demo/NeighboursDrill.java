package io.leasehold.harness.demo;

import io.leasehold.harness.neighbours.NeighboursRun;
import io.leasehold.harness.neighbours.Round;
import io.leasehold.harness.process.Requirement;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.internal.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options and the output of {@code drill neighbours}. */
final class NeighboursDrill {

  static final String NAME = "neighbours";

  private static final Duration ROUND_TIME = Duration.ofSeconds(11);

  @Option(names = "--tls", description = "Use TLS on the Raft, client and HTTP ports.")
  private boolean tls;

  @Option(
      names = "--rounds",
      paramLabel = "COUNT",
      description = "Stop after this many rounds (default: all).")
  private int limit = Integer.MAX_VALUE;

  @Option(
      names = "--round-time",
      paramLabel = "DURATION",
      description = "The length of a round (default: 11s).")
  private Duration roundTime = ROUND_TIME;

  @Option(
      names = "--jar",
      paramLabel = "FILE",
      description = "Run the members from this server or harness jar.")
  private @Nullable Path jar;

  private int passed;
  private int failed;

  /** Returns whether all checks passed. */
  boolean play(CommandLine command, Narrator narrator, long seed, List<String> replays) {
    List<Round> rounds = rounds(command, seed, replays);
    // The time bounds assume that the faulty application has a lower priority than the members.
    Requirement.POSIX.check(command, "drill 'neighbours' needs POSIX process priorities");
    long start = System.nanoTime();
    WorkFolder folder = WorkFolder.create(NAME);
    narrator.say(
        "Starting three members for %s rounds of %s, with their data in %s"
            .formatted(
                rounds.size(), replays.isEmpty() ? "seed " + seed : "a replay", folder.path()));
    try (NeighboursRun run = new NeighboursRun(folder.path(), tls)) {
      run.start(seed, Optional.ofNullable(jar));
      for (int i = 0; i < rounds.size() && run.canContinue(); i++) {
        Round round = rounds.get(i);
        narrator.scene("round" + (i + 1), round.toString());
        if (!report(
            narrator, run.play(round, roundTime), "Bystanders, probes and admins were served")) {
          narrator.verbatim(
              "leasehold drill neighbours%s --replay '%s'".formatted(options(), round));
        }
      }
      if (run.canContinue()) {
        narrator.scene("recovery", "Without the faulty application");
        report(narrator, run.recover(), "Memory and latency are back to normal");
      } else if (failed == 0) {
        throw new IOException("a member ended between two rounds");
      }
    } catch (IOException
        | GeneralSecurityException
        | IllegalStateException
        | CompletionException e) {
      failed++;
      narrator.promise(false, "The drill could not be completed", e.toString());
    }
    if (failed == 0) {
      folder.close();
    } else {
      narrator.say("The members' logs are in " + folder.path());
    }
    narrator.end(passed, failed, Stage.since(start));
    return failed == 0;
  }

  private boolean report(Narrator narrator, NeighboursRun.Result result, String success) {
    result.measurements().forEach(narrator::say);
    result.failures().forEach(failure -> narrator.promise(false, failure, ""));
    failed += result.failures().size();
    if (result.failures().isEmpty()) {
      passed++;
      narrator.promise(true, success, "");
    }
    return result.failures().isEmpty();
  }

  private String options() {
    return (tls ? " --tls" : "")
        + (roundTime.equals(ROUND_TIME) ? "" : " --round-time " + DurationFormat.compact(roundTime))
        + (jar == null ? "" : " --jar '" + jar + "'");
  }

  private List<Round> rounds(CommandLine command, long seed, List<String> replays) {
    if (limit < 1) {
      throw new ParameterException(
          command, "--rounds is out of range: " + limit + "; use 1 or more");
    }
    if (roundTime.toSeconds() < 1 || roundTime.compareTo(Duration.ofMinutes(2)) > 0) {
      throw new ParameterException(
          command,
          "--round-time is out of range: " + DurationFormat.compact(roundTime) + "; use 1s to 2m");
    }
    if (jar != null && !Files.isRegularFile(jar)) {
      throw new ParameterException(command, "--jar is not a file: " + jar);
    }
    try {
      List<Round> all =
          replays.isEmpty() ? Round.generate(seed) : replays.stream().map(Round::parse).toList();
      return all.subList(0, Math.min(limit, all.size()));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "invalid --replay: " + e.getMessage(), e);
    }
  }
}
