package io.leasehold.kubernetes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.claims.Claim;
import io.leasehold.internal.claims.RequestRejectedException;
import io.leasehold.internal.provider.RandomIds;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A claim identified by the object's {@code holderIdentity}: the owner plus a unique suffix. Every
 * write is conditional on the resource version, and a conflict causes a new read. Requests block,
 * so they run on an executor. Renewals and the release wait only for the acquire: a renewal that
 * hangs on a silent connection must not delay its own retry. Thread-safe.
 */
final class KubernetesClaim implements Claim {

  private static final int CONFLICTS_MAX = 10;

  private final LeaseObject object;
  private final Observations observations;
  private final Abandonment abandonment;
  private final AbandonedLeaseLog abandoned;
  private final LeaseSettings settings;
  private final Executor executor;
  private final String identity;

  @GuardedBy("this")
  private CompletableFuture<?> acquire = CompletableFuture.completedFuture(null);

  private volatile boolean givenBack;

  /**
   * The object's state after a recent write. If it is outdated, the next write conflicts and is
   * retried.
   */
  private volatile LeaseObject.@Nullable State written;

  /** The state in which another holder had the lease. */
  private volatile LeaseObject.@Nullable State refusedBy;

  KubernetesClaim(
      LeaseObject object,
      Observations observations,
      Abandonment abandonment,
      AbandonedLeaseLog abandoned,
      LeaseSettings settings,
      Executor executor) {
    this.object = object;
    this.observations = observations;
    this.abandonment = abandonment;
    this.abandoned = abandoned;
    this.settings = settings;
    this.executor = executor;
    this.identity =
        settings.owner() + "_" + new UUID(RandomIds.SHARED.nextLong(), RandomIds.SHARED.nextLong());
  }

  private synchronized <R> CompletableFuture<R> afterAcquire(Supplier<R> request) {
    return acquire.handleAsync((_, _) -> request.get(), executor);
  }

  @Override
  public synchronized CompletionStage<OptionalLong> ask() {
    CompletableFuture<OptionalLong> token = CompletableFuture.supplyAsync(this::askNow, executor);
    acquire = token;
    return token;
  }

  private OptionalLong askNow() {
    Optional<LeaseObject.State> found = readFirst();
    for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
      if (found.isPresent() && found.get().isHeldBy(identity)) {
        // This claim already holds the lease. The Kubernetes client may have retried a successful
        // write and reported the retry's conflict.
        return granted(found.get());
      }
      if (found.isPresent() && isHeldByOther(found.get())) {
        refusedBy = found.get();
        return OptionalLong.empty();
      }
      if (givenBack) {
        throw new LeaseUnavailableException("the acquire was withdrawn before it completed");
      }
      Optional<LeaseObject.State> mine = write(found);
      if (mine.isPresent()) {
        return granted(mine.get());
      }
      found = readAfterWrite();
    }
    throw tooManyConflicts();
  }

  @Override
  public void gaveUp() {
    LeaseObject.State found = refusedBy;
    if (found != null) {
      abandoned.refused(settings.name(), found);
    }
  }

  private Optional<LeaseObject.State> write(Optional<LeaseObject.State> found) {
    try {
      return found.isPresent()
          ? object.grant(found.get(), identity, settings.ttl())
          : object.create(identity, settings.ttl());
    } catch (RequestRejectedException rejected) {
      // Check whether the write took effect anyway: the Kubernetes client retries by itself, so an
      // earlier attempt may have been applied.
      return Optional.of(
          readAfterWrite().filter(state -> state.isHeldBy(identity)).orElseThrow(() -> rejected));
    }
  }

  /**
   * Reads the object. A rejection is rethrown as another exception type, because it does not show
   * that the preceding write had no effect.
   */
  private Optional<LeaseObject.State> readAfterWrite() {
    try {
      return object.read();
    } catch (RequestRejectedException rejected) {
      throw new IllegalStateException(rejected.getMessage(), rejected);
    }
  }

  private Optional<LeaseObject.State> readFirst() {
    try {
      return object.read();
    } catch (KubernetesClientException failure) {
      throw unavailable(failure);
    }
  }

  private static LeaseUnavailableException unavailable(KubernetesClientException failure) {
    return new LeaseUnavailableException(
        "Kubernetes is unavailable ("
            + ApiFailures.describe(failure)
            + "); the lease was not acquired",
        failure);
  }

  private boolean isHeldByOther(LeaseObject.State found) {
    return found.holder().isPresent()
        && !observations.isUnchangedFor(settings.name(), found.version(), found.ttl())
        && !abandonment.isAbandoned(found, () -> serverTime(found));
  }

  private Optional<Instant> serverTime(LeaseObject.State found) {
    try {
      return object.serverTime(found);
    } catch (RequestRejectedException rejected) {
      // An admission policy can reject dry runs alone, and a waiter must still get its turn.
      return Optional.empty();
    } catch (KubernetesClientException failure) {
      throw unavailable(failure);
    }
  }

  private OptionalLong granted(LeaseObject.State mine) {
    written = mine;
    observations.forget(settings.name());
    return OptionalLong.of(mine.transitions());
  }

  @Override
  public CompletionStage<Optional<LeaseLost.Reason>> renew() {
    return afterAcquire(this::renewNow);
  }

  private Optional<LeaseLost.Reason> renewNow() {
    Optional<LeaseObject.State> found = Optional.ofNullable(written);
    for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
      if (found.isEmpty() || !found.get().isHeldBy(identity)) {
        boolean taken = found.flatMap(LeaseObject.State::holder).isPresent();
        return Optional.of(taken ? LeaseLost.Reason.TAKEN_OVER : LeaseLost.Reason.REVOKED);
      }
      LeaseObject.State before = written;
      Optional<LeaseObject.State> renewed = object.renew(found.get());
      if (renewed.isPresent()) {
        written = renewed.get();
        return Optional.empty();
      }
      // If the conflict came from a concurrent renewal, use that renewal's result instead of
      // reading the object again.
      found = Objects.equals(before, written) ? object.read() : Optional.ofNullable(written);
    }
    throw tooManyConflicts();
  }

  /**
   * An acquire that timed out in the client may still reach Kubernetes after this release. Its
   * grant is never renewed, so it expires after the TTL.
   */
  @Override
  public CompletionStage<Void> giveBack() {
    givenBack = true;
    return afterAcquire(this::giveBackNow).thenAccept(_ -> {});
  }

  private boolean giveBackNow() {
    for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
      Optional<LeaseObject.State> found = object.read();
      if (found.isEmpty()
          || !found.get().isHeldBy(identity)
          || object.free(found.get()).isPresent()) {
        return true;
      }
    }
    throw tooManyConflicts();
  }

  private IllegalStateException tooManyConflicts() {
    return new IllegalStateException(
        "too many update conflicts on lease " + settings.name() + "; check for other writers");
  }
}
