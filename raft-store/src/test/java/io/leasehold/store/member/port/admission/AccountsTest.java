package io.leasehold.store.member.port.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.Quotas;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.RandomLog;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The counts, the reserves and the quotas, without a port. */
final class AccountsTest {
  private static Accounts accounts(ClientPortConfig config) {
    return new Accounts(config, () -> StoreState.INITIAL);
  }

  private static int fill(Accounts accounts, String identity) {
    Rights rights = accounts.rights(Optional.of(identity));
    int added = 0;
    while (accounts.checkClient(rights).isEmpty()) {
      accounts.addClient(identity, 1);
      added++;
    }
    return added;
  }

  @Test
  void successiveLeaksLeaveRoomForTheNextIdentityAndTheAdmin() {
    Accounts accounts = accounts(ClientPortConfig.of(1).withAdmins(Set.of("ops")));
    assertThat(List.of("a", "b", "c", "d", "e", "ops"))
        .map(id -> fill(accounts, id))
        .containsExactly(2_000, 167, 28, 5, 0, 20);
  }

  @Test
  void neitherALeakingAdminNorAnIdentityWithoutNamesGetsTheReserve() {
    Accounts accounts =
        accounts(
            ClientPortConfig.of(1)
                .withAdmins(Set.of("ops"))
                .withPrefixes(Map.of("a", Set.of("a/"))));
    assertThat(List.of("ops", "stranger", "a"))
        .map(id -> fill(accounts, id))
        .containsExactly(2_000, 0, 167);
  }

  @Test
  void ownQuotaOverridesTheDefaultAndWarnsAtFourFifths() {
    Accounts accounts =
        accounts(
            ClientPortConfig.of(1)
                .withQuotas(Quotas.parse("*.connections=2, a.b.connections = 10")));
    accounts.add("a.b", Resource.CONNECTIONS, 7);
    assertThat(accounts.report().warnings()).isEmpty();
    accounts.add("a.b", Resource.CONNECTIONS, 1);
    assertThat(accounts.report().warnings())
        .singleElement()
        .asString()
        .contains("identity a.b uses 8 of its quota of 10");
    assertThat(List.of("a.b", "c")).map(id -> fill(accounts, id)).containsExactly(2, 2);
  }

  @Test
  void malformedQuotasAreRejected() {
    for (String rule :
        List.of(
            "a=1",
            "a.locks=1",
            "a.leases",
            "a.leases=0",
            "a.leases=5,000",
            "a.leases=1,a.leases=2")) {
      assertThatThrownBy(() -> Quotas.parse(rule))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("the quota");
    }
  }

  @Test
  void recountIncludesLaterEventsAndIgnoresAnOlderRecount() {
    Accounts accounts = accounts(ClientPortConfig.of(1));
    Consumer<Tally> older = accounts.recount();
    Consumer<Tally> newer = accounts.recount();
    accounts.applied(
        List.of(new Event.Released("x", new Holder(new SessionId(1, 1), "a/1", "o"), 1)));
    Tally table = new Tally();
    table.addForNode("a/1", Resource.LEASES, 3);
    table.addForNode("n1", Resource.LEASES, 3);
    newer.accept(table);
    older.accept(table);
    assertThat(accounts.report().identities()).containsExactly("a");
    assertThat(accounts.report().used("a", Resource.LEASES)).isEqualTo(2);
  }

  @Test
  void countsFromEventsMatchTheTableOnRandomLogs() {
    LeaseMachine machine = new LeaseMachine(RandomLog.LIMITS);
    for (int seed = 0; seed < 50; seed++) {
      RandomLog log = new RandomLog(seed);
      MapLeaseTable table = new MapLeaseTable();
      Tally tally = new Tally();
      for (int i = 0; i < 400; i++) {
        RandomLog.Proposal next = log.next(table);
        Batch batch =
            new Batch(
                next.batch().origin(),
                next.batch().commands().stream().map(AccountsTest::ofClient).toList());
        Outcome outcome = machine.apply(table, batch, next.entry());
        table.write(outcome.changes(), next.entry().term(), next.entry().index());
        log.answered(next.batch(), outcome.reply(), table);
        outcome.events().forEach(tally::apply);
        assertThat(List.of(tally.get("a", Resource.SESSIONS), tally.get("a", Resource.LEASES)))
            .as("seed %s", seed)
            .containsExactly(table.state().sessions(), table.state().leases());
      }
    }
  }

  private static Command ofClient(Command command) {
    return command instanceof Command.OpenSession open
        ? new Command.OpenSession("a/" + open.node(), open.ttlNanos())
        : command;
  }

  @Test
  void fleetMustFitWithoutItsLargestMember() {
    Capacity half = new Capacity(10, 5);
    Map<String, Integer> users = Map.of("a", 1, "b", 19);
    assertThat(new ClientCapacity(List.of(half, half, new Capacity(99, 10)), users).warning())
        .isEmpty();
    assertThat(
            new ClientCapacity(List.of(half, half, new Capacity(99, 11)), users)
                .warning()
                .orElseThrow())
        .contains("only 20 of the 21", "identity b");
    assertThat(new ClientCapacity(List.of(half), users).warning()).isEmpty();
  }
}
