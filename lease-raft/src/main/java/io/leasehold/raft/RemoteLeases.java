package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
 */
public final class RemoteLeases implements LeaseProvider {

  private final String name;
  private final ClientProvider provider;
  private final QuorumProbe quorum;

  RemoteLeases(String name, ClientProvider provider) {
    this.name = name;
    this.provider = provider;
    this.quorum =
        new QuorumProbe(provider::readWithQuorum, provider.runtime().timer(), QuorumProbe.LIMIT);
  }

  /**
   * Starts a client, which connects in the background. Calls wait for a connection until they time
   * out, and then report why there is none. The client does not keep the JVM running.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   */
  public static RemoteLeases connect(RemoteLeasesConfig config) {
    return builder(config).connect();
  }

  /** Returns a builder for setting metrics, a callback executor or a shutdown hook. */
  public static Builder builder(RemoteLeasesConfig config) {
    return new Builder(config);
  }

  /** Returns the configured name, or else {@code $HOSTNAME} or "client" with a random suffix. */
  public String name() {
    return name;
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
        .relay(
            quorum
                .probe()
                .thenApply(
                    problem -> new ClientHealth(Optional.empty(), Optional.empty(), problem)),
            UnaryOperator.identity());
  }

  @Override
  public void close() {
    provider.close();
  }

  /** Configures and starts a client. Not thread-safe. */
  @SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"}) // until the transport exists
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

    /** Closes the provider from a JVM shutdown hook. */
    public Builder closeOnJvmShutdown() {
      this.shutdownHook = true;
      return this;
    }

    /** Starts the client; see {@link RemoteLeases#connect}. */
    public RemoteLeases connect() {
      throw new UnsupportedOperationException("No transport yet for " + config.seeds());
    }
  }
}
