package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitFailure;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.TimedLease;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseLock;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.partition.Partitions;
import io.leasehold.shedlock.LeaseLockProvider;
import io.leasehold.singleton.Singleton;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.RawClient;
import io.leasehold.store.TestCertificates;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.port.clients.Requests;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.tls.ClientTls;
import io.leasehold.testing.RecordedLog;
import io.leasehold.vertx.LeaseLocks;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two applications share a member under TLS, each with its own prefixes. */
@Execution(ExecutionMode.SAME_THREAD)
final class TwoApplicationsIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final Map<String, TlsFiles> FILES = new HashMap<>();
  private static final Map<String, Set<String>> PREFIXES =
      Map.of(
          "billing",
          Set.of("billing/", "page/a/", "page/a/nested/", "page/c/", "page/\uFF21", "page/😀"),
          "shop",
          Set.of("shop/", "page/b/"));

  private static MemberConfig config;
  @AutoClose private static RaftLeases member;
  private static int port;

  private final List<RemoteLeases> clients = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) {
    TestCertificates certificates = new TestCertificates(directory).authority("ca");
    for (String id : List.of("billing", "shop", "monitor")) {
      FILES.put(id, certificates.certificate(id, "ca", "leasehold-client:dev/" + id));
    }
    port = FreeMembers.named("clients").port();
    config =
        MemberConfig.of("dev", "n1", List.of(FreeMembers.named("n1")), directory.resolve("data"))
            .withEphemeralPort()
            .withRequestTimeout(LIMIT)
            .withTls(certificates.certificate("n1", "ca", "leasehold:dev/n1"))
            .withClientPort(port)
            .withClientRevokers(Set.of("*"))
            .withClientMonitors(Set.of("monitor"))
            .withClientPrefixes(PREFIXES);
    member = RaftLeases.start(config);
    join(member.inspector().list());
  }

  @AfterEach
  void closeClients() {
    clients.forEach(RemoteLeases::close);
  }

  @ParameterizedTest
  @CsvSource({"billing, shop", "shop, billing"})
  void noCommandOrReadReachesTheOtherApplication(String own, String other) throws Exception {
    try (RawClient holder = stream(other);
        RawClient client = stream(own)) {
      String name = other + "/held";
      SessionId theirs = Requests.session(other, 0);
      long opened = holder.commit(theirs, 1, Requests.OPEN).index();
      BatchReply grant = holder.commit(theirs, opened + 1, Requests.acquire(name));
      long token = ((Reply.Granted) grant.replies().getFirst()).token();

      walkCommands(client, own, name, token, theirs);
      walkReads(client, name, theirs);

      LeaseStatus after = join(member.inspector().find(name)).orElseThrow();
      assertThat(after)
          .extracting(LeaseStatus::fencingToken, LeaseStatus::waiters, LeaseStatus::revoked)
          .containsExactly(token, 0, false);
      holder.commit(theirs, opened + 2, new Command.CloseSession());
    }
  }

  private static void walkCommands(
      RawClient client, String own, String name, long token, SessionId theirs)
      throws InterruptedException {
    String denied =
        "Refused[reason=client %s/%s has no right to %%s lease \"%s\"".formatted(own, own, name);
    Map<Command, String> results = new LinkedHashMap<>();
    results.put(Requests.acquire(name), denied.formatted("acquire"));
    results.put(Requests.acquire(name).withReclaim(true, ""), denied.formatted("acquire"));
    results.put(new Command.Revoke(name, token, "why", false), denied.formatted("revoke"));
    results.put(new Command.Revoke(name, token, "why", true), denied.formatted("revoke"));
    results.put(
        new Command.SaveCheckpoint(name, token, "x", false),
        denied.formatted("save the checkpoint of"));
    results.put(
        new Command.DeleteCheckpoint(name, token), denied.formatted("delete the checkpoint of"));
    results.put(
        new Command.DiscardCheckpoint(name, "why"), denied.formatted("delete the checkpoint of"));
    results.put(new Command.OpenGate(), "DENIED");
    results.put(new Command.Confirm(name, token), "NotHeld");
    results.put(new Command.Release(name, token), "NotHeld");
    results.put(new Command.Leave(name, 1), "NotHeld");
    results.put(new Command.Reconcile(), "Held[holds=[], waiting=[]]");
    results.put(new Command.Expire(name, theirs, 1), "DENIED");
    results.put(new Command.ExpireSession(theirs), "DENIED");
    results.put(Requests.OPEN, "Refused[reason=the session is open already");
    results.put(new Command.CloseSession(), "SessionClosed");
    results.put(new Command.AbandonSession(), "SessionClosed");
    assertThat(results.keySet())
        .<Class<?>>map(Object::getClass)
        .as("every kind of command")
        .containsOnly(Command.class.getPermittedSubclasses());

    int sessions = 0;
    for (Map.Entry<Command, String> row : results.entrySet()) {
      SessionId session = Requests.session(own, ++sessions);
      long next = client.commit(session, 1, Requests.OPEN).index() + 1;
      assertThat(result(client, session, next, row.getKey())).startsWith(row.getValue());
      assertThat(result(client, theirs, next, row.getKey())).isEqualTo("DENIED");
    }
  }

  private static String result(RawClient client, SessionId session, long sequence, Command command)
      throws InterruptedException {
    Response response = client.ask(Requests.propose(Batch.of(session, sequence, List.of(command))));
    return response.hasReply()
        ? Requests.reply(response).replies().getFirst().toString()
        : response.getFailure().getCode().name();
  }

  private static void walkReads(RawClient client, String name, SessionId theirs)
      throws InterruptedException {
    for (Read.QueryCase kind : Read.QueryCase.values()) {
      Read.Builder read = Read.newBuilder();
      Response response =
          client.ask(
              Requests.read(
                  switch (kind) { // no default case, so an untested kind fails to compile
                    case FIND -> read.setFind(name);
                    case PAGE -> read.setPage(Read.Page.newBuilder().setPrefix(name).setLimit(9));
                    case CLAIMS ->
                        read.setClaims(ClientCodec.claimsQuery(theirs, Optional.empty(), 9));
                    case FIND_CHECKPOINT -> read.setFindCheckpoint(name);
                    case CHECKPOINT_PAGE ->
                        read.setCheckpointPage(Read.Page.newBuilder().setPrefix(name).setLimit(9));
                    case FOLLOW ->
                        read.setFollow(Read.Follow.newBuilder().setQueue(name + "/permits#"));
                    case LOOKUPS ->
                        read.setLookups(
                            Read.Lookups.newBuilder()
                                .addQueries(Read.newBuilder().setFind(name))
                                .addQueries(Read.newBuilder().setFindCheckpoint(name)));
                    case ALL -> read.setAll(Read.All.getDefaultInstance());
                    case QUERY_NOT_SET -> read;
                  }));
      switch (kind) {
        case FOLLOW -> {
          assertThat(response.getBodyCase()).isEqualTo(Response.BodyCase.FOLLOWED);
          assertThat(response.getFollowed()).isFalse();
        }
        case LOOKUPS ->
            assertThat(response.getLookups().getResultsList())
                .map(result -> result.getFailure().getCode())
                .containsExactly(Failure.Code.DENIED, Failure.Code.DENIED);
        case ALL, QUERY_NOT_SET -> {
          assertThat(response.hasFailure()).isFalse();
          assertThat(response.getLeases().getLeasesList())
              .map(LeasePage.Lease::getName)
              .doesNotContain(name);
        }
        default ->
            assertThat(response.getFailure().getCode())
                .as("%s", kind)
                .isEqualTo(Failure.Code.DENIED);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing", "monitor"})
  void everyAdminRequestIsDeniedExceptAMonitorsReads(String identity) throws IOException {
    ManagedChannel channel = RawClient.channel(port, tls(identity));
    try {
      for (AdminRequest.BodyCase kind : AdminRequest.BodyCase.values()) {
        AdminRequest.Builder request = AdminRequest.newBuilder().setCluster("dev");
        Optional.ofNullable(AdminRequest.getDescriptor().findFieldByNumber(kind.getNumber()))
            .ifPresent(field -> request.setField(field, request.getField(field)));
        assertThat(request.getBodyCase()).isEqualTo(kind);

        AdminResponse response = join(AdminProtocol.call(channel, request.build(), LIMIT));

        if (identity.equals("monitor") && kind == AdminRequest.BodyCase.STATUS) {
          assertThat(response.getStatus().getMembersList()).hasSize(1);
        } else if (identity.equals("monitor") && kind == AdminRequest.BodyCase.CLIENTS) {
          assertThat(response.hasClients()).isTrue();
        } else {
          assertThat(response.getFailure().getMessage())
              .as("%s", kind)
              .startsWith("client " + identity + " has no right");
        }
      }
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void unlistedMonitorGetsOnlyTheStatus() {
    RemoteLeases monitor = connect("monitor");

    assertThat(join(monitor.admin().status()).leader()).hasValue("n1");
    assertDenied(monitor.admin().snapshot("n1"), "client-admins");
    assertDenied(monitor.lease(settings("monitor/a")).acquire(), "monitor=PREFIX");
    assertDenied(monitor.inspector().list(), "monitor=PREFIX");
    assertThat(join(monitor.health()).problem().orElseThrow()).contains("monitor=PREFIX");
  }

  @Test
  void pagesAreFullAndOrderedAcrossPrefixes() {
    RemoteLeases billing = connect("billing");
    List<String> names =
        List.of("page/a/1", "page/a/nested/1", "page/c/1", "page/c/2", "page/\uFF21", "page/😀");
    names.forEach(name -> held(billing, name));
    held(connect("shop"), "page/b/1");

    for (int size = 1; size <= names.size(); size++) {
      for (int from = 0; from <= names.size(); from += size) {
        assertThat(
                join(
                    billing
                        .inspector()
                        .listPrefix("page/", from == 0 ? "" : names.get(from - 1), size)))
            .map(LeaseStatus::name)
            .isEqualTo(names.subList(from, Math.min(names.size(), from + size)));
      }
    }
  }

  @Test
  void deniedCallsFailWithoutWaitingAndTheClientKeepsItsLeasesAndConnection() {
    MeterRegistry meters = new SimpleMeterRegistry();
    try (RemoteLeases billing = RemoteLeases.builder(remote("billing")).meters(meters).connect();
        RecordedLog log = RecordedLog.of(Partitions.class)) {
      Lease own = held(billing, "billing/kept");
      LeaseSettings foreign = settings("shop/a");

      for (CompletionStage<?> call :
          List.of(
              billing.lease(foreign).acquire(TTL),
              billing.timedLease("shop/a", "a").orElseThrow().acquire(TTL),
              billing.inspector().find("shop/a"),
              billing.inspector().listPrefix("shop/a", "", 1),
              billing.inspector().revoke("shop/a", 1, "why"),
              LeaseSemaphore.of(billing, foreign, 2).acquireAsync(TTL),
              ReadWriteLease.of(billing, foreign).acquireReadAsync(TTL),
              ReadWriteLease.of(billing, foreign).acquireWriteAsync(TTL))) {
        assertDenied(call, "client billing/", "\"shop/a");
      }
      try (Partitions group = partitions(billing, "shop/denied")) {
        awaitUntil(() -> !log.linesWith("shop/denied").isEmpty());
        assertThat(log.linesWith("shop/denied").getFirst())
            .startsWith("ERROR")
            .contains("client billing/");
        assertThat(group.owned()).isEmpty();
      }

      assertThat(join(billing.health()).problem()).isEmpty();
      assertThat(meters.get("leasehold.remote.connects").functionCounter().count()).isOne();
      assertThat(
              join(
                  billing
                      .inspector()
                      .revoke("billing/kept", own.fencingToken().orElseThrow(), "own")))
          .isTrue();
    }
  }

  @Test
  void recipesAndIntegrationsWorkWithinAPrefix() throws Exception {
    RemoteLeases shop = connect("shop");
    LeaseSemaphore semaphore = LeaseSemaphore.of(shop, settings("shop/exports"), 1);
    ReadWriteLease catalog = ReadWriteLease.of(shop, settings("shop/catalog"));
    handOver(semaphore.acquire(LIMIT), semaphore.acquireAsync(LIMIT), "shop/exports/permits#");
    handOver(catalog.acquireWrite(LIMIT), catalog.acquireReadAsync(LIMIT), "shop/catalog/readers/");
    catalog.acquireWrite(LIMIT).close();
    LeaseScope.acquireAll(shop, List.of("shop/x", "shop/y"), TTL, LIMIT).close();
    for (Lock lock :
        List.of(
            new LeaseLock(shop.lease(settings("shop/lock"))),
            new LeaseLockRegistry(shop, settings("shop/locks/")).obtain("key"))) {
      assertThat(lock.tryLock()).isTrue();
      lock.unlock();
    }
    try (Singleton singleton =
            Singleton.builder(shop, settings("shop/poller"))
                .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()));
        Partitions first = partitions(shop, "shop/orders");
        Partitions second = partitions(shop, "shop/orders")) {
      awaitUntil(() ->
          singleton.state() == Singleton.State.RUNNING
              && first.owned().size() == 1
              && second.owned().size() == 1);
    }
    try (LeaseLockProvider locks = new LeaseLockProvider(shop, "a")) {
      locks
          .lock(new LockConfiguration(ClockProvider.now(), "shop/job", Duration.ofHours(1), TTL))
          .orElseThrow()
          .unlock();
      assertThat(join(shop.inspector().find("shop/job")).orElseThrow().ttl())
          .isLessThanOrEqualTo(TTL);
    }
    Vertx vertx = Vertx.vertx();
    try {
      join(new LeaseLocks(vertx, shop, settings("vertx"))
              .getLock("shop/report")
              .toCompletionStage())
          .release();
    } finally {
      join(vertx.close().toCompletionStage());
    }
  }

  @Test
  void restartWithOtherRightsKeepsHeldLeasesAndResumesADeniedWatch() {
    RemoteLeases shop = connect("shop");
    Lease lease = held(shop, "shop/old");
    TimedLease timed = shop.timedLease("shop/timed", "a").orElseThrow();
    assertThat(join(timed.acquire(TTL))).isTrue();
    CompletableFuture<LeaseEvent> seen = new CompletableFuture<>();
    try (RecordedLog log = RecordedLog.of("io.leasehold.raft.internal.lease.LeaseWatch")) {
      var _ = shop.inspector().watch("renamed/a", seen::complete);
      awaitUntil(() -> !log.warningsWith("renamed/a").isEmpty());
      assertThat(seen).isNotDone();

      restart(config.withClientPrefixes(Map.of("shop", Set.of("renamed/"))));

      assertThat(seen).succeedsWithin(LIMIT);
      assertThat(log.warningsWith("renamed/a")).hasSize(1);
      assertThat(join(lease.acquire())).isTrue();
      join(lease.release());
      assertDenied(lease.acquire(), "shop/old");
      assertDenied(timed.expireAfter(TTL.dividedBy(2)), "shop/timed");
      assertThat(join(timed.expireAfter(TTL))).isTrue();
    } finally {
      shop.close();
      restart(config);
    }
  }

  @Test
  void recipesMakeWayForTheOtherApplicationWhenASharedPrefixIsWithdrawn() throws Exception {
    MemberConfig shared =
        config.withClientPrefixes(Map.of("shop", Set.of("both/"), "billing", Set.of("both/")));
    restart(shared);
    RemoteLeases shop = connect("shop");
    RemoteLeases billing = connect("billing");
    LeaseSemaphore exports = LeaseSemaphore.of(billing, settings("both/exports"), 1);
    HeldLease permit = exports.acquire(LIMIT);
    HeldLease writer = ReadWriteLease.of(billing, settings("both/catalog")).acquireWrite(LIMIT);
    try (Partitions leaving = partitions(shop, "both/orders");
        Partitions staying = partitions(billing, "both/orders")) {
      List<CompletionStage<?>> waiters =
          List.of(
              LeaseSemaphore.of(shop, settings("both/exports"), 1).acquireAsync(TTL),
              ReadWriteLease.of(shop, settings("both/catalog")).acquireReadAsync(TTL));
      for (String waiting : List.of("both/exports/permits#", "both/catalog/readers/")) {
        awaitUntil(() -> !join(member.inspector().listPrefix(waiting, "", 1)).isEmpty());
      }
      awaitUntil(() -> leaving.owned().size() == 1 && staying.owned().size() == 1);

      restart(
          config.withClientPrefixes(Map.of("shop", Set.of("shop/"), "billing", Set.of("both/"))));

      waiters.forEach(waiter -> assertDenied(waiter, "client shop/"));
      permit.close();
      writer.close();
      exports.acquire(LIMIT).close();
      ReadWriteLease.of(billing, settings("both/catalog")).acquireWrite(LIMIT).close();
      awaitUntil(() -> staying.owned().size() == 2 && leaving.ownerOf(0).isEmpty());
      assertThat(shop.warning()).get().asString().contains("suspended", "both/");

      restart(shared);
      awaitUntil(() -> shop.warning().isEmpty() && leaving.ownerOf(0).isPresent());
    } finally {
      shop.close();
      billing.close();
      restart(config);
    }
  }

  private static void restart(MemberConfig changed) {
    member.close();
    member = RaftLeases.start(changed);
    join(member.inspector().list());
  }

  private static void handOver(
      HeldLease holder, CompletionStage<? extends HeldLease> waiter, String waiting) {
    awaitUntil(() -> !join(member.inspector().listPrefix(waiting, "", 1)).isEmpty());
    holder.close();
    join(waiter).close();
  }

  private static Partitions partitions(LeaseProvider leases, String name) {
    return Partitions.builder(
            leases, LeaseSettings.of(name, UUID.randomUUID().toString(), Duration.ofSeconds(10)), 2)
        .start(context -> context.sleep(ChronoUnit.FOREVER.getDuration()));
  }

  private static void assertDenied(CompletionStage<?> call, String... parts) {
    assertThat(awaitFailure(call, LIMIT))
        .isInstanceOf(LeaseDeniedException.class)
        .hasMessageContainingAll(parts);
  }

  private static RemoteLeasesConfig remote(String identity) {
    return RemoteLeasesConfig.of("dev", "127.0.0.1:" + port)
        .withTls(FILES.get(identity))
        .withRequestTimeout(LIMIT);
  }

  private RemoteLeases connect(String identity) {
    RemoteLeases client = RemoteLeases.connect(remote(identity));
    clients.add(client);
    return client;
  }

  private static Optional<SslContext> tls(String identity) throws IOException {
    return Optional.of(new ClientTls(identity, "dev", FILES.get(identity), Instant::now).context());
  }

  private static RawClient stream(String identity) throws IOException, InterruptedException {
    RawClient client = new RawClient(port, tls(identity));
    client.ask(Requests.hello("dev", identity));
    return client;
  }

  private static LeaseSettings settings(String name) {
    return LeaseSettings.of(name, "a", TTL);
  }

  private static Lease held(RemoteLeases client, String name) {
    Lease lease = client.lease(settings(name));
    assertThat(join(lease.acquire())).isTrue();
    return lease;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void fiftyJobsRunThroughOneClientWithTheDefaultLimits() {
    RemoteLeases shop = connect("shop");
    AtomicLong minute = new AtomicLong();
    List<Singleton> jobs =
        IntStream.range(0, 50)
            .mapToObj(job ->
                Singleton.builder(
                        shop,
                        LeaseSettings.of("shop/job" + job, "a", TTL)
                            .withRenewalInterval(Duration.ofMillis(500)))
                    .clock(() -> Instant.ofEpochSecond(60 * minute.get()))
                    .every(Duration.ofMinutes(1))
                    .start(_ -> {}))
            .toList();

    // In real time, a job's first claim would have expired before its fourth.
    for (; minute.get() < 4; minute.incrementAndGet()) {
      awaitAsserted(() ->
          assertThat(jobs).allMatch(job -> job.statistics().taskStarts() == minute.get() + 1));
    }
  }
}
