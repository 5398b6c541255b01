package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --http} names a server that is not a node, or one that fails during a download. */
final class ForeignServerTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "404|application/json|{\"status\":404,\"error\":\"Not Found\",\"path\":\"/leases\"}",
        "401|application/json|{\"error\":\"Unauthorized\",\"message\":\"Log in\"}",
        "503|text/html|<h1>No backend</h1>",
        "302|text/plain|''",
        "200|text/html|<h1>Shop</h1>",
        "200|application/json|{\"status\":\"UP\"}",
        "200|application/json|[{\"id\":1}]",
        "200|application/json|null"
      })
  void everyCommandReportsTheHttpStatusOfAServerThatIsNotANode(int status, String type, String body)
      throws IOException {
    try (FakeServer server = new FakeServer(respond(status, type, body, 0))) {
      String file = directory.resolve("backup.zip").toString();
      for (List<String> command :
          List.of(
              List.of("status"),
              List.of("leases"),
              List.of("get", "x"),
              List.of("watch"),
              List.of("revoke", "x"),
              List.of("members"),
              List.of("transfer"),
              List.of("snapshot"),
              List.of("snapshot", "save", file))) {
        Run run =
            Run.of(
                Stream.concat(command.stream(), Stream.of("--http=" + server.address()))
                    .toArray(String[]::new));

        assertThat(run.code()).as("%s", command).isEqualTo(1);
        assertThat(run.err())
            .hasLineCount(1)
            .contains("HTTP status " + status, "not a Leasehold node", "--connect");
      }
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void interruptedDownloadLeavesNoFile() throws IOException {
    try (FakeServer server = new FakeServer(respond(200, "application/zip", "PK", 100))) {
      Path file = directory.resolve("backup.zip");

      Run run = Run.of("snapshot", "save", file.toString(), "--http=" + server.address());

      assertThat(run.err()).contains("was closed");
      await().until(() -> Files.notExists(file));
    }
  }

  private static HttpHandler respond(int status, String type, String body, int missingBytes) {
    return exchange -> {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", type);
      exchange.sendResponseHeaders(status, bytes.length + missingBytes);
      exchange.getResponseBody().write(bytes);
      exchange.getResponseBody().flush();
      exchange.getResponseBody().close();
    };
  }
}
