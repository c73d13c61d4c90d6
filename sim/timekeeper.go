package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/clock"
	"github.com/causeway-sync/causeway/sim/oracle"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

const (
	tickEvery  = time.Second     // between looks at the clocks of the machine, as source.Clock does it
	pollsApart = 4               // between questions to a source that does not answer, at most: so many polls
	askTimeout = 3 * time.Second // of a question to a time server
	alarmLimit = 250 * time.Millisecond
)

// timekeeper drives the machine that knows what time it is, as source.Clock and
// node.runClock do, against the time servers of the world and the core.
type timekeeper struct {
	n        *node
	keeper   *clocksync.Keeper
	estimate clocksync.Estimate
	servers  []*plan.TimeServer // the first sources
	core     int                // number of the source that is the core; -1: none
	doubtful bool               // the hybrid clock may run ahead
	putting  bool               // it is being put back
	agreed   timesync.Agreed
	limit    time.Duration
	judge    oracle.ClockJudge
}

// start makes the keeper of a new process.
func (k *timekeeper) start(n *node) error {
	w := n.w
	*k = timekeeper{n: n, core: -1, doubtful: true}
	poll := max(w.scale(tickEvery), cmp.Or(w.plan.Time.Poll, plan.CorePoll))
	cfg := clocksync.Config{Poll: poll, PollMax: pollsApart * poll, Limit: cmp.Or(w.plan.Time.Limit, alarmLimit)}
	if n.core != nil || n.plan.NTP {
		for i := range w.plan.Time.Servers {
			k.servers = append(k.servers, &w.plan.Time.Servers[i])
			cfg.Sources = append(cfg.Sources, clocksync.SourceConfig{Name: w.plan.Time.Servers[i].Name})
		}
	}
	if n.core == nil {
		k.core = len(cfg.Sources)
		every := max(w.scale(tickEvery), min(plan.CorePoll, poll))
		cfg.Sources = append(cfg.Sources, clocksync.SourceConfig{Name: "core", Optional: true, Poll: every, Calm: 2 * poll})
	}
	k.limit = cfg.Limit
	k.judge = oracle.NewClockJudge(oracle.ClockSetup{Now: func() time.Duration { return w.now }, Hardware: &n.clock,
		Sources: cfg.Sources, Core: k.core, Poll: poll, Report: n.problem, Judged: w.judged})
	var err error
	k.keeper, err = clocksync.NewKeeper(cfg, plan.Rand(n.w.seed, "clock", n.lane, fmt.Sprint(n.boots)))
	return err
}

// keep begins to keep the time.
func (k *timekeeper) keep() {
	k.step(clocksync.Tick{})
	k.n.later(k.n.w.scale(tickEvery), k.tick)
}

func (k *timekeeper) tick() {
	k.n.resumes.Poll(k.n.machine)
	k.step(clocksync.Tick{})
	if k.agreed.MayReanchor(k.moment()) && k.doubtful && !k.putting {
		k.reanchor()
	}
	k.n.later(k.n.w.scale(tickEvery), k.tick)
}

func (k *timekeeper) reading() clocksync.Reading { return k.n.clock.Reading(k.n.w.now) }

// moment is the corrected time.
func (k *timekeeper) moment() clocksync.Moment {
	m := k.estimate.At(k.reading())
	k.judge.Check(m)
	return m
}

// stepped notes that somebody set the system clock.
func (k *timekeeper) stepped(by time.Duration) { k.judge.ClockSet(by) }

// step gives the keeper an input.
func (k *timekeeper) step(in clocksync.Input) {
	at := k.reading()
	out, err := k.keeper.Step(at, in)
	k.estimate = k.keeper.Estimate()
	if err != nil {
		k.n.w.facts["time_refused"]++
	}
	for _, f := range out.Facts {
		k.doubtful = k.doubtful || timesync.ClockDoubtful(f)
		k.note(f)
	}
	k.judge.CheckStep(at, out.Facts)
	k.judge.Check(k.estimate.At(at))
	for _, i := range out.Ask {
		if i == k.core {
			k.askCore()
		} else {
			k.askServer(i)
		}
	}
}

