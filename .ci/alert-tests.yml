# Tests of docs/prometheus-alerts.yml, run by .ci/alert-check. "1x5" is six samples of 1.
rule_files: [../docs/prometheus-alerts.yml]
evaluation_interval: 1m
tests:
  - name: one of two clusters loses its members one by one, and one returns
    interval: 1m
    input_series:
      - series: 'leasehold_serving{cluster="shop", node="n1"}'
        values: 1x4 stale
      - series: 'leasehold_serving{cluster="shop", node="n2"}'
        values: 1x9 stale _x180 1x5
      - series: 'leasehold_serving{cluster="other", node="n1"}'
        values: 1x200
    alert_rule_test:
      - {alertname: LeaseholdAllMembersDown, eval_time: 9m, exp_alerts: []}
      - {alertname: LeaseholdAllMembersDown, eval_time: 10m, exp_alerts: []}
      - alertname: LeaseholdAllMembersDown
        eval_time: 11m
        exp_alerts: &AllMembersDownFires
          - exp_labels: {severity: critical, cluster: shop}
            exp_annotations:
              summary: "No member of shop is serving, or none can be scraped"
              remedy: &AllMembersDown "Start the members with their data directories, or fix the scrape. If the cluster was retired or renamed, silence this alert for its name for seven days."
      - alertname: LeaseholdAllMembersDown
        eval_time: 30m
        exp_alerts: *AllMembersDownFires
      - alertname: LeaseholdAllMembersDown
        eval_time: 3h
        exp_alerts: *AllMembersDownFires
      - {alertname: LeaseholdAllMembersDown, eval_time: 192m, exp_alerts: []}

  - name: the only cluster stays down for more than a week
    interval: 1m
    input_series:
      - series: 'leasehold_serving{cluster="shop", node="n1"}'
        values: 1x4 stale
    alert_rule_test:
      - alertname: LeaseholdAllMembersDown
        eval_time: 25m
        exp_alerts: *AllMembersDownFires
      - alertname: LeaseholdAllMembersDown
        eval_time: 5d
        exp_alerts: *AllMembersDownFires
      - alertname: LeaseholdAllMembersDown
        eval_time: 7d
        exp_alerts:
          - exp_labels: {severity: critical, cluster: shop}
            exp_annotations:
              summary: "No member of shop is serving, or none can be scraped"
              remedy: *AllMembersDown
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No member of any cluster is serving, or none can be scraped"
              remedy: *AllMembersDown
      - alertname: LeaseholdAllMembersDown
        eval_time: 7d1h
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No member of any cluster is serving, or none can be scraped"
              remedy: *AllMembersDown

  - name: all members have stopped inside running processes
    interval: 1m
    input_series:
      - series: 'leasehold_serving{cluster="shop", node="n1"}'
        values: 1x4 0x5
    alert_rule_test:
      - {alertname: LeaseholdAllMembersDown, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdAllMembersDown
        eval_time: 6m
        exp_alerts: *AllMembersDownFires

  - name: one client reaches no member, and another reconnects quickly
    interval: 1m
    input_series:
      - series: 'leasehold_remote_connected{cluster="shop", node="c1"}'
        values: 1 0x29 1
      - series: 'leasehold_remote_connected{cluster="shop", node="c2"}'
        values: 1 1 0 1x30
    alert_rule_test:
      - {alertname: LeaseholdClientDisconnected, eval_time: 1m, exp_alerts: []}
      - alertname: LeaseholdClientDisconnected
        eval_time: 2m
        exp_alerts: &ClientDisconnectedFires
          - exp_labels: {severity: critical, cluster: shop, node: c1}
            exp_annotations:
              summary: "Client c1 reaches no member of shop"
              remedy: "It cannot acquire or renew leases. Its health gives the cause: check the members, the network and its certificate."
      - alertname: LeaseholdClientDisconnected
        eval_time: 30m
        exp_alerts: *ClientDisconnectedFires
      - {alertname: LeaseholdClientDisconnected, eval_time: 31m, exp_alerts: []}

  - name: a voter restarts and later stays down; a single member and one partitioned view do not count
    interval: 1m
    input_series:
      - series: 'leasehold_failure_tolerance{cluster="shop", node="n1"}'
        values: 1 0x3 1x4 0x9 1
      - series: 'leasehold_voters{cluster="shop", node="n1"}'
        values: 3x20
      - series: 'leasehold_failure_tolerance{cluster="single", node="n1"}'
        values: 0x20
      - series: 'leasehold_voters{cluster="single", node="n1"}'
        values: 1x20
      - series: 'leasehold_failure_tolerance{cluster="five", node="n1"}'
        values: 1x20
      - series: 'leasehold_failure_tolerance{cluster="five", node="n2"}'
        values: -1x20
      - series: 'leasehold_voters{cluster="five", node="n1"}'
        values: 5x20
    alert_rule_test:
      - {alertname: LeaseholdNoFailureTolerance, eval_time: 4m, exp_alerts: []}
      - {alertname: LeaseholdNoFailureTolerance, eval_time: 14m, exp_alerts: []}
      - alertname: LeaseholdNoFailureTolerance
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop}
            exp_annotations:
              summary: "shop cannot tolerate the failure of another voter"
              remedy: "Pause restarts and rollouts. Run leasehold status to find the voter that is down or lagging, and start or replace it."
      - {alertname: LeaseholdNoFailureTolerance, eval_time: 20m, exp_alerts: []}

  - name: an election, and then a lost quorum
    interval: 1m
    input_series:
      - series: 'leasehold_leader_known{cluster="shop", node="n1"}'
        values: 1 0 1 0 0 1
    alert_rule_test:
      - {alertname: LeaseholdNoLeader, eval_time: 1m, exp_alerts: []}
      - alertname: LeaseholdNoLeader
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: shop, node: n1}
            exp_annotations:
              summary: "n1 of shop has no leader and cannot acquire or renew leases"
              remedy: "If all nodes report this, the quorum is lost: start the stopped members or fix the network. If only one does, check its health and connections. Do not restart running nodes."
      - {alertname: LeaseholdNoLeader, eval_time: 5m, exp_alerts: []}

  - name: renewals become slow
    interval: 1m
    input_series:
      - series: 'leasehold_deadline_used_ratio_max{cluster="shop", node="n1"}'
        values: 0.75x2 0.8x2
    alert_rule_test:
      - {alertname: LeaseholdCloseToDeadline, eval_time: 3m, exp_alerts: []}
      - alertname: LeaseholdCloseToDeadline
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, node: n1}
            exp_annotations:
              summary: "n1 of shop used 80% of the time to a lease deadline before a renewal was acknowledged"
              remedy: "Renewals are slow. Check for a slow disk on the leader, process pauses (garbage collection, CPU starvation) and packet loss. If these are normal here, raise the TTL."

  - name: only unintended losses count
    interval: 1m
    input_series:
      - series: 'leasehold_losses_total{cluster="shop", node="n1", reason="expired"}'
        values: 0x4 1x10
      - series: 'leasehold_losses_total{cluster="shop", node="n1", reason="revoked"}'
        values: 0+1x15
      - series: 'leasehold_losses_total{cluster="shop", node="n1", reason="taken-over"}'
        values: 0+1x15
    alert_rule_test:
      - {alertname: LeaseholdLeasesLost, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdLeasesLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, node: n1, reason: expired}
            exp_annotations:
              summary: "n1 of shop lost leases: expired"
              remedy: "unreachable, expired, session-lost: the node was paused or partitioned past a lease deadline; check its log, garbage collection and leader changes at that time. closed: it shut down without a quorum or while a lease was in use."
      - {alertname: LeaseholdLeasesLost, eval_time: 12m, exp_alerts: []}

  - name: a member is unresponsive or lags
    interval: 1m
    input_series:
      - series: 'leasehold_members_ailing{cluster="shop", node="n1"}'
        values: 0x4 1x5
      - series: 'leasehold_behind_entries{cluster="other", node="n1"}'
        values: 10000x4 10001x5
    alert_rule_test:
      - {alertname: LeaseholdMemberAiling, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdMemberAiling
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop}
            exp_annotations:
              summary: "A member of shop is unresponsive, lagging or waiting to be added"
              remedy: &MemberAiling "The health or status of any serving node names the member and the remedy. Another failure could cost the quorum."
          - exp_labels: {severity: warning, cluster: other}
            exp_annotations:
              summary: "A member of other is unresponsive, lagging or waiting to be added"
              remedy: *MemberAiling

  - name: a flush stalls or is slow
    interval: 1m
    input_series:
      - series: 'leasehold_disk_stalled_seconds{cluster="shop", node="n2"}'
        values: 1x2 2x2
      - series: 'ratis_log_worker_flushTime_seconds_max{member="n1"}'
        values: 0.5x2 0.6x2
    alert_rule_test:
      - {alertname: LeaseholdDiskSlow, eval_time: 3m, exp_alerts: []}
      - alertname: LeaseholdDiskSlow
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, node: n2}
            exp_annotations:
              summary: "Raft log writes are slow on n2"
              remedy: &DiskSlow "Move the data directory to a less busy disk. A slow leader delays all requests. It transfers leadership by itself if a majority of the voters has faster disks."
          - exp_labels: {severity: warning, member: n1}
            exp_annotations:
              summary: "Raft log writes are slow on n1"
              remedy: *DiskSlow

  - name: little space, a large log or an old snapshot, but not a large table
    interval: 1m
    input_series:
      - series: 'leasehold_disk_free_bytes{cluster="shop", node="n1"}'
        values: 500000000x5 499999999x6
      - series: 'leasehold_disk_used_bytes{cluster="shop", node="n2", part="log"}'
        values: 1000000000x5 1000000001x6
      - series: 'leasehold_disk_used_bytes{cluster="shop", node="n2", part="table"}'
        values: 2000000000x12
      - series: 'leasehold_snapshot_age_seconds{cluster="shop", node="n3"}'
        values: 7200x5 7201x6
    alert_rule_test:
      - {alertname: LeaseholdDiskFills, eval_time: 10m, exp_alerts: []}
      - alertname: LeaseholdDiskFills
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, node: n1}
            exp_annotations:
              summary: "n1 of shop is low on disk space or is not compacting its Raft log"
              remedy: &DiskFills "A full disk stops the member. Free some space, but never delete files in the data directory. The Raft log grows while a member lags or snapshots fail: check this node's log output and try ClusterAdmin.snapshot."
          - exp_labels: {severity: warning, cluster: shop, node: n2, part: log}
            exp_annotations:
              summary: "n2 of shop is low on disk space or is not compacting its Raft log"
              remedy: *DiskFills
          - exp_labels: {severity: warning, cluster: shop, node: n3}
            exp_annotations:
              summary: "n3 of shop is low on disk space or is not compacting its Raft log"
              remedy: *DiskFills

  - name: a one-hour certificate is renewed late, and a node has no TLS
    interval: 1m
    input_series:
      - series: 'leasehold_certificate_expiry_seconds{cluster="shop", node="n1"}'
        values: 3600-60x50 3600
      - series: 'leasehold_certificate_warning{cluster="shop", node="n1"}'
        values: 0x44 1x5 0
      - series: 'leasehold_certificate_expiry_seconds{cluster="shop", node="n2"}'
        values: NaN NaN NaN
      - series: 'leasehold_certificate_warning{cluster="shop", node="n2"}'
        values: 0x2
    alert_rule_test:
      - {alertname: LeaseholdCertificateExpiring, eval_time: 2m, exp_alerts: []}
      - {alertname: LeaseholdCertificateExpiring, eval_time: 44m, exp_alerts: []}
      - alertname: LeaseholdCertificateExpiring
        eval_time: 46m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, node: n1}
            exp_annotations:
              summary: "A TLS certificate of n1 in shop is about to expire or invalid"
              remedy: "Renew the file that the log of this member or client names; no restart is needed (security.md, Renewal and rotation). After the expiry, new connections fail and leases are lost."
      - {alertname: LeaseholdCertificateExpiring, eval_time: 51m, exp_alerts: []}

  - name: partitions are unowned briefly, and then for minutes, beside a stopped worker
    interval: 1m
    input_series:
      - series: 'leasehold_partitions_unowned{group="mail", instance="a"}'
        values: 0 4 4 0 0 4x4 0
      - series: 'leasehold_partitions_unowned{group="mail", instance="b"}'
        values: 0 4 4 0 0 4x4 0
      - series: 'leasehold_partitions_unowned{group="mail", instance="c"}'
        values: 0x10
    alert_rule_test:
      - {alertname: LeaseholdPartitionsUnowned, eval_time: 2m, exp_alerts: []}
      - {alertname: LeaseholdPartitionsUnowned, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdPartitionsUnowned
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, group: mail}
            exp_annotations:
              summary: "Partitions of mail have no owner: 4"
              remedy: "Run leasehold partitions with the group's name. If every worker is at its cap, start more workers or raise maxPerWorker. Otherwise check the workers' logs for failing tasks and rejected acquires."
      - {alertname: LeaseholdPartitionsUnowned, eval_time: 10m, exp_alerts: []}

  - name: one worker fails with gaps and then backs off, and another fails briefly
    interval: 1m
    input_series:
      - series: 'leasehold_partitions_failing{group="mail", instance="a"}'
        values: 0 4 0 4 0 4 0x15
      - series: 'leasehold_partitions_backing_off{group="mail", instance="a"}'
        values: 0x5 1x8 0x6
      - series: 'leasehold_partitions_failing{group="mail", instance="b"}'
        values: 0 1 1 0x18
    alert_rule_test:
      - {alertname: LeaseholdPartitionsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: LeaseholdPartitionsFailing
        eval_time: 6m
        exp_alerts: &PartitionsFailingFires
          - exp_labels: {severity: warning, group: mail, instance: a}
            exp_annotations:
              summary: "Tasks of mail keep failing on a"
              remedy: "Its log has the partitions and the exceptions. If only this instance fails, repair or replace it. If all do, check the partition's data and the services that the task uses."
      - alertname: LeaseholdPartitionsFailing
        eval_time: 14m
        exp_alerts: *PartitionsFailingFires
      - {alertname: LeaseholdPartitionsFailing, eval_time: 18m, exp_alerts: []}

  - name: one task stops late, and another stays stuck
    interval: 1m
    input_series:
      - series: 'leasehold_partitions_stuck{group="mail", instance="a"}'
        values: 0 1 0 2x3 0
    alert_rule_test:
      - {alertname: LeaseholdPartitionsStuck, eval_time: 1m, exp_alerts: []}
      - {alertname: LeaseholdPartitionsStuck, eval_time: 3m, exp_alerts: []}
      - alertname: LeaseholdPartitionsStuck
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, group: mail, instance: a}
            exp_annotations:
              summary: "Cancelled tasks of mail do not stop on a: 2"
              remedy: "A partition is never taken by force. The instance's log and health name the partitions: take a thread dump. End an idle wait in onCancel. Give a call that writes or takes work a timeout instead, because an abandoned call can still take effect. A restart frees the lease, but also abandons the call."
      - {alertname: LeaseholdPartitionsStuck, eval_time: 7m, exp_alerts: []}

  - name: a group is redeployed, then its workers exit or stop, and one returns
    interval: 1m
    input_series:
      - series: 'leasehold_partitions_workers{group="mail", instance="a"}'
        values: 1x4 stale
      - series: 'leasehold_partitions_workers{group="mail", instance="b"}'
        values: _x8 2x6 stale
      - series: 'leasehold_partitions_workers{group="mail", instance="c"}'
        values: _x8 2x6 1x4 0x100 1x5
      - series: 'leasehold_partitions_workers{group="other", instance="a"}'
        values: 1x130
      - series: 'leasehold_partitions_workers{group="unused", instance="a"}'
        values: 0x130
    alert_rule_test:
      - {alertname: LeaseholdPartitionWorkersGone, eval_time: 7m, exp_alerts: []}
      - {alertname: LeaseholdPartitionWorkersGone, eval_time: 11m, exp_alerts: []}
      - {alertname: LeaseholdPartitionWorkersGone, eval_time: 24m, exp_alerts: []}
      - alertname: LeaseholdPartitionWorkersGone
        eval_time: 25m
        exp_alerts: &PartitionWorkersGoneFires
          - exp_labels: {severity: critical, group: mail}
            exp_annotations:
              summary: "No worker of mail is running, or none can be scraped"
              remedy: &PartitionWorkersGone "Start the workers, or fix the scrape. If the group was retired or renamed, silence this alert for its name for seven days."
      - alertname: LeaseholdPartitionWorkersGone
        eval_time: 2h
        exp_alerts: *PartitionWorkersGoneFires
      - {alertname: LeaseholdPartitionWorkersGone, eval_time: 122m, exp_alerts: []}

  - name: all workers exit in one of two clusters with the same group
    interval: 1m
    input_series:
      - series: 'leasehold_partitions_workers{cluster="shop", group="mail", instance="a"}'
        values: 1x4 stale
      - series: 'leasehold_partitions_workers{cluster="other", group="mail", instance="b"}'
        values: 1x60
    alert_rule_test:
      - alertname: LeaseholdPartitionWorkersGone
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, group: mail, cluster: shop}
            exp_annotations:
              summary: "No worker of mail is running, or none can be scraped"
              remedy: *PartitionWorkersGone

  - name: identities approach the limits, beside a single member that has room
    interval: 1m
    input_series:
      - series: 'leasehold_clients_limit{cluster="shop", node="n1", resource="sessions"}'
        values: 40000x20
      - series: 'leasehold_clients_usage{cluster="shop", node="n1", resource="sessions"}'
        values: 31999x9 32000x10
      - series: 'leasehold_identity_usage{cluster="shop", node="n1", resource="sessions", identity="jobs"}'
        values: 31920x20
      - series: 'leasehold_identity_usage{cluster="shop", node="n1", resource="sessions", identity="web"}'
        values: 79x9 80x10
      - series: 'leasehold_identity_quota{cluster="shop", node="n1", resource="sessions", identity="web"}'
        values: 100x20
      - series: 'leasehold_clients_limit{cluster="shop", node="n1", resource="connections"}'
        values: 2000x20
      - series: 'leasehold_clients_usage{cluster="shop", node="n1", resource="connections"}'
        values: 1400x20
      - series: 'leasehold_identity_usage{cluster="shop", node="n1", resource="connections", identity="jobs"}'
        values: 1400x20
      - series: 'leasehold_clients_limit{cluster="shop", node="n2", resource="connections"}'
        values: 2000x20
      - series: 'leasehold_clients_usage{cluster="shop", node="n2", resource="connections"}'
        values: 1400x20
      - series: 'leasehold_identity_usage{cluster="shop", node="n2", resource="connections", identity="jobs"}'
        values: 1400x20
      - series: 'leasehold_clients_limit{cluster="shop", node="n3", resource="connections"}'
        values: 2000x20
      - series: 'leasehold_clients_usage{cluster="shop", node="n3", resource="connections"}'
        values: 1200x9 1201x10
      - series: 'leasehold_identity_usage{cluster="shop", node="n3", resource="connections", identity="jobs"}'
        values: 1200x9 1201x10
      - series: 'leasehold_clients_limit{cluster="single", node="n1", resource="connections"}'
        values: 2000x20
      - series: 'leasehold_clients_usage{cluster="single", node="n1", resource="connections"}'
        values: 5x20
      - series: 'leasehold_identity_usage{cluster="single", node="n1", resource="connections", identity="jobs"}'
        values: 5x20
    alert_rule_test:
      - {alertname: LeaseholdClientLimitNear, eval_time: 9m, exp_alerts: []}
      - alertname: LeaseholdClientLimitNear
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, resource: sessions, identity: jobs}
            exp_annotations:
              summary: "Clients of shop are near their limit of sessions; jobs uses the most"
              remedy: "Run leasehold clients. If the identity leaks, fix it, revoke its leases and cap it with client-quotas. If the connections are needed, raise client-max-connections."
      - {alertname: LeaseholdIdentityQuotaNear, eval_time: 9m, exp_alerts: []}
      - alertname: LeaseholdIdentityQuotaNear
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, resource: sessions, identity: web}
            exp_annotations:
              summary: "web is near its quota of sessions in shop"
              remedy: "Check the application for a leak, or raise its entry in client-quotas. At the quota, it keeps its leases but cannot add to its usage."
      - {alertname: LeaseholdClientsWouldNotFit, eval_time: 9m, exp_alerts: []}
      - alertname: LeaseholdClientsWouldNotFit
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, identity: jobs}
            exp_annotations:
              summary: "The clients of shop would not fit after one member fails; jobs has the most connections"
              remedy: "Clients without a connection lose their leases. Raise client-max-connections, add members, or close unused clients; leasehold clients shows their identities."

  - name: checkpoints accumulate and are deleted, beside a cluster that has room
    interval: 1m
    input_series:
      - series: 'leasehold_checkpoints{cluster="shop", node="n1"}'
        values: 719999x9 720000x9 5000x5
      - series: 'leasehold_checkpoints{cluster="shop", node="n2"}'
        values: 719999x9 720000x9 5000x5
      - series: 'leasehold_checkpoints{cluster="mail", node="n1"}'
        values: 500000x25
      - series: 'leasehold_checkpoints{cluster="mail", node="n2"}'
        values: 500000x25
    alert_rule_test:
      - {alertname: LeaseholdCheckpointLimitNear, eval_time: 9m, exp_alerts: []}
      - alertname: LeaseholdCheckpointLimitNear
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop}
            exp_annotations:
              summary: "shop is near its limit of checkpoints"
              remedy: "Delete unused ones (checkpoints.md, Delete checkpoints), and remove retired jobs with leasehold jobs. At the limit, a save under a new name fails, including that of a new job's record."
      - {alertname: LeaseholdCheckpointLimitNear, eval_time: 21m, exp_alerts: []}

  - name: a singleton is handed over slowly, and later runs nowhere for minutes
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_running{singleton="poller", instance="a"}'
        values: 1 1 0x14
      - series: 'leasehold_singleton_waiting{singleton="poller", instance="a"}'
        values: 0 0 0 1x13
      - series: 'leasehold_singleton_running{singleton="poller", instance="b"}'
        values: 0x3 1x3 0x4 1x3
      - series: 'leasehold_singleton_waiting{singleton="poller", instance="b"}'
        values: 1x3 0x3 1x4 0x3
      - series: 'leasehold_singleton_starts_total{singleton="poller", instance="b"}'
        values: 0x3 1x8 2x3
    alert_rule_test:
      - {alertname: LeaseholdSingletonUnowned, eval_time: 3m, exp_alerts: []}
      - {alertname: LeaseholdSingletonUnowned, eval_time: 4m, exp_alerts: []}
      - {alertname: LeaseholdSingletonUnowned, eval_time: 7m, exp_alerts: []}
      - {alertname: LeaseholdSingletonUnowned, eval_time: 9m, exp_alerts: []}
      - alertname: LeaseholdSingletonUnowned
        eval_time: 10m
        exp_alerts: &SingletonUnownedFires
          - exp_labels: {severity: critical, singleton: poller}
            exp_annotations:
              summary: "Singleton poller runs on no scraped instance"
              remedy: &SingletonUnowned "Run leasehold leases to find the lease's holder. If there is one, its task is stuck or its instance is not scraped. Otherwise check the instances' logs and health for failed or rejected acquires."
      - {alertname: LeaseholdSingletonUnowned, eval_time: 13m, exp_alerts: []}

  - name: a singleton's task returns between all scrapes, and then is not started any more
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_running{singleton="poller", instance="a"}'
        values: 0x20
      - series: 'leasehold_singleton_waiting{singleton="poller", instance="a"}'
        values: 1x20
      - series: 'leasehold_singleton_starts_total{singleton="poller", instance="a"}'
        values: 0+6x10 60x9
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="a"}'
        values: 0x20
      - series: 'leasehold_singleton_failing{singleton="poller", instance="a"}'
        values: 0x20
    alert_rule_test:
      - {alertname: LeaseholdSingletonUnowned, eval_time: 10m, exp_alerts: []}
      - {alertname: LeaseholdSingletonFailing, eval_time: 10m, exp_alerts: []}
      - alertname: LeaseholdSingletonUnowned
        eval_time: 15m
        exp_alerts: *SingletonUnownedFires

  - name: a singleton rests for a long retry interval, and then is closed on purpose
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_started{singleton="poller", instance="a"}'
        values: 1x19 0x20
      - series: 'leasehold_singleton_running{singleton="poller", instance="a"}'
        values: 0x40
      - series: 'leasehold_singleton_waiting{singleton="poller", instance="a"}'
        values: 0x40
      - series: 'leasehold_singleton_starts_total{singleton="poller", instance="a"}'
        values: 1x40
    alert_rule_test:
      - {alertname: LeaseholdSingletonUnowned, eval_time: 19m, exp_alerts: []}
      - {alertname: LeaseholdSingletonUnowned, eval_time: 40m, exp_alerts: []}
      - {alertname: LeaseholdSingletonInstancesGone, eval_time: 40m, exp_alerts: []}

  - name: a singleton runs in only one of two clusters, whose instances then exit
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_waiting{cluster="shop", singleton="poller", instance="a"}'
        values: 1x20
      - series: 'leasehold_singleton_running{cluster="shop", singleton="poller", instance="a"}'
        values: 0x20
      - series: 'leasehold_singleton_started{cluster="shop", singleton="poller", instance="a"}'
        values: 1x20
      - series: 'leasehold_singleton_waiting{cluster="other", singleton="poller", instance="b"}'
        values: 1x4 stale
      - series: 'leasehold_singleton_running{cluster="other", singleton="poller", instance="c"}'
        values: 1x4 stale
      - series: 'leasehold_singleton_started{cluster="other", singleton="poller", instance="c"}'
        values: 1x4 stale
    alert_rule_test:
      - alertname: LeaseholdSingletonUnowned
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, singleton: poller, cluster: shop}
            exp_annotations:
              summary: "Singleton poller runs on no scraped instance"
              remedy: *SingletonUnowned
      - alertname: LeaseholdSingletonInstancesGone
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, singleton: poller, cluster: other}
            exp_annotations:
              summary: "No instance of singleton poller is running, or none can be scraped"
              remedy: &SingletonInstancesGone "Start the instances, or fix the scrape. If the singleton was retired or renamed, silence this alert for its name for seven days."

  - name: a singleton's task throws immediately on every instance, until it is fixed
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_running{singleton="poller", instance="a"}'
        values: 0x10 1x5
      - series: 'leasehold_singleton_failing{singleton="poller", instance="a"}'
        values: 0 1x10 0x4
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="a"}'
        values: 0+12x10 120x5
      - series: 'leasehold_singleton_running{singleton="poller", instance="b"}'
        values: 0x16
      - series: 'leasehold_singleton_failing{singleton="poller", instance="b"}'
        values: 0 1x10 0x4
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="b"}'
        values: 0+12x10 120x5
    alert_rule_test:
      - {alertname: LeaseholdSingletonFailing, eval_time: 5m, exp_alerts: []}
      - alertname: LeaseholdSingletonFailing
        eval_time: 6m
        exp_alerts: &SingletonFailingFires
          - exp_labels: {severity: warning, singleton: poller}
            exp_annotations:
              summary: "Singleton poller has failed runs or missed ticks"
              remedy: &SingletonFailing "For a job, leasehold jobs shows the tick that failed or was skipped or abandoned, and leasehold jobs run repeats it. Runs that succeed but outlast the period skip ticks too: shorten them, or lengthen the period. The instances' logs have any exceptions, and leasehold_singleton_failures_total shows where they occur. If only one instance fails, repair or replace it. If all do, check the services that the task uses."
      - {alertname: LeaseholdSingletonFailing, eval_time: 15m, exp_alerts: []}

  - name: a singleton's task fails once on each instance in turn
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="a"}'
        values: 0 1x5 2x3
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="b"}'
        values: 0x2 1x7
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="c"}'
        values: 0x4 1x5
      - series: 'leasehold_singleton_failing{singleton="poller", instance="a"}'
        values: 0x10
    alert_rule_test:
      - alertname: LeaseholdSingletonFailing
        eval_time: 8m
        exp_alerts: *SingletonFailingFires

  - name: a singleton's task keeps failing with a long retry interval
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="a"}'
        values: 3x10
      - series: 'leasehold_singleton_failing{singleton="poller", instance="a"}'
        values: 1x10
    alert_rule_test:
      - alertname: LeaseholdSingletonFailing
        eval_time: 5m
        exp_alerts: *SingletonFailingFires

  - name: a singleton's task fails for a minute, and then its instance restarts
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_failures_total{singleton="poller", instance="a"}'
        values: 0 12 14x2 0x5
      - series: 'leasehold_singleton_failing{singleton="poller", instance="a"}'
        values: 0 1 1 0x7
    alert_rule_test:
      - {alertname: LeaseholdSingletonFailing, eval_time: 5m, exp_alerts: []}
      - {alertname: LeaseholdSingletonFailing, eval_time: 6m, exp_alerts: []}
      - {alertname: LeaseholdSingletonFailing, eval_time: 7m, exp_alerts: []}
      - {alertname: LeaseholdSingletonFailing, eval_time: 10m, exp_alerts: []}

  - name: a singleton's task stops late, and later stays stuck
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_stuck{singleton="poller", instance="a"}'
        values: 0 1 0 1x3 0
    alert_rule_test:
      - {alertname: LeaseholdSingletonStuck, eval_time: 1m, exp_alerts: []}
      - {alertname: LeaseholdSingletonStuck, eval_time: 3m, exp_alerts: []}
      - alertname: LeaseholdSingletonStuck
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, singleton: poller, instance: a}
            exp_annotations:
              summary: "The cancelled task of singleton poller does not stop on a"
              remedy: "While this instance holds the lease, no other can run the task. Take a thread dump. End an idle wait in onCancel. Give a call that writes or takes work a timeout instead, because an abandoned call can still take effect. A restart frees the lease, but also abandons the call."
      - {alertname: LeaseholdSingletonStuck, eval_time: 7m, exp_alerts: []}

  - name: a singleton's instance is replaced, then exits, and returns
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_started{singleton="poller", instance="a"}'
        values: 1x4 stale
      - series: 'leasehold_singleton_started{singleton="poller", instance="b"}'
        values: _x8 1x6 stale _x105 1x5
    alert_rule_test:
      - {alertname: LeaseholdSingletonInstancesGone, eval_time: 7m, exp_alerts: []}
      - {alertname: LeaseholdSingletonInstancesGone, eval_time: 11m, exp_alerts: []}
      - {alertname: LeaseholdSingletonInstancesGone, eval_time: 19m, exp_alerts: []}
      - alertname: LeaseholdSingletonInstancesGone
        eval_time: 20m
        exp_alerts: &SingletonInstancesGoneFires
          - exp_labels: {severity: critical, singleton: poller}
            exp_annotations:
              summary: "No instance of singleton poller is running, or none can be scraped"
              remedy: *SingletonInstancesGone
      - alertname: LeaseholdSingletonInstancesGone
        eval_time: 120m
        exp_alerts: *SingletonInstancesGoneFires
      - {alertname: LeaseholdSingletonInstancesGone, eval_time: 122m, exp_alerts: []}

  # Only a job's holder reports failing, missed_ticks and overdue. Other instances report 0.
  - name: one monthly tick fails, all instances restart, and an operator repeats the tick
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_failing{singleton="billing", instance="a"}'
        values: 0 1x9 stale
      - series: 'leasehold_singleton_missed_ticks{singleton="billing", instance="a"}'
        values: 0 1x9 stale
      - series: 'leasehold_singleton_failing{singleton="billing", instance="b"}'
        values: _x20 1x9 0x5
      - series: 'leasehold_singleton_missed_ticks{singleton="billing", instance="b"}'
        values: _x20 1x9 0x5
    alert_rule_test:
      - alertname: LeaseholdSingletonFailing
        eval_time: 6m
        exp_alerts: &BillingFails
          - exp_labels: {severity: warning, singleton: billing}
            exp_annotations:
              summary: "Singleton billing has failed runs or missed ticks"
              remedy: *SingletonFailing
      - {alertname: LeaseholdSingletonFailing, eval_time: 25m, exp_alerts: *BillingFails}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 29m, exp_alerts: []}
      - {alertname: LeaseholdSingletonFailing, eval_time: 32m, exp_alerts: []}

  - name: a tick is abandoned, and the next succeeds, so that the job is failing for ten minutes
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_failing{singleton="billing", instance="a"}'
        values: 0 1x2 0x11
      - series: 'leasehold_singleton_failing{singleton="billing", instance="b"}'
        values: 0x4 1x5 0x4
      - series: 'leasehold_singleton_failures_total{singleton="billing", instance="a"}'
        values: 0x15
    alert_rule_test:
      - {alertname: LeaseholdSingletonFailing, eval_time: 6m, exp_alerts: *BillingFails}
      - {alertname: LeaseholdSingletonFailing, eval_time: 13m, exp_alerts: []}

  - name: one monthly tick does not start, or waits for a run that hangs
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_overdue_seconds{singleton="billing", instance="a"}'
        values: 0+60x20 0x5
      - series: 'leasehold_singleton_overdue_seconds{singleton="billing", instance="b"}'
        values: 0x26
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 15m, exp_alerts: []}
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 16m
        exp_alerts: &BillingMisses
          - exp_labels: {severity: critical, singleton: billing}
            exp_annotations:
              summary: "Job billing has missed two ticks in a row, or a tick is overdue"
              remedy: &JobNotSucceeding "Run leasehold jobs for the holder, the outcome and the error. If an old tick is still running, it hangs: take a thread dump, restart its instance and give the job a timeout. If a tick can never succeed, run leasehold jobs skip."
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 23m, exp_alerts: []}

  - name: each tick fails and moves the job, one scrape finds no holder, and then a tick succeeds
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_missed_ticks{singleton="billing", instance="a"}'
        values: 0 1 0 3 0 0 0 7 0 0x5
      - series: 'leasehold_singleton_missed_ticks{singleton="billing", instance="b"}'
        values: 0 0 2 0 0 5 6 0 8 0x5
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 6m, exp_alerts: []}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 7m, exp_alerts: *BillingMisses}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 11m, exp_alerts: []}

  - name: an hourly run takes 70 minutes, and later a failover skips ticks before the next success
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_overdue_seconds{singleton="billing", instance="a"}'
        values: 0+60x10 660 0x15
      - series: 'leasehold_singleton_missed_ticks{singleton="billing", instance="a"}'
        values: 0x19 3 0x6
    alert_rule_test:
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 12m, exp_alerts: []}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 21m, exp_alerts: []}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 26m, exp_alerts: []}

  - name: a job waits out a retry's delay on its holder, beside an instance that waits for the lease
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_running{singleton="billing", instance="a"}'
        values: 1x30
      - series: 'leasehold_singleton_starts_total{singleton="billing", instance="a"}'
        values: 1x30
      - series: 'leasehold_singleton_overdue_seconds{singleton="billing", instance="a"}'
        values: 0x30
      - series: 'leasehold_singleton_waiting{singleton="billing", instance="b"}'
        values: 1x30
    alert_rule_test:
      - {alertname: LeaseholdSingletonUnowned, eval_time: 30m, exp_alerts: []}
      - {alertname: LeaseholdJobNotSucceeding, eval_time: 30m, exp_alerts: []}

  - name: one of the jobs that started at run time and share a series misses its ticks
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_missed_ticks{cluster="shop", singleton="(others)", instance="a"}'
        values: 2x10
      - series: 'leasehold_singleton_missed_ticks{cluster="other", singleton="(others)", instance="b"}'
        values: 1x10
    alert_rule_test:
      - alertname: LeaseholdJobNotSucceeding
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, singleton: (others), cluster: shop}
            exp_annotations:
              summary: "Job (others) has missed two ticks in a row, or a tick is overdue"
              remedy: *JobNotSucceeding

  - name: a job and a key are paused for a little over a day
    interval: 1m
    input_series:
      - series: 'leasehold_singleton_paused_since_seconds{singleton="billing", instance="a"}'
        values: 60x1459 0x10
      - series: 'leasehold_singleton_paused_since_seconds{singleton="billing", instance="b"}'
        values: 0x1470
      - series: 'leasehold_group_paused_since_seconds{group="report", instance="a"}'
        values: 60x1459 0x10
    alert_rule_test:
      - {alertname: LeaseholdJobPaused, eval_time: 1440m, exp_alerts: []}
      - alertname: LeaseholdJobPaused
        eval_time: 1442m
        exp_alerts:
          - exp_labels: {severity: warning, singleton: billing}
            exp_annotations:
              summary: "A job of billing has been paused for over a day"
              remedy: &JobPaused "Run leasehold jobs to see who paused it, and leasehold jobs resume when the reason has ended. A job with atLeastOnce() then abandons the ticks that are over seven days old."
          - exp_labels: {severity: warning, group: report}
            exp_annotations:
              summary: "A job of report has been paused for over a day"
              remedy: *JobPaused
      - {alertname: LeaseholdJobPaused, eval_time: 1463m, exp_alerts: []}

  - name: one key always fails and moves, a second fails later, and a third only briefly
    interval: 1m
    input_series:
      - series: 'leasehold_group_key_failing{group="report", key="acme", instance="a"}'
        values: 1x3 stale
      - series: 'leasehold_group_key_failing{group="report", key="acme", instance="b"}'
        values: _x4 1x20
      - series: 'leasehold_group_key_failing{group="report", key="zeta", instance="a"}'
        values: _x10 1x14
      - series: 'leasehold_group_key_failing{group="report", key="blip", instance="a"}'
        values: 1 1 stale
    alert_rule_test:
      - {alertname: LeaseholdGroupKeyFailing, eval_time: 4m, exp_alerts: []}
      - alertname: LeaseholdGroupKeyFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, group: report, key: acme}
            exp_annotations:
              summary: "Key acme of job group report is invalid, or has failed runs or missed ticks"
              remedy: &KeyFailing "Run leasehold jobs with the prefix GROUP/KEY for the outcome, and search the instances' logs for the key. Correct an invalid key in the source. If an old tick is still running, take a thread dump, restart its instance and give the group a timeout."
      - alertname: LeaseholdGroupKeyFailing
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, group: report, key: acme}
            exp_annotations:
              summary: "Key acme of job group report is invalid, or has failed runs or missed ticks"
              remedy: *KeyFailing
          - exp_labels: {severity: warning, group: report, key: zeta}
            exp_annotations:
              summary: "Key zeta of job group report is invalid, or has failed runs or missed ticks"
              remedy: *KeyFailing

  - name: a source fails briefly, and then lastingly
    interval: 1m
    input_series:
      - series: 'leasehold_group_source_failing{group="report", instance="a"}'
        values: 1 1 0x5 1x10
    alert_rule_test:
      - {alertname: LeaseholdGroupSourceFailing, eval_time: 6m, exp_alerts: []}
      - alertname: LeaseholdGroupSourceFailing
        eval_time: 14m
        exp_alerts:
          - exp_labels: {severity: warning, group: report, instance: a}
            exp_annotations:
              summary: "Job group report cannot read its source on a"
              remedy: "The instance's log has the cause. Its known keys go on, but it misses new, changed and removed keys, and joins only after its first read."

  - name: keys move, later some have no instance, and then all instances are gone
    interval: 1m
    input_series:
      - series: 'leasehold_group_keys{group="report", instance="a"}'
        values: 500x20 stale
      - series: 'leasehold_group_started{group="report", instance="a"}'
        values: 1x20 stale
      - series: 'leasehold_group_jobs{group="report", instance="a"}'
        values: 500 300 250x18 stale
      - series: 'leasehold_group_jobs{group="report", instance="b"}'
        values: 0 0 250x7 240x10 stale
    alert_rule_test:
      - {alertname: LeaseholdGroupKeysUnowned, eval_time: 7m, exp_alerts: []}
      - alertname: LeaseholdGroupKeysUnowned
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: critical, group: report}
            exp_annotations:
              summary: "Keys of job group report are on no scraped instance: 10"
              remedy: "Run leasehold partitions with the name GROUP.group. Check the instances' logs for rejected acquires, failing partitions and different counts of partitions, and check that all instances are scraped."
      - {alertname: LeaseholdGroupInstancesGone, eval_time: 24m, exp_alerts: []}
      - alertname: LeaseholdGroupInstancesGone
        eval_time: 27m
        exp_alerts:
          - exp_labels: {severity: critical, group: report}
            exp_annotations:
              summary: "No instance of job group report is running, or none can be scraped"
              remedy: "Start the instances, or fix the scrape. If the group was retired or renamed, silence this alert for its name for seven days."
