package io.leasehold.bench.clients;

import io.leasehold.bench.compare.CpuTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The CPU time of named processes, summed across their restarts. Not thread-safe. */
final class CpuAccounts {

  private record Reading(CpuTime.Meter meter, CpuTime last) {}

  private final Map<String, Reading> running = new LinkedHashMap<>();
  private final Map<String, CpuTime> used = new TreeMap<>();

  /** Counts a JVM from its launch. Its compiler threads must have started. */
  void add(String name, long pid) throws IOException {
    CpuTime.Meter meter = new CpuTime.Meter();
    meter.add(pid);
    running.put(name, new Reading(meter, new CpuTime(0, 0)));
  }

  /** Takes the last reading of a process that is about to stop. */
  void remove(String name) throws IOException {
    read();
    running.remove(name);
  }

  /** Returns each process' seconds since the previous call, with the JIT's part in parentheses. */
  String take() throws IOException {
    read();
    List<String> parts = new ArrayList<>();
    used.forEach((name, time) ->
        parts.add(
            String.format(Locale.ROOT, "%s %.1f (%.1f)", name, time.total(), time.compiler())));
    used.clear();
    return String.join(", ", parts);
  }

  private void read() throws IOException {
    for (var entry : running.entrySet()) {
      Reading reading = entry.getValue();
      CpuTime now = reading.meter.read();
      used.merge(entry.getKey(), now.minus(reading.last), CpuTime::plus);
      entry.setValue(new Reading(reading.meter, now));
    }
  }
}
