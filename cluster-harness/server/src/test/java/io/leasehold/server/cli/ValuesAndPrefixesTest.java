package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.http.HttpNodes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Values and prefixes from an HTTP request to the terminal. */
final class ValuesAndPrefixesTest {

  private static final String JSON_VALUE = "\"é\\n\\ndata: \\u001B[2J\\u009b\"";
  private static final String SHOWN = "é\\u000a\\u000adata: \\u001b[2J\\u009b";

  @AutoClose private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  private String acquire(String name, String value) {
    return nodes
        .send(
            "n1",
            "POST",
            "/leases/" + name + "/acquire",
            "{\"owner\":\"a\",\"ttl\":\"3s\",\"renewal\":\"node\",\"value\":" + value + "}")
        .body();
  }

  @Test
  void listingShowsTheValuesUnderAPrefix() {
    acquire("a%26b%2F1", JSON_VALUE);
    acquire("ab", "null");

    assertThat(Run.of("leases", http, "--prefix=a&b/").out())
        .hasLineCount(2)
        .contains("VALUE\n")
        .endsWith(SHOWN + "\n");
    assertThat(Run.of("leases", http, "--json").out())
        .hasLineCount(2)
        .contains("\"value\":" + JSON_VALUE + "}\n")
        .endsWith("\"waiters\":0}\n");
  }

  @Test
  void watchShowsTheValuesUnderAPrefix() {
    acquire("in-1", "\"first\"");
    acquire("other", "\"\"");
    try (Watching watch = new Watching(http, "--prefix=in-")) {
      watch.awaitOutput("is held by a on n1, token 1, value \"first\"");
      nodes.send("n1", "DELETE", "/leases/other", "");
      acquire("in-2", JSON_VALUE);

      watch.awaitOutput("token 3, value \"" + SHOWN + "\"\n");
      assertThat(watch.out()).hasLineCount(3);
    }
  }

  @Test
  void invalidInputNamesTheField() {
    assertThat(acquire("x", '"' + "v".repeat(1_025) + '"')).contains("\"field\":\"value\"", "1024");
    assertThat(acquire("x", "7")).contains("value must be a string");
    assertThat(nodes.send("n1", "GET", "/events?prefix=%0A", "").body())
        .contains("\"field\":\"prefix\"");
    assertThat(Run.of("leases", http, "--prefix=" + "p".repeat(513)).err())
        .contains("--prefix must have at most 512 bytes");
    assertThat(Run.of("watch", http, "--prefix=p", "name").err()).contains("exclude each other");
  }
}
