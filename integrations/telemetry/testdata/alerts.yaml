# Cases for promtool test rules.
rule_files: [../../../configs/prometheus-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: an edge that is away is told of once, though two core nodes know of it; one that is there is not
    interval: 1m
    input_series:
      - {series: 'causeway_core_attached{instance="core-1"}', values: 1x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-7",instance="core-1"}', values: 0+60x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-7",instance="core-2"}', values: 0+60x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-8",instance="core-1"}', values: 0x30}
      - {series: 'causeway_edge_lag_seconds{node="till-7",instance="core-1"}', values: 0+60x30}
    alert_rule_test:
      - {eval_time: 10m, alertname: CausewayEdgeNotHeard, exp_alerts: []}
      - eval_time: 11m
        alertname: CausewayEdgeNotHeard
        exp_alerts:
          - exp_labels: {severity: warning, node: till-7}
            exp_annotations:
              summary: till-7 has not been heard for 11m 0s
              description: It keeps what is written there. See to its link and its power; retire it if it is gone for good.
      - {eval_time: 30m, alertname: CausewayEdgeLags, exp_alerts: []}
      - {eval_time: 30m, alertname: CausewayCoreMissing, exp_alerts: []}
  - name: an edge that stays behind is told of once; one that catches up, is in sync or is not known is not
    interval: 1m
    input_series:
      - {series: 'causeway_edge_behind_seconds{node="thin",instance="core-1"}', values: 0+60x8 0x3}
      - {series: 'causeway_edge_behind_seconds{node="thin",instance="core-2"}', values: 0+60x8 0x3}
      - {series: 'causeway_edge_behind_seconds{node="bursts",instance="core-1"}', values: 0 60 120 0 60 120 180 0x5}
      - {series: 'causeway_edge_behind_seconds{node="quick",instance="core-1"}', values: 0x12}
      - {series: 'causeway_edge_behind_seconds{node="silent",instance="core-1"}', values: 0+60x4 stale}
    alert_rule_test:
      - {eval_time: 5m, alertname: CausewayEdgeBehind, exp_alerts: []}
      - eval_time: 6m
        alertname: CausewayEdgeBehind
        exp_alerts:
          - exp_labels: {severity: warning, node: thin}
            exp_annotations:
              summary: thin is attached, but has been behind the core for 6m 0s
              description: It may answer from old data. See whether its link is too slow for its spaces, and run causeway status --edge with its name.
      - {eval_time: 9m, alertname: CausewayEdgeBehind, exp_alerts: []}
  - name: an edge of 0.1.0 and one whose report was dropped have attached; one that has no time of a connection has not
    interval: 1m
    input_series:
      - {series: 'causeway_edge_unheard{node="unstarted",instance="core-1"}', values: 1x15}
      - {series: 'causeway_edge_unheard{node="old",instance="core-1"}', values: 1x15}
      - {series: 'causeway_edge_unheard{node="old",instance="core-2"}', values: 1x15}
      - {series: 'causeway_edge_last_heard_seconds{node="old",instance="core-2"}', values: 30x15}
      - {series: 'causeway_edge_unheard{node="silent",instance="core-1"}', values: 1x15}
      - {series: 'causeway_edge_last_heard_seconds{node="silent",instance="core-1"}', values: 7800000+60x15}
    promql_expr_test:
      - eval_time: 11m
        expr: count by (alertname, node) (ALERTS{alertstate="firing",node!=""})
        exp_samples:
          - {labels: '{alertname="CausewayEdgeNeverAttached",node="unstarted"}', value: 1}
          - {labels: '{alertname="CausewayEdgeNotHeard",node="silent"}', value: 1}
  - name: a file that stays away gives an alert, a steady flow of files does not
    interval: 1m
    input_series:
      - {series: 'causeway_files_to_come_seconds{instance="core-1"}', values: 0+60x70}
      - {series: 'causeway_files_to_come_seconds{instance="core-2"}', values: 20x70}
    alert_rule_test:
      - {eval_time: 60m, alertname: CausewayFilesMissing, exp_alerts: []}
      - eval_time: 61m
        alertname: CausewayFilesMissing
        exp_alerts:
          - exp_labels: {severity: warning, instance: core-1}
            exp_annotations:
              summary: core-1 has lacked a large value or an attachment for 1h 1m 0s
              description: causeway status names the sessions. An edge that is away may have the file. If it is lost, redact the message or replace the value.
  - name: a disk with too little room for its store gives an alert, one that is low during a copy of the store does not
    interval: 1m
    input_series:
      - {series: 'causeway_store_free_bytes{instance="core-1"}', values: 2e9x40}
      - {series: 'causeway_stored_bytes{instance="core-1",kind="ops"}', values: 10e9x40}
      - {series: 'causeway_store_free_bytes{instance="core-2"}', values: 20e9x19 2e9x20}
      - {series: 'causeway_stored_bytes{instance="core-2",kind="ops"}', values: 10e9x19 20e9x20}
    alert_rule_test:
      - eval_time: 35m
        alertname: CausewayDiskLow
        exp_alerts:
          - exp_labels: {severity: warning, instance: core-1}
            exp_annotations:
              summary: core-1 has only 2GB free, which is little for the size of its store
              description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
  - name: a disk that lasts 20 days gives an alert, one that lasts 200 days does not
    interval: 5m
    input_series:
      - {series: 'causeway_store_free_bytes{instance="core-1"}', values: 5760-1x400}
      - {series: 'causeway_store_free_bytes{instance="core-2"}', values: 57600-1x400}
      - {series: 'causeway_edge_free_bytes{node="till-7",instance="core-1"}', values: 5760-1x400}
      - {series: 'causeway_edge_free_bytes{node="till-7",instance="core-2"}', values: 5760-1x400}
      - {series: 'causeway_edge_free_bytes{node="till-8",instance="core-1"}', values: 57600-1x400}
    alert_rule_test:
      - {eval_time: 20h, alertname: CausewayDiskFills, exp_alerts: []}
      - eval_time: 31h
        alertname: CausewayDiskFills
        exp_alerts:
          - exp_labels: {severity: warning, instance: core-1}
            exp_annotations:
              summary: The disk of core-1 will be full within 30 days
              description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
      - eval_time: 31h
        alertname: CausewayEdgeDiskFills
        exp_alerts:
          - exp_labels: {severity: warning, node: till-7}
            exp_annotations:
              summary: The disk of till-7 will be full within 30 days
              description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
  - name: a cut link is no reason for an alert, a full disk is
    interval: 1m
    input_series:
      - {series: 'causeway_edge_degraded{node="till-7",mode="link_down"}', values: 1x30}
      - {series: 'causeway_edge_degraded{node="till-7",mode="disk_low"}', values: 1x30}
    alert_rule_test:
      - eval_time: 10m
        alertname: CausewayEdgeDegraded
        exp_alerts:
          - exp_labels: {severity: warning, node: till-7, mode: disk_low}
            exp_annotations:
              summary: till-7 says disk_low
              description: Look the mode up in docs/reference/errors.md, which says what to do.
  - name: a region that is away and one that is slow give one alert each
    interval: 1m
    input_series:
      - {series: 'causeway_region_away{peer="us",instance="eu-1"}', values: 1x30}
      - {series: 'causeway_region_away{peer="us",instance="eu-2"}', values: 1x30}
      - {series: 'causeway_region_behind_seconds{peer="us",instance="eu-1"}', values: 0+60x30}
      - {series: 'causeway_region_away{peer="ap",instance="eu-1"}', values: 0x30}
      - {series: 'causeway_region_behind_seconds{peer="ap",instance="eu-1"}', values: 90x30}
      - {series: 'causeway_region_behind_seconds{peer="eu",instance="ap-1"}', values: 0.1x30}
      - {series: 'causeway_degraded{mode="region_away",instance="eu-1"}', values: 1x30}
    alert_rule_test:
      - {eval_time: 1m, alertname: CausewayRegionAway, exp_alerts: []}
      - {eval_time: 10m, alertname: CausewayDegraded, exp_alerts: []}
      - eval_time: 10m
        alertname: CausewayRegionAway
        exp_alerts:
          - exp_labels: {severity: critical, peer: us}
            exp_annotations:
              summary: Region us does not answer a core node of another region
              description: If it is down, its edges fail over by themselves. See to its core nodes and the link; remove it only if it is lost for good.
      - eval_time: 10m
        alertname: CausewayRegionBehind
        exp_alerts:
          - exp_labels: {severity: warning, peer: ap}
            exp_annotations:
              summary: Region ap answers, but is 1m 30s behind
              description: These writes are at risk if this region is lost. See to the link's bandwidth and to the other region's disks.
  - name: one edge has failed over, and another has returned
    interval: 1m
    input_series:
      - {series: 'causeway_edge_degraded{node="till-7",mode="failed_over",instance="us-1"}', values: 1x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-7",instance="us-1"}', values: 0x30}
      - {series: 'causeway_edge_lag_seconds{node="till-7",instance="us-1"}', values: 0x30}
      - {series: 'causeway_edge_lag_seconds{node="till-7",instance="eu-1"}', values: 0+60x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-7",instance="eu-1"}', values: 0+60x30}
      - {series: 'causeway_edge_degraded{node="till-8",mode="failed_over",instance="us-1"}', values: 1x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-8",instance="us-1"}', values: 0+60x30}
      - {series: 'causeway_edge_last_heard_seconds{node="till-8",instance="eu-1"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 30m, alertname: CausewayEdgeDegraded, exp_alerts: []}
      - {eval_time: 30m, alertname: CausewayEdgeNotHeard, exp_alerts: []}
      - {eval_time: 30m, alertname: CausewayEdgeLags, exp_alerts: []}
      - eval_time: 10m
        alertname: CausewayEdgeFailedOver
        exp_alerts:
          - exp_labels: {severity: warning, node: till-7}
            exp_annotations:
              summary: till-7 has failed over to another region
              description: Its own region is down or out of its reach. Spaces that are placed only there stay at the edge until it returns.
  - name: two edges erase unusually many sessions after 25 hours, and the others erase as usual
    interval: 5m
    input_series:
      - {series: 'causeway_erasures_total{node="till-1",instance="core-1"}', values: 3x299 500x30} # a burst
      - {series: 'causeway_erasures_total{node="till-2",instance="core-1"}', values: _x300 500x30} # a burst, and no erasure before
      - {series: 'causeway_erasures_total{node="till-3",instance="core-1"}', values: 0+20x330} # always busy
      - {series: 'causeway_erasures_total{node="till-4",instance="core-1"}', values: 1x11 500x287 1100x30} # a daily job
      - {series: 'causeway_erasures_total{node="till-5",instance="core-1"}', values: 1x299 70x30} # few
      - {series: 'causeway_erasures_total{node="till-5",instance="core-2"}', values: 1x299 70x30} # the same few
      - {series: 'causeway_erasures_total{node="till-6",instance="core-1"}', values: 900x299 2x30} # the core node restarts
    alert_rule_test:
      - {eval_time: 24h50m, alertname: CausewayManyErasures, exp_alerts: []}
      - eval_time: 25h10m
        alertname: CausewayManyErasures
        exp_alerts:
          - exp_labels: {severity: critical, node: till-1}
            exp_annotations:
              summary: till-1 has erased unusually many sessions within an hour
              description: If nobody meant to, revoke the token or the node, and keep your backups. The core's audit log shows whether another edge sent the ops.
          - exp_labels: {severity: critical, node: till-2}
            exp_annotations:
              summary: till-2 has erased unusually many sessions within an hour
              description: If nobody meant to, revoke the token or the node, and keep your backups. The core's audit log shows whether another edge sent the ops.
      - {eval_time: 26h10m, alertname: CausewayManyErasures, exp_alerts: []}
  - name: a core that never had a backup gives an alert, although an edge has one
    interval: 4m
    input_series:
      - {series: 'causeway_backup_age_seconds{instance="core-1"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf}
      - {series: 'causeway_core_attached{instance="core-1"}', values: 1x16}
      - {series: 'causeway_backup_age_seconds{instance="till-7"}', values: 60x16}
    alert_rule_test:
      - eval_time: 65m
        alertname: CausewayBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No core node has a recent whole backup
              description: Back up one core node, and see why the job fails. A backup that says PARTIAL or LEFT OUT does not count.
  - name: a recent backup of one core node is enough, but only for its region
    interval: 4m
    input_series:
      - {series: 'causeway_backup_age_seconds{instance="eu-1"}', values: 60x16}
      - {series: 'causeway_core_attached{instance="eu-1"}', values: 1x16}
      - {series: 'causeway_region_info{instance="eu-1",name="eu"}', values: 1x16}
      - {series: 'causeway_backup_age_seconds{instance="eu-2"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf}
      - {series: 'causeway_core_attached{instance="eu-2"}', values: 1x16}
      - {series: 'causeway_region_info{instance="eu-2",name="eu"}', values: 1x16}
      - {series: 'causeway_backup_age_seconds{instance="us-1"}', values: 100000x16}
      - {series: 'causeway_core_attached{instance="us-1"}', values: 1x16}
      - {series: 'causeway_region_info{instance="us-1",name="us"}', values: 1x16}
    alert_rule_test:
      - eval_time: 65m
        alertname: CausewayBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, name: us}
            exp_annotations:
              summary: No core node of region us has a recent whole backup
              description: Back up one core node, and see why the job fails. A backup that says PARTIAL or LEFT OUT does not count.
  - name: a customer who waits raises one alert, however many nodes have the session
    interval: 1m
    input_series:
      - {series: 'causeway_waiting_oldest_seconds{instance="core",reason="failed"}', values: 0+60x20}
      - {series: 'causeway_waiting_oldest_seconds{instance="edge",reason="failed"}', values: 0+60x20}
      - {series: 'causeway_waiting_oldest_seconds{instance="core",reason="handoff"}', values: 600x20}
    alert_rule_test:
      - eval_time: 16m
        alertname: CausewayCustomerWaits
        exp_alerts:
          - exp_labels: {severity: warning, reason: failed}
            exp_annotations:
              summary: A customer has waited 16m 0s for a person (failed)
              description: Open "Waiting for a person" in the console, and reply, decide or have the question tried again.
