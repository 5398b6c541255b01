package io.leasehold.harness.demo;

import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Leases that nodes hold throughout a scene. Their tokens are recorded to detect a loss. */
final class HeldLeases {

  static final Duration TTL = Duration.ofSeconds(10);

  /** The number of leases per node. */
  static final int LEASES = 10;

  private final Stage stage;

  /** The fencing tokens by lease name. */
  private final Map<String, Long> tokens = new TreeMap<>();

  HeldLeases(Stage stage) {
    this.stage = stage;
  }

  private static List<String> leasesOf(String node) {
    List<String> leases = new ArrayList<>();
    for (int i = 0; i < LEASES; i++) {
      leases.add("held-by-" + node + "-" + i);
    }
    return leases;
  }

  void acquire(String node) {
    for (String lease : leasesOf(node)) {
      AcquireAnswer response = NodeClient.await(stage.acquire(node, lease, TTL, TTL));
      if (!response.acquired() || response.fencingToken() == null) {
        throw new SceneFailedException(node + " did not acquire lease " + lease);
      }
      tokens.put(lease, response.fencingToken());
    }
  }

  /** Checks that the nodes still hold all their leases, with the same tokens. */
  void checkHeld(List<String> nodes) {
    stage.check(
        nodes.stream().allMatch(this::holdsAll),
        "The %s leases of %s are still held, with the same tokens"
            .formatted(LEASES * nodes.size(), String.join(" and ", nodes)),
        "");
  }

  private boolean holdsAll(String node) {
    return leasesOf(node).stream()
        .allMatch(lease -> {
          var handle = NodeClient.await(stage.node(node).find(lease, Stage.owner(node)));
          return handle.alive() && Objects.equals(tokens.get(lease), handle.fencingToken());
        });
  }
}
