package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.codec.Fixtures;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.codec.RowCodec;
import io.leasehold.store.protocol.proto.AdminProtos;
import io.leasehold.store.protocol.proto.ClientProtos;
import io.leasehold.store.protocol.proto.ClientProtos.ClaimCursor;
import io.leasehold.store.protocol.proto.ClientProtos.ClaimList;
import io.leasehold.store.protocol.proto.ClientProtos.Endpoint;
import io.leasehold.store.protocol.proto.ClientProtos.Events;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.LeasePage;
import io.leasehold.store.protocol.proto.ClientProtos.Ping;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import io.leasehold.store.protocol.proto.ClientProtos.Welcome;
import io.leasehold.store.protocol.proto.IntroductionProto;
import io.leasehold.store.protocol.proto.ReplyProto;
import io.leasehold.store.protocol.proto.SessionIdProto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.Descriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.EnumDescriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.OneofDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Released clients and members still understand this version. Release 2 wrote the fixtures from
 * {@link #schema}, {@link #requests} and {@link #responses}, and each later release a schema. New
 * fields need no change here.
 */
final class ClientProtocolFixturesTest {

  private static final long TTL = 10_000_000_000L;
  private static final long TOKEN = 1_700_000_000_000_001L;
  private static final SessionId SESSION = new SessionId(0x0123456789abcdefL, -2);
  private static final Holder HOLDER = new Holder(SESSION, "client/billing", "grüße");
  private static final HeldLease LEASE =
      new HeldLease("jobs/a", HOLDER, TOKEN, TTL, 3, OptionalLong.empty(), List.of(), "host:1");
  private static final List<Event> EVENTS =
      List.of(
          new Event.Granted("jobs/a", HOLDER, TOKEN, TTL, 3, "host:1"),
          new Event.Released("jobs/a", HOLDER, TOKEN));
  private static final ClaimCursor CURSOR =
      ClaimCursor.newBuilder().setTtlNanos(TTL).setName("jobs/a").setAcquisitionId(3).build();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "schema-1.txt",
        "schema-f9b15d6.txt",
        "schema-60ee112.txt",
        "schema-453f611.txt",
        "schema-9e58e06.txt",
        "schema-669351e.txt",
        "schema-0b0cd96.txt",
        "schema-aadfe0c.txt"
      })
  void releasedFieldsKeepTheirNamesNumbersAndTypes(String fixture) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(fixture)) {
      List<String> released =
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.startsWith("#"))
              .toList();

      assertThat(released).isNotEmpty().isSubsetOf(schema());
    }
  }

  @Test
  void requestsAreReadAndWrittenAsReleased() {
    Fixtures.check(
        getClass(),
        "requests-1.txt",
        requests(),
        Request::toByteArray,
        bytes -> ClientProtocol.CONNECT.parseRequest(new ByteArrayInputStream(bytes)));
  }

  @Test
  void responsesAreReadAndWrittenAsReleased() {
    Map<String, Response> responses = responses();
    Fixtures.check(
        getClass(),
        "responses-1.txt",
        responses,
        Response::toByteArray,
        bytes -> ClientProtocol.CONNECT.parseResponse(new ByteArrayInputStream(bytes)));

    assertThat(ClientCodec.events(responses.get("events").getEvents())).isEqualTo(EVENTS);
    assertThat(ClientCodec.leases(responses.get("leases").getLeases()))
        .containsExactly(new LeaseReading(LEASE, TTL - 1, 2));
    assertThat(ClientCodec.claims(SESSION, responses.get("claims").getClaims()).held())
        .isEqualTo(
            new Reply.Held(List.of(new Reply.Hold("jobs/a", "grüße", TOKEN, 3)), List.of(4L)));
  }

  /**
   * Returns a line for each gRPC method, field and enum value of the client port, and for the
   * fields of the members' introductions.
   */
  static List<String> schema() {
    List<String> lines = new ArrayList<>();
    lines.add(ClientProtocol.CONNECT.getFullMethodName() + " " + ClientProtocol.CONNECT.getType());
    ClientProtos.getDescriptor().getMessageTypes().forEach(message -> describe(message, lines));
    lines.add(AdminProtocol.CALL.getFullMethodName() + " " + AdminProtocol.CALL.getType());
    AdminProtos.getDescriptor().getMessageTypes().forEach(message -> describe(message, lines));
    IntroductionProto.getDescriptor()
        .getFile()
        .getMessageTypes()
        .forEach(message -> describe(message, lines));
    return lines;
  }

  private static void describe(Descriptor message, List<String> lines) {
    for (FieldDescriptor field : message.getFields()) {
      OneofDescriptor oneof = field.getRealContainingOneof();
      String type =
          switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
          };
      lines.add(
          "%s = %s %s%s%s"
              .formatted(
                  field.getFullName(),
                  field.getNumber(),
                  field.isRepeated() ? "repeated " : "",
                  type,
                  oneof == null ? "" : " in " + oneof.getName()));
    }
    for (EnumDescriptor type : message.getEnumTypes()) {
      type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }
    message.getNestedTypes().forEach(nested -> describe(nested, lines));
  }

  static Map<String, Request> requests() {
    Batch batch =
        Batch.of(
            SESSION,
            9,
            List.of(new Command.Acquire("jobs/a", "grüße", TTL, 3, true, true, "host:1", "old")));
    Map<String, Request> all = new TreeMap<>();
    all.put(
        "hello",
        request()
            .setHello(
                Hello.newBuilder()
                    .setCluster("shop")
                    .setName("billing")
                    .setSecret(ByteString.copyFromUtf8("0123456789abcdef".repeat(2))))
            .build());
    all.put(
        "propose",
        request()
            .setPropose(
                Propose.newBuilder()
                    .setBatch(ByteString.copyFrom(new BatchCodec(Limits.DEFAULT).encode(batch)))
                    .setAttempt(2)
                    .setMaxDelayNanos(TTL / 2))
            .build());
    all.put("read", request().setRead(read()).build());
    all.put("read-find", request().setRead(read().setFind("jobs/a")).build());
    Read.Page.Builder page =
        Read.Page.newBuilder().setPrefix("jobs/").setAfter("jobs/a").setLimit(500);
    all.put("read-page", request().setRead(read().setPage(page)).build());
    all.put("read-all", request().setRead(read().setAll(Read.All.getDefaultInstance())).build());
    Read.Claims.Builder claims =
        Read.Claims.newBuilder()
            .setSession(SessionIdProto.newBuilder().setHigh(SESSION.high()).setLow(SESSION.low()))
            .setAfter(CURSOR)
            .setLimit(600);
    all.put("read-claims", request().setRead(read().setClaims(claims)).build());
    all.put(
        "watch", request().setWatch(Watch.newBuilder().setName("jobs/").setPrefix(true)).build());
    all.put("unwatch", request().setUnwatch(Watch.newBuilder().setName("jobs/a")).build());
    all.put("ping", request().setPing(Ping.getDefaultInstance()).build());
    return all;
  }

  static Map<String, Response> responses() {
    Topology topology =
        Topology.newBuilder()
            .addMembers(Endpoint.newBuilder().setMember("n1").setAddress("one:7201"))
            .addMembers(Endpoint.newBuilder().setMember("n2").setAddress("two:7201"))
            .setLeader("n2")
            .setNotReady("no quorum")
            .setReconnectSpreadMillis(1_500)
            .build();
    Map<String, Response> all = new TreeMap<>();
    all.put("empty", response().build());
    all.put(
        "welcome",
        response()
            .setWelcome(
                Welcome.newBuilder()
                    .setMember("n1")
                    .setIndex(41)
                    .setTopology(topology)
                    .setNode("client/billing"))
            .build());
    BatchReply reply =
        new BatchReply(
            BatchReply.Status.APPLIED, 42, List.of(), false, List.of(new Reply.Granted(TOKEN)), 5);
    all.put(
        "reply", response().setReply(ByteString.copyFrom(new ReplyCodec().encode(reply))).build());
    LeasePage.Lease.Builder lease =
        LeasePage.Lease.newBuilder()
            .setName(LEASE.name())
            .setRow(ByteString.copyFrom(new RowCodec().encode(LEASE)))
            .setWaiters(2)
            .setRemainingNanos(TTL - 1);
    all.put(
        "leases",
        response().setLeases(LeasePage.newBuilder().setIndex(42).addLeases(lease)).build());
    ReplyProto.Held.Builder held =
        ReplyProto.Held.newBuilder()
            .addHolds(
                ReplyProto.Hold.newBuilder()
                    .setName("jobs/a")
                    .setToken(TOKEN)
                    .setOwner("grüße")
                    .setAcquisitionId(3))
            .addWaiting(4);
    ClaimList.Builder claims =
        ClaimList.newBuilder().setHeld(ReplyProto.newBuilder().setHeld(held)).setNext(CURSOR);
    all.put("claims", response().setClaims(claims).build());
    for (String code : List.of("UNAVAILABLE", "LIMIT", "DENIED", "INVALID")) {
      Failure.Builder failure =
          Failure.newBuilder()
              .setCode(Failure.Code.valueOf(code))
              .setMessage("the cause")
              .setNotApplied(true);
      all.put("failure-" + code.toLowerCase(Locale.ROOT), response().setFailure(failure).build());
    }
    all.put("topology", Response.newBuilder().setTopology(topology).build());
    Events.Builder events = Events.newBuilder().setIndex(43);
    EVENTS.forEach(event -> events.addEvents(ClientCodec.toProto(event)));
    all.put("events", Response.newBuilder().setEvents(events).build());
    all.put("gap", Response.newBuilder().setGapIndex(44).build());
    return all;
  }

  private static Request.Builder request() {
    return Request.newBuilder().setId(300);
  }

  private static Read.Builder read() {
    return Read.newBuilder().setIndex(42);
  }

  private static Response.Builder response() {
    return Response.newBuilder().setId(300);
  }
}
