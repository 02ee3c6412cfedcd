# promtool test rules: three nodes a, b, c over made-up time.
rule_files: [../../deploy/chart/monitoring/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster is quiet
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x120}
      - {series: 'steno_open_to_all{instance="a"}', values: 0x120}
      - {series: 'steno_ranges_unavailable{instance="a"}', values: 0x120}
      - {series: 'steno_range_replicas_missing{instance="a"}', values: 0x120}
      - {series: 'steno_nodes_silent{instance="a"}', values: 0x120}
      - {series: 'steno_process_start_time_seconds{instance="a"}', values: 5x120}
      - {series: 'steno_disk_free_bytes{instance="a"}', values: 80x120}
      - {series: 'steno_disk_size_bytes{instance="a"}', values: 100x120}
      - {series: 'steno_sql_connections_refused_total{instance="a"}', values: 7x120}
      - {series: 'steno_build_info{instance="a",version="1"}', values: 1x120}
      - {series: 'steno_sql_connections{instance="a"}', values: 10x120}
      - {series: 'steno_sql_connections_max{instance="a"}', values: 1000x120}
      - {series: 'steno_disk_sync_seconds_bucket{instance="a",le="0.01"}', values: 0+100x120}
      - {series: 'steno_disk_sync_seconds_bucket{instance="a",le="+Inf"}', values: 0+100x120}
      - {series: 'steno_sql_latency_seconds_bucket{instance="a",le="1"}', values: 0+100x120}
      - {series: 'steno_sql_latency_seconds_bucket{instance="a",le="+Inf"}', values: 0+100x120}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="23"}', values: 0+100x120}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="53"}', values: 0x120}
      - {series: 'steno_auth_failures_total{instance="a"}', values: 0+1x120}
      - {series: 'steno_console_login_failures_total{instance="a"}', values: 0x120}
      - {series: 'steno_backup_last_success_timestamp_seconds{instance="a"}', values: 0x120}
      - {series: 'steno_txn_restarts_total{instance="a"}', values: 0+1x120}
      - {series: 'steno_txn_commits_total{instance="a"}', values: 0+100x120}
      - {series: 'steno_txn_unretried_failures_total{instance="a"}', values: 5x60 7x60}
      - {series: 'steno_gc_garbage_versions{instance="a"}', values: 5000x120}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1h}
  - name: a node without certificates that others reach
    interval: 1m
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x90}
      - {series: 'steno_open_to_all{instance="a"}', values: 1x90}
    alert_rule_test:
      - eval_time: 61m
        alertname: StenoOpenToAll
        exp_alerts:
          - exp_labels: {severity: info, instance: a}
            exp_annotations:
              summary: "a runs with --insecure: whoever reaches it can read and change all data"
  - name: the location of scheduled backups is lost for 50 minutes
    interval: 1m
    input_series:
      - {series: 'steno_backup_overdue_seconds{instance="a"}', values: 0x15 60+60x44 0x10}
      - {series: 'steno_backup_overdue_seconds{instance="b"}', values: 0x70}
      - {series: 'steno_backup_failing{instance="a"}', values: 0x10 1x49 0x10}
    alert_rule_test:
      - {eval_time: 19m, alertname: StenoBackupBehind}
      - eval_time: 22m
        alertname: StenoBackupBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Scheduled backups have fallen behind, so recent changes cannot be restored; see steno.backup_status
      - {eval_time: 39m, alertname: StenoBackupFailing}
      - eval_time: 42m
        alertname: StenoBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Scheduled backups report an error; see steno.backup_status
      - {eval_time: 65m, alertname: StenoBackupBehind}
  - name: a consumer stops, and its slot is lost
    interval: 1m
    input_series:
      - {series: 'steno_slot_lag_seconds{instance="a"}', values: 0+60x60 0x20}
      - {series: 'steno_slot_retention_seconds{instance="a"}', values: 3600x80}
      - {series: 'steno_slots_lost{instance="a"}', values: 0x60 1x20}
      - {series: 'steno_subscriptions_failing{instance="a"}', values: 0x60 1x20}
    alert_rule_test:
      - {eval_time: 29m, alertname: StenoSlotStalled}
      - eval_time: 40m
        alertname: StenoSlotStalled
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A replication slot will be lost; restart its consumer or drop it (pg_replication_slots)
      - eval_time: 70m
        alertname: StenoSlotLost
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A replication slot is lost; its consumer needs a new slot and a new copy
      - eval_time: 70m
        alertname: StenoSubscriptionFailing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A subscription is failing; steno.subscription_status() shows the error
  - name: a scheduled job fails
    interval: 1m
    input_series:
      - {series: 'steno_cron_jobs_failing{instance="a"}', values: 0x10 1x10}
      - {series: 'steno_cron_jobs_failing{instance="b"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 13m, alertname: StenoScheduledJobFailing}
      - eval_time: 18m
        alertname: StenoScheduledJobFailing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A scheduled job is failing; cron.job_run_details shows the error
  - name: one node of three is lost
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x40}
      - {series: 'steno_range_replicas_missing{instance="a"}', values: 0x10 1x30}
      - {series: 'steno_nodes_silent{instance="a"}', values: 0x10 1x30}
      - {series: 'steno_ranges_unavailable{instance="a"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 9m, alertname: StenoNodeSilent}
      - eval_time: 12m
        alertname: StenoNodeSilent
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A node does not answer the others; `steno node status` names it
      - eval_time: 12m
        alertname: StenoReplicaMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Some data has fewer up-to-date replicas than it should have
      - {eval_time: 12m, alertname: StenoRangeUnavailable}
  - name: a placement stays violated, in changing ways
    interval: 30s
    input_series:
      - {series: 'steno_ranges_misplaced{instance="a", kind="outside regions"}', values: 2x19 0x20}
      - {series: 'steno_ranges_misplaced{instance="a", kind="too few voters"}', values: 0x19 2x20}
    alert_rule_test:
      - {eval_time: 14m, alertname: StenoPlacementViolated}
      - eval_time: 16m
        alertname: StenoPlacementViolated
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Some data is not placed as its tablespace says; `steno node status` says why
  - name: the quorum is lost
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x4 0x20}
      - {series: 'steno_ranges_unavailable{instance="a"}', values: 0x4 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: StenoRangeUnavailable
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Some data can neither be read nor written, as most of its replicas are away
      - eval_time: 6m
        alertname: StenoNotServing
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a takes no statements; its /health says why
  - name: nobody answers
    interval: 30s
    input_series: []
    alert_rule_test:
      - eval_time: 3m
        alertname: StenoGone
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No node can be scraped
  - name: a disk fills, and a clock is off
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x40}
      - {series: 'steno_disk_free_bytes{instance="a"}', values: 10x40}
      - {series: 'steno_disk_size_bytes{instance="a"}', values: 100x40}
      - {series: 'steno_clock_offset_seconds{instance="a"}', values: 0.3x40}
      - {series: 'steno_clock_offset_max_seconds{instance="a"}', values: 0.5x40}
      - {series: 'steno_clock_lead_seconds{instance="a"}', values: 3600x40}
    alert_rule_test:
      - eval_time: 10m
        alertname: StenoDiskFills
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a has 10% of its disk left
      - eval_time: 10m
        alertname: StenoClock
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The clocks of a and another node are 0.3 s apart
      - eval_time: 10m
        alertname: StenoClockBehind
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: The clock of a is 1h 0m 0s behind the time that it has used
  - name: what clients and their statements meet
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x40}
      - {series: 'steno_sql_connections{instance="a"}', values: 900x40}
      - {series: 'steno_sql_connections_max{instance="a"}', values: 1000x40}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="53"}', values: 0+30x40}
      - {series: 'steno_auth_failures_total{instance="a"}', values: 0+300x40}
      - {series: 'steno_audit_file_failures_total{instance="a"}', values: 0x20 1x20}
      - {series: 'steno_audit_file_failures_total{instance="b"}', values: 5x40}
      - {series: 'steno_console_login_failures_total{instance="a"}', values: 0x40}
      - {series: 'steno_txn_restarts_total{instance="a"}', values: 0+30x40}
      - {series: 'steno_txn_commits_total{instance="a"}', values: 0+60x40}
      - {series: 'steno_txn_unretried_failures_total{instance="a"}', values: 0x20 2x20}
      - {series: 'steno_txn_unretried_failures_total{instance="b"}', values: 0x20 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: StenoManyClients
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a has 90% of the clients that it takes
      - eval_time: 15m
        alertname: StenoStatementsFail
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Statements fail at a for reasons of the server's
      - eval_time: 15m
        alertname: StenoAuditFileFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a cannot write its audit file; the entries are in its main log
      - eval_time: 15m
        alertname: StenoGuessing
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Somebody tries passwords at a; its log says from where
      - eval_time: 18m
        alertname: StenoCollisions
        exp_alerts:
          - exp_labels: {severity: info}
            exp_annotations:
              summary: One transaction in five has to begin anew; pg_stat_statements says which
      - eval_time: 15m
        alertname: StenoFailuresNotRetried
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: An application seems not to retry after error 40001 and may lose data; the console names it
  - name: a healthy cluster does not hide one that is gone
    interval: 1m
    input_series:
      - {series: 'steno_serving{namespace="a",job="steno"}', values: 1x30}
      - {series: 'steno_serving{namespace="b",job="steno"}', values: 1x5 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 4m}
    alert_rule_test:
      - eval_time: 10m
        alertname: StenoGone
        exp_alerts:
          - exp_labels: {severity: critical, namespace: b, job: steno}
            exp_annotations:
              summary: No node can be scraped
  - name: one node keeps its old login rules, and cannot reach the issuer
    interval: 1m
    input_series:
      - {series: 'steno_login_rules_checksum{instance="a"}', values: 7x40}
      - {series: 'steno_login_rules_checksum{instance="b"}', values: 7x10 9x30}
      - {series: 'steno_login_rules_invalid{instance="a"}', values: 0x10 1x30}
      - {series: 'steno_login_key_sources_failing{instance="a"}', values: 0x10 1x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: StenoLoginRulesDiffer}
      - eval_time: 30m
        alertname: StenoLoginRulesDiffer
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: The nodes have different login rules}
      - eval_time: 30m
        alertname: StenoLoginRulesInvalid
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has invalid login rules, and would not restart"}
      - eval_time: 30m
        alertname: StenoTokenKeysFailing
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: a cannot read the keys of a token issuer}
