package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.network.GrpcNetwork;
import io.leasehold.raft.internal.network.RemoteAdmin;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.RemoteTransport;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Limits;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.Work;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Events;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import io.leasehold.time.VirtualTime;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;

/**
 * Three client ports on one {@link ManualStore}, in virtual time. Each member's host name is its
 * id. Other addresses never respond.
 */
final class FakeMembers implements Network {

  static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final Duration LATENCY = Duration.ofMillis(1);

  final VirtualTime time = new VirtualTime();
  final List<FakeStream> streams = new ArrayList<>();
  final List<Request> requests = new ArrayList<>();
  final Map<String, List<String>> names = new HashMap<>();

  /** The IP addresses at which members respond, and which the other members report. */
  final Map<String, String> ips = new HashMap<>();

  /** The members to which the host {@code balancer} leads, in turn. */
  final List<String> balanced = new ArrayList<>();

  private final Map<String, Fault> faults = new HashMap<>();
  private final Random random = new Random(1);
  ManualStore store = new ManualStore(time);
  String advertisedSuffix = "";
  int reconnectSpreadMillis;

  /** If false, a new standby is rejected, and is not among the {@link #streams}. */
  boolean hasRoomForStandbys = true;

  /** Whether every member reports commits for other clients. */
  boolean othersCommit;

  /** The members that belong to another cluster with the same name. */
  final Set<String> foreign = new HashSet<>();

  final ManualStore foreignStore = new ManualStore(time);
  final Set<String> withoutClusterId = new HashSet<>();
  Duration queryTime = Duration.ZERO;
  Duration commandTime = Duration.ZERO;

  enum Fault {
    NONE,
    /** Refuses connections. */
    DOWN,
    /** Rejects handshakes. */
    BUSY,
    /** Is at its connection limit. */
    FULL,
    /** Drops all traffic. */
    SILENT,
    /** Knows no leader and rejects batches. */
    LEADERLESS,
    /** Appears healthy, but delays batches until it recovers. */
    STALLED,
    /** Commits batches, but fails reads. */
    LAGGING,
    /** Commits batches, but sends no events and leaves reads unanswered. */
    NOT_APPLYING,
    /** Serves, and asks its clients to move. */
    DRAINING,
    /** Commits renewals and releases, and asks the clients of other batches to back off. */
    OVERLOADED,
    /** Rejects every batch with commands as invalid. */
    REJECTING
  }

  RemoteLeases connect(String seeds) {
    return connect(RemoteLeasesConfig.of("shop", seeds));
  }

  RemoteLeases connect(RemoteLeasesConfig config) {
    ClientRuntime runtime = runtime();
    RemoteTransport transport = transport(config, runtime);
    return new RemoteLeases(
        transport,
        new ClientProvider(
            transport,
            runtime,
            transport::newSessionId,
            config.clientSettings(),
            ClientMetrics.NONE,
            List.of()),
        new RemoteAdmin(
            new GrpcNetwork("unused", "shop", Optional.empty(), false),
            "shop",
            "",
            List::of, // the fakes have no ports
            config.requestTimeout()),
        Optional.empty());
  }

  ClientRuntime runtime() {
    Executor later = task -> time.schedule(Duration.ZERO, task);
    return new ClientRuntime(time, time, later, later, _ -> {});
  }

  RemoteTransport transport(RemoteLeasesConfig config, ClientRuntime runtime) {
    return new RemoteTransport(this, runtime, config.remoteSettings("c1"), random);
  }

  /** Returns a handle of owner a that holds the lease. */
  Lease held(RemoteLeases client, String name, Duration ttl) {
    Lease lease = client.lease(LeaseSettings.of(name, "a", ttl));
    assertThat(result(lease.acquire())).isTrue();
    return lease;
  }

  /** Advances time until a stage completes. */
  <T> T result(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    for (int i = 0; i < 20_000 && !future.isDone(); i++) {
      time.advance(LATENCY);
    }
    assertThat(future).isDone();
    return future.join();
  }

  void set(String member, Fault fault) {
    faults.put(member, fault);
    for (FakeStream stream : streams) {
      if (stream.member.equals(member)) {
        stream.push(Response.newBuilder().setTopology(stream.topology()));
        stream.resume();
      }
    }
  }

