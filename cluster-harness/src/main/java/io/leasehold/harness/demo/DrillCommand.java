package io.leasehold.harness.demo;

import io.leasehold.harness.cli.ExtraCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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
          + " and check the cluster after each step."
    })
public final class DrillCommand implements ExtraCommand {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DRILL",
      description = "rolling-restart, backup, wiped-disk, resize, full-disk, recovery or random.")
  private String name;

  @Mixin private Narration narration;

  @ArgGroup(exclusive = false, heading = "Options of the random drill:%n")
  private @Nullable RandomDrill random;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  public DrillCommand() {}

  @Override
  public Integer call() {
    Narrator narrator = narration.narrator(spec.commandLine().getOut());
    if (name.equals(RandomDrill.NAME)) {
      return (random == null ? new RandomDrill() : random).play(spec.commandLine(), narrator)
          ? 0
          : 1;
    }
    Drill drill =
        Drill.of(name)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(),
                        "unknown drill '%s'; expected one of %s, %s"
                            .formatted(name, Drill.words(), RandomDrill.NAME)));
    if (random != null) {
      throw new ParameterException(
          spec.commandLine(),
          "drill '%s' takes only --json; the other options are for 'drill random'".formatted(name));
    }
    return drill.play(narrator) ? 0 : 1;
  }
}
