package io.leasehold.server.client;

import io.leasehold.server.wire.DigestView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the digests of several replicas at the same log index. Each replica is asked for a
 * future index, and reads advance the log to it. Under load the log may pass that index before a
 * request arrives, so each retry aims further ahead.
 */
public final class Digests {
  private static final String READ_LEASE = "leasehold/compare";
  private static final List<Integer> AHEAD = List.of(2, 16, 128, 1_024, 8_192);

  private Digests() {}

  /** The replicas to compare. */
  public interface Replicas {
    /** Returns the highest applied index of any replica. */
    long newestIndex();

    /** Requests each replica's digest at an index, or at a later one if it is already past it. */
    List<CompletableFuture<DigestView>> digestsAt(long index);

    /** Reads a lease, which appends a log entry while a digest waits for one. Ignores a failure. */
    void read(String lease);
  }

  /**
   * Returns each node's digest, in order; empty if the log advances too fast.
   *
   * @throws NodeCallException if a node does not respond
   */
  public static Optional<List<DigestView>> afterTheSameEntry(List<NodeClient> nodes) {
    return atSameIndex(new HttpReplicas(nodes));
  }

  /** Like {@link #afterTheSameEntry}, for any transport. */
  public static Optional<List<DigestView>> atSameIndex(Replicas replicas) {
    for (int ahead : AHEAD) {
      List<DigestView> digests = at(replicas, replicas.newestIndex() + ahead);
      if (digests.stream().map(DigestView::index).distinct().count() == 1) {
        return Optional.of(digests);
      }
    }
    return Optional.empty();
  }

  /** Returns whether the replicas are identical. */
  public static boolean areSame(List<DigestView> digests) {
    return digests.stream().map(DigestView::sha256).distinct().count() == 1;
  }

  private static List<DigestView> at(Replicas replicas, long index) {
    List<CompletableFuture<DigestView>> pending = replicas.digestsAt(index);
    while (!pending.stream().allMatch(CompletableFuture::isDone)) {
      pending.stream()
          .filter(CompletableFuture::isCompletedExceptionally)
          .forEach(Responses::await);
      replicas.read(READ_LEASE);
    }
    return pending.stream().map(Responses::await).toList();
  }

  private record HttpReplicas(List<NodeClient> nodes) implements Replicas {
    @Override
    public long newestIndex() {
      return nodes.stream()
          .mapToLong(node -> NodeClient.await(node.status()).appliedIndex())
          .max()
          .orElseThrow();
    }

    @Override
    public List<CompletableFuture<DigestView>> digestsAt(long index) {
      return nodes.stream().map(node -> node.digestAt(index)).toList();
    }

    @Override
    public void read(String lease) {
      NodeClient.await(nodes.getFirst().find(lease).handle((_, _) -> true));
    }
  }
}
