# Unit tests of the alert rules: promtool test rules docs/monitoring/alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="concord", instance="a"}', values: '1x600'}
      - {series: 'up{job="concord", instance="b"}', values: '1x600'}
      - {series: 'up{job="node", instance="a"}', values: '0x600'}
      - {series: 'concord_member_serving{job="concord", instance="a", cluster="c", member="a"}', values: '1x600'}
      - {series: 'concord_member_serving{job="concord", instance="b", cluster="c", member="b"}', values: '1x600'}
      - {series: 'concord_raft_elections_total{job="concord", instance="a", cluster="c", member="a"}', values: '1x100 2x200 3x300'}
      - {series: 'concord_raft_lag_seconds{job="concord", instance="a", cluster="c", member="a"}', values: '0.2x600'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="0.05"}', values: '0+96x600'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="0.5"}', values: '0+100x600'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="+Inf"}', values: '0+100x600'}
    alert_rule_test:
      - {eval_time: 9h, alertname: ConcordServesNothing}
      - {eval_time: 9h, alertname: ConcordMemberDown}
      - {eval_time: 9h, alertname: ConcordElections}
      - {eval_time: 9h, alertname: ConcordLag}
      - {eval_time: 9h, alertname: ConcordSlowWrites}
      - {eval_time: 9h, alertname: ConcordAvailability}

  - name: one member goes down, then both
    interval: 1m
    input_series:
      - {series: 'up{job="concord", instance="a"}', values: '1x20 0x60'}
      - {series: 'up{job="concord", instance="b"}', values: '1x60 0x20'}
      - {series: 'concord_member_serving{job="concord", instance="a", cluster="c", member="a"}', values: '1x20 stale'}
      - {series: 'concord_member_serving{job="concord", instance="b", cluster="c", member="b"}', values: '1x60 stale'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="ConcordMemberDown", alertstate="firing"}', eval_time: 19m}
      - expr: ALERTS{alertname="ConcordMemberDown", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConcordMemberDown", alertstate="firing", job="concord", instance="a", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="ConcordServesNothing", alertstate="firing"}', eval_time: 40m}
      - expr: ALERTS{alertname="ConcordServesNothing", alertstate="firing"}
        eval_time: 70m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConcordServesNothing", alertstate="firing", job="concord", severity="critical"}', value: 1}
      - expr: ALERTS{alertname="ConcordAvailability", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="ConcordAvailability", alertstate="firing", job="concord", severity="warning"}', value: 1}

  - name: elections, lag and slow writes
    interval: 1m
    input_series:
      - {series: 'concord_raft_elections_total{job="concord", instance="a", cluster="c", member="a"}', values: '1x9 2x9 3x9 4x9 6x30'}
      - {series: 'concord_raft_lag_seconds{job="concord", instance="b", cluster="c", member="b"}', values: '1.5x70'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="0.05"}', values: '0+90x70'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="0.5"}', values: '0+100x70'}
      - {series: 'concord_append_seconds_bucket{job="concord", instance="a", cluster="c", le="+Inf"}', values: '0+100x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="ConcordElections"}', value: 1}
          - {labels: '{alertname="ConcordLag"}', value: 1}
          - {labels: '{alertname="ConcordSlowWrites"}', value: 1}

  - name: memory; a cluster that evicts is not full, and the lowest data limit applies
    interval: 1m
    input_series:
      - {series: 'concord_memory_used_bytes{job="concord", instance="a", cluster="evicting", area="data"}', values: '95x60'}
      - {series: 'concord_memory_evictable_bytes{job="concord", instance="a", cluster="evicting"}', values: '80x60'}
      - {series: 'concord_memory_data_limit_bytes{job="concord", instance="a", cluster="evicting"}', values: '100x60'}
      - {series: 'concord_memory_refused_writes_total{job="concord", instance="a", cluster="evicting"}', values: '0x60'}
      - {series: 'concord_memory_used_bytes{job="concord", instance="b", cluster="full", area="data"}', values: '50x10 95x30 50x20'}
      - {series: 'concord_memory_evictable_bytes{job="concord", instance="b", cluster="full"}', values: '0x62'}
      - {series: 'concord_memory_data_limit_bytes{job="concord", instance="b", cluster="full"}', values: '200x62'}
      - {series: 'concord_memory_refused_writes_total{job="concord", instance="b", cluster="full"}', values: '0x30 1+1x5 6x30'}
      - {series: 'concord_memory_used_bytes{job="concord", instance="c", cluster="full", area="data"}', values: '50x10 95x30 50x20'}
      - {series: 'concord_memory_evictable_bytes{job="concord", instance="c", cluster="full"}', values: '0x62'}
      - {series: 'concord_memory_data_limit_bytes{job="concord", instance="c", cluster="full"}', values: '100x62'}
      - {series: 'concord_memory_refused_writes_total{job="concord", instance="c", cluster="full"}', values: '0x62'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ConcordMemoryNearlyFull", cluster="full"}', value: 1}
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="ConcordMemoryNearlyFull", cluster="full"}', value: 1}
          - {labels: '{alertname="ConcordWritesRefused", cluster="full"}', value: 1}
      - {expr: ALERTS, eval_time: 55m}

  - name: a thread dies
    interval: 1m
    input_series:
      - {series: 'concord_fatal_error{job="concord", instance="a", cluster="c"}', values: '0x10 1x10'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="ConcordFatalError", instance="a"}', value: 1}

  - name: a rebalance is blocked, first briefly
    interval: 1m
    input_series:
      - {series: 'concord_rebalance_blocked{job="home", instance="a", cluster="c"}', values: '0x4 1x2 0x6 1x14 0x10'}
      - {series: 'concord_rebalance_blocked{job="home", instance="b", cluster="c"}', values: '0x4 1x2 0x6 1x14 0x10'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 7m}
      - {expr: ALERTS, eval_time: 12m}
      - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ConcordRebalanceBlocked", cluster="c"}', value: 1}
      - {expr: ALERTS, eval_time: 35m}

  - name: one application bypasses the cache, first briefly
    interval: 1m
    input_series:
      - {series: 'concord_sql_changes_bypassing{job="shop", instance="a", member="client"}', values: '0x4 1x1 0x4 1x9 0x9'}
      - {series: 'concord_sql_changes_bypassing{job="shop", instance="b", member="client"}', values: '0x31'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 6m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ConcordSqlChangesBypass", instance="a"}', value: 1}
      - {expr: ALERTS, eval_time: 25m}

  - name: a failover raises no outbox alert; later, instance a is cut off and b loses its lease at times
    interval: 15s
    input_series:
      - {series: 'concord_outbox_lease_held{job="shop", instance="b"}', values: '1x19 0 1x18 0x3 1x1 0x3 1x1 0x3 1x1 0x5 1x59'}
      - {series: 'concord_outbox_writes_total{job="shop", instance="a", outcome="written"}', values: '0x19 5x19 9+4x23 101x59'}
      - {series: 'concord_outbox_writes_total{job="shop", instance="b", outcome="written"}', values: '0x19 5x103'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[9m])', eval_time: 9m}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ConcordOutboxLeaseLost", instance="b"}', value: 1}
          - {labels: '{alertname="ConcordOutboxWrites", instance="a"}', value: 1}
      - {expr: ALERTS, eval_time: 25m}

  - name: wrong hits, in counters that rise or first appear at 1; one alert if a client and its member both count
    interval: 1m
    input_series:
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Right"}', values: '0x50'}
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Rises"}', values: '0x19 1x30'}
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Appears"}', values: '_x20 1x30'}
      - {series: 'concord_client_role_wrong_hits_total{instance="a", cache="c", role="ClientRises"}', values: '0x19 1x30'}
      - {series: 'concord_client_role_wrong_hits_total{instance="a", cache="c", role="ClientAppears"}', values: '_x20 1x30'}
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Both"}', values: '0x19 1x30'}
      - {series: 'concord_client_role_wrong_hits_total{instance="a", cache="c", role="Both"}', values: '_x20 1x30'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m}
      - expr: count by (alertname, role) (ALERTS{alertstate="firing"})
        eval_time: 21m
        exp_samples:
          - {labels: '{alertname="ConcordWrongHits", role="Rises"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="Appears"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="ClientRises"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="ClientAppears"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="Both"}', value: 1}
      - {expr: ALERTS, eval_time: 40m}

  - name: the alert for a wrong hit outlasts the process that counted it
    interval: 1m
    input_series:
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Rises"}', values: '0x19 1 stale'}
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Appears"}', values: '_x20 1 stale'}
      - {series: 'concord_role_wrong_hits_total{instance="app", cache="c", role="Restarts"}', values: '_x20 1 0x30'}
      - {series: 'concord_client_role_wrong_hits_total{instance="a", cache="c", role="ClientAppears"}', values: '_x20 1 stale'}
    promql_expr_test:
      - expr: count by (alertname, role) (ALERTS{alertstate="firing"})
        eval_time: 33m
        exp_samples:
          - {labels: '{alertname="ConcordWrongHits", role="Rises"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="Appears"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="Restarts"}', value: 1}
          - {labels: '{alertname="ConcordWrongHits", role="ClientAppears"}', value: 1}
      - {expr: ALERTS, eval_time: 36m}

  - name: a certificate enters the last part of its lifetime, and is renewed
    interval: 1m
    input_series:
      - {series: 'concord_tls_expiring{job="shop", instance="a", kind="certificate"}', values: '0x10 1x20 0x10'}
      - {series: 'concord_tls_expiring{job="shop", instance="a", kind="authority"}', values: '0x42'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ConcordCertificateExpires", kind="certificate"}', value: 1}
      - {expr: ALERTS, eval_time: 40m}
