# For "promtool test rules": each alert is silent while its series are well, and fires after the time that it waits.
rule_files: [../../../chart/files/alerts.yaml]
evaluation_interval: 15s
tests:
  - name: a cluster that is well
    interval: 15s
    input_series:
      - {series: 'up{job="holdfast-a", instance="1"}', values: 1x80}
      - {series: 'up{job="holdfast-a", instance="2"}', values: 1x80}
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-1"}', values: 1x80}
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-2"}', values: 0x80}
      - {series: 'holdfast_peer_ready{job="holdfast-a", peer="peer-1"}', values: 1x80}
      - {series: 'holdfast_storage_damaged{job="holdfast-a", peer="peer-1"}', values: 0x80}
      - {series: 'holdfast_storage_healings_total{job="holdfast-a", peer="peer-1"}', values: 1x80}
      - {series: 'holdfast_storage_repairs_total{job="holdfast-a", peer="peer-1"}', values: 1x80}
      - {series: 'process_uptime_seconds{job="holdfast-a", peer="peer-1"}', values: 90000+15x80}
      - {series: 'holdfast_peer_degraded{job="holdfast-a", peer="peer-1"}', values: 0x80}
      - {series: 'holdfast_peer_leader_changes_total{job="holdfast-a", peer="peer-1"}', values: 2x80}
      - {series: 'holdfast_peer_sessions_expired_total{job="holdfast-a", peer="peer-1"}', values: 0+1x80}
      - {series: 'holdfast_gateway_overloaded_total{job="holdfast-a", peer="peer-1"}', values: 3x80}
      - {series: 'holdfast_storage_disk_free_bytes{job="holdfast-a", peer="peer-1"}', values: 3000000000x80}
      - {series: 'holdfast_peer_contended_hold_seconds{job="holdfast-a", peer="peer-1"}', values: 0+10x80}
      - {series: 'holdfast_gateway_certificate_expiry_seconds{job="holdfast-a", peer="peer-1"}', values: 7776000x80}
      - {series: 'holdfast_transport_certificate_expiry_seconds{job="holdfast-a", peer="peer-1"}', values: 0x80}
      - {series: 'holdfast_secrets_failing{job="holdfast-a", peer="peer-1", keys="tls"}', values: 0x20 1x3 0x56}
      - {series: 'holdfast_audit_file_failing{job="holdfast-a", peer="peer-1"}', values: 0x80}
      - {series: 'holdfast_audit_failures_total{job="holdfast-a", peer="peer-1"}', values: 1x80}
      - {series: 'holdfast_log_lines_dropped_total{job="holdfast-a", peer="peer-1"}', values: 5x80}
      - {series: 'holdfast_storage_disk_size_bytes{job="holdfast-a", peer="peer-1"}', values: 4000000000x80}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-a", peer="peer-1", le="0.01"}', values: 0+100x80}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-a", peer="peer-1", le="1"}', values: 0+100x80}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-a", peer="peer-1", le="+Inf"}', values: 0+100x80}
    promql_expr_test:
      - {expr: count(ALERTS) or vector(0), eval_time: 20m, exp_samples: [{labels: '{}', value: 0}]}

  - name: a cluster to which everything happens after five minutes
    interval: 15s
    input_series:
      - {series: 'up{job="holdfast-b", instance="1"}', values: 1x20 0x60}
      - {series: 'holdfast_peer_leader{job="holdfast-b", peer="peer-1"}', values: 1x20 0x60}
      - {series: 'holdfast_peer_ready{job="holdfast-b", peer="peer-1"}', values: 1x20 0x60}
      - {series: 'holdfast_storage_damaged{job="holdfast-b", peer="peer-1"}', values: 0x20 1x60}
      - {series: 'holdfast_storage_repairs_total{job="holdfast-b", peer="peer-1"}', values: 0x20 1x60}
      - {series: 'holdfast_storage_healings_total{job="holdfast-b", peer="peer-2"}', values: _x21 1x59}
      - {series: 'process_uptime_seconds{job="holdfast-b", peer="peer-2"}', values: _x21 5+15x59}
      - {series: 'holdfast_storage_healings_total{job="holdfast-b", peer="peer-3"}', values: 0x20 1x60}
      - {series: 'holdfast_peer_degraded{job="holdfast-b", peer="peer-1"}', values: 0x20 1x60}
      - {series: 'holdfast_peer_leader_changes_total{job="holdfast-b", peer="peer-1"}', values: 2x20 2+1x60}
      - {series: 'holdfast_peer_sessions_expired_total{job="holdfast-b", peer="peer-1"}', values: 0x20 0+10x60}
      - {series: 'holdfast_gateway_overloaded_total{job="holdfast-b", peer="peer-1"}', values: 0x20 0+1x60}
      - {series: 'holdfast_storage_disk_free_bytes{job="holdfast-b", peer="peer-1"}', values: 3000000000x20 300000000x60}
      - {series: 'holdfast_peer_contended_hold_seconds{job="holdfast-b", peer="peer-1"}', values: 600+15x80}
      - {series: 'holdfast_gateway_certificate_expiry_seconds{job="holdfast-b", peer="peer-1"}', values: 1210000x80}
      - {series: 'holdfast_transport_certificate_expiry_seconds{job="holdfast-b", peer="peer-1"}', values: 1210000x80}
      - {series: 'holdfast_secrets_failing{job="holdfast-b", peer="peer-1", keys="tls"}', values: 0x20 1x60}
      - {series: 'holdfast_audit_file_failing{job="holdfast-b", peer="peer-1"}', values: 0x20 1x60}
      - {series: 'holdfast_audit_failures_total{job="holdfast-b", peer="peer-2"}', values: 0x20 0+1x60}
      - {series: 'holdfast_log_lines_dropped_total{job="holdfast-b", peer="peer-1"}', values: 0x20 0+1x60}
      - {series: 'holdfast_storage_disk_size_bytes{job="holdfast-b", peer="peer-1"}', values: 4000000000x80}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-b", peer="peer-1", le="0.01"}', values: 0+100x20 2000x60}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-b", peer="peer-1", le="1"}', values: 0+100x80}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-b", peer="peer-1", le="+Inf"}', values: 0+100x80}
    promql_expr_test:
      - {expr: count(ALERTS) or vector(0), eval_time: 5m, exp_samples: [{labels: '{}', value: 0}]}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="HoldfastAuditFailing"}', value: 2}
          - {labels: '{alertname="HoldfastLogDropped"}', value: 1}
          - {labels: '{alertname="HoldfastSecretsFailing"}', value: 1}
          - {labels: '{alertname="HoldfastCertificateExpiring"}', value: 2}
          - {labels: '{alertname="HoldfastDataDamaged"}', value: 1}
          - {labels: '{alertname="HoldfastDataRepaired"}', value: 3}
          - {labels: '{alertname="HoldfastDiskFull"}', value: 1}
          - {labels: '{alertname="HoldfastDiskSlow"}', value: 1}
          - {labels: '{alertname="HoldfastLeaderChanges"}', value: 1}
          - {labels: '{alertname="HoldfastLockHeldLong"}', value: 1}
          - {labels: '{alertname="HoldfastNoLeader"}', value: 1}
          - {labels: '{alertname="HoldfastPeerDegraded"}', value: 1}
          - {labels: '{alertname="HoldfastPeerDown"}', value: 1}
          - {labels: '{alertname="HoldfastPeerNotReady"}', value: 1}
          - {labels: '{alertname="HoldfastRequestsRefused"}', value: 1}
          - {labels: '{alertname="HoldfastSessionsExpire"}', value: 1}

  - name: a rollout that takes three minutes for each peer, and a peer without a target that stays away across an election
    interval: 15s
    input_series:
      - {series: 'holdfast_peer_voter_silent{job="holdfast-a", peer="peer-1", voter="peer-3"}', values: 1x12 stale}
      - {series: 'holdfast_peer_voter_silent{job="holdfast-a", peer="peer-1", voter="peer-2"}', values: _x12 1x12 stale}
      - {series: 'holdfast_peer_voter_silent{job="holdfast-a", peer="peer-2", voter="peer-1"}', values: _x24 1x12 stale}
      - {series: 'holdfast_peer_voter_silent{job="holdfast-b", peer="peer-1", voter="peer-3"}', values: 1x12 stale}
      - {series: 'holdfast_peer_voter_silent{job="holdfast-b", peer="peer-2", voter="peer-3"}', values: _x15 1x15 stale}
    promql_expr_test:
      - expr: max_over_time(ALERTS{job="holdfast-a", alertstate="firing"}[15m])
        eval_time: 15m
        exp_samples: []
    alert_rule_test:
      - alertname: HoldfastPeerMissing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: holdfast-b, voter: peer-3, severity: warning}
            exp_annotations:
              summary: The leader of holdfast-b does not hear from peer-3
              description: The peer is down, not scheduled or cut off. The cluster tolerates one failure fewer.
              runbook_url: docs/monitoring.md#holdfastpeermissing
      - {alertname: HoldfastPeerMissing, eval_time: 10m, exp_alerts: []}

  - name: a disk that is 95% full is reported with its free space
    interval: 1m
    input_series:
      - {series: 'holdfast_storage_disk_free_bytes{job="holdfast-a", peer="peer-1"}', values: 500000000x6}
      - {series: 'holdfast_storage_disk_size_bytes{job="holdfast-a", peer="peer-1"}', values: 10000000000x6}
    alert_rule_test:
      - alertname: HoldfastDiskFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: holdfast-a, peer: peer-1, severity: warning}
            exp_annotations:
              summary: The disk of peer-1 of holdfast-a has 500MB left
              description: Below 64 MB a peer rejects new locks; with a full disk it stops participating.
              runbook_url: docs/monitoring.md#holdfastdiskfull

  - name: a copy that two peers report
    interval: 15s
    input_series:
      - {series: 'holdfast_transport_duplicate{job="holdfast-a", peer="peer-1", to="peer-2"}', values: 0x20}
      - {series: 'holdfast_transport_duplicate{job="holdfast-a", peer="peer-1", to="peer-3", address="lock-3:7800", other_address="192.0.2.9"}', values: 1x20}
      - {series: 'holdfast_transport_duplicate{job="holdfast-a", peer="peer-2", to="peer-3", address="lock-3:7800", other_address="192.0.2.9"}', values: 1x20}
    alert_rule_test:
      - {alertname: HoldfastPeerDuplicated, eval_time: 45s, exp_alerts: []}
      - alertname: HoldfastPeerDuplicated
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: holdfast-a, to: peer-3, address: "lock-3:7800", other_address: 192.0.2.9, severity: critical}
            exp_annotations:
              summary: Two processes run as peer-3 of holdfast-a, at lock-3:7800 and connecting from 192.0.2.9
              description: A copy of the peer's machine or data directory was started. Stop the copy.
              runbook_url: docs/monitoring.md#holdfastpeerduplicated

  - name: an upgrade that ends after 50 minutes, one that stays unfinished, and a peer that replays its log
    interval: 1m
    input_series:
      - {series: 'holdfast_peer_feature_level_supported{job="holdfast-a", peer="peer-1"}', values: 8x90}
      - {series: 'holdfast_peer_feature_level{job="holdfast-a", peer="peer-1"}', values: 6x50 8x39}
      - {series: 'holdfast_peer_feature_level_supported{job="holdfast-a", peer="peer-2"}', values: 8x90}
      - {series: 'holdfast_peer_feature_level{job="holdfast-a", peer="peer-2"}', values: 0x90}
      - {series: 'holdfast_peer_feature_level_supported{job="holdfast-b", peer="peer-1"}', values: 8x90}
      - {series: 'holdfast_peer_feature_level{job="holdfast-b", peer="peer-1"}', values: 6x90}
    alert_rule_test:
      - {alertname: HoldfastFeatureLevelHeldBack, eval_time: 59m, exp_alerts: []}
      - alertname: HoldfastFeatureLevelHeldBack
        eval_time: 80m
        exp_alerts:
          - exp_labels: {job: holdfast-b, severity: warning}
            exp_annotations:
              summary: Cluster holdfast-b has not enabled feature level 8 for an hour
              description: An upgrade is unfinished, or a member is down. 'holdfast status' names the member.
              runbook_url: docs/monitoring.md#holdfastfeaturelevelheldback

  - name: a job that only a peer without the leader takes for overdue, and two that are overdue across an election
    interval: 1m
    input_series:
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-1"}', values: 1x20}
      - {series: 'holdfast_peer_jobs_overdue{job="holdfast-a", peer="peer-1"}', values: 0x20}
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-2"}', values: 0x20}
      - {series: 'holdfast_peer_jobs_overdue{job="holdfast-a", peer="peer-2"}', values: 1x20}
      - {series: 'holdfast_peer_leader{job="holdfast-b", peer="peer-1"}', values: 1x7 0x12}
      - {series: 'holdfast_peer_jobs_overdue{job="holdfast-b", peer="peer-1"}', values: 0x4 2x10 0x4}
      - {series: 'holdfast_peer_leader{job="holdfast-b", peer="peer-2"}', values: 0x7 1x12}
      - {series: 'holdfast_peer_jobs_overdue{job="holdfast-b", peer="peer-2"}', values: 0x4 2x10 0x4}
    alert_rule_test:
      - {alertname: HoldfastJobOverdue, eval_time: 9m, exp_alerts: []}
      - alertname: HoldfastJobOverdue
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: holdfast-b, severity: warning}
            exp_annotations:
              summary: 2 scheduled job(s) of holdfast-b had no success for a whole period
              description: The console and 'holdfast jobs' show which jobs, and how their last attempts ended.
              runbook_url: docs/monitoring.md#holdfastjoboverdue
      - {alertname: HoldfastJobOverdue, eval_time: 18m, exp_alerts: []}

  - name: a lagging follower raises no alert, and the leader's alerts outlast its crash and an election
    interval: 1m
    input_series:
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-1"}', values: 1x4 stale}
      - {series: 'holdfast_peer_leader{job="holdfast-a", peer="peer-2"}', values: 0x5 1x4}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", peer="peer-2", state="late"}', values: 1x3 0x6}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", peer="peer-1", state="missed", lock="report"}', values: 1x4 stale}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", peer="peer-2", state="missed", lock="report"}', values: 1x7 stale}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", peer="peer-1", state="missed"}', values: 3x4 stale}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", peer="peer-2", state="missed"}', values: 3x7 0x2}
    alert_rule_test:
      - {alertname: HoldfastJobLate, eval_time: 3m, exp_alerts: []}
      - alertname: HoldfastJobMissed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: holdfast-a, lock: report, severity: warning}
            exp_annotations:
              summary: "Missed period in holdfast-a: report"
              description: A period ended without a success. A later success does not make up for it. See 'holdfast jobs --check'.
              runbook_url: docs/monitoring.md#holdfastjobmissed
          - exp_labels: {job: holdfast-a, severity: warning}
            exp_annotations:
              summary: "Missed period in holdfast-a: 3 job(s)"
              description: A period ended without a success. A later success does not make up for it. See 'holdfast jobs --check'.
              runbook_url: docs/monitoring.md#holdfastjobmissed
      - {alertname: HoldfastJobMissed, eval_time: 8m, exp_alerts: []}

  - name: each limit alerts from 80% and from its first refusal, until it is relieved
    interval: 1m
    input_series:
      - {series: 'holdfast_peer_share_used_percent{job="holdfast-a", peer="peer-1"}', values: 79x4 80x4 10x9}
      - {series: 'holdfast_peer_limit_refusals_total{job="holdfast-a", peer="peer-1"}', values: 0x7 1x11}
      - {series: 'holdfast_peer_limit_used_percent{job="holdfast-b", peer="peer-1"}', values: 79x4 80x4 10x9}
      - {series: 'holdfast_gateway_watches_refused_total{job="holdfast-b", peer="peer-1"}', values: 0x7 1x11}
      - {series: 'holdfast_gateway_connections_used_percent{job="holdfast-c", peer="peer-1"}', values: 79x4 80x4 10x9}
      - {series: 'holdfast_gateway_connections_refused_total{job="holdfast-c", peer="peer-1"}', values: 0x7 1x11}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"HoldfastLimit.*", alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname=~"HoldfastLimit.*", alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="HoldfastLimitNearlyReached"}', value: 3}
      - expr: count by (alertname) (ALERTS{alertname=~"HoldfastLimit.*", alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="HoldfastLimitNearlyReached"}', value: 3}
          - {labels: '{alertname="HoldfastLimitExceeded"}', value: 3}
      - expr: count by (alertname) (ALERTS{alertname=~"HoldfastLimit.*", alertstate="firing"})
        eval_time: 15m
        exp_samples: []

  - name: commits must be slow mostly, and for long
    interval: 15s
    input_series:
      - {series: 'holdfast_peer_commit_seconds_bucket{job="slow", le="0.1"}', values: 0+4x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="slow", le="0.25"}', values: 0+10x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="slow", le="+Inf"}', values: 0+10x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="zones", le="0.1"}', values: 0+9x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="zones", le="0.25"}', values: 0+10x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="zones", le="+Inf"}', values: 0+10x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="once", le="0.1"}', values: 0x80}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="once", le="0.25"}', values: 0x20 1x60}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="once", le="+Inf"}', values: 0x20 1x60}
    promql_expr_test:
      - expr: max by (job) (max_over_time(ALERTS{alertname="HoldfastCommitsSlow", alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: [{labels: '{job="slow"}', value: 1}]

  - name: every rule keeps the namespace
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast-a", namespace="shop"}', values: 0x5}
      - {series: 'holdfast_peer_ready{job="holdfast-a", namespace="shop"}', values: 0x5}
      - {series: 'holdfast_storage_disk_free_bytes{job="holdfast-a", namespace="shop"}', values: 0x5}
      - {series: 'holdfast_peer_feature_level{job="holdfast-a", namespace="shop"}', values: 0x5}
      - {series: 'holdfast_peer_share_used_percent{job="holdfast-a", namespace="shop"}', values: 1000x5}
      - {series: 'holdfast_peer_contended_hold_seconds{job="holdfast-a", namespace="shop"}', values: 1000x5}
      - {series: 'holdfast_peer_jobs_capacity_used_percent{job="holdfast-a", namespace="shop"}', values: 1000x5}
      - {series: 'holdfast_peer_degraded{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_storage_damaged{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_peer_voter_silent{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_transport_duplicate{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_peer_jobs_overdue{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_peer_feature_level_supported{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_gateway_certificate_expiry_seconds{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_transport_certificate_expiry_seconds{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_secrets_failing{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_audit_file_failing{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_peer_leader{job="holdfast-a", namespace="shop"}', values: 1x5}
      - {series: 'holdfast_storage_repairs_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_peer_leader_changes_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_gateway_overloaded_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_peer_limit_refusals_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_peer_sessions_expired_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_log_lines_dropped_total{job="holdfast-a", namespace="shop"}', values: 0+60x5}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-a", namespace="shop", le="1"}', values: 0+60x5}
      - {series: 'holdfast_storage_commit_seconds_bucket{job="holdfast-a", namespace="shop", le="+Inf"}', values: 0+60x5}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="holdfast-a", namespace="shop", le="1"}', values: 0+60x5}
      - {series: 'holdfast_peer_commit_seconds_bucket{job="holdfast-a", namespace="shop", le="+Inf"}', values: 0+60x5}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", namespace="shop", state="failing"}', values: 1x5}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", namespace="shop", state="late"}', values: 1x5}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", namespace="shop", state="overrunning"}', values: 1x5}
      - {series: 'holdfast_peer_jobs_in_trouble{job="holdfast-a", namespace="shop", state="missed"}', values: 1x5}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS)
        eval_time: 5m
        exp_samples: [{labels: '{namespace="shop"}', value: 29}]

  - name: a cluster that spans namespaces is judged as a whole
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast-a", namespace="east"}', values: 1x5}
      - {series: 'up{job="holdfast-a", namespace="west"}', values: 1x5}
      - {series: 'up{job="holdfast-a", namespace="north"}', values: 0x5}
      - {series: 'holdfast_peer_leader{job="holdfast-a", namespace="east"}', values: 1x5}
      - {series: 'holdfast_peer_leader{job="holdfast-a", namespace="west"}', values: 0x5}
    alert_rule_test:
      - {alertname: HoldfastNoLeader, eval_time: 5m, exp_alerts: []}
