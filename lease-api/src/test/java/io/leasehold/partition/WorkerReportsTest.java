package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.servers.Warnings;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A worker's warnings and errors. The group's name is unique, because tests share the log. */
final class WorkerReportsTest {

  private final String name = UUID.randomUUID().toString();
  @AutoClose private final Group group = new Group();
  @AutoClose private final Warnings log = Warnings.about(name);

  private Partitions.Builder builder() {
    return Partitions.builder(group.cluster.node("a"), Group.settings("a").withName(name), 4);
  }

  @Test
  void exceptionOfATaskIsAnError() {
    group.join("a", builder());
    group.last(0).ended().completeExceptionally(new IOException("no database"));

    assertThat(log.levels()).containsExactly(Level.SEVERE);
  }

  @Test
  void workersOfOneProviderAndOwnerDivideThePartitionsWithoutAWarning() {
    Partitions first = group.join("a", builder());
    Partitions second = group.join("a", builder());
    var _ = first.stop();
    first.start();
    group.advance(30);

    assertThat(first.owned()).hasSize(2).doesNotContainAnyElementsOf(second.owned());
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void workersThatAlsoHaveOneSeedGetOneWarning() {
    for (int i = 0; i < 2; i++) {
      builder()
          .timer(group.time)
          .random(new SplittableRandom(1))
          .startAsync(context -> {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            context.onCancel(() -> ended.complete(null));
            return ended;
          });
    }
    group.advance(30);

    assertThat(log.onlyMessage()).contains("its own seed");
  }
}
