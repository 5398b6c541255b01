package io.leasehold.harness.chaos;

import io.leasehold.harness.check.history.Recipe;
import java.io.IOException;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;

/**
 * Tells whether the recipes and the HTTP holders have recovered from the last fault. The run
 * continues until they have, so that the checker can tell a slow host from a recipe that is stuck.
 */
final class RecipeRecovery {

  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(2);

  private final List<ChaosNode> nodes;

  private RecipeRecovery(List<ChaosNode> nodes) {
    this.nodes = nodes;
  }

  /** Starts tracking the recovery. Only grants from now on count towards it. */
  static RecipeRecovery begin(List<ChaosNode> nodes) throws IOException {
    for (ChaosNode node : nodes) {
      if (node.isReady()) {
        node.send("calm");
      }
    }
    return new RecipeRecovery(nodes);
  }

  /** Returns whether every node has had each kind of grant, and the partitions are balanced. */
  boolean isComplete() {
    IntSummaryStatistics loads = nodes.stream().mapToInt(RecipeRecovery::load).summaryStatistics();
    return loads.getMin() >= 0
        && loads.getSum() == Recipe.PARTITIONS
        && loads.getMax() - loads.getMin() <= 1;
  }

  private static int load(ChaosNode node) {
    try {
      return node.isReady() ? Integer.parseInt(node.ask("recipes", RESPONSE_LIMIT)) : -1;
    } catch (IOException _) {
      return -1;
    }
  }
}
