package io.leasehold.raft;

import static io.leasehold.raft.internal.config.ClientLimits.checked;
import static io.leasehold.store.config.SettingChecks.require;

import io.leasehold.raft.internal.config.ClientLimits;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.TextSource;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.raft.internal.remote.RemoteSettings;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link RemoteLeases} client; see docs/clients.md. Immutable. An invalid
 * value causes an {@link IllegalArgumentException} that names it.
 */
public final class RemoteLeasesConfig {

  private final String cluster;
  private final List<Address> seeds;
  private final boolean discovery;
  private final @Nullable String name;
  private final @Nullable TlsFiles tls;
  private final boolean insecureNetwork;
  private final ClientSettings settings;

  private RemoteLeasesConfig(
      String cluster,
      List<Address> seeds,
      boolean discovery,
      @Nullable String name,
      @Nullable TlsFiles tls,
      boolean insecureNetwork,
      ClientSettings settings) {
    this.cluster = cluster;
    this.seeds = seeds;
    this.discovery = discovery;
    this.name = name;
    this.tls = tls;
    this.insecureNetwork = insecureNetwork;
    this.settings = settings;
  }

  /**
   * Returns a configuration with the defaults.
   *
   * @param cluster the cluster name; members of other clusters are rejected
   * @param seeds the client ports of one or more members, as {@code host:port,host:port} with IPv6
   *     addresses in brackets. A host may have several addresses or be a load balancer
   */
  public static RemoteLeasesConfig of(String cluster, String seeds) {
    require("seeds", seeds);
    return new RemoteLeasesConfig(
        ClientLimits.checkName("cluster", cluster),
        Address.parseAll(seeds),
        true,
        null,
        null,
        false,
        ClientLimits.DEFAULTS);
  }

  /**
   * Builds a configuration from the {@code leasehold.*} keys that Spring Boot applications use.
   * {@code leasehold.cluster} and {@code .connect}, the seeds, are required; {@code .id} is the
   * client's name. Keys without the prefix are ignored, and a blank value counts as unset. If
   * {@code leasehold.role} is {@code client} or {@code auto}, a member's settings are ignored, and
   * the seeds default to the members' hosts with {@code .client-port}.
   *
   * @throws IllegalArgumentException naming the keys that are unknown, missing, invalid or for
   *     nodes only
   */
  public static RemoteLeasesConfig fromProperties(Map<String, String> properties) {
    return new ConfigReader(TextSource.ofProperties(properties)).readClient();
  }

  /** Like {@link #fromProperties(Map)}, including the defaults and values that are not strings. */
  public static RemoteLeasesConfig fromProperties(Properties properties) {
    return fromProperties(TextSource.asText(properties));
  }

  /**
   * Like {@link #fromProperties(Map)}, with environment variables such as {@code
   * LEASEHOLD_CONNECT}.
   */
  public static RemoteLeasesConfig fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /** Like {@link #fromEnvironment()}, with the given variables. */
  public static RemoteLeasesConfig fromEnvironment(Map<String, String> variables) {
    return new ConfigReader(TextSource.ofVariables(variables)).readClient();
  }

  /** Returns the cluster name. */
  public String cluster() {
    return cluster;
  }

  /** Returns each seed as {@code host:port}. */
  public List<String> seeds() {
    return seeds.stream().map(Address::toString).toList();
  }

  /** Returns whether the client also uses the addresses that members advertise; true by default. */
  public boolean discovers() {
    return discovery;
  }

  /**
   * Returns a copy that connects only to the seeds, for example through a load balancer or a
   * tunnel.
   */
  public RemoteLeasesConfig withoutDiscovery() {
    return new RemoteLeasesConfig(cluster, seeds, false, name, tls, insecureNetwork, settings);
  }

  /** Returns the client's name; empty if one is generated when it connects. */
  public Optional<String> name() {
    return Optional.ofNullable(name);
  }

  /** Returns a copy with a name for the inspector, logs and meters. It need not be unique. */
  public RemoteLeasesConfig withName(String newName) {
    return new RemoteLeasesConfig(
        cluster,
        seeds,
        discovery,
        ClientLimits.checkName("name", newName),
        tls,
        insecureNetwork,
        settings);
  }

