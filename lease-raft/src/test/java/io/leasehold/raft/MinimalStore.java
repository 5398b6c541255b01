package io.leasehold.raft;

import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.TableDigest;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The base of test stores, which have no network ports or certificates, and combine no batches. */
public interface MinimalStore extends LeaseStore {

  @Override
  default CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay) {
    return propose(batch, attempt);
  }

  @Override
  default CompletionStage<Long> confirmRead() {
    return CompletableFuture.failedFuture(
        new ProposeException("this test store confirms no reads", true, null));
  }

  @Override
  default long appliedIndex() {
    return status().appliedIndex();
  }

  @Override
  default long refused(PeerRefusal kind) {
    return 0;
  }

  @Override
  default int connectedClients() {
    return 0;
  }

  @Override
  default long clientRejections() {
    return 0;
  }

  @Override
  default long leaderReplacements() {
    return 0;
  }

  @Override
  default Optional<Duration> timeToCertificateExpiry() {
    return Optional.empty();
  }

  @Override
  default boolean hasCertificateWarning() {
    return false;
  }

  @Override
  default int failureTolerance() {
    return status().leader().isPresent() ? 0 : -1;
  }

  @Override
  default CompletionStage<Long> backupConfirmed(Path file) {
    return backup(file);
  }

  @Override
  default void abort(Throwable cause) {}

  @Override
  default CompletionStage<Void> addMember(Member member) {
    throw new UnsupportedOperationException("this test store does not support administration");
  }

  @Override
  default CompletionStage<Void> removeMember(String id) {
    throw new UnsupportedOperationException("this test store does not support administration");
  }

  @Override
  default CompletionStage<Boolean> transferLeadership(String to) {
    throw new UnsupportedOperationException("this test store does not support administration");
  }

  @Override
  default CompletionStage<Long> snapshot() {
    throw new UnsupportedOperationException("this test store does not support administration");
  }

  @Override
  default CompletionStage<Long> backup(Path file) {
    throw new UnsupportedOperationException("this test store does not support administration");
  }

  @Override
  default CompletionStage<TableDigest> digestAt(long index) {
    throw new UnsupportedOperationException("this test store does not support administration");
  }
}
