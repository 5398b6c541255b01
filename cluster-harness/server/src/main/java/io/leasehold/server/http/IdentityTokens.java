package io.leasehold.server.http;

import io.leasehold.store.config.InputText;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.tls.FileWatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps bearer tokens to identities, from a file that is reloaded when it changes. No message quotes
 * the file, because any part of a malformed line may be a token. Thread-safe.
 */
public final class IdentityTokens implements AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(IdentityTokens.class);

  private final Path file;
  private final Reader reader;
  private final Optional<String> sharedToken;
  private final FileWatch watch;

  /** Keyed by hash, so that the time of a lookup reveals nothing about a token. */
  private volatile Map<String, String> identities;

  private volatile Optional<String> warning = Optional.empty();

  /** Reads a text file. */
  public interface Reader {
    String read(Path file) throws IOException;
  }

  /**
   * Reads the file.
   *
   * @param sharedToken the token that permits everything, and so cannot have an identity
   */
  public IdentityTokens(Path file, Reader reader, Optional<String> sharedToken) throws IOException {
    this.file = file;
    this.reader = reader;
    this.sharedToken = sharedToken;
    this.watch = new FileWatch("leasehold-http-identities", List.of(file), System::nanoTime);
    this.identities = parse(reader.read(file));
  }

  /** Starts reloading. */
  public void start() {
    watch.start(this::reload);
  }

  Optional<String> identityOf(String token) {
    return Optional.ofNullable(identities.get(hash(token)));
  }

  boolean hasTokenFor(String identity) {
    return identities.containsValue(identity);
  }

  /** Returns the reason if the tokens in force are not those of the file. */
  Optional<String> warning() {
    return warning;
  }

  void reload() {
    try {
      identities = parse(reader.read(file));
      warning = Optional.empty();
      LOG.info("loaded {} HTTP tokens from {}", identities.size(), file);
    } catch (IOException e) {
      String message =
          "the previous HTTP tokens stay in force, because %s cannot be loaded: %s"
              .formatted(file, e.getMessage());
      if (!warning.equals(Optional.of(message))) {
        LOG.warn("{}", message);
      }
      warning = Optional.of(message);
      watch.repeat(); // A change of permissions would go unnoticed.
    }
  }

  private Map<String, String> parse(String text) throws IOException {
    if (text.isBlank()) { // as it briefly is while an editor rewrites it
      throw new IOException("it is empty; write IDENTITY=TOKEN, or only a # comment for no tokens");
    }
    Map<String, String> parsed = new HashMap<>();
    int number = 0;
    for (String line : text.lines().map(InputText::strip).toList()) {
      number++;
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      int separator = line.indexOf('=');
      String identity = InputText.strip(line.substring(0, Math.max(0, separator)));
      String token = InputText.strip(line.substring(separator + 1));
      Optional<String> fault = faultIn(identity, token);
      if (fault.isPresent()) {
        throw new IOException("line %s %s".formatted(number, fault.get()));
      }
      if (!parsed.computeIfAbsent(hash(token), _ -> identity).equals(identity)) {
        throw new IOException(
            "line %s has the token of another identity; give each its own".formatted(number));
      }
    }
    return parsed;
  }

  private Optional<String> faultIn(String identity, String token) {
    if (!identity.matches("[A-Za-z0-9._-]{1,64}")
        || identity.equals(ClientProtocol.PLAINTEXT_IDENTITY)) {
      return Optional.of(
          "must be IDENTITY=TOKEN, with an identity of 1 to 64 letters, digits, dots, underscores or hyphens, other than 'client'");
    }
    if (!token.matches("[!-~]{16,512}") || token.startsWith("\"") || token.startsWith("'")) {
      return Optional.of(
          "must end with a token of 16 to 512 printable characters, without quotes or spaces: openssl rand -hex 32");
    }
    return sharedToken
        .filter(token::equals)
        .map(_ -> "has the token of --http-token-file, which permits everything; use another");
  }

  private static String hash(String token) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  @Override
  public void close() {
    watch.close();
  }
}
