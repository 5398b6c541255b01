package io.leasehold.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.cluster.MemberListResponse;
import io.grpc.Context;
import io.leasehold.internal.claims.RequestRejectedException;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Rejects acquires while a member is known to run an etcd version in which a stalled leader revokes
 * leases that were renewed (https://github.com/etcd-io/etcd/issues/15247). The first acquire starts
 * a round of queries. Rejected acquires start further ones, so that an upgrade of etcd needs no
 * restart of the application. Thread-safe.
 */
final class VersionCheck implements AutoCloseable {

  /** The length of a round, after which its unanswered queries are cancelled. */
  static final Duration ROUND = Duration.ofSeconds(30);

  /** How long acquires wait for the first round. An advertised URL may be unreachable from here. */
  static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(EtcdLeases.class);

  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");
  private static final String REQUIRED = "3.4.31, 3.5.13, 3.6 or later";

  private final Client client;
  private final Timer timer;

  /** The reason for a rejection, by member id. */
  private final Map<Long, String> tooOld = new ConcurrentHashMap<>();

  /** Completes when acquires need not wait for the first round any longer. */
  private final CompletableFuture<Boolean> waitEnded = new CompletableFuture<>();

  /**
   * The parent of each round's context. jetcd opens a channel per status call, and keeps
   * reconnecting until the call is cancelled.
   */
  private final Context.CancellableContext open = Context.ROOT.withCancellation();

  @GuardedBy("this")
  private boolean started;

  @GuardedBy("this")
  private boolean inRound;

  VersionCheck(Client client, Timer timer) {
    this.client = client;
    this.timer = timer;
  }

  /** Whether a version is known to lack the fix. */
  static boolean isTooOld(String version) {
    Matcher matcher = VERSION.matcher(version);
    if (!matcher.lookingAt()) {
      return false;
    }
    int[] parts = IntStream.of(1, 2, 3).map(i -> Integer.parseInt(matcher.group(i))).toArray();
    int[] fixedIn = parts[1] == 4 ? new int[] {3, 4, 31} : new int[] {3, 5, 13};
    return Arrays.compare(parts, fixedIn) < 0;
  }

  /**
   * Completes when an acquire may proceed, or fails with a {@link RequestRejectedException}. The
   * wait counts towards the lease's first TTL, so it takes at most a quarter of that.
   */
  CompletionStage<Void> admit(Duration ttl) {
    if (beginRound()) {
      queryMembers();
    }
    CompletableFuture<Boolean> waited = waitEnded.copy();
    if (!waited.isDone()) {
      Timer.Cancellable limit = timer.schedule(ttl.dividedBy(4), () -> waited.complete(true));
      var _ = waited.thenRun(limit::cancel);
    }
    return waited.thenRun(() ->
        tooOld.values().stream()
            .findAny()
            .ifPresent(reason -> {
              throw new RequestRejectedException(reason, null);
            }));
  }

  private synchronized boolean beginRound() {
    if (inRound || (started && tooOld.isEmpty())) {
      return false;
    }
    started = true;
    inRound = true;
    return true;
  }

  private synchronized void endRound() {
    inRound = false;
  }

  private void queryMembers() {
    Context.CancellableContext calls = open.withCancellation();
    var _ = timer.schedule(WAIT_MAX, this::endWait);
    var _ =
        timer.schedule(
            ROUND,
            () -> {
              endRound();
              calls.close();
            });
    var _ =
        new Hedging(timer, new CallWindow(timer), ROUND)
            .send(() -> client.getClusterClient().listMember())
            .thenComposeAsync(this::query, calls::run)
            .whenComplete((_, failure) -> {
              if (failure != null && tooOld.isEmpty() && !open.isCancelled()) {
                LOGGER.log(
                    System.Logger.Level.INFO,
                    "Cannot read the version of every etcd member (%s); make sure that all run %s"
                        .formatted(Quoted.line(String.valueOf(failure.getCause())), REQUIRED));
              }
              endWait();
            });
  }

  /** Fails unless every member that has a client URL reports its version. */
  private CompletableFuture<Void> query(MemberListResponse cluster) {
    tooOld.keySet().retainAll(cluster.getMembers().stream().map(Member::getId).toList());
    Set<Long> responded = ConcurrentHashMap.newKeySet();
    List<Member> members =
        cluster.getMembers().stream().filter(member -> !member.getClientURIs().isEmpty()).toList();
    return CompletableFuture.allOf(
            members.stream()
                .map(member -> query(cluster, member, responded))
                .toArray(CompletableFuture<?>[]::new))
        .thenRun(() -> {
          for (Member member : members) {
            if (!responded.contains(member.getId())) {
              throw new IllegalStateException(
                  "the advertised URL of %s leads to another server: %s"
                      .formatted(Quoted.text(member.getName()), member.getClientURIs().getFirst()));
            }
          }
        });
  }

  /**
   * An advertised URL can lead to another member, or to another cluster, as localhost often does.
   * The response's header tells who sent it.
   */
  private CompletableFuture<Void> query(
      MemberListResponse cluster, Member asked, Set<Long> responded) {
    long clusterId = cluster.getHeader().getClusterId();
    // etcd's gRPC proxy lists itself instead of the members, without any ids.
    boolean proxied = clusterId == 0;
    return client
        .getMaintenanceClient()
        .statusMember("ip:///" + asked.getClientURIs().getFirst().getRawAuthority())
        .thenAccept(status -> {
          if (proxied || status.getHeader().getClusterId() == clusterId) {
            long sender = proxied ? asked.getId() : status.getHeader().getMemberId();
            responded.add(sender);
            record(sender, nameOf(sender, cluster), status.getVersion());
          }
        });
  }

  /** A member that has joined since the listing is named by its id, as etcdctl prints it. */
  private static String nameOf(long id, MemberListResponse cluster) {
    return cluster.getMembers().stream()
        .filter(member -> member.getId() == id)
        .map(Member::getName)
        .findAny()
        .orElseGet(() -> Long.toHexString(id));
  }

  private void record(long id, String name, String version) {
    if (!isTooOld(version)) {
      tooOld.remove(id);
      return;
    }
    String reason =
        "etcd member %s runs version %s, in which a stalled leader can give a lease two holders; upgrade etcd to %s, or accept that risk with EtcdLeases.onAnyVersion"
            .formatted(Quoted.text(name), Quoted.text(version), REQUIRED);
    if (tooOld.put(id, reason) == null) {
      // A holder that acquired before this response sees no failure.
      LOGGER.log(System.Logger.Level.WARNING, "Acquires fail, because " + reason);
    }
    endWait();
  }

  /** The acquires continue outside the round's context, which would cancel their calls. */
  private void endWait() {
    Context.ROOT.run(() -> waitEnded.complete(true));
  }

  @Override
  public void close() {
    open.close();
  }
}
