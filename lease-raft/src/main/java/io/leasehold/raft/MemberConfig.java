package io.leasehold.raft;

import static io.leasehold.raft.internal.config.ClientLimits.checked;
import static io.leasehold.store.config.SettingChecks.require;

import io.leasehold.Internal;
import io.leasehold.raft.internal.config.ClientLimits;
import io.leasehold.raft.internal.config.ConfigReader;
import io.leasehold.raft.internal.config.TextSource;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.Member;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsIdentity;
import io.leasehold.store.config.BootstrapSetting;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.config.Quotas;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one member; docs/configuration.md has the defaults and limits. Immutable.
 * The {@code with} methods work in any order. An invalid value causes an {@link
 * IllegalArgumentException} that names it.
 *
 * <h2>Data directory</h2>
 *
 * <p>A node needs 8 MiB and 32 file descriptors to start, and more to run. Below a group-writable
 * setgid directory, as with Kubernetes' {@code fsGroup}, the umask decides the group's access.
 * {@code ..} is resolved before links. Outside Linux, reach a path with characters above U+FFFF
 * through a symbolic link.
 *
 * <p>On Windows, the parent's access list applies. Each process leaves a DLL in the temp directory,
 * which a later start deletes. You can delete the data directory after a close, unless the DLL was
 * unpacked there, or an abandoned snapshot transfer keeps a file open until a garbage collection.
 *
 * <p>On NFS, SMB and FUSE, a lock may not reach other mounts, so a start first watches {@code
 * node.lock} for 3 s. If a running member or its link is paused for that long, both processes can
 * grant the same lease until the first notices and stops, about half a second later. Neither check
 * works if the mount serves newly opened files from its cache, as with NFS' {@code nocto}.
 *
 * <h2>Addresses</h2>
 *
 * <p>A host is any name that the JVM resolves, except {@code unix}. If it has several addresses,
 * the member listens on the first, and its peers try all. {@code networkaddress.cache.ttl}, {@code
 * jdk.net.hosts.file} and {@code java.net.preferIPv6Addresses} apply. With {@code
 * java.net.preferIPv4Stack}, every member must listen on IPv4.
 *
 * <p>A member that restarts at a new IP address is normally found at once. Members and clients must
 * wait for DNS, often for tens of seconds, if it has a new data directory or is listed under
 * different names; if all members have moved together, or no running member has seen it before; or
 * if its calls come from another address, as behind NAT or a service mesh. Nodes may list different
 * addresses for a member, such as local proxies.
 *
 * <p>The JVM's security policy must allow TLS 1.3 with the members' certificates. Its proxy
 * settings, default key stores and {@code jdk.tls.*.protocols} have no effect.
 */
public final class MemberConfig {

  private final ClientSettings settings;
  private final StoreConfig store;

  private MemberConfig(ClientSettings settings, StoreConfig store) {
    this.settings = settings;
    this.store = store;
  }

  /**
   * Returns a configuration with the defaults.
   *
   * @param cluster the permanent cluster name, the same on all members
   * @param id this member's id in {@code members}
   * @param members all members, including this one; must be the same on all of them at bootstrap
   * @param dir this member's data directory, on a persistent disk
   */
  public static MemberConfig of(String cluster, String id, List<Member> members, Path dir) {
    return new MemberConfig(ClientLimits.DEFAULTS, StoreConfig.of(cluster, id, members, dir));
  }

  /**
   * Builds a configuration from the {@code leasehold.*} keys that Spring Boot applications use.
   * {@code leasehold.cluster}, {@code .id}, {@code .members} and {@code .dir} are required. Keys
   * without the prefix are ignored, and a blank value counts as unset.
   *
   * <p>A blank value is an error for {@code cluster}, {@code bootstrap} and {@code
   * client-prefixes}, and where it would leave TLS off. {@code LEASEHOLD_TOKEN_FILE} and the
   * variables that {@code leasehold run} or a Kubernetes Service sets are ignored. So are Spring's
   * and Pekko's keys outside those integrations, except SSL bundles.
   *
   * @throws IllegalArgumentException naming the unknown, missing or invalid keys
   */
  public static MemberConfig fromProperties(Map<String, String> properties) {
    return new ConfigReader(TextSource.ofProperties(properties)).readMember();
  }

  /** Like {@link #fromProperties(Map)}, including the defaults and values that are not strings. */
  public static MemberConfig fromProperties(Properties properties) {
    return fromProperties(TextSource.asText(properties));
  }

