package io.leasehold.harness.neighbours;

import static io.leasehold.harness.neighbours.Call.Trait.ACCUMULATES;
import static io.leasehold.harness.neighbours.Call.Trait.ADMIN;
import static io.leasehold.harness.neighbours.Call.Trait.INVALID;
import static io.leasehold.harness.neighbours.Call.Trait.IN_SESSION;

import io.leasehold.harness.neighbours.Call.Trait;
import io.leasehold.harness.neighbours.Call.Turn;
import io.leasehold.internal.queue.QueueLayout;
import io.leasehold.store.Member;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.MemberAddress;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.Ping;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import io.leasehold.store.protocol.proto.SessionIdProto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Every HTTP route and every request of the client port. Administrative requests do their work, but
 * leave the leader and the members as they are.
 */
final class Calls {

  /** A lease that another application holds throughout. */
  static final String HELD = Members.stock(Members.STOCK - 1);

  private static final long TTL_NANOS = Duration.ofSeconds(15).toNanos();
  private static final int ACQUIRES_PER_BATCH = 10;

  /** Above any log index, as a session's later batches must be. */
  private static final long FIRST_SEQUENCE = 1L << 40;

  private static final BatchCodec BATCHES = new BatchCodec(Limits.DEFAULT);
  private static final AdminRequest.Empty EMPTY = AdminRequest.Empty.getDefaultInstance();

  /** Is well-formed, so a member must ask the store. */
  private static final String UNKNOWN_HOLD =
      "{'holdId':'%016x%016x%016x%016x'}".formatted(1, 1, TTL_NANOS, 1);

  static final List<Call> ALL =
      Stream.of(writes(), reads(), client(), admin()).flatMap(List::stream).toList();

  private Calls() {}

