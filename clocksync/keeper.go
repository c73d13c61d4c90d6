package clocksync

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// MaxSources bounds the sources of one keeper.
const MaxSources = 32

// Values of the keeper.
const (
	// StepAt is the smallest jump of a clock that counts as a step, not as a
	// correction. Source: RFC 5905, STEPT.
	StepAt = 128 * time.Millisecond
	// suspendAt is the difference between the boot-time and the monotonic clock
	// that counts as a suspension.
	suspendAt = time.Second
	// suspendError is how far the boot-time clock may be off after a suspension:
	// the system moves it on by a real-time clock that counts seconds.
	suspendError = time.Second
	// freshPolls is how many polls a source may miss before it is silent.
	freshPolls = 5
	// burstPolls and burstEvery: how a source is asked at first and in doubt.
	burstPolls = 4
	burstEvery = 2 * time.Second
	// agreements in a row that make a node synced.
	agreementsNeeded = 2
	// smearError is how far a smeared clock is off near a leap second.
	smearError = 500 * time.Millisecond
	// HistorySize is how many past uncertainties are kept, one a poll.
	HistorySize = 64
)

// Config is what a [Keeper] needs.
type Config struct {
	Sources []SourceConfig // at most MaxSources
	// Poll is the pause between two questions to a source, PollMax the longest
	// one when it does not answer.
	Poll, PollMax time.Duration
	// Limit is how far the system clock may be off, and how uncertain the time
	// may be, before the alarm is raised.
	Limit time.Duration
}

// SourceConfig describes one source.
type SourceConfig struct {
	Name    string
	Smeared bool // spreads leap seconds over a day
	// Optional: that it is silent is no reason for an alarm.
	Optional bool
	Poll     time.Duration // its own pause; zero: that of the keeper
	// Calm is the pause once several answers in a row brought nothing new; zero: Poll.
	Calm time.Duration
}

// Input is the closed set of what a [Keeper] is told: [Tick], [Sample] (as
// [Sampled]), [Lost], [Denied], [Slower] and [Reconnected].
type Input interface{ isInput() }

// The inputs.
type (
	// Tick is the passage of time, at least once a second.
	Tick struct{}
	// Sampled is an answer of a source.
	Sampled struct {
		Source int
		Sample
	}
	// Lost says that a question got no usable answer.
	Lost struct {
		Source int
		Why    string
	}
	// Denied says that a source refuses to be asked again. Source: RFC 5905, 7.4,
	// kiss codes DENY and RSTR.
	Denied struct{ Source int }
	// Slower says that a source wants to be asked less often (kiss code RATE).
	Slower struct{ Source int }
	// Reconnected says that a network is back: silent sources may answer again.
	Reconnected struct{}
)

func (Tick) isInput()    {}
func (Sampled) isInput() {}
func (Lost) isInput()    {}
func (Denied) isInput()  {}
func (Slower) isInput()  {}

func (Reconnected) isInput() {}

// Output is what to do after a step.
type Output struct {
	Facts []Fact
	Ask   []int // sources to ask now, ascending
}

// Fact is something that the keeper noticed.
type Fact interface{ isFact() }

// The facts.
type (
	// Changed says that the state has changed.
	Changed struct{ From, To State }
	// Stepped says that somebody set the system clock.
	Stepped struct{ By time.Duration }
	// Suspended says that the machine slept.
	Suspended struct{ For time.Duration }
	// Jumped says that the corrected time was set, not slewed.
	Jumped struct{ By time.Duration }
	// Alarmed says that the alarm was raised, has changed (see What) or is over.
	Alarmed struct {
		On   bool
		What Alarm
	}
	// Judged says that the verdict on a source has changed.
	Judged struct {
		Source int
		Verdict
	}
)

func (Changed) isFact()   {}
func (Stepped) isFact()   {}
func (Suspended) isFact() {}
func (Jumped) isFact()    {}
func (Alarmed) isFact()   {}
func (Judged) isFact()    {}

// Verdict is what a keeper thinks of a source.
type Verdict uint8

// The verdicts.
const (
	Silent      Verdict = iota // no usable answer lately
	Truechimer                 // agrees with the majority
	Falseticker                // does not
	Contested                  // there is no majority
	Refusing                   // does not want to be asked
	NotVouched                 // says itself that its clock is not to be trusted
)

// String names the verdict in lower case.
func (v Verdict) String() string {
	return [...]string{"silent", "truechimer", "falseticker", "contested", "refusing", "unvouched"}[v]
}

