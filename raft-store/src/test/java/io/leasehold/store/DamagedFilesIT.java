package io.leasehold.store;

import static io.leasehold.store.StoppedCluster.TTL;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages each file of a data directory in turn. The member must serve the same leases and a
 * greater token, either immediately or after the remedy that docs/troubleshooting.md gives for its
 * message.
 *
 * <p>Regular expressions select cases, as in {@code -Dmembers=1 -Ddamage='EMPTY|FLIPPED'
 * -Dfiles='table/.*'}. {@code -Dflip.percent=10,70} flips other bits.
 */
@Execution(ExecutionMode.CONCURRENT)
final class DamagedFilesIT {

  private static final String REBUILD = "rebuilding-the-table";
  private static final String REPLACE = "a-lost-disk";
  private static final String RECOVER = "recovering-from-a-lost-majority";
  private static final String RESTORE = "restore";

  /** Most of a small table file is metadata, so the default is early. */
  private static final List<String> FLIP_PERCENTS =
      List.of(System.getProperty("flip.percent", "25").split(",", -1));

  @TempDir Path root;
  private TroubleshootingPage page;
  private StoppedCluster original;

  static Stream<Arguments> cases() {
    return Stream.of(3, 1)
        .filter(size -> isSelected("members", size))
        .flatMap(size ->
            Stream.of(FileDamage.values())
                .filter(damage -> isSelected("damage", damage))
                .map(damage -> Arguments.of(size, damage)));
  }

  private static boolean isSelected(String property, Object value) {
    return value.toString().matches(System.getProperty(property, ".*"));
  }

  @ParameterizedTest(name = "one member of {0}, {1}")
  @MethodSource("cases")
  void memberServesTheSameLeasesOrTheManualsRemedyWorks(int size, FileDamage damage)
      throws Exception {
    page = TroubleshootingPage.read();
    original = StoppedCluster.create(root.resolve("original"), size);
    List<Executable> checks = new ArrayList<>();
    Set<Object> inodes = new HashSet<>();
    for (Path file : original.files()) {
      Path path = original.root().resolve("n1").resolve(file);
      // Changing an empty file, or a second link to the same file, would be no new case.
      if (isSelected("files", file)
          && (damage == FileDamage.MISSING
              || (Files.size(path) > 0 && inodes.add(Files.getAttribute(path, "unix:ino"))))) {
        for (String percent : FLIP_PERCENTS) {
          Path copy = root.resolve("copy-" + checks.size());
          checks.add(() -> check(copy, file, damage, Integer.parseInt(percent)));
        }
      }
    }
    assertThat(checks).isNotEmpty();
    assertAll(checks);
  }

  private void check(Path copy, Path file, FileDamage damage, int percent) {
    String story = "one member of %s, %s %s".formatted(original.members().size(), damage, file);
    story += damage == FileDamage.FLIPPED ? " at " + percent + " %" : "";
    try (StoreCluster cluster = original.copyTo(copy)) {
      damage.apply(cluster.folder("n1").resolve(file), percent);
      original.members().stream().skip(1).forEach(other -> cluster.start(other.id()));
      Optional<String> message = startAndUse(cluster);
      if (message.isPresent()) {
        story += ": " + message.get();
        String procedure =
            procedureFor(message.get())
                .orElseThrow(() -> new AssertionError("no row has a remedy"));
        story += " -> " + procedure;
        follow(procedure, message.get(), cluster, copy.resolve("new"));
      } else {
        assertSameLeasesAndGreaterToken(cluster.node("n1"));
      }
      System.out.println(story);
    } catch (Exception | AssertionError e) {
      throw new AssertionError(story + ": " + e, e);
    }
  }

  /** Returns n1's message; empty if it serves and can read its whole table. */
  private Optional<String> startAndUse(StoreCluster cluster) {
    StoreNode node;
    try {
      node = cluster.start("n1");
    } catch (StoreStartException e) {
      return Optional.of(e.getMessage());
    }
    return messageOf(
        soon().until(node::status, status -> messageOf(status).isPresent() || savesBackup(node)));
  }

