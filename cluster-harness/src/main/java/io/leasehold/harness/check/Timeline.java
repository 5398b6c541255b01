package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent;
import io.leasehold.harness.check.history.HistoryEvent.CheckpointCall;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Guarded;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Lost;
import io.leasehold.harness.check.history.HistoryEvent.Mark;
import io.leasehold.harness.check.history.HistoryEvent.Read;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints what happened to a violation's leases and to the cluster around it. Not thread-safe. */
final class Timeline {

  private static final long AROUND_NANOS = 6_000_000_000L;

  /** A longer call has a second line for its return. */
  private static final long SHORT_CALL_NANOS = 100_000_000L;

  private static final int TEXT_MAX = 200;

  /** A line about the period from {@code at} to {@code until}. */
  private record Line(long at, long until, String kind, String text) {

    Line(long at, String kind, String text) {
      this(at, at, kind, text);
    }

    long distanceTo(long instant) {
      return Math.max(0, Math.max(at - instant, instant - until));
    }
  }

  private final History history;
  private final Violation violation;
  private final List<String> leases;
  private final int linesMax;
  private final List<Line> ofLeases = new ArrayList<>();
  private final List<Line> ofCluster = new ArrayList<>();
  private final Map<String, List<Watched>> deliveries = new LinkedHashMap<>();

  /** The limit applies to the leases' lines, and again to the cluster's. */
  Timeline(History history, Violation violation, Set<String> subjects, int linesMax) {
    this.linesMax = linesMax;
    this.history = history;
    this.violation = violation;
    this.leases = subjects.stream().filter(name -> !name.equals(Subjects.DIGESTS)).toList();
    history.faults().forEach(this::addFault);
    history.leases().stream()
        .filter(lease -> leases.contains(lease.name()))
        .forEach(lease -> lease.calls().forEach(this::addCall));
  }

  /** Takes each raw event of the history. */
  void add(HistoryEvent event) {
    long at = event.at();
    String subject = Subjects.of(event);
    if (Math.abs(at - violation.at()) > AROUND_NANOS
        || (subject != null && !leases.contains(subject))) {
      return;
    }
    if (event instanceof Life life) {
      ofCluster.add(
          new Line(at, "process", life.node() + "#" + life.run() + " " + word(life.step())));
    } else if (event instanceof Mark mark) {
      ofCluster.add(new Line(at, "run", word(mark.what())));
    } else if (event instanceof Watched seen) {
      deliveries.computeIfAbsent(text(seen), _ -> new ArrayList<>()).add(seen);
    } else if (event instanceof Lost lost) {
      String text =
          "%s onLost(token %s, %s)".formatted(name(lost.handle()), lost.token(), lost.reason());
      ofLeases.add(new Line(at, "loss", text));
    } else if (event instanceof Read read) {
      String found = read.token() == 0 ? "free" : "token " + read.token();
      String text =
          "%s find() after %s: %s"
              .formatted(name(read.handle()), CallText.duration(at - read.before()), found);
      ofLeases.add(new Line(read.before(), at, "read", text));
    } else if (event instanceof Task task && isChange(task.moment())) {
      String text =
          "%s %s, token %s".formatted(name(task.handle()), word(task.moment()), task.token());
      ofLeases.add(new Line(at, "task", text));
    } else if (event instanceof CheckpointCall call) {
      ofLeases.add(new Line(at, "count", name(call.handle()) + " " + CallText.checkpoint(call)));
    } else if (event instanceof Guarded write) {
      String text =
          "%s%s#%s with token %s: %s"
              .formatted(
                  label(write.resource()),
                  write.node(),
                  write.run(),
                  write.token(),
                  write.accepted() ? "count " + write.value() : "rejected");
      ofLeases.add(new Line(at, "write", text));
    }
  }

  private static boolean isChange(Task.Moment moment) {
    return moment != Task.Moment.ALIVE && moment != Task.Moment.NOT_ALIVE;
  }