// Keeper decides what time it is from what several sources say. It is a step
// machine: one goroutine owns it, [Keeper.Estimate] may be handed to others.
//
// States: unsynced until [agreementsNeeded] agreements in a row; synced; in
// holdover when the sources fall silent or no majority agrees any more, until
// the bound passes [MaxAhead] or the quarrel lasts for a poll; stepped when a
// clock jumps, until the next agreement.
//
// It never sets the system clock. A step of it is noticed and does not move
// the corrected time, which runs on the boot-time clock once it is known.
//
// Invariant: true time is within [Moment.Bound] of [Moment.Time], if less than half of the sources that
// do not refuse to be asked lie at any time, however many others are silent, and if the boot-time clock
// drifts less than stated.
type Keeper struct {
	cfg     Config
	rng     *rand.Rand
	sources []source
	last    Reading
	began   bool
	first   time.Duration // elapsed at the first step
	slowest time.Duration // the longest pause of a source

	est       Estimate
	agreed    int           // agreements in a row
	agreedAt  time.Duration // the last one
	quarrel   time.Duration // since when there is no majority; zero: there is
	drift     PPB
	growth    PPB
	measured  bool // drift is
	mixed     bool // smeared and unsmeared sources agree
	lastStep  StepSeen
	stepped   time.Duration // when
	suspended time.Duration
	alarm     Alarm
	history   []Past
	pastAt    time.Duration
}

// source is what is known of one source.
type source struct {
	filter
	next     time.Duration // when to ask
	askedAt  time.Duration
	least    time.Duration // no shorter pause, ever: it wants to be asked less often
	rest     time.Duration // by which the last pause was longer than a poll
	same     int           // answers in a row that brought nothing new
	asked    bool          // no answer yet
	pause    time.Duration
	burst    int
	heard    time.Duration
	answers  uint64
	lost     uint64
	missed   int    // since the last answer
	why      string // it was lost last
	last     Sample
	verdict  Verdict
	interval Interval // in the last comparison
	refusing bool
	leap     Leap
}

// NewKeeper returns a keeper that has no answers yet. It keeps rng and draws
// the jitter of questions from it.
func NewKeeper(cfg Config, rng *rand.Rand) (*Keeper, error) {
	if len(cfg.Sources) > MaxSources {
		return nil, fmt.Errorf("clocksync: %d sources, at most %d", len(cfg.Sources), MaxSources)
	}
	if cfg.Poll <= 0 || cfg.PollMax < cfg.Poll || cfg.Limit <= 0 {
		return nil, errors.New("clocksync: poll, poll_max or limit out of range")
	}
	k := &Keeper{cfg: cfg, rng: rng, slowest: cfg.Poll, growth: InitialDrift, sources: make([]source, len(cfg.Sources))}
	for i := range k.sources {
		k.sources[i].burst = burstPolls
		k.sources[i].pause = k.pollOf(i)
		k.slowest = max(k.slowest, k.pollOf(i))
	}
	return k, nil
}

func (k *Keeper) pollOf(i int) time.Duration {
	if p := k.cfg.Sources[i].Poll; p > 0 {
		return p
	}
	return k.cfg.Poll
}

// Estimate is what time it is from now on.
func (k *Keeper) Estimate() Estimate { return k.est }

// Step takes one input. It returns [ErrBadSample], with the loss noted, for a
// sample that is refused.
func (k *Keeper) Step(at Reading, in Input) (Output, error) {
	var out Output
	var err error
	k.watch(at, &out)
	switch in := in.(type) {
	case Tick:
	case Sampled:
		if err = in.Check(); err != nil {
			k.lose(in.Source, err.Error(), at)
		} else {
			k.take(at, in)
			k.compare(at, &out)
		}
	case Lost:
		k.lose(in.Source, in.Why, at)
	case Denied:
		s := &k.sources[in.Source]
		s.refusing, s.asked, s.why = true, false, "refuses to be asked"
		s.filter = filter{}
	case Slower:
		k.slower(in.Source, at)
	case Reconnected:
		k.hurry(at)
	default:
		panic(fmt.Sprintf("clocksync: unknown input %T", in))
	}
	k.age(at, &out)
	k.judgeAlarm(at, &out)
	k.remember(at)
	k.ask(at, &out)
	return out, err
}

// slower has a source asked half as often from now on. Source: RFC 5905, 7.4: the
// interval must not get shorter again.
func (k *Keeper) slower(i int, at Reading) {
	s := &k.sources[i]
	s.asked, s.why = false, "asked to be asked less often"
	s.least = min(2*max(s.least, k.pollOf(i)), max(k.cfg.PollMax, k.pollOf(i)))
	s.pause, s.rest = s.least, s.least-k.pollOf(i)
	k.slowest = max(k.slowest, s.least)
	k.schedule(i, at)
}

// watch compares the clocks of the machine with each other.
func (k *Keeper) watch(at Reading, out *Output) {
	last := k.last
	k.last = at
	if !k.began {
		k.began, k.first = true, at.Elapsed
		return
	}
	passed := max(at.Elapsed-last.Elapsed, 0)
	slept := passed - max(at.Running-last.Running, 0)
	if at.Running > 0 && slept >= suspendAt {
		k.suspended = at.Elapsed
		out.Facts = append(out.Facts, Suspended{For: slept})
		k.doubt(at, suspendError)
	}
	by := time.Duration(at.Wall-last.Wall) - passed
	if allowed := StepAt + (2 * MaxDrift).over(passed); by > allowed || by < -allowed {
		k.lastStep, k.stepped = StepSeen{At: at.Wall, By: by, Known: true}, at.Elapsed
		out.Facts = append(out.Facts, Stepped{By: by})
		k.doubt(at, 0)
		k.enter(StateStepped, out)
	}
}

