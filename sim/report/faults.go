package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/outage"
	"github.com/causeway-sync/causeway/sim/plan"
)

// faults is the table of what went wrong.
type faults struct {
	Rows   []faultRow
	Left   int    // that have no row
	End    int64  // of the run, for the bars
	Healed int64  // thousandths of the run; -1: never
	Heal   string // in words
}

// faultRow is one fault in words.
type faultRow struct {
	What, Words     string
	From, To, Lasts string
	Left, Width     int64 // of the bar, in thousandths of the run
	At              int64 // µs
	CatchUp         string
	Kind            string
	Line            int
}

// faultsOf lists the faults by time.
func faultsOf(r *sim.Result) faults {
	end := max(r.Simulated, 1)
	f := faults{End: micros(end), Healed: -1}
	if h := r.History.Healed; h > 0 {
		f.Healed, f.Heal = permille(h, end), moment(h)
	}
	ordered := slices.Clone(r.Plan.Faults)
	slices.SortStableFunc(ordered, func(a, b plan.Fault) int { return cmp.Compare(a.At, b.At) })
	for i, x := range ordered {
		if i == MaxFaults {
			f.Left = len(ordered) - i
			break
		}
		row := faultRow{What: faultName(x.Kind), Words: faultWords(x), From: moment(x.At), At: micros(x.At),
			Kind: faultClass(x.Kind), Left: permille(x.At, end), Line: x.Line, CatchUp: outage.After(r.Impact, r.Plan, &x)}
		until, lasts := faultEnd(r, x)
		switch {
		case !lasts:
			row.To, row.Width = "at once", 4
		case x.Permanent || until >= r.Simulated:
			row.To, row.Width = "to the end", 1000-row.Left
		default:
			row.To, row.Lasts = moment(until), span(until-x.At)
			row.Width = max(permille(until, end)-row.Left, 4)
		}
		row.Left = min(row.Left, 996)
		f.Rows = append(f.Rows, row)
	}
	return f
}

func permille(d, of time.Duration) int64 {
	return int64(float64(min(max(d, 0), of)) / float64(of) * 1000)
}

// faultEnd gives when a fault ends, and whether it lasts at all.
func faultEnd(r *sim.Result, f plan.Fault) (end time.Duration, lasts bool) {
	switch {
	case plan.Momentary(f.Kind) && f.For == 0:
		return f.At, false
	case f.Permanent:
		return r.Simulated, true
	case f.For > 0:
		end = f.At + f.For
		if h := r.History.Healed; h >= f.At && h > 0 {
			end = min(end, h)
		}
		return min(end, max(r.Simulated, f.At)), true
	case r.History.Healed >= f.At && r.History.Healed > 0:
		return r.History.Healed, true
	default:
		return max(r.Simulated, f.At), true
	}
}

// faultClass says how a fault is drawn: "net" over the lanes that it separates,
// "node" in the lane of the node, "disk" and "clock" likewise.
func faultClass(k plan.FaultKind) string {
	switch k {
	case plan.Partition, plan.Degrade, plan.Clog, plan.Flap:
		return "net"
	case plan.BitFlip, plan.LoseSynced, plan.DiskFull, plan.DiskReserve, plan.SlowDisk, plan.FsyncError, plan.StreamLoss,
		plan.StreamAway, plan.Wipe, plan.WipeStreams, plan.Restore, plan.Clone:
		return "disk"
	case plan.ClockStep, plan.ClockDrift:
		return "clock"
	default:
		return "node"
	}
}

// faultNames name the kinds for people.
var faultNames = map[plan.FaultKind]string{
	plan.NoFault: "nothing", plan.Partition: "partition", plan.Degrade: "bad link", plan.Clog: "clogged link",
	plan.Flap: "flapping link", plan.Crash: "crash", plan.Stop: "stop", plan.Pause: "pause", plan.Wipe: "wiped storage",
	plan.WipeStreams: "wiped streams", plan.Restore: "restored copy", plan.Clone: "clone", plan.BitFlip: "flipped bit",
	plan.LoseSynced: "lying disk", plan.DiskFull: "full disk", plan.DiskReserve: "disk reserve", plan.SlowDisk: "slow disk",
	plan.FsyncError: "fsync error", plan.ClockStep: "clock step", plan.ClockDrift: "clock drift",
	plan.StreamLoss: "stream loss", plan.StreamAway: "stream recreated", plan.Leave: "leaves for good",
	plan.MoveLink: "moved link", plan.Upgrade: "upgrade", plan.Revoke: "revoked", plan.Trespass: "trespass", plan.Retire: "retired",
}

func faultName(k plan.FaultKind) string { return cmp.Or(faultNames[k], "fault") }

