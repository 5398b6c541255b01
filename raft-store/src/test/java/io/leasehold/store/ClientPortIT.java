package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.member.port.clients.Requests.OPEN;
import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static io.leasehold.store.member.port.clients.Requests.hello;
import static io.leasehold.store.member.port.clients.Requests.propose;
import static io.leasehold.store.member.port.clients.Requests.read;
import static io.leasehold.store.member.port.clients.Requests.session;
import static io.leasehold.store.member.port.clients.Requests.watch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.connections.ConnectionFilter;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Endpoint;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.store.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client ports of three members with TLS, whose Raft ports trust the clients' CAs too. */
final class ClientPortIT {

  private static final Map<String, TlsFiles> MEMBERS =
      Map.of(
          "n1", TlsFixtures.files("rsa-pkcs1.key", "rsa.crt"),
          "n2", TlsFixtures.files("ec-sec1.key", "ec.crt"),
          "n3", TlsFixtures.files("ed25519.key", "ed25519.crt"));
  private static final TlsFiles OPS = TlsFixtures.files("ec-sec1.key", "mapped-n3.crt");

  /** Matches both the members' and the clients' identity mapping. */
  private static final TlsFiles AMBIGUOUS = TlsFixtures.files("ec-sec1.key", "mapped-n1.crt");

  private static final Map<String, Integer> PORTS = new ConcurrentHashMap<>();

  @TempDir private static Path root;
  @AutoClose private static StoreCluster cluster;
  private static TlsFiles billing;

