package io.leasehold.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadyFileTest {

  @TempDir Path directory;
  private final Queue<Runnable> delayed = new ArrayDeque<>();

  @Test
  void fileAppearsOnlyAfterACheckPasses() {
    Path file = directory.resolve("ready");
    CompletableFuture<Boolean> third = new CompletableFuture<>();
    Queue<CompletableFuture<Boolean>> checks =
        new ArrayDeque<>(
            List.of(
                CompletableFuture.completedFuture(false),
                CompletableFuture.failedFuture(new IllegalStateException("check failed")),
                third));

    ReadyFile.createOnceServing(file, checks::remove, delayed::add);
    for (int i = 0; i < 3; i++) {
      delayed.remove().run();
      assertThat(file).doesNotExist();
    }
    assertThat(delayed).as("tasks during a pending check").isEmpty();

    third.complete(true);
    delayed.remove().run();
    assertThat(file).exists();
    assertThat(delayed).isEmpty();
  }
}
