package io.leasehold.raft.internal.remote;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** The latest connection failures, for error messages. Written on the strand. */
public final class RecentFailures {

  private static final int ADDRESSES_MAX = 5;

  private final Map<Address, String> failures = new LinkedHashMap<>();
  private volatile String summary = "";

  void add(Address address, String reason) {
    failures.remove(address);
    failures.put(address, reason);
    if (failures.size() > ADDRESSES_MAX) {
      failures.remove(failures.keySet().iterator().next());
    }
    summary = summarize(failures);
  }

  /** Returns each reason once, after the addresses that it applies to. */
  public static String summarize(Map<Address, String> failures) {
    Map<String, StringJoiner> byReason = new LinkedHashMap<>();
    failures.forEach(
        (at, why) -> byReason.computeIfAbsent(why, _ -> new StringJoiner(", ")).add(at.toString()));
    return byReason.entrySet().stream()
        .map(each -> each.getValue() + ": " + each.getKey())
        .collect(Collectors.joining(". "));
  }

  void clear() {
    failures.clear();
    summary = "";
  }

  /** Returns each reason once, after its addresses; empty if there are none. Thread-safe. */
  String summary() {
    return summary;
  }
}
