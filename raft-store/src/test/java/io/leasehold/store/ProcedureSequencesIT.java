package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertHeld;
import static io.leasehold.store.StoreAssertions.awaitWaiting;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences of operational procedures, with a lease held throughout. */
@Execution(ExecutionMode.CONCURRENT)
final class ProcedureSequencesIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir Path root;

  private final List<Member> three = FreeMembers.three();
  private final Map<String, StoreNode> nodes = new HashMap<>();
  private final Client client = new Client(1);

  @AfterEach
  void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  @Test
  void wipedFirstMemberOfAGrownClusterWaitsToBeReplaced() throws Exception {
    List<Member> alone = three.subList(0, 1);
    try (RecordedLog log = RecordedLog.of(Membership.class.getPackageName())) {
      acquire(start("n1", alone));
      add("n2", three, "n1");
      add("n3", three, "n1");
      assertThat(log.warningsWith("node n1: its member list omits the voters [n2, n3]"))
          .isNotEmpty();
    }

    wipe("n1");
    awaitWaiting(start("n1", alone), "members add n1");

    get(nodes.get("n2").addMember(three.getFirst()), LIMIT);
    stop("n3");
    assertServes("n1");
  }

  @Test
  void clusterFormedWhileTheOldOneWasUnreachableWarns() throws Exception {
    startCluster(three);
    stopAll();
    wipe("n1");
    StoreNode second = start("n1", three.subList(0, 1));

    start("n2", three);

    awaitAsserted(() ->
        assertThat(second.status().warning())
            .get()
            .asString()
            .contains("n2 calls this node as a member of another cluster"));

    Files.delete(root.resolve("n1/table/CURRENT")); // Neither warning may hide the other.

    awaitAsserted(() ->
        assertThat(second.status().warning().orElse(""))
            .contains("a member of another cluster", "needs for a restart"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void directoryCopiedBeforeTheBootstrapIsTreatedAsEmpty(boolean bootstrap) throws Exception {
    start("n1", three);
    stop("n1");
    Path copy = new FileTree(root.resolve("n1")).copyTo(root.resolve("copy")).root();
    startCluster(three);
    stopAll();

    start("n3", three);
    nodes.put(
        "n1", StoreNode.start(StoreConfig.of("test", "n1", three, copy).withBootstrap(bootstrap)));

    awaitWaiting(nodes.get("n1"), "members add n1");
  }

  @Test
  void membersThatCrashedBeforeEnteringTheNewClusterCompleteTheBootstrap() throws Exception {
    // The long timeout prevents an election, so no member has voted yet.
    for (Member member : three) {
      StoreConfig config = StoreConfig.of("test", member.id(), three, root.resolve(member.id()));
      nodes.put(
          member.id(),
          StoreNode.start(
              config.withElectionTimeout(Duration.ofMinutes(1), Duration.ofMinutes(1))));
    }
    awaitUntil(() -> nodes.values().stream().allMatch(node -> node.status().waitsFor().isEmpty()));
    stopAll();
    for (String id : List.of("n1", "n2")) {
      edit(
          id,
          line ->
              line.replaceFirst("^(group|peers)=.*", "$1=").replace("joined=true", "joined=false"));
    }

    startCluster(three);
  }

  @Test
  void memberThatIsReplacedAfterAMoveServes() throws Exception {
    startCluster(three);
    List<Member> moved = moveAll();

    wipe("n3");
    add("n3", moved, "n1");

    stop("n1");
    assertServes("n3");
  }

  /**
   * Release 3 saves outdated addresses on a member that is replaced after the cluster has moved.
   */
  @Test
  void memberThatSavedOutdatedAddressesRepairsThem() throws Exception {
    startCluster(three);
    List<Member> moved = moveAll();
    stop("n3");
    edit(
        "n3",
        line ->
            line.startsWith("peers=")
                ? line.replace(moved.get(0).address(), three.get(0).address())
                    .replace(moved.get(1).address(), three.get(1).address())
                : line);

    StoreNode repaired = start("n3", moved);

    awaitUntil(() -> repaired.status().members().equals(moved));
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> get(repaired.transferLeadership("n3"), LIMIT));
    assertServes("n3");
    stopAll();
    assertThat(start("n3", moved).status().members()).isEqualTo(moved);
  }

  @Test
  void memberWhoseListOmitsAMovedMemberFindsIt() throws Exception {
    acquire(start("n1", three.subList(0, 1)));
    add("n2", three.subList(0, 2), "n1");
    List<Member> moved = List.of(three.getFirst(), FreeMembers.named("n2"));

    stop("n2");
    start("n2", moved);

    awaitUntil(() -> nodes.get("n1").status().members().equals(moved));
    assertServes("n1");
  }

  @Test
  void memberThatAddsItselfAgainSucceedsOnlyWhileItServesRequests() throws Exception {
    startCluster(three);
    get(nodes.get("n1").addMember(three.getFirst()), LIMIT);
    stop("n2");
    stop("n3");

    assertThatThrownBy(() -> get(nodes.get("n1").addMember(three.getFirst()), LIMIT))
        .hasMessageContaining("n1 is a member, but does not serve");
  }

  private StoreNode start(String id, List<Member> list) {
    StoreNode node =
        StoreNode.start(StoreConfig.of("test", id, list, root.resolve(id)).withReadTimeout(LIMIT));
    nodes.put(id, node);
    return node;
  }

  private void startCluster(List<Member> list) throws Exception {
    list.forEach(member -> start(member.id(), list));
    acquire(nodes.get("n1"));
    for (Member member : list) {
      assertServes(member.id());
    }
  }

  private List<Member> moveAll() throws Exception {
    stopAll();
    List<Member> moved = FreeMembers.three();
    moved.forEach(member -> start(member.id(), moved));
    assertServes("n3");
    return moved;
  }

  private void add(String id, List<Member> list, String through) throws Exception {
    start(id, list);
    Member member = list.stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
    get(nodes.get(through).addMember(member), LIMIT);
  }

  private void stop(String id) {
    Optional.ofNullable(nodes.remove(id)).ifPresent(StoreNode::close);
  }

  private void wipe(String id) throws IOException {
    stop(id);
    StoreCluster.delete(root.resolve(id));
  }

  private void edit(String id, UnaryOperator<String> lines) throws IOException {
    Path identity = root.resolve(id).resolve("node.properties");
    Files.write(identity, Files.readAllLines(identity).stream().map(lines).toList());
  }

  private void acquire(StoreNode node) {
    client.hold(node, "held", TTL);
  }

  private void assertServes(String id) throws Exception {
    StoreNode node = nodes.get(id);
    assertHeld(node, client.call(node).index());
  }
}
