package io.leasehold.harness.chaos;

import io.leasehold.store.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Tracks a wiped member until it has been added again. Confined to the run's thread. */
final class Rejoin {

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(3);
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(2);

  private final ChaosNode node;
  private final RunEnvironment env;
  private boolean pending;
  private long requestedAt;

  Rejoin(ChaosNode node, RunEnvironment env) {
    this.node = node;
    this.env = env;
  }

  /** Deletes the data directory of the stopped member. */
  void begin() throws IOException {
    Shell.run("rm", "-rf", node.disk().state().toString());
    pending = true;
  }

  boolean isPending() {
    return pending;
  }

  /** Asks a wiped member for its state, and returns whether it belongs to the cluster. */
  boolean pollMembership() {
    if (pending && node.status().contains("member") && isAdditionCommitted()) {
      pending = false;
      env.log().say("%s is a member again", node.id());
    }
    return !pending;
  }

  /**
   * Returns whether the member's addition is committed. Before that, wiping another member would
   * destroy the majority of the old configuration.
   */
  private boolean isAdditionCommitted() {
    try {
      return Boolean.parseBoolean(node.ask("committed", RESPONSE_LIMIT));
    } catch (IOException _) {
      return false;
    }
  }

  /** Asks a ready member to add the wiped one, unless a request was sent recently. */
  void requestIfDue(List<ChaosNode> members) throws IOException {
    long now = env.log().now();
    if (!pending || !node.isRunning() || now - requestedAt < RETRY_PAUSE.toNanos()) {
      return;
    }
    requestedAt = now;
    for (ChaosNode other : members) {
      if (other.isReady()) {
        Member added =
            env.network().members(other.id()).stream()
                .filter(member -> member.id().equals(node.id()))
                .findFirst()
                .orElseThrow();
        other.send("add " + added.text());
        return;
      }
    }
  }
}
