package io.leasehold.store.tls;

import io.leasehold.Subscription;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Mutual TLS 1.3 between members. Reloads changed files in the background. Thread-safe. */
public final class MemberTls implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(MemberTls.class);

  /**
   * The delay before a failed reload is retried. Unchanged files become usable when their
   * permissions are fixed or their validity begins.
   */
  public static final long RELOAD_RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  private final StoreConfig config;
  private final TlsFiles files;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final RotatingContext outgoing;
  private final RotatingContext raftPort;
  private final RotatingContext clientPort;
  private final Ticker ticker;
  private final Clock wallClock;
  private final FileWatch watch;
  private final DailyWarning expiryLog = new DailyWarning();
  private final ReloadFailure reloadFailure = new ReloadFailure("TLS");
  private final ExpiringClients clients;
  private volatile PemFiles loaded;
  private volatile Validity validity;
  private volatile Optional<String> loadFailure = Optional.empty();
  private volatile OptionalLong reloadFailedNanos = OptionalLong.empty();

  private MemberTls(
      StoreConfig config,
      TlsFiles files,
      AddressBook addresses,
      BiConsumer<String, String> onRejected,
      Ticker ticker,
      Clock wallClock)
      throws IOException {
    this.config = config;
    this.ticker = ticker;
    this.wallClock = wallClock;
    this.clients = new ExpiringClients(config.nodeId());
    this.files = files;
    this.watch = new FileWatch("leasehold-" + config.nodeId() + "-tls", watched(files), ticker);
    PemFiles pem = PemFiles.read(files);
    TlsCheck.requireOwn(pem, config, files, wallClock.instant());
    this.loaded = pem;
    MemberTrust trust = new MemberTrust(config, addresses, onRejected, () -> loaded.authorities());
    keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    this.validity = Validity.of(pem, files);
    this.outgoing = RotatingContext.outgoing(keys, trust, wallClock);
    this.raftPort = RotatingContext.incoming(keys, trust, wallClock);
    this.clientPort = RotatingContext.incoming(keys, clientTrust(), wallClock);
    HandshakeLimits.chainProblem(pem, files).ifPresent(this::warn);
  }

  public static List<Path> watched(TlsFiles files) {
    List<Path> paths = new ArrayList<>(List.of(files.key(), files.certificates(), files.trusted()));
    files.password().flatMap(TlsPassword::file).ifPresent(paths::add);
    files.trustedPassword().flatMap(TlsPassword::file).ifPresent(paths::add);
    return paths;
  }

  /**
   * Loads the TLS files.
   *
   * @param onRejected receives the host and the reason when a called member's certificate is
   *     rejected
   * @param wallClock for the dates of this node's certificates, session resumption and expiry
   *     warnings
   * @throws StoreStartException if the files are unusable
   */
  public static MemberTls open(
      StoreConfig config,
      TlsFiles files,
      AddressBook addresses,
      BiConsumer<String, String> onRejected,
      Ticker ticker,
      Clock wallClock) {
    try {
      return new MemberTls(config, files, addresses, onRejected, ticker, wallClock);
    } catch (IOException e) {
      throw new StoreStartException(
          "node %s cannot set up TLS: %s".formatted(config.nodeId(), e.getMessage()), e);
    }
  }

  /** Starts watching the files. An unusable update is logged, and retried by {@link #tick}. */
  public void start() {
    watch.start(this::reload);
  }

  private void reload() {
    reloadFailedNanos = OptionalLong.empty();
    try {
      PemFiles pem = PemFiles.read(files);
      Instant now = wallClock.instant();
      TlsCheck.requireOwn(pem, config, files, now);
      Renewal renewal = new Renewal(loaded, pem, files, now);
      Optional<String> problem = renewal.memberProblem();
      if (problem.isPresent()) {
        throw new IOException(problem.get());
      }
      Optional<String> caWarning = renewal.caWarning();
      loaded = pem;
      keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
      List.of(outgoing, raftPort, clientPort).forEach(RotatingContext::rotate);
      validity = Validity.of(pem, files);
      LOG.info(
          "node {} reloaded its TLS files: its certificate is valid until {}",
          config.nodeId(),
          validity.until());
      caWarning.ifPresent(this::warn);
      HandshakeLimits.chainProblem(pem, files).ifPresent(this::warn);
      loadFailure = Optional.empty();
    } catch (IOException | RuntimeException e) {
      loadFailure = Optional.of(Quoted.line(String.valueOf(e.getMessage())));
      reloadFailedNanos = OptionalLong.of(ticker.nanos());
    }
    reportReloadFailure();
  }

  private void warn(String text) {
    LOG.warn("node {}: {}", config.nodeId(), text);
  }

  private synchronized void reportReloadFailure() {
    Optional<String> failure = loadFailure.or(() -> CopiedFiles.failure(files));
    reloadFailure
        .record(failure, wallClock.instant())
        .ifPresent(text ->
            LOG.warn(
                "node {} cannot reload its TLS files and keeps the previous ones: {}",
                config.nodeId(),
                text));
  }

  /** Returns a warning about reloading, or an expiring certificate or CA. Does no I/O. */
  public Optional<String> warning() {
    return reloadFailure.warningWith(stallOrExpiry());
  }

  private Optional<String> stallOrExpiry() {
    if (watch.isStalled()) {
      return Optional.of(
          "reading the TLS files (%s, %s, %s) is stalled, so renewed files are not loaded: check their file system"
              .formatted(files.key(), files.certificates(), files.trusted()));
    }
    return validity.warning(wallClock.instant());
  }

  /** Returns whether a certificate or the CA is expiring or invalid. Does no I/O. */
  public boolean hasCertificateWarning() {
    return validity.warning(wallClock.instant()).isPresent();
  }

  /** Returns the time to the first expiry of the certificate and its issuers. Does no I/O. */
  public Duration timeToExpiry() {
    return Duration.between(wallClock.instant(), validity.until());
  }

  /** Logs the warnings that are due, and has a failed reload retried. Reads no file. */
  public void tick() {
    Instant now = wallClock.instant();
    expiryLog.due(stallOrExpiry(), now).ifPresent(this::warn);
    clients.tick(now);
    reportReloadFailure(); // a failed copy changes no file
    OptionalLong failed = reloadFailedNanos;
    if (failed.isPresent() && ticker.nanos() - failed.getAsLong() >= RELOAD_RETRY_NANOS) {
      watch.repeat();
    }
  }

  /** Watches the expiry of a client's certificate until the returned subscription is closed. */
  public Subscription clientConnected(SSLSession session) {
    try {
      List<X509Certificate> chain =
          Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
      String identity = NodeNames.requireClient(chain.getFirst(), config);
      List<X509Certificate> trusted = loaded.trusted();
      return clients.connected(
          identity, Validity.of(chain, "that it presented", trusted, files), wallClock.instant());
    } catch (SSLException | CertificateException e) {
      throw new IllegalStateException("the handshake accepted an invalid certificate", e);
    }
  }

  @Override
  public void close() {
    watch.close();
  }

  /** For connections to the other members, including those of Ratis. */
  public SslContext forCalling() {
    return outgoing;
  }

  /** For incoming connections. */
  public SslContext forBeingCalled() {
    return raftPort;
  }

  /**
   * For the client port. Its own context keeps a client from resuming a session on the Raft port.
   */
  public SslContext forClients() {
    return clientPort;
  }

  private EngineTrust clientTrust() {
    return new EngineTrust(() -> loaded.authorities()) {
      @Override
      public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
          throws CertificateException {
        requireTrustedClient(chain, authType);
        var _ = NodeNames.requireClient(chain[0], config);
      }
    };
  }
}
