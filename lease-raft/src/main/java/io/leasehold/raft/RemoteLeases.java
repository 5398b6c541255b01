package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.internal.text.ProcessName;
import io.leasehold.raft.internal.admin.EndpointAdmin;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.meters.RemoteMeters;
import io.leasehold.raft.internal.network.ClientLoops;
import io.leasehold.raft.internal.network.GrpcNetwork;
import io.leasehold.raft.internal.network.RemoteAdmin;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.ConnectionStatus;
import io.leasehold.raft.internal.remote.RemoteTransport;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.SharedTimer;
import io.leasehold.raft.internal.runtime.SystemClocks;
import io.leasehold.raft.internal.runtime.WorkerThreads;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.store.tls.ClientTls;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A lease provider that connects to the client ports of a cluster. It has no disk and is not a
 * member, but gives the same guarantees as {@link RaftLeases}. It discovers the members and fails
 * over between them. Thread-safe.
 *
 * <pre>{@code
 * RemoteLeases leases = RemoteLeases.connect(RemoteLeasesConfig.of("shop", "localhost:7201"));
 * Lease lease = leases.lease(LeaseSettings.of("invoices", leases.name(), Duration.ofSeconds(10)));
 * }</pre>
 *
 * <p>A client stays with the first cluster that it reaches. It moves to a recreated one, without
 * its leases, once most of the old addresses respond as the new cluster, or the old one has been
 * silent for 30 s.
 *
 * <p>The clients in one JVM share their handshake threads, so with many of them a connection
 * attempt can time out.
 */
public final class RemoteLeases implements LeaseProvider {

  private final RemoteTransport transport;
  private final ClientProvider provider;
  private final QuorumProbe quorum;
  private final ClusterAdmin admin;
  private final Optional<ClientTls> tls;

  RemoteLeases(
      RemoteTransport transport,
      ClientProvider provider,
      AdminEndpoint endpoint,
      Optional<ClientTls> tls) {
    this.tls = tls;
    this.admin = new EndpointAdmin(endpoint, provider.runtime());
    this.transport = transport;
    this.provider = provider;
    this.quorum =
        new QuorumProbe(
            provider::readWithQuorum,
            () -> StoreFigures.NONE,
            provider.runtime().timer(),
            QuorumProbe.LIMIT);
  }

  /**
   * Starts a client, which connects in the background. Calls wait for a connection until they time
   * out, and then report why there is none. The client does not keep the JVM running.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   * @throws IllegalStateException if the JVM denies the use of {@code sun.misc.Unsafe}
   */
  public static RemoteLeases connect(RemoteLeasesConfig config) {
    return builder(config).connect();
  }

  /** Returns a builder for setting metrics, a callback executor or a shutdown hook. */
  public static Builder builder(RemoteLeasesConfig config) {
    return new Builder(config);
  }

  /** Returns the configured name, or else the host name and process id with a random suffix. */
  public String name() {
    return transport.node();
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    return provider.lease(settings);
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    return provider.timedLease(name, owner);
  }

  @Override
  public LeaseInspector inspector() {
    return provider.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return provider.beforeClose(stop);
  }

  /**
   * Checks whether this client can reach a quorum. Concurrent checks share one request.
   *
   * @return completes within two seconds and never fails
   */
  public CompletionStage<ClientHealth> health() {
    return provider
        .runtime()
        .relay(quorum.probe().thenApply(this::healthAfter), UnaryOperator.identity());
  }

  /**
   * Returns a problem that needs attention even if this client serves: its certificate, an
   * intermediate or the CA is invalid, or has at most seven days and a quarter of its lifetime left
   * (an eighth for an issuer); its changed TLS files keep failing to load, or have a certificate
   * that no member accepts; or the members deny one of its watches. Does no I/O.
   */
  public Optional<String> warning() {
    return Stream.concat(
            tls.flatMap(ClientTls::warning).stream(), provider.client().deniedWatch().stream())
        .reduce((first, second) -> first + "; " + second);
  }

