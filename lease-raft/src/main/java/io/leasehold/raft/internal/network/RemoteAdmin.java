package io.leasehold.raft.internal.network;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.raft.internal.network.AdminSearch.Fit;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Sends administrative requests to client ports. Each request has a thread and connections of its
 * own, so nothing needs closing. A change is sent once, to one member, and never retried.
 * Thread-safe.
 */
public final class RemoteAdmin implements AdminEndpoint {

  /** Longer than any operation takes on a member. */
  private static final Duration OPERATION_TIMEOUT = AdminProtocol.FORWARD_TIMEOUT.plusSeconds(30);

  private static final int IN_FLIGHT_MAX = 16;

  private final GrpcNetwork network;
  private final String cluster;
  private final String name;
  private final Supplier<List<Address>> addresses;
  private final Duration searchTimeout;
  private final ThreadContext context = ThreadContext.capture();
  private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

  /**
   * Creates an endpoint without connecting.
   *
   * @param name the client's name for the members' logs; may be empty
   * @param addresses the client ports, in order of preference
   * @param requestTimeout how long to wait for a connection
   */
  public RemoteAdmin(
      GrpcNetwork network,
      String cluster,
      String name,
      Supplier<List<Address>> addresses,
      Duration requestTimeout) {
    this.network = network;
    this.cluster = cluster;
    this.name = name;
    this.addresses = addresses;
    this.searchTimeout = requestTimeout.plus(AdminProtocol.REPORT_TIMEOUT);
  }

  @Override
  public CompletableFuture<AdminResponse> call(AdminRequest request) {
    return start(search -> {
      if (request.hasStatus()) {
        return search.run(addresses.get(), signed(request), RemoteAdmin::reporterFit).response();
      }
      if (request.hasClients()) {
        // Any member will do, and a monitor may not send the ping of findMember.
        return search.run(addresses.get(), signed(request), _ -> Fit.PREFERRED).response();
      }
      AdminSearch.Result member = findMember(search, request.getRemove());
      return AdminProtocol.call(member.channel(), signed(request), OPERATION_TIMEOUT)
          .exceptionally(failure -> unanswered(member.address(), request, failure))
          .join();
    });
  }

  private static AdminResponse unanswered(Address member, AdminRequest request, Throwable failure) {
    String message =
        "%s did not respond (%s); check the status of the members, and retry"
            .formatted(member, ConnectFailures.detail(Status.fromThrowable(failure)));
    return request.hasDigest()
        ? AdminCodec.rejection(Failure.Code.UNAVAILABLE, message)
        : AdminCodec.indeterminate(message);
  }

  @Override
  public CompletableFuture<AdminResponse> backup(Path file, BiConsumer<Long, Long> progress) {
    AdminRequest request =
        signed(
            AdminRequest.newBuilder().setBackup(AdminRequest.Empty.getDefaultInstance()).build());
    return start(search -> {
      try (BackupDownload download = new BackupDownload(file, progress)) {
        return download.run(findMember(search, "").channel(), request);
      }
    });
  }

  /** Prefers a member that knows a leader, and is not the one that is about to be removed. */
  private AdminSearch.Result findMember(AdminSearch search, String leaving)
      throws IOException, InterruptedException {
    return search.run(
        addresses.get(),
        signed(AdminRequest.newBuilder().setPing(AdminRequest.Empty.getDefaultInstance()).build()),
        response -> fit(response.getReport(), leaving));
  }

  /**
   * Rates the node that reported a cluster status. A node that has not joined, or is partitioned,
   * may list the wrong members.
   */
  private static Fit reporterFit(AdminResponse response) {
    ClusterReport status = response.getStatus();
    return status.getMembersList().stream()
        .map(ClusterReport.Entry::getReport)
        .filter(report -> report.getNode().equals(status.getReportedBy()))
        .findFirst()
        .map(report -> fit(report, ""))
        .orElse(Fit.OUTSIDE);
  }

  private static Fit fit(MemberReport report, String leaving) {
    if (report.hasWaitsFor() || report.hasFailure()) {
      return Fit.OUTSIDE;
    }
    return report.hasLeader() && !report.hasNoQuorum() && !report.getNode().equals(leaving)
        ? Fit.PREFERRED
        : Fit.MEMBER;
  }

  private AdminRequest signed(AdminRequest request) {
    return request.toBuilder().setCluster(cluster).setName(name).build();
  }

  private interface Operation {

    /** Throws {@link IOException} only if the request has had no effect. */
    AdminResponse run(AdminSearch search) throws IOException, InterruptedException;
  }

  private CompletableFuture<AdminResponse> start(Operation operation) {
    if (!inFlight.tryAcquire()) {
      return CompletableFuture.completedFuture(
          AdminCodec.rejection(
              Failure.Code.LIMIT,
              "this client has its limit of %s administrative requests in progress; wait for one"
                  .formatted(IN_FLIGHT_MAX)));
    }
    return CompletableFuture.completedFuture(operation)
        .thenApplyAsync(this::run, task -> context.daemon("lease-admin", task).start())
        .whenComplete((_, _) -> inFlight.release());
  }

  private AdminResponse run(Operation operation) {
    AdminSearch search = new AdminSearch(network, searchTimeout);
    try (search) {
      return operation.run(search);
    } catch (IOException | InterruptedException e) {
      return AdminCodec.rejection(
          search.isDenied() ? Failure.Code.DENIED : Failure.Code.UNAVAILABLE,
          String.valueOf(e.getMessage()));
    }
  }
}
