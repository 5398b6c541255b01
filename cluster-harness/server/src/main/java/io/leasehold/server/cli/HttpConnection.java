package io.leasehold.server.cli;

import static io.leasehold.server.client.Responses.await;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.server.client.Digests;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.DigestView;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.NodeView;
import io.leasehold.server.wire.RevokeAnswer;
import io.leasehold.server.wire.SnapshotAnswer;
import io.leasehold.server.wire.StatusView;
import io.leasehold.server.wire.TransferAnswer;
import io.leasehold.store.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reaches standalone nodes through their HTTP API. Requests go to the first node, except that
 * {@code compare} queries all nodes.
 */
final class HttpConnection implements Connection {
  private static final int SERVICE_UNAVAILABLE = 503;

  private final List<NodeClient> nodes;
  private final NodeClient node;

  HttpConnection(List<NodeClient> clients, Optional<String> token) {
    nodes = clients.stream().map(client -> token.map(client::withToken).orElse(client)).toList();
    node = nodes.getFirst();
  }

  @Override
  public StatusReport status(boolean needsTolerance) {
    StatusView status = await(node.status());
    // The rest of the status is useful even if the tolerance request fails.
    CompletableFuture<OptionalInt> tolerance =
        node.failureTolerance().exceptionally(_ -> OptionalInt.empty());
    // The tolerance check waits for unresponsive members, which must not delay this node's status.
    if (!needsTolerance) {
      tolerance = tolerance.completeOnTimeout(OptionalInt.empty(), 1, TimeUnit.SECONDS);
    }
    try {
      return new NodeReport(NodeView.serving(status, await(node.health())), await(tolerance));
    } catch (NodeCallException e) {
      if (e.status() != SERVICE_UNAVAILABLE) {
        throw e;
      }
      return new NodeReport(
          NodeView.notServing(status, String.valueOf(e.getMessage())), await(tolerance));
    }
  }

  @Override
  public List<LeaseRow> leases(String prefix) {
    return await(node.listPrefix(prefix));
  }

  @Override
  public LeaseRow find(String name) {
    return await(node.find(name));
  }

  @Override
  public LeaseRow findWithCheckpoint(String name) {
    return await(node.findWithCheckpoint(name));
  }

  @Override
  public RevokeAnswer revoke(String name, long fencingToken, String reason, boolean unsafe) {
    return await(node.revoke(name, fencingToken, reason, unsafe));
  }

  @Override
  public EventSource watch(@Nullable String name, String prefix, Consumer<String> warnings) {
    // A name serves as the prefix, because the node drops events if a stream starts with thousands
    // of leases.
    return new HttpEvents(node, name == null ? prefix : name, warnings, HttpEvents.SILENCE_MAX);
  }

  @Override
  public Membership members() {
    return Membership.ofNode(await(node.status()));
  }

  @Override
  public Membership addMember(Member member) {
    return Membership.ofNode(await(node.addMember(member.id(), member.address())));
  }

  @Override
  public Membership removeMember(String id) {
    return Membership.ofNode(await(node.removeMember(id)));
  }

  @Override
  public TransferAnswer transfer(String to) {
    try {
      return await(node.transfer(to));
    } catch (NodeCallException e) {
      if (e.status() != SERVICE_UNAVAILABLE) {
        throw e;
      }
      String message = String.valueOf(e.getMessage());
      throw e.certainlyNoEffect()
          ? new LeaseUnavailableException(message, e)
          : new LeaseIndeterminateException(message, e);
    }
  }

  @Override
  public SnapshotAnswer snapshot(@Nullable String member) {
    if (member != null && !member.equals(await(node.status()).node())) {
      throw new CommandFailedException(
          "the node at %s is not %s; pass that member's --http address, or use --connect"
              .formatted(node.at(), Quoted.text(member)));
    }
    return await(node.snapshot());
  }

  @Override
  public String backup(Path file, ClusterAdmin.Progress progress) {
    await(node.backup(file, progress));
    return "the node at " + node.at();
  }

  @Override
  public Optional<List<DigestView>> digests() {
    Optional<List<DigestView>> digests = Digests.afterTheSameEntry(nodes);
    digests.ifPresent(this::requireDifferentNodes);
    return digests;
  }

  /** A replica always equals itself, which would prove nothing. */
  private void requireDifferentNodes(List<DigestView> digests) {
    List<String> ids = digests.stream().map(DigestView::node).toList();
    for (int i = 0; i < ids.size(); i++) {
      int first = ids.indexOf(ids.get(i));
      if (first < i) {
        throw new CommandFailedException(
            "%s and %s both reach node %s; give --http one address of each member, without a load balancer"
                .formatted(nodes.get(first).at(), nodes.get(i).at(), Quoted.line(ids.get(i))));
      }
    }
  }

  @Override
  public void close() {}
}
