# Prometheus alerts for Leasehold members, clients, partition workers and singletons. metrics.md describes the meters.
groups:
  - name: leasehold
    rules:
      # A stopped process exports nothing, so this compares with the clusters of the last seven days.
      # The last line keeps it firing afterwards; remove it if this Prometheus scrapes only clients.
      - alert: LeaseholdAllMembersDown
        expr: |
          (max by (cluster) (max_over_time(leasehold_serving[7d])) unless on (cluster) leasehold_serving == 1)
          or absent_over_time(leasehold_serving[6d])
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No member of {{ or $labels.cluster `any cluster` }} is serving, or none can be scraped"
          remedy: "Start the members with their data directories, or fix the scrape. If the cluster was retired or renamed, silence this alert for its name for seven days."

      - alert: LeaseholdClientDisconnected
        expr: leasehold_remote_connected == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Client {{ $labels.node }} reaches no member of {{ $labels.cluster }}"
          remedy: "It cannot acquire or renew leases. Its health gives the cause: check the members, the network and its certificate."

      - alert: LeaseholdNoFailureTolerance
        expr: max by (cluster) (leasehold_failure_tolerance) < 1 and max by (cluster) (leasehold_voters) >= 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }} cannot tolerate the failure of another voter"
          remedy: "Pause restarts and rollouts. Run leasehold status to find the voter that is down or lagging, and start or replace it."

      - alert: LeaseholdNoLeader
        expr: leasehold_leader_known == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has no leader and cannot acquire or renew leases"
          remedy: "If all nodes report this, the quorum is lost: start the stopped members or fix the network. If only one does, check its health and connections. Do not restart running nodes."

      - alert: LeaseholdCloseToDeadline
        expr: leasehold_deadline_used_ratio_max > 0.75
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} used {{ $value | humanizePercentage }} of the time to a lease deadline before a renewal was acknowledged"
          remedy: "Renewals are slow. Check for a slow disk on the leader, process pauses (garbage collection, CPU starvation) and packet loss. If these are normal here, raise the TTL."

      - alert: LeaseholdLeasesLost
        expr: sum by (cluster, node, reason) (increase(leasehold_losses_total{reason!~"revoked|taken-over"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} lost leases: {{ $labels.reason }}"
          remedy: "unreachable, expired, session-lost: the node was paused or partitioned past a lease deadline; check its log, garbage collection and leader changes at that time. closed: it shut down without a quorum or while a lease was in use."

      - alert: LeaseholdMemberAiling
        expr: max by (cluster) (leasehold_members_ailing) > 0 or max by (cluster) (leasehold_behind_entries) > 10000
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A member of {{ $labels.cluster }} is unresponsive, lagging or waiting to be added"
          remedy: "The health or status of any serving node names the member and the remedy. Another failure could cost the quorum."

      - alert: LeaseholdDiskSlow
        expr: leasehold_disk_stalled_seconds > 1 or ratis_log_worker_flushTime_seconds_max > 0.5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Raft log writes are slow on {{ $labels.node }}{{ $labels.member }}"
          remedy: "Move the data directory to a less busy disk. A slow leader delays all requests. It transfers leadership by itself if a majority of the voters has faster disks."

      - alert: LeaseholdDiskFills
        expr: leasehold_disk_free_bytes < 500000000 or leasehold_disk_used_bytes{part="log"} > 1000000000 or leasehold_snapshot_age_seconds > 7200
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is low on disk space or is not compacting its Raft log"
          remedy: "A full disk stops the member. Free some space, but never delete files in the data directory. The Raft log grows while a member lags or snapshots fail: check this node's log output and try ClusterAdmin.snapshot."

      - alert: LeaseholdCertificateExpiring
        expr: leasehold_certificate_warning == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A TLS certificate of {{ $labels.node }} in {{ $labels.cluster }} is about to expire or invalid"
          remedy: "Renew the file that the log of this member or client names; no restart is needed (security.md, Renewal and rotation). After the expiry, new connections fail and leases are lost."

      - alert: LeaseholdClientLimitNear
        expr: |
          topk by (cluster, resource) (1, max by (cluster, resource, identity) (
            max_over_time(leasehold_identity_usage{identity!="(other)"}[5m])
            and on (cluster, node, resource) leasehold_clients_usage / leasehold_clients_limit >= 0.8))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Clients of {{ $labels.cluster }} are near their limit of {{ $labels.resource }}; {{ $labels.identity }} uses the most"
          remedy: "Run leasehold clients. If the identity leaks, fix it, revoke its leases and cap it with client-quotas. If the connections are needed, raise client-max-connections."

      # 80% of the 900,000 that clients may create. Checkpoints belong to no identity.
      - alert: LeaseholdCheckpointLimitNear
        expr: max by (cluster) (leasehold_checkpoints) >= 720000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }} is near its limit of checkpoints"
          remedy: "Delete unused ones (checkpoints.md, Delete checkpoints), and remove retired jobs with leasehold jobs. At the limit, a save under a new name fails, including that of a new job's record."

      - alert: LeaseholdIdentityQuotaNear
        expr: |
          max by (cluster, resource, identity) (leasehold_identity_usage / leasehold_identity_quota >= 0.8)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.identity }} is near its quota of {{ $labels.resource }} in {{ $labels.cluster }}"
          remedy: "Check the application for a leak, or raise its entry in client-quotas. At the quota, it keeps its leases but cannot add to its usage."

      - alert: LeaseholdClientsWouldNotFit
        expr: |
          topk by (cluster) (1, sum by (cluster, identity) (max_over_time(leasehold_identity_usage{resource="connections", identity!="(other)"}[10m])))
          and on (cluster) sum by (cluster) (leasehold_clients_usage{resource="connections"})
            > sum by (cluster) (leasehold_clients_limit{resource="connections"}) - max by (cluster) (leasehold_clients_limit{resource="connections"})
          and on (cluster) count by (cluster) (leasehold_clients_limit{resource="connections"}) >= 3
          and on (cluster) count by (cluster) (leasehold_clients_limit{resource="connections"} > 0) >= 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clients of {{ $labels.cluster }} would not fit after one member fails; {{ $labels.identity }} has the most connections"
          remedy: "Clients without a connection lose their leases. Raise client-max-connections, add members, or close unused clients; leasehold clients shows their identities."

      - alert: LeaseholdPartitionsUnowned
        expr: max by (cluster, group) (leasehold_partitions_unowned) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Partitions of {{ $labels.group }} have no owner: {{ $value }}"
          remedy: "Run leasehold partitions with the group's name. If every worker is at its cap, start more workers or raise maxPerWorker. Otherwise check the workers' logs for failing tasks and rejected acquires."

      # The window bridges the gaps while a failing partition moves or its worker tries again.
      - alert: LeaseholdPartitionsFailing
        expr: max_over_time(leasehold_partitions_failing[2m]) > 0 or max_over_time(leasehold_partitions_backing_off[2m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tasks of {{ $labels.group }} keep failing on {{ $labels.instance }}"
          remedy: "Its log has the partitions and the exceptions. If only this instance fails, repair or replace it. If all do, check the partition's data and the services that the task uses."

      - alert: LeaseholdPartitionsStuck
        expr: leasehold_partitions_stuck > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Cancelled tasks of {{ $labels.group }} do not stop on {{ $labels.instance }}: {{ $value }}"
          remedy: "A partition is never taken by force. The instance's log and health name the partitions: take a thread dump. End an idle wait in onCancel. Give a call that writes or takes work a timeout instead, because an abandoned call can still take effect. A restart frees the lease, but also abandons the call."

      # Only workers report unowned partitions, so this compares with the groups of the last seven days.
      - alert: LeaseholdPartitionWorkersGone
        expr: |
          max by (cluster, group) (max_over_time(leasehold_partitions_workers[7d])) > 0
          unless on (cluster, group) leasehold_partitions_workers > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No worker of {{ $labels.group }} is running, or none can be scraped"
          remedy: "Start the workers, or fix the scrape. If the group was retired or renamed, silence this alert for its name for seven days."

      # An instance wants the lease, and no task runs. The last line covers short runs that every scrape misses.
      - alert: LeaseholdSingletonUnowned
        expr: |
          max by (cluster, singleton) (leasehold_singleton_waiting) > 0
          unless on (cluster, singleton) leasehold_singleton_running > 0
          unless on (cluster, singleton) increase(leasehold_singleton_starts_total[2m]) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Singleton {{ $labels.singleton }} runs on no scraped instance"
          remedy: "Run leasehold leases to find the lease's holder. If there is one, its task is stuck or its instance is not scraped. Otherwise check the instances' logs and health for failed or rejected acquires."

      # The gauge covers jobs and long retry intervals. The counter covers a task that moves on after each failure,
      # so that no single instance fails often.
      - alert: LeaseholdSingletonFailing
        expr: |
          max by (cluster, singleton) (
            max_over_time(leasehold_singleton_failing[2m]) > 0 or increase(leasehold_singleton_failures_total[2m]) > 0)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Singleton {{ $labels.singleton }} has failed runs or missed ticks"
          remedy: "For a job, leasehold jobs shows the tick that failed or was skipped or abandoned, and leasehold jobs run repeats it. Runs that succeed but outlast the period skip ticks too: shorten them, or lengthen the period. The instances' logs have any exceptions, and leasehold_singleton_failures_total shows where they occur. If only one instance fails, repair or replace it. If all do, check the services that the task uses."

      - alert: LeaseholdSingletonStuck
        expr: leasehold_singleton_stuck > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cancelled task of singleton {{ $labels.singleton }} does not stop on {{ $labels.instance }}"
          remedy: "While this instance holds the lease, no other can run the task. Take a thread dump. End an idle wait in onCancel. Give a call that writes or takes work a timeout instead, because an abandoned call can still take effect. A restart frees the lease, but also abandons the call."

      # A stopped process exports nothing, so this compares with the singletons of the last seven days.
      # A singleton that its application stopped or closed still exports 0, and causes no alert.
      - alert: LeaseholdSingletonInstancesGone
        expr: |
          max by (cluster, singleton) (max_over_time(leasehold_singleton_started[7d])) > 0
          unless on (cluster, singleton) leasehold_singleton_started
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No instance of singleton {{ $labels.singleton }} is running, or none can be scraped"
          remedy: "Start the instances, or fix the scrape. If the singleton was retired or renamed, silence this alert for its name for seven days."

      # Only the holder reports these gauges, from the job's record. The window bridges a move.
      - alert: LeaseholdJobNotSucceeding
        expr: |
          max by (cluster, singleton) (
            max_over_time(leasehold_singleton_missed_ticks[2m]) >= 2 or max_over_time(leasehold_singleton_overdue_seconds[2m]) > 600)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Job {{ $labels.singleton }} has missed two ticks in a row, or a tick is overdue"
          remedy: "Run leasehold jobs for the holder, the outcome and the error. If an old tick is still running, it hangs: take a thread dump, restart its instance and give the job a timeout. If a tick can never succeed, run leasehold jobs skip."

      # Only the holder reports a pause. The window bridges a move.
      - alert: LeaseholdJobPaused
        expr: |
          time() - min by (cluster, singleton) (max_over_time(leasehold_singleton_paused_since_seconds[2m]) > 0) > 86400
          or time() - min by (cluster, group) (max_over_time(leasehold_group_paused_since_seconds[2m]) > 0) > 86400
        labels:
          severity: warning
        annotations:
          summary: "A job of {{ or $labels.singleton $labels.group }} has been paused for over a day"
          remedy: "Run leasehold jobs to see who paused it, and leasehold jobs resume when the reason has ended. A job with atLeastOnce() then abandons the ticks that are over seven days old."

      # The window bridges a move.
      - alert: LeaseholdGroupKeyFailing
        expr: max by (cluster, group, key) (max_over_time(leasehold_group_key_failing[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Key {{ $labels.key }} of job group {{ $labels.group }} is invalid, or has failed runs or missed ticks"
          remedy: "Run leasehold jobs with the prefix GROUP/KEY for the outcome, and search the instances' logs for the key. Correct an invalid key in the source. If an old tick is still running, take a thread dump, restart its instance and give the group a timeout."

      - alert: LeaseholdGroupSourceFailing
        expr: leasehold_group_source_failing > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Job group {{ $labels.group }} cannot read its source on {{ $labels.instance }}"
          remedy: "The instance's log has the cause. Its known keys go on, but it misses new, changed and removed keys, and joins only after its first read."

      - alert: LeaseholdGroupKeysUnowned
        expr: max by (cluster, group) (leasehold_group_keys) - sum by (cluster, group) (leasehold_group_jobs) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Keys of job group {{ $labels.group }} are on no scraped instance: {{ $value }}"
          remedy: "Run leasehold partitions with the name GROUP.group. Check the instances' logs for rejected acquires, failing partitions and different counts of partitions, and check that all instances are scraped."

      - alert: LeaseholdGroupInstancesGone
        expr: |
          max by (cluster, group) (max_over_time(leasehold_group_started[7d])) > 0
          unless on (cluster, group) leasehold_group_started
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No instance of job group {{ $labels.group }} is running, or none can be scraped"
          remedy: "Start the instances, or fix the scrape. If the group was retired or renamed, silence this alert for its name for seven days."
