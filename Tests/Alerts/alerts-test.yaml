# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`: the cluster `good` never has an alert, and `bad` gets each one in time.
rule_files: [../../examples/monitoring/alerts.yaml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      - {series: 'kubewright_status_timestamp_seconds{cluster="good"}', values: 0+300x2100}
      - {series: 'kubewright_host_healthy{cluster="good",host="a"}', values: 1 0x12 1x2100}
      - {series: 'kubewright_host_reboot_required{cluster="good",host="a"}', values: 1x1000 0x1100}
      - series: kubewright_certificate_remaining_seconds{cluster="good",certificate="admin",kind="leaf"}
        values: 10454400x2100
      - series: kubewright_certificate_due{cluster="good",certificate="admin",kind="leaf"}
        values: 1x280 0x1820
      - series: kubewright_certificate_overdue{cluster="good",certificate="admin",kind="leaf"}
        values: 0x2100
      - {series: 'kubewright_etcd_snapshot_interval_seconds{cluster="good"}', values: 21600x2100}
      - series: kubewright_etcd_snapshot_timestamp_seconds{cluster="good",host="a"}
        values: -21600+300x2100
      - {series: 'kubewright_plan_success{cluster="good"}', values: 0x12 1x2100}
      - {series: 'kubewright_drift_changes{cluster="good"}', values: 2x100 0x2000}
      - series: kubewright_release_end_of_life_timestamp_seconds{cluster="good",version="v1.36.3"}
        values: 999999x2100
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[8d])', eval_time: 7d6h, exp_samples: []}

  - interval: 5m
    input_series:
      - {series: 'kubewright_status_timestamp_seconds{cluster="bad"}', values: 0+300x288 86400x1812}
      - {series: 'kubewright_host_healthy{cluster="bad",host="a"}', values: 0x2100}
      - {series: 'kubewright_host_reboot_required{cluster="bad",host="a"}', values: 1x2100}
      - series: kubewright_certificate_remaining_seconds{cluster="bad",certificate="admin",kind="leaf"}
        values: 1728000x2100
      - series: kubewright_certificate_due{cluster="bad",certificate="admin",kind="leaf"}
        values: 1x2100
      - series: kubewright_certificate_overdue{cluster="bad",certificate="admin",kind="leaf"}
        values: 1x2100
      - {series: 'kubewright_etcd_snapshot_interval_seconds{cluster="bad"}', values: 21600x2100}
      - {series: 'kubewright_etcd_snapshot_timestamp_seconds{cluster="bad",host="a"}', values: 0x2100}
      - series: kubewright_etcd_snapshot_timestamp_seconds{cluster="bad",host="b"}
        values: 0+300x2100
      - {series: 'kubewright_plan_success{cluster="bad"}', values: 0x2100}
      - {series: 'kubewright_drift_changes{cluster="bad"}', values: 2x2100}
      - series: kubewright_release_end_of_life_timestamp_seconds{cluster="bad",version="v1.20.2"}
        values: 3600x2100
    promql_expr_test:
      - expr: count by (alertname, host) (ALERTS{alertstate="firing"})
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="KubewrightCertificatesOverdue"}', value: 1}
          - {labels: '{alertname="KubewrightEndOfLife"}', value: 1}
          - {labels: '{alertname="KubewrightHostUnhealthy",host="a"}', value: 1}
          - {labels: '{alertname="KubewrightPlanFails"}', value: 1}
      - expr: |
          count by (alertname, host) (ALERTS{alertstate="firing"})
            unless count by (alertname, host) (ALERTS{alertstate="firing"} offset 7d)
        eval_time: 7d4h
        exp_samples:
          - {labels: '{alertname="KubewrightCertificatesDue"}', value: 1}
          - {labels: '{alertname="KubewrightDrift"}', value: 1}
          - {labels: '{alertname="KubewrightRebootPending",host="a"}', value: 1}
          - {labels: '{alertname="KubewrightSnapshotOld",host="a"}', value: 1}
          - {labels: '{alertname="KubewrightStatusStale"}', value: 1}
    alert_rule_test:
      - eval_time: 5m
        alertname: KubewrightCertificatesOverdue
        exp_alerts:
          - exp_labels: {severity: critical, cluster: bad, kind: leaf}
            exp_annotations:
              summary: A certificate of bad (leaf) has 20 days left.
              description: "`kubewright status` says how to renew it."

  - interval: 5m
    input_series: []
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="KubewrightStatusMissing"}', value: 1}

  - interval: 5m
    input_series:
      - {series: 'kubewright_broken{cluster="bad"}', values: 1x24}
      - {series: 'kubewright_broken{cluster="good"}', values: 0x24}
    promql_expr_test:
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="KubewrightBroken",cluster="bad"}', value: 1}
