package io.leasehold.harness.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.harness.HostPort;
import io.leasehold.harness.client.NodeClient;
import io.leasehold.raft.MemberConfig;
import io.leasehold.store.Member;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An HTTP caller keeps its hold across an upgrade. The fixture has the data directory of a server
 * of release 4 (60ee112), and that server's response to an acquire with a TTL of 12 hours.
 */
final class ReleasedHoldIT {

  private static final String LEASE = "/leases/jobs%2Fgr%C3%BC%C3%9Fe/";
  private static final HttpClient HTTP = NodeClient.newHttp();
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path root;

  @Test
  void holdOfRelease4ExcludesOthersAndIsRenewedAndReleased() throws Exception {
    unpack("hold-60ee112.zip");
    JsonNode grant = JSON.readTree(root.resolve("grant.json").toFile());
    String hold = "{\"holdId\":%s}".formatted(grant.get("holdId"));
    String other = "{\"owner\":\"b\",\"ttl\":\"1m\"}";
    HostPort anyPort = new HostPort(HostPort.LOOPBACK, 0);
    Member n1 = new Member("n1", HostPort.LOOPBACK, FreePorts.next());
    MemberConfig config = MemberConfig.of("fixture", "n1", List.of(n1), root.resolve("store"));

    try (var node = ServerNode.start(NodeSettings.member(config, anyPort, Optional.empty()))) {
      await().atMost(Duration.ofMinutes(1)).until(NodeClient.of(node.http())::isHealthy);

      assertThat(post(node, "acquire", other).at("/holder/owner").asText()).isEqualTo("a");
      JsonNode renewal = post(node, "renew", hold);
      assertThat(renewal.path("fencingToken")).isEqualTo(grant.get("fencingToken"));
      assertThat(renewal.path("validMillis").asLong())
          .isEqualTo(grant.get("ttlMillis").asLong() * 4 / 5);
      assertThat(post(node, "release", hold).path("released").asBoolean()).isTrue();
      assertThat(post(node, "acquire", other).path("fencingToken").asLong())
          .isGreaterThan(grant.get("fencingToken").asLong());
    }
  }

  private static JsonNode post(ServerNode node, String action, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(node.http().uri().resolve(LEASE + action))
            .POST(BodyPublishers.ofString(body))
            .build();
    return JSON.readTree(HTTP.send(request, BodyHandlers.ofString()).body());
  }

  private void unpack(String name) throws IOException {
    try (var zip = new ZipInputStream(getClass().getResourceAsStream(name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(root.resolve(entry.getName()));
        } else {
          Files.copy(zip, root.resolve(entry.getName()));
        }
      }
    }
  }
}
