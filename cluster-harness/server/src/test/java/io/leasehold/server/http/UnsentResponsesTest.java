package io.leasehold.server.http;

import static io.leasehold.server.http.UnsentResponses.BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnsentResponsesTest {

  private final List<String> aborted = new ArrayList<>();
  private final UnsentResponses<String> unsent = new UnsentResponses<>(aborted::add);

  @Test
  void callerThatHasNotReadForLongestIsDisconnected() {
    unsent.add("reader", BYTES_MAX).close();
    List.of("first", "second", "third").forEach(caller -> unsent.add(caller, BYTES_MAX / 2));

    assertThat(aborted).containsExactly("first");
  }

  @Test
  void oneResponseMayExceedTheLimit() {
    unsent.add("listing", 2 * BYTES_MAX);
    unsent.add("renewal", 100);

    assertThat(aborted).isEmpty();
  }
}
