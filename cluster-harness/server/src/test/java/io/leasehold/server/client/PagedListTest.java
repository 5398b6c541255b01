package io.leasehold.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.LeaseRow;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PagedListTest {

  @ParameterizedTest
  @ValueSource(ints = {1_000, 1_001})
  void listReturnsEveryLeaseOnceAcrossPages(int count) {
    List<String> names = IntStream.range(0, count).mapToObj(i -> "a+b &" + i).sorted().toList();
    try (HttpNodes nodes = new HttpNodes()) {
      LeaseProvider holder = nodes.cluster.node("holder");
      for (String name : names) {
        holder
            .lease(LeaseSettings.of(name, "a", Duration.ofMinutes(1)))
            .acquire()
            .toCompletableFuture()
            .join();
      }

      assertThat(NodeClient.await(nodes.client("n1").list())).map(LeaseRow::name).isEqualTo(names);
    }
  }
}
