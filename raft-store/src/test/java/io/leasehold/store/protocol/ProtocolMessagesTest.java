package io.leasehold.store.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.SavedCheckpoint;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.core.CheckpointPage;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.codec.Fixtures;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.IntroductionProto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.TextFormat;
import org.junit.jupiter.api.Test;

/** The admin protocol and the client fields that releases 3 to 16 added, as each encoded them. */
final class ProtocolMessagesTest {
  private static final String REPORT =
      """
      report { node: 'n1' role: 'FOLLOWER' leader: 'n2' term: 3 applied_index: 41
        lease_time_nanos: 5 members { id: 'n1' address: 'one:7101' } listeners: 'n4'
        waits_for: 'a leader' warning: 'disk' member_warnings { member: 'n3' text: 'lag' }
        failure: 'removed' dismissed: true no_quorum: 'timeout' }
      """;

  @Test
  void newClientFieldsAreReadAndWrittenAsReleased() throws IOException {
    check("requests-f9b15d6.txt", requests(), ClientProtocol.CONNECT::parseRequest);
    check("responses-f9b15d6.txt", responses(), ClientProtocol.CONNECT::parseResponse);
  }

  @Test
  void adminMessagesAreReadAndWrittenAsReleased() throws IOException {
    check("admin-requests-f9b15d6.txt", adminRequests(), AdminProtocol.CALL::parseRequest);
    check("admin-responses-f9b15d6.txt", adminResponses(), AdminProtocol.CALL::parseResponse);
  }

  @Test
  void fieldsOfRelease4AreReadAndWrittenAsReleased() throws IOException {
    check("requests-60ee112.txt", standbyRequests(), ClientProtocol.CONNECT::parseRequest);
    check("responses-60ee112.txt", standbyResponses(), ClientProtocol.CONNECT::parseResponse);
    check("admin-responses-60ee112.txt", quorumResponses(), AdminProtocol.CALL::parseResponse);
  }

  @Test
  void fieldsOfRelease5AreReadAndWrittenAsReleased() throws IOException {
    check("requests-453f611.txt", pipelinedRequests(), ClientProtocol.CONNECT::parseRequest);
    check("responses-453f611.txt", responsesOfRelease5(), ClientProtocol.CONNECT::parseResponse);
    check("admin-requests-453f611.txt", usageRequests(), AdminProtocol.CALL::parseRequest);
    check("admin-responses-453f611.txt", usageResponses(), AdminProtocol.CALL::parseResponse);
  }

  @Test
  void fieldsOfRelease6AreReadAndWrittenAsReleased() throws IOException {
    check("responses-9e58e06.txt", backOffResponses(), ClientProtocol.CONNECT::parseResponse);
  }

  @Test
  void checkpointReadsAreReadAndWrittenAsReleased() throws IOException {
    Map<String, Request> requests =
        Map.of(
            "find",
            TextFormat.parse("read { index: 42 find_checkpoint: 'jobs/a' }", Request.class),
            "page",
            TextFormat.parse(
                "read { checkpoint_page { prefix: 'jobs/' after: 'jobs/a' limit: 500 } }",
                Request.class));
    CheckpointPage page =
        new CheckpointPage(42, true, List.of(new SavedCheckpoint("jobs/a", "grüße", 7, true)));
    Response response = Response.newBuilder().setCheckpoints(ClientCodec.toProto(page)).build();

    check("requests-0b0cd96.txt", requests, ClientProtocol.CONNECT::parseRequest);
    check(
        "responses-0b0cd96.txt",
        Map.of("checkpoints", response),
        ClientProtocol.CONNECT::parseResponse);
    assertThat(ClientCodec.checkpoints(response.getCheckpoints())).isEqualTo(page);
  }

  @Test
  void turnsAndAnnouncedStopsAreReadAndWrittenAsReleased() throws IOException {
    check("requests-aadfe0c.txt", followRequests(), ClientProtocol.CONNECT::parseRequest);
    check("responses-aadfe0c.txt", turnResponses(), ClientProtocol.CONNECT::parseResponse);
    check("introductions-aadfe0c.txt", introductions(), ProtocolMessagesTest::parseIntroduction);
  }

  @Test
  void releasedAdminResponsesKeepTheirMeaning() throws IOException {
    Map<String, AdminResponse> responses = adminResponses();

    assertThat(AdminCodec.status(responses.get("report").getReport()))
        .isEqualTo(
            new StoreStatus(
                "n1",
                StoreStatus.Role.FOLLOWER,
                Optional.of("n2"),
                3,
                41,
                5,
                List.of(Member.at("n1", "one:7101")),
                List.of("n4"),
                Optional.of("a leader"),
                Optional.of("disk"),
                Map.of("n3", "lag"),
                Optional.of("removed"),
                true));
    assertThat(AdminCodec.digest(responses.get("digest").getDigest()))
        .isEqualTo(new TableDigest(41, 5, 7, "ab"));
    assertThat(AdminCodec.backup(responses.get("backup").getBackup()))
        .isEqualTo(new BackupReport(41, 3, true, Duration.ofNanos(9)));
  }

