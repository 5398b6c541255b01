package io.leasehold.harness.demo;

import io.leasehold.harness.cli.ExtraCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Does on three processes of this machine what those who operate a cluster have to do. */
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
          + " minutes and exits 0 only if all checks pass."
    })
public final class DrillCommand implements ExtraCommand {

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DRILL",
      description = "rolling-restart, backup, wiped-disk, resize, full-disk or recovery.")
  private String name;

  @Mixin private Narration narration;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  public DrillCommand() {}

  @Override
  public Integer call() {
    Drill drill =
        Drill.of(name)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(),
                        "unknown drill '%s'; expected one of %s".formatted(name, Drill.words())));
    return drill.play(narration.narrator(spec.commandLine().getOut())) ? 0 : 1;
  }
}
