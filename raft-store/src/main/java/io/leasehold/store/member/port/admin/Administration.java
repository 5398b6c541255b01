package io.leasehold.store.member.port.admin;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.protocol.AdminCodec;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.QuorumView;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.protocol.proto.AdminProtos.AdminRequest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import io.leasehold.store.protocol.proto.AdminProtos.MemberAddress;
import io.leasehold.time.Timer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Executes administrative requests on a member, and forwards those that concern another member. The
 * caller must have been authorized. Thread-safe.
 */
public final class Administration {

  /**
   * The timeout of the quorum check for this member's report. Leaves time to deliver the report
   * within {@link AdminProtocol#REPORT_TIMEOUT}.
   */
  private static final Duration HEALTH_TIMEOUT = Duration.ofMillis(1_500);

  /** How long a backup waits for a majority before it saves this member's own data. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

  private final String cluster;
  private final LeaseStore replica;
  private final Peers peers;
  private final ClientUsage usage;
  private final Supplier<CompletableFuture<Optional<QuorumView>>> poll;

  private final QuorumCheck quorum;
  private final PendingChanges changes = new PendingChanges();

  /** Each run opens a connection to every member, and has each commit an entry. */
  private final SharedCheck<AdminResponse> statuses = new SharedCheck<>(this::collectStatus);

  /** The other members. */
  public interface Peers {

    /** Returns a member's advertised client address, if it has reported one. */
    Optional<String> clientAddress(String member);

    /** Sends a request to a member's Raft port, and reports any failure as a response. */
    CompletableFuture<AdminResponse> call(Member member, AdminRequest request, Duration timeout);
  }

  /**
   * @param poll polls the other members, and never fails
   */
  public Administration(
      String cluster,
      LeaseStore replica,
      Peers peers,
      ClientUsage usage,
      Supplier<CompletableFuture<Optional<QuorumView>>> poll,
      Timer timer) {
    this.cluster = cluster;
    this.replica = replica;
    this.peers = peers;
    this.usage = usage;
    this.poll = poll;

    this.quorum = new QuorumCheck(replica, timer);
  }

  /** Returns the operations for one caller. */
  public Session as(AuditLog caller) {
    return new Session(caller);
  }

  /**
   * Fails unless this member commits and applies a request. See {@link ServingCheck} for other
   * members.
   */
  public CompletableFuture<Void> requireServing() {
    return checkQuorum(CONFIRM_TIMEOUT)
        .thenAccept(problem -> {
          if (problem.isPresent()) {
            throw ServingCheck.failure(replica.node(), CONFIRM_TIMEOUT, problem.get());
          }
        });
  }

  /** Checks all members now, as a status request does. */
  public CompletableFuture<ClusterReport> checkMembers() {
    return statuses.run().thenApply(AdminResponse::getStatus);
  }

  /** Ends the pending requests. Call it once the replica is closed. */
  public void close() {
    changes.close();
  }

  /** Executes a forwarded request. The forwarding member has already written the audit log. */
  CompletableFuture<AdminResponse> forwarded(AdminRequest request) {
    return respond(() ->
        switch (request.getBodyCase()) {
          case REPORT -> report();
          case USAGE -> CompletableFuture.completedFuture(usage.ofMember());
          case SNAPSHOT -> here(request.getSnapshot(), this::snapshotHere);
          case DIGEST -> here(request.getDigest().getMember(), () -> digestHere(request));
          default -> unknownRequest();
        });
  }

  private CompletionStage<AdminResponse> here(
      String member, Supplier<CompletionStage<AdminResponse>> operation) {
    if (!member.equals(replica.node())) {
      throw new ProposeException(answersAs(member, replica.node()), true, null);
    }
    return operation.get();
  }

  private static String answersAs(String member, String actual) {
    return "the address of member %s leads to node %s; correct the member list"
        .formatted(Quoted.line(member), Quoted.line(actual));
  }

  private CompletableFuture<AdminResponse> report() {
    return checkQuorum(HEALTH_TIMEOUT).thenCombine(poll.get(), this::report);
  }

  private CompletableFuture<Optional<String>> checkQuorum(Duration timeout) {
    return changes
        .track(quorum.run(timeout))
        .toCompletableFuture()
        .exceptionally(_ -> Optional.of("the node is closed"));
  }

  private AdminResponse report(Optional<String> noQuorum, Optional<QuorumView> view) {
    return response()
        .setReport(
            AdminCodec.toProto(replica.status(), noQuorum, view).toBuilder()
                .setRelease(Release.NUMBER))
        .build();
  }

  private CompletionStage<AdminResponse> status() {
    return statuses.run();
  }

  private CompletionStage<AdminResponse> collectStatus() {
    StoreStatus own = replica.status();
    List<CompletableFuture<ClusterReport.Entry>> entries =
        own.members().stream()
            .map(member -> entry(member, own.listeners().contains(member.id())))
            .toList();
    return CompletableFuture.allOf(entries.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            response()
                .setStatus(
                    ClusterReport.newBuilder()
                        .setCluster(cluster)
                        .setReportedBy(own.node())
                        .addAllMembers(entries.stream().map(CompletableFuture::join).toList()))
                .build());
  }