// note counts what the keeper noticed.
func (k *timekeeper) note(f clocksync.Fact) {
	name := ""
	switch f := f.(type) {
	case clocksync.Changed:
		name = "clock_" + f.To.String()
	case clocksync.Stepped:
		name = "clock_set"
	case clocksync.Suspended:
		name = "machine_suspended"
	case clocksync.Jumped:
		name = "time_set"
	case clocksync.Alarmed:
		name = "clock_alarm_over"
		if f.On {
			name = "clock_alarm"
		}
	case clocksync.Judged:
		if f.Verdict != clocksync.Falseticker && f.Verdict != clocksync.Contested {
			return
		}
		name = "time_" + f.Verdict.String()
	}
	k.n.w.facts[name]++
	k.n.w.say(trace.Event{Kind: trace.EvFact, Node: k.n.lane, What: name})
}

// reanchor puts the hybrid clock back if it runs ahead of the time.
func (k *timekeeper) reanchor() {
	n := k.n
	k.putting = true
	var done timesync.Reanchored
	n.update(forSync, func(tx session.Tx) (err error) {
		done, err = timesync.Reanchor(tx, n.rep, n.now(), n.identity())
		if done.Origin != "" { // the machine may die when the disk has it, and before anybody is told
			n.w.history.Anchors = append(n.w.history.Anchors, check.Reset{Node: n.lane, At: n.w.now})
		}
		return err
	}, func(err error) {
		k.putting = false
		if err != nil {
			n.w.facts["origin_not_renewed"]++
			return
		}
		k.doubtful = false
		if done.Origin == "" {
			return
		}
		n.origin, n.latestTime = done.Origin, n.time.moment().Millis() // what shared the commit was stamped before
		n.adoptIdentity()
		n.w.facts["stamps_put_back"]++
		n.stepEdge(protocol.NewOrigin{Origin: n.origin})
	})
}

// wrote has the hybrid clock looked at if a write found it ahead.
func (k *timekeeper) wrote() {
	k.doubtful = k.doubtful || timesync.RunsAhead(k.n.rep, k.n.now())
}

// askServer asks a time server. Nothing is queued for the way there: what
// becomes of the exchange is known when it begins, apart from what the asker's
// clocks do meanwhile.
func (k *timekeeper) askServer(i int) {
	n, s := k.n, k.servers[i]
	k.judge.CheckRequest(i)
	rng := n.w.chance.time
	there, back := oneWayDelay(s, rng), oneWayDelay(s, rng)
	lost := rng.Float64() < s.Loss && n.w.phase == safety // the healing ends this loss, like that of links
	conduct := conductOf(s, n.w)
	if lost || conduct == plan.Mute || n.w.net.cutOff(n.host, s.Name) {
		n.later(askTimeout, func() { k.step(clocksync.Lost{Source: i, Why: "no answer"}) })
		return
	}
	begin := k.reading()
	shown := clock.TrueTime(n.w.now + there)
	if conduct == plan.Lying {
		shown = max(shown+clocksync.Nanos(s.Lie), 0)
	}
	n.later(there+back, func() {
		switch conduct {
		case plan.Denying:
			k.judge.Denied(i)
			k.step(clocksync.Denied{Source: i})
		case plan.Slowing:
			k.step(clocksync.Slower{Source: i})
		default:
			end := k.reading()
			k.sampled(i, clocksync.Sample{Elapsed: end.Elapsed, Time: shown + clocksync.Nanos((end.Elapsed-begin.Elapsed)/2),
				Delay: end.Elapsed - begin.Elapsed, RootDelay: time.Millisecond, RootDispersion: time.Millisecond, Stratum: 2})
		}
	})
}

