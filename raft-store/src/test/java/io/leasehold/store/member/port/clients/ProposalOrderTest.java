package io.leasehold.store.member.port.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ProposalOrderTest {

  private final ProposalOrder order = new ProposalOrder();
  private final List<OptionalLong> outcomes = new ArrayList<>();

  @Test
  void readWaitsForTheLatestProposalButNotForAnEarlierOne() {
    long first = order.start();
    long second = order.start();
    order.afterLatest(outcomes::add);

    order.end(first, OptionalLong.of(7));
    assertThat(outcomes).isEmpty();
    order.end(second, OptionalLong.empty());
    assertThat(outcomes).containsExactly(OptionalLong.empty());
  }

  @Test
  void retryEndsTheWaitForAnAttemptThatHangs() {
    long hanging = order.start();
    order.afterLatest(outcomes::add);
    order.end(order.start(), OptionalLong.of(9));

    order.end(hanging, OptionalLong.empty());
    order.afterLatest(outcomes::add);

    assertThat(outcomes).containsExactly(OptionalLong.of(9), OptionalLong.of(9));
  }
}
