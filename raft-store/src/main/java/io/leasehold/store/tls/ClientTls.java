package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * A client's side of mutual TLS. It accepts any member of the cluster at any address, so that load
 * balancers work. Thread-safe.
 */
public final class ClientTls {

  private static final QueuedLogger LOG = QueuedLogger.of(ClientTls.class);

  /**
   * The interval between checks of the TLS files. It is long because a JVM may have thousands of
   * clients.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  private static final Duration CHECK_INTERVAL_AFTER_WARNING = Duration.ofSeconds(5);

  private final String name;
  private final String cluster;
  private final TlsFiles files;
  private final InstantSource wallClock;
  private final DailyWarning expiryLog = new DailyWarning();
  private final ReloadFailure reloadFailure = new ReloadFailure("TLS");
  private volatile Loaded loaded;
  private volatile Optional<String> renewalDefect = Optional.empty();

  private record Loaded(List<Object> stamps, SslContext context, Validity validity, PemFiles pem) {}

  /**
   * Reads the files, which may block. An expired certificate is accepted, since it can be renewed
   * while the client runs.
   *
   * @param name the client's name in the log
   * @param files the client's key and certificate; its identity mapping recognizes the members
   * @throws IOException naming the file and the problem
   */
  public ClientTls(String name, String cluster, TlsFiles files, InstantSource wallClock)
      throws IOException {
    this.name = name;
    this.cluster = cluster;
    this.files = files;
    this.wallClock = wallClock;
    this.loaded = load();
    chainProblem().ifPresent(this::warn);
  }

  /**
   * Returns the context for a new connection, which may block. Parsing the key would slow a
   * failover, so the files are read again only after a change.
   */
  public SslContext context() {
    var _ = refresh();
    return loaded.context();
  }

  /**
   * Loads changed files and logs a warning that is due. May block.
   *
   * @return the time after which to call this again
   */
  public synchronized Duration refresh() {
    Optional<String> loadFailure =
        FileWatch.stamps(MemberTls.watched(files)).equals(loaded.stamps())
            ? Optional.empty()
            : reload();
    Optional<String> failure = loadFailure.or(() -> CopiedFiles.failure(files));
    reloadFailure
        .record(failure, wallClock.instant())
        .ifPresent(text ->
            LOG.warn(
                "Client {} cannot reload its TLS files and keeps the previous ones: {}",
                name,
                text));
    Optional<String> warning = expiryWarning();
    expiryLog.due(warning, wallClock.instant()).ifPresent(this::warn);
    return warning.isPresent() || failure.isPresent()
        ? CHECK_INTERVAL_AFTER_WARNING
        : CHECK_INTERVAL;
  }

  /** Reloads the files, or returns why they were not loaded, as one line. */
  private Optional<String> reload() {
    try {
      Loaded next = load();
      Renewal renewal = new Renewal(loaded.pem(), next.pem(), files, wallClock.instant());
      Optional<String> problem = renewal.clientProblem(cluster);
      if (problem.isPresent()) {
        return problem;
      }
      Optional<String> caWarning = renewal.caWarning();
      loaded = next;
      renewalDefect = renewal.clientDefect();
      LOG.info(
          "Client {} reloaded its TLS files: its certificate is valid until {}",
          name,
          next.validity().until());
      caWarning.ifPresent(this::warn);
      renewalDefect.ifPresent(this::warn);
      chainProblem().ifPresent(this::warn);
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.of(Quoted.line(String.valueOf(e.getMessage())));
    }
  }

  private void warn(String text) {
    LOG.warn("Client {}: {}", name, text);
  }

  /** Returns an error message if this client's chain exceeds the JDK's limit. Does no I/O. */
  public Optional<String> chainProblem() {
    return HandshakeLimits.chainProblem(loaded.pem(), files);
  }

  /**
   * Returns an error message if this client's certificate chain is expired or not yet valid, so
   * that members reject it. Does no I/O.
   */
  public Optional<String> problem() {
    return loaded.validity().problem(wallClock.instant());
  }

  /**
   * Returns a warning about reloads that keep failing, an unusable renewal or expiry. Does no I/O.
   */
  public Optional<String> warning() {
    return reloadFailure.warningWith(renewalDefect.or(this::expiryWarning));
  }

  /** Returns a warning about an expiring or invalid certificate or CA. Does no I/O. */
  public Optional<String> expiryWarning() {
    return loaded.validity().warning(wallClock.instant());
  }

  /** Returns the time to the first expiry of the certificate and its issuers. Does no I/O. */
  public Duration timeToExpiry() {
    return Duration.between(wallClock.instant(), loaded.validity().until());
  }

  private Loaded load() throws IOException {
    List<Object> stamps = FileWatch.stamps(MemberTls.watched(files));
    PemFiles pem = PemFiles.read(files);
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    EngineTrust members =
        new EngineTrust(pem::authorities) {
          @Override
          public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
              throws CertificateException {
            requireTrustedServer(chain, authType);
            NodeNames.requireMember(chain[0], cluster, files.identity());
          }
        };
    return new Loaded(
        stamps, RotatingContext.outgoing(keys, members, wallClock), Validity.of(pem, files), pem);
  }
}
