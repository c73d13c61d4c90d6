package oracle

import (
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/clock"
)

// ClockJudge compares one [clocksync.Keeper] with the true time. It also tracks whether the keeper's assumptions hold:
// at most a minority of its sources is wrong, and the machine's clock drifts no more than expected.
type ClockJudge struct {
	setup   ClockSetup
	sound   []int           // by source: samples since the last one that was false
	heard   []time.Duration // by source: elapsed at its last sample
	denies  []bool
	doubts  bool          // the core node that answered last says that nobody vouches for its clock
	core    bool          // the core answered last that it knows the time
	coreAt  time.Duration // elapsed when it answered
	rate    int64         // of the machine's clock when the process began
	spoiled bool          // the keeper could not know better at some time
	halved  bool          // half of its sources were false at some time
	widest  time.Duration // error that a true sample had
	steps   time.Duration // by which the system clock was set since the last step
	last    time.Duration // elapsed at the last step
	shown   clocksync.Moment
	set     bool // the corrected time was set since
}

// remembered is how many samples of a source a keeper takes into account.
const remembered = 8

// freshPolls is how many polls a keeper waits for a source before it is silent.
const freshPolls = 5

// ClockSetup describes the machine and the time sources of a keeper.
type ClockSetup struct {
	Now      func() time.Duration // the true time since the start of the run
	Hardware *clock.Clock
	Sources  []clocksync.SourceConfig
	Core     int           // index of the source that is the core; -1 for none
	Poll     time.Duration // between requests to a time server
	Report   Report
	Judged   map[string]int // counts how often each law was judged
}

// NewClockJudge returns the judge for a keeper that has just started.
func NewClockJudge(setup ClockSetup) ClockJudge {
	sources := len(setup.Sources)
	j := ClockJudge{setup: setup, sound: make([]int, sources), heard: make([]time.Duration, sources), denies: make([]bool, sources),
		rate: setup.Hardware.Rate()}
	for i := range j.sound {
		j.sound[i] = remembered
	}
	return j
}

// Sampled compares a sample with the true time before the keeper gets it, and reports whether the sample is false.
func (j *ClockJudge) Sampled(i int, s clocksync.Sample) (wrong bool) {
	if s.Check() != nil {
		return false
	}
	doubted := i == j.setup.Core && j.doubts
	if i == j.setup.Core {
		j.core, j.coreAt = !j.doubts, s.Elapsed
	}
	if j.core && s.Elapsed-j.coreAt > freshPolls*j.setup.Sources[j.setup.Core].Poll { // the keeper counts it as silent
		j.core = false
	}
	j.heard[i] = s.Elapsed
	off := time.Duration(s.Time - clock.TrueTime(j.setup.Now())).Abs()
	j.sound[i]++
	switch {
	case doubted:
		j.sound[i] = remembered // the keeper forgets what it heard
	case off > s.Distance():
		j.sound[i] = 0
		wrong = true
	default:
		j.widest = max(j.widest, s.Distance())
	}
	j.tally()
	return wrong
}

// CheckAnswer checks that the sample s keeps the error bound of the core node's answer from which it was made.
func (j *ClockJudge) CheckAnswer(said *protocol.ClockTold, s clocksync.Sample) {
	j.doubts = said.Trust == clocksync.Unsynced
	off := time.Duration(s.Time - clock.TrueTime(j.setup.Now())).Abs()
	if !j.doubts && s.Distance() < off && off <= said.Bound+s.Delay/2 {
		j.setup.Report("true time is within the bound (I10)",
			"a core node told a time %v off with a bound of %v, which is taken for %v", off, said.Bound, s.Distance())
	}
}

// tally counts how many of the sources that take part are false.
func (j *ClockJudge) tally() {
	wrong, able := 0, 0
	for k, n := range j.sound {
		if j.denies[k] || k == j.setup.Core && !j.core {
			continue
		}
		able++
		if n < remembered {
			wrong++
		}
	}
	j.spoiled = j.spoiled || 2*wrong > able || j.misled()
	j.halved = j.halved || wrong > 0 && 2*wrong == able
}

// misled reports whether the core tells a false time, as when the clock of a core node
// runs away, and nobody else was heard lately: a core node is believed alone.
func (j *ClockJudge) misled() bool {
	core := j.setup.Core
	if core < 0 || !j.core || j.sound[core] >= remembered {
		return false
	}
	for k, n := range j.sound {
		heardLately := j.heard[k] > 0 && j.heard[core]-j.heard[k] <= freshPolls*j.setup.Poll
		if k != core && n >= remembered && heardLately {
			return false
		}
	}
	return true
}

// Denied notes that a source will not be asked again.
func (j *ClockJudge) Denied(i int) {
	j.denies[i] = true
	j.tally()
}

// reliable reports whether the machine's clock keeps the rate that the keeper
// takes it to have.
func (j *ClockJudge) reliable() bool {
	ppb := j.setup.Hardware.Rate()
	return ppb == j.rate && -int64(clocksync.InitialDrift) <= ppb && ppb <= int64(clocksync.InitialDrift)
}

// Check checks that the true time is within the bound of a trusted clock, and that the time goes back only when it is
// set.
func (j *ClockJudge) Check(m clocksync.Moment) {
	j.setup.Judged["corrected time goes back only when it is set"]++
	if m.Known && j.shown.Known && !j.set && m.Time < j.shown.Time {
		j.setup.Report("corrected time goes back only when it is set", "by %v", time.Duration(j.shown.Time-m.Time))
	}
	j.shown, j.set = m, false
	j.spoiled = j.spoiled || !j.reliable()
	if j.spoiled || m.Trust == clocksync.Unsynced {
		return
	}
	off, most := time.Duration(m.Time-clock.TrueTime(j.setup.Now())).Abs(), m.Bound
	if j.halved { // half of the sources can shift the time within what the true ones leave open
		most += 2 * j.widest
	}
	j.setup.Judged["true time is within the bound (I10)"]++
	if off > most {
		j.setup.Report("true time is within the bound (I10)",
			"%s, %v off, with a bound of %v", m.Trust, off, m.Bound)
	}
}

// CheckStep checks that the keeper notices a step of the system clock at its next reading.
func (j *ClockJudge) CheckStep(at clocksync.Reading, facts []clocksync.Fact) {
	noticed := false
	for _, f := range facts {
		switch f.(type) {
		case clocksync.Stepped:
			noticed = true
		case clocksync.Jumped:
			j.set = true
		}
	}
	passed := at.Elapsed - j.last
	j.last = at.Elapsed
	by := j.steps
	j.steps = 0
	if by.Abs() < 2*clocksync.StepAt+passed/100 {
		return
	}
	j.setup.Judged["a set clock is noticed (I10)"]++
	if !noticed {
		j.setup.Report("a set clock is noticed (I10)", "it was set by %v, and nobody noticed", by)
	}
}

// CheckRequest checks that the keeper does not query a source that has denied service.
func (j *ClockJudge) CheckRequest(i int) {
	j.setup.Judged["who refuses is not asked"]++
	if j.denies[i] {
		j.setup.Report("who refuses is not asked", "%s was asked again", j.setup.Sources[i].Name)
	}
}

// ClockSet records that somebody set the system clock forward by d.
func (j *ClockJudge) ClockSet(d time.Duration) { j.steps += d }

// Denies reports whether a source has asked not to be queried again.
func (j *ClockJudge) Denies(source int) bool { return j.denies[source] }

// AssumptionsHold reports whether the keeper could always rely on its sources and on the rate of its clock.
func (j *ClockJudge) AssumptionsHold() bool { return !j.spoiled && j.reliable() }