  /**
   * Like {@link #fromProperties(Map)}, with environment variables: {@code LEASEHOLD_BIND_PORT}
   * stands for {@code leasehold.bind-port}. Kubernetes' service variables are ignored.
   */
  public static MemberConfig fromEnvironment() {
    return fromEnvironment(System.getenv());
  }

  /** Like {@link #fromEnvironment()}, with the given variables. */
  public static MemberConfig fromEnvironment(Map<String, String> variables) {
    return new ConfigReader(TextSource.ofVariables(variables)).readMember();
  }

  /** Returns the cluster name. */
  public String cluster() {
    return store.cluster();
  }

  /** Returns this member's id. */
  public String id() {
    return store.nodeId();
  }

  /** Returns the configured members. After the bootstrap, Raft manages the membership. */
  public List<Member> members() {
    return store.members();
  }

  /** Returns the data directory. */
  public Path dir() {
    return store.folder();
  }

  /**
   * Returns the fraction of each TTL that a holder gives up early, to allow for clock drift. A
   * margin m tolerates a clock rate error of m / (2 - m), which is 11% for the default of 0.2.
   */
  public double margin() {
    return settings.margin();
  }

  /** Returns a copy with the given {@link #margin()}. */
  public MemberConfig withMargin(double margin) {
    return with(
        checked(margin, requestTimeout(), sessionTtl(), closeTimeout(), callsMax(), ticksMax()));
  }

  /** Returns the timeout of an acquire, a release or a read. */
  public Duration requestTimeout() {
    return settings.requestTimeout();
  }

  /** Returns a copy with the given {@link #requestTimeout()}. */
  public MemberConfig withRequestTimeout(Duration timeout) {
    return with(checked(margin(), timeout, sessionTtl(), closeTimeout(), callsMax(), ticksMax()));
  }

  /** Returns how long the store keeps an unrenewed session without leases. */
  public Duration sessionTtl() {
    return settings.sessionTtl();
  }

  /** Returns a copy with the given {@link #sessionTtl()}. */
  public MemberConfig withSessionTtl(Duration ttl) {
    return with(checked(margin(), requestTimeout(), ttl, closeTimeout(), callsMax(), ticksMax()));
  }

  /** Returns how long closing waits for the store to confirm the releases. */
  public Duration closeTimeout() {
    return settings.closeTimeout();
  }

  /** Returns a copy with the given {@link #closeTimeout()}. */
  public MemberConfig withCloseTimeout(Duration timeout) {
    return with(checked(margin(), requestTimeout(), sessionTtl(), timeout, callsMax(), ticksMax()));
  }

  /** Returns the number of unsent commands at which further acquires are rejected. */
  public int callsMax() {
    return settings.callsMax();
  }

  /** Returns a copy with the given {@link #callsMax()}. */
  public MemberConfig withCallsMax(int max) {
    return with(checked(margin(), requestTimeout(), sessionTtl(), closeTimeout(), max, ticksMax()));
  }

  /**
   * Returns how many ticks of scheduled jobs run at once. A run counts only for its first minute.
   */
  public int ticksMax() {
    return settings.ticksMax();
  }

  /** Returns a copy with the given {@link #ticksMax()}. */
  public MemberConfig withTicksMax(int max) {
    return with(checked(margin(), requestTimeout(), sessionTtl(), closeTimeout(), callsMax(), max));
  }

  /** Returns the listen address; by default this member's host. */
  public String bindHost() {
    return store.bindHost();
  }

  /** Returns a copy with the given {@link #bindHost()}. */
  public MemberConfig withBindHost(String host) {
    return with(store.withBindHost(host));
  }

  /** Returns the listen port. Peers always connect to the port in the member list. */
  public int bindPort() {
    return store.bindPort();
  }

  /** Returns a copy with the given {@link #bindPort()}. */
  public MemberConfig withBindPort(int port) {
    return with(store.withBindPort(port));
  }

  /** Returns the shortest time that a follower waits for a silent leader. */
  public Duration electionTimeoutMin() {
    return store.electionTimeoutMin();
  }

  /** Returns the longest time that a follower waits for a silent leader. */
  public Duration electionTimeoutMax() {
    return store.electionTimeoutMax();
  }

  /** Returns a copy whose election timeouts are chosen at random from the given range. */
  public MemberConfig withElectionTimeout(Duration min, Duration max) {
    return with(store.withElectionTimeout(min, max));
  }

