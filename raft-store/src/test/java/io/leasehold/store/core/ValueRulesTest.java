package io.leasehold.store.core;

import static io.leasehold.store.core.Cast.A;
import static io.leasehold.store.core.Cast.B;
import static io.leasehold.store.core.Cast.C;
import static io.leasehold.store.core.Cast.PRINTER;
import static io.leasehold.store.core.Cast.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The acquire fields of entry format 2. */
final class ValueRulesTest {

  private final Story story = new Story().opened(A, B, C);

  private static Command.Acquire acquire(String value) {
    return new Command.Acquire(PRINTER, "a", TTL, 1, true, false, value, "");
  }

  private HeldLease lease() {
    return story.table().lease(PRINTER).orElseThrow();
  }

  @Test
  void handOverReportsTheValueToWatchersButNotInReplies() {
    story.with(A, acquire("first")).with(B, acquire("second"));
    assertThat(lease().valueChars()).isEqualTo(11);

    assertThat(story.does(A, Cast.release(1)).events())
        .endsWith(new Event.Granted(PRINTER, Cast.holder(B, "a"), 2, TTL, 1, "second"));
    assertThat(story.does(B).reply().news()).containsExactly(Cast.granted(B, "a", 2, 1));
  }

  @Test
  void revokedGrantKeepsItsValue() {
    story.with(A, acquire("first")).with(B, Cast.revoke(1));

    assertThat(lease().isRevoked()).isTrue();
    assertThat(lease().value()).isEqualTo("first");
  }

  @Test
  void valueIsLimitedInBytes() {
    assertThat(
            story
                .does(A, acquire("é".repeat(512) + "x"), acquire("é".repeat(512)))
                .reply()
                .replies())
        .containsExactly(
            new Reply.Refused("value must have at most 1024 bytes of UTF-8: has 1025 bytes"),
            new Reply.Granted(1));
  }

  @Test
  void reclaimIsRestrictedToNodesWithThePrefix() {
    story.with(A, acquire("first")).with(B, acquire("second").withReclaim(true, "other-"));
    assertThat(lease().value()).isEqualTo("first");

    story.with(C, acquire("third").withReclaim(true, "node-"));
    assertThat(lease().value()).isEqualTo("third");
  }

  @Test
  void sessionEventsHaveNoLeaseName() {
    story.with(A, acquire(""));

    assertThat(story.does(A, new Command.CloseSession()).events())
        .extracting(Event::name)
        .containsExactly(PRINTER, "");
  }
}
