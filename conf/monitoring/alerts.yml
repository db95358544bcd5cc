# Prometheus alert rules. Scrape every node, in a job named "quorate". See docs/reference/metrics.md.
groups:
  - name: quorate
    rules:
      - alert: QuoratePrimaryDown
        expr: max by (job, cluster) (quorate_cluster_primary_up) == 0 and min by (job, cluster) (quorate_cluster_health) == 2
        labels: {severity: critical}
        annotations:
          summary: 'No node reaches the primary of {{ $labels.cluster }}. Run: quorate-client why {{ $labels.cluster }}'

      - alert: QuorateCriticalDiagnosis
        expr: max by (job, cluster, code) (quorate_cluster_diagnoses{severity="critical"} and on (job, instance) quorate_node_leader == 1) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.code }} in {{ $labels.cluster }} has not been recovered.'

      - alert: QuorateFailoverBlocked
        expr: max by (job, cluster) (quorate_cluster_findings{code="failover_blocked"} and on (job, instance) quorate_node_leader == 1) > 0
        labels: {severity: critical}
        annotations:
          summary: 'The primary of {{ $labels.cluster }} is down, and no failover can start. Run: quorate-client status {{ $labels.cluster }}'

      - alert: QuorateFormerPrimaryWritable
        expr: max by (job, cluster) (quorate_cluster_findings{code="fenced_server_writable"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'A former primary of {{ $labels.cluster }} accepts writes.'

      - alert: QuorateErrantTransactions
        expr: max by (job, cluster) (quorate_cluster_findings{code="errant_transactions", severity="warning"} and on (job, instance) quorate_node_leader == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A server of {{ $labels.cluster }} has transactions that exist only there. Run: quorate-client status {{ $labels.cluster }}'

      - alert: QuorateRecoveryUnacknowledged
        expr: max by (job, cluster) (quorate_cluster_unacknowledged_recoveries) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }} had a recovery. Review and acknowledge it, since it can block the next one.'

      - alert: QuorateRecoveryFailed
        expr: max by (job, cluster) (quorate_cluster_last_recovery_success == 0 and quorate_cluster_unacknowledged_recoveries > 0)
        labels: {severity: critical}
        annotations:
          summary: 'The last recovery of {{ $labels.cluster }} failed.'

      - alert: QuorateRecoveryStuck
        expr: max by (job, cluster) (quorate_cluster_running_recoveries and on (job, instance) quorate_node_leader == 1) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'A recovery of {{ $labels.cluster }} is still running.'

      - alert: QuorateClusterNotReady
        expr: max by (job, cluster) (quorate_cluster_ready and on (job, instance) quorate_node_leader == 1) == 0 unless on (job, cluster) quorate_cluster_findings{code="failover_off"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }} could not fail over. Run: quorate-client readiness {{ $labels.cluster }}'

      - alert: QuorateReplicaBroken
        expr: max by (job, cluster, state) (quorate_cluster_servers{state=~"unreachable|not_replicating"} and on (job, instance) quorate_node_leader == 1) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} servers of {{ $labels.cluster }} are {{ $labels.state }}.'

      - alert: QuorateServerLeftBehind
        expr: max by (job, cluster) (quorate_cluster_servers{state="left_behind"} and on (job, instance) quorate_node_leader == 1) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'A former primary or lost replica of {{ $labels.cluster }} has not rejoined. Rejoin or forget it.'

      - alert: QuorateNodesDisagree
        expr: sum by (job) (quorate_votes{verdict!="confirmed"} and on (job, instance) quorate_node_leader == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The leader cannot reach a source, and no majority confirms the failure. See /api/v2/votes.'

      - alert: QuorateReplicationLag
        expr: max by (job, cluster) (quorate_cluster_replication_lag_seconds and on (job, instance) quorate_node_leader == 1) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A replica of {{ $labels.cluster }} is {{ $value }} s behind.'

      - alert: QuorateRecoveriesDisabled
        expr: min by (job) (quorate_recoveries_enabled) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Automatic recoveries are disabled for all clusters.'

      - alert: QuorateNoLeader
        expr: max by (job) (quorate_node_leader) == 0 or absent(quorate_node_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No Quorate node is the leader, so no primary can fail over.'

      - alert: QuorateNodeDown
        expr: up{job="quorate"} == 0 or quorate_node_healthy == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} is down or unhealthy.'

      - alert: QuorateNodeFailsCheck
        expr: quorate_node_problem{code=~"hooks_cannot_start|probes_stalled|log_output_blocked"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} fails the check {{ $labels.code }}. Its /api/health gives the reason.'

      - alert: QuorateRaftMemberDown
        expr: max by (job, member) (quorate_raft_member_up) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Raft member {{ $labels.member }} does not answer the leader.'

      - alert: QuorateStoreAlmostFull
        expr: quorate_store_used_bytes / quorate_store_quota_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The {{ $labels.part }} store of {{ $labels.instance }} is above 80% of its quota. Raise StoreQuotaMegabytes.'

      - alert: QuoratePublishingFails
        expr: quorate_kv_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Primaries cannot be published to {{ $labels.store }}; clients may use a former primary.'
