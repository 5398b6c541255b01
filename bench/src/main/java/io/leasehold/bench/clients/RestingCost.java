package io.leasehold.bench.clients;

import io.leasehold.bench.compare.CpuTime;
import io.leasehold.harness.process.Patience;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * The members' resource use while clients only renew. Sums over the members.
 *
 * @param cpu CPU seconds per second
 */
record RestingCost(double entriesPerSecond, CpuTime cpu, long heapBytes, long directBytes) {

  /** Measures for one TTL, which has three renewals of each client, and then collects garbage. */
  static RestingCost measure(List<MemberProcess> members) throws IOException {
    CpuTime.Meter meter = new CpuTime.Meter();
    for (MemberProcess member : members) {
      meter.add(member.pid());
    }
    long index = members.get(0).ask("applied");
    CpuTime before = meter.read();
    long start = System.nanoTime();
    Patience.rest(FleetStore.TTL);
    CpuTime used = meter.read().minus(before);
    double seconds = (System.nanoTime() - start) / 1e9;
    return new RestingCost(
        (members.get(0).ask("applied") - index) / seconds,
        new CpuTime(used.total() / seconds, used.compiler() / seconds),
        members.stream().mapToLong(member -> member.ask("heap")).sum(),
        members.stream().mapToLong(member -> member.ask("direct")).sum());
  }

  /** Formats a table of this cost, the cost without clients, and their difference per client. */
  String compareWith(RestingCost empty, int clients) {
    return String.join(
        System.lineSeparator(),
        "| At rest, all members together | No clients | With clients | Per client |",
        "| --- | --: | --: | --: |",
        row("Log entries/s", empty.entriesPerSecond, entriesPerSecond, clients),
        row("CPU without the JIT, ms/s", empty.workMillis(), workMillis(), clients),
        row("JIT, ms/s", empty.cpu.compiler() * 1e3, cpu.compiler() * 1e3, clients),
        row("Heap after GC, KB", empty.heapBytes / 1e3, heapBytes / 1e3, clients),
        row("Direct memory, KB", empty.directBytes / 1e3, directBytes / 1e3, clients));
  }

  private double workMillis() {
    return (cpu.total() - cpu.compiler()) * 1e3;
  }

  private static String row(String name, double without, double with, int clients) {
    return String.format(
        Locale.ROOT,
        "| %s | %,.1f | %,.1f | %,.2f |",
        name,
        without,
        with,
        (with - without) / clients);
  }
}
