package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.Network;
import io.leasehold.raft.internal.remote.RemoteSettings;
import io.leasehold.raft.internal.remote.RemoteTransport;
import io.leasehold.raft.internal.remote.StreamFailure;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * A remote client's connections: ordered, reliable streams over the unreliable network, like TCP.
 */
final class SimulatedDialer implements Network {

  private static final long RETRANSMIT_NANOS = 200_000_000L;

  private final SimulatedGroup group;
  private final SimulatedProcess client;
  private final Routes routes;
  private @Nullable String lastMember;
  private long lastEventIndex;

  private SimulatedDialer(SimulatedGroup group, SimulatedProcess client, Routes routes) {
    this.group = group;
    this.client = client;
    this.routes = routes;
  }

  /** Starts the production remote client in a process, with all members as seeds. */
  static ClientDriver startClient(
      SimulatedGroup group, SimulatedProcess process, ClientDriver.Options clientOptions) {
    return startClient(
        group, process, clientOptions, new Routes(group, Routes.Seed.DIRECT, true, 0));
  }

  static ClientDriver startClient(
      SimulatedGroup group,
      SimulatedProcess process,
      ClientDriver.Options clientOptions,
      Routes routes) {
    ClientRuntime runtime = new ClientRuntime(process, process, process, process, process::abort);
    return startClient(group, process, clientOptions, routes, runtime);
  }

  static ClientDriver startClient(
      SimulatedGroup group,
      SimulatedProcess process,
      ClientDriver.Options clientOptions,
      Routes routes,
      ClientRuntime runtime) {
    RemoteTransport transport =
        new RemoteTransport(
            new SimulatedDialer(group, process, routes),
            runtime,
            new RemoteSettings(
                SimulatedPort.CLUSTER,
                process.node(),
                routes.seeds(),
                routes.discovery,
                clientOptions.requestTimeout(),
                clientOptions.sessionTtl()),
            group.world().random().split());
    return new ClientDriver(
        transport,
        runtime,
        transport::newSessionId,
        clientOptions,
        new WatchRestarts(group.world()));
  }

  static Address address(String member) {
    return new Address(member, 2);
  }

  @Override
  public CompletionStage<List<Address>> resolve(Address address) {
    return CompletableFuture.completedFuture(routes.resolve(address));
  }

  @Override
  public Network.Connection open(Address address, List<Request> first, Network.Listener listener) {
    Optional<String> member = routes.route(address);
    if (member.isEmpty()) {
      return new Unreachable();
    }
    if (routes.model == PortCpu.Model.SHARED_LOOP && first.getFirst().getStandby()) {
      return new Unreachable();
    }
    Link link = new Link(group.port(member.get()), listener);
    if (routes.handshakeNanos == 0) {
      first.forEach(link::send);
    } else if (routes.model != PortCpu.Model.UNLIMITED) {
      link.shakeHands(first);
    } else {
      group.world().after(routes.handshakeNanos, () -> first.forEach(link::send));
    }
    return link;
  }

  private static final class Unreachable implements Network.Connection {
    @Override
    public void send(Request request) {}

    @Override
    public void close() {}
  }

  private void count(Response response) {
    if (response.hasWelcome()) {
      if (lastMember != null && !lastMember.equals(response.getWelcome().getMember())) {
        group.world().count(Occurrence.REMOTE_MEMBER_SWITCHED);
      }
      if (response.getWelcome().getIndex() < lastEventIndex) {
        group.world().count(Occurrence.REMOTE_MEMBER_BEHIND);
      }
      lastMember = response.getWelcome().getMember();
    }
    lastEventIndex = Math.max(lastEventIndex, response.getEvents().getIndex());
  }

  private final class Link implements Network.Connection {
    private final SimulatedPort port;
    private final Network.Listener listener;
    private final Pipe requests;
    private final Pipe responses;
    private ServerCall.@Nullable Listener<Request> stream;
    private Runnable cancelHandshake = () -> {};
    private boolean closedByClient;
    private boolean closedByMember;

    Link(SimulatedPort port, Network.Listener listener) {
      this.port = port;
      this.listener = listener;
      this.requests = new Pipe(client, port.process(), this::reset);
      this.responses = new Pipe(port.process(), client, this::close);
    }

    void shakeHands(List<Request> first) {
      PortCpu cpu = routes.cpu(port);
      var handshake =
          new PortCpu.Handshake(
              () -> first.forEach(this::send),
              () -> responses.send(() -> listener.onClosed(StreamFailure.BUSY)));
      cancelHandshake = () -> cpu.cancel(handshake);
      requests.send(() -> {
        routes.opened++;
        cpu.begin(handshake);
      });
    }

    private void deliver(Runnable message) {
      requests.send(() -> routes.cpu(port).serve(() -> port.process().run(message)));
    }

    /** The member accepts the stream when its first message arrives. */
    private ServerCall.Listener<Request> stream() {
      if (stream == null) {
        stream = port.accept(this::respond, this::reset);
      }
      return stream;
    }

    @Override
    public void send(Request request) {
      if (!closedByClient) {
        deliver(() -> stream().onMessage(request));
        client.reached(SimulatedProcess.Moment.SENT);
      }
    }

    private void respond(Response response) {
      responses.send(() -> {
        count(response);
        listener.onResponse(response);
      });
    }

    @Override
    public void close() {
      if (!closedByClient) {
        closedByClient = true;
        deliver(() -> {
          cancelHandshake.run();
          stream().onCancel();
        });
      }
    }

    private void reset() {
      if (!closedByMember) {
        closedByMember = true;
        responses.send(() -> listener.onClosed(StreamFailure.other("the connection was reset")));
      }
    }
  }

  /** One direction of a stream. Each packet carries all earlier messages that have not arrived. */
  private final class Pipe {
    private final SimulatedProcess from;
    private final SimulatedProcess to;
    private final Runnable onReceiverDead;
    private final Queue<Runnable> unread = new ArrayDeque<>();
    private long sent;
    private long arrived;
    private boolean retransmitting;

    Pipe(SimulatedProcess from, SimulatedProcess to, Runnable onReceiverDead) {
      this.from = from;
      this.to = to;
      this.onReceiverDead = onReceiverDead;
    }

    void send(Runnable delivery) {
      unread.add(delivery);
      sent++;
      transmit();
    }

    private void transmit() {
      long upTo = sent;
      group.network().send(from.node(), to.node(), () -> arrive(upTo));
      if (!retransmitting) {
        retransmitting = true;
        group.world().after(RETRANSMIT_NANOS, this::retransmit);
      }
    }

    private void retransmit() {
      retransmitting = false;
      if (arrived < sent) {
        transmit();
      }
    }

    private void arrive(long upTo) {
      to.reached(SimulatedProcess.Moment.ANSWERED);
      for (; arrived < upTo; arrived++) {
        to.execute(() -> unread.remove().run());
      }
      if (to.isDead()) {
        onReceiverDead.run();
      }
    }
  }
}
