package io.leasehold.raft.internal.remote;

import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Ping;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Topology;
import io.leasehold.store.protocol.proto.ClientProtos.Welcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stream to one member. Matches responses to requests. Confined to the strand. */
final class MemberStream {

  private static final long HELLO_ID = 1;

  private final Address address;
  private final ClientRuntime runtime;
  private final Receiver receiver;
  private final Network.Connection connection;
  private final Map<Long, Consumer<Response>> pending = new LinkedHashMap<>();
  private Owner owner;
  private Welcome welcome = Welcome.getDefaultInstance();
  private Topology topology = Topology.getDefaultInstance();
  private @Nullable CompletableFuture<Response> openingResponse;
  private long lastId = HELLO_ID;
  private long heardNanos;
  private long pingedNanos;
  private long eventIndex;
  private long commits;
  private boolean standby;
  private boolean pinged;
  private boolean silent;
  private boolean closed;

  /**
   * The stream's current user: a {@link Candidate}, the {@link Standby} or the {@link
   * MemberSelector}.
   */
  interface Owner {

    /** Receives the member's first response (the welcome) and each pushed message. */
    void onMessage(MemberStream stream, Response message);

    /** The stream has failed. Called before its pending requests fail. */
    void onFailure(MemberStream stream, StreamFailure failure);
  }

  /** Passes a connection's messages to its latest stream. */
  private static final class Receiver implements Network.Listener {
    private final ClientRuntime runtime;
    private MemberStream stream;

    Receiver(ClientRuntime runtime, MemberStream stream) {
      this.runtime = runtime;
      this.stream = stream;
    }

    @Override
    public void onResponse(Response response) {
      runtime.run(() -> stream.receive(response));
    }

    @Override
    public void onClosed(StreamFailure failure) {
      runtime.run(() -> stream.fail(failure));
    }
  }

  /**
   * Connects in the background.
   *
   * @param opening a batch to send right behind the hello; see {@link #takeOpening}
   */
  MemberStream(
      Network network,
      ClientRuntime runtime,
      Address address,
      Request.Builder hello,
      Optional<Propose> opening,
      Owner owner) {
    this.address = address;
    this.runtime = runtime;
    this.owner = owner;
    this.heardNanos = runtime.nowNanos();
    this.standby = hello.getStandby();
    this.receiver = new Receiver(runtime, this);
    List<Request> first = new ArrayList<>(List.of(hello.setId(HELLO_ID).build()));
    if (opening.isPresent()) {
      CompletableFuture<Response> response = new CompletableFuture<>();
      first.add(Request.newBuilder().setId(++lastId).setPropose(opening.get()).build());
      pending.put(lastId, response::complete);
      openingResponse = response;
    }
    this.connection = network.open(address, first, receiver);
  }

  /**
   * Takes over the connection of an open stream. Closing {@code previous} afterwards fails its
   * pending requests, but leaves the connection open.
   */
  MemberStream(MemberStream previous) {
    this.address = previous.address;
    this.runtime = previous.runtime;
    this.owner = previous.owner;
    this.heardNanos = previous.heardNanos;
    this.receiver = previous.receiver;
    this.connection = previous.connection;
    this.welcome = previous.welcome;
    this.topology = previous.topology;
    this.lastId = previous.lastId;
    this.eventIndex = previous.eventIndex;

    receiver.stream = this;
  }

  void transferTo(Owner newOwner) {
    owner = newOwner;
  }

  boolean hasOpening() {
    return openingResponse != null;
  }

  /** Passes on the response to the batch that followed the hello. Call once. */
  void takeOpening(Consumer<Response> handler) {
    CompletableFuture<Response> response = Objects.requireNonNull(openingResponse);
    openingResponse = null;
    if (response.isDone()) {
      handle(() -> handler.accept(response.join()));
    } else {
      pending.put(HELLO_ID + 1, handler);
    }
  }

  /** Tells the member that this stream is only a standby. */
  void demote() {
    if (!standby) {
      standby = true;
      sendPing(_ -> {});
    }
  }

  /**
   * Marks this stream as active instead of a standby. The member learns of this with the next
   * request.
   */
  void promote() {
    standby = false;
  }

  Address address() {
    return address;
  }

  /** Returns the member's id; empty before its first response. */
  String member() {
    return welcome.getMember();
  }

