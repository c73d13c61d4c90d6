package metrics

import (
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Snapshot is the state of a node at one scrape. It is a [prometheus.Collector].
type Snapshot struct {
	Status  service.Status
	Waiting map[waiting.Reason]waiting.Total // nil if unknown
	Live    push.Stats
	Refused map[string]uint64 // calls, by the code of the refusal
	Traces  *telemetry.Tracer // may be nil
}

// Describe describes nothing, because the metrics of a node depend on its role and configuration.
func (*Snapshot) Describe(chan<- *prometheus.Desc) {}

// Collect sends the metrics that apply to the node.
func (s *Snapshot) Collect(ch chan<- prometheus.Metric) {
	out := sink(ch)
	out.node(&s.Status)
	out.spaces(s.Status.Spaces)
	out.incomplete(&s.Status)
	out.cluster(&s.Status)
	out.edges(s.Status.Edges, s.Status.Core)
	out.regions(&s.Status)
	out.storage(&s.Status)
	out.intake(&s.Status)
	out.clock(&s.Status.Clock)
	out.waiting(s.Waiting)
	out.live(s.Live)
	out.models(s.Status.Models)
	out.edgeModels(s.Status.Edges)
	out.counter("causeway_refused_total", "Calls that the client had no right to make, by code.", "code").each(s.Refused)
	if sent, dropped, on := s.Traces.Counts(); on {
		out.counter("causeway_spans_sent_total", "Spans that the collector of traces took.")(float64(sent))
		out.counter("causeway_spans_dropped_total", "Spans that the collector of traces refused or did not take in time.")(float64(dropped))
	}
}

// sink takes the metrics of a snapshot.
type sink chan<- prometheus.Metric

// family sends one series of a metric. It takes a value for each label of the metric.
type family func(value float64, labels ...string)

func (out sink) gauge(name, help string, labels ...string) family {
	return out.family(prometheus.NewDesc(name, help, labels, nil), prometheus.GaugeValue)
}

func (out sink) counter(name, help string, labels ...string) family {
	return out.family(prometheus.NewDesc(name, help, labels, nil), prometheus.CounterValue)
}

func (out sink) family(desc *prometheus.Desc, kind prometheus.ValueType) family {
	return func(value float64, labels ...string) {
		m, err := prometheus.NewConstMetric(desc, kind, value, labels...)
		if err != nil { // some labels come from other nodes, and may not be UTF-8
			m = prometheus.NewInvalidMetric(desc, err)
		}
		out <- m
	}
}

func (out sink) histogram(name, help string, labels ...string) func(w *service.Waits, labels ...string) {
	desc := prometheus.NewDesc(name, help, labels, nil)
	return func(w *service.Waits, labels ...string) {
		m, err := prometheus.NewConstHistogram(desc, w.Count, w.Seconds, w.Buckets(), labels...)
		if err != nil {
			m = prometheus.NewInvalidMetric(desc, err)
		}
		out <- m
	}
}

// each sends a series for each key, of a metric with one label.
func (f family) each(values map[string]uint64) {
	for label, value := range values {
		f(float64(value), label)
	}
}

// oneOf sends a series for each state: 1 for the current state, 0 for the others.
func (f family) oneOf(current string, states ...string) {
	for _, state := range states {
		f(oneIf(state == current), state)
	}
}

func oneIf(v bool) float64 {
	if v {
		return 1
	}
	return 0
}

func (out sink) node(s *service.Status) {
	out.gauge("causeway_info", "What runs; always 1.", "node", "role", "version")(1, s.Node, s.Role, s.Version)
	degraded := out.gauge("causeway_degraded", "Degraded modes in force.", "mode")
	for _, d := range s.Degraded {
		degraded(1, d.Name)
	}
	out.counter("causeway_conflicts_total", "Values from elsewhere that met others written at the same time; all are kept.")(float64(s.Conflicts))
	out.counter("causeway_delivered_ops_total",
		"Ops that core nodes delivered to this node, repeats included. Reading a stream does not count.")(float64(s.Delivered))
	if s.Trust != nil && s.Trust.WebCertificate != nil {
		left := time.Until(s.Trust.WebCertificate.Until).Truncate(time.Second)
		out.gauge("causeway_web_certificate_seconds", "Time until the certificate of the API ends.")(left.Seconds())
	}
}

func (out sink) spaces(spaces []service.SpaceStatus) {
	ops := out.gauge("causeway_space_ops", "Ops held.", "space")
	sessions := out.gauge("causeway_space_sessions", "Sessions held.", "space")
	backlog := out.gauge("causeway_space_backlog_ops", "Ops that too few core stores hold yet.", "space")
	waiting := out.gauge("causeway_space_waiting_ops", "Ops held whose dependencies are missing.", "space")
	for i := range spaces {
		s := &spaces[i]
		ops(float64(s.Ops), s.Space)
		sessions(float64(s.Sessions), s.Space)
		backlog(float64(s.Backlog), s.Space)
		waiting(float64(s.Waiting), s.Space)
	}
}

// incomplete sends what the node has yet to get.
func (out sink) incomplete(s *service.Status) {
	if s.InSync != nil {
		out.gauge("causeway_in_sync", "Whether the edge is attached and has all ops and files that it knows of and means to keep.")(oneIf(*s.InSync))
	}
	files := &s.FilesToCome
	out.gauge("causeway_files_to_come", "Large values and attachments that sessions show and that have not arrived.")(float64(files.Count))
	out.gauge("causeway_files_to_come_bytes", "Size of the files that have not arrived, as far as it is known.")(float64(files.Bytes))
	out.gauge("causeway_files_to_come_seconds", "How long the node has waited for the oldest file that has not arrived.")(age(files.Since))
	out.gauge("causeway_files_left_at_core", "Files that an edge does not fetch ahead, because they are old or have no room.")(float64(files.LeftAtCore))
	out.gauge("causeway_incomplete_sessions", "Sessions with missing files or waiting ops.")(float64(s.Incomplete.Sessions))
	missing := out.gauge("causeway_session_missing_files", "Missing files of an incomplete session; at most 100 sessions that the token may read.", "space", "session")
	waiting := out.gauge("causeway_session_waiting_ops", "Waiting ops of an incomplete session; at most 100 sessions that the token may read.", "space", "session")
	for _, one := range s.Incomplete.List {
		missing(float64(one.MissingFiles), one.Space, one.Session)
		waiting(float64(one.WaitingOps), one.Space, one.Session)
	}
}

func (out sink) cluster(s *service.Status) {
	out.gauge("causeway_messages_dropped", "Messages of peers that were damaged, malformed or refused.")(float64(s.Dropped))
	if s.Link != nil {
		out.gauge("causeway_link_up", "Whether the node is attached to a core node.")(oneIf(s.Link.State == "attached"))
	}
	if s.Core != nil {
		out.gauge("causeway_core_attached", "Nodes attached to this core node.")(float64(len(s.Core.Attached)))
		out.counter("causeway_erasures_total", "Sessions that another node has erased on request, by name or by label.", "node").each(s.Core.Erasures)
		unheard := out.gauge("causeway_edge_unheard", "Edges that have joined this region, and of which this core node has no report; always 1.", "node")
		for _, name := range s.Core.Unheard {
			unheard(1, name)
		}
	}
	if s.Trust != nil {
		out.counter("causeway_impostors_total", "Connections whose other end could not prove which node it is.")(float64(s.Trust.Impostors))
	}
	if s.Gossip != nil {
		states := make(map[string]uint64)
		for _, m := range s.Gossip.Members {
			states[m.State]++
		}
		out.gauge("causeway_members", "Nodes that gossip tells of, this one among them.", "state").each(states)
		out.counter("causeway_gossip_refused_total", "What gossip told and was not believed.", "reason").each(s.Gossip.Refused)
	}
}

// edges sends what the edges have reported to a core node.
func (out sink) edges(edges []service.EdgeStatus, core *service.CoreStatus) {
	heard := out.gauge("causeway_edge_last_heard_seconds", "Time since an edge told how it is. Without a report, the time since an edge that is away was connected.", "node")
	if core != nil {
		for name, at := range core.LastSeen {
			heard(age(&at), name)
		}
	}
	state := out.gauge("causeway_edge_state", "State of an edge: connected, too_old, stalled, away or unknown; always 1.", "node", "state")
	contact := out.gauge("causeway_edge_last_contact_seconds", "Time since any core node of the region heard from an edge.", "node")
	backlog := out.gauge("causeway_edge_backlog_ops", "Ops that the core still needs from an edge, whoever wrote them. Absent if not known.", "node")
	files := out.gauge("causeway_edge_unsent_files", "Files stored at an edge that too few core nodes hold. Absent if not known.", "node")
	lag := out.gauge("causeway_edge_lag_seconds", "Age of the oldest op of an edge that too few core stores hold. Absent if not known.", "node")
	free := out.gauge("causeway_edge_free_bytes", "Free space under the data directory of an edge.", "node")
	degraded := out.gauge("causeway_edge_degraded", "Degraded modes in force at edges.", "node", "mode")
	info := out.gauge("causeway_edge_info", "Release that an edge ran at its last report; always 1.", "node", "version")
	behind := out.gauge("causeway_edge_behind_seconds", "How long an edge has lacked something that the core has for it; 0 if it is in sync. Absent if not known.", "node")
	conditions := out.gauge("causeway_edges", "Edges by the worst that is true of them. Absent for a condition that no edge is in.", "condition")
	for _, c := range fleetview.CountConditions(edges) {
		conditions(float64(c.Edges), c.Name)
	}
	for i := range edges {
		e := &edges[i]
		info(1, e.Node, e.Version)
		if e.Sync == service.SyncLevel || e.Sync == service.SyncBehind {
			behind(age(e.BehindSince), e.Node)
		}
		heard(age(&e.Heard), e.Node)
		state(1, e.Node, e.State)
		contact(age(&e.Contact), e.Node)
		if !e.Stale || e.Backlog > 0 { // an old zero would say that nothing waits
			backlog(float64(e.Backlog), e.Node)
			lag(age(e.BacklogSince), e.Node)
		}
		if !e.Stale || e.Files > 0 {
			files(float64(e.Files), e.Node)
		}
		free(float64(e.BytesFree), e.Node)
		for _, d := range e.Degraded {
			degraded(1, e.Node, d.Name)
		}
	}
}

// regions sends how the other regions stand. Their label is peer, because scrapers often give their targets a label region.
func (out sink) regions(s *service.Status) {
	if s.Region != "" {
		out.gauge("causeway_region_info", "Region of a core node, or the one that an edge uses now; always 1.", "name")(1, s.Region)
	}
	away := out.gauge("causeway_region_away", "Whether no core node of another region answers as ready.", "peer")
	heard := out.gauge("causeway_region_last_heard_seconds", "Time since another region was heard, or since this node started.", "peer")
	behindOps := out.gauge("causeway_region_behind_ops", "Ops of this region that another one lacks, as last counted.", "peer")
	behind := out.gauge("causeway_region_behind_seconds", "Age of the oldest op of this region that another one may lack.", "peer")
	aheadOps := out.gauge("causeway_region_ahead_ops", "Ops of another region that this one lacks, as last counted.", "peer")
	ahead := out.gauge("causeway_region_ahead_seconds", "Age of the oldest op of another region that this one may lack.", "peer")
	for _, r := range s.Regions {
		if r.Own || r.Nodes == 0 { // a region that was only invited is not away
			continue
		}
		away(oneIf(r.Away), r.Name)
		heard(r.Silent, r.Name)
		behindOps(float64(r.Behind.Ops), r.Name)
		behind(r.Behind.Seconds, r.Name)
		aheadOps(float64(r.Ahead.Ops), r.Name)
		ahead(r.Ahead.Seconds, r.Name)
	}
	if c := s.Crossed; c != nil {
		out.counter("causeway_region_crossed_ops_total", "Ops that this node pulled from other regions.")(float64(c.Received))
		out.counter("causeway_region_crossed_twice_total", "Ops pulled from other regions that were here already.")(float64(c.Twice))
		out.counter("causeway_region_forks_overruled_total", "Feeds in which another region's content replaced that of this one.")(float64(c.Overruled))
	}
}

// age returns the seconds since a moment, or 0 if the moment is nil or in the future.
func age(since *time.Time) float64 {
	if since == nil {
		return 0
	}
	return max(time.Since(*since).Seconds(), 0)
}

func (out sink) storage(s *service.Status) {
	out.gauge("causeway_store_commits", "Commits of the store.")(float64(s.Store.Commits))
	out.gauge("causeway_store_free_bytes", "Free space under the data directory.")(float64(s.Store.BytesFree))
	out.gauge("causeway_store_repairs", "Damaged records repaired.")(float64(s.Store.Repairs))
	backupAge := math.Inf(1)
	if s.LastBackup != nil {
		backupAge = age(s.LastBackup)
	}
	out.gauge("causeway_backup_age_seconds", "Age of the last whole backup of this node; +Inf if none is recorded.")(backupAge)
	if c := s.Store.ReadCache; c != nil {
		out.gauge("causeway_read_cache_bytes", "Memory that the read cache takes.")(float64(c.Bytes))
		out.counter("causeway_read_cache_hits_total", "Lookups that the read cache answered; a read makes one or two for each message.")(float64(c.Hits))
		out.counter("causeway_read_cache_misses_total", "Lookups that went to the store instead.")(float64(c.Misses))
	}
	out.gauge("causeway_files_waiting", "Files of sessions that too few core nodes are known to have.")(float64(s.Files.Waiting))
	out.gauge("causeway_files_waiting_bytes", "Size of the files that too few core nodes are known to have.")(float64(s.Files.Bytes))
	items := out.gauge("causeway_stored_items", "Ops, files and trust records that the node holds.", "kind")
	for _, stock := range s.Inventory {
		items(float64(stock.Items), stock.Kind)
	}
	out.gauge("causeway_stored_bytes", "Disk space that each kind of stored data takes.", "kind").each(s.Disk)
	if c := s.Store.Compaction; c != nil {
		out.gauge("causeway_erased_sessions_on_disk", "Erased sessions whose bytes the next compaction removes; at most 1000.")(float64(c.Sessions))
	}
	if s.Retention != nil {
		out.gauge("causeway_sessions_forgotten", "Sessions that this node had forgotten.")(float64(s.Retention.Forgotten))
		out.gauge("causeway_late_writes", "Writes that came to forgotten sessions, and are kept.")(float64(s.Retention.Late))
	}
}

// intake sends what the gate and the circuit breaker did.
func (out sink) intake(s *service.Status) {
	out.counter("causeway_intake_entered_total", "Writes let in, by class.", "class").each(s.Intake.Entered)
	out.counter("causeway_intake_shed_total", "Writes turned away because too many were there, by class.", "class").each(s.Intake.Shed)
	out.counter("causeway_intake_limited_total", "Writes over a quota, by scope of the quota.", "scope").each(s.Intake.Limited)
	out.counter("causeway_intake_reserved_total", "Writes turned away for lack of memory or disk.")(float64(s.Intake.Reserved))
	out.gauge("causeway_intake_inside", "Writes that are carried out.")(float64(s.Intake.Inside))
	out.gauge("causeway_intake_waiting", "Writes that wait for their turn.")(float64(s.Intake.Waiting))
	if s.Guard == nil {
		return
	}
	out.gauge("causeway_core_breaker_state", "State of the circuit breaker of the core; 1 for the one in force.", "state").
		oneOf(s.Guard.Breaker, "closed", "half-open", "open")
	got := out.counter("causeway_core_level_total", "Writes at level core and claims, by what they got.", "got")
	got(float64(s.Guard.Firm), string(service.Core))
	got(float64(s.Guard.FellBack), string(service.Local))
}

func (out sink) clock(c *service.ClockStatus) {
	out.gauge("causeway_clock_state", "State of the clock; 1 for the one in force.", "state").
		oneOf(c.State, "synced", "holdover", "unsynced", "stepped")
	out.gauge("causeway_clock_alarm", "Whether the clock alarm is raised.")(oneIf(c.Alarm != ""))
	out.gauge("causeway_clock_drift_ppm", "By how much the machine's clock is fast.")(c.DriftPPM)
	if c.OffsetMS != nil {
		out.gauge("causeway_clock_offset_seconds", "Corrected time minus the system clock.")(*c.OffsetMS / 1e3)
	}
	if c.BoundMS != nil {
		out.gauge("causeway_clock_bound_seconds", "How far the corrected time may be off.")(*c.BoundMS / 1e3)
	}
	source := out.gauge("causeway_clock_source", "Time sources and the verdict on them; 1 for the one in force.", "source", "verdict")
	for _, s := range c.Sources {
		source(1, s.Name, s.Verdict)
	}
	offset := out.gauge("causeway_edge_clock_offset_seconds", "True time minus the system clock of nodes that asked this one.", "node")
	for _, e := range c.Edges {
		if e.OffsetMS != nil {
			offset(*e.OffsetMS/1e3, e.Node)
		}
	}
}

func (out sink) live(s push.Stats) {
	out.gauge("causeway_live_clients", "WebSockets of clients.")(float64(s.Conns))
	out.gauge("causeway_live_topics", "Sessions and spaces that somebody follows here.")(float64(s.Topics))
	out.counter("causeway_live_too_slow_total", "WebSockets ended because the client did not read.")(float64(s.TooSlow))
	out.counter("causeway_signals_lost_total", "Signals that other nodes were not told, or that came and did not fit.")(float64(s.SignalsLost))
}

// waiting sends how many sessions wait for a person, and for how long.
func (out sink) waiting(totals map[waiting.Reason]waiting.Total) {
	if totals == nil {
		return
	}
	count := out.gauge("causeway_waiting_sessions", "Sessions that wait for a person.", "reason")
	oldest := out.gauge("causeway_waiting_oldest_seconds", "How long the oldest session has waited for a person; 0 if none waits.", "reason")
	for _, reason := range waiting.Reasons {
		count(float64(totals[reason].Count), string(reason))
		oldest(age(totals[reason].Oldest), string(reason))
	}
}