// faultWords says what a fault does, as a sentence without an end.
func faultWords(f plan.Fault) string {
	who := list(f.Nodes, 5)
	if len(f.Nodes) == 0 {
		who = "everybody"
	}
	return clip(strings.TrimSpace(who+" "+faultVerb(f)), 2*MaxText)
}

func faultVerb(f plan.Fault) string {
	verbs := map[plan.FaultKind]string{
		plan.Crash: "killed", plan.Stop: "told to stop", plan.Wipe: "loses its storage and comes back empty",
		plan.WipeStreams: "loses its copy of the streams", plan.DiskFull: "has no room for any write",
		plan.DiskReserve: "is below its reserve: it takes no new writes",
		plan.FsyncError:  "gets an error from fsync and stops",
		plan.StreamAway:  "sees all streams deleted and made again, empty", plan.Leave: "leaves; what only it had goes with it",
		plan.Upgrade: "starts to write op kinds that others do not know",
		plan.Revoke:  "is revoked, and later invited again", plan.Trespass: "asks for what it may not have",
		plan.Retire: "is retired: it sends what it has, and leaves",
	}
	switch f.Kind {
	case plan.Partition, plan.Degrade, plan.Clog, plan.Flap:
		return netWords(f)
	case plan.Pause:
		if f.Suspend {
			return "suspended, its clocks stand still too"
		}
		return "frozen"
	case plan.Restore:
		if f.Memory {
			return "goes back to a snapshot of its disk and memory of " + span(f.Ago) + " before, and goes on without a start"
		}
		return "killed, and comes back with its storage of " + span(f.Ago) + " before"
	case plan.Clone:
		if f.Memory {
			return "gets a twin: a snapshot of its disk and memory runs beside it"
		}
		if f.Ago > 0 {
			return "gets a twin: a copy of its storage of " + span(f.Ago) + " before runs beside it"
		}
		return "gets a twin: a copy of its storage runs beside it"
	case plan.BitFlip:
		return "has one bit flipped in a record (" + cmp.Or(f.Class, "any") + ")"
	case plan.LoseSynced:
		return "killed; its disk loses the last " + many(f.Count, "commit", "commits") + " that it had called durable"
	case plan.SlowDisk:
		return "needs " + span(f.Delay) + " for each fsync"
	case plan.ClockStep:
		if f.Delay < 0 {
			return "has its clock set back by " + span(-f.Delay)
		}
		return "has its clock set forward by " + span(f.Delay)
	case plan.ClockDrift:
		return "has a clock that drifts by " + trim(f.PPM, 1) + " ppm"
	case plan.StreamLoss:
		return "silently loses " + many(f.Count, "message", "messages") + " from its replica of the stream"
	case plan.MoveLink:
		return "is moved to " + list(f.Peers, 3)
	default:
		return verbs[f.Kind]
	}
}

// netWords says what becomes of messages between nodes and peers.
func netWords(f plan.Fault) string {
	peers := "everybody else"
	if len(f.Peers) > 0 {
		peers = list(f.Peers, 5)
	}
	way := map[plan.Direction]string{
		plan.Both: "↔ " + peers, plan.To: "→ " + peers + " (one way)", plan.From: "← " + peers + " (one way)",
	}[f.Direction]
	switch f.Kind {
	case plan.Partition:
		return way + ": nothing gets through"
	case plan.Flap:
		return way + ": works for " + span(f.Up) + ", cut for " + span(f.Down) + ", in turns"
	case plan.Clog:
		return way + ": messages wait until the end"
	default:
		return way + ": " + qualityWords(f.Quality)
	}
}

// qualityWords lists what is wrong with a link.
func qualityWords(q plan.Quality) string {
	var parts []string
	add := func(text string) { parts = append(parts, text) }
	if q.Delay > 0 || q.Jitter > 0 {
		text := "delay " + span(q.Delay)
		if q.Jitter > 0 {
			text += " ± " + span(q.Jitter)
		}
		add(text)
	}
	for _, c := range []struct {
		name   string
		chance plan.Chance
	}{{"loss", q.Loss}, {"duplicates", q.Duplicate}, {"reordering", q.Reorder}, {"corruption", q.Corrupt}} {
		if c.chance.P <= 0 {
			continue
		}
		text := c.name + " " + percent(c.chance.P)
		if c.chance.Correlation > 0 {
			text += " (correlation " + percent(c.chance.Correlation) + ")"
		}
		add(text)
	}
	if q.Bandwidth > 0 {
		add(rateOf(q.Bandwidth))
	}
	if len(parts) == 0 {
		return "as usual"
	}
	return strings.Join(parts, ", ")
}