  /** Returns the log index after which a new {@link Owner} of this stream receives all events. */
  long startIndex() {
    return Math.max(welcome.getIndex(), eventIndex);
  }

  Topology topology() {
    return topology;
  }

  /** Whether the member knows a leader and reports no obstacle to commits. */
  boolean isReady() {
    return !topology.getLeader().isEmpty() && topology.getNotReady().isEmpty();
  }

  /**
   * Returns the period over which this member's clients should spread their reconnects; zero if it
   * has only a few clients.
   */
  long spreadNanos() {
    return Math.max(0, topology.getReconnectSpreadMillis()) * 1_000_000L;
  }

  /** Whether the member accepts {@code Read.Lookups}, unlike one of release 16. */
  boolean servesLookups() {
    return welcome.getServesLookups();
  }

  boolean isLeader() {
    return topology.getLeader().equals(member());
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns the time since the last message, or since the stream was opened. */
  long quietNanos() {
    return runtime.nowNanos() - heardNanos;
  }

  /** Whether the member has accepted this stream, and has not left a ping unanswered. */
  boolean isResponsive() {
    return !closed && !silent && !member().isEmpty();
  }

  /**
   * Sends a ping, or notes that the last one has been unanswered for the given time.
   *
   * @param onResponse receives whether the member has committed any client's batch since the
   *     previous ping
   */
  void ping(long timeoutNanos, Consumer<Boolean> onResponse) {
    if (!pinged) {
      sendPing(onResponse);
    } else if (runtime.nowNanos() - pingedNanos >= timeoutNanos) {
      silent = true;
    }
  }

  /** Sends a ping, and considers the member unresponsive until its next message arrives. */
  void probe(Runnable onResponse) {
    silent = true;
    sendPing(_ -> onResponse.run());
  }

  private void sendPing(Consumer<Boolean> onResponse) {
    pinged = true;
    pingedNanos = runtime.nowNanos();
    send(
        Request.newBuilder().setPing(Ping.getDefaultInstance()),
        response -> {
          boolean committed = response.getCommits() != commits;
          commits = response.getCommits();
          if (!closed) {
            runtime.run(() -> onResponse.accept(committed));
          }
        });
  }

  /**
   * Sends a request. If the stream ends first, the handler gets a failure with an unknown outcome.
   */
  void send(Request.Builder request, Consumer<Response> handler) {
    pending.put(++lastId, handler);
    connection.send(request.setId(lastId).setStandby(standby).build());
  }

  private void receive(Response response) {
    if (closed) {
      return;
    }
    heardNanos = runtime.nowNanos();
    pinged = false;
    silent = false;
    handle(() -> dispatch(response));
  }

  private void handle(Runnable message) {
    try {
      message.run();
    } catch (RuntimeException e) {
      // Fail the stream. Skipping the message could hide an event, whereas a reconnect notifies
      // subscribers that they may have missed some.
      fail(
          "its response cannot be read ("
              + Quoted.line(e.toString())
              + "); check the member's version");
    }
  }

  private void dispatch(Response response) {
    Consumer<Response> handler = pending.get(response.getId());
    if (handler != null) {
      handler.accept(response);
      // The handler is removed only now, so that it receives the stream's failure if it throws.
      pending.remove(response.getId());
      return;
    }
    if (response.hasWelcome()) {
      welcome = response.getWelcome();
      topology = welcome.getTopology();
      commits = response.getCommits();
    } else if (response.hasTopology()) {
      topology = response.getTopology();
    }
    eventIndex =
        Math.max(eventIndex, Math.max(response.getEvents().getIndex(), response.getGapIndex()));
    owner.onMessage(this, response);
  }

  /** Closes the stream and notifies its owner. */
  void fail(String reason) {
    fail(StreamFailure.other(reason));
  }

  void fail(StreamFailure failure) {
    if (!closed) {
      closed = true;
      owner.onFailure(this, failure);
      release(failure.reason());
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      release("this client closed it");
    }
  }

  private void release(String reason) {
    if (receiver.stream == this) {
      connection.close();
    }
    List<Consumer<Response>> handlers = List.copyOf(pending.values());
    pending.clear();
    Failure.Builder failure =
        Failure.newBuilder().setMessage("the connection to " + address + " ended: " + reason);
    Response response = Response.newBuilder().setFailure(failure).build();
    handlers.forEach(handler -> handler.accept(response));
  }
}
