package io.leasehold.store.tls;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;

/**
 * The key and certificate of the server's HTTPS port. Reloads changed files in the background.
 * Thread-safe.
 */
public final class HttpsCertificate implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(HttpsCertificate.class);

  /** The extended key usages serverAuth and anyExtendedKeyUsage (RFC 5280). */
  private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

  private final TlsFiles files;
  private final Ticker ticker;
  private final InstantSource wallClock;
  private final FileWatch watch;
  private final DailyWarning expiryLog = new DailyWarning();
  private final ReloadFailure reloadFailure = new ReloadFailure("HTTPS");
  private volatile Loaded loaded;
  private volatile OptionalLong reloadFailedNanos = OptionalLong.empty();

  private record Loaded(SSLContext context, Validity validity) {}

  /**
   * Reads the files, without starting a thread.
   *
   * @param files the trusted CAs are not read, because HTTP clients present no certificate
   * @throws IOException naming the file and the problem
   */
  public HttpsCertificate(TlsFiles files, Ticker ticker, InstantSource wallClock)
      throws IOException {
    this.files = files;
    this.ticker = ticker;
    this.wallClock = wallClock;
    this.watch = new FileWatch("leasehold-https-files", MemberTls.watched(files), ticker);
    this.loaded = load();
  }

  /** Returns a client's context that trusts only the CAs in a file. */
  public static SSLContext trusting(Path file) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {PemFiles.readTrusted(file, new char[0])}, null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw withPasswordRemedy(e, "supply the CA as a PEM file");
    }
  }

  /** Starts watching the files. An unusable update is logged and retried. */
  public void start() {
    watch.start(this::reload, this::tick);
  }

  /** Returns the context for a new connection. Does no I/O. */
  public SSLContext context() {
    return loaded.context();
  }

  /** Returns a warning about reloading or an expiring certificate. Does no I/O. */
  public Optional<String> warning() {
    return watch.isStalled()
        ? Optional.of(
            "reading the HTTPS files (%s, %s) is stalled, so renewed files are not loaded: check their file system"
                .formatted(files.key(), files.certificates()))
        : reloadFailure.warningWith(loaded.validity().warning(wallClock.instant()));
  }

  private void reload() {
    Optional<String> failure = Optional.empty();
    try {
      loaded = load();
      reloadFailedNanos = OptionalLong.empty();
      LOG.info(
          "reloaded the HTTPS files: the certificate is valid until {}", loaded.validity().until());
    } catch (IOException | RuntimeException e) {
      failure = Optional.of(Quoted.line(String.valueOf(e.getMessage())));
      reloadFailedNanos = OptionalLong.of(ticker.nanos());
    }
    reloadFailure
        .record(failure, wallClock.instant())
        .ifPresent(
            text -> LOG.warn("cannot reload the HTTPS files; keeping the previous ones: {}", text));
  }

  private void tick() {
    Instant now = wallClock.instant();
    expiryLog
        .due(loaded.validity().warning(now), now)
        .ifPresent(text -> LOG.warn("HTTPS: {}", text));
    OptionalLong failed = reloadFailedNanos;
    if (failed.isPresent() && ticker.nanos() - failed.getAsLong() >= MemberTls.RELOAD_RETRY_NANOS) {
      watch.repeat();
    }
  }

  private Loaded load() throws IOException {
    try {
      PemFiles pem = PemFiles.readOwn(files);
      Validity validity = Validity.of(pem, files);
      Optional<String> problem = validity.problem(wallClock.instant());
      if (problem.isPresent()) {
        throw new IOException(problem.get());
      }
      List<String> usages = pem.chain().getFirst().getExtendedKeyUsage();
      if (usages != null && Collections.disjoint(usages, SERVER_USAGES)) {
        throw new IOException(
            "the certificate in %s is not for servers; issue one with the extended key usage serverAuth"
                .formatted(files.certificates()));
      }
      return new Loaded(newContext(pem), validity);
    } catch (IOException | GeneralSecurityException e) {
      throw withPasswordRemedy(e, "set --http-tls-password-file");
    }
  }

  /** A context per certificate, so that no client resumes a session of the previous one. */
  private static SSLContext newContext(PemFiles pem) throws GeneralSecurityException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {keys}, new TrustManager[0], null);
    return context;
  }

  private static IOException withPasswordRemedy(Exception cause, String remedy) {
    return new IOException(
        String.valueOf(cause.getMessage()).replace(Credentials.PASSWORD_REMEDY, remedy), cause);
  }

  @Override
  public void close() {
    watch.close();
  }
}
