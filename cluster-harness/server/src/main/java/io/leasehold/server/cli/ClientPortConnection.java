package io.leasehold.server.cli;

import static io.leasehold.server.client.Responses.await;

import io.leasehold.LeaseException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.internal.text.ProcessName;
import io.leasehold.internal.text.Quoted;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.raft.ClusterStatus;
import io.leasehold.raft.MemberStatus;
import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import io.leasehold.raft.internal.admin.EndpointAdmin;
import io.leasehold.server.client.Digests;
import io.leasehold.server.wire.DigestView;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.MemberReport;
import io.leasehold.server.wire.RevokeAnswer;
import io.leasehold.server.wire.SnapshotAnswer;
import io.leasehold.server.wire.TransferAnswer;
import io.leasehold.singleton.Jobs;
import io.leasehold.store.Member;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterUsage;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reaches a cluster through its client ports. Only lease requests open a session. */
final class ClientPortConnection implements Connection {
  /** Each page takes a log entry. The client reads a page in smaller parts. */
  private static final int PAGE_SIZE = LeaseInspector.PAGE_SIZE_MAX;

  private static final int NAME_CHARS_MAX = 128;

  private final RemoteLeasesConfig config;
  private @Nullable ClusterAdmin admin;
  private @Nullable RemoteLeases leases;

  ClientPortConnection(RemoteLeasesConfig config) {
    this.config = config;
  }

  private ClusterAdmin admin() {
    if (admin == null) {
      admin = ClusterAdmin.connect(config);
    }
    return admin;
  }

  private RemoteLeases provider() {
    if (leases == null) {
      leases = RemoteLeases.connect(config.withName(toolName()));
    }
    return leases;
  }

  LeaseInspector inspector() {
    return provider().inspector();
  }

  Jobs jobs() {
    return Jobs.of(provider());
  }

  /** Returns a client name that gives access to the admins' reserve. */
  private String toolName() {
    String name =
        Rights.TOOL_PREFIX
            + config.name().orElseGet(() -> ProcessName.generate(new SecureRandom()));
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
  }

  ClusterUsage clients() {
    return await(((EndpointAdmin) admin()).clients());
  }

  private ClusterStatus clusterStatus() {
    return await(admin().status());
  }

  @Override
  public StatusReport status(boolean needsTolerance) {
    ClusterStatus status = clusterStatus();
    return new ClusterReport(
        status.cluster(),
        status.members().stream().map(MemberReport::of).toList(),
        OptionalInt.of(status.failureTolerance()));
  }

  @Override
  public List<LeaseRow> leases(String prefix) {
    return list(prefix).stream().map(LeaseRow::of).toList();
  }

  /** Reads page by page, so a long result is not a snapshot. */
  List<LeaseStatus> list(String prefix) {
    List<LeaseStatus> all = new ArrayList<>();
    List<LeaseStatus> page;
    do {
      String after = all.isEmpty() ? "" : all.getLast().name();
      page = await(inspector().listPrefix(prefix, after, PAGE_SIZE));
      all.addAll(page);
    } while (page.size() == PAGE_SIZE);
    return all;
  }

  @Override
  public LeaseRow find(String name) {
    return await(LeaseRow.read(inspector(), name));
  }

  @Override
  public LeaseRow findWithCheckpoint(String name) {
    return await(LeaseRow.readWithCheckpoint(inspector(), name));
  }

  @Override
  public RevokeAnswer revoke(String name, long fencingToken, String reason, boolean unsafe) {
    boolean revoked =
        await(
            unsafe
                ? inspector().revokeUnsafely(name, fencingToken, reason)
                : inspector().revoke(name, fencingToken, reason));
    return new RevokeAnswer(revoked, fencingToken);
  }

  @Override
  public EventSource watch(@Nullable String name, String prefix, Consumer<String> warnings) {
    return ClientPortEvents.start(config, name, prefix, warnings);
  }

  @Override
  public Membership members() {
    return Membership.ofCluster(clusterStatus());
  }

  @Override
  public Membership addMember(Member member) {
    await(admin().addMember(member));
    try {
      return members();
    } catch (LeaseException e) {
      throw new CommandFailedException(
          member.id() + " is now a member, but the members cannot be listed: " + e.getMessage());
    }
  }

  /**
   * Falls back to the earlier member list if the new list cannot be read, because the removed
   * member may be the only one whose address this client has.
   */
  @Override
  public Membership removeMember(String id) {
    Membership before = members();
    await(admin().removeMember(id));
    try {
      return members().without(id);
    } catch (LeaseException _) {
      return before.without(id);
    }
  }

  @Override
  public TransferAnswer transfer(String to) {
    return await(admin().transferLeadership(to))
        ? new TransferAnswer(true, to)
        : new TransferAnswer(false, clusterStatus().leader().orElse(null));
  }

  @Override
  public SnapshotAnswer snapshot(@Nullable String member) {
    String id = member == null ? clusterStatus().reportedBy() : member;
    return new SnapshotAnswer(id, await(admin().snapshot(id)));
  }

  @Override
  public String backup(Path file, ClusterAdmin.Progress progress) {
    await(admin().backup(file, progress));
    return "cluster " + config.cluster();
  }

  @Override
  public Optional<List<DigestView>> digests() {
    return Digests.atSameIndex(new AllReplicas());
  }

  @Override
  public void close() {
    if (leases != null) {
      leases.close();
    }
  }

  private final class AllReplicas implements Digests.Replicas {
    private List<String> ids = List.of();

    @Override
    public long newestIndex() {
      List<MemberStatus> members = clusterStatus().members();
      ids = members.stream().map(each -> each.member().id()).toList();
      if (ids.size() < 2) {
        throw new CommandFailedException("the cluster has one member; there is nothing to compare");
      }
      // This read connects the client before the members start to wait for the digest's log index.
      // It also makes the comparison fail early without a quorum.
      await(inspector().list("", 1));
      return members.stream().mapToLong(this::appliedIndex).max().orElseThrow() + 1;
    }

    private long appliedIndex(MemberStatus member) {
      return member
          .health()
          .orElseThrow(() ->
              new CommandFailedException(
                  "member %s cannot be compared: %s"
                      .formatted(
                          member.member().id(), Quoted.line(member.unreachable().orElse("")))))
          .status()
          .appliedIndex();
    }

    @Override
    public List<CompletableFuture<DigestView>> digestsAt(long index) {
      return ids.stream()
          .map(id -> admin().digestAt(id, index).thenApply(digest -> DigestView.of(id, digest)))
          .map(CompletionStage::toCompletableFuture)
          .toList();
    }

    @Override
    public void read(String lease) {
      await(inspector().find(lease).handle((_, _) -> true));
    }
  }
}
