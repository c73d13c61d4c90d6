// Package clock keeps the time of a node. It asks the configured sources, raises the clock's alarms and reports its
// status. At a core node it also tells edges the time, and remembers how their clocks are.
//
// Package clocksync decides what time it is, and clocksync/source speaks to the sources.
package clock

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/clocksync/source"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Options is what a [Clock] needs.
type Options struct {
	Config
	Node    string                   // the node's name
	Read    func() clocksync.Reading // the machine's clocks
	Sources []source.Source          // of time, beside those that Config names
	// Core sends a request to the core. Without it the core is no source of time.
	Core Requester
	// Dropped counts a message of another node that could not be read.
	Dropped func()
	Modes   *service.DegradedModes
	Log     *slog.Logger
}

// Requester sends a request to the core and returns the first answer.
type Requester = func(ctx context.Context, subject string, data []byte) ([]byte, error)

// Clock is the corrected time of a node. Open it, then run it.
type Clock struct {
	opts    Options
	source  *source.Clock
	sources []string    // their names, by number
	ahead   atomic.Bool // see SetAhead

	onCoreTime atomic.Pointer[func(time.Time, bool)]

	mu    sync.Mutex           // guards edges
	edges map[string]edgeClock // by node; at a core node
}

// Open prepares a clock. It asks no source before Run.
func Open(opts Options) (*Clock, error) {
	c := &Clock{opts: opts, edges: make(map[string]edgeClock)}
	c.ahead.Store(true) // an earlier run may have had a wrong clock
	cfg := c.opts.Config
	sc := source.Config{Poll: time.Duration(cfg.Poll), PollMax: pollMax, Limit: time.Duration(cfg.Limit),
		Read: c.opts.Read, OnFact: c.onFact, Sources: slices.Clone(c.opts.Sources)}
	add := func(name string, smeared, optional bool, poll time.Duration, a source.Asker) {
		sc.Sources = append(sc.Sources, source.Source{Asker: a,
			Name: name, Smeared: smeared, Optional: optional, Poll: poll})
	}
	for i, s := range slices.Concat(cfg.Servers, cfg.Smeared) {
		server := source.NTP{Address: s, Read: c.opts.Read}
		if source.IsName(s) {
			server.Pool = new(source.Pool)
		}
		add(s, i >= len(cfg.Servers), false, 0, server)
	}
	switch cfg.Chrony {
	case "off":
	case "auto":
		add("chrony", false, true, 0, source.Chrony{Read: c.opts.Read})
	default:
		add("chrony", false, false, 0, source.Chrony{Address: cfg.Chrony, Read: c.opts.Read})
	}
	if cfg.PTP != "" {
		add("ptp", false, false, 0, c.ptp())
	}
	if opts.Core != nil {
		add("core", false, true, min(corePoll, time.Duration(cfg.Poll)), coreProbe{c})
		sc.Sources[len(sc.Sources)-1].Calm = 2 * time.Duration(cfg.Poll) // the link may be a metered one
	}
	for _, s := range sc.Sources {
		c.sources = append(c.sources, s.Name)
	}
	var err error
	c.source, err = source.New(sc)
	return c, err
}

// Moment returns the corrected time with its bound.
func (c *Clock) Moment() clocksync.Moment { return c.source.Now() }

// Now returns the corrected time for the stamp of an op, and how far it is to be trusted.
func (c *Clock) Now() replica.Now { return timesync.NowAt(c.source.Now()) }

// Wall returns the corrected time.
func (c *Clock) Wall() time.Time { return c.source.Now().Time.Time() }

// Elapsed returns the machine's monotonic time, which goes on while the machine is suspended.
func (c *Clock) Elapsed() time.Duration { return c.opts.Read().Elapsed }

// OnCoreTime names what is told each time that a core node gives, and whether a source vouches for it there. That time has
// passed when it arrives, so it also counts on a link that is too slow to correct the clock.
func (c *Clock) OnCoreTime(hear func(at time.Time, vouched bool)) { c.onCoreTime.Store(&hear) }

// Reconnected says that there is a link again: sources of time that were silent are asked at once.
func (c *Clock) Reconnected() { c.source.Reconnected() }

// SetAhead says whether the node's hybrid clock may run ahead of the corrected time.
func (c *Clock) SetAhead(ahead bool) { c.ahead.Store(ahead) }

func (c *Clock) ptp() source.PTP {
	return source.PTP{Device: c.opts.PTP, Ahead: time.Duration(c.opts.PTPAhead), Read: c.opts.Read}
}

// advise tells the operator what the sources of time are good for.
func (c *Clock) advise(ctx context.Context) {
	cfg := c.opts.Config
	if cfg.PTP != "" {
		if _, err := c.ptp().Ask(ctx); err != nil {
			c.opts.Log.Warn("the PTP hardware clock cannot be read and counts as a source that is silent: "+
				"see that clock.ptp names it, that its driver is loaded, and that this user may read it", slog.Any("error", err))
		}
	}
	switch servers := len(cfg.Servers) + len(cfg.Smeared); {
	case len(c.sources) == 0:
		c.opts.Log.Warn("no source of time: stamps count as unsynced and nobody notices a wrong clock; " +
			"set clock.servers, or clock.chrony: auto where chronyd runs")
	case servers == 2:
		c.opts.Log.Warn("two time servers: when they differ neither is believed; name at least three")
	case len(cfg.Smeared) > 0 && len(cfg.Servers) > 0:
		c.opts.Log.Warn("some time servers smear leap seconds and some do not: " +
			"near a leap second the time is uncertain by 500 ms")
	}
}

