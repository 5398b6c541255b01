package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.queue.QueueView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Long queues with crashes, timeouts, revoked tickets and waiters that never sleep, as in release
 * 14. {@code -Dseed=FIRST -Dseeds=COUNT} runs other seeds.
 */
final class QueueSimulationTest {

  /** In place of a permit count, selects the read-write lease. */
  private static final int READ_WRITE = 0;

  private static final int CALLS_AT_ONCE = 45;
  private static final int ROUNDS = 150;

  /** Far longer than a waiter needs to take its turn, and far shorter than a TTL. */
  private static final Duration ROUND = Duration.ofMillis(200);

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final Random random = new Random(0); // Each run sets its own seed.
  private final List<Node> nodes = new ArrayList<>();
  private final Set<String> crashed = new HashSet<>();
  private final List<Call> calls = new ArrayList<>();
  private final Map<String, LeaseEvent> tickets = new HashMap<>();
  private final List<String> overtaking = new ArrayList<>();
  private List<LeaseStatus> dueBefore = List.of();
  private int permits;

  private record Node(String name, CountingProvider provider) {}

  private record Call(Node node, boolean writes, CompletableFuture<? extends HeldLease> result) {

    boolean holds() {
      return result.isDone() && !result.isCompletedExceptionally();
    }
  }

  static Stream<Arguments> runs() {
    long first = Long.getLong("seed", 1);
    return LongStream.range(first, first + Long.getLong("seeds", 3))
        .boxed()
        .flatMap(seed -> Stream.of(READ_WRITE, 1, 2, 5).map(count -> Arguments.of(count, seed)));
  }

  @ParameterizedTest(name = "{0} permits, seed {1}")
  @MethodSource("runs")
  void noWaiterSleepsThroughItsTurnOrOvertakes(int permitCount, long seed) {
    permits = permitCount;
    random.setSeed(seed);
    var _ = fixture.node("observer").inspector().watchAll(this::checkOrder);

    for (int round = 0; round < ROUNDS; round++) {
      revokeSomeTicket();
      while (calls.size() < CALLS_AT_ONCE) {
        call();
      }
      for (int i = random.nextInt(4); i > 0; i--) {
        disturb();
        fixture.time.advance(Duration.ofMillis(random.nextInt(4)));
      }
      finishRound();
    }
    for (int round = 0; round < 10 * ROUNDS && !calls.isEmpty(); round++) {
      calls.stream().filter(Call::holds).toList().forEach(this::release);
      finishRound();
    }
    fixture.time.advance(TTL);

    assertThat(calls).as("unserved calls").isEmpty();
    assertThat(fixture.stored()).isEmpty();
    assertThat(nodes).as("a waiter has slept").anyMatch(it -> it.provider().blockersWatched > 0);
    assertThat(nodes).allMatch(it -> crashed.contains(it.name()) || it.provider().openWatches == 0);
  }

  private void call() {
    Node node = random.nextInt(5) == 0 && !calls.isEmpty() ? any(calls).node() : newNode();
    Duration maxWait = random.nextInt(3) == 0 ? Duration.ofMillis(random.nextInt(6_000)) : FOREVER;
    boolean writes = permits == READ_WRITE && random.nextBoolean();
    calls.add(
        new Call(
            node,
            writes,
            permits != READ_WRITE
                ? fixture.permit(node.provider(), permits, maxWait)
                : writes
                    ? fixture.write(node.provider(), maxWait)
                    : fixture.read(node.provider(), maxWait)));
  }

  private Node newNode() {
    String name = "n" + nodes.size();
    Duration latency = Duration.ofMillis(1 + random.nextInt(5));
    Node node =
        new Node(
            name,
            new CountingProvider(
                new SlowProvider(fixture.node(name), fixture.cluster.timer(name), latency)));
    if (random.nextInt(5) == 0) {
      node.provider().preventSleep();
    }
    nodes.add(node);
    return node;
  }