  /** Returns the TLS files; empty for plaintext. */
  public Optional<TlsFiles> tls() {
    return Optional.ofNullable(tls);
  }

  /**
   * Returns a copy that uses mutual TLS, with a client's key and certificate and the members' CA.
   */
  public RemoteLeasesConfig withTls(TlsFiles files) {
    require("tls", files);
    return new RemoteLeasesConfig(
        cluster, seeds, discovery, name, files, insecureNetwork, settings);
  }

  /** Returns whether plaintext is allowed beyond loopback. */
  public boolean insecureNetwork() {
    return insecureNetwork;
  }

  /** Returns a copy that allows plaintext beyond loopback, for a trusted network. */
  public RemoteLeasesConfig withInsecureNetwork() {
    return new RemoteLeasesConfig(cluster, seeds, discovery, name, tls, true, settings);
  }

  /** See {@link MemberConfig#margin()}, which has the same default. */
  public double margin() {
    return settings.margin();
  }

  /** Returns a copy with the given {@link #margin()}. */
  public RemoteLeasesConfig withMargin(double margin) {
    return with(
        checked(margin, requestTimeout(), sessionTtl(), closeTimeout(), callsMax(), ticksMax()));
  }

  /** See {@link MemberConfig#requestTimeout()}, which has the same default. */
  public Duration requestTimeout() {
    return settings.requestTimeout();
  }

  /** Returns a copy with the given {@link #requestTimeout()}. */
  public RemoteLeasesConfig withRequestTimeout(Duration requestTimeout) {
    return with(
        checked(margin(), requestTimeout, sessionTtl(), closeTimeout(), callsMax(), ticksMax()));
  }

  /** See {@link MemberConfig#sessionTtl()}, which has the same default. */
  public Duration sessionTtl() {
    return settings.sessionTtl();
  }

  /** Returns a copy with the given {@link #sessionTtl()}. */
  public RemoteLeasesConfig withSessionTtl(Duration sessionTtl) {
    return with(
        checked(margin(), requestTimeout(), sessionTtl, closeTimeout(), callsMax(), ticksMax()));
  }

  /** See {@link MemberConfig#closeTimeout()}, which has the same default. */
  public Duration closeTimeout() {
    return settings.closeTimeout();
  }

  /** Returns a copy with the given {@link #closeTimeout()}. */
  public RemoteLeasesConfig withCloseTimeout(Duration closeTimeout) {
    return with(
        checked(margin(), requestTimeout(), sessionTtl(), closeTimeout, callsMax(), ticksMax()));
  }

  /** See {@link MemberConfig#callsMax()}, which has the same default. */
  public int callsMax() {
    return settings.callsMax();
  }

  /** Returns a copy with the given {@link #callsMax()}. */
  public RemoteLeasesConfig withCallsMax(int callsMax) {
    return with(
        checked(margin(), requestTimeout(), sessionTtl(), closeTimeout(), callsMax, ticksMax()));
  }

  /** See {@link MemberConfig#ticksMax()}, which has the same default. */
  public int ticksMax() {
    return settings.ticksMax();
  }

  /** Returns a copy with the given {@link #ticksMax()}. */
  public RemoteLeasesConfig withTicksMax(int max) {
    return with(checked(margin(), requestTimeout(), sessionTtl(), closeTimeout(), callsMax(), max));
  }

  private RemoteLeasesConfig with(ClientSettings changed) {
    return new RemoteLeasesConfig(cluster, seeds, discovery, name, tls, insecureNetwork, changed);
  }

  RemoteSettings remoteSettings(String clientName) {
    return new RemoteSettings(
        cluster, clientName, seeds, discovery, requestTimeout(), sessionTtl());
  }

  ClientSettings clientSettings() {
    return settings;
  }

  @Override
  public String toString() {
    return "RemoteLeasesConfig[cluster=%s, seeds=%s, discovery=%s, name=%s, tls=%s, insecureNetwork=%s, %s]"
        .formatted(cluster, seeds, discovery, name, tls, insecureNetwork, settings);
  }
}
