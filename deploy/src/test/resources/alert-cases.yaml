# Cases for `promtool test rules`: waiting times, and the series of control planes that do not lead.
rule_files: [../../../helm/kvasir/monitoring/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: a restart fires nothing, and a lasting failure does
    interval: 30s
    input_series:
      - {series: 'kvasir_cluster_health{job="kvasir", instance="a"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'kvasir_cluster_health{job="kvasir", instance="b"}', values: 0 1 1 0 1 1 1 2 2}
      - {series: 'kvasir_control_leading{job="kvasir", instance="b"}', values: 1+0x8}
      - {series: 'up{job="other"}', values: 0+0x8}
    promql_expr_test:
      - {eval_time: 1m, expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: []}
      - eval_time: 3m
        expr: *firing
        exp_samples: [{labels: '{alertname="KvasirClusterDegraded"}', value: 1}]
      - eval_time: 4m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvasirClusterDegraded"}', value: 1}
          - {labels: '{alertname="KvasirClusterUnavailable"}', value: 1}
  - name: only server errors count, and a missing leader is noticed
    interval: 1m
    input_series:
      - {series: 'kvasir_requests_seconds_count{job="kvasir-a", outcome="CONDITION_FAILED"}', values: 0+60x10}
      - {series: 'kvasir_requests_seconds_count{job="kvasir-b", outcome="ServiceUnavailable"}', values: 0+60x10}
      - {series: 'kvasir_control_leading{job="kvasir-a"}', values: 0+0x10}
    promql_expr_test:
      - eval_time: 10m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvasirRequestsFailing"}', value: 1}
          - {labels: '{alertname="KvasirNoControlPlaneLeader"}', value: 1}
  - name: warnings outlast a change of the leader, and a rolling change fires nothing
    interval: 1m
    input_series:
      - {series: 'kvasir_cluster_warnings{job="kvasir", instance="a", code="users-differ"}', values: 1+0x9 0+0x9}
      - {series: 'kvasir_cluster_warnings{job="kvasir", instance="b", code="users-differ"}', values: 0+0x9 1+0x9}
      - {series: 'kvasir_cluster_warnings{job="kvasir", instance="b", code="settings-differ"}', values: 0+0x9 1+0x9}
      - {series: 'kvasir_cluster_warnings{job="kvasir", instance="b", code="router-down"}', values: 0+0x9 1+0x9}
      - {series: 'kvasir_control_leading{job="kvasir"}', values: 1+0x19}
    promql_expr_test:
      - eval_time: 16m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvasirRouterDown"}', value: 1}
          - {labels: '{alertname="KvasirServersDiffer"}', value: 1}
  - name: an old backup fires nothing unless one is overdue
    interval: 1m
    input_series:
      - {series: 'kvasir_backup_restorable_age_seconds{job="kvasir-a"}', values: 900000+60x20}
      - {series: 'kvasir_backup_missed_tables{job="kvasir-a"}', values: 0+0x20}
      - {series: 'kvasir_backup_restorable_age_seconds{job="kvasir-b"}', values: 900000+60x20}
      - {series: 'kvasir_backup_missed_tables{job="kvasir-b"}', values: 1+0x20}
      - {series: 'kvasir_backup_damaged_tables{job="kvasir-b"}', values: 1+0x20}
      - {series: 'kvasir_control_leading{job="kvasir"}', values: 1+0x20}
    promql_expr_test:
      - eval_time: 16m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="KvasirBackupMissed"}', value: 1}
          - {labels: '{alertname="KvasirBackupDamaged"}', value: 1}
