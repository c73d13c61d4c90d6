# Alert rules for Prometheus. Core nodes tell of all edges, so these need not be scraped themselves.
# Each alert says what to do; docs/reference/errors.md has more on each degraded mode.
groups:
  - name: causeway
    rules:
      - alert: CausewayCoreMissing
        expr: absent(causeway_core_attached)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No core node is scraped
          description: Edges go on by themselves, but nobody sees what others write. Start the core nodes, or mend the scraping.
      - alert: CausewayNoQuorum
        expr: max by (instance) (causeway_degraded{mode="no_quorum"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: Edges cannot sync through this node. Start the other core nodes, or repair the network between them.
      - alert: CausewayEdgeNeverAttached
        expr: max by (node) (causeway_edge_unheard) unless on (node) causeway_edge_last_heard_seconds
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has joined, but no core node has a report from it"
          description: Start the edge, and run causeway status there. Revoke the edge if it is not needed.
      - alert: CausewayEdgeNotHeard
        expr: min by (node) (causeway_edge_last_heard_seconds) > 600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has not been heard for {{ $value | humanizeDuration }}"
          description: It keeps what is written there. See to its link and its power; retire it if it is gone for good.
      - alert: CausewayEdgeLags
        # A quiet edge reports only every five minutes, but has contact more often.
        expr: |
          max by (node) (
            causeway_edge_lag_seconds and (causeway_edge_last_contact_seconds < 120 or causeway_edge_last_heard_seconds < 120)
          ) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is attached, but its oldest unsent op is {{ $value | humanizeDuration }} old"
          description: See whether its link is too slow for what is written there, and whether enough core nodes run.
      - alert: CausewayEdgeBehind
        # The series is absent while an edge is silent. CausewayEdgeNotHeard covers that.
        expr: max by (node) (causeway_edge_behind_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is attached, but has been behind the core for {{ $value | humanizeDuration }}"
          description: It may answer from old data. See whether its link is too slow for its spaces, and run causeway status --edge with its name.
      - alert: CausewayEdgeDegraded
        expr: max by (node, mode) (causeway_edge_degraded{mode!~"link_down|failed_over"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} says {{ $labels.mode }}"
          description: Look the mode up in docs/reference/errors.md, which says what to do.
      - alert: CausewayDegraded
        expr: max by (instance, mode) (causeway_degraded{mode!~"link_down|failed_over|no_quorum|region_away|region_behind"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} says {{ $labels.mode }}"
          description: Look the mode up in docs/reference/errors.md, which says what to do.
      - alert: CausewayOpsWait
        expr: max by (instance, space) (causeway_space_waiting_ops) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} holds ops of {{ $labels.space }} that cannot be applied"
          description: Others that they depend on are missing. An edge that is away may have them. causeway status names the sessions, and causeway session release ends the wait.
      - alert: CausewayFilesMissing
        expr: max by (instance) (causeway_files_to_come_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lacked a large value or an attachment for {{ $value | humanizeDuration }}"
          description: causeway status names the sessions. An edge that is away may have the file. If it is lost, redact the message or replace the value.
      - alert: CausewayClock
        expr: max by (instance) (causeway_clock_alarm) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} is wrong, or nobody can tell
          description: Ask causeway status for the reason; see to the machine's time service.
      - alert: CausewayWritesRefused
        expr: sum by (instance) (rate(causeway_intake_shed_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} turns writes away: more come than it can take"
          description: Find who writes so much; set a quota, or take a faster disk.
      - alert: CausewayDiskLow
        # The store cannot grow by another quarter.
        expr: max by (instance) (causeway_store_free_bytes) < 0.25 * max by (instance) (causeway_stored_bytes{kind="ops"})
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize }}B free, which is little for the size of its store"
          description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
      - alert: CausewayDiskFills
        # The trend of three days, 30 days ahead. A node is left out on its first day, when it may be downloading its spaces.
        expr: |
          min by (instance) (predict_linear(causeway_store_free_bytes[3d], 30 * 86400) and causeway_store_free_bytes offset 1d) < 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} will be full within 30 days
          description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
      - alert: CausewayEdgeDiskFills
        # The same for edges, by what they tell the core nodes.
        expr: |
          min by (node) (predict_linear(causeway_edge_free_bytes[3d], 30 * 86400) and causeway_edge_free_bytes offset 1d) < 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.node }} will be full within 30 days
          description: Make the disk larger, or set retention at the core nodes. causeway status shows how much retention would free.
      - alert: CausewayRecordsDamaged
        expr: max by (instance) (causeway_store_repairs) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} repaired {{ $value }} damaged records"
          description: Check its disk.
      - alert: CausewayManyErasures
        # More than 100 sessions in an hour, and at least twice as many as the node erased in the day before.
        # A series begins with the node's first erasures, which increase() would miss, so a new series counts in full.
        expr: |
          max by (node) (
            (causeway_erasures_total unless last_over_time(causeway_erasures_total[1d] offset 1h))
            or increase(causeway_erasures_total[1h])
          ) > 100
          unless max by (node) (increase(causeway_erasures_total[1h]))
            < 2 * max by (node) (increase(causeway_erasures_total[1d] offset 1h))
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has erased unusually many sessions within an hour"
          description: If nobody meant to, revoke the token or the node, and keep your backups. The core's audit log shows whether another edge sent the ops.
      - alert: CausewayBackupMissing
        # The newest backup of any core node of each region. The age is +Inf at a node that never had one.
        # A cluster with one region has no causeway_region_info.
        expr: |
          min by (name) (
            (
              causeway_backup_age_seconds * on (job, instance) group_left (name) causeway_region_info
              or on (job, instance) causeway_backup_age_seconds
            ) and on (job, instance) causeway_core_attached
          ) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No core node{{ with $labels.name }} of region {{ . }}{{ end }} has a recent whole backup"
          description: Back up one core node, and see why the job fails. A backup that says PARTIAL or LEFT OUT does not count.
      - alert: CausewayRegionAway
        expr: max by (peer) (causeway_region_away) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Region {{ $labels.peer }} does not answer a core node of another region
          description: If it is down, its edges fail over by themselves. See to its core nodes and the link; remove it only if it is lost for good.
      - alert: CausewayRegionBehind
        expr: max by (peer) (causeway_region_behind_seconds unless causeway_region_away == 1) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.peer }} answers, but is {{ $value | humanizeDuration }} behind
          description: These writes are at risk if this region is lost. See to the link's bandwidth and to the other region's disks.
      - alert: CausewayEdgeFailedOver
        # A region keeps the last report of an edge that has left it, so only regions in contact with the edge count.
        expr: |
          max by (node) (
            causeway_edge_degraded{mode="failed_over"}
            and ignoring (mode) (causeway_edge_last_contact_seconds < 120 or causeway_edge_last_heard_seconds < 120)
          ) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} has failed over to another region"
          description: Its own region is down or out of its reach. Spaces that are placed only there stay at the edge until it returns.
      - alert: CausewayCustomerWaits
        expr: max by (reason) (causeway_waiting_oldest_seconds) > 15 * 60
        labels: {severity: warning}
        annotations:
          summary: A customer has waited {{ $value | humanizeDuration }} for a person ({{ $labels.reason }})
          description: Open "Waiting for a person" in the console, and reply, decide or have the question tried again.
