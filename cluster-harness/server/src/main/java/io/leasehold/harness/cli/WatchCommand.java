package io.leasehold.harness.cli;

import io.leasehold.harness.client.NodeClient;
import io.leasehold.harness.wire.EventText;
import io.leasehold.harness.wire.EventView;
import io.leasehold.harness.wire.SeenEvent;
import io.leasehold.harness.wire.Wire;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows what happens, as it happens. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    description = {
      "Stream lease events until Ctrl-C.",
      "Prints one line per grant, release, expiry, takeover, revocation and leader"
          + " change, and per loss reported to an owner on that node."
    })
final class WatchCommand implements Callable<Integer> {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  @Spec private CommandSpec spec;

  @Mixin private NodeAddress node;

  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "Only this lease (and leader changes).")
  private @Nullable String name;

  private volatile boolean isOutputClosed;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  WatchCommand() {}

  @Override
  public Integer call() {
    String start = prefix.checked(spec);
    if (name != null && !start.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "NAME and --prefix exclude each other; give one of them");
    }
    try {
      NodeClient.await(node.client().events(start, this::print));
    } catch (IllegalStateException e) {
      if (isOutputClosed) {
        return 0; // as `watch | head -1` does
      }
      throw e;
    }
    throw new CommandFailedException("the node at " + node + " closed the stream");
  }

  private void print(EventView event) {
    if (name != null && event.name() != null && !name.equals(event.name())) {
      return;
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        json.isWanted()
            ? Wire.text(SeenEvent.at(Instant.now().truncatedTo(ChronoUnit.MILLIS), event))
            : LocalTime.now(ZoneId.systemDefault()).format(TIME) + "  " + painted(event));
    // checkError flushes, too. The writer sees what becomes of its own, and not of System.out.
    if (out.checkError() || System.out.checkError()) {
      isOutputClosed = true;
      throw new IllegalStateException("standard output is closed");
    }
  }

  private String painted(EventView event) {
    Ink ink = Ink.of(spec.commandLine());
    String text = EventText.of(event);
    return switch (event.event()) {
      case "granted" -> ink.paint(Style.fg_green, text);
      case "expired", "revoked", "lost" -> ink.paint(Style.fg_red, text);
      case "taken-over", "behind" -> ink.paint(Style.fg_yellow, text);
      case "leader" -> ink.paint(Style.fg_cyan, text);
      default -> text;
    };
  }
}
