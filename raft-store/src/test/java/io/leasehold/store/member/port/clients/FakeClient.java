package io.leasehold.store.member.port.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.connections.Caller;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A call to a {@link FakeMember} that records its responses. */
public final class FakeClient extends ServerCall<Request, Response> implements Caller {

  final List<Response> received = new ArrayList<>();
  final List<String> rejections = new ArrayList<>();
  final SessionId session;
  final ClientStream stream;
  Optional<Status.Code> closed = Optional.empty();
  public String description = "";
  public Metadata trailers = new Metadata();
  boolean reading = true;
  boolean disconnected;

  private final FakeMember member;
  private final Optional<String> identity;
  private long lastId;

  public FakeClient(FakeMember member, Optional<String> identity, String name) {
    this.member = member;
    this.identity = identity;
    this.session = Requests.session(name, 0);
    this.stream = new ClientStream(member.port, member.hub, this, this);
  }

  public void send(Request.Builder request) {
    stream.onMessage(request.setId(++lastId).build());
    member.time.runDue();
  }

  Response ask(Request.Builder request) {
    send(request);
    assertThat(last().getId()).isEqualTo(lastId);
    return last();
  }

  Response last() {
    return received.getLast();
  }

  FakeClient open() {
    assertThat(call(Requests.OPEN)).containsExactly(new Reply.SessionOpened());
    return this;
  }

  Batch batch(Command... commands) {
    return Batch.of(session, member.table.appliedIndex() + 1, List.of(commands));
  }

  BatchReply propose(Batch batch) {
    return Requests.reply(ask(Requests.propose(batch)));
  }

  List<Reply> call(Command... commands) {
    BatchReply reply = propose(batch(commands));
    assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
    return reply.replies();
  }

  long hold(String name) {
    return ((Reply.Granted) call(Requests.acquire(name)).getFirst()).token();
  }

  List<Event> events() {
    return received.stream()
        .flatMap(each -> ClientCodec.events(each.getEvents()).stream())
        .toList();
  }

  @Override
  public Optional<String> identity() {
    return identity;
  }

  @Override
  public void rejected(String why) {
    rejections.add(why);
  }

  @Override
  public void disconnect() {
    disconnected = true;
  }

  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(Response response) {
    assertThat(closed).isEmpty();
    received.add(response);
    member.busyNanos += member.sendTime.toNanos();
  }

  @Override
  public boolean isReady() {
    return reading;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    assertThat(closed).isEmpty();
    closed = Optional.of(status.getCode());
    description = String.valueOf(status.getDescription());
    this.trailers = trailers;
  }

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public MethodDescriptor<Request, Response> getMethodDescriptor() {
    return ClientProtocol.CONNECT;
  }
}