  void setAll(Fault fault) {
    IDS.forEach(id -> set(id, fault));
  }

  /** Returns the only open stream that is no standby. */
  FakeStream stream() {
    List<FakeStream> open =
        streams.stream().filter(stream -> stream.open && !stream.standby).toList();
    assertThat(open).hasSize(1);
    return open.getFirst();
  }

  @Override
  public CompletionStage<List<Address>> resolve(Address address) {
    List<String> hosts = names.getOrDefault(address.host(), List.of(address.host()));
    return hosts.isEmpty()
        ? CompletableFuture.failedFuture(new UnknownHostException(address.host()))
        : CompletableFuture.completedFuture(
            hosts.stream().map(host -> new Address(host, 1)).toList());
  }

  @Override
  public Connection open(Address address, List<Request> first, Listener listener) {
    FakeStream stream = new FakeStream(address.host(), listener);
    if (!hasRoomForStandbys && first.getFirst().getStandby()) {
      time.schedule(LATENCY, stream::evict);
    } else {
      streams.add(stream);
      first.forEach(stream::send);
    }
    return stream;
  }

  private String memberAt(String host) {
    if (host.equals("balancer")) {
      return balanced.get(streams.size() % balanced.size());
    }
    return IDS.stream().filter(id -> host.equals(ips.get(id))).findFirst().orElse(host);
  }

  private ByteString reportedIp(String member) {
    String ip = ips.get(member);
    return ip == null
        ? ByteString.EMPTY
        : ByteString.copyFrom(NetUtil.createByteArrayFromIpAddressString(ip));
  }

  final class FakeStream implements Connection, LeaseStore.Watcher {
    final String host;
    final String member;
    final long openedNanos = time.nanos();
    final Set<Watch> watches = new HashSet<>();
    private final List<Request> delayed = new ArrayList<>();
    private final Listener listener;
    private final boolean isForeign;
    private Subscription events = () -> {};
    boolean open = true;
    boolean standby;

    FakeStream(String host, Listener listener) {
      this.host = host;
      this.member = memberAt(host);
      this.listener = listener;
      this.isForeign = foreign.contains(member);
    }

    private Fault fault() {
      boolean exists = IDS.contains(member) || foreign.contains(member);
      return faults.getOrDefault(member, exists ? Fault.NONE : Fault.SILENT);
    }

    private ManualStore store() {
      return isForeign ? foreignStore : store;
    }

    private Topology.Builder topology() {
      Topology.Builder topology =
          Topology.newBuilder()
              .setLeader(fault() == Fault.LEADERLESS ? "" : "n1")
              .setDraining(fault() == Fault.DRAINING)
              .setVoters(IDS.size())
              .setReconnectSpreadMillis(reconnectSpreadMillis);
      if (!withoutClusterId.contains(member)) {
        topology.setClusterId(isForeign ? "foreign" : "own");
      }
      (IDS.contains(member) ? IDS : List.of(member))
          .forEach(id ->
              topology
                  .addMembersBuilder()
                  .setMember(id)
                  .setAddress(id + advertisedSuffix + ":1")
                  .setIp(id.equals(member) ? ByteString.EMPTY : reportedIp(id)));
      return topology;
    }

    void push(Response.Builder response) {
      if (fault() == Fault.DOWN) {
        time.schedule(LATENCY, () -> listener.onClosed(StreamFailure.other("Connection refused")));
      } else if (fault() == Fault.FULL) {
        time.schedule(
            LATENCY,
            () -> listener.onClosed(new StreamFailure(StreamFailure.Kind.FULL, "no room", member)));
      } else if (fault() == Fault.BUSY) {
        time.schedule(LATENCY, () -> listener.onClosed(StreamFailure.BUSY));
      } else if (fault() != Fault.SILENT) {
        time.schedule(LATENCY, () -> listener.onResponse(response.build()));
      }
    }

