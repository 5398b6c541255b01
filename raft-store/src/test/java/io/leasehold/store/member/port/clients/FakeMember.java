package io.leasehold.store.member.port.clients;

import io.leasehold.Subscription;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.WholeTableReading;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Entry;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Overload;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A client port without a network, on the real rules, a table in memory and virtual time. */
public final class FakeMember implements Backend, WholeTableReading {

  final VirtualTime time = new VirtualTime();

  /** The time that sending a response takes, and the sum of it. */
  Duration sendTime = Duration.ZERO;

  long busyNanos;
  final MapLeaseTable table = new MapLeaseTable();
  PortContext port;
  private final ClientPortConfig settings;
  final ClientHub hub;
  final Accounts accounts;
  final Map<String, String> addresses = new HashMap<>(Map.of("n1", "one:7"));
  Optional<String> leader = Optional.of("n1");
  Optional<StoreState> totals = Optional.empty();
  boolean partitioned;
  int counts;
  int queries;
  int listings;
  Runnable afterListing = () -> {};
  Supplier<CompletionStage<Long>> confirmation =
      () -> CompletableFuture.completedFuture(table.appliedIndex());

  public FakeMember(UnaryOperator<ClientPortConfig> change) {
    settings = change.apply(ClientPortConfig.of(7));
    accounts = new Accounts(settings, this::state, new Overload(() -> Duration.ZERO, time));
    StoreConfig store =
        StoreConfig.of("test", "n1", Member.parseAll("n1=one:1,n2=two:1"), Path.of("unused"))
            .withClientPort(settings);
    Executor loop = task -> time.schedule(Duration.ZERO, task);
    port = new PortContext(store, this, accounts, loop, time, loop, loop, new AtomicLong());
    hub = new ClientHub(port, () -> time.nanos() + busyNanos);
  }

  /** Gives later connections these rights, as another member of the cluster might. */
  void setRights(UnaryOperator<ClientPortConfig> rights) {
    port =
        new PortContext(
            port.store().withClientPort(rights.apply(settings)),
            this,
            accounts,
            port.loop(),
            time,
            port.reader(),
            port.counter(),
            port.pendingBytes());
  }

  /** Runs the queries of later connections on this executor. */
  void setReader(Executor reader) {
    port =
        new PortContext(
            port.store(),
            this,
            accounts,
            port.loop(),
            time,
            reader,
            port.counter(),
            port.pendingBytes());
  }

  /** Connects a plaintext client, whose secret depends on its name. */
  public FakeClient connect(String name) {
    return connect(Optional.empty(), name);
  }

  FakeClient connect(Optional<String> identity, String name) {
    FakeClient client = new FakeClient(this, identity, name);
    client.send(Requests.hello("test", name));
    return client;
  }

  BatchReply apply(Batch batch) {
    return apply(batch, () -> {});
  }

  /** Runs {@code meanwhile} when the table has the entry, but the hub has not heard of it. */
  BatchReply apply(Batch batch, Runnable meanwhile) {
    long index = table.appliedIndex() + 1;
    Outcome outcome =
        new LeaseMachine(Limits.DEFAULT).apply(table, batch, new Entry(index, 1, index, 1, 0));
    table.write(outcome.changes(), 1, index);
    accounts.applied(outcome.events());
    meanwhile.run();
    hub.applied(index, outcome.events());
    return outcome.reply();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, Duration maxDelay) {
    return partitioned
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(apply(batch));
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return confirmation.get();
  }

  @Override
  public CompletionStage<LeaseStore.Reading> readAt(long index) {
    return index > table.appliedIndex()
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(this);
  }

  @Override
  public Subscription watch(LeaseStore.Watcher watcher) {
    throw new UnsupportedOperationException("the hub is called directly");
  }

  @Override
  public StoreStatus status() {
    return new StoreStatus(
        "n1",
        StoreStatus.Role.FOLLOWER,
        leader,
        1,
        table.appliedIndex(),
        0,
        port.store().members(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        false);
  }

  @Override
  public Optional<String> clusterId() {
    return Optional.of("test-id");
  }

  @Override
  public StoreState state() {
    return totals.orElseGet(table::state);
  }

  @Override
  public Optional<String> clientAddress(String member) {
    return Optional.ofNullable(addresses.get(member));
  }

  @Override
  public Usage usage(SessionRange client) {
    counts++;
    List<SessionId> own =
        table.sessions().stream().map(Session::id).filter(client::contains).toList();
    return new Usage(
        table.appliedIndex(),
        own.size(),
        own.stream().mapToInt(id -> table.claims(id).size()).sum());
  }

  @Override
  public LeaseStore.Moment all() {
    listings++;
    LeaseStore.Moment all = new LeaseStore.Moment(table.appliedIndex(), table.leases());
    afterListing.run();
    return all;
  }

  @Override
  public LeaseStore.Moment find(String name) {
    queries++;
    return new LeaseStore.Moment(table.appliedIndex(), table.find(name).stream().toList());
  }

  @Override
  public MapLeaseTable table() {
    return table;
  }
}
