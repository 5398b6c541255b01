package io.leasehold.harness.chaos;

import static io.leasehold.harness.TestPrograms.testClass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.Program;
import io.leasehold.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A second process with the id n2 runs in a spare pod, and resolves n2's name to itself. The
 * members are listed by name, and their DNS is always right. All tests share one cluster.
 */
final class DuplicateMembersIT {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final List<Member> MEMBERS =
      IDS.stream().map(id -> new Member(id, Pods.host(id), 7_100)).toList();
  private static final String SPARE = "spare";
  private static final String WARNING = "calls from two addresses";

  /** Guards only against a hang. */
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Suffices for a member to notice a silent peer, find another address and hold an election. */
  private static final Duration OBSERVATION = Duration.ofSeconds(12);

  @TempDir private static Path directory;

  private static final Map<String, Worker> running = new HashMap<>();
  private static Namespaces namespaces;
  private static Pods pods;
  private static int leases;

  @BeforeAll
  static void startClusterAndCopyN2() throws IOException {
    namespaces = PodsIT.namespacesOrSkip("n1", "n2", "n3", SPARE);
    try {
      namespaces.iptables(SPARE, "-L");
    } catch (IOException e) {
      abort("needs iptables: " + e.getMessage());
    }
    pods = new Pods(namespaces, directory, Duration.ZERO);
    pods.impersonate(SPARE, "n2");
    for (String id : IDS) {
      start(id);
    }
    awaitGrant("n2");
    running.get("n2").signal("STOP");
    copy("n2", "copy");
    running.get("n2").signal("CONT");
  }

  /** Makes the copy older than n2's responses to the others, which a tolerance check requests. */
  @BeforeEach
  void awaitWorkingCluster() {
    for (String id : IDS) {
      awaitGrant(id);
    }
    for (String id : IDS) {
      eventually(() -> assertThat(ask(id, "tolerance")).isEqualTo("1"));
    }
  }

  @AfterEach
  void healAndRestart() throws IOException {
    for (String pod : namespaces.nodes()) {
      namespaces.iptables(pod, "-F");
    }
    if (!running.get("n2").isAlive()) {
      start("n2");
    }
  }

  @AfterAll
  static void stopCluster() {
    running.keySet().forEach(DuplicateMembersIT::kill);
    if (namespaces != null) {
      namespaces.close();
    }
  }

  @Test
  void cloneThatStartsBeforeAPartitionGivesTheMinorityNoQuorum() throws IOException {
    try (Duplicate clone = startClone()) {
      partitionN3AndTheSpare();

      assertOnlyTheMajorityGrants(clone);
    }
  }

  @Test
  void cloneThatStartsDuringAPartitionGivesTheMinorityNoQuorum() throws IOException {
    partitionN3AndTheSpare();

    try (Duplicate clone = startClone()) {
      assertOnlyTheMajorityGrants(clone);
    }
  }

  @Test
  void membersWarnOfACloneAndDoNotReplicateToIt() throws IOException {
    try (Duplicate clone = startClone()) {
      for (String id : List.of("n1", "n3")) {
        eventually(() -> assertThat(ask(id, "health")).contains("n2", WARNING));
        eventually(() -> assertThat(log(id)).content().contains(WARNING));
      }
      assertThat(clone.hasKnownLeader()).as("the clone knew a leader").isFalse();
    }
  }

  @Test
  void memberServesAfterARestartAndIsNotReplacedByAStray() throws IOException {
    Shell.run("rm", "-rf", directory.resolve(SPARE));
    try (Duplicate stray = startDuplicate(SPARE)) {
      kill("n2");
      awaitGrant("n1");
      throughout(
          OBSERVATION.plus(PodMemberMain.AUTO_REPLACE_AFTER),
          () -> assertThat(stray.hasKnownLeader()).as("the stray knew a leader").isFalse());

      start("n2");

      awaitGrant("n2");
      eventually(() -> assertThat(ask("n2", "transfer")).isEqualTo("true"));
      assertThat(stray.hasKnownLeader()).as("the stray knew a leader").isFalse();
    }
  }

  /** Shows that the other tests, and rule S26, would notice a duplicate that takes part. */
  @Test
  void duplicateReportsALeaderWhenItRunsInTheMembersPlace() throws IOException {
    kill("n2");

    try (Duplicate original = startDuplicate("n2")) {
      await().atMost(LIMIT).until(original::hasKnownLeader);
    }
  }

  private static void assertOnlyTheMajorityGrants(Duplicate clone) {
    String held = awaitGrant("n1");
    throughout(
        OBSERVATION,
        () -> {
          assertThat(acquire("n3", held)).as("n3's acquire of n1's lease").isNotEqualTo("true");
          assertThat(clone.hasKnownLeader()).as("the clone knew a leader").isFalse();
        });
  }

  /** Acquires a new lease through a member, and returns its name. */
  private static String awaitGrant(String id) {
    String name = "lease" + ++leases;
    eventually(() -> assertThat(acquire(id, name)).as("%s's acquire", id).isEqualTo("true"));
    return name;
  }

  private static String acquire(String id, String name) throws IOException {
    return running.get(id).ask("acquire", name, LIMIT);
  }

  private static String ask(String id, String request) throws IOException {
    return running.get(id).ask(request, LIMIT);
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(LIMIT).pollInSameThread().untilAsserted(assertion);
  }

  /** Fails at the first violation, whereas Awaitility's {@code during} would start over. */
  private static void throughout(Duration period, ThrowingRunnable assertion) {
    long end = System.nanoTime() + period.toNanos();
    await()
        .forever()
        .pollInSameThread()
        .failFast(assertion)
        .until(() -> System.nanoTime() - end > 0);
  }

  private static void partitionN3AndTheSpare() throws IOException {
    for (String minority : List.of("n3", SPARE)) {
      for (String majority : List.of("n1", "n2")) {
        namespaces.iptables(minority, "-A INPUT -j DROP -s " + namespaces.address(majority));
        namespaces.iptables(majority, "-A INPUT -j DROP -s " + namespaces.address(minority));
      }
    }
  }

  private static void start(String id) throws IOException {
    Program member =
        testClass(PodMemberMain.class, id, Member.textOf(MEMBERS), directory.resolve(id))
            .options(
                NodePlan.SMALL_JVM,
                "-Dlogback.configurationFile=io/leasehold/harness/chaos/node-logback.xml")
            .under(pods.prefix(id));
    running.put(id, Worker.start(member, log(id), System::nanoTime));
  }

  private static void kill(String id) {
    running.get(id).kill();
    assertThat(running.get(id).endsWithin(LIMIT)).as("the exit of %s", id).isTrue();
  }

  private static Duplicate startClone() throws IOException {
    copy("copy", SPARE);
    return startDuplicate(SPARE);
  }

  /** Starts a process with n2's id in a pod, on that pod's data directory. */
  private static Duplicate startDuplicate(String pod) throws IOException {
    Duplicate duplicate =
        Duplicate.start(
            pods.prefix(pod), "n2", MEMBERS, directory.resolve(pod), Optional.empty(), log(pod));
    try {
      await().atMost(LIMIT).until(duplicate::hasStarted);
    } catch (RuntimeException e) {
      duplicate.close();
      throw e;
    }
    return duplicate;
  }

  private static void copy(String from, String to) throws IOException {
    Shell.run("rm", "-rf", directory.resolve(to));
    Shell.run("cp", "-a", directory.resolve(from), directory.resolve(to));
  }

  private static Path log(String pod) {
    return directory.resolve(pod + ".log");
  }
}
