package io.leasehold.store.member.replica;

import io.leasehold.Subscription;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.port.clients.Backend;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.SessionRange;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Connects the client port to a replica. */
record ClientBackend(
    LeaseStore store,
    DataDirectory directory,
    LeaseStateMachine stateMachine,
    Membership membership,
    ReplicaReport report)
    implements Backend {

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, Duration maxDelay) {
    return store.proposeCombined(batch, 0, maxDelay);
  }

  @Override
  public CompletionStage<LeaseStore.Reading> readAt(long index) {
    Optional<String> waiting = report.waitsFor();
    return waiting.isPresent()
        ? CompletableFuture.failedFuture(new ProposeException(waiting.get(), true, null))
        : store.readAt(index);
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return store.confirmRead();
  }

  @Override
  public Subscription watch(LeaseStore.Watcher watcher) {
    return store.watch(watcher);
  }

  @Override
  public StoreStatus status() {
    return store.status();
  }

  @Override
  public Optional<String> clusterId() {
    NodeIdentity identity = directory.identity();
    return identity.hasGroup()
        ? Optional.of(identity.groupId().getUuid().toString())
        : Optional.empty();
  }

  @Override
  public StoreState state() {
    return stateMachine.appliedState();
  }

  @Override
  public Optional<String> clientAddress(String member) {
    return membership.clientAddress(member);
  }

  @Override
  public Optional<InetAddress> lastReached(Member member) {
    return report.routes().lastReached(member);
  }

  @Override
  public Usage usage(SessionRange client) {
    try (TableReader table = stateMachine.reader()) {
      List<SessionId> sessions = table.sessionIds(client.id(0), SessionRange.PREFIX_BYTES);
      int claims = 0;
      for (SessionId session : sessions) {
        claims += table.claimsUpTo(session, Long.MAX_VALUE, Integer.MAX_VALUE).size();
      }
      return new Usage(table.appliedIndex(), sessions.size(), claims);
    } catch (TableException e) {
      throw new ProposeException("the table cannot be read now: " + e.getMessage(), true, e);
    }
  }
}
