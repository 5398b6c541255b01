package io.leasehold.etcd;

import static io.leasehold.testing.Waits.awaitFailure;
import static io.leasehold.testing.Waits.awaitPresent;
import static io.leasehold.testing.Waits.awaitUntil;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.contract.Losses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failing and access-controlled etcd clusters. */
@EnabledIf(value = EtcdProcess.IS_ON_THE_PATH, disabledReason = EtcdProcess.IS_MISSING)
final class EtcdFaultsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final LeaseSettings PRINTER =
      LeaseSettings.of("printer", "a", Duration.ofMinutes(5));
  private static final ByteSequence KEY = bytes("leasehold/printer");

  @TempDir Path directory;

  @Test
  void pausedFollowerCausesNoLeaseLoss() {
    Duration ttl = Duration.ofSeconds(10);
    List<EtcdProcess> members = EtcdProcess.startCluster(directory, 3);
    String[] urls = members.stream().map(EtcdProcess::url).toArray(String[]::new);
    try (Client client = Client.builder().endpoints(urls).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      List<Lease> held =
          IntStream.range(0, 60)
              .mapToObj(i -> hold(leases, LeaseSettings.of("printer-" + i, "a", ttl)))
              .toList();

      members.stream()
          .filter(member -> isFollower(status(client, member)))
          .findFirst()
          .orElseThrow()
          .process()
          .pause();

      await()
          .during(Duration.ofSeconds(14))
          .atMost(TIMEOUT)
          .failFast("a lease was lost", () -> !held.stream().allMatch(Lease::checkAlive))
          .until(() -> held.stream().allMatch(Lease::checkAlive));
    } finally {
      members.forEach(EtcdProcess::close);
    }
  }

  @Test
  void clientThatDoesNotWaitForReadySurvivesAFailover() {
    List<EtcdProcess> members = EtcdProcess.startCluster(directory, 3);
    String[] urls = members.stream().map(EtcdProcess::url).toArray(String[]::new);
    try (Client client = Client.builder().endpoints(urls).waitForReady(false).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      List<Lease> held =
          IntStream.range(0, 12)
              .mapToObj(i -> LeaseSettings.of("printer-" + i, "a", Duration.ofSeconds(20)))
              .map(settings -> hold(leases, settings.withRenewalInterval(Duration.ofSeconds(1))))
              .toList();
      long token = held.getFirst().fencingToken().orElseThrow();

      awaitPresent(() -> members.stream().filter(it -> !isFollower(status(client, it))).findFirst())
          .close();

      await("the leases outlast their TTL")
          .during(Duration.ofSeconds(21))
          .atMost(TIMEOUT.multipliedBy(2))
          .failFast("a lease was lost", () -> !held.stream().allMatch(Lease::checkAlive))
          .until(() -> held.stream().allMatch(Lease::checkAlive));
      Lease next = leases.lease(PRINTER.withName("printer-0").withOwner("b"));
      var waiting = next.acquire(TIMEOUT);
      assertThat(held.getFirst().release()).succeedsWithin(TIMEOUT);
      assertThat(waiting).succeedsWithin(TIMEOUT).isEqualTo(true);
      assertThat(next.fencingToken().orElseThrow()).isGreaterThan(token);
    } finally {
      members.forEach(EtcdProcess::close);
    }
  }

  @Test
  void interceptorThatBlocksAWatchDelaysNoCallOrRequest() {
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    BeforeNextCall interceptor =
        new BeforeNextCall("Watch", new AtomicReference<>(unblocked::join));
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client client = clientOf(etcd).interceptor(interceptor).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      try {
        assertThat(
                CompletableFuture.completedFuture(leases.lease(PRINTER))
                    .thenComposeAsync(lease -> lease.acquire(TIMEOUT)))
            .succeedsWithin(TIMEOUT)
            .isEqualTo(true);
      } finally {
        unblocked.complete(null);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Range", "LeaseKeepAlive"})
  void etcdLeaseRemovedDuringARenewalIsReportedAsExpired(String call) {
    BeforeNextCall interceptor = new BeforeNextCall(call, new AtomicReference<>(() -> {}));
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client operator = clientOf(etcd).build();
        Client client = clientOf(etcd).interceptor(interceptor).build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      Lease lease = hold(leases, PRINTER.withRenewalInterval(Duration.ofMillis(200)));
      long token = lease.fencingToken().orElseThrow();
      Losses losses = Losses.of(lease);
      long etcdLease = operator.getKVClient().get(KEY).join().getKvs().getFirst().getLease();

      interceptor.action().set(() -> operator.getLeaseClient().revoke(etcdLease).join());

      awaitUntil(() -> losses.count() > 0);
      losses.assertOnce(lease, token, LeaseLost.Reason.EXPIRED);
    }
  }

  @Test
  void deniedAccessFailsAWaitingAcquireWithItsCause() {
    ByteSequence root = bytes("root");
    ByteSequence reader = bytes("reader");
    try (EtcdProcess etcd = EtcdProcess.start(directory);
        Client operator = clientOf(etcd).build()) {
      Auth auth = operator.getAuthClient();
      for (ByteSequence user : List.of(root, reader)) {
        auth.userAdd(user, user).join();
        auth.roleAdd(user).join();
        auth.userGrantRole(user, user).join();
      }
      auth.roleGrantPermission(reader, KEY, ByteSequence.EMPTY, Permission.Type.READ).join();
      auth.authEnable().join();

      assertRejected(clientOf(etcd), "user name is empty");
      assertRejected(clientOf(etcd).user(reader).password(root), "authentication failed");
      assertRejected(clientOf(etcd).user(reader).password(reader), "permission denied");
    }
  }

  private static void assertRejected(ClientBuilder builder, String cause) {
    try (Client client = builder.build();
        LeaseProvider leases = EtcdLeases.onAnyVersion(client)) {
      assertThat(awaitFailure(leases.lease(PRINTER).acquire(Duration.ofHours(1)), TIMEOUT))
          .isInstanceOf(LeaseUnavailableException.class)
          .hasMessageContaining(cause);
    }
  }

  private static Lease hold(LeaseProvider leases, LeaseSettings settings) {
    Lease lease = leases.lease(settings);
    assertThat(lease.acquire()).succeedsWithin(TIMEOUT).isEqualTo(true);
    return lease;
  }

  private static ClientBuilder clientOf(EtcdProcess etcd) {
    return Client.builder().endpoints(etcd.url());
  }

  private static StatusResponse status(Client client, EtcdProcess member) {
    return client.getMaintenanceClient().statusMember(member.url()).join();
  }

  private static boolean isFollower(StatusResponse status) {
    return status.getLeader() != status.getHeader().getMemberId();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private record BeforeNextCall(String name, AtomicReference<Runnable> action)
      implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (name.equals(method.getBareMethodName())) {
        action.getAndSet(() -> {}).run();
      }
      return next.newCall(method, options);
    }
  }
}
