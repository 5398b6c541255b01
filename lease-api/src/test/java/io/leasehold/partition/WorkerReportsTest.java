package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.singleton.LoggedProblems;
import java.io.IOException;
import java.util.UUID;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A worker's warnings and errors. The group's name is unique, because tests share the log. */
final class WorkerReportsTest {

  private final String name = UUID.randomUUID().toString();
  @AutoClose private final Group group = new Group();
  @AutoClose private final LoggedProblems log = LoggedProblems.about(name);

  private Partitions.Builder builder() {
    return Partitions.builder(group.cluster.node("a"), Group.settings("a").withName(name), 4);
  }

  @Test
  void exceptionOfATaskIsAnError() {
    group.join("a", builder());
    group.last(0).ended().completeExceptionally(new IOException("no database"));

    assertThat(log.levels()).containsExactly(Level.SEVERE);
  }
}
