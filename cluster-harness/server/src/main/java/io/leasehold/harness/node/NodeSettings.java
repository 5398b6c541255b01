package io.leasehold.harness.node;

import io.leasehold.Internal;
import io.leasehold.harness.HostPort;
import io.leasehold.harness.http.HttpAccess;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.SettingValues;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.Function;

/**
 * A node's provider settings and HTTP address. Immutable.
 *
 * @hidden
 */
@Internal
public final class NodeSettings {

  private final Function<MeterRegistry, Backend> backend;
  private final HostPort http;
  private final Optional<String> httpToken;
  private final HttpProtection protection;

  private NodeSettings(
      Function<MeterRegistry, Backend> backend,
      HostPort http,
      Optional<String> httpToken,
      HttpProtection protection) {
    this.backend = backend;
    this.http = http;
    this.httpToken = httpToken;
    this.protection = protection;
  }

  /**
   * Returns the settings of a member.
   *
   * @param httpToken the bearer token that changes over HTTP require; empty if they require none
   */
  public static NodeSettings member(
      MemberConfig config, HostPort http, Optional<String> httpToken) {
    return new NodeSettings(
        meters -> new LocalMember(config, meters), http, httpToken, HttpProtection.NONE);
  }

  /** Like {@link #member}, for a remote client. */
  public static NodeSettings client(
      RemoteLeasesConfig config, HostPort http, Optional<String> httpToken) {
    return new NodeSettings(
        meters -> new RemoteClient(config, meters), http, httpToken, HttpProtection.NONE);
  }

  /** Returns a copy whose start failures name the origin of the settings involved. */
  public NodeSettings explainedBy(SettingValues values) {
    return new NodeSettings(
        meters -> values.explaining(() -> backend.apply(meters)), http, httpToken, protection);
  }

  /** Returns a copy with HTTPS or protected reads. */
  public NodeSettings protectedBy(HttpProtection newProtection) {
    return new NodeSettings(backend, http, httpToken, newProtection);
  }

  Backend startBackend(MeterRegistry meters) {
    return backend.apply(meters);
  }

  HostPort http() {
    return http;
  }

  HttpAccess access() {
    return protection.access(http, httpToken);
  }

  HttpProtection protection() {
    return protection;
  }
}
