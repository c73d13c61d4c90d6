package liveness

// Pulse tells a connection that is dead from one that is busy. Behind a thin link the
// answer to a ping waits until all that was sent before it has gone through: as long as
// the other end takes that in, the connection lives. The zero value is ready.
type Pulse struct {
	read, taken int64
	silent      int
}

// LeastBytes is how much in one interval cannot come from pings alone.
const LeastBytes = 1 << 10

// Beat is called once an interval, in each of which a ping is sent. Read is how many
// bytes have come over the connection, taken how many the other end has confirmed. It
// gives how many intervals in a row showed no life. It counts them, and not the time,
// because a process that was paused has not heard yet what came meanwhile.
func (p *Pulse) Beat(read, taken int64) (silent int) {
	p.silent++
	if read > p.read || taken >= p.taken+LeastBytes {
		p.silent = 0
	}
	p.read, p.taken = max(p.read, read), max(p.taken, taken)
	return p.silent
}

// Keepalive decides when a connection is asked for a sign of life, and when it is dead.
// It asks when something was sent and nothing came, and else only now and then: so a loss
// is noticed soon when it matters, and an idle connection costs little. One question is
// enough, since the connection repeats what got lost. The zero value asks all the time.
type Keepalive struct {
	Idle int // intervals without a word after which it asks
	// Relayed says that the connection ends at a proxy, which confirms bytes long before it has passed them on.
	Relayed bool

	pulse   Pulse
	written int64
	quiet   int  // intervals without life
	since   int  // the last question
	alive   bool // in the last interval
	asked   bool // and no life since
	silent  int
	waits   bool // for an answer, whatever else is taken
	deaf    int  // intervals that it does
	answers int64
	open    bool // nothing has come since the last write, see Unanswered
	owed    bool // the last interval ended so, after a small write
	relay   relay
}

// relay estimates how much a proxy has passed on. An answer proves that everything before its question has arrived. Beyond that
// the proxy is taken to be behind a thin link, so that a question which waits in its buffer does not end the connection.
type relay struct {
	passed  int64
	open    int64 // questions without an answer
	askedAt int64 // bytes that were written before the last question
}

// pass is called once an interval with how many bytes the proxy has confirmed, and how many answers are new.
func (r *relay) pass(taken, answers int64) (passed int64) {
	r.passed += smallWrite
	if r.open = max(r.open-answers, 0); answers > 0 && r.open == 0 {
		r.passed = max(r.passed, r.askedAt)
	}
	r.passed = min(r.passed, taken)
	return r.passed
}

// smallWrite is how much even a thin link passes on within an interval. Behind more than that
// a question may wait for long, in a buffer on the way, so none is put early.
const smallWrite = 4 << 10

// Unanswered is called before [Keepalive.Beat] if nothing has come since the last write. Without
// it, a write that is lost in an interval with signs of life leads to no question.
func (k *Keepalive) Unanswered() { k.open = true }

// deafFactor is how much longer a connection is kept over which all goes out and
// nothing comes in, compared with one that shows no life at all.
const deafFactor = 20

// deafAlready is how many of those intervals an interval counts for in which next to
// nothing goes out either: then no answer waits behind other things.
const deafAlready = deafFactor / 2

// fewBytes is more than the heartbeats of one interval. These go on to come when all that
// we send gets lost on the way.
const fewBytes = 1 << 8

// tripEvery is how many intervals a connection that is busy goes without a question: the
// answers show the round trip.
const tripEvery = 5

// Beat is called once an interval with how many bytes have come over the connection, were
// written to it, and were confirmed by the other end, and how many questions were answered. It says whether to ask now, and for
// how many intervals in a row there was no life after a question.
func (k *Keepalive) Beat(read, written, taken, answers int64) (ask bool, silent int) {
	unproven := false // the proxy may hold bytes, and no question is on its way to find out
	if k.Relayed {
		passed := k.relay.pass(taken, answers-k.answers)
		taken, unproven = passed, taken-passed > smallWrite && k.relay.open == 0
	}
	switch {
	case answers > k.answers || read >= k.pulse.read+fewBytes:
		k.waits, k.deaf = false, 0
	case k.waits && taken >= k.pulse.taken+LeastBytes:
		k.deaf++
	case k.waits:
		k.deaf += deafAlready
	}
	k.answers = answers
	lively := k.pulse.Beat(read, taken) == 0
	said, busy := written > k.written || k.owed, lively && k.alive
	k.owed, k.open = k.open && written > k.written && written-k.written <= smallWrite, false
	k.alive, k.written = lively, written
	k.since++
	if k.quiet++; lively {
		k.quiet, k.asked, k.silent = 0, false, 0
	}
	switch {
	case k.asked:
		k.silent++
	case k.Idle <= 1, unproven, busy && k.since >= tripEvery, !lively && (said || k.quiet >= k.Idle):
		k.asked, k.waits, k.since, ask = true, true, 0, true
		k.relay.open, k.relay.askedAt = k.relay.open+1, written
	}
	return ask, max(k.silent, k.deaf/deafFactor)
}

// Incoming tells when a message is on its way that is not complete yet: bytes come,
// and no messages. The zero value is ready.
type Incoming struct {
	bytes    int64
	messages uint64
}

// Look is called once an interval with what has come over the connection so far.
func (i *Incoming) Look(bytes int64, messages uint64) bool {
	coming := bytes >= i.bytes+LeastBytes && messages == i.messages
	i.bytes, i.messages = bytes, messages
	return coming
}
