package io.leasehold.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.cluster.Member;
import io.grpc.Context;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Warns once if a member runs an etcd version in which a stalled leader revokes leases that were
 * renewed (https://github.com/etcd-io/etcd/issues/15247). Runs in the background. Thread-safe.
 */
final class VersionCheck implements AutoCloseable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(EtcdLeases.class);

  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");
  private static final String REQUIRED = "3.4.31, 3.5.13, 3.6 or later";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Client client;
  private final Timer timer;
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicBoolean finished = new AtomicBoolean();

  /**
   * The context that cancels the status calls. jetcd opens a channel per call, and keeps
   * reconnecting until the call is cancelled.
   */
  private final Context.CancellableContext calls = Context.ROOT.withCancellation();

  VersionCheck(Client client, Timer timer) {
    this.client = client;
    this.timer = timer;
  }

  /** Whether a version is known to contain the fix. */
  static boolean isSupported(String version) {
    Matcher matcher = VERSION.matcher(version);
    if (!matcher.lookingAt()) {
      return false;
    }
    int[] parts = IntStream.of(1, 2, 3).map(i -> Integer.parseInt(matcher.group(i))).toArray();
    int[] fixedIn = parts[1] == 4 ? new int[] {3, 4, 31} : new int[] {3, 5, 13};
    return Arrays.compare(parts, fixedIn) >= 0;
  }

  /** Starts the check; later calls do nothing. */
  void start() {
    if (started.getAndSet(true)) {
      return;
    }
    Timer.Cancellable unusedTimeout = timer.schedule(TIMEOUT, calls::close);
    CompletableFuture<Void> unusedCheck =
        new Hedging(timer, new CallWindow(timer), TIMEOUT)
            .send(() -> client.getClusterClient().listMember())
            .thenComposeAsync(
                cluster ->
                    CompletableFuture.allOf(
                        cluster.getMembers().stream()
                            .filter(member -> !member.getClientURIs().isEmpty())
                            .map(this::check)
                            .toArray(CompletableFuture<?>[]::new)),
                calls::run)
            .exceptionally(failure -> {
              logOnce(
                  System.Logger.Level.INFO,
                  "Cannot read the version of every etcd member ("
                      + Quoted.line(String.valueOf(failure.getCause()))
                      + "); make sure that all run "
                      + REQUIRED);
              return null;
            });
  }

  private CompletableFuture<Void> check(Member member) {
    URI advertised = member.getClientURIs().get(0);
    return client
        .getMaintenanceClient()
        .statusMember("ip:///" + advertised.getRawAuthority())
        .thenAccept(status -> warnIfUnsupported(member.getName(), status.getVersion()));
  }

  private void warnIfUnsupported(String member, String version) {
    if (!isSupported(version)) {
      logOnce(
          System.Logger.Level.WARNING,
          ("A stalled etcd leader can give a lease two holders: member %s runs version %s;"
                  + " upgrade to %s")
              .formatted(Quoted.text(member), Quoted.text(version), REQUIRED));
    }
  }

  private void logOnce(System.Logger.Level level, String message) {
    if (!finished.getAndSet(true)) {
      LOGGER.log(level, message);
    }
  }

  @Override
  public void close() {
    finished.set(true);
    calls.close();
  }
}
