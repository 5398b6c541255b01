package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GrpcPreloadTest {

  @ParameterizedTest
  @CsvSource({
    "status --connect=a:1, false, true",
    "leases --connect a:1, false, true",
    "run --lease=job curl --http1.1, true, true",
    "status, false, false",
    "status --http=a:1, true, false",
    "status --http a:1, true, false",
    "node --config=node.properties, true, false",
    "'', true, false"
  })
  void preloadsOnlyForTheClientPort(String line, boolean hasVariable, boolean expected) {
    List<String> args = line.isEmpty() ? List.of() : List.of(line.split(" ", -1));
    Map<String, String> environment = hasVariable ? Map.of("LEASEHOLD_CONNECT", "a:1") : Map.of();

    assertThat(GrpcPreload.expectsClientPort(args, environment)).isEqualTo(expected);
  }
}
