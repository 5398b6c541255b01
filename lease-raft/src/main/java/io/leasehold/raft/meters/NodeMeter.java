package io.leasehold.raft.meters;

/**
 * The meters listed in docs/metrics.md. All also have the tags {@code cluster} and {@code node}.
 */
public enum NodeMeter {
  ACQUIRES(
      "leasehold.acquires",
      Kind.TIMER,
      "seconds",
      "outcome, queued",
      "Acquire calls by outcome; queued is true if the caller was willing to wait"),
  RELEASES("leasehold.releases", Kind.TIMER, "seconds", "outcome", "Release calls by outcome"),
  RENEWALS(
      "leasehold.renewals",
      Kind.TIMER,
      "seconds",
      "outcome",
      "Batch round trips; every batch renews all leases of the node"),
  ATTEMPTS_FAILED(
      "leasehold.attempts.failed",
      Kind.COUNTER,
      "",
      "cause",
      "Attempts to send a batch that failed or timed out"),
  DEADLINE_LEFT(
      "leasehold.deadline.left",
      Kind.TIMER,
      "seconds",
      "",
      "Time left to the nearest local deadline when a renewal was acknowledged"),
  DEADLINE_USED(
      "leasehold.deadline.used",
      Kind.SUMMARY,
      "ratio",
      "",
      "Fraction of the time to the nearest local deadline used when a renewal was acknowledged; 0.42 is typical, and at 1 a lease is lost"),
  HELD("leasehold.held", Kind.GAUGE, "leases", "", "Leases held on this node"),
  WAITING(
      "leasehold.waiting",
      Kind.GAUGE,
      "owners",
      "",
      "Owners on this node that are queued for a lease"),
  UNSENT(
      "leasehold.unsent", Kind.GAUGE, "commands", "", "Commands waiting to be sent from this node"),
  LOSSES("leasehold.losses", Kind.COUNTER, "", "reason", "Leases lost on this node"),
  HANDOVERS(
      "leasehold.handovers", Kind.COUNTER, "", "", "Leases handed over to a waiter on this node"),
  BATCHES(
      "leasehold.batches",
      Kind.SUMMARY,
      "commands",
      "",
      "Commands per batch; 0 for a plain renewal"),
  LIMITED(
      "leasehold.limited",
      Kind.COUNTER,
      "",
      "limit",
      "Calls rejected by this node or the store, usually because of a limit"),
  REREADS(
      "leasehold.rereads",
      Kind.COUNTER,
      "",
      "cause",
      "Watches that missed events and restarted from the current state"),
  LOG_DROPPED(
      "leasehold.log.dropped",
      Kind.COUNTER,
      "",
      "",
      "Log lines that this process dropped because its log was blocked or too slow"),
  EVENTS(
      "leasehold.events", Kind.COUNTER, "", "kind", "Cluster-wide events applied by this member"),
  LEASES("leasehold.leases", Kind.GAUGE, "leases", "", "Leases held in the cluster"),
  SESSIONS("leasehold.sessions", Kind.GAUGE, "sessions", "", "Open sessions in the cluster"),
  LEASE_TIME(
      "leasehold.lease.time",
      Kind.COUNTER,
      "seconds",
      "",
      "Lease time, which pauses while there is no leader"),
  CLOCK_TIME(
      "leasehold.clock.time",
      Kind.COUNTER,
      "seconds",
      "",
      "Monotonic time since the node started; lease time normally advances at the same rate"),
  ROLE("leasehold.role", Kind.GAUGE, "", "role", "1 for the member's role, 0 for the others"),
  TERM("leasehold.term", Kind.GAUGE, "", "", "The Raft term"),
  SERVING(
      "leasehold.serving",
      Kind.GAUGE,
      "",
      "",
      "1 while the member participates in the cluster, 0 before it joins or after it stops"),
  LEADER_KNOWN("leasehold.leader.known", Kind.GAUGE, "", "", "1 while this member knows a leader"),
  LEADER_CHANGES(
      "leasehold.leader.changes",
      Kind.COUNTER,
      "",
      "",
      "Times this member learned of a leader, including the same leader again"),
  LEADER_REPLACEMENTS(
      "leasehold.leader.replacements",
      Kind.COUNTER,
      "",
      "",
      "Times this follower made or learned of a decision to replace a leader that does not serve"),
  MEMBERS("leasehold.members", Kind.GAUGE, "members", "", "Members known to this node"),
  MEMBERS_AILING(
      "leasehold.members.ailing",
      Kind.GAUGE,
      "",
      "",
      "Other members with a known problem; the node's status has the details"),
  VOTERS("leasehold.voters", Kind.GAUGE, "", "", "Voters known to this node, running or not"),
  FAILURE_TOLERANCE(
      "leasehold.failure.tolerance",
      Kind.GAUGE,
      "",
      "",
      "How many more voters can fail, as of this member's latest poll; -1 if it knows no leader or is not a member"),
  PEERS_REFUSED(
      "leasehold.peers.refused",
      Kind.COUNTER,
      "",
      "kind",
      "Rejected peer connections and requests, incoming or outgoing; the log names the peer"),
  CLIENTS(
      "leasehold.clients.connected", Kind.GAUGE, "", "", "Remote clients connected to this member"),
  CLIENTS_REJECTED(
      "leasehold.clients.rejected",
      Kind.COUNTER,
      "",
      "",
      "Connections, requests and commands that the client port rejected"),
  CLIENTS_OVERLOADED(
      "leasehold.clients.overloaded",
      Kind.GAUGE,
      "",
      "",
      "1 while this member rejects acquires so that renewals stay on time, and for 10 s afterwards"),
  CLIENTS_USAGE(
      "leasehold.clients.usage",
      Kind.GAUGE,
      "",
      "resource",
      "Client connections of this member, or sessions or leases of the cluster, that count towards the shared limit"),
  CLIENTS_LIMIT(
      "leasehold.clients.limit",
      Kind.GAUGE,
      "",
      "resource",
      "The limit that all identities share, without the reserves; 0 connections without a client port"),
  IDENTITY_USAGE(
      "leasehold.identity.usage",
      Kind.GAUGE,
      "",
      "identity, resource",
      "Connections, sessions, leases or watches of the 20 identities nearest to a limit; the identity (other) sums the rest"),
  IDENTITY_QUOTA(
      "leasehold.identity.quota",
      Kind.GAUGE,
      "",
      "identity, resource",
      "The cap in client-quotas; NaN without one"),
  APPLIED("leasehold.applied", Kind.GAUGE, "index", "", "Index of the last applied log entry"),
  BEHIND(
      "leasehold.behind",
      Kind.GAUGE,
      "entries",
      "",
      "Log entries known to be committed but not yet applied here"),
  SNAPSHOT_AGE(
      "leasehold.snapshot.age",
      Kind.GAUGE,
      "seconds",
      "",
      "Time since the last snapshot was taken or installed, or since the node started"),
  SNAPSHOTS("leasehold.snapshots", Kind.TIMER, "seconds", "", "Snapshots taken by this member"),
  DISK_USED(
      "leasehold.disk.used",
      Kind.GAUGE,
      "bytes",
      "part",
      "Size of the log, the table and the snapshots on disk"),
  DISK_FREE(
      "leasehold.disk.free", Kind.GAUGE, "bytes", "", "Free space on the data directory's disk"),
  DISK_STALLED(
      "leasehold.disk.stalled",
      Kind.GAUGE,
      "seconds",
      "",
      "Time for which pending Raft log writes have not been flushed"),
  CERTIFICATE_EXPIRY(
      "leasehold.certificate.expiry",
      Kind.GAUGE,
      "seconds",
      "",
      "Time until the certificate, an intermediate or the CA expires; negative afterwards, and NaN without TLS"),
  CERTIFICATE_WARNING(
      "leasehold.certificate.warning",
      Kind.GAUGE,
      "",
      "",
      "1 while the certificate, an intermediate or the CA is about to expire or invalid, otherwise 0");

  private final String meterName;
  private final Kind kind;
  private final String unit;
  private final String tags;
  private final String description;

  NodeMeter(String meterName, Kind kind, String unit, String tags, String description) {
    this.meterName = meterName;
    this.kind = kind;
    this.unit = unit;
    this.tags = tags;
    this.description = description;
  }

  /** The Micrometer meter type. */
  public enum Kind {
    TIMER,
    SUMMARY,
    COUNTER,
    GAUGE
  }

  public String meterName() {
    return meterName;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns its base unit; empty if it has none. */
  public String unit() {
    return unit;
  }

  /** Returns the tags other than the common ones, separated by commas. */
  public String tags() {
    return tags;
  }

  public String description() {
    return description;
  }
}