// doubt asks all sources again soon, and makes the present bound wider.
func (k *Keeper) doubt(at Reading, by time.Duration) {
	k.agreed = 0
	for i := range k.sources {
		s := &k.sources[i]
		if by > 0 { // with so wide an error former answers would agree with any liar
			s.filter = filter{}
		}
		s.burst, s.same = burstPolls, 0
		s.next = at.Elapsed
	}
	k.est.truth.Lo -= by
	k.est.truth.Hi += by
}

func (k *Keeper) enter(to State, out *Output) {
	if k.est.State != to {
		out.Facts = append(out.Facts, Changed{From: k.est.State, To: to})
		k.est.State = to
	}
}

// take notes a sample.
func (k *Keeper) take(at Reading, in Sampled) {
	s := &k.sources[in.Source]
	s.same++
	if s.last.Unvouched && !in.Unvouched { // the new verdict comes after the pause is chosen
		s.same = 0
	}
	s.asked, s.why, s.heard, s.last, s.leap = false, "", at.Elapsed, in.Sample, in.Leap
	s.answers++
	s.missed = 0
	if in.Unvouched {
		s.filter = filter{}
	} else if s.add(in.point(), k.drift, k.growth) {
		s.burst, s.same = max(s.burst, 1), 0
	}
	s.pause = max(k.pollOf(in.Source), s.least)
	if s.same >= burstPolls-1 { // the first one brought the verdict
		s.pause = max(s.pause, k.cfg.Sources[in.Source].Calm)
	}
	s.rest = s.pause - k.pollOf(in.Source)
	k.schedule(in.Source, at)
}

func (k *Keeper) lose(i int, why string, at Reading) {
	s := &k.sources[i]
	s.asked, s.why, s.same = false, why, 0
	s.lost++
	if k.cfg.Sources[i].Optional && s.answers == 0 { // it may not be there at all
		s.burst = 0
	}
	if s.missed == 0 {
		s.pause = max(k.pollOf(i), s.least)
	}
	if s.missed++; s.missed >= freshPolls { // it is silent; till then a loss is only a loss
		s.pause = min(2*s.pause, max(k.cfg.PollMax, k.pollOf(i)))
	}
	k.schedule(i, at)
}

// hurry asks those sources again at once that did not answer the last question.
func (k *Keeper) hurry(at Reading) {
	for i := range k.sources {
		if s := &k.sources[i]; s.missed > 0 {
			s.missed, s.pause, s.next = 0, max(k.pollOf(i), s.least), at.Elapsed
			s.burst = max(s.burst, 1)
			if s.answers == 0 {
				s.burst = burstPolls
			}
		}
	}
}

// schedule sets when a source is asked next: after its pause, give or take an
// eighth, so that nodes do not ask in step.
func (k *Keeper) schedule(i int, at Reading) {
	s := &k.sources[i]
	pause := s.pause
	if s.burst > 0 {
		s.burst--
		pause = min(pause, burstEvery)
	}
	s.next = at.Elapsed + pause - pause/8 + time.Duration(k.rng.Int64N(int64(pause/4)+1))
}

func (k *Keeper) ask(at Reading, out *Output) {
	for i := range k.sources {
		s := &k.sources[i]
		early := s.least > 0 && at.Elapsed < s.askedAt+s.least-s.least/8
		if !s.asked && !s.refusing && !early && at.Elapsed >= s.next {
			s.asked, s.askedAt = true, at.Elapsed
			out.Ask = append(out.Ask, i)
		}
	}
}

// fresh reports whether the source has answered lately, and may take part.
func (k *Keeper) fresh(i int, at Reading) bool {
	s := &k.sources[i]
	return len(s.filter.last) > 0 && !s.refusing && k.lately(i, at)
}

// lately reports whether the source has answered at all of late.
func (k *Keeper) lately(i int, at Reading) bool {
	s := &k.sources[i]
	return s.answers > 0 && at.Elapsed-s.heard <= freshPolls*k.pollOf(i)+burstEvery+s.rest+s.rest/8
}

func (k *Keeper) setVerdict(i int, v Verdict, out *Output) {
	if s := &k.sources[i]; s.verdict != v {
		s.verdict, s.same = v, 0
		out.Facts = append(out.Facts, Judged{Source: i, Verdict: v})
	}
}

// able counts the sources that could take part, whoever of them answers;
// optional ones could if they did lately. A suspension drops their samples, and must not
// lower the number of liars that is allowed for.
func (k *Keeper) able(at Reading) (able int) {
	for i := range k.sources {
		s := &k.sources[i]
		answers := k.lately(i, at) && !s.last.Unvouched
		if !s.refusing && s.verdict != NotVouched && (answers || !k.cfg.Sources[i].Optional) {
			able++
		}
	}
	return able
}

// enough reports whether those who agree are more than half of all sources that
// could take part. One is enough if it has compared clocks itself.
func (k *Keeper) enough(members []int, able int) bool {
	return 2*len(members) > able ||
		slices.ContainsFunc(members, func(i int) bool { return k.sources[i].last.Agreed })
}