  private final List<RawClient> clients = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    TlsFiles issued =
        new TestCertificates(root)
            .authority("ca")
            .certificate("billing", "ca", "leasehold-client:test/billing");
    Path trusted =
        Files.writeString(
            root.resolve("both.crt"),
            Files.readString(issued.trusted()) + Files.readString(OPS.trusted()));
    billing = trusting(issued, trusted);
    cluster =
        StoreCluster.start(
            root,
            config ->
                config
                    .withTls(
                        trusting(MEMBERS.get(config.nodeId()), trusted)
                            .withIdentity(TlsIdentity.parse("dns:{id}.shop.example")))
                    .withClientPort(portConfig(config.nodeId())));
    cluster.leader();
  }

  private static TlsFiles trusting(TlsFiles files, Path trusted) {
    return new TlsFiles(files.key(), files.certificates(), trusted);
  }

  private static ClientPortConfig portConfig(String id) {
    ClientPortConfig config =
        ClientPortConfig.of(port(id))
            .withIdentity(TlsIdentity.parse("ops=dns:gamma.example, alpha=dns:alpha.example"))
            .withRevokers(Set.of("ops"))
            .withMaxLeasesPerClient(2);
    return id.equals("n3") ? config.withAdvertisedAddress("localhost:" + port(id)) : config;
  }

  private static int port(String id) {
    return PORTS.computeIfAbsent(id, _ -> FreeMembers.named(id).port());
  }

  @AfterEach
  void closeClients() {
    clients.forEach(RawClient::close);
  }

  private RawClient dial(int port, Optional<SslContext> tls) {
    RawClient client = new RawClient(port, tls);
    clients.add(client);
    return client;
  }

  private static Optional<SslContext> tls(TlsFiles files) throws IOException {
    return Optional.of(new ClientTls("client", "test", files, Instant::now).context());
  }

  private RawClient connect(String member, TlsFiles files, String name) throws Exception {
    RawClient client = dial(port(member), tls(files));
    assertThat(client.ask(hello("test", name)).getWelcome().getMember()).isEqualTo(member);
    return client;
  }

  @Test
  void aSessionMovesToAnotherMemberWithItsLimitAndEvents() throws Exception {
    RawClient ops = connect("n3", OPS, "operator");
    long opened = ops.commit(session("operator", 0), 1, OPEN).index();
    RawClient first = connect("n1", billing, "pod");
    SessionId id = session("pod", -1);
    BatchReply held =
        first.commit(id, first.commit(id, 1, OPEN).index() + 1, acquire("a"), acquire("b"));

    RawClient moved = connect("n2", billing, "pod");
    Response found = moved.ask(read(Read.newBuilder().setIndex(held.index()).setFind("a")));
    HeldLease lease = ClientCodec.leases(found.getLeases()).getFirst().lease();
    assertThat(lease.holder().node()).isEqualTo("billing/pod");
    Command revoke = new Command.Revoke("a", lease.token(), "why", true);
    List<Reply> refused = moved.commit(id, held.index() + 1, acquire("c"), revoke).replies();
    assertRefused(refused.get(0), "limit of 2 leases");
    assertRefused(refused.get(1), "no right to revoke");

    assertThat(
            connect("n2", OPS, "operator")
                .commit(session("operator", 0), opened + 1, revoke, acquire("c"), acquire("d"))
                .replies())
        .hasExactlyElementsOfTypes(Reply.Revoked.class, Reply.Granted.class, Reply.Granted.class);
    assertThat(ClientCodec.events(moved.next(Response::hasEvents).getEvents()))
        .hasExactlyElementsOfTypes(Event.Revoked.class);
  }

  @Test
  void membersAdvertiseEachOthersPorts() throws Exception {
    RawClient client = dial(port("n1"), tls(billing));
    Topology topology = client.ask(hello("test", "discovery")).getWelcome().getTopology();
    while (topology.getMembersCount() < 3) {
      topology = client.next(Response::hasTopology).getTopology();
    }
    assertThat(topology.getMembersList())
        .extracting(Endpoint::getAddress)
        .containsExactlyInAnyOrder(
            "127.0.0.1:" + port("n1"), "127.0.0.1:" + port("n2"), "localhost:" + port("n3"));
  }

  @Test
  void theRaftPortRejectsClientCertificates() throws Exception {
    for (TlsFiles files : List.of(billing, OPS, AMBIGUOUS)) {
      long before = cluster.node("n1").refused(PeerRefusal.CERTIFICATE);
      try (RawClient client = dial(cluster.member("n1").port(), tls(files))) {
        assertThat(client.end().isOk()).isFalse();
      }
      await().until(() -> cluster.node("n1").refused(PeerRefusal.CERTIFICATE) > before);
    }
  }

  @Test
  void theClientPortAcceptsOnlyClientCertificates() throws Exception {
    TlsFiles unmapped = TlsFixtures.files("ec-sec1.key", "mapped-n2.crt");
    for (Optional<SslContext> tls :
        List.of(
            tls(MEMBERS.get("n2")), tls(AMBIGUOUS), tls(unmapped), Optional.<SslContext>empty())) {
      long before = cluster.node("n1").clientRejections();
      try (RawClient client = dial(port("n1"), tls)) {
        assertThatThrownBy(() -> client.ask(hello("test", "a")))
            .isInstanceOf(StatusRuntimeException.class);
      }
      await().until(() -> cluster.node("n1").clientRejections() > before);
    }
  }

  @Test
  void aClientRejectsAnotherClustersMember() throws Exception {
    assertThat(
            dial(
                    port("n1"),
                    Optional.of(new ClientTls("client", "other", billing, Instant::now).context()))
                .end()
                .getCause())
        .hasMessageContaining("not a member of cluster other");
  }

  @Test
  void anOversizedRequestFailsAndAHugeOneEndsTheStream() throws Exception {
    RawClient client = connect("n1", billing, "large");
    assertThat(
            client
                .ask(propose(new byte[ClientProtocol.REQUEST_BYTES_MAX]))
                .getFailure()
                .getMessage())
        .contains("more than the limit");
    client.send(propose(new byte[ConnectionFilter.REQUEST_BYTES_MAX]));
    assertThat(client.end().getCode()).isEqualTo(Status.Code.CANCELLED);
  }

  /** Uses one plaintext member, because replicating the megabytes with TLS takes too long. */
  @Test
  void clientThatStopsReadingIsDisconnectedWithAReason() throws Exception {
    try (StoreNode node = SingleNodes.start(single("busy", ClientPortConfig.of(port("busy"))))) {
      RawClient stalled = dial(port("busy"), Optional.empty());
      assertThat(stalled.ask(hello("test", "stalled")).hasWelcome()).isTrue();
      stalled.ask(watch("x", true));
      StoreCluster.Client writer = new StoreCluster.Client(1);
      writer.open(node, StoreCluster.LIMIT);
      AtomicLong ids = new AtomicLong();
      await()
          .atMost(StoreCluster.LIMIT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            writer.call(
                node,
                Stream.generate(() ->
                        StoreCluster.acquire(
                            "x".repeat(500), StoreCluster.LIMIT, ids.incrementAndGet()))
                    .limit(200)
                    .toArray(Command[]::new));
            return node.clientRejections() > 0;
          });
      assertThat(stalled.end().getDescription()).contains("reads too slowly");
    }
  }

  @Test
  void closingMemberNotifiesItsClientsAndStopsItsThreads() throws Exception {
    RawClient client;
    try (StoreNode node = SingleNodes.start(single("solo", ClientPortConfig.of(port("solo"))))) {
      client = dial(port("solo"), Optional.empty());
      assertThat(client.ask(hello("test", "a")).getWelcome().getNode()).isEqualTo("client/a");
      assertThat(node.connectedClients()).isOne();
    }
    assertThat(client.end().getDescription()).contains("shutting down");
    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("leasehold-solo-clients")));
  }

  @Test
  void anOccupiedPortFailsTheStart() {
    assertStartFails(
        () -> StoreNode.start(single("late", ClientPortConfig.of(port("n1")))),
        "client port " + port("n1"));
  }

  private static StoreConfig single(String id, ClientPortConfig port) {
    return StoreConfig.of("test", id, List.of(FreeMembers.named(id)), root.resolve(id))
        .withClientPort(port);
  }
}
