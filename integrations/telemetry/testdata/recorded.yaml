# Cases for promtool test rules, with series that were scraped from real nodes and rounded to whole numbers.
# Region eu has three core nodes, and us has one. The edges "unstarted" and "revoked" have joined eu, and never run.
#   0m   us-1 is killed. Its edge "quiet" takes one write in a space that only us holds, and fails over to eu-1.
#   12m  eu-2 and eu-3 are killed.
rule_files: [../../../configs/prometheus-alerts.yaml]
evaluation_interval: 30s
tests:
  - name: all core nodes are scraped
    interval: 30s
    input_series:
      - {series: 'causeway_core_attached{instance="eu-1"}', values: 1x1 2x30}
      - {series: 'causeway_degraded{instance="eu-1",mode="core_node_away"}', values: _x32 1}
      - {series: 'causeway_degraded{instance="eu-1",mode="no_quorum"}', values: _x25 1x7}
      - {series: 'causeway_degraded{instance="eu-1",mode="region_away"}', values: _ 1x31}
      - {series: 'causeway_edge_degraded{instance="eu-1",mode="failed_over",node="quiet"}', values: _x2 1x30}
      - {series: 'causeway_edge_degraded{instance="eu-1",mode="writes_held_back",node="quiet"}', values: _x2 1x30}
      - {series: 'causeway_edge_lag_seconds{instance="eu-1",node="healthy"}', values: 0x32}
      - {series: 'causeway_edge_lag_seconds{instance="eu-1",node="quiet"}', values: _x2 59 89 119 149 179 209 239 269 299 329 359 389 419 449 479 509 539 569 599 629 659 689 720 749 779 809 839 869 899 929 959}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-1",node="healthy"}', values: 8x32}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-1",node="quiet"}', values: _x2 26x22 13 26x6}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-1",node="healthy"}', values: 0x32}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-1",node="quiet"}', values: _x2 0x30}
      - {series: 'causeway_edge_unheard{instance="eu-1",node="unstarted"}', values: 1x32}
      - {series: 'causeway_core_attached{instance="eu-2"}', values: 0x24 stale}
      - {series: 'causeway_degraded{instance="eu-2",mode="region_away"}', values: _ 1x23 stale}
      - {series: 'causeway_edge_degraded{instance="eu-2",mode="failed_over",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_degraded{instance="eu-2",mode="writes_held_back",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-2",node="healthy"}', values: 0x24 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-2",node="quiet"}', values: _x2 60 90 120 150 180 210 239 270 300 330 359 389 419 450 479 509 539 569 599 629 659 690 720 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-2",node="healthy"}', values: 8x4 9 8x18 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-2",node="quiet"}', values: _x2 26x22 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-2",node="healthy"}', values: 11 41 71 101 131 162 191 221 251 281 10 40 70 100 130 161 190 220 250 280 10 40 70 100 130 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-2",node="quiet"}', values: _x2 29 59 89 119 149 179 209 239 269 299 28 58 88 119 148 178 208 238 268 298 28 58 88 stale}
      - {series: 'causeway_edge_unheard{instance="eu-2",node="unstarted"}', values: 1x24 stale}
      - {series: 'causeway_core_attached{instance="eu-3"}', values: 0x24 stale}
      - {series: 'causeway_degraded{instance="eu-3",mode="region_away"}', values: _ 1x23 stale}
      - {series: 'causeway_edge_degraded{instance="eu-3",mode="failed_over",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_degraded{instance="eu-3",mode="writes_held_back",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-3",node="healthy"}', values: 0x24 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-3",node="quiet"}', values: _x2 60 90 120 150 180 210 240 270 300 330 359 389 419 450 480 510 540 569 599 629 659 690 720 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-3",node="healthy"}', values: 8x1 9x5 8x2 9 8x11 9 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-3",node="quiet"}', values: _x2 27 26 27x1 26x17 27 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-3",node="healthy"}', values: 11 41 72 102 132 162 192 222 251 282 11 41 70 100 130 161 190 220 250 280 10 40 70 100 131 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-3",node="quiet"}', values: _x2 30 59 90 120 149 179 209 239 269 299 28 58 88 119 149 179 209 238 268 298 28 58 89 stale}
      - {series: 'causeway_edge_unheard{instance="eu-3",node="unstarted"}', values: 1x24 stale}
      - {series: 'causeway_core_attached{instance="us-1"}', values: 1 stale}
      - {series: 'causeway_edge_lag_seconds{instance="us-1",node="quiet"}', values: 0 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="us-1",node="quiet"}', values: 13 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="us-1",node="quiet"}', values: 0 stale}
    promql_expr_test:
      - eval_time: 11m
        expr: count without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CausewayEdgeNeverAttached",node="unstarted",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeLags",node="quiet",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeFailedOver",node="quiet",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeDegraded",node="quiet",mode="writes_held_back",severity="warning"}', value: 1}
      - eval_time: 16m
        expr: count without (alertstate) (ALERTS{alertstate="firing",severity="critical"})
        exp_samples:
          - {labels: '{alertname="CausewayNoQuorum",instance="eu-1",severity="critical"}', value: 1}
  - name: only a core node to which the quiet edge is not attached is scraped
    interval: 30s
    input_series:
      - {series: 'causeway_core_attached{instance="eu-2"}', values: 0x24 stale}
      - {series: 'causeway_degraded{instance="eu-2",mode="region_away"}', values: _ 1x23 stale}
      - {series: 'causeway_edge_degraded{instance="eu-2",mode="failed_over",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_degraded{instance="eu-2",mode="writes_held_back",node="quiet"}', values: _x2 1x22 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-2",node="healthy"}', values: 0x24 stale}
      - {series: 'causeway_edge_lag_seconds{instance="eu-2",node="quiet"}', values: _x2 60 90 120 150 180 210 239 270 300 330 359 389 419 450 479 509 539 569 599 629 659 690 720 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-2",node="healthy"}', values: 8x4 9 8x18 stale}
      - {series: 'causeway_edge_last_contact_seconds{instance="eu-2",node="quiet"}', values: _x2 26x22 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-2",node="healthy"}', values: 11 41 71 101 131 162 191 221 251 281 10 40 70 100 130 161 190 220 250 280 10 40 70 100 130 stale}
      - {series: 'causeway_edge_last_heard_seconds{instance="eu-2",node="quiet"}', values: _x2 29 59 89 119 149 179 209 239 269 299 28 58 88 119 148 178 208 238 268 298 28 58 88 stale}
      - {series: 'causeway_edge_unheard{instance="eu-2",node="unstarted"}', values: 1x24 stale}
    promql_expr_test:
      - eval_time: 11m
        expr: count without (alertstate) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="CausewayEdgeNeverAttached",node="unstarted",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeLags",node="quiet",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeFailedOver",node="quiet",severity="warning"}', value: 1}
          - {labels: '{alertname="CausewayEdgeDegraded",node="quiet",mode="writes_held_back",severity="warning"}', value: 1}
