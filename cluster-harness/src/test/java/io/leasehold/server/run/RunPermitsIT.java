package io.leasehold.server.run;

import static io.leasehold.server.run.Runs.WAIT_LIMIT;
import static io.leasehold.server.run.Runs.await;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseStatus;
import io.leasehold.raft.RemoteLeasesConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@code run --permits} with real commands. */
@EnabledOnOs(OS.LINUX)
final class RunPermitsIT extends RunTestBase {

  /** Writes its Leasehold variables to the file $0, and exits 7 once that file is deleted. */
  private static final String HOLDER =
      """
      env | grep -E '^LEASEHOLD_(LOCKS|FENCING)_' > "$0.new"; mv "$0.new" "$0"
      while [ -e "$0" ]; do sleep 0.05; done
      exit 7
      """;

  @Test
  void twoCommandsRunAndTheThirdGetsTheSlotThatBecomesFree() throws IOException {
    CompletableFuture<Integer> a = hold("a", "--wait=0s");
    CompletableFuture<Integer> b = hold("b", "--wait=1ms");
    int slot = awaitSlot("a");
    assertThat(List.of(slot, awaitSlot("b"))).containsExactlyInAnyOrder(0, 1);
    assertThat(runs.run("--permits=2", "true").join()).isEqualTo(75);
    assertThat(runs.run("--permits=2", "--wait=300ms", "--conflict-exit-code=9", "true").join())
        .isEqualTo(9);
    CompletableFuture<Integer> c = hold("c", "--wait=1m");
    awaitWaiter();
    assertThat(directory.resolve("c")).doesNotExist();

    Files.delete(directory.resolve("a"));

    assertThat(awaitSlot("c")).isEqualTo(slot);
    Files.delete(directory.resolve("b"));
    Files.delete(directory.resolve("c"));
    assertThat(List.of(a.join(), b.join(), c.join())).containsOnly(7);
    assertThat(List.of(status(0), status(1))).containsOnly(Optional.empty());
    assertThat(runs.err().lines())
        .hasSize(2)
        .allMatch(line -> line.contains("is not available: 2 are held, one by"));
  }

  @Test
  void commandCanConfigureItsOwnClientFromItsEnvironment() throws IOException {
    CompletableFuture<Integer> run = hold("a", "--wait=1m");
    Map<String, String> variables = awaitVariables("a");
    Files.delete(directory.resolve("a"));
    variables.putAll(Map.of("LEASEHOLD_CLUSTER", "shop", "LEASEHOLD_CONNECT", "127.0.0.1:1"));

    assertThat(RemoteLeasesConfig.fromEnvironment(variables).seeds()).hasSize(1);
    assertThat(run.join()).isEqualTo(7);
  }

  @Test
  void revocationStopsEveryProcessBeforeTheHandOver() throws IOException {
    CompletableFuture<Integer> run = runs.run(runs.stubborn("--permits=1 --ttl=5s --wait=1m"));
    var survivors = member.survivorsAtHandOver(permit(0), runs.awaitTree());
    assertThat(runs.run("true").join()).as("a run without --permits").isZero();

    member.revoke(permit(0), "maintenance");

    assertThat(survivors.join()).isEmpty();
    assertThat(run.join()).isEqualTo(76);
    assertThat(runs.err()).contains("a permit of", "was lost", "maintenance");
  }

  @Test
  void sigtermRemovesAWaitersTicketAndStopsAHoldersCommandBeforeReleasing() throws Exception {
    Process holder = runs.spawn(runs.stubborn("--permits=1 --ttl=1h --kill-after=200ms"));
    List<ProcessHandle> tree = runs.awaitTree();
    Process waiter = runs.spawn("--permits=1", "--ttl=1h", "true");
    awaitWaiter();

    waiter.destroy();
    assertThat(waiter.waitFor()).isEqualTo(143);
    assertThat(tickets()).isEmpty();
    var survivors = member.survivorsAtHandOver(permit(0), tree);
    holder.destroy();

    assertThat(survivors.join()).isEmpty();
    assertThat(holder.waitFor()).isEqualTo(143);
  }

  @Test
  void ownerTooLongForASemaphoreIsAUsageError() {
    assertThat(runs.run("--permits=2", "--owner=" + "x".repeat(256), "true"))
        .succeedsWithin(WAIT_LIMIT)
        .isEqualTo(2);
    assertThat(runs.err()).contains("owner").hasLineCount(1);
  }

  private CompletableFuture<Integer> hold(String name, String wait) {
    String file = directory.resolve(name).toString();
    return runs.run(
        "--permits=2", "--ttl=1h", wait, "--owner=" + name, "--value=v", "sh", "-c", HOLDER, file);
  }

  /** Waits for the command to start, and checks that the store agrees with its variables. */
  private int awaitSlot(String name) throws IOException {
    Map<String, String> variables = awaitVariables(name);
    int slot = Integer.parseInt(variables.get("LEASEHOLD_LOCKS_SLOT"));
    LeaseStatus held = status(slot).orElseThrow();
    assertThat(held.fencingToken()).hasToString(variables.get("LEASEHOLD_FENCING_TOKEN"));
    assertThat(held.owner()).startsWith(name + "#");
    assertThat(held.value()).isEqualTo("v");
    return slot;
  }

  private Map<String, String> awaitVariables(String name) throws IOException {
    await().until(() -> Files.exists(directory.resolve(name)));
    return Files.readAllLines(directory.resolve(name)).stream()
        .map(line -> line.split("=", 2))
        .collect(toMap(pair -> pair[0], pair -> pair[1]));
  }

  private void awaitWaiter() {
    await().until(() -> !tickets().isEmpty());
  }

  private List<LeaseStatus> tickets() {
    return member.startingWith(runs.lease() + "/permits#");
  }

  private Optional<LeaseStatus> status(int slot) {
    return member.status(permit(slot));
  }

  private String permit(int slot) {
    return runs.lease() + "/permits/" + slot;
  }
}