  private void addCall(Call call) {
    long from = call.invokedAt();
    long to = call.returnedAt();
    long pendingUntil = to == Call.NEVER ? history.nodeOf(call.handle()).endedAt() : to;
    if (from - violation.at() > AROUND_NANOS || pendingUntil < violation.at() - AROUND_NANOS) {
      return;
    }
    String request = name(call.handle()) + " " + CallText.request(call);
    String result = CallText.result(call);
    if (to == Call.NEVER) {
      ofLeases.add(new Line(from, Math.max(from, pendingUntil), "call", request + " " + result));
      return;
    }
    String whole = "%s after %s: %s".formatted(request, CallText.duration(to - from), result);
    if (to - from < SHORT_CALL_NANOS) {
      ofLeases.add(new Line(from, to, "call", whole));
    } else {
      ofLeases.add(new Line(from, to, "call", request + " until " + CallText.seconds(to)));
      ofLeases.add(new Line(to, "return", whole));
    }
  }

  private void addFault(FaultSpan span) {
    Fault fault = span.fault();
    if (!fault.injected()) {
      return;
    }
    String what =
        fault.kind()
            + (fault.targets().isEmpty() ? "" : " on " + String.join(", ", fault.targets()));
    String parameters = fault.parameters().isEmpty() ? "" : " " + new TreeMap<>(fault.parameters());
    String text = what + " until " + CallText.seconds(span.endedAt()) + parameters;
    ofCluster.add(new Line(span.beganAt(), span.endedAt(), "fault", text));
    if (!span.isStall()) {
      ofCluster.add(new Line(span.endedAt(), "fault", what + " ends"));
    }
  }

  private String text(Watched seen) {
    return label(seen.lease())
        + seen.kind()
        + (seen.token() == 0 ? "" : " token " + seen.token())
        + (seen.owner() == null ? "" : " of " + seen.owner());
  }

  /** One line for all deliveries of an event, at the first, with the delays of the others. */
  private static Line line(String event, List<Watched> seen) {
    long first = seen.stream().mapToLong(Watched::at).min().orElseThrow();
    String observers =
        seen.stream()
            .sorted(Comparator.comparingLong(Watched::at))
            .map(one -> one.node() + delay((one.at() - first) / 1_000_000))
            .collect(Collectors.joining(", "));
    return new Line(first, "watch", event + ", seen by " + observers);
  }

  private static String delay(long millis) {
    return millis == 0 ? "" : " +" + millis + " ms";
  }

  private String name(Handle handle) {
    return label(handle.lease()) + handle;
  }

  private String label(String lease) {
    return leases.size() > 1 ? lease + ": " : "";
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  void print(PrintWriter out) {
    List<Line> all = new ArrayList<>(ofLeases);
    deliveries.forEach((event, seen) -> all.add(line(event, seen)));
    List<Line> lines = new ArrayList<>();
    int omitted = addNearest(ofCluster, lines) + addNearest(all, lines);
    lines.add(new Line(violation.at(), ">>>", "violation of " + violation.rule()));
    lines.sort(Comparator.comparingLong(Line::at));
    out.printf(
        Locale.ROOT,
        "  %s within %d s of the violation%s:%n",
        leases.isEmpty() ? "the faults" : String.join(", ", leases) + " and the faults",
        AROUND_NANOS / 1_000_000_000L,
        omitted == 0 ? "" : ", without the " + omitted + " most distant lines");
    for (Line line : lines) {
      String text = line.text().replace('\n', ' ');
      out.printf(
          "  %14s  %-7s  %s%n",
          CallText.seconds(line.at()),
          line.kind(),
          text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "..." : text);
    }
  }

  /** Returns the number of lines that exceed the limit. */
  private int addNearest(List<Line> lines, List<Line> shown) {
    Stream<Line> around =
        lines.stream().filter(line -> line.distanceTo(violation.at()) <= AROUND_NANOS);
    List<Line> nearest =
        around.sorted(Comparator.comparingLong(line -> line.distanceTo(violation.at()))).toList();
    nearest.stream().limit(linesMax).forEach(shown::add);
    return Math.max(0, nearest.size() - linesMax);
  }
}
