package io.leasehold.raft.spring;

import io.leasehold.internal.text.Quoted;
import io.leasehold.singleton.JobInfo;
import io.leasehold.singleton.Singleton;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Reports on a context's {@link Singleton} recipes. Only {@link #describe} reads the store. */
final class SingletonReport {

  private final ConfigurableListableBeanFactory beans;

  SingletonReport(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  private List<Singleton> existing() {
    return ContextWork.all(beans, Singleton.class);
  }

  /** Returns one message per lasting problem. */
  List<String> warnings() {
    List<String> messages = new ArrayList<>();
    for (Singleton singleton : existing()) {
      String subject = "singleton " + Quoted.text(singleton.name()) + ": ";
      if (singleton.statistics().failing()) {
        String source = singleton.statistics().scheduled() ? "leasehold jobs or " : "";
        messages.add(subject + "failing task (" + source + "this instance's log has the cause)");
      }
      if (singleton.statistics().stuck()) {
        messages.add(
            subject + "stuck task (it ignores cancellation; this instance's log has the remedy)");
      }
    }
    return messages;
  }

  /** Returns the endpoint's fields for each singleton. */
  List<Map<String, Object>> describe() {
    JobRecords records = JobRecords.read(beans);
    return existing().stream().map(it -> describe(it, records.of(it))).toList();
  }

  private static Map<String, Object> describe(Singleton singleton, Optional<JobInfo> record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", singleton.name());
    fields.put("started", singleton.isStarted());
    fields.put("state", singleton.state().name());
    if (singleton.statistics().scheduled()) {
      fields.put("jobState", record.map(JobInfo::state).orElse(JobInfo.State.UNKNOWN).name());
    }
    record
        .flatMap(JobInfo::pause)
        .ifPresent(pause -> {
          fields.put("pausedSince", pause.since().toString());
          fields.put("pausedBy", pause.by());
        });
    fields.put(
        "failing", singleton.statistics().failing() || record.filter(JobInfo::failing).isPresent());
    fields.put("stuck", singleton.statistics().stuck());
    record
        .flatMap(JobInfo::lastSuccess)
        .or(singleton.statistics()::lastSuccess)
        .ifPresent(time -> fields.put("lastSuccess", time.toString()));
    record
        .filter(JobInfo::known)
        .map(JobInfo::nextTick)
        .orElseGet(singleton.statistics()::nextTick)
        .ifPresent(time -> fields.put("nextTick", time.toString()));
    singleton
        .statistics()
        .runningTick()
        .ifPresent(time -> fields.put("runningTick", time.toString()));
    return fields;
  }
}
