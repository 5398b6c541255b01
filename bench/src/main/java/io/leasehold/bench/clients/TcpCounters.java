package io.leasehold.bench.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Linux's TCP statistics, which cover the whole network namespace. */
final class TcpCounters {

  private static final String ESTABLISHED = "01";

  private TcpCounters() {}

  /** Counts the connections that all listeners have received so far. */
  static long accepted() throws IOException {
    return counter("PassiveOpens");
  }

  /** Counts the connection attempts so far, including the refused ones. */
  static long attempted() throws IOException {
    return counter("ActiveOpens");
  }

  private static long counter(String name) throws IOException {
    List<List<String>> table =
        Files.readAllLines(Path.of("/proc/net/snmp")).stream()
            .filter(line -> line.startsWith("Tcp:"))
            .map(line -> List.of(line.split(" ")))
            .toList();
    return Long.parseLong(table.get(1).get(table.get(0).indexOf(name)));
  }

  /** Counts the established connections of each local port. */
  static List<Long> established(List<Integer> ports) throws IOException {
    List<Integer> local = new ArrayList<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        String[] fields = line.strip().split(" ", 5);
        if (fields[3].equals(ESTABLISHED)) {
          local.add(Integer.parseInt(fields[1].split(":")[1], 16));
        }
      }
    }
    return ports.stream().map(port -> local.stream().filter(port::equals).count()).toList();
  }
}
