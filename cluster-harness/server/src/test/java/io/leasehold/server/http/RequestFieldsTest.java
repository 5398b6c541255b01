package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestFieldsTest {

  private static RequestFields fields(String name) {
    String body = "{\"name\":\"" + name + "\"}";
    return RequestFields.of(body.getBytes(StandardCharsets.UTF_8), Set.of("name"));
  }

  /** URL encoding would replace the surrogate with a question mark, and so name another lease. */
  @ParameterizedTest
  @ValueSource(strings = {"\\ud800", "a\\udc00", "\\udc00\\ud800"})
  void unpairedSurrogateIsRejected(String name) {
    RequestFields fields = fields(name);

    assertThatThrownBy(() -> fields.text("name"))
        .isInstanceOf(Refusal.class)
        .hasMessageStartingWith("name must be well-formed Unicode");
  }

  @Test
  void surrogatePairIsAccepted() {
    assertThat(fields("\\ud83d\\ude00").text("name")).isEqualTo("\ud83d\ude00");
  }
}
