package io.leasehold.server.cli;

import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.internal.text.Quoted;
import io.leasehold.server.wire.EventText;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.SeenEvent;
import io.leasehold.server.wire.Wire;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi.Style;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    description = {
      "Stream lease events until Ctrl-C.",
      "Prints one line per grant, release, expiry, takeover, revocation and leader"
          + " change; with --http, also per loss reported to an owner on that node. Reconnects"
          + " after a failure, and then says that events may have been missed."
    })
final class WatchCommand implements Callable<Integer> {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  @Spec private CommandSpec spec;

  @Mixin private ConnectionOptions target;

  @Mixin private JsonOutput json;
  @Mixin private NamePrefix prefix;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "Only this lease (and leader changes).")
  private @Nullable String name;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields
  WatchCommand() {}

  @Override
  public Integer call() {
    String start = prefix.checked(spec);
    if (name != null && !start.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "NAME and --prefix exclude each other; give one of them");
    }
    try (Connection connection = target.open(spec);
        EventSource events = connection.watch(name, start, this::warn)) {
      PrintWriter out = spec.commandLine().getOut();
      // Stdout closes in `watch | head -1`.
      while (!out.checkError()) {
        EventView event = events.next();
        if (!json.enabled() && endsTimedGrant(event)) {
          // Look ahead to the grant that always follows a takeover.
          EventView next = events.next();
          if (isRegrant(event, next)) {
            print(out, next, EventText.of(next) + " (new expiry of a timed lease)");
            continue;
          }
          print(out, event, colored(event));
          event = next;
        }
        print(out, event, colored(event));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  private void warn(String problem) {
    spec.commandLine().getErr().println(spec.qualifiedName() + ": " + Quoted.line(problem));
    spec.commandLine().getErr().flush();
  }

  private static boolean endsTimedGrant(EventView event) {
    return event.event().equals("taken-over")
        && event.owner() != null
        && TimedOwner.matches(event.owner());
  }

  private static boolean isRegrant(EventView ended, EventView next) {
    return next.event().equals("granted")
        && Objects.equals(ended.name(), next.name())
        && Objects.equals(ended.owner(), next.owner());
  }

  private void print(PrintWriter out, EventView event, String text) {
    if (name == null || event.name() == null || name.equals(event.name())) {
      out.println(
          json.enabled()
              ? Wire.text(SeenEvent.at(Instant.now().truncatedTo(ChronoUnit.MILLIS), event))
              : LocalTime.now(ZoneId.systemDefault()).format(TIME) + "  " + text);
    }
  }

  private String colored(EventView event) {
    Colors colors = Colors.of(spec.commandLine());
    String text = EventText.of(event);
    return switch (event.event()) {
      case "granted" -> colors.paint(Style.fg_green, text);
      case "expired", "revoked", "lost" -> colors.paint(Style.fg_red, text);
      case "taken-over", "behind", "resumed" -> colors.paint(Style.fg_yellow, text);
      case "leader" -> colors.paint(Style.fg_cyan, text);
      default -> text;
    };
  }
}
