package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing and validation of member ids and addresses. */
final class MemberTest {

  @Test
  void parsingPreservesTheAddress() {
    assertThat(Member.parse("n1=host.example:7101").address()).isEqualTo("host.example:7101");
    assertThat(Member.parse("n1=[::1]:7101").address()).isEqualTo("[::1]:7101");
    assertThat(Member.parse("n1=[10.0.0.1]:7101").address()).isEqualTo("10.0.0.1:7101");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"n1=a\nb:7101", "n1=a b:7101", "n1=\u001b[2J:7101", "a\nb=host:7101", "n1\u0000"})
  void unsafeCharactersAreRejectedWithAPrintableMessage(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.parse(text))
        .satisfies(e -> assertThat(e.getMessage()).doesNotContainPattern("\\p{Cntrl}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1=a:1,n2=[::1]:2,",
        "n1=a:1\nn2=[::1]:2\n",
        "\uFEFFn1=a:1,\r\n\r\n\tn2=[::1]:2\r\n",
        "n1 = a:1 , n2 = [::1]:2",
        "n1 = a:1  n2 = [::1]:2",
        "n1=a:1;\u00a0n2=[::1]:2"
      })
  void separatorsAndPaddingDoNotChangeTheList(String text) {
    assertThat(Member.parseAll(text))
        .containsExactly(new Member("n1", "a", 1), new Member("n2", "::1", 2));
  }

  @ParameterizedTest
  @CsvSource({
    "'a:1,b:2', has no id",
    "n1=http://a:1, without a URL scheme",
    "https://a:1, without a URL scheme",
    "n1=a, has no port",
    "n1=[::1], has no port",
    "n1=a:0, must be 1 to 65535",
    "n1=a:65536, must be 1 to 65535",
    "n1=a:+1, address is malformed",
    "n1=:1, address is malformed",
    "n1=::1:2, address is malformed",
    "' , ', list is empty"
  })
  void rejectionNamesTheCause(String text, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.parseAll(text))
        .withMessageContaining(cause);
  }
}
