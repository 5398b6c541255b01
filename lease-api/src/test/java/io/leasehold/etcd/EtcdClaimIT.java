package io.leasehold.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.Losses;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The keys that leases store in a real etcd, and the effects of an operator's changes. */
@EnabledIf(value = EtcdProcess.IS_ON_THE_PATH, disabledReason = EtcdProcess.IS_MISSING)
final class EtcdClaimIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @TempDir static Path directory;

  private static @Nullable EtcdProcess etcd;
  private static @Nullable Client client;

  @BeforeAll
  static void start() {
    EtcdProcess started = EtcdProcess.start(directory);
    etcd = started;
    client = Client.builder().endpoints("http://127.0.0.1:" + started.port()).build();
  }

  @AfterAll
  static void shutDown() {
    if (client != null) {
      client.close();
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  private static Client client() {
    return requireNonNull(client);
  }

  private static LeaseSettings settings(TestInfo test, Duration ttl) {
    return LeaseSettings.of(test.getDisplayName(), "a", ttl);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static ByteSequence key(Lease lease) {
    return bytes("leasehold/" + lease.settings().name());
  }

  private static List<KeyValue> found(ByteSequence key) {
    return await(client().getKVClient().get(key)).getKvs();
  }

  private static <R> R await(CompletionStage<R> stage) {
    CompletableFuture<R> future = stage.toCompletableFuture();
    Awaitility.await("etcd's response").atMost(TIMEOUT).until(future::isDone);
    return future.join();
  }

  @Test
  void grantIsStoredAsAKeyWithItsTtlRoundedUpToSeconds(TestInfo test) {
    try (LeaseProvider leases = EtcdLeases.onAnyVersion(client())) {
      Lease lease = leases.lease(settings(test, Duration.ofMillis(3_001)));

      assertThat(await(lease.acquire())).isTrue();

      KeyValue held = found(key(lease)).getFirst();
      assertThat(held.getValue()).isEqualTo(bytes("a"));
      assertThat(lease.fencingToken()).hasValue(held.getCreateRevision());
      long ttlSeconds =
          await(client().getLeaseClient().timeToLive(held.getLease(), LeaseOption.DEFAULT))
              .getGrantedTTL();
      assertThat(ttlSeconds).isEqualTo(4);
      assertThat(lease.remaining()).isLessThan(Duration.ofMillis(2_401));
      await(lease.release());
      assertThat(found(key(lease))).isEmpty();
    }
  }

  @Test
  void deletedKeyIsReportedAsRevoked(TestInfo test) {
    try (LeaseProvider leases = EtcdLeases.onAnyVersion(client())) {
      Lease lease = leases.lease(settings(test, Duration.ofSeconds(3)));
      assertThat(await(lease.acquire())).isTrue();
      long token = lease.fencingToken().orElseThrow();
      Losses losses = Losses.of(lease);

      assertThat(await(client().getKVClient().delete(key(lease))).getDeleted()).isEqualTo(1);
      Awaitility.await("the loss").atMost(TIMEOUT).until(() -> losses.count() > 0);

      losses.assertOnce(lease, token, LeaseLost.Reason.REVOKED);
    }
  }

  @Test
  void missingEtcdLeaseIsReportedAsExpired(TestInfo test) {
    try (LeaseProvider leases = EtcdLeases.onAnyVersion(client())) {
      Lease lease = leases.lease(settings(test, Duration.ofSeconds(3)));
      assertThat(await(lease.acquire())).isTrue();
      long token = lease.fencingToken().orElseThrow();
      Losses losses = Losses.of(lease);

      long etcdLease = found(key(lease)).getFirst().getLease();
      assertThat(await(client().getLeaseClient().revoke(etcdLease))).isNotNull();
      Awaitility.await("the loss").atMost(TIMEOUT).until(() -> losses.count() > 0);

      losses.assertOnce(lease, token, LeaseLost.Reason.EXPIRED);
    }
  }

  /** The grant must come from the watch: without an event, a waiter polls only after 5 s. */
  @Test
  void waiterIsNotifiedOfARelease(TestInfo test) {
    try (LeaseProvider leases = EtcdLeases.onAnyVersion(client());
        LeaseProvider others = EtcdLeases.onAnyVersion(client())) {
      Lease holder = leases.lease(settings(test, Duration.ofMinutes(1)));
      Lease waiter = others.lease(settings(test, Duration.ofMinutes(1)));
      assertThat(await(holder.acquire())).isTrue();
      CompletableFuture<Boolean> result =
          waiter.acquire(Duration.ofMinutes(1)).toCompletableFuture();
      assertThat(await(others.lease(waiter.settings().withOwner("b")).acquire())).isFalse();

      await(holder.release());

      assertThat(result).succeedsWithin(Duration.ofSeconds(3)).isEqualTo(true);
      assertThat(waiter.checkAlive()).isTrue();
    }
  }

  /** This etcd behaviour ensures that a delayed request cannot grant a released claim. */
  @Test
  void etcdWritesNothingForALeaseThatWasRevoked(TestInfo test) {
    ByteSequence key = bytes(test.getDisplayName());
    long etcdLease = await(client().getLeaseClient().grant(10)).getID();
    assertThat(await(client().getLeaseClient().revoke(etcdLease))).isNotNull();

    PutOption withLease = PutOption.builder().withLeaseId(etcdLease).build();
    var late = client().getKVClient().txn().Then(Op.put(key, key, withLease)).commit();

    assertThat(late).failsWithin(TIMEOUT);
    assertThat(found(key)).isEmpty();
  }

  @Test
  void releasedClaimCannotBeGranted(TestInfo test) {
    VirtualTime time = new VirtualTime();
    EtcdStore store =
        new EtcdStore(
            client(),
            "leasehold/",
            time,
            new CallWindow(time),
            _ -> CompletableFuture.completedFuture(null));
    EtcdClaim claim = (EtcdClaim) store.claim(settings(test, Duration.ofSeconds(10)));
    await(claim.giveBack());

    assertThat(claim.ask().toCompletableFuture()).failsWithin(TIMEOUT);
    assertThat(found(bytes("leasehold/" + test.getDisplayName()))).isEmpty();
  }
}