// askCore asks the core nodes over the link; the first answer counts.
func (k *timekeeper) askCore() {
	n, done := k.n, false
	lost := func(why string) {
		if !done {
			done = true
			k.step(clocksync.Lost{Source: k.core, Why: why})
		}
	}
	if !n.link.up {
		n.later(0, func() { lost("no link") })
		return
	}
	begin := k.reading()
	report := k.keeper.Report(begin)
	n.later(clocksync.MaxDistance, func() { lost("no answer") })
	boot := n.boots
	n.w.bus.askTime(n, timesync.AskTime(n.name, &report), func(answer []byte) {
		if n.boots != boot {
			return
		}
		n.run(func() {
			if done {
				return
			}
			m, err := protocol.DecodeMessage(answer)
			told, ok := m.(protocol.ClockTold)
			if err != nil || !ok {
				n.w.facts["message_dropped"]++
				lost("the answer is not the time")
				return
			}
			s, err := timesync.TimeTold(begin, k.reading(), told)
			if err != nil {
				lost(err.Error())
				return
			}
			done = true
			k.judge.CheckAnswer(&told, s)
			k.sampled(k.core, s)
		})
	})
}

func (k *timekeeper) sampled(i int, s clocksync.Sample) {
	if k.judge.Sampled(i, s) {
		k.n.w.facts["time_false"]++
	}
	k.step(clocksync.Sampled{Source: i, Sample: s})
}

// answerTime tells a node what time it is; data is an encoded ClockAsk.
func (n *node) answerTime(data []byte, reply func([]byte)) {
	received := n.time.reading()
	m, err := protocol.DecodeMessage(data)
	if _, ok := m.(protocol.ClockAsk); err != nil || !ok {
		n.w.facts["message_dropped"]++
		return
	}
	answer, err := protocol.AppendMessage(nil, timesync.TellTime(n.name, received, n.time.reading(), n.time.moment()))
	if err != nil {
		n.w.problem("encoding", n.lane, "time told: %v", err)
		return
	}
	reply(answer)
}

// shouldSync reports whether the clock must become synced once the faults are over: it has a source that can know the time.
func (k *timekeeper) shouldSync() bool {
	if !k.judge.AssumptionsHold() || len(k.n.w.plan.Time.Servers) == 0 {
		return false
	}
	for i := range k.servers {
		if !k.judge.Denies(i) {
			return true
		}
	}
	return k.n.core == nil && !slices.ContainsFunc(k.n.area.cores, func(c *node) bool { return c.up && !c.time.shouldSync() })
}

// roughlyTold reports whether a clock agrees with sources which are so far away
// that nobody can vouch for what they tell.
func roughlyTold(r clocksync.Report) bool {
	agrees, best := false, time.Duration(0)
	for _, s := range r.Sources {
		if bound := (s.Hi - s.Lo) / 2; s.Verdict == clocksync.Truechimer && (!agrees || bound < best) {
			agrees, best = true, bound
		}
	}
	return agrees && best > clocksync.MaxAhead
}

// clockNotReady tells whose clock is not as it should be although nothing is
// wrong any more.
func (w *world) clockNotReady() string {
	for _, n := range w.healthy() {
		if !n.time.shouldSync() {
			continue
		}
		at := n.time.reading()
		r := n.time.keeper.Report(at)
		if r.Trust != clocksync.Synced && roughlyTold(r) {
			continue
		}
		if r.Trust != clocksync.Synced {
			return n.lane + " has a clock that is " + r.State.String()
		}
		off := time.Duration(at.Wall - clock.TrueTime(w.now)).Abs()
		limit := n.time.limit
		switch alarmed := r.Alarm == clocksync.AlarmOffset; {
		case !alarmed && off > limit+r.Bound:
			return n.lane + " has a clock that is wrong, and no alarm"
		case alarmed && off+r.Bound < limit/4*3, !alarmed && r.Alarm != clocksync.NoAlarm && r.Bound < limit/4*3:
			return n.lane + " has the alarm " + r.Alarm.String() + " for no reason"
		}
	}
	return ""
}