  /** Returns how long a read waits for this replica to catch up. */
  public Duration readTimeout() {
    return store.readTimeout();
  }

  /** Returns a copy with the given {@link #readTimeout()}. */
  public MemberConfig withReadTimeout(Duration timeout) {
    return with(store.withReadTimeout(timeout));
  }

  /** Returns the log growth that triggers a snapshot. Many small entries trigger one sooner. */
  public long snapshotLogBytes() {
    return store.snapshotLogBytes();
  }

  /** Returns a copy with the given {@link #snapshotLogBytes()}. */
  public MemberConfig withSnapshotLogBytes(long bytes) {
    return with(store.withSnapshotLogBytes(bytes));
  }

  /** Returns how long a closing leader waits for the leadership transfer. */
  public Duration storeCloseTimeout() {
    return store.closeTimeout();
  }

  /** Returns a copy with the given {@link #storeCloseTimeout()}. */
  public MemberConfig withStoreCloseTimeout(Duration timeout) {
    return with(store.withCloseTimeout(timeout));
  }

  /** Returns whether this is a non-voting member. */
  public boolean listener() {
    return store.listener();
  }

  /** Returns a copy for a non-voting member. The choice is fixed for a data directory. */
  public MemberConfig asListener() {
    return with(store.asListener());
  }

  /**
   * Returns whether the member starts with a Ratis version for which mutual exclusion is
   * unverified.
   */
  public boolean allowUnsupportedRatis() {
    return store.allowUnsupportedRatis();
  }

  /** Returns a copy with the given {@link #allowUnsupportedRatis()}. */
  public MemberConfig withAllowUnsupportedRatis(boolean allow) {
    return with(store.withAllowUnsupportedRatis(allow));
  }

  /**
   * Returns whether this member may take part in forming a new cluster, within the period of any
   * {@link #bootstrapDate()}. Without a date, it may only if every member's host is written as
   * {@code localhost} or as a loopback IP address.
   */
  public boolean bootstrap() {
    return switch (store.bootstrap()) {
      case BootstrapSetting.Flag(boolean on) -> on && store.isOnLoopback();
      case BootstrapSetting.Until _ -> true;
    };
  }

  /**
   * Returns a copy without a {@link #bootstrapDate()}. True, the default, lets empty members form a
   * cluster only on loopback; false never does.
   */
  public MemberConfig withBootstrap(boolean allow) {
    return with(store.withBootstrap(allow));
  }

  /**
   * Returns a copy with the given {@link #bootstrapDate()}, which can stay after the first start.
   * Pass a fixed date: {@code LocalDate.now()} would renew the permission at every start, so that
   * members that have all lost their data would grant leases that are still held.
   */
  public MemberConfig withBootstrap(LocalDate lastDay) {
    return with(store.withBootstrap(lastDay));
  }

  /**
   * Returns the date of a new cluster's first start. Empty members may form a cluster from seven
   * days before it until it has ended in every time zone. A member with data ignores it.
   */
  public Optional<LocalDate> bootstrapDate() {
    return store.bootstrap() instanceof BootstrapSetting.Until(LocalDate lastDay)
        ? Optional.of(lastDay)
        : Optional.empty();
  }

  /** Returns the value that new fencing tokens must exceed; 0, the default, for none. */
  public long fencingTokenFloor() {
    return store.fencingTokenFloor();
  }

  /**
   * Returns a copy with the given {@link #fencingTokenFloor()}, from 0 to 2^52. Use it when fenced
   * resources have seen greater tokens than this cluster would grant. It takes effect, permanently,
   * when this member leads, so give all members the same floor. Held leases keep their tokens.
   */
  public MemberConfig withFencingTokenFloor(long floor) {
    return with(store.withFencingTokenFloor(floor));
  }

  /** See {@link StoreConfig#ephemeralPort}. */
  MemberConfig withEphemeralPort() {
    return with(store.withEphemeralPort());
  }

  /** Returns the delay of automatic replacement; empty if it is off, which is the default. */
  public Optional<Duration> autoReplaceAfter() {
    return store.autoReplaceAfter();
  }

  /**
   * Returns a copy that, as the leader, replaces a member that has responded with an empty data
   * directory for this long. Give all members the same delay.
   */
  public MemberConfig withAutoReplaceAfter(Duration delay) {
    require("autoReplaceAfter", delay);
    return with(store.withAutoReplaceAfter(delay));
  }

  /** Returns the TLS files; empty for plaintext. */
  public Optional<TlsFiles> tls() {
    return store.tls();
  }

