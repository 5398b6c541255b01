package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.BusyNode.Connection;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadBudgetsTest {

  private static final String TOKEN = "the-administrators-token";

  @AutoClose
  private final BusyNode node =
      new BusyNode(HttpAccess.of(HttpNodes.ANY_PORT, Optional.of(TOKEN)).withOpenReads());

  /** The number of copies fills the read's budget. */
  @ParameterizedTest
  @CsvSource({
    "16, GET /status?tolerance=true, failureTolerance, POST /transfer, {'to':'n2'}",
    "1, GET /digest, digestAt, POST /snapshot, ''",
    "256, GET /leases/other, find, DELETE /leases/job, ''"
  })
  void readsWithoutATokenDoNotUseUpTheBudgetOfAChange(
      int copies, String read, String method, String change, String body) throws IOException {
    var _ = node.occupy(copies, "", read, method);

    assertThat(node.connect(TOKEN).call(change, body)).startsWith("HTTP/1.1 200");
  }

  @ParameterizedTest
  @CsvSource({
    "16, GET /status?tolerance=true, failureTolerance",
    "1, GET /digest, digestAt",
    "256, GET /leases/other, find",
    "16, GET /leases?limit=960, listPrefix"
  })
  void readsWithoutATokenDoNotUseUpTheBudgetOfReadsWithOne(int copies, String read, String method)
      throws IOException {
    var _ = node.occupy(copies, "", read, method);

    assertThat(node.connect(TOKEN).call(read, "")).startsWith("HTTP/1.1 200");
  }

  @Test
  void readWithAWrongTokenCountsAsOneWithoutAToken() throws IOException {
    var _ = node.occupy(1, "a-wrong-token", "GET /digest", "digestAt");

    assertThat(node.connect(TOKEN).call("GET /digest", "")).startsWith("HTTP/1.1 200");
  }

  @Test
  void listingsOfAllLeasesShareOneBudget() throws IOException {
    var _ = node.occupy(2, "", "GET /leases", "list");

    assertThat(node.connect(TOKEN).call("GET /leases", "")).startsWith("HTTP/1.1 503");
  }

  @Test
  void callerWithATokenPassesCallersWithoutOneOnItsHost() throws IOException {
    List<String> started = new CopyOnWriteArrayList<>();
    node.beforeCall("find", () -> started.add("read"));
    node.beforeCall("failureTolerance", () -> started.add("check"));
    Connection reader = node.connect("");
    Connection administrator = node.connect(TOKEN);
    Runnable unblock = node.blockBehind("", "GET /unknown", "");
    reader.send("GET /leases/job", "");
    administrator.send("GET /status?tolerance=true", "");
    unblock.run();

    reader.response();
    administrator.response();
    assertThat(started).containsExactly("check", "read");
  }
}
