package io.leasehold.store.member.port.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SharedCheckTest {

  private final List<CompletableFuture<String>> runs = new ArrayList<>();
  private final SharedCheck<String> check =
      new SharedCheck<>(() -> {
        runs.add(new CompletableFuture<>());
        return runs.getLast();
      });

  @Test
  void callersBeyondTheLimitShareARunThatStartsAfterTheirRequests() {
    List<CompletableFuture<String>> results = Stream.generate(check::run).limit(5).toList();
    assertThat(runs).hasSize(2);

    runs.get(0).complete("old");
    results.get(2).cancel(false);
    runs.get(2).complete("new");

    assertThat(runs).hasSize(3);
    assertThat(results.get(0)).isCompletedWithValue("old");
    assertThat(results.subList(3, 5)).allSatisfy(r -> assertThat(r).isCompletedWithValue("new"));
  }

  @Test
  void failedRunsFreeTheirPlaces() {
    for (int i = 0; i <= SharedCheck.RUNNING_MAX; i++) {
      CompletableFuture<String> result = check.run();
      runs.get(i).completeExceptionally(new IllegalStateException());

      assertThat(result).isCompletedExceptionally();
    }
  }
}
