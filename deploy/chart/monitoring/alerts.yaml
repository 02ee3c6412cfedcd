# Alert rules for Prometheus: as they are in rule_files, or through the chart (monitoring=true).
# Every metric is one of a node's /metrics; docs/troubleshooting.md says what to do about what is wrong.
# The labels namespace and job identify a cluster: give each cluster its own scrape job.
groups:
  - name: steno
    rules:
      - alert: StenoRangeUnavailable
        expr: max by (namespace, job) (steno_ranges_unavailable) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Some data can neither be read nor written, as most of its replicas are away
      - alert: StenoGone
        # A cluster that was scraped in the last week and is not now; failing that, no cluster at all.
        expr: >-
          (group by (namespace, job) (last_over_time(steno_serving[7d]))
           unless group by (namespace, job) (steno_serving))
          or on () absent(steno_serving)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node can be scraped
      - alert: StenoNotServing
        expr: steno_serving == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no statements; its /health says why"
      - alert: StenoReplicaMissing
        expr: sum by (namespace, job) (steno_range_replicas_missing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Some data has fewer up-to-date replicas than it should have
      - alert: StenoPlacementViolated
        expr: max by (namespace, job) (steno_ranges_misplaced) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Some data is not placed as its tablespace says; `steno node status` says why
      - alert: StenoNodeSilent
        expr: max by (namespace, job) (steno_nodes_silent) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A node does not answer the others; `steno node status` names it
      - alert: StenoCertificateExpires
        expr: steno_certificate_expiry_timestamp_seconds > 0 and steno_certificate_expiry_timestamp_seconds - time() < 1209600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two weeks"
      - alert: StenoCaExpires
        expr: min by (namespace, job) (steno_ca_certificate_expiry_timestamp_seconds > 0) - time() < 5184000
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The CA certificate expires within 60 days
      - alert: StenoClientCertificateExpires
        expr: min by (namespace, job) (steno_client_certificate_expiry_timestamp_seconds > 0) - time() < 1209600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A client certificate expires within two weeks; the nodes' logs name its role
      - alert: StenoLoginRulesInvalid
        expr: steno_login_rules_invalid > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has invalid login rules, and would not restart"
      - alert: StenoLoginRulesDiffer
        expr: max by (namespace, job) (steno_login_rules_checksum) != min by (namespace, job) (steno_login_rules_checksum)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The nodes have different login rules
      - alert: StenoTokenKeysFailing
        expr: steno_login_key_sources_failing > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read the keys of a token issuer"
      - alert: StenoOpenToAll
        expr: steno_open_to_all > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} runs with --insecure: whoever reaches it can read and change all data"
      - alert: StenoRestarts
        expr: changes(steno_process_start_time_seconds[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} starts again and again"
      - alert: StenoDiskFills
        expr: steno_disk_free_bytes / steno_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
      - alert: StenoDiskFullSoon
        expr: predict_linear(steno_disk_free_bytes[6h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will have filled its disk in a day"
      - alert: StenoMemory
        expr: steno_process_resident_bytes / steno_memory_limit_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory"
      - alert: StenoOpenFiles
        expr: steno_open_files / steno_open_files_max > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open"
      - alert: StenoManyClients
        expr: steno_sql_connections / steno_sql_connections_max > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the clients that it takes"
      - alert: StenoClientsRefused
        expr: increase(steno_sql_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has as many clients as it takes, and refuses more"
      - alert: StenoDiskSlow
        expr: histogram_quantile(0.99, rate(steno_disk_sync_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to make a write durable"
      - alert: StenoClock
        expr: steno_clock_offset_seconds > steno_clock_offset_max_seconds / 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and another node are {{ $value }} s apart"
      - alert: StenoClockBehind
        expr: steno_clock_lead_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the time that it has used"
      - alert: StenoVersionsDiffer
        expr: count by (namespace, job) (count by (namespace, job, version) (steno_build_info)) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: An upgrade has not come to its end, as nodes run different versions
      - alert: StenoAuditFileFailing
        expr: increase(steno_audit_file_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit file; the entries are in its main log"
      - alert: StenoGuessing
        expr: rate(steno_auth_failures_total[5m]) + rate(steno_console_login_failures_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Somebody tries passwords at {{ $labels.instance }}; its log says from where"
      - alert: StenoBackupOld
        # The metric is 0 until the first backup; a new cluster has two days to take one.
        expr: >-
          time() - max by (namespace, job) (steno_backup_last_success_timestamp_seconds > 0) > 172800
          or (max by (namespace, job) (steno_backup_last_success_timestamp_seconds) == 0
              and group by (namespace, job) (last_over_time(steno_serving[1d] offset 2d)))
        labels: {severity: warning}
        annotations:
          summary: No backup has succeeded for two days
      - alert: StenoBackupBehind
        expr: max by (namespace, job) (steno_backup_overdue_seconds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Scheduled backups have fallen behind, so recent changes cannot be restored; see steno.backup_status
      - alert: StenoBackupFailing
        expr: max by (namespace, job) (steno_backup_failing) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Scheduled backups report an error; see steno.backup_status
      - alert: StenoSlotStalled
        expr: max by (namespace, job) (steno_slot_lag_seconds) > 0.5 * max by (namespace, job) (steno_slot_retention_seconds)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replication slot will be lost; restart its consumer or drop it (pg_replication_slots)
      - alert: StenoSlotLost
        expr: max by (namespace, job) (steno_slots_lost) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replication slot is lost; its consumer needs a new slot and a new copy
      - alert: StenoSubscriptionFailing
        expr: max by (namespace, job) (steno_subscriptions_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A subscription is failing; steno.subscription_status() shows the error
      - alert: StenoScheduledJobFailing
        expr: max by (namespace, job) (steno_cron_jobs_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A scheduled job is failing; cron.job_run_details shows the error
      - alert: StenoStatementsFail
        expr: sum by (namespace, job, instance) (rate(steno_sql_errors_by_class_total{class=~"53|57|58|XX"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Statements fail at {{ $labels.instance }} for reasons of the server's"
      - alert: StenoStatementsSlow
        expr: histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(steno_sql_latency_seconds_bucket[5m]))) > 5
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "One statement in a hundred takes more than 5 s at {{ $labels.instance }}"
      - alert: StenoCollisions
        expr: sum by (namespace, job) (rate(steno_txn_restarts_total[5m])) > 0.2 * sum by (namespace, job) (rate(steno_txn_commits_total[5m]))
        for: 10m
        labels: {severity: info}
        annotations:
          summary: One transaction in five has to begin anew; pg_stat_statements says which
      - alert: StenoFailuresNotRetried
        expr: sum by (namespace, job) (increase(steno_txn_unretried_failures_total[1h])) >= 3
        labels: {severity: warning}
        annotations:
          summary: An application seems not to retry after error 40001 and may lose data; the console names it
      - alert: StenoOldVersions
        expr: max by (namespace, job) (steno_gc_garbage_versions) > 1e7
        for: 2h
        labels: {severity: info}
        annotations:
          summary: Old row versions are not collected; a transaction may have been open for long
