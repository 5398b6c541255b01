package io.leasehold.server.node;

import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.internal.config.SettingValues;
import io.leasehold.server.HostPort;
import io.leasehold.server.http.HttpAccess;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.Function;

/** A node's provider settings and HTTP address. Immutable. */
public final class NodeSettings {

  private final Function<MeterRegistry, Backend> backend;
  private final HostPort http;
  private final Function<HttpProtection, HttpAccess> access;
  private final HttpProtection protection;

  private NodeSettings(
      Function<MeterRegistry, Backend> backend,
      HostPort http,
      Function<HttpProtection, HttpAccess> access,
      HttpProtection protection) {
    this.backend = backend;
    this.http = http;
    this.access = access;
    this.protection = protection;
  }

  /**
   * Returns the settings of a member.
   *
   * @param httpToken the admin token of the HTTP API
   */
  public static NodeSettings member(
      MemberConfig config, HostPort http, Optional<String> httpToken) {
    return new NodeSettings(
        meters -> new LocalMember(config, meters),
        http,
        it -> it.access(http, httpToken, config.tls().isPresent(), config.insecureNetwork()),
        HttpProtection.DEFAULT);
  }

  /** Like {@link #member}, for a remote client. */
  public static NodeSettings client(
      RemoteLeasesConfig config, HostPort http, Optional<String> httpToken) {
    return new NodeSettings(
        meters -> new RemoteClient(config, meters),
        http,
        it -> it.access(http, httpToken, config.tls().isPresent(), config.insecureNetwork()),
        HttpProtection.DEFAULT);
  }

  /** Returns a copy whose start failures name the origin of the settings involved. */
  public NodeSettings explainedBy(SettingValues values) {
    return new NodeSettings(
        meters -> values.explaining(() -> backend.apply(meters)), http, access, protection);
  }

  /** Returns a copy with HTTPS, identities or open reads. */
  public NodeSettings protectedBy(HttpProtection newProtection) {
    return new NodeSettings(backend, http, access, newProtection);
  }

  Backend startBackend(MeterRegistry meters) {
    return backend.apply(meters);
  }

  HostPort http() {
    return http;
  }

  /**
   * Returns the rules of the HTTP port.
   *
   * @throws io.leasehold.server.http.HttpStartException if they are unsafe on its address
   */
  public HttpAccess access() {
    return access.apply(protection);
  }

  HttpProtection protection() {
    return protection;
  }
}
