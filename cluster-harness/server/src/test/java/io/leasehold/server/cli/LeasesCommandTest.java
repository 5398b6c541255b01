package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.blocking.Stages;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.HolderView;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeasesCommandTest {

  private static final Duration TTL = Duration.ofSeconds(3);

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @Test
  void leasesArePrintedAsATable() {
    NodeClient.await(nodes.client("n1").acquire("printer", "a", TTL, Duration.ZERO));
    NodeClient.await(nodes.client("n2").acquire("größe", "owner-b", TTL, Duration.ZERO));

    Run run = Run.of("leases", http);

    assertThat(run.code()).isZero();
    assertThat(run.out())
        .isEqualTo(
            """
            LEASE    OWNER    NODE  TOKEN  TTL  REMAINING  WAITERS
            größe    owner-b  n2    2      3s   3s         0
            printer  a        n1    1      3s   3s         0
            """);
  }

  @Test
  void bidiControlsAndLineBreaksInNamesAndOwnersAreEscaped() {
    NodeClient.await(nodes.client("n1").acquire("p\u202er\u2028", "\u2066a", TTL, Duration.ZERO));

    assertThat(Run.of("leases", http).out())
        .isEqualTo(
            """
            LEASE           OWNER    NODE  TOKEN  TTL  REMAINING  WAITERS
            p\\u202er\\u2028  \\u2066a  n1    1      3s   3s         0
            """);
  }

  @Test
  void wideCharactersTakeTwoColumns() {
    NodeClient.await(nodes.client("n1").acquire("印刷机", "か", TTL, Duration.ZERO));
    NodeClient.await(nodes.client("n1").acquire("e\u0301", "\uff76", TTL, Duration.ZERO));

    assertThat(Run.of("leases", http).out())
        .isEqualTo(
            """
            LEASE   OWNER  NODE  TOKEN  TTL  REMAINING  WAITERS
            e\u0301       \uff76      n1    2      3s   3s         0
            印刷机  か     n1    1      3s   3s         0
            """);
  }

  @Test
  void jsonFlagPrintsOneObjectPerLease() {
    NodeClient.await(nodes.client("n1").acquire("printer", "a", TTL, Duration.ZERO));

    Run run = Run.of("leases", http, "--json");

    assertThat(run.out())
        .startsWith("{\"name\":\"printer\",\"holder\":{\"owner\":\"a\",\"node\":\"n1\"}")
        .endsWith("}\n");
  }

  @Test
  void textRoundsDurationsAndJsonDoesNot() {
    LeaseRow lease =
        new LeaseRow(
            "job", new HolderView("a", "n1"), 1L, 1_799_991L, 1_797_100L, 0, false, null, null);

    assertThat(LeaseTable.of(List.of(lease), new Colors(false))).contains(" 30m  29m57s ");
    assertThat(Wire.text(lease)).contains("\"ttlMillis\":1799991,\"remainingMillis\":1797100");
  }

  @Test
  void getShowsOneLeaseAndExits1IfItIsFree() {
    NodeClient.await(nodes.client("n1").acquire("printer", "a", TTL, Duration.ZERO));

    assertThat(Run.of("get", "printer", http)).isEqualTo(Run.of("leases", http));
    assertThat(Run.of("get", "scanner", http)).isEqualTo(new Run(1, "\"scanner\" is free.\n", ""));
    assertThat(Run.of("get", "scanner", http, "--json").out())
        .startsWith("{\"name\":\"scanner\",\"holder\":null,");
  }

  @Test
  void getShowsTheWholeCheckpointOfAHeldOrFreeLeaseAsText() {
    Lease lease = nodes.cluster.node("app").lease(LeaseSettings.of("feed", "a", TTL));
    Stages.join(lease.acquire());
    String tail = "x".repeat(900);
    lease.checkpoint(1).save("\"\n\u001b\u202e@|red x|@" + tail);
    String line = "Checkpoint of token 1: \"\\\"\\n\\u001B\\u202e@|red x|@" + tail + "\"\n";

    assertThat(Run.of("get", "feed", http))
        .isEqualTo(new Run(0, Run.of("leases", http).out() + line, ""));
    Stages.join(lease.release());
    assertThat(Run.of("get", "feed", http)).isEqualTo(new Run(1, "\"feed\" is free.\n" + line, ""));
    assertThat(Run.of("get", "feed", http, "--json").out())
        .contains(",\"checkpoint\":{\"text\":\"")
        .endsWith("\",\"fencingToken\":1,\"restored\":false}}\n");
    assertThat(nodes.send("n1", "GET", "/leases/feed", "").body()).doesNotContain("checkpoint");
    assertThat(List.of("checkpoint=yes", "checkpoint=true&owner=a"))
        .allMatch(
            query -> nodes.send("n1", "GET", "/leases/feed?" + query, "").statusCode() == 400);
  }

  @Test
  void getMarksARestoredCheckpoint() throws IOException {
    String row =
        """
        {"name":"feed","checkpoint":{"text":"7","fencingToken":3,"restored":true}}\
        """;
    try (FakeServer node = new FakeServer(exchange -> respond(exchange, 200, row))) {
      assertThat(Run.of("get", "feed", "--http=" + node.address()).out())
          .endsWith("Checkpoint of token 3 (restored; later saves may be lost): \"7\"\n");
    }
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void emptyListPrintsANoticeAsTextAndNothingAsJson() {
    assertThat(Run.of("leases", http).out()).isEqualTo("No lease is held.\n");
    assertThat(Run.of("leases", http, "--json").out()).isEmpty();
  }

  @Test
  void onlyTextOnATerminalIsColoured() {
    NodeClient.await(nodes.client("n1").acquire("@|red x|@", "a", TTL, Duration.ZERO));

    assertThat(Run.of("leases", http).out()).doesNotContain("\u001b");
    assertThat(Run.onTerminal("leases", http).out()).contains("\u001b[36m@|red x|@\u001b[0m  a ");
    assertThat(Run.onTerminal("leases", http, "--json").out()).doesNotContain("\u001b");
  }
}