  /** Returns a copy that uses mutual TLS with members and clients. All members must do so. */
  public MemberConfig withTls(TlsFiles files) {
    return with(store.withTls(files));
  }

  /** Returns whether plaintext is allowed beyond loopback. */
  public boolean insecureNetwork() {
    return store.insecureNetwork();
  }

  /**
   * Returns a copy that allows plaintext on any address. Use it only on an isolated network: any
   * process that reaches a member's port can revoke leases and break up the cluster.
   */
  public MemberConfig withInsecureNetwork() {
    return with(store.withInsecureNetwork());
  }

  /** Returns the port for remote clients and administration; empty if it is closed. */
  public OptionalInt clientPort() {
    return store.clients().isOpen() ? OptionalInt.of(store.clients().port()) : OptionalInt.empty();
  }

  /** Returns a copy that opens the client port, which the other client settings need. */
  public MemberConfig withClientPort(int port) {
    return with(store.clients().withPort(port));
  }

  /** Returns the client port's listen address; empty if it is {@link #bindHost()}. */
  public Optional<String> clientBindHost() {
    return store.clients().bindHost();
  }

  /** Returns a copy with the given {@link #clientBindHost()}. */
  public MemberConfig withClientBindHost(String host) {
    require("clientBindHost", host);
    return with(store.clients().withBindHost(host));
  }

  /**
   * Returns the {@code host:port} that clients discover; empty if it is this member's host and
   * client port.
   */
  public Optional<String> clientAdvertisedAddress() {
    return store.clients().advertisedAddress();
  }

  /** Returns a copy with the given {@link #clientAdvertisedAddress()}. */
  public MemberConfig withClientAdvertisedAddress(String address) {
    require("clientAdvertisedAddress", address);
    return with(store.clients().withAdvertisedAddress(address));
  }

  /** Returns the mapping from certificate names to client identities, if there is one. */
  public Optional<TlsIdentity> clientIdentity() {
    return store.clients().identity();
  }

  /** Returns a copy with the given {@link #clientIdentity()}. */
  public MemberConfig withClientIdentity(TlsIdentity mapping) {
    require("clientIdentity", mapping);
    return with(store.clients().withIdentity(mapping));
  }

  /**
   * Returns the client identities that may revoke leases; none by default. {@code *} permits all
   * clients, and is the only way to permit plaintext clients.
   */
  public Set<String> clientRevokers() {
    return store.clients().revokers();
  }

  /** Returns a copy with the given {@link #clientRevokers()}. */
  public MemberConfig withClientRevokers(Set<String> identities) {
    require("clientRevokers", identities);
    return with(store.clients().withRevokers(identities));
  }

  /**
   * Returns the client identities that may use {@link ClusterAdmin} and revoke leases; none by
   * default. {@code *} permits all clients, and is the only way to permit plaintext clients.
   */
  public Set<String> clientAdmins() {
    return store.clients().admins();
  }

  /** Returns a copy with the given {@link #clientAdmins()}. */
  public MemberConfig withClientAdmins(Set<String> identities) {
    require("clientAdmins", identities);
    return with(store.clients().withAdmins(identities));
  }

  /**
   * Returns the client identities that may call {@link ClusterAdmin#status} without being admins;
   * none by default. {@code *} permits all clients.
   */
  public Set<String> clientMonitors() {
    return store.clients().monitors();
  }

  /** Returns a copy with the given {@link #clientMonitors()}. */
  public MemberConfig withClientMonitors(Set<String> identities) {
    require("clientMonitors", identities);
    return with(store.clients().withMonitors(identities));
  }

  /**
   * Returns the name prefixes that each client identity may use; empty, the default, if every
   * client may use every name.
   */
  public Map<String, Set<String>> clientPrefixes() {
    return store.clients().prefixes();
  }

  /**
   * Returns a copy whose clients may acquire, read, watch and revoke only the leases under their
   * prefixes. An identity that is neither listed nor an admin may use no lease. Give all members
   * the same prefixes.
   *
   * <p>A denied request fails without waiting, and the client keeps its other leases. A wholly
   * denied watch logs an error and reports nothing. Singletons and partitions log an error, and
   * retry after a minute plus the retry interval.
   *
   * <p>When a prefix is withdrawn, a client keeps its leases and queue positions until they are
   * revoked, but cannot change a timed lease's duration. Its waiters for a semaphore or read-write
   * lease fail, its partition workers leave their group, and a watch on a broader prefix reports
   * the hidden leases as {@code FREE}.
   *
   * @param prefixes literal, case-sensitive prefixes by identity; not empty. The empty prefix
   *     matches every name. Those of the identity {@code *} apply to all clients, including
   *     plaintext ones
   */
  public MemberConfig withClientPrefixes(Map<String, Set<String>> prefixes) {
    require("clientPrefixes", prefixes);
    return with(store.clients().withPrefixes(prefixes));
  }

