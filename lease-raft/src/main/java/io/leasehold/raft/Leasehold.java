package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.RoleChoice;
import io.leasehold.raft.internal.config.RoleLog;
import io.leasehold.raft.internal.config.Setting;
import io.leasehold.raft.internal.config.SettingSource;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.raft.internal.config.TextSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Starts a member or a remote client, as the setting {@code leasehold.role} says; see {@link Role}.
 * Without a role, {@code leasehold.connect} selects a client. The provider is a {@link RaftLeases}
 * or a {@link RemoteLeases}.
 *
 * <pre>{@code
 * LeaseProvider leases = Leasehold.startFromEnvironment(); // LEASEHOLD_ROLE=auto
 * }</pre>
 *
 * <p>Settings are read as by {@link MemberConfig#fromProperties(Map)}. An unknown, missing or
 * invalid one causes an {@link IllegalArgumentException} that names it.
 */
public final class Leasehold {

  private Leasehold() {}

  /** Starts a provider from the {@code leasehold.*} keys; see {@link Builder#start}. */
  public static LeaseProvider start(Map<String, String> properties) {
    return builder(properties).start();
  }

  /** Like {@link #start(Map)}, including the defaults and values that are not strings. */
  public static LeaseProvider start(Properties properties) {
    return builder(properties).start();
  }

  /** Like {@link #start(Map)}, with this process's {@code LEASEHOLD_*} variables. */
  public static LeaseProvider startFromEnvironment() {
    return builderFromEnvironment().start();
  }

  /**
   * Returns a builder for querying the chosen role, and for setting metrics, a callback executor or
   * a shutdown hook.
   */
  public static Builder builder(Map<String, String> properties) {
    return new Builder(TextSource.ofProperties(properties));
  }

  /** Like {@link #builder(Map)}, including the defaults and values that are not strings. */
  public static Builder builder(Properties properties) {
    return builder(TextSource.asText(properties));
  }

  /** Like {@link #builder(Map)}, with this process's {@code LEASEHOLD_*} variables. */
  public static Builder builderFromEnvironment() {
    return builderFromEnvironment(System.getenv());
  }

  /** Like {@link #builderFromEnvironment()}, with the given variables. */
  public static Builder builderFromEnvironment(Map<String, String> variables) {
    return new Builder(TextSource.ofVariables(variables));
  }

  /** Configures and starts a provider in either role. Not thread-safe. */
  public static final class Builder {

    private final ConfigReader settings;
    private final Optional<RoleChoice> choice;
    private final Optional<Path> dir;
    private final Role role;
    private @Nullable Executor callbacks;
    private @Nullable MeterRegistry meters;
    private boolean metersByLease;
    private boolean shutdownHook;

    private Builder(SettingSource source) {
      SettingValues values = new SettingValues(source);
      settings = new ConfigReader(values);
      choice = settings.readRole();
      dir = values.get(Setting.DIR, Path::of);
      role =
          choice
              .map(RoleChoice::chosen)
              .orElse(values.has(Setting.CONNECT) ? Role.CLIENT : Role.MEMBER);
    }

    /** Returns the role that {@link #start} takes: {@link Role#MEMBER} or {@link Role#CLIENT}. */
    public Role role() {
      return role;
    }

    /** See {@link RaftLeases.Builder#callbackExecutor}. */
    public Builder callbackExecutor(Executor executor) {
      this.callbacks = requireNonNull(executor, "executor");
      return this;
    }

    /** Registers the provider's metrics until it is closed; docs/metrics.md lists them. */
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

    /**
     * Logs the configured role, then acts as {@link RaftLeases#start(MemberConfig)} or {@link
     * RemoteLeases#connect}. Only a member keeps the JVM running.
     */
    public LeaseProvider start() {
      choice.ifPresent(made -> new RoleLog(made).log(dir));
      return role == Role.MEMBER ? startMember() : startClient();
    }

    private RaftLeases startMember() {
      RaftLeases.Builder builder = RaftLeases.builder(settings.readMember());
      builder = callbacks == null ? builder : builder.callbackExecutor(callbacks);
      builder = meters == null ? builder : builder.meters(meters);
      builder = metersByLease ? builder.metersByLease() : builder;
      return settings
          .values()
          .explaining((shutdownHook ? builder.closeOnJvmShutdown() : builder)::start);
    }

    private RemoteLeases startClient() {
      RemoteLeases.Builder builder = RemoteLeases.builder(settings.readClient());
      builder = callbacks == null ? builder : builder.callbackExecutor(callbacks);
      builder = meters == null ? builder : builder.meters(meters);
      builder = metersByLease ? builder.metersByLease() : builder;
      return settings
          .values()
          .explaining((shutdownHook ? builder.closeOnJvmShutdown() : builder)::connect);
    }
  }
}
