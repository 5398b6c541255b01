package io.leasehold.raft.internal.admin;

import static java.util.Objects.requireNonNull;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.ClusterStatus;
import io.leasehold.raft.MemberStatus;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.leasehold.store.TableDigest;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.FailureTolerance;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClusterAdmin} with the requests of {@code admin.proto}. Thread-safe. */
public final class EndpointAdmin implements ClusterAdmin {

  private final AdminEndpoint endpoint;
  private final @Nullable ClientRuntime runtime;

  /**
   * @param runtime completes the stages on its callback executor; null if the endpoint's threads
   *     may run application code
   */
  public EndpointAdmin(AdminEndpoint endpoint, @Nullable ClientRuntime runtime) {
    this.endpoint = endpoint;
    this.runtime = runtime;
  }

  @Override
  public CompletionStage<ClusterStatus> status() {
    return call(
        AdminRequest.newBuilder().setStatus(AdminRequest.Empty.getDefaultInstance()),
        response -> toStatus(response.getStatus()));
  }

  public CompletionStage<ClusterUsage> clients() {
    return call(
        AdminRequest.newBuilder().setClients(AdminRequest.Empty.getDefaultInstance()),
        AdminResponse::getClients);
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return call(AdminRequest.newBuilder().setAdd(AdminCodec.toProto(member)), _ -> true)
        .thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return call(AdminRequest.newBuilder().setRemove(bounded(id)), _ -> true).thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return call(AdminRequest.newBuilder().setTransfer(bounded(to)), AdminResponse::getDone);
  }

  @Override
  public CompletionStage<Long> snapshot(String member) {
    return call(AdminRequest.newBuilder().setSnapshot(bounded(member)), AdminResponse::getIndex);
  }

  @Override
  public CompletionStage<TableDigest> digestAt(String member, long index) {
    return call(
        AdminRequest.newBuilder()
            .setDigest(
                AdminRequest.DigestAt.newBuilder().setMember(bounded(member)).setIndex(index)),
        response -> AdminCodec.digest(response.getDigest()));
  }

  @Override
  public CompletionStage<BackupReport> backup(Path file, Progress progress) {
    return result(
        endpoint.backup(requireNonNull(file, "file"), progress::update),
        response -> AdminCodec.backup(response.getBackup()));
  }

  /**
   * Truncates an oversized member id to fit a request. It stays longer than any valid id, so it
   * cannot name another member.
   */
  private static String bounded(String id) {
    return id.substring(0, Math.min(id.length(), 100));
  }

  private <T> CompletionStage<T> call(
      AdminRequest.Builder request, Function<AdminResponse, T> read) {
    return result(endpoint.call(request.build()), read);
  }

  private <T> CompletionStage<T> result(
      CompletableFuture<AdminResponse> response, Function<AdminResponse, T> read) {
    CompletionStage<T> result = response.thenApply(EndpointAdmin::requireSuccess).thenApply(read);
    return runtime == null ? result : runtime.relay(result, UnaryOperator.identity());
  }

  private static AdminResponse requireSuccess(AdminResponse response) {
    if (!response.hasFailure()) {
      return response;
    }
    Failure failure = response.getFailure();
    if (!response.getField().isEmpty()) {
      throw new InvalidLeaseArgumentException(response.getField(), failure.getMessage());
    }
    if (failure.getCode() == Failure.Code.DENIED) {
      throw new LeaseDeniedException("The request had no effect: " + failure.getMessage());
    }
    throw failure.getNotApplied()
        ? new LeaseUnavailableException("The request had no effect: " + failure.getMessage())
        : new LeaseIndeterminateException("The request was not confirmed: " + failure.getMessage());
  }

  private static ClusterStatus toStatus(ClusterReport report) {
    return new ClusterStatus(
        report.getCluster(),
        report.getReportedBy(),
        report.getMembersList().stream().map(EndpointAdmin::toStatus).toList(),
        FailureTolerance.of(report));
  }

  private static MemberStatus toStatus(ClusterReport.Entry entry) {
    return new MemberStatus(
        AdminCodec.member(entry.getMember()),
        entry.getListener(),
        AdminCodec.optional(entry.hasClientAddress(), entry.getClientAddress()),
        entry.hasReport() ? Optional.of(toHealth(entry.getReport())) : Optional.empty(),
        AdminCodec.optional(!entry.hasReport(), entry.getUnreachable()),
        entry.getReport().getRelease());
  }

  private static NodeHealth toHealth(MemberReport report) {
    NodeHealth local = NodeHealth.of(AdminCodec.status(report));
    return local.serves()
        ? NodeHealth.of(
            local.status(), AdminCodec.optional(report.hasNoQuorum(), report.getNoQuorum()))
        : local;
  }
}
