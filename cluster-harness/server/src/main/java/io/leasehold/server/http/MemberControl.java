package io.leasehold.server.http;

import io.leasehold.raft.NodeHealth;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.protocol.AuditLog;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** The operations of the local member that the HTTP API exposes. Thread-safe. */
public interface MemberControl {

  /** Returns the member's status without blocking. */
  StoreStatus status();

  /** Checks whether the member can serve. The stage never fails. */
  CompletionStage<NodeHealth> health();

  /** Checks how many more voters can fail: -1 without a quorum, and empty if unknown. */
  CompletionStage<OptionalInt> failureTolerance();

  /** Transfers leadership, and completes with whether that member is now the leader. */
  CompletionStage<Boolean> transferLeadership(String to);

  /** Adds a member to the cluster. */
  CompletionStage<Void> addMember(Member added);

  /** Removes a member from the cluster. */
  CompletionStage<Void> removeMember(String id);

  /** Takes a snapshot, and completes with its last log index. */
  CompletionStage<Long> snapshot();

  /**
   * Writes a backup, and completes with its last log index.
   *
   * @param file must not exist
   */
  CompletionStage<Long> backup(Path file);

  /** Computes the table's digest at a log index, or at the applied index if that is later. */
  CompletionStage<TableDigest> digestAt(long index);

  /** Returns the audit log of this process. */
  AuditLog auditLog();

  /** Returns a view of this member whose operations are logged for a caller. */
  MemberControl onBehalfOf(AuditLog caller);

  /** Returns the sender that limits this member's backups. Called once, at the start. */
  BackupSender backupSender();
}
