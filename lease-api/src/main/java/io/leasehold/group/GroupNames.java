package io.leasehold.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.job.JobPosition;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.PauseSwitch;
import io.leasehold.internal.time.Ticks;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The names of a group's leases. They are a stored format. */
record GroupNames(String group) {

  /** A job's other leases. */
  private static final List<String> RESERVED =
      List.of(JobRequest.leaseOf(""), PauseSwitch.leaseOf(""), JobPosition.leaseOf(""));

  /** Outside the jobs' prefix, because every worker watches all names below this one. */
  String partitions() {
    return group + ".group";
  }

  String job(String key) {
    return group + "/" + key;
  }

  /** Returns why a key is invalid, if it is. */
  Optional<String> faultIn(@Nullable String key) {
    Optional<String> fault = LeaseLimits.faultInName(key);
    if (key == null || fault.isPresent()) {
      return fault;
    }
    String name = job(key);
    int bytes = name.getBytes(UTF_8).length;
    if (bytes > Ticks.NAME_BYTES_MAX) {
      return Optional.of(
          "must give a job's name of at most %s bytes of UTF-8: gives %s bytes"
              .formatted(Ticks.NAME_BYTES_MAX, bytes));
    }
    return RESERVED.stream()
        .filter(name::endsWith)
        .findFirst()
        .map("must not give a name that ends in %s, which another job would use"::formatted);
  }
}
