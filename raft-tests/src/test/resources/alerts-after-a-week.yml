# Like alerts.yml, for series of more than a week. An evaluation each minute would take minutes.
rule_files: [../../../../raft-node/deploy/prometheus-rules.yml]
evaluation_interval: 30m
tests:
  # The only node with backups has left c, which still runs. The cluster d is gone, and e has never had such a node.
  - interval: 4m
    input_series:
      - {series: 'raft_backup_timestamp_seconds{cluster="c", node="A"}', values: "0x9 stale"}
      - {series: 'raft_has_leader{cluster="c", node="B"}', values: "1x3600"}
      - {series: 'raft_backup_timestamp_seconds{cluster="d", node="A"}', values: "0x9 stale"}
      - {series: 'raft_has_leader{cluster="d", node="A"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="e", node="A"}', values: "1x3600"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 9d
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftBackupOld", alertstate="firing", cluster="c", severity="ticket"}', value: 1}