  static Map<String, Request> requests() throws IOException {
    return parse(Request.class, "hello { cluster: 'shop' can_move: true member: 'n2' }");
  }

  static Map<String, Response> responses() throws IOException {
    return parse(
        Response.class,
        "topology { draining: true cluster_id: 'c1' voters: 3 }",
        "welcome { member: 'n1' topology { cluster_id: '' } }");
  }

  static Map<String, AdminRequest> adminRequests() throws IOException {
    return parse(
        AdminRequest.class,
        "report {}",
        "status {} cluster: 'shop' name: 'ops'",
        "add { id: 'n4' address: 'four:7101' }",
        "remove: 'n3'",
        "transfer: 'n2'",
        "snapshot: 'n1'",
        "digest { member: 'n2' index: 41 }",
        "backup {}",
        "ping {}");
  }

  static Map<String, AdminResponse> adminResponses() throws IOException {
    return parse(
        AdminResponse.class,
        "failure { code: INVALID message: 'is unknown' not_applied: true } field: 'id'",
        REPORT,
        """
        status { cluster: 'shop' reported_by: 'n1'
          members { member { id: 'n1' address: 'one:7101' } client_address: 'one:7201' %s }
          members { member { id: 'n4' address: 'four:7101' } listener: true unreachable: 'down' } }
        """
            .formatted(REPORT),
        "done: false",
        "index: 41",
        "digest { index: 41 lease_time_nanos: 5 last_token: 7 sha256: 'ab' }",
        "backup { bytes: 2 index: 41 leases: 3 majority_confirmed: true longest_ttl_nanos: 9 }",
        "chunk: 'PK'");
  }

  static Map<String, Request> standbyRequests() throws IOException {
    return parse(
        Request.class,
        "hello { cluster: 'shop' member: '/' avoided_member: 'n2' } standby: true",
        "ping {} standby: true");
  }

  static Map<String, Response> standbyResponses() throws IOException {
    return parse(Response.class, "welcome { member: 'n1' standbys: true } commits: 7");
  }

  static Map<String, AdminResponse> quorumResponses() throws IOException {
    return parse(
        AdminResponse.class,
        """
        report { node: 'n1' release: 4
          quorum { group: 'g1' voters: ['n1', 'n2'] previous_voters: 'n1' healthy: 'n2' } }
        """);
  }

  static Map<String, Request> pipelinedRequests() throws IOException {
    return parse(Request.class, "read { index: 42 find: 'jobs/a' after_proposal: true }");
  }

  static Map<String, Response> responsesOfRelease5() throws IOException {
    return parse(
        Response.class,
        "welcome { member: 'n1' reads_after_proposals: true }",
        "topology { members { member: 'n1' address: 'one:7201' ip: '\\x7f\\0\\0\\1' } }");
  }

  static Map<String, AdminRequest> usageRequests() throws IOException {
    return parse(AdminRequest.class, "clients {}", "usage {}");
  }

  static Map<String, AdminResponse> usageResponses() throws IOException {
    String billing =
        "identities { name: 'billing' connections: 2 sessions: 3 leases: 5 watches: 7 local_leases: 1 }";
    return parse(
        AdminResponse.class,
        "clients { %s warnings: 'near a quota' fleet_warning: 'would not fit' }".formatted(billing),
        "usage { %s clients: 2 clients_max: 9 warnings: 'near a quota' }".formatted(billing));
  }

  static Map<String, Response> backOffResponses() throws IOException {
    return parse(
        Response.class, "failure { message: 'is overloaded' not_applied: true back_off: true }");
  }

  static Map<String, Request> followRequests() throws IOException {
    return parse(Request.class, "read { index: 42 follow { queue: 'jobs/a/permits#' ticket: 7 } }");
  }

  static Map<String, Response> turnResponses() throws IOException {
    return parse(
        Response.class,
        "followed: true",
        "turn { ticket: 7 slot: 3 rejected: true others_wait: true }");
  }

  static Map<String, IntroductionProto> introductions() throws IOException {
    return parse(
        IntroductionProto.class,
        "damaged_table: true",
        "run { id: 9 stopping: true work_needs_millis: 20000 }");
  }

  private static IntroductionProto parseIntroduction(InputStream in) {
    try {
      return IntroductionProto.parseFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Parses protobuf's text format, and names each message after its first field. */
  private static <M extends Message> Map<String, M> parse(Class<M> type, String... texts)
      throws IOException {
    Map<String, M> messages = new TreeMap<>();
    for (String text : texts) {
      messages.put(text.split("[: ]", 2)[0], TextFormat.parse(text, type));
    }
    return messages;
  }

  private static <M extends Message> void check(
      String fixture, Map<String, M> messages, Function<InputStream, M> parser) {
    Fixtures.check(
        ProtocolMessagesTest.class,
        fixture,
        messages,
        Message::toByteArray,
        bytes -> parser.apply(new ByteArrayInputStream(bytes)));
  }
}
