package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LocaleInputTest {
  private static final String GARBLED = "gr\uFFFDn";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get ",
        "watch ",
        "leases --prefix=",
        "revoke --reason=why ",
        "members remove ",
        "snapshot save ",
        "recover ",
        "node --dir=",
        "run --lease=a -- echo "
      })
  void garbledArgumentIsAUsageError(String command) {
    Run run = Run.of((command + GARBLED).split(" ", -1));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("locale", "LC_ALL=C.UTF-8").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({"LEASEHOLD_TLS_PASSWORD, --connect=, 2", "LEASEHOLD_TOKEN_FILE, --http=, 1"})
  void garbledVariableIsNamedWithoutItsValue(String variable, String option, int code) {
    try (HttpNodes nodes = new HttpNodes()) {
      Run run = Run.in(Map.of(variable, GARBLED), "revoke", "a", option + nodes.address("n1"));

      assertThat(run.code()).isEqualTo(code);
      assertThat(run.err()).contains(variable, "locale").doesNotContain(GARBLED);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--reason=", "--reason "})
  void revokeAcceptsAGarbledReason(String option) {
    try (HttpNodes nodes = new HttpNodes()) {
      String command = "revoke a --http=" + nodes.address("n1") + " " + option;

      assertThat(Run.of((command + GARBLED).split(" ", -1)))
          .isEqualTo(Run.of((command + "plain").split(" ", -1)));
    }
  }
}
