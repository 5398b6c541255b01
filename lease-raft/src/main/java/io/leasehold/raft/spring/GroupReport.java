package io.leasehold.raft.spring;

import static java.util.stream.Collectors.joining;

import io.leasehold.group.JobGroup;
import io.leasehold.group.JobGroupStatistics;
import io.leasehold.internal.text.Quoted;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Reports on a context's {@link JobGroup} recipes, without I/O. */
record GroupReport(ConfigurableListableBeanFactory beans) {

  /** The most keys that a warning names. */
  private static final int KEYS_MAX = 10;

  /** Returns one message per problem. An exception's message may quote a secret, so it has none. */
  List<String> warnings() {
    List<String> messages = new ArrayList<>();
    for (JobGroup group : ContextWork.all(beans, JobGroup.class)) {
      String subject = "job group " + Quoted.text(group.name()) + ": ";
      if (group.statistics().sourceFailing()) {
        messages.add(subject + "cannot read its source (this instance's log has the cause)");
      }
      if (group.statistics().sourceEmptied()) {
        messages.add(subject + "its source has become empty, so no tick starts");
      }
      List<String> keys = group.statistics().failingKeys();
      if (!keys.isEmpty()) {
        messages.add(
            "%sfailing keys: %s%s (leasehold jobs or the instances' logs have the causes)"
                .formatted(
                    subject,
                    keys.stream().limit(KEYS_MAX).map(Quoted::text).collect(joining(", ")),
                    keys.size() > KEYS_MAX ? " and " + (keys.size() - KEYS_MAX) + " more" : ""));
      }
    }
    return messages;
  }

  /** Returns the endpoint's fields for each group. */
  List<Map<String, Object>> describe() {
    return ContextWork.all(beans, JobGroup.class).stream().map(GroupReport::describe).toList();
  }

  private static Map<String, Object> describe(JobGroup group) {
    JobGroupStatistics now = group.statistics();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", group.name());
    fields.put("started", group.isStarted());
    fields.put("sourceFailing", now.sourceFailing());
    fields.put("keys", now.keys());
    fields.put("jobs", now.jobs().size());
    fields.put("failingKeys", now.failingKeys());
    fields.put(
        "pausedKeys",
        now.jobs().entrySet().stream()
            .filter(it -> it.getValue().pausedSince().isPresent())
            .map(Map.Entry::getKey)
            .sorted()
            .toList());
    return fields;
  }
}
