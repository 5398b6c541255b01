package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsIdentityTest {

  private static final TlsIdentity RULES =
      TlsIdentity.parse(
          "DNS:{id}.Shop.example, spiffe://example.org/shop/{id}\nN9 = dns:alpha.example,");

  @ParameterizedTest
  @CsvSource({
    "DNS:n1.shop.example, n1",
    "DNS:N1.SHOP.example, n1",
    "URI:spiffe://example.org/shop/N.2, N.2",
    "DNS:alpha.example, N9"
  })
  void mapsAMatchingNameToOneId(String name, String id) {
    assertThat(RULES.idsOf(name)).containsExactly(id);
    assertThat(TlsIdentity.parse(RULES.toString())).isEqualTo(RULES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DNS:*.shop.example",
        "DNS:shop.example",
        "DNS:.shop.example",
        "DNS:a.n1.shop.example",
        "DNS:n1.shop.example.org",
        "DNS:n1.shopxexample",
        "URI:dns:n1.shop.example",
        "URI:spiffe://example.org/shop/n1/x",
        "URI:spiffe://example.org/SHOP/n1",
        "DNS:xalpha.example"
      })
  void namesThatAlmostMatchARuleMapToNoId(String name) {
    assertThat(RULES.idsOf(name)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "' ', is empty",
    "dns:shop.example, exactly once",
    "dns:{id}.{id}, exactly once",
    "n1=dns:{id}.example, exactly once",
    "n1=dns:*.example, without wildcards",
    "{id}.example, needs a dns:",
    "dns:{host}, needs a dns:"
  })
  void rejectsRulesThatDoNotIdentifyAMember(String rule, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TlsIdentity.parse(rule))
        .withMessageContaining(cause);
  }
}