  private CompletableFuture<ClusterReport.Entry> entry(Member member, boolean listener) {
    ClusterReport.Entry.Builder entry =
        ClusterReport.Entry.newBuilder()
            .setMember(AdminCodec.toProto(member))
            .setListener(listener);
    peers.clientAddress(member.id()).ifPresent(entry::setClientAddress);
    AdminRequest request =
        AdminRequest.newBuilder().setReport(AdminRequest.Empty.getDefaultInstance()).build();
    return (member.id().equals(replica.node())
            ? report()
            : peers.call(member, request, AdminProtocol.REPORT_TIMEOUT))
        .thenApply(response -> {
          if (response.hasFailure()) {
            return entry.setUnreachable(response.getFailure().getMessage()).build();
          }
          String actual = response.getReport().getNode();
          return actual.equals(member.id())
              ? entry.setReport(response.getReport()).build()
              : entry.setUnreachable(answersAs(member.id(), actual)).build();
        });
  }

  private CompletionStage<AdminResponse> snapshotHere() {
    return replica.snapshot().thenApply(index -> response().setIndex(index).build());
  }

  private CompletionStage<AdminResponse> digestHere(AdminRequest request) {
    return replica
        .digestAt(request.getDigest().getIndex())
        .thenApply(digest -> response().setDigest(AdminCodec.toProto(digest)).build());
  }

  /** Executes a request on the member with this id, forwarding it if necessary. */
  private CompletionStage<AdminResponse> on(String id, AdminRequest request) {
    List<Member> members = replica.status().members();
    Member member =
        members.stream()
            .filter(each -> each.id().equals(id))
            .findFirst()
            .orElseThrow(() ->
                new InvalidLeaseArgumentException(
                    "member",
                    "must be one of the members %s: '%s'"
                        .formatted(members.stream().map(Member::id).toList(), Quoted.line(id))));
    return id.equals(replica.node())
        ? forwarded(request)
        : peers.call(member, request, AdminProtocol.FORWARD_TIMEOUT);
  }

  private static CompletionStage<AdminResponse> unknownRequest() {
    throw new InvalidLeaseArgumentException(
        "request", "is unknown to this member's version; upgrade the members");
  }

  private static AdminResponse.Builder response() {
    return AdminResponse.newBuilder();
  }

  private static CompletableFuture<AdminResponse> respond(
      Supplier<CompletionStage<AdminResponse>> operation) {
    try {
      return operation.get().toCompletableFuture().exceptionally(AdminCodec::failure);
    } catch (RuntimeException e) {
      return CompletableFuture.completedFuture(AdminCodec.failure(e));
    }
  }

  /** The operations of one caller, whose changes and backups are logged. */
  public final class Session implements AdminEndpoint {

    private final AuditLog audit;

    private Session(AuditLog audit) {
      this.audit = audit;
    }

    @Override
    public CompletableFuture<AdminResponse> call(AdminRequest request) {
      return respond(() ->
          switch (request.getBodyCase()) {
            case REPORT -> report();
            case PING ->
                CompletableFuture.completedFuture(report(Optional.empty(), Optional.empty()));
            case STATUS -> status();
            case USAGE -> forwarded(request);
            case CLIENTS -> usage.ofCluster().thenApply(all -> response().setClients(all).build());
            case ADD -> addMember(member(request.getAdd())).thenApply(_ -> done(true));
            case REMOVE -> removeMember(request.getRemove()).thenApply(_ -> done(true));
            case TRANSFER -> transferLeadership(request.getTransfer()).thenApply(Session::done);
            case SNAPSHOT -> snapshot(request);
            case DIGEST -> on(request.getDigest().getMember(), request);
            case BACKUP, BODY_NOT_SET -> unknownRequest();
          });
    }

    private static AdminResponse done(boolean done) {
      return response().setDone(done).build();
    }

    private static Member member(MemberAddress member) {
      try {
        return AdminCodec.member(member);
      } catch (IllegalArgumentException e) {
        throw new InvalidLeaseArgumentException("member", "is invalid: " + e.getMessage());
      }
    }

    public CompletionStage<Void> addMember(Member member) {
      return audit.record(
          "the addition of member %s at %s".formatted(member.id(), Quoted.line(member.address())),
          () -> changes.track(replica.addMember(member)));
    }

    public CompletionStage<Void> removeMember(String id) {
      return audit.record(
          "the removal of member " + Quoted.line(id),
          () -> changes.track(replica.removeMember(id)));
    }

    public CompletionStage<Boolean> transferLeadership(String to) {
      return audit.record(
          "a leadership transfer to " + Quoted.line(to),
          () -> changes.track(replica.transferLeadership(to)));
    }

    /** Takes a snapshot on this member. */
    public CompletionStage<Long> snapshot() {
      return audit.record("a snapshot on " + replica.node(), replica::snapshot);
    }

    private CompletionStage<AdminResponse> snapshot(AdminRequest request) {
      String member = request.getSnapshot();
      return audit.record(
          "a snapshot on " + Quoted.line(member),
          () ->
              on(member, request)
                  .thenApply(response -> {
                    // Throw, so that the audit log records the request as failed.
                    if (response.hasFailure()) {
                      throw new ProposeException(
                          response.getFailure().getMessage(),
                          response.getFailure().getNotApplied(),
                          null);
                    }
                    return response;
                  }));
    }

    /** Writes a backup, for a caller that has checked for a quorum itself. */
    public CompletionStage<Long> backup(Path file, boolean confirmed) {
      return audit.record(
          "a backup", () -> confirmed ? replica.backupConfirmed(file) : replica.backup(file));
    }

    @Override
    public CompletableFuture<AdminResponse> backup(Path file, BiConsumer<Long, Long> progress) {
      return respond(() ->
          checkQuorum(CONFIRM_TIMEOUT)
              .thenCompose(noQuorum -> backup(file, noQuorum.isEmpty()))
              .thenApply(_ -> {
                long bytes = file.toFile().length();
                progress.accept(bytes, bytes);
                return BackupSender.header(file);
              }));
    }
  }
}
