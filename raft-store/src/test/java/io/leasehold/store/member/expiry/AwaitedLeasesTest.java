package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The index follows the table's changes, and is rebuilt from a table that is in use. */
final class AwaitedLeasesTest {

  private static final long TTL_NANOS = 1_000;
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);
  private static final List<Waiter> QUEUE =
      List.of(new Waiter(new Holder(new SessionId(9, 9), "n2", "b"), TTL_NANOS, 1, ""));

  private final VirtualTime time = new VirtualTime();
  private final AwaitedLeases index = new AwaitedLeases(time);
  private final TreeMap<String, HeldLease> table = new TreeMap<>();

  @Test
  void leaseIsDueOnlyWithWaitersAndAfterItsTtl() {
    List.of("kept", "left", "freed").forEach(name -> write(lease(1, name, QUEUE)));
    write(lease(1, "left", List.of()));
    index.applied(List.of(new Change.RemoveLease("freed")));

    assertThat(dueAt(TTL_NANOS - 1)).isEmpty();
    assertThat(dueAt(TTL_NANOS)).containsExactly("kept");
  }

  @Test
  void rebuildReplacesTheIndexWithAllPagesOfTheTable() {
    write(lease(1, "replaced", QUEUE));
    table.clear();
    for (int i = 0; i < 2 * AwaitedLeases.PAGE_SIZE; i++) {
      table.put("a" + i, lease(1, "a" + i, List.of()));
    }
    table.put("z", lease(1, "z", QUEUE));

    index.rebuild(this::page);
    time.advance(LONG_ENOUGH);

    assertThat(dueAt(TTL_NANOS)).containsExactly("z");
  }

  @Test
  void changeDuringAReadOverridesThePage() {
    write(lease(1, "a", QUEUE));
    write(lease(1, "b", QUEUE));

    index.rebuild((after, limit) -> {
      List<LeaseReading> page = page(after, limit);
      write(lease(2, "a", List.of()));
      return page;
    });
    time.advance(LONG_ENOUGH);

    assertThat(dueAt(TTL_NANOS)).containsExactly("b");
  }

  @Test
  void failedReadIsRetried() {
    write(lease(1, "a", QUEUE));
    long startNanos = time.nanos();

    index.rebuild((after, limit) -> {
      if (time.nanos() == startNanos) {
        throw new TableException("closed");
      }
      return page(after, limit);
    });
    time.advance(LONG_ENOUGH);

    assertThat(dueAt(TTL_NANOS)).containsExactly("a");
  }

  @Test
  void oneSessionCannotFillTheIndex() {
    for (int i = 0; i <= AwaitedLeases.LEASES_PER_SESSION_MAX; i++) {
      write(lease(1, "a" + i, QUEUE));
    }
    write(lease(2, "other", QUEUE));

    assertThat(dueAt(TTL_NANOS))
        .hasSize(AwaitedLeases.LEASES_PER_SESSION_MAX + 1)
        .endsWith("other");
  }

  private static HeldLease lease(int session, String name, List<Waiter> queue) {
    Holder holder = new Holder(new SessionId(1, session), "n1", "a");
    return new HeldLease(name, holder, 1, TTL_NANOS, 1, OptionalLong.empty(), queue, "");
  }

  private void write(HeldLease lease) {
    table.put(lease.name(), lease);
    index.applied(List.of(new Change.PutLease(lease)));
  }

  private List<LeaseReading> page(String after, int limit) {
    return table.tailMap(after, false).values().stream()
        .limit(limit)
        .map(lease -> new LeaseReading(lease, 0).withoutQueue())
        .toList();
  }

  private List<String> dueAt(long leaseTimeNanos) {
    return index
        .due(
            StoreState.INITIAL,
            id -> Optional.of(new Session(id, "n1", TTL_NANOS, 1, 0, 1, 0, false)),
            leaseTimeNanos,
            AwaitedLeases.LEASES_MAX)
        .stream()
        .map(command -> ((Command.Expire) command).name())
        .toList();
  }
}