  private void disturb() {
    List<Call> holders = calls.stream().filter(Call::holds).toList();
    if (random.nextInt(20) == 0) {
      // Neighbours die together, which tests whether a sleeper has enough blockers.
      int from = random.nextInt(calls.size());
      int to = Math.min(calls.size(), from + 1 + random.nextInt(Math.max(1, permits - 1)));
      for (Call victim : calls.subList(from, to)) {
        fixture.cluster.crash(victim.node().name());
        crashed.add(victim.node().name());
      }
      calls.removeIf(call -> crashed.contains(call.node().name()));
    } else if (!holders.isEmpty()) {
      release(any(holders));
    }
  }

  private void release(Call holder) {
    calls.remove(holder);
    var _ = holder.result().join().release();
  }

  /** Spares the first tickets, whose calls keep a request that they have already made. */
  private void revokeSomeTicket() {
    List<LeaseStatus> queue = queueIn(fixture.stored());
    if (random.nextInt(10) == 0 && queue.size() > QueueView.LONG) {
      fixture.revoke(any(queue.subList(QueueView.LONG, queue.size())).name());
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void finishRound() {
    fixture.time.advance(ROUND);
    for (Call call : List.copyOf(calls)) {
      if (call.result().isCompletedExceptionally()) {
        assertThat(failure(call.result())).isInstanceOf(TimeoutException.class);
        calls.remove(call);
      }
    }
    List<Call> holders = calls.stream().filter(Call::holds).toList();
    if (permits != READ_WRITE || holders.stream().anyMatch(Call::writes)) {
      assertThat(holders).hasSizeLessThanOrEqualTo(Math.max(1, permits));
    }
    assertThat(overtaking).as("grants out of turn").isEmpty();
    List<LeaseStatus> due = due().stream().filter(it -> !crashed.contains(it.node())).toList();
    assertThat(due)
        .as("waiters whose turn came more than a round ago")
        .noneMatch(
            it -> dueBefore.stream().anyMatch(old -> old.fencingToken() == it.fencingToken()));
    dueBefore = due;
  }

  /** Returns the tickets whose turn it is, from the store alone. */
  private List<LeaseStatus> due() {
    List<LeaseStatus> stored = fixture.stored();
    List<LeaseStatus> queue = queueIn(stored);
    if (permits != READ_WRITE) {
      long held = stored.stream().filter(it -> !it.name().contains("#")).count();
      return queue.stream().limit(permits - held).toList();
    }
    if (!queue.isEmpty() && isWriter(queue.getFirst().name())) {
      boolean taken = stored.stream().anyMatch(it -> it.name().equals("catalog/writer"));
      return taken ? List.of() : queue.subList(0, 1);
    }
    return queue.stream().takeWhile(it -> !isWriter(it.name())).toList();
  }

  private static List<LeaseStatus> queueIn(List<LeaseStatus> stored) {
    return stored.stream()
        .filter(it -> isTicket(it.name()))
        .sorted(Comparator.comparingLong(LeaseStatus::fencingToken))
        .toList();
  }

  /** When a waiter gets its lease, too few tickets may precede its own to have kept it waiting. */
  private void checkOrder(LeaseEvent event) {
    boolean granted = event.kind() == LeaseEvent.Kind.GRANTED;
    // The owner of a writer's lease differs from its ticket's in the last character.
    String caller = Objects.requireNonNull(event.owner()).replaceAll(".$", "");
    if (isTicket(event.name())) {
      tickets.compute(caller, (_, _) -> granted ? event : null);
      return;
    }
    LeaseEvent own = granted && !event.name().contains("#") ? tickets.get(caller) : null;
    if (own != null) {
      long conflicting =
          tickets.values().stream()
              .filter(it -> it.fencingToken() < own.fencingToken())
              .filter(it -> permits != READ_WRITE || isWriter(own.name()) || isWriter(it.name()))
              .count();
      if (conflicting >= Math.max(1, permits)) {
        overtaking.add(event.toString());
      }
    }
  }

  private static boolean isTicket(String name) {
    return name.contains("#") && !name.endsWith("-");
  }

  private static boolean isWriter(String ticket) {
    return ticket.startsWith("catalog/writer#e");
  }
}