  /** Returns the caps on client identities, by {@code ID.RESOURCE}; none by default. */
  public Map<String, Integer> clientQuotas() {
    return store.clients().quotas().limits();
  }

  /**
   * Returns a copy that caps the total usage of identities, as in {@code Map.of("billing.sessions",
   * 5000)}. The resources are {@code sessions} and {@code leases} in the cluster, and {@code
   * connections} and {@code watches} on this member. The identity {@code *} stands for each one
   * without a rule of its own.
   *
   * <p>Changing a timed lease's duration briefly takes another session and two leases. Leases that
   * a node renews for HTTP callers count separately on each member, also while the caller waits,
   * and for up to a minute after a revocation. If the members' limits differ, only the alert shows
   * reliably that the clients would not fit after one member fails.
   *
   * @throws IllegalArgumentException if a key is malformed, or a limit is not positive
   */
  public MemberConfig withClientQuotas(Map<String, Integer> quotas) {
    require("clientQuotas", quotas);
    return with(store.clients().withQuotas(new Quotas(quotas)));
  }

  /**
   * Returns how much work of one kind the client port or the HTTP port has in progress before
   * further requests wait and are rejected; 4,096 by default. A command counts as one unit.
   * Renewals and probes are exempt. An overloaded member admits less.
   */
  public int workMax() {
    return store.clients().workMax();
  }

  /**
   * Returns a copy with the given {@link #workMax()}.
   *
   * @throws IllegalArgumentException unless it is positive
   */
  public MemberConfig withWorkMax(int units) {
    return with(store.clients().withWorkMax(units));
  }

  /** Returns the limit on clients connected to this member. */
  public int clientMaxConnections() {
    return store.clients().maxConnections();
  }

  /** Returns a copy with the given {@link #clientMaxConnections()}. */
  public MemberConfig withClientMaxConnections(int max) {
    return with(store.clients().withMaxConnections(max));
  }

  /** Returns the limit on sessions per client, which needs one plus one per timed lease. */
  public int clientMaxSessions() {
    return store.clients().maxSessionsPerClient();
  }

  /** Returns a copy with the given {@link #clientMaxSessions()}. */
  public MemberConfig withClientMaxSessions(int max) {
    return with(store.clients().withMaxSessionsPerClient(max));
  }

  /** Returns the limit on leases that one client holds or waits for. */
  public int clientMaxLeases() {
    return store.clients().maxLeasesPerClient();
  }

  /** Returns a copy with the given {@link #clientMaxLeases()}. */
  public MemberConfig withClientMaxLeases(int max) {
    return with(store.clients().withMaxLeasesPerClient(max));
  }

  private MemberConfig with(ClientSettings changed) {
    return new MemberConfig(changed, store);
  }

  private MemberConfig with(StoreConfig changed) {
    return new MemberConfig(settings, changed);
  }

  private MemberConfig with(ClientPortConfig changed) {
    return with(store.withClientPort(changed));
  }

  /**
   * Returns the replica's settings, once no more are added.
   *
   * @throws IllegalArgumentException if the client port has settings but no number
   * @hidden
   */
  @Internal
  public StoreConfig store() {
    // The quotas and the work budget also apply to the server's HTTP port.
    ClientPortConfig closed =
        ClientPortConfig.CLOSED.withQuotas(store.clients().quotas()).withWorkMax(workMax());
    if (clientPort().isEmpty() && !store.clients().equals(closed)) {
      throw new IllegalArgumentException(
          "the client port has settings, such as admins, revokers or limits, but is closed; set its number with withClientPort");
    }
    return store;
  }

  ClientSettings clientSettings() {
    return settings;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MemberConfig that
        && settings.equals(that.settings)
        && store.equals(that.store);
  }

  @Override
  public int hashCode() {
    return Objects.hash(settings, store);
  }

  /** Lists the settings, without passwords. */
  @Override
  public String toString() {
    return "MemberConfig[%s, %s]".formatted(store, settings);
  }
}
