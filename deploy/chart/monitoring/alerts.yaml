# Alert rules for Prometheus: as they are in rule_files, or through the chart (monitoring=true).
# Every metric is one of a node's /metrics; docs/troubleshooting.md says what to do about what is wrong.
# The labels namespace and job identify a cluster: give each cluster its own scrape job.
groups:
  - name: steno
    rules:
      # Whatever the cluster can tell by itself is a row of steno.problems, and needs no rule of its own.
      - alert: StenoCriticalProblem
        expr: max by (namespace, job, kind) (steno_problems{severity="critical",kind!~"node_.*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }}: the console and steno.problems say what to do"
      - alert: StenoNodeProblem
        # A node that restarts, or moves to another machine, is away for more than a minute.
        expr: max by (namespace, job, kind) (steno_problems{severity="critical",kind=~"node_.*"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }}: the console and steno.problems say what to do"
      - alert: StenoProblem
        expr: max by (namespace, job, kind) (steno_problems{severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }}: the console and steno.problems say what to do"
      - alert: StenoHint
        expr: max by (namespace, job, kind) (steno_problems{severity="hint"}) > 0
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.kind }}: the console and steno.problems say what to do"
      # The rest need the history that Prometheus has, or a view from outside.
      - alert: StenoReplicasDiffer
        expr: sum by (namespace, job) (increase(steno_audit_differences_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: An audit has found replicas with different data; the nodes' logs name the range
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
        # A node that belongs to no cluster is in no cluster's problems.
        expr: steno_serving == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no statements; its /health says why"
      - alert: StenoRestarts
        expr: changes(steno_process_start_time_seconds[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} starts again and again"
      - alert: StenoDiskFullSoon
        expr: predict_linear(steno_disk_free_bytes[6h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will have filled its disk in a day"
      - alert: StenoOpenFiles
        expr: steno_open_files / steno_open_files_max > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open"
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
      - alert: StenoOldVersions
        expr: max by (namespace, job) (steno_gc_garbage_versions) > 1e7
        for: 2h
        labels: {severity: info}
        annotations:
          summary: Old row versions are not collected; a transaction may have been open for long
