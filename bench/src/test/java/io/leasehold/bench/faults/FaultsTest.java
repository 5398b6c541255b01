package io.leasehold.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.cli.Bench;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaultsTest {

  @ParameterizedTest
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX process control")
  @CsvSource({
    "kill --build=old=no-such.jar, No Leasehold classes in 'no-such.jar'",
    "rollout --subjects=etcd, Unknown subject in [etcd]; choose from [current]",
    "sick --rounds=0, --rounds must be positive: 0"
  })
  void badOptionIsRejected(String arguments, String message) {
    StringWriter err = new StringWriter();

    int exit =
        Bench.commandLine()
            .setErr(new PrintWriter(err))
            .execute(("faults " + arguments).split(" "));

    assertThat(exit).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }

  @Test
  void tableShowsMediansWithTheirRangeAndSums() {
    Results results = new Results(_ -> {});
    for (int value : new int[] {9, 1, 2}) {
      results.sample("a", "Time", value, 1);
      results.count("a", "Lost", value);
    }
    results.count("b", "Lost", 0);

    assertThat(results.table().lines())
        .containsExactly(
            "| Subject | Time | Lost |",
            "| --- | --: | --: |",
            "| a | 2.0 (1.0 to 9.0) | 12 |",
            "| b |  | 0 |");
  }
}