  /** Ignores passing states, such as a slow disk or the wait for a leader. */
  private Optional<String> messageOf(StoreStatus status) {
    return status
        .failure()
        .or(() ->
            Stream.of(status.waitsFor(), status.warning())
                .flatMap(Optional::stream)
                .filter(text -> procedureFor(text).isPresent())
                .findFirst());
  }

  /** A backup reads every block, and so meets damage that a start does not. */
  private boolean savesBackup(StoreNode node) {
    try {
      Optional<BatchReply> reply =
          node.status().leader().flatMap(_ -> StoreCluster.attempt(node, new Client(3).batch(), 0));
      if (reply.isPresent()) {
        get(node.readAt(reply.get().index()), LIMIT);
        get(node.backupConfirmed(root.resolve(UUID.randomUUID() + ".zip")), LIMIT);
      }
      return reply.isPresent();
    } catch (ExecutionException | TimeoutException _) {
      return false;
    }
  }

  /** Returns the first procedure in the message's row that suits the cluster's size. */
  private Optional<String> procedureFor(String message) {
    Set<String> suitable =
        original.members().size() > 1
            ? Set.of(REBUILD, REPLACE)
            : Set.of(REBUILD, RECOVER, RESTORE);
    return page.find(message)
        .flatMap(row -> row.procedures().stream().filter(suitable::contains).findFirst());
  }

  private void follow(String procedure, String message, StoreCluster cluster, Path newRoot)
      throws Exception {
    cluster.stop("n1");
    Path damaged = cluster.folder("n1");
    try (StoreCluster next = StoppedCluster.stopped("next", newRoot, original.members())) {
      switch (procedure) {
        case REBUILD -> Files.move(damaged.resolve("table"), damaged.resolve("table.damaged"));
        case REPLACE -> Files.move(damaged, damaged.resolveSibling("n1.damaged"));
        case RECOVER -> recover(damaged, next.config("n1"), message);
        default -> throw new AssertionError(procedure);
      }
      StoreNode node =
          procedure.equals(RECOVER)
              ? next.start("n1", StoreConfig::withEphemeralPort)
              : cluster.start("n1", own -> own.withBootstrap(false));
      if (procedure.equals(REPLACE)) {
        soon().until(() -> cluster.node("n2").failureTolerance() >= 0);
        // The manual says to repeat a change that fails, as one does during an election.
        soon()
            .ignoreExceptionsInstanceOf(ExecutionException.class)
            .untilAsserted(() -> get(cluster.node("n2").addMember(cluster.member("n1")), LIMIT));
      }
      soon().until(node::status, _ -> savesBackup(node));
      assertSameLeasesAndGreaterToken(node);
    }
  }

  /** A recovery may fail only if the member's message has said that a backup may be needed. */
  private void recover(Path damaged, StoreConfig next, String message) {
    try {
      WithoutWait.recover(damaged, next);
    } catch (StoreStartException e) {
      assertThat(message).as("before %s", e).contains("has no intact snapshot", "restore a backup");
      assertThat(procedureFor(e.getMessage())).hasValue(RESTORE);
      WithoutWait.restore(original.backup(), next);
    }
  }

  private void assertSameLeasesAndGreaterToken(StoreNode node) throws Exception {
    Client client = new Client(2);
    long index = client.open(node, TTL).index();
    assertThat(StoppedCluster.leasesAt(node, index)).isEqualTo(original.leases());
    assertThat(client.call(node, acquire("released", TTL, 1)).replies())
        .singleElement()
        .isInstanceOfSatisfying(
            Reply.Granted.class,
            granted -> assertThat(granted.token()).isGreaterThan(original.lastToken()));
    assertThat(messageOf(node.status())).isEmpty();
  }

  private static ConditionFactory soon() {
    return await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(25));
  }
}
