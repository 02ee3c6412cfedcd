# promtool test rules: alerts that take days. The long interval keeps the evaluation short.
rule_files: [../../deploy/chart/monitoring/alerts.yaml]
evaluation_interval: 1h
tests:
  - name: a backup that was forgotten
    interval: 1h
    input_series:
      - {series: 'steno_backup_last_success_timestamp_seconds{instance="a"}', values: 3600x60}
      - {series: 'steno_backup_last_success_timestamp_seconds{instance="b"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 40h, alertname: StenoBackupOld}
      - eval_time: 50h
        alertname: StenoBackupOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No backup has succeeded for two days
  - name: a cluster that never had a backup, beside one that has
    interval: 5m
    input_series:
      - {series: 'steno_serving{namespace="db",job="good"}', values: 1x620}
      - {series: 'steno_serving{namespace="db",job="bad"}', values: 1x620}
      - {series: 'steno_backup_last_success_timestamp_seconds{namespace="db",job="good"}', values: 1+300x620}
      - {series: 'steno_backup_last_success_timestamp_seconds{namespace="db",job="bad"}', values: 0x620}
    alert_rule_test:
      - {eval_time: 47h, alertname: StenoBackupOld}
      - eval_time: 49h
        alertname: StenoBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, namespace: db, job: bad}
            exp_annotations:
              summary: No backup has succeeded for two days
