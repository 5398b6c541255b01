package io.leasehold.raft.internal.meters;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** The meters of a remote client: those of any holder, and those of its connection. Thread-safe. */
public final class RemoteMeters implements AutoCloseable {

  private final MeterRegistry registry;
  private final Tags tags;
  private final MeterRegistrations registrations;

  public RemoteMeters(MeterRegistry registry, String cluster, String name) {
    this.registry = registry;
    this.tags = Tags.of("cluster", cluster, "node", name);
    this.registrations = new MeterRegistrations(registry, tags);
  }

  /** Registers the meters, and returns the recorder for the client. */
  public ClientMetrics register(
      BooleanSupplier connected,
      DoubleSupplier connections,
      Supplier<Optional<Duration>> timeToCertificateExpiry,
      BooleanSupplier certificateWarning,
      boolean taggedWithLease) {
    registrations.add(
        Gauge.builder(
                "leasehold.remote.connected", connected, source -> source.getAsBoolean() ? 1 : 0)
            .description("1 while this client is connected to a member that responds")
            .tags(tags)
            .register(registry),
        connected);
    registrations.add(
        FunctionCounter.builder(
                "leasehold.remote.connects", connections, DoubleSupplier::getAsDouble)
            .description("Times that this client connected or moved to a member")
            .tags(tags)
            .register(registry),
        connections);
    registrations.certificate(timeToCertificateExpiry, certificateWarning);
    return new MicrometerClientMetrics(registrations, taggedWithLease);
  }

  /** Removes the meters from the registry. */
  @Override
  public void close() {
    registrations.close();
  }
}
