package io.leasehold.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class EventTextTest {

  @Test
  void grantShowsTheLeaseOwnerNodeAndToken() {
    assertThat(EventText.of(event("granted", "printer", "a", null)))
        .isEqualTo("\"printer\" granted to a on n1, token 7");
  }

  @Test
  void bidiControlsAndLineBreaksAreEscaped() {
    assertThat(EventText.of(event("lost", "p\u202er", "a\u2028", "\u2066why")))
        .isEqualTo("\"p\\u202er\" lost by a\\u2028 on n1, token 7: REVOKED, \\u2066why");
    assertThat(EventText.of(event("of-a-newer-node", "p\u061c", "a", null)))
        .startsWith("of-a-newer-node {")
        .contains("p\\u061c");
  }

  private static EventView event(String kind, String name, String owner, @Nullable String message) {
    return new EventView(kind, name, owner, "n1", 7L, "REVOKED", message, null, null, null, null);
  }
}
