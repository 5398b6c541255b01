package io.leasehold.bench.clients.peers;

import io.leasehold.bench.clients.PeerAssignor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Runs Kafka's {@link CooperativeStickyAssignor} as a group leader does, without a broker. */
public final class KafkaAssignor implements PeerAssignor {

  private static final String TOPIC = "orders";

  @Override
  public String name() {
    return "Kafka's `CooperativeStickyAssignor`";
  }

  @Override
  public int moves(int partitions, List<List<String>> memberships) {
    Cluster topic = topic(partitions);
    Map<String, List<TopicPartition>> owned = new HashMap<>();
    Map<TopicPartition, String> lastOwners = new HashMap<>();
    int generation = 0;
    int moves = 0;
    for (List<String> members : memberships) {
      // Rebalance repeatedly, because a partition that one rebalance revokes is assigned only by
      // the next.
      do {
        owned = rebalance(topic, members, owned, generation++);
        for (var member : owned.entrySet()) {
          for (TopicPartition partition : member.getValue()) {
            String last = lastOwners.put(partition, member.getKey());
            moves += last == null || last.equals(member.getKey()) ? 0 : 1;
          }
        }
      } while (owned.values().stream().mapToInt(List::size).sum() < partitions);
    }
    return moves;
  }

  private static Map<String, List<TopicPartition>> rebalance(
      Cluster topic,
      List<String> members,
      Map<String, List<TopicPartition>> owned,
      int generation) {
    Map<String, Subscription> subscriptions = new HashMap<>();
    for (String member : members) {
      List<TopicPartition> own = owned.getOrDefault(member, List.of());
      subscriptions.put(
          member, new Subscription(List.of(TOPIC), null, own, generation, Optional.empty()));
    }
    Map<String, List<TopicPartition>> assigned = new HashMap<>();
    new CooperativeStickyAssignor()
        .assign(topic, new GroupSubscription(subscriptions))
        .groupAssignment()
        .forEach((member, assignment) -> assigned.put(member, assignment.partitions()));
    return assigned;
  }

  private static Cluster topic(int partitions) {
    Node[] none = {};
    List<PartitionInfo> infos =
        IntStream.range(0, partitions)
            .mapToObj(number -> new PartitionInfo(TOPIC, number, null, none, none))
            .toList();
    return new Cluster("bench", List.of(), infos, Set.of(), Set.of());
  }
}
