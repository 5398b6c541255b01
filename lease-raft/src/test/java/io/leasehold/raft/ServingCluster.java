package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.testing.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Three real members with client ports, in this JVM. */
final class ServingCluster implements AutoCloseable {

  static final String NAME = "shop";
  static final Duration LIMIT = Waits.LIMIT;

  private final Path directory;
  private final UnaryOperator<MemberConfig> settings;
  private final List<Member> members = new ArrayList<>(FreeMembers.three());
  private final Map<String, Integer> clientPorts = new TreeMap<>();
  private final Map<String, RaftLeases> running = new TreeMap<>();

  ServingCluster(Path directory, UnaryOperator<MemberConfig> settings) {
    this.directory = directory;
    this.settings = settings;
    members.forEach(member -> start(member.id()));
    leader();
  }

  void start(String id) {
    int port = clientPorts.computeIfAbsent(id, _ -> FreeMembers.named(id).port());
    MemberConfig config =
        MemberConfig.of(NAME, id, members, directory.resolve(id))
            .withCloseTimeout(Duration.ZERO)
            .withClientPort(port);
    running.put(id, RaftLeases.start(settings.apply(config)));
  }

  void stop(String id) {
    running.remove(id).close();
  }

  void add(String id) {
    Member member = FreeMembers.named(id);
    members.add(member);
    start(id);
    member(leader()).admin().addMember(member).toCompletableFuture().join();
    // Wait for the new member, because the majority that commits the change need not include it.
    awaitUntil(() -> member(id).health().toCompletableFuture().join().serves());
  }

  RaftLeases member(String id) {
    return running.get(id);
  }

  String leader() {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(LIMIT)
        .until(() -> withRole(StoreStatus.Role.LEADER), Optional::isPresent)
        .orElseThrow();
  }

  String follower() {
    leader();
    return withRole(StoreStatus.Role.FOLLOWER).orElseThrow();
  }

  private Optional<String> withRole(StoreStatus.Role role) {
    return running.keySet().stream().filter(id -> member(id).status().role() == role).findFirst();
  }

  Collection<Integer> clientPorts() {
    return clientPorts.values();
  }

  String seed(String id) {
    return "127.0.0.1:" + clientPorts.get(id);
  }

  @Override
  public void close() {
    running.values().forEach(RaftLeases::close);
  }
}
