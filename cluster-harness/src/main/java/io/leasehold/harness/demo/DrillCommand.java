package io.leasehold.harness.demo;

import io.leasehold.harness.cli.ExtraCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code drill} command. */
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description = {
      "Rehearse an operational procedure on local processes and check the result.",
      "rolling-restart: restart every node under load. backup: save a backup and"
          + " restore it into a new cluster. wiped-disk: replace a member that lost its"
          + " disk. resize: grow from three members to five and shrink to three."
          + " full-disk: fill and free a node's disk (needs root on Linux). recovery:"
          + " lose a majority and recover from the survivor. Each takes less than two"
          + " minutes and exits 0 only if all checks pass.",
      "random: run generated sequences of procedures and faults on members in this JVM,"
          + " and check the cluster after each step.",
      "neighbours: repeat every request as a faulty application would, and check that other"
          + " callers keep their leases. Takes about five minutes."
    })
public final class DrillCommand implements ExtraCommand {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DRILL",
      description =
          "rolling-restart, backup, wiped-disk, resize, full-disk, recovery, random or neighbours.")
  private String name;

  @Mixin private Narration narration;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The seed of neighbours, or the first seed of random, where multiples of 4 use TLS"
              + " (default: random).")
  private @Nullable Long seed;

  @Option(
      names = "--replay",
      paramLabel = "TEXT",
      description =
          "Run this sequence of random, or round of neighbours, instead of a seed. Repeatable.")
  private List<String> replays = new ArrayList<>();

  @ArgGroup(exclusive = false, heading = "Options of the random drill:%n")
  private @Nullable RandomDrill random;

  @ArgGroup(exclusive = false, heading = "Options of the neighbours drill:%n")
  private @Nullable NeighboursDrill neighbours;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  public DrillCommand() {}

  @Override
  public Integer call() {
    return play(spec.commandLine(), narration.narrator(spec.commandLine().getOut())) ? 0 : 1;
  }

  private boolean play(CommandLine command, Narrator narrator) {
    long chosenSeed = seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed;
    if (name.equals(RandomDrill.NAME)) {
      rejectIf(neighbours != null, "does not take the options of 'drill neighbours'");
      return (random == null ? new RandomDrill() : random)
          .play(command, narrator, chosenSeed, replays);
    }
    if (name.equals(NeighboursDrill.NAME)) {
      rejectIf(random != null, "does not take the options of 'drill random'");
      rejectIf(seed != null && !replays.isEmpty(), "takes either --seed or --replay");
      return (neighbours == null ? new NeighboursDrill() : neighbours)
          .play(command, narrator, chosenSeed, replays);
    }
    Drill drill =
        Drill.of(name)
            .orElseThrow(
                () ->
                    new ParameterException(
                        command,
                        "unknown drill '%s'; expected one of %s, %s, %s"
                            .formatted(
                                name, Drill.words(), RandomDrill.NAME, NeighboursDrill.NAME)));
    rejectIf(
        random != null || neighbours != null || seed != null || !replays.isEmpty(),
        "takes only --json; the other options are for 'drill random' and 'drill neighbours'");
    return drill.play(narrator);
  }

  private void rejectIf(boolean misused, String rule) {
    if (misused) {
      throw new ParameterException(spec.commandLine(), "drill '%s' %s".formatted(name, rule));
    }
  }
}
