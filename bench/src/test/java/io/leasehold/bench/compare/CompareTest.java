package io.leasehold.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.cli.Bench;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the command needs /proc")
final class CompareTest {

  @ParameterizedTest
  @CsvSource({
    "--stores=redis, Unknown store 'redis'",
    "--rows=leader-2, leader-64",
    "--rounds=0, --rounds is 0",
    "--held=-1, --held is -1",
    "--duration=1ms, at least 50ms",
    "--build=old=missing.jar, No Leasehold classes in 'missing.jar'",
    "--build=leasehold=old.jar, Invalid build name 'leasehold'",
    "--jvm-option=old:-Xmx1g, Invalid JVM option",
    "--chart=missing/chart.png, Cannot write the chart"
  })
  void invalidOptionIsRejectedBeforeAnyStoreStarts(String option, String message) {
    StringWriter errors = new StringWriter();

    int exit =
        Bench.commandLine()
            .setErr(new PrintWriter(errors))
            .execute(("compare " + option).split(" "));

    assertThat(exit).isEqualTo(2);
    assertThat(errors.toString().lines().findFirst().orElseThrow()).contains(message);
  }
}
