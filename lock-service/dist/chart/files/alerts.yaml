# Alerts for one or more Holdfast clusters. Prometheus must scrape each cluster as a separate job whose name starts
# with 'holdfast'. docs/monitoring.md has a runbook for each alert.
# Every alert keeps the label 'namespace', by which the Prometheus Operator routes it to a team's receiver.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoLeader
        expr: >-
          (sum by (job, namespace) (holdfast_peer_leader) unless on (job) holdfast_peer_leader == 1)
          or (sum by (job, namespace) (up{job=~"holdfast.*"}) unless on (job) up{job=~"holdfast.*"} == 1)
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ $labels.job }} has no leader
          description: No lock can be acquired. Fewer than a majority of the peers are up and connected.
          runbook_url: docs/monitoring.md#holdfastnoleader

      - alert: HoldfastPeerDegraded
        expr: holdfast_peer_degraded == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} is degraded and must be restarted"
          description: A disk operation or an integrity check failed. See its log and /health/live.
          runbook_url: docs/monitoring.md#holdfastpeerdegraded

      - alert: HoldfastDataDamaged
        expr: holdfast_storage_damaged == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} has damaged data that is not repaired yet"
          description: It is waiting for a quorum of the other peers, cannot replace its files, or has lost some. See its log.
          runbook_url: docs/monitoring.md#holdfastdatadamaged

      # A peer usually heals just after it starts, before its counter was ever scraped at 0.
      - alert: HoldfastDataRepaired
        expr: >-
          (holdfast_storage_healings_total > 0 and process_uptime_seconds < 86400)
          or increase(holdfast_storage_healings_total[1d]) > 0
          or increase(holdfast_storage_repairs_total[1d]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} repaired damaged data in the last day"
          description: Nothing was lost, but its disk may be failing.
          runbook_url: docs/monitoring.md#holdfastdatarepaired

      - alert: HoldfastPeerDown
        expr: up{job=~"holdfast.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The peer at {{ $labels.instance }} of {{ $labels.job }} is down
          description: The cluster stays available while a majority of the peers is up.
          runbook_url: docs/monitoring.md#holdfastpeerdown

      # Kubernetes drops the target of a pod without an address, which then has no 'up'. The window spans an election.
      - alert: HoldfastPeerMissing
        expr: max by (job, namespace, voter) (max_over_time(holdfast_peer_voter_silent[1m])) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} does not hear from {{ $labels.voter }}
          description: The peer is down, not scheduled or cut off. The cluster tolerates one failure fewer.
          runbook_url: docs/monitoring.md#holdfastpeermissing

      - alert: HoldfastPeerNotReady
        expr: holdfast_peer_ready == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} is running but not ready"
          description: It cannot reach a leader, was removed, or is still catching up. See /health/ready.
          runbook_url: docs/monitoring.md#holdfastpeernotready

      - alert: HoldfastPeerDuplicated
        expr: max by (job, namespace, to, address, other_address) (holdfast_transport_duplicate) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Two processes run as {{ $labels.to }} of {{ $labels.job }}, at {{ $labels.address }} and connecting from {{ $labels.other_address }}
          description: A copy of the peer's machine or data directory was started. Stop the copy.
          runbook_url: docs/monitoring.md#holdfastpeerduplicated

      - alert: HoldfastLeaderChanges
        expr: max by (job, namespace) (increase(holdfast_peer_leader_changes_total[10m])) > 6
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} changes frequently
          description: Each election briefly interrupts the service. Check process pauses, disks and the network.
          runbook_url: docs/monitoring.md#holdfastleaderchanges

      - alert: HoldfastDiskFull
        expr: holdfast_storage_disk_free_bytes < 0.1 * holdfast_storage_disk_size_bytes or holdfast_storage_disk_free_bytes < 256e6
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.peer }} of {{ $labels.job }} has {{ $value | humanize }}B left
          description: Below 64 MB a peer rejects new locks; with a full disk it stops participating.
          runbook_url: docs/monitoring.md#holdfastdiskfull

      - alert: HoldfastDiskSlow
        expr: histogram_quantile(0.99, sum by (job, namespace, peer, le) (rate(holdfast_storage_commit_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The p99 disk write latency of {{ $labels.peer }} of {{ $labels.job }} is {{ $value | humanizeDuration }}
          description: Every acquire and release waits for a durable write on a majority of the peers.
          runbook_url: docs/monitoring.md#holdfastdiskslow

      # The window is shorter than 'for', so that one slow commit of an idle cluster does not fire.
      - alert: HoldfastCommitsSlow
        expr: histogram_quantile(0.5, sum by (job, namespace, le) (rate(holdfast_peer_commit_seconds_bucket[3m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The median commit of {{ $labels.job }} takes over 100 ms
          description: Every acquire and release waits that long. Compare the leader's round trips with the disks' latency.
          runbook_url: docs/monitoring.md#holdfastcommitsslow

      - alert: HoldfastRequestsRefused
        expr: sum by (job, namespace, peer) (rate(holdfast_gateway_overloaded_total[5m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} is rejecting requests"
          description: A client exceeds its share of in-flight requests, or the peer is overloaded.
          runbook_url: docs/monitoring.md#holdfastrequestsrefused

      - alert: HoldfastLimitNearlyReached
        expr: >-
          max by (job, namespace) (holdfast_peer_share_used_percent >= 80
          or holdfast_peer_limit_used_percent >= 80
          or holdfast_gateway_connections_used_percent >= 80)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A limit of {{ $labels.job }}, or a client's share of it, is {{ $value }}% full
          description: Requests are refused from 100%. The peers' logs name the limit.
          runbook_url: docs/monitoring.md#holdfastlimitnearlyreached

      - alert: HoldfastLimitExceeded
        expr: >-
          sum by (job, namespace, peer) (increase(holdfast_peer_limit_refusals_total[5m]) > 0
          or increase(holdfast_gateway_watches_refused_total[5m]) > 0
          or increase(holdfast_gateway_connections_refused_total[5m]) > 0)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} of {{ $labels.job }} has refused clients because of a limit"
          description: The peer's log names the limit and the client.
          runbook_url: docs/monitoring.md#holdfastlimitexceeded

      - alert: HoldfastSessionsExpire
        expr: max by (job, namespace) (rate(holdfast_peer_sessions_expired_total[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Sessions of {{ $labels.job }} are expiring
          description: "{{ $value | humanize }} sessions per second expire because their clients send no keep-alives."
          runbook_url: docs/monitoring.md#holdfastsessionsexpire

      - alert: HoldfastLockHeldLong
        expr: max by (job, namespace) (holdfast_peer_contended_hold_seconds) > 15 * 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A lock of {{ $labels.job }} has been held for {{ $value | humanizeDuration }} and has waiters
          description: Its holder may be stuck. The console and 'holdfast top' show which lock it is.
          runbook_url: docs/monitoring.md#holdfastlockheldlong

      # Each peer judges by its own clock and state. The leader's state is current.
      - alert: HoldfastJobOverdue
        expr: max by (job, namespace) (holdfast_peer_jobs_overdue * holdfast_peer_leader) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} scheduled job(s) of {{ $labels.job }} had no success for a whole period"
          description: The console and 'holdfast jobs' show which jobs, and how their last attempts ended.
          runbook_url: docs/monitoring.md#holdfastjoboverdue

      # The next four rules ignore followers, which may lag, but only while there is a leader. So an election does not
      # interrupt an alert. The series without the label 'lock' counts the jobs that are not named.
      - alert: HoldfastJobFailing
        expr: >-
          max by (job, namespace, lock) (holdfast_peer_jobs_in_trouble{state="failing"}
          unless on (job, peer) (holdfast_peer_leader == 0 and on (job) holdfast_peer_leader == 1)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Failing in {{ $labels.job }}: {{ with $labels.lock }}{{ . }}{{ else }}{{ $value }} job(s){{ end }}"
          description: The last attempt failed, and nobody is retrying. See 'holdfast jobs --check'.
          runbook_url: docs/monitoring.md#holdfastjobfailing

      # A late job is failing between two attempts, and overrunning in a retry after its period. Neither resets this alert.
      - alert: HoldfastJobLate
        expr: >-
          max by (job, namespace, lock) ((holdfast_peer_jobs_in_trouble{state="late"} > 0
          or max_over_time(holdfast_peer_jobs_in_trouble{state="late"}[2m])
          and ignoring (state) holdfast_peer_jobs_in_trouble{state=~"failing|overrunning"} > 0)
          unless on (job, peer) (holdfast_peer_leader == 0 and on (job) holdfast_peer_leader == 1)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Late in {{ $labels.job }}: {{ with $labels.lock }}{{ . }}{{ else }}{{ $value }} job(s){{ end }}"
          description: The due time and the grace have passed, and the job has not started or is being retried. See 'holdfast jobs --check'.
          runbook_url: docs/monitoring.md#holdfastjoblate

      - alert: HoldfastJobOverrunning
        expr: >-
          max by (job, namespace, lock) (holdfast_peer_jobs_in_trouble{state="overrunning"}
          unless on (job, peer) (holdfast_peer_leader == 0 and on (job) holdfast_peer_leader == 1)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Overrunning in {{ $labels.job }}: {{ with $labels.lock }}{{ . }}{{ else }}{{ $value }} job(s){{ end }}"
          description: A run has outlasted its period, and blocks the next one. See 'holdfast jobs --check'.
          runbook_url: docs/monitoring.md#holdfastjoboverrunning

      - alert: HoldfastJobMissed
        expr: >-
          max by (job, namespace, lock) (holdfast_peer_jobs_in_trouble{state="missed"}
          unless on (job, peer) (holdfast_peer_leader == 0 and on (job) holdfast_peer_leader == 1)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Missed period in {{ $labels.job }}: {{ with $labels.lock }}{{ . }}{{ else }}{{ $value }} job(s){{ end }}"
          description: A period ended without a success. A later success does not make up for it. See 'holdfast jobs --check'.
          runbook_url: docs/monitoring.md#holdfastjobmissed

      - alert: HoldfastJobCapacity
        expr: max by (job, namespace) (holdfast_peer_jobs_capacity_used_percent) >= 80
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The records of jobs in {{ $labels.job }} use {{ $value }}% of their capacity
          description: New jobs are refused from 100%. Retire unused jobs, or raise the limits.
          runbook_url: docs/monitoring.md#holdfastjobcapacity

      # Peers of earlier releases publish neither metric, so one upgraded peer is enough to notice.
      - alert: HoldfastFeatureLevelHeldBack
        expr: >-
          max by (job, namespace) (holdfast_peer_feature_level_supported)
          > on (job) group_left () max by (job) (holdfast_peer_feature_level)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ $labels.job }} has not enabled feature level {{ $value }} for an hour
          description: An upgrade is unfinished, or a member is down. 'holdfast status' names the member.
          runbook_url: docs/monitoring.md#holdfastfeaturelevelheldback

      - alert: HoldfastCertificateExpiring
        expr: (holdfast_gateway_certificate_expiry_seconds > 0) - time() < 14 * 86400
        labels:
          severity: warning
          port: client
        annotations:
          summary: A client-port certificate or CA of {{ $labels.peer }} of {{ $labels.job }} expires in {{ $value | humanizeDuration }}
          description: Clients cannot connect to the peer once it has expired.
          runbook_url: docs/monitoring.md#holdfastcertificateexpiring

      - alert: HoldfastCertificateExpiring
        expr: (holdfast_transport_certificate_expiry_seconds > 0) - time() < 14 * 86400
        labels:
          severity: warning
          port: peer
        annotations:
          summary: A peer-port certificate or CA of {{ $labels.peer }} of {{ $labels.job }} expires in {{ $value | humanizeDuration }}
          description: The other peers cannot reconnect to it once it has expired.
          runbook_url: docs/monitoring.md#holdfastcertificateexpiring

      - alert: HoldfastSecretsFailing
        expr: holdfast_secrets_failing == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The files of {{ $labels.keys }}.* on {{ $labels.peer }} of {{ $labels.job }} do not work
          description: The peer has refused a file, or its certificate fails the check. Its log names the cause. Do not restart it.
          runbook_url: docs/monitoring.md#holdfastsecretsfailing

      - alert: HoldfastAuditFailing
        expr: holdfast_audit_file_failing == 1 or increase(holdfast_audit_failures_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Audit records of {{ $labels.peer }} of {{ $labels.job }} do not reach their destination
          description: The peer's log names the cause, and has the records that the audit file lacks.
          runbook_url: docs/monitoring.md#holdfastauditfailing

      - alert: HoldfastLogDropped
        expr: increase(holdfast_log_lines_dropped_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The log of {{ $labels.peer }} of {{ $labels.job }} drops lines
          description: The reader of its standard error has stalled or ended. The peer goes on serving.
          runbook_url: docs/monitoring.md#holdfastlogdropped
