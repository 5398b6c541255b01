package io.leasehold.harness.demo;

import io.leasehold.server.cli.ExtraCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code demo} command. */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Demonstrate Leasehold's guarantees on three local processes.",
      "Contends for a lease, kills its holder, pauses a holder and kills the"
          + " leader, checking each result. Takes half a minute, or two minutes on busy"
          + " cores, and exits 0 only if all checks pass."
    })
public final class DemoCommand implements ExtraCommand {

  @Spec private CommandSpec spec;

  @Mixin private Narration narration;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  public DemoCommand() {}

  @Override
  public Integer call() {
    return new Demo(narration.narrator(spec.commandLine().getOut())).play() ? 0 : 1;
  }
}
