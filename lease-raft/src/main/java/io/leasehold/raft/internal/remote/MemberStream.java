package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.codec.proto.ClientProtos.Failure;
import io.leasehold.store.codec.proto.ClientProtos.Hello;
import io.leasehold.store.codec.proto.ClientProtos.Request;
import io.leasehold.store.codec.proto.ClientProtos.Response;
import io.leasehold.store.codec.proto.ClientProtos.Topology;
import io.leasehold.store.codec.proto.ClientProtos.Welcome;
import io.leasehold.text.Quoted;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A stream to one member. Matches responses to requests. Confined to the strand. */
final class MemberStream {

  private static final long HELLO_ID = 1;

  private final Address address;
  private final Network.Connection connection;
  private final Map<Long, Consumer<Response>> pending = new LinkedHashMap<>();
  private Owner owner;
  private Welcome welcome = Welcome.getDefaultInstance();
  private Topology topology = Topology.getDefaultInstance();
  private long lastId = HELLO_ID;
  private long received;
  private boolean closed;

  /** The search until the member's welcome, and then the selector. */
  interface Owner {

    /** Receives the welcome and each pushed message. */
    void onMessage(MemberStream stream, Response message);

    /** The stream has failed. Called before its pending requests fail. */
    void onFailure(MemberStream stream, String reason);
  }

  /** Connects in the background. */
  MemberStream(Network network, ClientRuntime runtime, Address address, Hello hello, Owner owner) {
    this.address = address;
    this.owner = owner;
    this.connection =
        network.open(
            address,
            Request.newBuilder().setId(HELLO_ID).setHello(hello).build(),
            new Network.Listener() {
              @Override
              public void onResponse(Response response) {
                runtime.run(() -> receive(response));
              }

              @Override
              public void onClosed(String reason) {
                runtime.run(() -> fail(reason));
              }
            });
  }

  void transferTo(Owner newOwner) {
    owner = newOwner;
  }

  Address address() {
    return address;
  }

  String member() {
    return welcome.getMember();
  }

  /** Returns the log index after which this stream carries events. */
  long startIndex() {
    return welcome.getIndex();
  }

  Topology topology() {
    return topology;
  }

  /** Whether the member knows a leader and reports no obstacle to commits. */
  boolean isReady() {
    return !topology.getLeader().isEmpty() && topology.getNotReady().isEmpty();
  }

  /** Whether the member has so many clients that their retries could overload it. */
  boolean isCrowded() {
    return topology.getReconnectSpreadMillis() > 0;
  }

  boolean isLeader() {
    return topology.getLeader().equals(member());
  }

  boolean isClosed() {
    return closed;
  }

  long messagesReceived() {
    return received;
  }

  int pendingRequests() {
    return pending.size();
  }

  /**
   * Sends a request. If the stream ends first, the handler gets a failure with an unknown outcome.
   */
  void send(Request.Builder request, Consumer<Response> handler) {
    pending.put(++lastId, handler);
    connection.send(request.setId(lastId).build());
  }

  private void receive(Response response) {
    if (closed) {
      return;
    }
    received++;
    try {
      dispatch(response);
    } catch (RuntimeException e) {
      // Skipping the message could hide an event, whereas a reconnect reports a gap.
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
      pending.remove(response.getId()); // last, so that a handler that throws receives the failure
      return;
    }
    if (response.hasWelcome()) {
      welcome = response.getWelcome();
      topology = welcome.getTopology();
    } else if (response.hasTopology()) {
      topology = response.getTopology();
    }
    owner.onMessage(this, response);
  }

  /** Closes the stream and notifies its owner. */
  void fail(String reason) {
    if (!closed) {
      closed = true;
      owner.onFailure(this, reason);
      release(reason);
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      release("this client closed it");
    }
  }

  private void release(String reason) {
    connection.close();
    List<Consumer<Response>> handlers = List.copyOf(pending.values());
    pending.clear();
    Failure.Builder failure =
        Failure.newBuilder().setMessage("the connection to " + address + " ended: " + reason);
    Response response = Response.newBuilder().setFailure(failure).build();
    handlers.forEach(handler -> handler.accept(response));
  }
}
