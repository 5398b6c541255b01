package io.leasehold.bench.release;

import java.util.List;
import java.util.Map;

/**
 * Chooses the parts of one run.
 *
 * @param named the parts to measure in any case; if empty, the default parts or all
 */
record Selection(List<String> named, boolean all) {

  /** Unless it is named, skips a part that this commit has measured, so that a run can resume. */
  List<Part> pending(Map<String, Result> saved, String commit, String machine) {
    if (!named.isEmpty()) {
      return Part.ALL.stream().filter(part -> named.contains(part.name())).toList();
    }
    return Part.ALL.stream()
        .filter(part -> all || part.isDefault())
        .filter(part -> {
          Result result = saved.get(part.name());
          return result == null || !result.isOf(part, commit, machine);
        })
        .toList();
  }
}
