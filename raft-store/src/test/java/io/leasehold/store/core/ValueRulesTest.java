package io.leasehold.store.core;

import static io.leasehold.store.core.TestData.A;
import static io.leasehold.store.core.TestData.B;
import static io.leasehold.store.core.TestData.C;
import static io.leasehold.store.core.TestData.PRINTER;
import static io.leasehold.store.core.TestData.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The acquire fields of entry format 2. */
final class ValueRulesTest {

  private final Scenario scenario = new Scenario().opened(A, B, C);

  private static Command.Acquire acquire(String value) {
    return new Command.Acquire(PRINTER, "a", TTL, 1, true, false, value, "");
  }

  private HeldLease lease() {
    return scenario.table().lease(PRINTER).orElseThrow();
  }

  @Test
  void handOverReportsTheValueToWatchersButNotInReplies() {
    scenario.with(A, acquire("first")).with(B, acquire("second"));
    assertThat(lease().valueChars()).isEqualTo(11);

    assertThat(scenario.send(A, TestData.release(1)).events())
        .endsWith(new Event.Granted(PRINTER, TestData.holder(B, "a"), 2, TTL, 1, "second"));
    assertThat(scenario.send(B).reply().news()).containsExactly(TestData.granted(B, "a", 2, 1));
  }

  @Test
  void revokedGrantKeepsItsValue() {
    scenario.with(A, acquire("first")).with(B, TestData.revoke(1));

    assertThat(lease().isRevoked()).isTrue();
    assertThat(lease().value()).isEqualTo("first");
  }

  @Test
  void valueIsLimitedInBytes() {
    assertThat(
            scenario
                .send(A, acquire("é".repeat(512) + "x"), acquire("é".repeat(512)))
                .reply()
                .replies())
        .containsExactly(
            new Reply.Refused("value must have at most 1024 bytes of UTF-8: has 1025 bytes"),
            new Reply.Granted(1));
  }

  @Test
  void reclaimIsRestrictedToNodesWithThePrefix() {
    scenario.with(A, acquire("first")).with(B, acquire("second").withReclaim(true, "other-"));
    assertThat(lease().value()).isEqualTo("first");

    scenario.with(C, acquire("third").withReclaim(true, "node-"));
    assertThat(lease().value()).isEqualTo("third");
  }

  @Test
  void sessionEventsHaveNoLeaseName() {
    scenario.with(A, acquire(""));

    assertThat(scenario.send(A, new Command.CloseSession()).events())
        .extracting(Event::name)
        .containsExactly(PRINTER, "");
  }
}
