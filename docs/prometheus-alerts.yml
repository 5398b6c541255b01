# Alerts on nodes of Leasehold, for Prometheus. What the meters tell is in METERS.md.
groups:
  - name: leasehold
    rules:
      - alert: LeaseholdNoLeader
        expr: leasehold_leader_known == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} knows no leader: it can neither acquire nor renew"
          remedy: "If all nodes say so, a majority of the members is down or cannot reach each other: start them, or mend the network. If one does, look at its /health and its connections. Do not restart nodes that run: they wait for the others."

      - alert: LeaseholdCloseToDeadline
        expr: leasehold_deadline_used_ratio_max > 0.75
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has used {{ $value | humanizePercentage }} of the time to a deadline before a renewal was acknowledged"
          remedy: "Renewals go unanswered. See whether the leader's disk is slow, a process was paused (garbage collection, no processor), or a network loses packets. If that is usual here, choose a longer time to live."

      - alert: LeaseholdLeasesLost
        expr: sum by (cluster, node, reason) (increase(leasehold_losses_total{reason!~"revoked|taken-over"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has lost leases: {{ $labels.reason }}"
          remedy: "unreachable, expired, session-lost: the node was paused or cut off for longer than its time to live; see its log at that moment, its garbage collection, and who led then. closed: it was stopped while no majority answered."

      - alert: LeaseholdMemberAiling
        expr: max by (cluster) (leasehold_members_ailing) > 0 or max by (cluster) (leasehold_behind_entries) > 10000
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A member of {{ $labels.cluster }} is silent, waits to be added, or is far behind"
          remedy: "Ask any node that serves for its health or status: it says which member, and what to do. With one member less the next failure may cost the majority."

      - alert: LeaseholdDiskSlow
        expr: leasehold_disk_stalled_seconds > 1 or ratis_log_worker_flushTime_seconds_max > 0.5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.node }}{{ $labels.member }} takes long to write the log"
          remedy: "Give the node's folder a disk that others do not fill with their writes. Until then have another member lead, with RaftLeases.transferLeadership: a leader with a slow disk delays everybody, a follower nobody."

      - alert: LeaseholdDiskFills
        expr: leasehold_disk_free_bytes < 500000000 or leasehold_disk_used_bytes{part="log"} > 1000000000 or leasehold_snapshot_age_seconds > 7200
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.node }} of {{ $labels.cluster }} fills up, or its log is not let go"
          remedy: "A full disk stops the member: make room, but never in its folder. A log that grows is kept for a member that is behind, or because no snapshot is taken: see this node's log, and try RaftLeases.snapshot."