    @Override
    public void send(Request request) {
      requests.add(request);
      standby = request.getStandby();
      Response.Builder response = Response.newBuilder().setId(request.getId());
      response.setCommits(othersCommit ? requests.size() : 0);
      if (request.hasHello()) {
        events = store().watch(this);
        response
            .getWelcomeBuilder()
            .setMember(member)
            .setIndex(store().status().appliedIndex())
            .setTopology(topology());
      } else if (request.hasWatch()) {
        watches.add(request.getWatch());
      } else if (request.hasUnwatch()) {
        watches.remove(request.getUnwatch());
      } else if (request.hasRead() && fault() == Fault.NOT_APPLYING) {
        return;
      } else if (request.hasRead()) {
        read(request.getRead(), response);
      } else if (request.hasPropose() && !propose(request.getPropose(), response)) {
        delayed.add(request);
        return;
      }
      Duration work =
          request.getRead().getQueryCase() != Read.QueryCase.QUERY_NOT_SET
              ? queryTime
              : request.hasPropose() && hasCommands(request.getPropose())
                  ? commandTime
                  : Duration.ZERO;
      if (work.isZero()) {
        push(response);
      } else {
        time.schedule(work, () -> push(response));
      }
    }

    private static Batch batch(Propose propose) {
      return new BatchCodec(Limits.DEFAULT).decode(propose.getBatch().asReadOnlyByteBuffer());
    }

    private static boolean isRejectedInOverload(Batch batch) {
      return !Work.isExempt(batch) && Work.of(batch).kind() == Work.Kind.BATCHES;
    }

    private static boolean hasCommands(Propose propose) {
      return !batch(propose).commands().isEmpty();
    }

    /** Ends the stream as a full member ends a standby. */
    void evict() {
      listener.onClosed(new StreamFailure(StreamFailure.Kind.FULL, "no room", member));
    }

    private void resume() {
      List<Request> again = List.copyOf(delayed);
      delayed.clear();
      again.forEach(this::send);
    }

    private boolean propose(Propose propose, Response.Builder response) {
      if (fault() == Fault.LEADERLESS) {
        response.getFailureBuilder().setMessage("no leader is known").setNotApplied(true);
      } else if (fault() == Fault.OVERLOADED && isRejectedInOverload(batch(propose))) {
        response
            .getFailureBuilder()
            .setCode(Failure.Code.LIMIT)
            .setNotApplied(true)
            .setBackOff(true);
      } else if (fault() == Fault.REJECTING && hasCommands(propose)) {
        response.getFailureBuilder().setCode(Failure.Code.INVALID).setNotApplied(true);
      } else if (!EnumSet.of(Fault.DOWN, Fault.SILENT, Fault.STALLED).contains(fault())) {
        response.setReply(
            ByteString.copyFrom(new ReplyCodec().encode(store().apply(batch(propose)))));
      }
      return response.hasFailure() || response.hasReply();
    }

    private void read(Read read, Response.Builder response) {
      LeaseStore.Reading table = store().readAt(0).toCompletableFuture().join();
      if (fault() == Fault.LAGGING || read.getIndex() > store().status().appliedIndex()) {
        response.getFailureBuilder().setMessage("the member is behind");
      } else if (read.hasFind() || read.hasPage()) {
        Read.Page page = read.getPage();
        LeaseStore.Moment rows =
            read.hasFind()
                ? table.find(read.getFind())
                : table.page(page.getPrefix(), page.getAfter(), page.getLimit());
        response.setLeases(ClientCodec.toProto(rows.index(), rows.leases()));
      } else if (read.hasFindCheckpoint() || read.hasCheckpointPage()) {
        Read.Page page = read.getCheckpointPage();
        response.setCheckpoints(
            ClientCodec.toProto(
                read.hasFindCheckpoint()
                    ? table.findCheckpoint(read.getFindCheckpoint())
                    : table.checkpoints(
                        List.of(page.getPrefix()), page.getAfter(), page.getLimit())));
      }
    }

    @Override
    public void applied(long index, List<Event> applied) {
      if (fault() == Fault.NOT_APPLYING) {
        return;
      }
      Events.Builder message = Events.newBuilder().setIndex(index);
      applied.forEach(event -> message.addEvents(ClientCodec.toProto(event)));
      push(Response.newBuilder().setEvents(message));
    }

    @Override
    public void replaced(long index) {
      push(Response.newBuilder().setGapIndex(index));
    }

    @Override
    public void close() {
      open = false;
      events.close();
    }
  }
}
