# promtool test rules: three nodes a, b, c over made-up time.
rule_files: [../../deploy/chart/monitoring/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster is quiet
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x120}
      - {series: 'steno_process_start_time_seconds{instance="a"}', values: 5x120}
      - {series: 'steno_disk_free_bytes{instance="a"}', values: 80x120}
      - {series: 'steno_sql_connections_refused_total{instance="a"}', values: 7x120}
      - {series: 'steno_disk_sync_seconds_bucket{instance="a",le="0.01"}', values: 0+100x120}
      - {series: 'steno_disk_sync_seconds_bucket{instance="a",le="+Inf"}', values: 0+100x120}
      - {series: 'steno_sql_latency_seconds_bucket{instance="a",le="1"}', values: 0+100x120}
      - {series: 'steno_sql_latency_seconds_bucket{instance="a",le="+Inf"}', values: 0+100x120}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="23"}', values: 0+100x120}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="53"}', values: 0x120}
      - {series: 'steno_auth_failures_total{instance="a"}', values: 0+1x120}
      - {series: 'steno_console_login_failures_total{instance="a"}', values: 0x120}
      - {series: 'steno_txn_restarts_total{instance="a"}', values: 0+1x120}
      - {series: 'steno_txn_commits_total{instance="a"}', values: 0+100x120}
      - {series: 'steno_gc_garbage_versions{instance="a"}', values: 5000x120}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1h}
  - name: a problem of any kind alerts once for its cluster
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x40}
      - {series: 'steno_problems{instance="a",kind="disk_full",severity="critical"}', values: 1x20 0x20}
      - {series: 'steno_problems{instance="b",kind="disk_full",severity="critical"}', values: 1x20 0x20}
      - {series: 'steno_problems{instance="a",kind="unheard_of",severity="warning"}', values: 2x20 0x20}
      - {series: 'steno_problems{instance="a",kind="no_backup",severity="hint"}', values: 1x40}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 12m}
    alert_rule_test:
      - eval_time: 2m
        alertname: StenoCriticalProblem
        exp_alerts:
          - exp_labels: {severity: critical, kind: disk_full}
            exp_annotations: {summary: "disk_full: the console and steno.problems say what to do"}
      - {eval_time: 4m, alertname: StenoProblem}
      - eval_time: 6m
        alertname: StenoProblem
        exp_alerts:
          - exp_labels: {severity: warning, kind: unheard_of}
            exp_annotations: {summary: "unheard_of: the console and steno.problems say what to do"}
  - name: a node is away for a restart, and then for good; another never joins
    interval: 1m
    input_series:
      - {series: 'steno_serving{instance="b"}', values: 0x20}
      - {series: 'steno_problems{instance="a",kind="node_unreachable",severity="critical"}', values: 1x3 0x2 1x13}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 3m}
    alert_rule_test:
      - eval_time: 15m
        alertname: StenoNodeProblem
        exp_alerts:
          - exp_labels: {severity: critical, kind: node_unreachable}
            exp_annotations: {summary: "node_unreachable: the console and steno.problems say what to do"}
      - eval_time: 15m
        alertname: StenoNotServing
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations: {summary: b takes no statements; its /health says why}
  - name: an audit finds a difference
    interval: 1m
    input_series:
      - {series: 'steno_audit_differences_total{instance="a"}', values: 0x5 1x5}
    alert_rule_test:
      - eval_time: 8m
        alertname: StenoReplicasDiffer
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: An audit has found replicas with different data; the nodes' logs name the range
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
  - name: what clients and their statements meet
    interval: 30s
    input_series:
      - {series: 'steno_serving{instance="a"}', values: 1x40}
      - {series: 'steno_sql_errors_by_class_total{instance="a",class="53"}', values: 0+30x40}
      - {series: 'steno_auth_failures_total{instance="a"}', values: 0+300x40}
      - {series: 'steno_audit_file_failures_total{instance="a"}', values: 0x20 1x20}
      - {series: 'steno_audit_file_failures_total{instance="b"}', values: 5x40}
      - {series: 'steno_console_login_failures_total{instance="a"}', values: 0x40}
      - {series: 'steno_txn_restarts_total{instance="a"}', values: 0+30x40}
      - {series: 'steno_txn_commits_total{instance="a"}', values: 0+60x40}
    alert_rule_test:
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
