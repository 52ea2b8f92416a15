# Series of metrics, and the alerts that they must raise: promtool test rules.
rule_files: [../../../../raft-node/deploy/prometheus-rules.yml]
evaluation_interval: 1m
tests:
  # The cluster c has lost its leader; in d, one follower does not know the leader for a while.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="c", node="A"}', values: "0x30"}
      - {series: 'raft_has_leader{cluster="c", node="B"}', values: "0x30"}
      - {series: 'raft_has_leader{cluster="d", node="A"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="d", node="B"}', values: "0x30"}
    promql_expr_test:
      - expr: ALERTS{alertname="RaftNoLeader", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNoLeader", alertstate="firing", cluster="c", severity="page"}', value: 1}

  # All nodes of c are gone, and one of d.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="c", node="A"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="c", node="B"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="d", node="A"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="d", node="B"}', values: "1x9 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftAllNodesDown", alertstate="firing", cluster="c", severity="page"}', value: 1}

  # Prometheus has never reached the nodes in the namespace shop. It reaches one of those in bank.
  - interval: 1m
    input_series:
      - {series: 'up{job="raft-lite-nodes", namespace="shop", instance="A"}', values: "0x30"}
      - {series: 'up{job="raft-lite-nodes", namespace="bank", instance="A"}', values: "0x30"}
      - {series: 'up{job="raft-lite-nodes", namespace="bank", instance="B"}', values: "1x30"}
      - {series: 'up{job="other", namespace="shop", instance="A"}', values: "0x30"}
      - {series: 'raft_has_leader{cluster="bank", node="B"}', values: "1x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNeverScraped", alertstate="firing", job="raft-lite-nodes", namespace="shop", severity="page"}', value: 1}

  # Its only cluster refuses its token: one alert.
  - interval: 1m
    input_series:
      - {series: 'up{job="raft", instance="A"}', values: "0x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNeverScraped", alertstate="firing", job="raft", severity="page"}', value: 1}

  # Prometheus has found no node at all. The cases below that have no raft_has_leader leave this alert out.
  - interval: 1m
    input_series:
      - {series: 'up{job="other"}', values: "1x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNeverScraped", alertstate="firing", severity="page"}', value: 1}

  # B runs, and its disk is too slow; C is dead.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_lag_entries{cluster="c", node="A", peer="B"}', values: "20000x30"}
      - {series: 'raft_peer_lag_entries{cluster="c", node="A", peer="C"}', values: "20000x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="A", peer="B"}', values: "1x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="A", peer="C"}', values: "0x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftPeerLags", alertstate="firing", cluster="c", peer="B", severity="ticket"}', value: 1}

  # Under 1,000 writes a minute, the standby S is a minute behind, and T has stopped.
  - interval: 1m
    input_series:
      - {series: 'raft_last_index{cluster="c", node="A"}', values: "0+1000x30"}
      - {series: 'raft_learner_lag_entries{cluster="c", node="A", peer="S"}', values: "1000x30"}
      - {series: 'raft_learner_lag_entries{cluster="c", node="A", peer="T"}', values: "0+1000x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftStandbyLags", alertstate="firing", cluster="c", peer="T", severity="ticket"}', value: 1}

  # No node of c has made a backup; in d, one has. The backups of the group e/orders fail, and e/old was deleted.
  - interval: 1m
    input_series:
      - {series: 'raft_backup_timestamp_seconds{cluster="c", node="A"}', values: "0x4500"}
      - {series: 'raft_backup_timestamp_seconds{cluster="d", node="A"}', values: "0x4500"}
      - {series: 'raft_backup_timestamp_seconds{cluster="d", node="B"}', values: "86400x4500"}
      - {series: 'raft_backup_timestamp_seconds{cluster="e/orders", node="A/orders"}', values: "0x4500"}
      - {series: 'raft_has_leader{cluster="e/orders", node="A/orders"}', values: "1x4500"}
      - {series: 'raft_backup_timestamp_seconds{cluster="e/old", node="A/old"}', values: "0x9 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 50h
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftBackupOld", alertstate="firing", cluster="c", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftBackupOld", alertstate="firing", cluster="e/orders", severity="ticket"}', value: 1}

  # A recovery has left c with one voter, and its left-out node B runs again; d has three again, and e has always had one.
  - interval: 1m
    input_series:
      - {series: 'raft_members{cluster="c", node="A", kind="voter"}', values: "1x90"}
      - {series: 'raft_recoveries{cluster="c", node="A"}', values: "1x90"}
      - {series: 'raft_members{cluster="c", node="B", kind="voter"}', values: "3x90"}
      - {series: 'raft_recoveries{cluster="c", node="B"}', values: "0x90"}
      - {series: 'raft_members{cluster="d", node="A", kind="voter"}', values: "1x30 3x60"}
      - {series: 'raft_recoveries{cluster="d", node="A"}', values: "1x90"}
      - {series: 'raft_members{cluster="e", node="A", kind="voter"}', values: "1x90"}
      - {series: 'raft_recoveries{cluster="e", node="A"}', values: "0x90"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftOneVoterAfterRecovery", alertstate="firing", cluster="c", severity="ticket"}', value: 1}

  # Two nodes do not reach each other; only what the leader sees counts.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_reachable{cluster="c", node="A", peer="B"}', values: "0x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="B", peer="A"}', values: "0x30"}
      - {series: 'raft_role{cluster="c", node="A", role="leader"}', values: "1x30"}
      - {series: 'raft_role{cluster="c", node="A", role="follower"}', values: "0x30"}
      - {series: 'raft_role{cluster="c", node="B", role="leader"}', values: "0x30"}
      - {series: 'raft_role{cluster="c", node="B", role="follower"}', values: "1x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="RaftPeerUnreachable", alertstate="firing", cluster="c", peer="B", severity="ticket"}'
            value: 1

  # The node C dies, and was a member of two groups.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_reachable{cluster="c/orders", node="A/orders", peer="C/orders"}', values: "1x5 0x25"}
      - {series: 'raft_role{cluster="c/orders", node="A/orders", role="leader"}', values: "1x30"}
      - {series: 'raft_members{cluster="c/orders", node="A/orders", kind="voter"}', values: "3x30"}
      - {series: 'raft_has_leader{cluster="c/orders", node="A/orders"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/orders", node="B/orders"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/orders", node="C/orders"}', values: "1x5 stale"}
      - {series: 'raft_peer_reachable{cluster="c/accounts", node="B/accounts", peer="C/accounts"}', values: "1x5 0x25"}
      - {series: 'raft_role{cluster="c/accounts", node="B/accounts", role="leader"}', values: "1x30"}
      - {series: 'raft_members{cluster="c/accounts", node="B/accounts", kind="voter"}', values: "3x30"}
      - {series: 'raft_has_leader{cluster="c/accounts", node="A/accounts"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/accounts", node="B/accounts"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/accounts", node="C/accounts"}', values: "1x5 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftPeerUnreachable", alertstate="firing", cluster="c", peer="C", severity="ticket"}', value: 1}

  # A tenth of the commands fails.
  - interval: 1m
    input_series:
      - {series: 'raft_commands_total{cluster="c", node="A", outcome="applied"}', values: "0+900x30"}
      - {series: 'raft_commands_total{cluster="c", node="A", outcome="unknown"}', values: "0+100x30"}
      - {series: 'raft_commands_total{cluster="d", node="A", outcome="applied"}', values: "0+900x30"}
      - {series: 'raft_commands_total{cluster="d", node="A", outcome="unknown"}', values: "0+1x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftCommandsFail", alertstate="firing", cluster="c", severity="page"}', value: 1}

  # C is dead, and A and B lead in turns, with a minute without a leader between them.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_reachable{cluster="c", node="A", peer="B"}', values: "1x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="A", peer="C"}', values: "0x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="B", peer="A"}', values: "1x30"}
      - {series: 'raft_peer_reachable{cluster="c", node="B", peer="C"}', values: "0x30"}
      - {series: 'raft_role{cluster="c", node="A", role="leader"}', values: "1 1 0 0 0 0 1 1 0 0 0 0 1 1 0 0 0 0 1 1 0"}
      - {series: 'raft_role{cluster="c", node="B", role="leader"}', values: "0 0 0 1 1 0 0 0 0 1 1 0 0 0 0 1 1 0 0 0 0"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftPeerUnreachable", alertstate="firing", cluster="c", peer="C", severity="ticket"}', value: 1}

  # A flush of B does not end.
  - interval: 1m
    input_series:
      - {series: 'raft_fsync_pending_seconds{cluster="c", node="A"}', values: "0x30"}
      - {series: 'raft_fsync_pending_seconds{cluster="c", node="B"}', values: "0+60x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftDiskHangs", alertstate="firing", cluster="c", node="B", severity="ticket"}', value: 1}

  # The group old is deleted, and the only node of orders dies. The catalog changes its leader.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="c/_catalog", node="A/_catalog"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/_catalog", node="B/_catalog"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/old", node="A/old"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="c/orders", node="C/orders"}', values: "1x9 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="A/_catalog", group="_catalog"}', values: "1x14 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="A/_catalog", group="old"}', values: "1x9 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="A/_catalog", group="orders"}', values: "1x14 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="B/_catalog", group="_catalog"}', values: "_x15 1x15"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="B/_catalog", group="orders"}', values: "_x15 1x15"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftGroupDown", alertstate="firing", cluster="c/orders", severity="page"}', value: 1}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftGroupDown", alertstate="firing", cluster="c/orders", severity="page"}', value: 1}

  # All nodes of a cluster with groups are gone.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="c/_catalog", node="A/_catalog"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="c/orders", node="A/orders"}', values: "1x9 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="A/_catalog", group="_catalog"}', values: "1x9 stale"}
      - {series: 'raft_group_listed{cluster="c/_catalog", node="A/_catalog", group="orders"}', values: "1x9 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftAllNodesDown", alertstate="firing", cluster="c", severity="page"}', value: 1}

  # Without a catalog: one group of c is gone, and all of d.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="c/accounts", node="A/accounts"}', values: "1x30"}
      - {series: 'raft_has_leader{cluster="c/orders", node="B/orders"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="d/accounts", node="A/accounts"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="d/orders", node="A/orders"}', values: "1x9 stale"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftGroupDown", alertstate="firing", cluster="c/orders", severity="page"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftAllNodesDown", alertstate="firing", cluster="d", severity="page"}', value: 1}

  # Clusters without groups keep a slash in their names, also if the ids of their nodes are addresses.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{cluster="eu/shop", node="A"}', values: "1x9 stale"}
      - {series: 'raft_has_leader{cluster="eu/pay", node="http://a"}', values: "1x30"}
      - {series: 'raft_disk_full{cluster="eu/pay", node="http://a"}', values: "1x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftAllNodesDown", alertstate="firing", cluster="eu/shop", severity="page"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftDiskFull", alertstate="firing", cluster="eu/pay", node="http://a", severity="page"}', value: 1}

  # Everything is wrong with A, which has two groups.
  - interval: 1m
    input_series:
      - {series: 'raft_disk_full{cluster="c/accounts", node="A/accounts"}', values: "1x90"}
      - {series: 'raft_disk_full{cluster="c/orders", node="A/orders"}', values: "1x90"}
      - {series: 'raft_disk_free_bytes{cluster="c/accounts", node="A/accounts"}', values: "1000-1x90"}
      - {series: 'raft_disk_free_bytes{cluster="c/orders", node="A/orders"}', values: "1000-1x90"}
      - {series: 'raft_fsync_pending_seconds{cluster="c/accounts", node="A/accounts"}', values: "60x90"}
      - {series: 'raft_fsync_pending_seconds{cluster="c/orders", node="A/orders"}', values: "60x90"}
      - {series: 'raft_fsync_duration_seconds_bucket{cluster="c/accounts", node="A/accounts", le="10.0"}', values: "0+1x90"}
      - {series: 'raft_fsync_duration_seconds_bucket{cluster="c/orders", node="A/orders", le="10.0"}', values: "0+1x90"}
      - {series: 'raft_fsync_duration_seconds_bucket{cluster="c/accounts", node="A/accounts", le="+Inf"}', values: "0+1x90"}
      - {series: 'raft_fsync_duration_seconds_bucket{cluster="c/orders", node="A/orders", le="+Inf"}', values: "0+1x90"}
      - {series: 'raft_store_bytes{cluster="c/accounts", node="A/accounts"}', values: "95x90"}
      - {series: 'raft_store_bytes{cluster="c/orders", node="A/orders"}', values: "95x90"}
      - {series: 'raft_store_limit_bytes{cluster="c/accounts", node="A/accounts"}', values: "100x90"}
      - {series: 'raft_store_limit_bytes{cluster="c/orders", node="A/orders"}', values: "100x90"}
      - {series: 'raft_time_seconds{cluster="c/accounts", node="A/accounts"}', values: "0x90"}
      - {series: 'raft_time_seconds{cluster="c/orders", node="A/orders"}', values: "0x90"}
      - {series: 'raft_certificate_expiry_timestamp_seconds{cluster="c/accounts", node="A/accounts"}', values: "86400x90"}
      - {series: 'raft_certificate_expiry_timestamp_seconds{cluster="c/orders", node="A/orders"}', values: "86400x90"}
      # The certificate of B lasts a day, and is not due.
      - {series: 'raft_certificate_expiry_timestamp_seconds{cluster="c/orders", node="B/orders"}', values: "86400x90"}
      - {series: 'raft_certificate_due_timestamp_seconds{cluster="c/orders", node="B/orders"}', values: "69120x90"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftDiskFull", alertstate="firing", cluster="c", node="A", severity="page"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftStoreFull", alertstate="firing", cluster="c", node="A", severity="page"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftDiskFills", alertstate="firing", cluster="c", node="A", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftDiskHangs", alertstate="firing", cluster="c", node="A", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftDiskSlow", alertstate="firing", cluster="c", node="A", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftClockWrong", alertstate="firing", cluster="c", node="A", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftCertificateExpires", alertstate="firing", cluster="c", node="A", severity="ticket"}', value: 1}

  # The state machines of two groups hang at A, and B has stepped aside.
  - interval: 1m
    input_series:
      - {series: 'raft_condition{cluster="c/accounts", node="A/accounts", code="apply-stalled"}', values: "1x10"}
      - {series: 'raft_condition{cluster="c/orders", node="A/orders", code="apply-stalled"}', values: "1x10"}
      - {series: 'raft_condition{cluster="c/orders", node="B/orders", code="stepped-aside"}', values: "1x10"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNodeImpaired", alertstate="firing", cluster="c", code="apply-stalled", node="A", severity="ticket"}', value: 1}

  # A admits too few connections, which both of its groups report. B refuses a caller now and then, and C has had a short burst.
  - interval: 1m
    input_series:
      - {series: 'raft_overload_refusals_total{cluster="c/accounts", node="A/accounts", limit="admission"}', values: "0+600x12"}
      - {series: 'raft_overload_refusals_total{cluster="c/orders", node="A/orders", limit="admission"}', values: "0+600x12"}
      - {series: 'raft_overload_refusals_total{cluster="c/orders", node="A/orders", limit="memory"}', values: "0x12"}
      - {series: 'raft_overload_refusals_total{cluster="c/orders", node="B/orders", limit="queues"}', values: "0+30x12"}
      - {series: 'raft_overload_refusals_total{cluster="c/orders", node="C/orders", limit="queues"}', values: "0 0 0 5000x9"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 7m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNodeOverloaded", alertstate="firing", cluster="c", limit="admission", node="A", severity="page"}', value: 1}
      - expr: ALERTS{alertstate="firing", node="C"}
        eval_time: 8m
        exp_samples: []

  # A refuses watches.
  - interval: 1m
    input_series:
      - {series: 'raft_condition{cluster="c", node="A", code="waiters-refused"}', values: "1x10"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftNodeImpaired", alertstate="firing", cluster="c", code="waiters-refused", node="A", severity="ticket"}', value: 1}

  # B and the standby S lag in two groups.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_lag_entries{cluster="c/accounts", node="A/accounts", peer="B/accounts"}', values: "20000x30"}
      - {series: 'raft_peer_lag_entries{cluster="c/orders", node="A/orders", peer="B/orders"}', values: "20000x30"}
      - {series: 'raft_peer_reachable{cluster="c/accounts", node="A/accounts", peer="B/accounts"}', values: "1x30"}
      - {series: 'raft_peer_reachable{cluster="c/orders", node="A/orders", peer="B/orders"}', values: "1x30"}
      - {series: 'raft_last_index{cluster="c/accounts", node="A/accounts"}', values: "0+1000x30"}
      - {series: 'raft_last_index{cluster="c/orders", node="A/orders"}', values: "0+1000x30"}
      - {series: 'raft_learner_lag_entries{cluster="c/accounts", node="A/accounts", peer="S/accounts"}', values: "0+1000x30"}
      - {series: 'raft_learner_lag_entries{cluster="c/orders", node="A/orders", peer="S/orders"}', values: "0+1000x30"}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname!="RaftNeverScraped"}
        eval_time: 20m
        exp_samples:
          - {labels: 'ALERTS{alertname="RaftPeerLags", alertstate="firing", cluster="c", peer="B", severity="ticket"}', value: 1}
          - {labels: 'ALERTS{alertname="RaftStandbyLags", alertstate="firing", cluster="c", peer="S", severity="ticket"}', value: 1}

  - name: backups to a bucket that have stopped, or have never worked
    interval: 1m
    input_series:
      - series: kube_cronjob_created{namespace="shop", cronjob="raft-lite-backup"}
        values: 0x4400
      - series: kube_cronjob_status_last_successful_time{namespace="shop", cronjob="raft-lite-backup"}
        values: 86400x4400
      - series: kube_cronjob_created{namespace="shop", cronjob="new-raft-lite-backup"}
        values: 0x4400
      - series: kube_cronjob_created{namespace="shop", cronjob="database-backup"}
        values: 0x4400
      - series: raft_bucket_backup_timestamp_seconds{backup="office"}
        values: 86400x4400
    promql_expr_test:
      - expr: count by (backup) (ALERTS{alertname="RaftBucketBackupOld", alertstate="firing"})
        eval_time: 47h
        exp_samples: []
      - expr: count by (backup) (ALERTS{alertname="RaftBucketBackupOld", alertstate="firing"})
        eval_time: 50h
        exp_samples:
          - {labels: '{backup="shop/new-raft-lite-backup"}', value: 1}
      - expr: count by (backup) (ALERTS{alertname="RaftBucketBackupOld", alertstate="firing"})
        eval_time: 73h15m
        exp_samples:
          - {labels: '{backup="shop/new-raft-lite-backup"}', value: 1}
          - {labels: '{backup="shop/raft-lite-backup"}', value: 1}
          - {labels: '{backup="office"}', value: 1}
