# Alert rules for Prometheus. Scrape /metrics on each admin port with a token that has any access role, in one job per cluster or shard.
# A member that is down reports no metrics, so the availability rules also use the metric "up".
groups:
  - name: concord
    rules:
      - alert: ConcordServesNothing
        expr: >-
          max by (job) (concord_member_serving or on (job, instance)
          (0 * up and on (job, instance) present_over_time(concord_member_serving[7d]))) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No member of {{ $labels.job }} can serve
          description: There is no leader or no quorum. /health/ready of each member gives the reason.
      - alert: ConcordMemberDown
        expr: >-
          concord_member_serving == 0
          or on (job, instance) (up == 0 and on (job, instance) present_over_time(concord_member_serving[7d]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The member at {{ $labels.instance }} of {{ $labels.job }} is down or cannot serve
          description: It has stopped, is partitioned, or has a full disk. Another failure may cost the cluster its quorum.
      - alert: ConcordElections
        expr: max by (cluster) (increase(concord_raft_elections_total[7d])) > 3
        labels: {severity: warning}
        annotations:
          summary: More than 3 leader changes in {{ $labels.cluster }} in a week
          description: Check for GC pauses, CPU starvation, a slow disk or packet loss.
      - alert: ConcordCertificateExpires
        expr: concord_tls_expiring == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The TLS {{ $labels.kind }} of {{ $labels.instance }} expires soon, or has expired
          description: Open connections outlive it, but new ones fail, as at the next failover. Replace the files; no restart is needed.
      - alert: ConcordLag
        expr: concord_raft_lag_seconds > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The member {{ $labels.member }} of {{ $labels.cluster }} lags {{ $value | humanizeDuration }} behind
          description: It has lost contact with the leader, or applies entries more slowly than the leader appends them.
      - alert: ConcordSlowWrites
        expr: histogram_quantile(0.95, sum by (cluster, le) (rate(concord_append_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 5 % of the writes of {{ $labels.cluster }} take longer than {{ $value | humanizeDuration }}
          description: Check for slow fsync, network latency, or an unreachable member that still holds a read lease.
      - alert: ConcordAvailability
        expr: >-
          sum by (job) (sum_over_time(concord_member_serving[7d]))
          / sum by (job) (count_over_time(up[7d])) < 0.999
        labels: {severity: warning}
        annotations:
          summary: The members of {{ $labels.job }} were available for {{ $value | humanizePercentage }} of the last week
      - alert: ConcordFailedWrites
        expr: >-
          sum by (cluster) (rate(concord_append_seconds_count{result!="ok"}[30m]))
          / sum by (cluster) (rate(concord_append_seconds_count[30m])) > 0.001
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes of {{ $labels.cluster }} fail"
      - alert: ConcordUnknownOutcomes
        expr: sum by (cluster, instance) (increase(concord_write_seconds_count{result="unknown"}[1h])) > 0
        labels: {severity: info}
        annotations:
          summary: Writes from {{ $labels.instance }} have an unknown outcome
          description: They may or may not have been applied. Check the operations that are not idempotent.
      - alert: ConcordMemoryNearlyFull
        expr: >-
          max by (cluster) ((concord_memory_used_bytes{area="data"} - ignoring (area) concord_memory_evictable_bytes)
          / concord_memory_data_limit_bytes) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Data that cannot be evicted takes {{ $value | humanizePercentage }} of the data limit of {{ $labels.cluster }}
          description: At the limit writes are refused. Remove entries, give caches max-entries or a TTL, or raise memory.max and the heap.
      - alert: ConcordWritesRefused
        expr: sum by (cluster) (increase(concord_memory_refused_writes_total[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: The cluster {{ $labels.cluster }} refuses writes because it is full
          description: Reads and removals work. Remove entries, give caches max-entries or a TTL, or raise memory.max and the heap.
      - alert: ConcordFatalError
        expr: concord_fatal_error == 1
        labels: {severity: critical}
        annotations:
          summary: An Error has killed a Concord thread at {{ $labels.instance }}
          description: Restart the process. Its log and its health check name the thread and the error.
      - alert: ConcordRebalanceBlocked
        expr: max by (job, cluster) (concord_rebalance_blocked) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The shards of {{ $labels.cluster }} cannot be balanced
          description: A shard is unreachable, is full, denies access or has lost data, or the clocks differ. "concord shards list" gives the reason.
      # Applications export this metric; servers do not.
      - alert: ConcordSqlChangesBypass
        expr: concord_sql_changes_bypassing == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Reads at {{ $labels.instance }} bypass the second-level cache
          description: Polling for SQL changes is behind, or a trigger is missing, disabled or outdated. The application's log and health check give the reason.
      # Applications export these metrics too. Beside a writer that is cut off, the lease comes and goes.
      - alert: ConcordOutboxLeaseLost
        expr: avg_over_time(concord_outbox_lease_held[5m]) < 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} often lacks its outbox lease, and reads from the database"
          description: The store is down, or an instance is frozen or cut off from it. The application's log gives the cause.
      - alert: ConcordOutboxWrites
        expr: sum without (outcome) (rate(concord_outbox_writes_total[2m])) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps committing without the store"
          description: If other instances reach the store, stop this one. Its commits cost all instances their hits.
      # Applications export the first metric, and members the second for their clients. A counter may first appear above 0, which
      # increase() does not see, and it ends with its process.
      - alert: ConcordWrongHits
        expr: |
          max by (cache, role) (
            increase(concord_role_wrong_hits_total[15m]) > 0
            or (max_over_time(concord_role_wrong_hits_total[15m]) > 0 unless concord_role_wrong_hits_total offset 15m)
            or increase(concord_client_role_wrong_hits_total[15m]) > 0
            or (max_over_time(concord_client_role_wrong_hits_total[15m]) > 0 unless concord_client_role_wrong_hits_total offset 15m)
          )
        labels: {severity: critical}
        annotations:
          summary: Cached data of {{ $labels.role }} differed from the database
          description: The entries found were evicted, but others may be stale. Look for a writer that bypasses the cache; the application's log names the attributes.
