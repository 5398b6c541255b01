package io.leasehold.harness.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadBudgetsTest {

  private static final String TOKEN = "the-administrators-token";

  @AutoClose
  private final BusyNode node = new BusyNode(HttpAccess.of(HttpNodes.ANY_PORT, Optional.of(TOKEN)));

  /** The number of copies fills the read's budget. */
  @ParameterizedTest
  @CsvSource({
    "16, GET /status?tolerance=true, failureTolerance, POST /transfer, {'to':'n2'}",
    "1, GET /digest, digestAt, POST /snapshot, ''",
    "256, GET /leases/other, find, DELETE /leases/job, ''"
  })
  void readsWithoutATokenDoNotUseUpTheBudgetOfAChange(
      int copies, String read, String method, String change, String body) throws IOException {
    var unused = node.occupy(copies, "", read, method);

    assertThat(node.connect(TOKEN).call(change, body)).startsWith("HTTP/1.1 200");
  }
}
