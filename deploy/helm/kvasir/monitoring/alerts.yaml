# Prometheus alert rules for Kvasir. The name of the scrape job must contain "kvasir". The Helm chart replaces that selector with
# one for its release.
groups:
  - name: kvasir-cluster
    rules:
      - alert: KvasirClusterUnavailable
        expr: max by (job, namespace) (kvasir_cluster_health{job=~".*kvasir.*"}) == 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Some data cannot be read or written."
          runbook_url: docs/MONITORING.md#kvasirclusterunavailable
      - alert: KvasirClusterDegraded
        expr: max by (job, namespace) (kvasir_cluster_health{job=~".*kvasir.*"}) >= 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The cluster is degraded. Another failure can cause an outage."
          runbook_url: docs/MONITORING.md#kvasirclusterdegraded
      - alert: KvasirNoControlPlaneLeader
        expr: absent(kvasir_control_leading{job=~".*kvasir.*"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No control plane is the leader, or none is scraped."
          runbook_url: docs/MONITORING.md#kvasirnocontrolplaneleader
      - alert: KvasirServerDown
        expr: up{job=~".*kvasir.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not respond."
          runbook_url: docs/MONITORING.md#kvasirserverdown
      - alert: KvasirServerRestarting
        expr: resets(process_uptime_seconds{job=~".*kvasir.*"}[30m]) > 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} restarts repeatedly."
          runbook_url: docs/MONITORING.md#kvasirserverrestarting
      - alert: KvasirRouterDown
        expr: max by (job, namespace) (kvasir_cluster_warnings{job=~".*kvasir.*", code="router-down"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A router has crashed, or is cut off from the control planes."
          runbook_url: docs/MONITORING.md#kvasirrouterdown
      - alert: KvasirServersDiffer
        expr: max by (job, namespace, code) (kvasir_cluster_warnings{job=~".*kvasir.*", code=~"users-differ|settings-differ|config-pending"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Servers are configured differently: {{ $labels.code }}."
          runbook_url: docs/MONITORING.md#kvasirserversdiffer
      - alert: KvasirRouterMapStale
        expr: kvasir_map_watching{job=~".*kvasir.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} receives no partition map."
          runbook_url: docs/MONITORING.md#kvasirroutermapstale
  - name: kvasir-requests
    rules:
      - alert: KvasirRequestsFailing
        expr: sum by (job, namespace) (rate(kvasir_requests_seconds_count{job=~".*kvasir.*", outcome=~"INTERNAL|UNAVAILABLE|OUTCOME_UNKNOWN|DEADLINE_EXCEEDED|InternalServerError|ServiceUnavailable"}[5m])) / sum by (job, namespace) (rate(kvasir_requests_seconds_count{job=~".*kvasir.*"}[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests fail with a server error."
          runbook_url: docs/MONITORING.md#kvasirrequestsfailing
      - alert: KvasirRequestsSlow
        expr: histogram_quantile(0.99, sum by (job, namespace, le) (rate(kvasir_table_requests_seconds_bucket{job=~".*kvasir.*"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 latency is {{ $value | humanizeDuration }}."
          runbook_url: docs/MONITORING.md#kvasirrequestsslow
      - alert: KvasirTableThrottled
        expr: sum by (job, namespace, table) (rate(kvasir_table_requests_throttled_total{job=~".*kvasir.*"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Requests to {{ $labels.table }} are throttled."
          runbook_url: docs/MONITORING.md#kvasirtablethrottled
      - alert: KvasirIndexLagging
        expr: kvasir_index_lag_seconds{job=~".*kvasir.*"} > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A global secondary index is {{ $value | humanizeDuration }} behind."
          runbook_url: docs/MONITORING.md#kvasirindexlagging
  - name: kvasir-storage
    rules:
      - alert: KvasirDiskAlmostFull
        expr: kvasir_disk_free_bytes{job=~".*kvasir.*"} / kvasir_disk_total_bytes{job=~".*kvasir.*"} < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance_name }} has {{ $value | humanizePercentage }} of its disk free."
          runbook_url: docs/MONITORING.md#kvasirdiskalmostfull
      - alert: KvasirReplicaQuarantined
        expr: kvasir_node_replicas_quarantined{job=~".*kvasir.*"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} has corrupt replicas."
          runbook_url: docs/MONITORING.md#kvasirreplicaquarantined
      - alert: KvasirReplicaLimitNear
        expr: kvasir_node_replicas_room{job=~".*kvasir.*"} < 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} has memory for only {{ $value }} more replicas."
          runbook_url: docs/MONITORING.md#kvasirreplicalimitnear
      - alert: KvasirReplicaIsolated
        expr: kvasir_raft_leader_contact_age_seconds{job=~".*kvasir.*"} > 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.instance_name }} has no contact with its Raft group."
          runbook_url: docs/MONITORING.md#kvasirreplicaisolated
      - alert: KvasirSnapshotsFailing
        expr: increase(kvasir_raft_install_failed_total{job=~".*kvasir.*"}[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} fails to install snapshots."
          runbook_url: docs/MONITORING.md#kvasirsnapshotsfailing
      - alert: KvasirWritesStalled
        expr: rate(kvasir_rocksdb_stall_seconds_total{job=~".*kvasir.*"}[5m]) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Compaction delays the writes of {{ $labels.instance_name }}."
          runbook_url: docs/MONITORING.md#kvasirwritesstalled
  - name: kvasir-copies
    rules:
      - alert: KvasirRecoveryLagging
        expr: max by (job, namespace, table) (kvasir_backup_age_seconds{job=~".*kvasir.*"}) > 600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The latest restorable time of {{ $labels.table }} is {{ $value | humanizeDuration }} ago."
          runbook_url: docs/MONITORING.md#kvasirrecoverylagging
      - alert: KvasirBackupMissed
        expr: max by (job, namespace) (kvasir_backup_restorable_age_seconds{job=~".*kvasir.*"}) and max by (job, namespace) (kvasir_backup_missed_tables{job=~".*kvasir.*"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup is overdue. The newest restorable state is up to {{ $value | humanizeDuration }} old."
          runbook_url: docs/MONITORING.md#kvasirbackupmissed
      - alert: KvasirBackupDamaged
        expr: max by (job, namespace) (kvasir_backup_damaged_tables{job=~".*kvasir.*"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The archived objects of {{ $value }} tables have failed verification."
          runbook_url: docs/MONITORING.md#kvasirbackupdamaged
      - alert: KvasirRegionLagging
        expr: max by (job, namespace, table, region) (kvasir_region_lag_seconds{job=~".*kvasir.*"}) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.table }} is {{ $value | humanizeDuration }} behind {{ $labels.region }}."
          runbook_url: docs/MONITORING.md#kvasirregionlagging
  - name: kvasir-security
    rules:
      - alert: KvasirCertificateExpiresSoon
        expr: kvasir_tls_certificate_remaining_days{job=~".*kvasir.*"} < 14
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance_name }} expires within 14 days."
          runbook_url: docs/MONITORING.md#kvasircertificateexpiressoon
      - alert: KvasirCertificateNotReloaded
        expr: increase(kvasir_tls_reload_failures_total{job=~".*kvasir.*"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A TLS file of {{ $labels.instance_name }} is invalid."
          runbook_url: docs/MONITORING.md#kvasircertificatenotreloaded
      - alert: KvasirUsersNotReloaded
        expr: kvasir_users_file_valid{job=~".*kvasir.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The users file of {{ $labels.instance_name }} is invalid."
          runbook_url: docs/MONITORING.md#kvasirusersnotreloaded
      - alert: KvasirAuditRecordsLost
        expr: increase(kvasir_audit_lost_total{job=~".*kvasir.*"}[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance_name }} drops audit records."
          runbook_url: docs/MONITORING.md#kvasirauditrecordslost
