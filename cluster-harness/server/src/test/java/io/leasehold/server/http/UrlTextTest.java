package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UrlTextTest {

  @Test
  void plusIsASpaceOnlyInAQuery() {
    assertThat(UrlText.path("/a+b/c%2Fd%20%C3%BC")).containsExactly("a+b", "c/d ü");
    assertThat(UrlText.query("a=b+c%2B")).isEqualTo(Map.of("a", "b c+"));
  }

  @Test
  void onlyAnAmpersandEndsAValue() {
    assertThat(UrlText.query("reason=see #5; a=b&token=7"))
        .isEqualTo(Map.of("reason", "see #5; a=b", "token", "7"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%ff", "%C3", "%C0%AF", "%ED%A0%80", "ü", "請", "%", "%4", "%zz", "%-1"})
  void invalidTextIsRejected(String raw) {
    assertThatThrownBy(() -> UrlText.path("/" + raw)).isInstanceOf(Refusal.class);
    assertThatThrownBy(() -> UrlText.query("a=" + raw)).isInstanceOf(Refusal.class);
  }
}
