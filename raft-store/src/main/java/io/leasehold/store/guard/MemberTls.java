package io.leasehold.store.guard;

import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.TlsPassword;
import io.leasehold.text.Quoted;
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
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mutual TLS 1.3 between members. Reloads changed files in the background. Thread-safe. */
public final class MemberTls implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);
  private static final String TLS_1_3 = "TLSv1.3";

  /** Kept short because a resumed session skips certificate verification. */
  private static final int RESUMED_SECONDS_MAX = 60;

  private static final Duration WARNED_BEFORE = Duration.ofDays(7);
  private static final Duration WARNED_EVERY = Duration.ofDays(1);

  private final StoreConfig config;
  private final TlsFiles files;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final MemberTrust trust;
  private final Clock wallClock;
  private final FileWatch watch;
  private volatile X509TrustManager authorities;
  private volatile Instant expires;
  private Instant warnedAt = Instant.MIN;
  private Optional<String> warned = Optional.empty();

  private MemberTls(
      StoreConfig config,
      TlsFiles files,
      AddressBook addresses,
      RefusalLog refusals,
      Ticker ticker,
      Clock wallClock)
      throws IOException {
    this.config = config;
    this.wallClock = wallClock;
    this.files = files;
    this.watch = new FileWatch("leasehold-" + config.nodeId() + "-tls", watched(files), ticker);
    PemFiles pem = PemFiles.read(files);
    requireOwn(pem);
    this.authorities = pem.authorities();
    this.trust = new MemberTrust(config, addresses, refusals, () -> authorities);
    keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
    this.expires = expiry(pem);
  }

  static List<Path> watched(TlsFiles files) {
    List<Path> paths = new ArrayList<>(List.of(files.key(), files.certificates(), files.trusted()));
    files.password().flatMap(TlsPassword::file).ifPresent(paths::add);
    files.trustedPassword().flatMap(TlsPassword::file).ifPresent(paths::add);
    return paths;
  }

  private static Instant expiry(PemFiles pem) {
    return pem.chain().get(0).getNotAfter().toInstant();
  }

  /**
   * Loads the TLS files.
   *
   * @param wallClock used only for expiry warnings
   * @throws StoreStartException if the files are unusable
   */
  public static MemberTls open(
      StoreConfig config,
      TlsFiles files,
      AddressBook addresses,
      RefusalLog refusals,
      Ticker ticker,
      Clock wallClock) {
    try {
      return new MemberTls(config, files, addresses, refusals, ticker, wallClock);
    } catch (IOException e) {
      throw new StoreStartException(
          "node %s cannot set up TLS: %s".formatted(config.nodeId(), e.getMessage()), e);
    }
  }

  private void requireOwn(PemFiles pem) throws IOException {
    X509Certificate certificate = pem.chain().get(0);
    Set<String> nodes = NodeNames.in(certificate, config);
    if (!nodes.contains(config.nodeId())) {
      throw new IOException(
          "the certificate in %s %s"
              .formatted(
                  files.certificates(), NodeNames.mismatch(certificate, config, config.nodeId())));
    }
    try {
      certificate.checkValidity();
    } catch (CertificateException e) {
      throw new IOException(
          "the certificate in %s is not valid now (%s): renew it"
              .formatted(files.certificates(), e.getMessage()),
          e);
    }
    pem.requireTrusted(files);
  }

  /** Starts watching the files. An unusable update is logged once and ignored. */
  public void start() {
    watch.start(this::reload);
  }

  private void reload() {
    try {
      PemFiles pem = PemFiles.read(files);
      requireOwn(pem);
      authorities = pem.authorities();
      keys.updateIdentityCredentials(pem.chain().toArray(X509Certificate[]::new), pem.key());
      expires = expiry(pem);
      LOG.info(
          "node {} reloaded its TLS files: its certificate is valid until {}",
          config.nodeId(),
          expires);
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "node {} cannot reload its TLS files and keeps the previous ones: {}",
          config.nodeId(),
          Quoted.line(String.valueOf(e.getMessage())));
    }
  }

  /** Returns a warning about stalled reloading or an expiring certificate. Does no I/O. */
  public Optional<String> warning() {
    if (watch.isStalled()) {
      return Optional.of(
          "reading the TLS files (%s, %s, %s) is stalled, so renewed files are not loaded: check their file system"
              .formatted(files.key(), files.certificates(), files.trusted()));
    }
    Instant until = expires;
    return wallClock.instant().isBefore(until.minus(WARNED_BEFORE))
        ? Optional.empty()
        : Optional.of(
            "the certificate in %s is valid until %s, after which other members reject this node: renew it"
                .formatted(files.certificates(), until));
  }

  /** Logs a warning when it appears and then daily. Reads no file. */
  public synchronized void tick() {
    Instant now = wallClock.instant();
    Optional<String> warning = warning();
    if (warning.equals(warned) && !warnedAt.isBefore(now.minus(WARNED_EVERY))) {
      return;
    }
    warned = warning;
    warnedAt = now;
    warning.ifPresent(text -> LOG.warn("node {}: {}", config.nodeId(), text));
  }

  @Override
  public void close() {
    watch.close();
  }

  /** For Ratis' own connections to the other members. */
  public GrpcTlsConfig forRatis() {
    return GrpcTlsConfig.newBuilder()
        .setKeyManager(keys)
        .setTrustManager(trust)
        .setMutualTls(true)
        .setSslProvider(SslProvider.JDK)
        .setProtocols(TLS_1_3)
        .build();
  }

  /** For this node's other connections to the other members. */
  public SslContext forCalling() {
    return built(SslContextBuilder.forClient().keyManager(keys).trustManager(trust));
  }

  /** For incoming connections. */
  SslContext forBeingCalled() {
    return server(trust);
  }

  /**
   * For the client port. Its own context keeps a client from resuming a session on the Raft port.
   */
  SslContext forClients() {
    return server(
        new EngineTrust(() -> authorities) {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
              throws CertificateException {
            authorities().checkClientTrusted(chain, authType);
            String unused = NodeNames.requireClient(chain[0], config);
          }
        });
  }

  private SslContext server(EngineTrust callers) {
    return built(
        SslContextBuilder.forServer(keys)
            .trustManager(callers)
            .clientAuth(ClientAuth.REQUIRE)
            .sessionTimeout(RESUMED_SECONDS_MAX));
  }

  private static SslContext built(SslContextBuilder builder) {
    try {
      return GrpcSslContexts.configure(builder, SslProvider.JDK).protocols(TLS_1_3).build();
    } catch (SSLException e) {
      throw new IllegalStateException("this JVM does not support " + TLS_1_3, e);
    }
  }
}