  static Call of(String word) {
    return ALL.stream()
        .filter(call -> call.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown request '%s'; expected one of %s"
                    .formatted(word, ALL.stream().map(Call::word).toList())));
  }

  private static List<Call> writes() {
    String held = "/leases/" + HELD + "/acquire";
    String caller = "{'owner':'neighbour','ttl':'15s','renewal':'caller'";
    String node = "{'owner':'neighbour','ttl':'15s','renewal':'node'}";
    return List.of(
        post("poll", held, caller + "}"),
        post("poll-node", held, "{'owner':'neighbour-{new}','ttl':'15s','renewal':'node'}"),
        post("wait-briefly", held, caller + ",'wait':'50ms'}"),
        post("wait", held, caller + ",'wait':'1h'}"),
        post("acquire", "/leases/neighbour-{new}/acquire", caller + "}", ACCUMULATES),
        // The node renews these until the end of the run, so their number is limited.
        post("acquire-node", "/leases/neighbour-node-{few}/acquire", node, ACCUMULATES),
        post("renew", "/leases/neighbour-{new}/renew", UNKNOWN_HOLD),
        post("release", "/leases/neighbour-{new}/release", UNKNOWN_HOLD),
        post("release-node", "/leases/neighbour-node-{few}/release", "{'owner':'neighbour'}"),
        http("revoke", "DELETE", "/leases/" + HELD + "?token=1", ADMIN),
        post("transfer", "/transfer", "{'to':'{leader}'}", ADMIN),
        post("add", "/members", "{'id':'{leader}','address':'{address}'}", ADMIN),
        http("remove", "DELETE", "/members/nobody", ADMIN, INVALID),
        post("snapshot", "/snapshot", "", ADMIN));
  }

  private static List<Call> reads() {
    List<Call> calls = new ArrayList<>();
    for (String method : List.of("GET", "HEAD")) {
      String prefix = method.toLowerCase(Locale.ROOT) + "-";
      calls.add(http(prefix + "lease", method, "/leases/" + HELD));
      calls.add(http(prefix + "leases", method, "/leases"));
      calls.add(http(prefix + "root", method, "/"));
      calls.add(http(prefix + "status", method, "/status?tolerance=true"));
      calls.add(http(prefix + "health", method, "/health"));
      calls.add(http(prefix + "live", method, "/live"));
      calls.add(http(prefix + "metrics", method, "/metrics"));
      calls.add(http(prefix + "digest", method, "/digest", ADMIN));
    }
    calls.add(http("get-page", "GET", "/leases?limit=1000"));
    calls.add(http("get-events", "GET", "/events"));
    calls.add(http("get-backup", "GET", "/backup", ADMIN));
    return calls;
  }

  private static Request.Builder lookups() {
    Read find = Read.newBuilder().setFind(HELD).build();
    Read.Lookups.Builder most =
        Read.Lookups.newBuilder()
            .addAllQueries(Collections.nCopies(ClientProtocol.LOOKUPS_MAX, find));
    return read(Read.newBuilder().setLookups(most.setConfirm(true)));
  }

  private static List<Call> client() {
    return List.of(
        client("hello", _ -> hello(new byte[0]), INVALID),
        client("open", turn -> open(turn.sessions().id(turn.count())), ACCUMULATES),
        client("close", Calls::openOrClose),
        client("acquire", turn -> inSession(turn, acquires(turn)), IN_SESSION, ACCUMULATES),
        client("renew", turn -> inSession(turn, List.of()), IN_SESSION),
        client(
            "release", turn -> inSession(turn, List.of(new Command.Release(HELD, 1))), IN_SESSION),
        client("reconcile", turn -> inSession(turn, List.of(new Command.Reconcile())), IN_SESSION),
        client("read", _ -> read(Read.newBuilder())),
        client("find", _ -> read(Read.newBuilder().setFind(HELD))),
        client(
            "page", _ -> read(Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(5_000)))),
        client("all", _ -> read(Read.newBuilder().setAll(Read.All.getDefaultInstance()))),
        client("checkpoint", _ -> read(Read.newBuilder().setFindCheckpoint(HELD))),
        client(
            "checkpoints",
            _ -> read(Read.newBuilder().setCheckpointPage(Read.Page.newBuilder().setLimit(1_000)))),
        client("claims", turn -> claims(turn.sessions().id(0)), IN_SESSION),
        client("lookups", _ -> lookups()),
        client("follow", Calls::follow),
        client("watch", turn -> Request.newBuilder().setWatch(watch(turn)), ACCUMULATES),
        client("unwatch", turn -> Request.newBuilder().setUnwatch(watch(turn))),
        client("ping", _ -> Request.newBuilder().setPing(Ping.getDefaultInstance())));
  }

  private static List<Call> admin() {
    return List.of(
        admin("report", (request, _) -> request.setReport(EMPTY)),
        admin("status", (request, _) -> request.setStatus(EMPTY)),
        admin(
            "add",
            (request, leader) ->
                request.setAdd(
                    MemberAddress.newBuilder().setId(leader.id()).setAddress(leader.address()))),
        admin("remove", (request, _) -> request.setRemove("nobody"), INVALID),
        admin("transfer", (request, leader) -> request.setTransfer(leader.id())),
        admin("snapshot", (request, leader) -> request.setSnapshot(leader.id())),
        admin(
            "digest",
            (request, leader) ->
                request.setDigest(AdminRequest.DigestAt.newBuilder().setMember(leader.id()))),
        admin("backup", (request, _) -> request.setBackup(EMPTY)),
        admin("ping", (request, _) -> request.setPing(EMPTY)),
        admin("clients", (request, _) -> request.setClients(EMPTY)),
        admin("usage", (request, _) -> request.setUsage(EMPTY)));
  }

  static Request.Builder hello(byte[] secret) {
    return Request.newBuilder()
        .setHello(Hello.newBuilder().setName("neighbour").setSecret(ByteString.copyFrom(secret)));
  }

  static Request.Builder open(SessionId session) {
    return propose(session, 1, List.of(new Command.OpenSession("neighbour", TTL_NANOS)));
  }

  private static Request.Builder openOrClose(Turn turn) {
    SessionId session = turn.sessions().id(turn.count() / 2);
    return turn.count() % 2 == 0
        ? open(session)
        : propose(session, FIRST_SEQUENCE, List.of(new Command.CloseSession()));
  }

  /** Names a new queue each time, which the member has to read. */
  private static Request.Builder follow(Turn turn) {
    String queue = QueueLayout.ofSemaphore("neighbour-queue-" + turn.serial()).prefix();
    return read(Read.newBuilder().setFollow(Read.Follow.newBuilder().setQueue(queue).setTicket(1)));
  }

  private static List<Command> acquires(Turn turn) {
    return IntStream.range(0, ACQUIRES_PER_BATCH)
        .mapToLong(i -> turn.serial() * ACQUIRES_PER_BATCH + i)
        .<Command>mapToObj(id ->
            new Command.Acquire("neighbour-client-" + id, "neighbour", TTL_NANOS, id, false, false))
        .toList();
  }

  private static Request.Builder inSession(Turn turn, List<Command> commands) {
    return propose(turn.sessions().id(0), FIRST_SEQUENCE + turn.count(), commands);
  }

  private static Request.Builder propose(SessionId session, long sequence, List<Command> commands) {
    byte[] batch = BATCHES.encode(Batch.of(session, sequence, commands));
    return Request.newBuilder()
        .setPropose(Propose.newBuilder().setBatch(ByteString.copyFrom(batch)));
  }

  private static Request.Builder claims(SessionId session) {
    var id = SessionIdProto.newBuilder().setHigh(session.high()).setLow(session.low());
    return read(
        Read.newBuilder().setClaims(Read.Claims.newBuilder().setSession(id).setLimit(1_000)));
  }

  private static Request.Builder read(Read.Builder read) {
    return Request.newBuilder().setRead(read);
  }

  /** A connection's first watch selects every lease. */
  private static Watch.Builder watch(Turn turn) {
    return Watch.newBuilder()
        .setPrefix(true)
        .setName(turn.count() == 0 ? "" : "neighbour-" + turn.serial());
  }

  private static Call post(String word, String target, String body, Trait... traits) {
    return new Call.Http(word, "POST", target, body.replace('\'', '"'), Set.of(traits));
  }

  private static Call http(String word, String method, String target, Trait... traits) {
    return new Call.Http(word, method, target, "", Set.of(traits));
  }

  private static Call client(
      String word, Function<Turn, Request.Builder> request, Trait... traits) {
    return new Call.Client("client-" + word, request, Set.of(traits));
  }

  private static Call admin(
      String word,
      BiFunction<AdminRequest.Builder, Member, AdminRequest.Builder> body,
      Trait... traits) {
    return new Call.Admin(
        "admin-" + word,
        leader -> body.apply(AdminRequest.newBuilder().setCluster(Members.CLUSTER), leader),
        Set.copyOf(Stream.concat(Stream.of(ADMIN), Stream.of(traits)).toList()));
  }
}