  private ClientHealth healthAfter(Optional<String> probeFailure) {
    ConnectionStatus status = transport.status();
    return new ClientHealth(
        status.member(),
        status.leader(),
        probeFailure.map(failure -> transport.notReadyReason().orElse(failure)));
  }

  /**
   * Returns the administration of the cluster. Its requests fail unless this client's identity is
   * in the members' {@code client-admins}.
   */
  public ClusterAdmin admin() {
    return admin;
  }

  ClientRuntime runtime() {
    return provider.runtime();
  }

  @Override
  public void close() {
    provider.close();
  }

  /** Configures and starts a client. Not thread-safe. */
  public static final class Builder {

    private final RemoteLeasesConfig config;
    private @Nullable Executor callbacks;
    private @Nullable MeterRegistry meters;
    private boolean metersByLease;
    private boolean shutdownHook;

    private Builder(RemoteLeasesConfig config) {
      this.config = requireNonNull(config, "config");
    }

    /** See {@link RaftLeases.Builder#callbackExecutor}. */
    public Builder callbackExecutor(Executor executor) {
      this.callbacks = requireNonNull(executor, "executor");
      return this;
    }

    /** Registers this client's metrics until it is closed; docs/metrics.md lists them. */
    public Builder meters(MeterRegistry registry) {
      this.meters = requireNonNull(registry, "registry");
      return this;
    }

    /** See {@link RaftLeases.Builder#metersByLease}. */
    public Builder metersByLease() {
      this.metersByLease = true;
      return this;
    }

    /** See {@link RaftLeases.Builder#closeOnJvmShutdown}. */
    public Builder closeOnJvmShutdown() {
      this.shutdownHook = true;
      return this;
    }

    /** Starts the client; see {@link RemoteLeases#connect}. */
    public RemoteLeases connect() {
      Random random = RandomIds.reseed();
      String name = config.name().orElseGet(() -> ProcessName.generate(random));
      return ProviderAssembly.run(name, assembly -> assemble(name, random, assembly));
    }

    private RemoteLeases assemble(String name, Random random, ProviderAssembly assembly) {
      GrpcNetwork network =
          new GrpcNetwork(name, config.cluster(), config.tls(), config.insecureNetwork());
      AtomicReference<Consumer<Throwable>> abort = new AtomicReference<>(_ -> {});
      Consumer<Throwable> onFatalError = error -> requireNonNull(abort.get()).accept(error);
      SharedTimer.Share timer = SystemClocks.sharedTimer(onFatalError);
      assembly.closeLast(timer);
      assembly.closeLast(network.useLoopOf(ClientLoops.OF_REMOTE_CLIENTS));
      assembly.closeFirst(network.watchTls(timer));
      ClientRuntime runtime =
          assembly.startRuntime(timer, WorkerThreads.OF_REMOTE_CLIENTS, callbacks, onFatalError);
      RemoteTransport transport =
          new RemoteTransport(network, runtime, config.remoteSettings(name), random);
      abort.set(transport::abort);
      assembly.closeFirst(transport);
      ClientMetrics metrics = measure(transport, network.tls(), assembly);
      ClientProvider provider =
          assembly.startProvider(
              transport,
              runtime,
              transport::newSessionId,
              config.clientSettings(),
              metrics,
              shutdownHook);
      List<Address> seeds = config.remoteSettings(name).seeds();
      Supplier<List<Address>> addresses =
          () -> Stream.concat(transport.status().address().stream(), seeds.stream()).toList();
      return new RemoteLeases(
          transport,
          provider,
          new RemoteAdmin(network, config.cluster(), name, addresses, config.requestTimeout()),
          network.tls());
    }

    private ClientMetrics measure(
        RemoteTransport transport, Optional<ClientTls> tls, ProviderAssembly assembly) {
      if (meters == null) {
        return ClientMetrics.NONE;
      }
      RemoteMeters measured = new RemoteMeters(meters, config.cluster(), transport.node());
      assembly.closeFirst(measured);
      return measured.register(
          () -> transport.status().responsive(),
          transport::connections,
          () -> tls.map(ClientTls::timeToExpiry),
          () -> tls.flatMap(ClientTls::expiryWarning).isPresent(),
          metersByLease);
    }
  }
}
