package io.leasehold.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.claims.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A claim identified by its own etcd lease, to which the key is attached. Revoking that lease
 * deletes only this claim's key. It also makes in-flight writes fail, because etcd rejects a put
 * with an unknown lease. Thread-safe.
 */
final class EtcdClaim implements Claim {

  private static final long NONE = 0;

  private final Client client;
  private final ByteSequence key;
  private final LeaseSettings settings;
  private final Hedging hedging;
  private final Supplier<CompletionStage<Void>> admission;

  private volatile long token = NONE;

  @GuardedBy("this")
  private long etcdLease = NONE;

  @GuardedBy("this")
  private boolean givenBack;

  /**
   * @param admission called when etcd has answered the first request; its failure ends the attempt
   */
  EtcdClaim(
      Client client,
      ByteSequence key,
      LeaseSettings settings,
      Hedging hedging,
      Supplier<CompletionStage<Void>> admission) {
    this.client = client;
    this.key = key;
    this.settings = settings;
    this.hedging = hedging;
    this.admission = admission;
  }

  @Override
  public CompletionStage<OptionalLong> ask() {
    return read()
        .exceptionallyCompose(EtcdClaim::withoutEffect)
        .thenCompose(found -> admission.get().thenApply(_ -> found.isEmpty()))
        .thenCompose(free ->
            free ? askForFreeKey() : CompletableFuture.completedFuture(OptionalLong.empty()));
  }

  private CompletableFuture<List<KeyValue>> read() {
    return hedging.send(() -> client.getKVClient().get(key)).thenApply(GetResponse::getKvs);
  }

  /**
   * Creates an etcd lease, and then writes the key. If the request is resent, the extra etcd leases
   * have no key and expire.
   */
  private CompletableFuture<OptionalLong> askForFreeKey() {
    return hedging
        .send(() -> client.getLeaseClient().grant(wholeSeconds(settings.ttl())))
        .exceptionallyCompose(EtcdClaim::withoutEffect)
        .thenCompose(this::write);
  }

  /** etcd counts whole seconds. Rounding up keeps the expiry after the holder's deadline. */
  private static long wholeSeconds(Duration ttl) {
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }

  private static <R> CompletionStage<R> withoutEffect(Throwable failure) {
    return CompletableFuture.failedFuture(EtcdFailures.withoutEffect(failure));
  }

  private CompletableFuture<OptionalLong> write(LeaseGrantResponse granted) {
    synchronized (this) {
      if (givenBack) {
        // The unused etcd lease will expire.
        throw new LeaseUnavailableException("the acquire was withdrawn before it completed");
      }
      etcdLease = granted.getID();
    }
    return hedging
        .send(() -> putIfAbsent(granted.getID()))
        .exceptionallyCompose(failure ->
            EtcdFailures.isRejection(failure)
                ? giveBack().thenCompose(_ -> withoutEffect(failure))
                : CompletableFuture.failedFuture(failure))
        .thenCompose(response -> written(granted.getID(), response));
  }

  private CompletableFuture<TxnResponse> putIfAbsent(long itsLease) {
    ByteSequence owner = ByteSequence.from(settings.owner(), UTF_8);
    return client
        .getKVClient()
        .txn()
        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
        .Then(Op.put(key, owner, PutOption.builder().withLeaseId(itsLease).build()))
        .Else(Op.get(key, GetOption.DEFAULT))
        .commit();
  }

  private CompletionStage<OptionalLong> written(long itsLease, TxnResponse response) {
    // An existing key is ours if it has our etcd lease: an earlier attempt of this write created
    // it.
    OptionalLong own =
        response.isSucceeded()
            ? OptionalLong.of(response.getHeader().getRevision())
            : tokenOf(itsLease, response.getGetResponses().getFirst().getKvs());
    if (own.isEmpty()) {
      // Revoking the etcd lease makes attempts that are still in flight fail.
      return giveBack().thenApply(_ -> own);
    }
    token = own.getAsLong();
    return CompletableFuture.completedFuture(own);
  }

  private static OptionalLong tokenOf(long itsLease, List<KeyValue> found) {
    return found.stream()
        .filter(entry -> entry.getLease() == itsLease)
        .mapToLong(KeyValue::getCreateRevision)
        .findFirst();
  }

  /**
   * A key can be deleted without its etcd lease, so both are checked. The key comes first: if it is
   * missing and the etcd lease is still alive afterwards, the key was deleted and did not expire.
   */
  @Override
  public CompletionStage<Optional<LeaseLost.Reason>> renew() {
    long itsLease = etcdLease();
    return read()
        .thenCompose(
            found -> keepAlive(itsLease, tokenOf(itsLease, found).equals(OptionalLong.of(token))));
  }

  private CompletionStage<Optional<LeaseLost.Reason>> keepAlive(long itsLease, boolean hasKey) {
    return hedging
        .send(() -> client.getLeaseClient().keepAliveOnce(itsLease))
        .handle((_, failure) -> {
          if (failure != null && EtcdFailures.isLeaseNotFound(failure)) {
            return Optional.of(LeaseLost.Reason.EXPIRED);
          }
          if (!hasKey) {
            return Optional.of(LeaseLost.Reason.REVOKED);
          }
          if (failure != null) {
            throw new CompletionException(failure);
          }
          return Optional.empty();
        });
  }

  @Override
  public CompletionStage<Void> giveBack() {
    synchronized (this) {
      givenBack = true;
    }
    long itsLease = etcdLease();
    if (itsLease == NONE) {
      return CompletableFuture.completedFuture(null);
    }
    return hedging
        .send(() -> client.getLeaseClient().revoke(itsLease))
        .handle((_, failure) -> {
          if (failure != null && !EtcdFailures.isLeaseNotFound(failure)) {
            throw new CompletionException(failure);
          }
          return null;
        });
  }

  private synchronized long etcdLease() {
    return etcdLease;
  }
}
