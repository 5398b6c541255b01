package io.leasehold.store.protocol;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.protocol.proto.AdminProtos.AdminResponse;
import io.leasehold.store.protocol.proto.AdminProtos.MemberAddress;
import io.leasehold.store.protocol.proto.AdminProtos.MemberReport;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts between the messages of {@code admin.proto} and the store's types. */
public final class AdminCodec {

  private AdminCodec() {}

  public static MemberAddress toProto(Member member) {
    return MemberAddress.newBuilder().setId(member.id()).setAddress(member.address()).build();
  }

  public static MemberReport toProto(
      StoreStatus status, Optional<String> noQuorum, Optional<QuorumView> view) {
    MemberReport.Builder report =
        MemberReport.newBuilder()
            .setNode(status.node())
            .setRole(status.role().name())
            .setTerm(status.term())
            .setAppliedIndex(status.appliedIndex())
            .setLeaseTimeNanos(status.leaseTimeNanos())
            .addAllListeners(status.listeners())
            .setDismissed(status.dismissed());
    status.members().forEach(member -> report.addMembers(toProto(member)));
    status
        .memberWarnings()
        .forEach((member, text) ->
            report.addMemberWarnings(
                MemberReport.Warning.newBuilder().setMember(member).setText(text)));
    status.leader().ifPresent(report::setLeader);
    status.waitsFor().ifPresent(report::setWaitsFor);
    status.warning().ifPresent(report::setWarning);
    status.failure().ifPresent(report::setFailure);
    noQuorum.ifPresent(report::setNoQuorum);
    view.map(AdminCodec::toProto).ifPresent(report::setQuorum);
    return report.build();
  }

  private static MemberReport.Quorum toProto(QuorumView view) {
    return MemberReport.Quorum.newBuilder()
        .setGroup(view.group())
        .addAllVoters(view.voters())
        .addAllPreviousVoters(view.previousVoters())
        .addAllHealthy(view.healthy())
        .build();
  }

  public static AdminResponse.Digest toProto(TableDigest digest) {
    return AdminResponse.Digest.newBuilder()
        .setIndex(digest.index())
        .setLeaseTimeNanos(digest.leaseTimeNanos())
        .setLastToken(digest.lastToken())
        .setSha256(digest.sha256())
        .build();
  }

  public static AdminResponse.Backup toProto(BackupReport report, long bytes) {
    return AdminResponse.Backup.newBuilder()
        .setBytes(bytes)
        .setIndex(report.index())
        .setLeases(report.leases())
        .setMajorityConfirmed(report.majorityConfirmed())
        .setLongestTtlNanos(report.longestTtl().toNanos())
        .build();
  }

  public static Member member(MemberAddress member) {
    return Member.at(member.getId(), member.getAddress());
  }

  public static StoreStatus status(MemberReport report) {
    Map<String, String> warnings = new HashMap<>();
    report.getMemberWarningsList().forEach(each -> warnings.put(each.getMember(), each.getText()));
    return new StoreStatus(
        report.getNode(),
        StoreStatus.Role.valueOf(report.getRole()),
        optional(report.hasLeader(), report.getLeader()),
        report.getTerm(),
        report.getAppliedIndex(),
        report.getLeaseTimeNanos(),
        report.getMembersList().stream().map(AdminCodec::member).toList(),
        List.<String>copyOf(report.getListenersList()),
        optional(report.hasWaitsFor(), report.getWaitsFor()),
        optional(report.hasWarning(), report.getWarning()),
        warnings,
        optional(report.hasFailure(), report.getFailure()),
        report.getDismissed());
  }

  public static TableDigest digest(AdminResponse.Digest digest) {
    return new TableDigest(
        digest.getIndex(), digest.getLeaseTimeNanos(), digest.getLastToken(), digest.getSha256());
  }

  public static BackupReport backup(AdminResponse.Backup backup) {
    return new BackupReport(
        backup.getIndex(),
        backup.getLeases(),
        backup.getMajorityConfirmed(),
        Duration.ofNanos(backup.getLongestTtlNanos()));
  }

  /** Returns the value of an optional field. */
  public static Optional<String> optional(boolean isSet, String value) {
    return isSet ? Optional.of(value) : Optional.empty();
  }

  /** Returns the response to a request that had no effect. */
  public static AdminResponse rejection(Failure.Code code, String message) {
    return failure(code, message, true);
  }

  /** Returns the response to a request that may still take effect. */
  public static AdminResponse indeterminate(String message) {
    return failure(Failure.Code.UNAVAILABLE, message, false);
  }

  /** Returns the response to a request that failed in the store. */
  public static AdminResponse failure(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof InvalidLeaseArgumentException invalid) {
      return rejection(Failure.Code.INVALID, message.substring(invalid.field().length() + 1))
          .toBuilder()
          .setField(invalid.field())
          .build();
    }
    return cause instanceof ProposeException known
        ? failure(Failure.Code.UNAVAILABLE, message, known.certainlyNotApplied())
        : indeterminate("the member failed with " + cause);
  }

  private static AdminResponse failure(Failure.Code code, String message, boolean notApplied) {
    return AdminResponse.newBuilder()
        .setFailure(
            Failure.newBuilder().setCode(code).setMessage(message).setNotApplied(notApplied))
        .build();
  }
}
