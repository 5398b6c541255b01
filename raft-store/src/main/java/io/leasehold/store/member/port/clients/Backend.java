package io.leasehold.store.member.port.clients;

import io.leasehold.Subscription;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.SessionRange;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The replica behind a client port. Thread-safe. */
public interface Backend {

  /**
   * See {@link LeaseStore#proposeCombined}. Retries also go to the known leader instead of rotating
   * through the members. A client retries too rarely for that rotation to work, and connects to
   * another member if it gets no response.
   */
  CompletionStage<BatchReply> propose(Batch batch, Duration maxDelay);

  CompletionStage<LeaseStore.Reading> readAt(long index);

  /** See {@link LeaseStore#confirmRead}. */
  CompletionStage<Long> confirmRead();

  Subscription watch(LeaseStore.Watcher watcher);

  StoreStatus status();

  /** Returns the id of the Raft group; empty until this member has entered one. */
  Optional<String> clusterId();

  /** Returns the table's totals without I/O. */
  StoreState state();

  /** Returns a member's advertised client address, if it has reported one. */
  Optional<String> clientAddress(String member);

  /** Returns the IP address at which this node last reached another member by its host name. */
  default Optional<InetAddress> lastReached(Member member) {
    return Optional.empty();
  }

  /** Counts a client's rows in the local table. Blocks on disk I/O. */
  Usage usage(SessionRange client);

  /** A client's sessions and their claims at a log index. */
  record Usage(long index, int sessions, int claims) {}
}
