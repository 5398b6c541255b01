package io.leasehold.raft;

import static io.leasehold.raft.ClientLimits.DEFAULTS;
import static io.leasehold.raft.ClientLimits.require;

import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The configuration of one node. Immutable. Prefer {@link MemberConfig}, which also has the
 * settings that were added after this record was released.
 *
 * @param store the embedded replica: cluster name, node id, members, data directory, Raft timeouts
 * @param margin the fraction of each TTL that a holder gives up early, from 0.01 to 0.9. A margin m
 *     tolerates a clock rate error of m / (2 - m), which is 11% for the default of 0.2
 * @param requestTimeout the timeout of an acquire, a release or a read
 * @param sessionTtl how long the store keeps an unrenewed session without leases, from 1 s to 1 h
 * @param closeTimeout how long {@link RaftLeases#close()} waits for the store to confirm the
 *     releases
 * @param callsMax the number of unsent commands at which further acquires are rejected
 */
public record RaftLeasesConfig(
    StoreConfig store,
    double margin,
    Duration requestTimeout,
    Duration sessionTtl,
    Duration closeTimeout,
    int callsMax) {

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException naming the value that is out of range
   */
  public RaftLeasesConfig {
    require("store", store);
    var unused = ClientLimits.checked(margin, requestTimeout, sessionTtl, closeTimeout, callsMax);
  }

  /**
   * Returns a configuration with the defaults: margin 0.2, request timeout 5 s, session TTL 30 s,
   * close timeout 2 s and 100,000 unsent commands.
   *
   * @param cluster the cluster name, the same on all members
   * @param nodeId this node's id in {@code members}
   * @param members all members, including this node; must be the same on all of them at bootstrap
   * @param dataFolder this node's data directory, which no other node may use
   */
  public static RaftLeasesConfig of(
      String cluster, String nodeId, List<Member> members, Path dataFolder) {
    return new RaftLeasesConfig(
        StoreConfig.of(cluster, nodeId, members, dataFolder),
        DEFAULTS.margin(),
        DEFAULTS.requestTimeout(),
        DEFAULTS.sessionTtl(),
        DEFAULTS.closeTimeout(),
        DEFAULTS.callsMax());
  }

  /**
   * Builds a configuration from the {@code leasehold.*} keys that Spring Boot applications use.
   * {@code leasehold.cluster}, {@code .id}, {@code .members} and {@code .dir} are required. Keys
   * without the prefix are ignored, and a blank value counts as unset.
   *
   * @throws IllegalArgumentException naming the unknown, missing or invalid keys, and those that
   *     only {@link MemberConfig} has
   */
  public static RaftLeasesConfig fromProperties(Map<String, String> properties) {
    return new ConfigReader(TextSource.ofProperties(properties)).readRecord();
  }

  /** Like {@link #fromProperties(Map)}, including the defaults and values that are not strings. */
  public static RaftLeasesConfig fromProperties(Properties properties) {
    return fromProperties(TextSource.asText(properties));
  }

  /**
   * Builds a configuration from this process's environment variables: {@code LEASEHOLD_BIND_PORT}
   * stands for {@code leasehold.bind-port}. Kubernetes' service variables, such as {@code
   * LEASEHOLD_SERVICE_HOST}, are ignored.
   *
   * @throws IllegalArgumentException naming the unknown, missing or invalid variables
   */
  public static RaftLeasesConfig fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /** Like {@link #fromEnvironment()}, with the given variables. */
  public static RaftLeasesConfig fromEnvironment(Map<String, String> variables) {
    return new ConfigReader(TextSource.ofVariables(variables)).readRecord();
  }

  /** Returns a copy with the given replica configuration. */
  public RaftLeasesConfig withStore(StoreConfig newStore) {
    return new RaftLeasesConfig(
        newStore, margin, requestTimeout, sessionTtl, closeTimeout, callsMax);
  }

  /** Returns a copy that uses TLS between members; see {@link StoreConfig#withTls}. */
  public RaftLeasesConfig withTls(TlsFiles files) {
    return withStore(store.withTls(files));
  }

  /**
   * Returns a copy that allows plaintext on a trusted network; see {@link
   * StoreConfig#withInsecureNetwork}.
   */
  public RaftLeasesConfig withInsecureNetwork() {
    return withStore(store.withInsecureNetwork());
  }

  /** Returns a copy with the given margin. */
  public RaftLeasesConfig withMargin(double newMargin) {
    return new RaftLeasesConfig(
        store, newMargin, requestTimeout, sessionTtl, closeTimeout, callsMax);
  }

  /** Returns a copy with the given request timeout. */
  public RaftLeasesConfig withRequestTimeout(Duration newTimeout) {
    return new RaftLeasesConfig(store, margin, newTimeout, sessionTtl, closeTimeout, callsMax);
  }

  /** Returns a copy with the given session TTL. */
  public RaftLeasesConfig withSessionTtl(Duration newTtl) {
    return new RaftLeasesConfig(store, margin, requestTimeout, newTtl, closeTimeout, callsMax);
  }

  /** Returns a copy with the given close timeout. */
  public RaftLeasesConfig withCloseTimeout(Duration newTimeout) {
    return new RaftLeasesConfig(store, margin, requestTimeout, sessionTtl, newTimeout, callsMax);
  }

  /** Returns a copy with the given limit on unsent commands. */
  public RaftLeasesConfig withCallsMax(int newCallsMax) {
    return new RaftLeasesConfig(
        store, margin, requestTimeout, sessionTtl, closeTimeout, newCallsMax);
  }

  ClientSettings clientSettings() {
    return new ClientSettings(margin, requestTimeout, sessionTtl, closeTimeout, callsMax);
  }
}
