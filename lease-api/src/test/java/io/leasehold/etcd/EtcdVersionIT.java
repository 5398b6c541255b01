package io.leasehold.etcd;

import static io.leasehold.testing.Waits.awaitFailure;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.servers.Warnings;
import io.leasehold.testing.FreePorts;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledIf(value = EtcdProcess.IS_ON_THE_PATH, disabledReason = EtcdProcess.IS_MISSING)
final class EtcdVersionIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final LeaseSettings PRINTER = LeaseSettings.of("printer", "a", TTL);

  private final VirtualTime time = new VirtualTime();
  private final AtomicReference<String> version = new AtomicReference<>("3.5.12");
  @AutoClose private EtcdProcess etcd;

  @BeforeEach
  void start(@TempDir Path directory) {
    etcd = EtcdProcess.start(directory);
  }

  @Test
  void outdatedServerFailsAcquiresUnlessItIsAllowed() {
    try (Client client = Client.builder().endpoints(etcd.url()).build();
        LeaseProvider leases = EtcdLeases.on(client)) {
      String installed = client.getMaintenanceClient().statusMember(etcd.url()).join().getVersion();
      assumeTrue(VersionCheck.isTooOld(installed), "the installed etcd is not outdated");

      // On a slow machine, the first acquires can pass before the version is known.
      AtomicInteger attempts = new AtomicInteger();
      awaitUntil(
          () -> fails(leases.lease(PRINTER.withName("" + attempts.incrementAndGet())).acquire()));

      assertThat(awaitFailure(leases.lease(PRINTER).acquire(Duration.ofHours(1)), TIMEOUT))
          .isInstanceOf(LeaseUnavailableException.class)
          .hasMessageContainingAll(etcd.name(), installed, "upgrade etcd", "onAnyVersion");
      try (LeaseProvider allowed = EtcdLeases.onAnyVersion(client)) {
        assertThat(allowed.lease(PRINTER).acquire()).succeedsWithin(TIMEOUT).isEqualTo(true);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.6.0", "unknown"})
  void fixedOrUnreadableVersionGrantsLeases(String reported) {
    version.set(reported);
    try (Client client = reportingClient(etcd);
        LeaseProvider leases = EtcdLeases.on(client);
        VersionCheck check = new VersionCheck(client, time)) {
      assertThat(check.admit(TTL)).succeedsWithin(TIMEOUT);
      assertThat(leases.lease(PRINTER).acquire()).succeedsWithin(TIMEOUT).isEqualTo(true);
    }
  }

  @Test
  void firstAcquireIsRejectedAndALaterOneNoticesTheUpgrade() {
    try (Client client = reportingClient(etcd);
        VersionCheck check = new VersionCheck(client, time)) {
      assertThat(awaitFailure(check.admit(TTL), TIMEOUT)).hasMessageContaining("3.5.12");

      version.set("3.5.13");
      assertThat(fails(check.admit(TTL))).isTrue();
      time.advance(VersionCheck.ROUND);

      awaitUntil(() -> !fails(check.admit(TTL)));
    }
  }

  @Test
  void silentMemberDelaysOnlyTheFirstAcquiresAndShortLeasesLess() {
    etcd.process().pause();
    try (Client client = reportingClient(etcd);
        VersionCheck check = new VersionCheck(client, time)) {
      CompletionStage<Void> shortLease = check.admit(VersionCheck.WAIT_MAX);
      CompletionStage<Void> longLease = check.admit(TTL);

      time.advance(VersionCheck.WAIT_MAX.dividedBy(4));
      assertThat(shortLease).isCompleted();
      assertThat(longLease).isNotDone();

      time.advance(VersionCheck.WAIT_MAX);
      assertThat(longLease).isCompleted();
      assertThat(check.admit(TTL)).isCompleted();
    } finally {
      etcd.process().resume();
    }
  }

  @Test
  void responseOfAnotherClusterIsIgnored(@TempDir Path directory) {
    try (EtcdProcess own =
            EtcdProcess.startCluster(directory, List.of(FreePorts.next()), _ -> etcd.port())
                .getFirst();
        Warnings log = Warnings.about(own.name());
        Client client = reportingClient(own);
        VersionCheck check = new VersionCheck(client, time)) {
      assertThat(check.admit(TTL)).succeedsWithin(TIMEOUT);

      assertThat(log.allLines())
          .map(LogRecord::getMessage)
          .singleElement()
          .asString()
          .contains("Cannot read the version", "leads to another server", etcd.url());
    }
  }

  @Test
  void responseCountsForTheMemberThatSentIt(@TempDir Path directory) {
    int first = FreePorts.next();
    int second = FreePorts.next();
    List<EtcdProcess> members =
        EtcdProcess.startCluster(
            directory, List.of(first, second), port -> port == first ? second : first);
    try (EtcdProcess outdated = members.getFirst();
        EtcdProcess upgraded = members.getLast();
        Client direct = Client.builder().endpoints(outdated.url()).build()) {
      long id =
          direct
              .getMaintenanceClient()
              .statusMember(outdated.url())
              .join()
              .getHeader()
              .getMemberId();
      Reporting versions = new Reporting(sender -> sender == id ? "3.5.12" : "3.6.0");
      try (Client client =
              Client.builder().endpoints(upgraded.url()).interceptor(versions).build();
          VersionCheck check = new VersionCheck(client, time)) {
        assertThat(awaitFailure(check.admit(TTL), TIMEOUT))
            .hasMessageContainingAll(outdated.name(), "3.5.12");
      }
    }
  }

  @Test
  void outdatedMemberBehindAProxyFailsAcquires(@TempDir Path directory) {
    try (EtcdProcess proxy = etcd.startProxy(directory);
        Client client = reportingClient(proxy);
        VersionCheck check = new VersionCheck(client, time)) {
      assertThat(awaitFailure(check.admit(TTL), TIMEOUT)).hasMessageContaining("3.5.12");
    }
  }

  private static boolean fails(CompletionStage<?> stage) {
    return stage.handle((_, failure) -> failure != null).toCompletableFuture().join();
  }

  private Client reportingClient(EtcdProcess server) {
    return Client.builder()
        .endpoints(server.url())
        .interceptor(new Reporting(_ -> version.get()))
        .build();
  }

  /** Replaces the version in the server's status, because only one etcd is installed. */
  private record Reporting(LongFunction<String> versionOfMember) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                @SuppressWarnings("unchecked") // the copy has the type of the message
                public void onMessage(R message) {
                  super.onMessage(
                      message instanceof StatusResponse status
                          ? (R)
                              status.toBuilder()
                                  .setVersion(
                                      versionOfMember.apply(status.getHeader().getMemberId()))
                                  .build()
                          : message);
                }
              },
              headers);
        }
      };
    }
  }
}
