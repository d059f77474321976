# SPDX-License-Identifier: Apache-2.0
# Alert rules for the metrics of `kubewright status -o prometheus`, collected at least once an hour.
groups:
  - name: kubewright
    rules:
      - alert: KubewrightStatusStale
        expr: time() - kubewright_status_timestamp_seconds > 3 * 3600
        labels: {severity: warning}
        annotations:
          summary: The metrics of {{ $labels.cluster }} are more than three hours old.
          description: Check the job that runs `kubewright status -o prometheus`.
      - alert: KubewrightStatusMissing
        expr: absent(kubewright_status_timestamp_seconds)
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: Prometheus has no metrics of Kubewright.
          description: Check the job that runs `kubewright status -o prometheus`, and its exporter.
      - alert: KubewrightHostUnhealthy
        # Two collections in a row, so that a reboot does not count.
        expr: kubewright_host_healthy == 0
        for: 75m
        labels: {severity: warning}
        annotations:
          summary: The host {{ $labels.host }} of {{ $labels.cluster }} does not work.
          description: Run `kubewright status`.
      - alert: KubewrightBroken
        expr: kubewright_broken == 1 unless on (cluster) kubewright_host_healthy == 0
        for: 75m
        labels: {severity: warning}
        annotations:
          summary: Something in {{ $labels.cluster }} is broken, although its hosts work.
          description: Run `kubewright status`.
      - alert: KubewrightRebootPending
        expr: kubewright_host_reboot_required == 1
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: The host {{ $labels.host }} of {{ $labels.cluster }} has needed a reboot for a week.
          description: "`kubewright status` says why."
      - alert: KubewrightCertificatesDue
        expr: max by (cluster, kind) (kubewright_certificate_due) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: Certificates of {{ $labels.cluster }} ({{ $labels.kind }}) are due for renewal.
          description: "`kubewright status` says how to renew them."
      - alert: KubewrightCertificatesOverdue
        expr: |
          min by (cluster, kind) (
            kubewright_certificate_remaining_seconds / 86400 and kubewright_certificate_overdue == 1
          )
        labels: {severity: critical}
        annotations:
          summary: A certificate of {{ $labels.cluster }} ({{ $labels.kind }}) has {{ $value }} days left.
          description: "`kubewright status` says how to renew it."
      - alert: KubewrightSnapshotOld
        # The age at the time of collection. A new member makes its first snapshot after an hour.
        expr: |
          (kubewright_status_timestamp_seconds - 2 * kubewright_etcd_snapshot_interval_seconds)
            > ignoring (host) group_right kubewright_etcd_snapshot_timestamp_seconds
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: The host {{ $labels.host }} of {{ $labels.cluster }} has no recent snapshot of etcd.
          description: Run `kubewright logs {{ $labels.host }} kubewright-etcd-snapshot`.
      - alert: KubewrightDrift
        expr: kubewright_drift_changes > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: The cluster {{ $labels.cluster }} has differed from its spec for a day.
          description: Run `kubewright plan`.
      - alert: KubewrightPlanFails
        expr: kubewright_plan_success == 0
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: Kubewright cannot make a plan for {{ $labels.cluster }}, so it cannot change it.
          description: Run `kubewright plan`.
      - alert: KubewrightEndOfLife
        expr: kubewright_release_end_of_life_timestamp_seconds < time()
        labels: {severity: warning}
        annotations:
          summary: The cluster {{ $labels.cluster }} runs {{ $labels.version }}, which gets no more fixes.
          description: Upgrade it to a newer minor.