// Run keeps the time until ctx ends. While the time is synced and the hybrid clock may be ahead of it, Run calls reanchor
// once a second. reanchor puts the hybrid clock back, and says so by [Clock.SetAhead].
func (c *Clock) Run(ctx context.Context, reanchor func(context.Context) error) error {
	c.advise(ctx)
	tick := lifecycle.Ticks(ctx, time.Second)
	done := make(chan error, 1) // takes the one result of Run
	go func() { done <- c.source.Run(ctx) }()
	var agreed timesync.Agreed
	for {
		select {
		case err := <-done:
			return err
		case <-tick:
		}
		if agreed.MayReanchor(c.Moment()) && c.ahead.Load() {
			if err := reanchor(ctx); err != nil {
				c.opts.Log.Warn("stamps stay ahead of the clock", slog.Any("error", err))
			}
		}
	}
}

// onFact logs what happens to the clock and keeps the degraded modes.
func (c *Clock) onFact(f clocksync.Fact) {
	log := c.opts.Log
	if timesync.ClockDoubtful(f) {
		c.ahead.Store(true)
	}
	switch f := f.(type) {
	case clocksync.Changed:
		log.Info("clock", slog.String("state", f.To.String()), slog.String("was", f.From.String()))
	case clocksync.Stepped:
		log.Warn("somebody set the system clock", slog.Duration("by", f.By))
	case clocksync.Suspended:
		log.Info("the machine was suspended", slog.Duration("for", f.For))
	case clocksync.Jumped:
		log.Info("corrected time set", slog.Duration("by", f.By))
	case clocksync.Judged:
		log.Debug("time source", slog.String("source", c.sources[f.Source]),
			slog.String("verdict", f.Verdict.String()))
	case clocksync.Alarmed:
		r := c.source.Report()
		c.noteAlarm(&r)
		if !f.On {
			log.Info("clock alarm is over")
		} else {
			log.Warn("clock alarm", slog.String("why", f.What.String()),
				slog.Duration("limit", time.Duration(c.opts.Limit)))
		}
	}
}

// noteAlarm puts the clock's degraded modes in force or out of it.
func (c *Clock) noteAlarm(r *clocksync.Report) {
	detail := ""
	switch r.Alarm {
	case clocksync.AlarmOffset:
		detail = fmt.Sprintf("the system clock is %v off; stamps use the corrected time; "+
			"set the system clock right, or check the time sources",
			-r.Offset.Round(time.Millisecond))
	case clocksync.AlarmContested:
		detail = "the time sources contradict each other and no majority agrees; see /v1/clock for who says what"
	case clocksync.AlarmPeer:
		detail = "this clock and the core's differ by more than the limit and nobody vouches for either; " +
			"give both time sources"
	case clocksync.AlarmUnsure:
		detail = "no time source answers well enough, so the time may be off by more than the limit; see /v1/clock"
	}
	for a := clocksync.AlarmUnsure; a <= clocksync.AlarmOffset; a++ {
		name := "clock_" + a.String()
		if a == r.Alarm {
			c.opts.Modes.Set(name, detail)
		} else {
			c.opts.Modes.Clear(name)
		}
	}
}

// corePatience is how long the core may take to tell the time. It allows for a round trip of 3 s.
const corePatience = 4 * time.Second

// coreProbe asks the core over the link what time it is.
type coreProbe struct{ clock *Clock }

func (p coreProbe) Ask(ctx context.Context) (clocksync.Sample, error) {
	r := p.clock.source.Report()
	ask, err := protocol.AppendMessage(nil, timesync.AskTime(p.clock.opts.Node, &r))
	if err != nil {
		return clocksync.Sample{}, fmt.Errorf("ask the core for the time: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, corePatience)
	defer cancel()
	begin := p.clock.opts.Read()
	answer, err := p.clock.opts.Core(ctx, protocol.ClockSubject(p.clock.opts.Node), ask)
	end := p.clock.opts.Read()
	if err != nil {
		return clocksync.Sample{}, fmt.Errorf("ask the core for the time: %w", err)
	}
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.ClockTold)
	if err != nil || !ok {
		return clocksync.Sample{}, errors.Join(errors.New("the core's answer is not the time"), err)
	}
	if hear := p.clock.onCoreTime.Load(); hear != nil {
		(*hear)(told.Sent.Time().Add(-told.Bound), told.Trust != clocksync.Unsynced)
	}
	return timesync.TimeTold(begin, end, told)
}

// Answer tells a node what time it is, and notes how its clock is; data is
// an encoded ClockAsk.
func (c *Clock) Answer(data []byte, reply string, publish func(subject string, data []byte) error) {
	received := c.opts.Read()
	m, err := protocol.DecodeMessage(data)
	ask, ok := m.(protocol.ClockAsk)
	if err != nil || !ok || reply == "" {
		c.opts.Dropped()
		c.opts.Log.Warn("question for the time dropped", slog.Any("error", err))
		return
	}
	c.noteEdgeClock(ask, c.Wall())
	answer, err := protocol.AppendMessage(nil, timesync.TellTime(c.opts.Node, received, c.opts.Read(), c.source.Now()))
	if err == nil {
		err = publish(reply, answer)
	}
	if err != nil {
		c.opts.Log.Warn("time not told", slog.String("node", ask.Node), slog.Any("error", err))
	}
}
