package loop

import (
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// RepairHost does the work of [Repairs]. Its methods may call then at once. Damage that it
// meets is told by [Repairs.Met].
type RepairHost interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error, then func(error))
	// Remake is [drive.Remake].
	Remake(key []byte, then func(space string, err error))
	// Fetch asks those who listen at a subject for an op.
	Fetch(subject string, ask protocol.OpAsk, then func(answer []byte, err error))
	// FetchContents asks the core node that the edge is attached to; see [Uplink.AttachedTo].
	FetchContents(ask protocol.ContentsAsk, then func(answer []byte, err error))
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Touch has feeds read again from where they end.
	Touch(heads []protocol.FeedHead)
	// Rebuilt tells that a session may show something else.
	Rebuilt(space, session string)
	// Unanswered tells that nobody had an op; see [Uplink.Unanswered].
	Unanswered(ask protocol.OpAsk)
	// Repaired tells what came of a try, and a record that is damaged still; nil: none is.
	Repaired(key []byte, err error, left *session.CorruptError)
}

// Repairs repairs damaged records, one at a time. It tries again those that it could
// not repair: perhaps nothing else reads them and finds the damage. It also fetches the
// contents that an edge has left at the core, which a read meets as it meets damage.
type Repairs struct {
	Host RepairHost
	Node string // our name
	// OnlyCore says that this node is the cluster's one core node.
	OnlyCore bool

	open  map[string]*session.CorruptError // met and not repaired, by key
	waits map[string][]func()              // for the end of a try, by key
	queue [][]byte
	busy  bool
	now   string         // key of the record that is being repaired
	tries map[string]int // since the queue was empty, by key

	filling map[string][]func() // wait for contents that are being fetched, by key
}

// maxTries bounds how often a record is tried before the next [Repairs.Tick]: what is repaired may stand in
// its way still.
const maxTries = 4

// maxDamaged bounds the damaged records that are known; the next read finds the others again.
const maxDamaged = 64

// Met says that a record is damaged.
func (r *Repairs) Met(c *session.CorruptError) {
	if isAway(c) {
		r.fillIn(c.Key, func() {})
		return
	}
	key := string(c.Key)
	if r.open[key] != nil {
		return
	}
	if r.open == nil {
		r.open = make(map[string]*session.CorruptError)
	}
	if len(r.open) < maxDamaged { // else it is tried once, and again when it is read again
		r.open[key] = c
	}
	r.try(c.Key)
}

// Mend has a damaged record repaired, and calls then when that was tried, or when the record
// is sound meanwhile.
func (r *Repairs) Mend(c *session.CorruptError, then func()) {
	if isAway(c) {
		r.fillIn(c.Key, then)
		return
	}
	key := string(c.Key)
	if r.open[key] == nil && r.sound(c.Key) {
		then()
		return
	}
	if r.waits == nil {
		r.waits = make(map[string][]func())
	}
	r.waits[key] = append(r.waits[key], then)
	switch {
	case r.open[key] == nil:
		r.Met(c)
	case !r.busy || r.now != key:
		r.try(c.Key)
	}
}

// sound reports whether a record is there and can be read.
func (r *Repairs) sound(key []byte) bool {
	var held []byte
	err := r.Host.View(func(v session.Reader) (err error) {
		held, err = v.Get(key)
		return err
	})
	return err == nil && held != nil
}

// Again has a record tried now, if it is known to be damaged.
func (r *Repairs) Again(key []byte) {
	if r.open[string(key)] != nil {
		r.try(key)
	}
}

func (r *Repairs) try(key []byte) {
	r.enqueue(key)
	r.run()
}

func (r *Repairs) enqueue(key []byte) {
	if !slices.ContainsFunc(r.queue, func(k []byte) bool { return string(k) == string(key) }) {
		r.queue = append(r.queue, key)
	}
}

// Tick has all of them tried again; it is called each [drive.RepairEvery].
func (r *Repairs) Tick() {
	for _, key := range r.Open() {
		r.Again([]byte(key))
	}
}

// Open lists the keys of the records that are damaged and can be repaired.
func (r *Repairs) Open() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.open)), func(key string) bool {
		_, err := drive.RepairOf([]byte(key))
		return err != nil
	})
}

func (r *Repairs) run() {
	if r.busy || len(r.queue) == 0 {
		return
	}
	r.busy, r.tries = true, make(map[string]int)
	repeat(func(then func(more bool)) {
		key := r.queue[0]
		r.queue = r.queue[1:]
		r.now = string(key)
		r.tries[r.now]++
		inTheWay := func(c *session.CorruptError, then func()) {
			if isAway(c) {
				r.fillIn(c.Key, then)
				return
			}
			r.repair(c.Key, func(err error) {
				r.tried(c.Key, err)
				then()
			})
		}
		Mended(func(then func(error)) { r.repair(key, then) }, inTheWay, func(err error) {
			r.tried(key, err)
			then(len(r.queue) > 0)
		})
	}, func() { r.busy = false })
}

// tried notes what came of a try, and tells those that wait for it.
func (r *Repairs) tried(key []byte, err error) {
	if err == nil {
		delete(r.open, string(key))
		for _, other := range r.Open() { // it may have stood in their way
			if r.tries[other] < maxTries {
				r.enqueue([]byte(other))
			}
		}
		r.queue = slices.DeleteFunc(r.queue, func(k []byte) bool { return string(k) == string(key) })
	}
	var left *session.CorruptError
	for _, k := range slices.Sorted(maps.Keys(r.open)) {
		left = r.open[k]
		break
	}
	r.Host.Repaired(key, err, left)
	for _, then := range r.take(key) {
		then()
	}
}

// take gives those that wait for the end of a try.
func (r *Repairs) take(key []byte) []func() {
	waits := r.waits[string(key)]
	delete(r.waits, string(key))
	return waits
}

// repair repairs the record at key; see [drive.RepairOf].
func (r *Repairs) repair(key []byte, then func(error)) {
	what, err := drive.RepairOf(key)
	switch {
	case err != nil:
		then(err)
	case what.Op != nil:
		r.repairOp(*what.Op, then)
	case what.Remake:
		r.remake(key, then)
	default:
		r.Host.Update(func(tx session.Tx) error { return drive.RebuildSession(tx, what.Space, what.Session) }, func(err error) {
			if err == nil {
				r.Host.Rebuilt(what.Space, what.Session)
			}
			then(err)
		})
	}
}

// remake makes a record anew from others of the store.
func (r *Repairs) remake(key []byte, then func(error)) {
	r.Host.Remake(key, func(space string, err error) {
		if err != nil || space == "" {
			then(err) // another damaged record may stand in the way: it has its turn
			return
		}
		var heads []protocol.FeedHead
		var lost []error
		err = r.Host.View(func(v session.Reader) (err error) {
			if lost, err = drive.LeftLost(v, key); err != nil {
				return err
			}
			heads, err = drive.FeedsOf(v, space)
			return err
		})
		for _, damage := range lost {
			if bad, ok := errors.AsType[*session.CorruptError](damage); ok {
				r.Met(bad)
			}
		}
		r.Host.Touch(heads)
		if errors.Is(err, session.ErrCorrupt) {
			err = nil // all are touched when that one is repaired
		}
		then(err)
	})
}

// repairOp puts an op back. It asks the core nodes first, since every holder answers and all answers cross
// our link.
func (r *Repairs) repairOp(ask protocol.OpAsk, then func(error)) {
	var outdated bool
	touched := protocol.FeedHead{Feed: ask.Feed}
	err := r.Host.View(func(v session.Reader) (err error) {
		if outdated, err = drive.Outdated(v, ask); err == nil && outdated {
			touched.Head, err = replica.HeadOf(v, ask.Feed)
			if errors.Is(err, session.ErrCorrupt) { // when that is repaired, all are touched
				touched.Head, err = protocol.Head{}, nil
			}
		}
		return err
	})
	if err != nil || outdated {
		if err == nil && touched.Seq > 0 { // whoever stopped at the damage goes on
			r.Host.Touch([]protocol.FeedHead{touched})
		}
		then(err)
		return
	}
	if r.OnlyCore {
		r.askEverybody(ask, then)
		return
	}
	r.fetch(protocol.CoreOpAskSubject, ask, func(err error) {
		if err != nil {
			r.askEverybody(ask, then)
			return
		}
		then(nil)
	})
}

// askEverybody puts an op back from the copy of whoever answers first. Only if that fails is the op unanswered.
func (r *Repairs) askEverybody(ask protocol.OpAsk, then func(error)) {
	tries := 0
	var last error
	repeat(func(more func(bool)) {
		r.fetch(protocol.OpAskSubject, ask, func(err error) {
			tries++
			last = err
			more(tries < drive.FetchTries && errors.Is(err, drive.ErrBadAnswer))
		})
	}, func() {
		if last != nil {
			r.Host.Unanswered(ask)
		}
		then(last)
	})
}

func (r *Repairs) fetch(subject string, ask protocol.OpAsk, then func(error)) {
	err := r.Host.View(func(v session.Reader) (err error) {
		ask, err = drive.Question(v, ask)
		return err
	})
	if err != nil {
		then(err)
		return
	}
	r.Host.Fetch(subject, ask, func(answer []byte, err error) {
		if err != nil {
			then(err)
			return
		}
		touched := protocol.FeedHead{Feed: ask.Feed}
		r.Host.Update(func(tx session.Tx) error {
			if err := drive.RestoreOp(tx, r.Node, ask, answer); err != nil {
				return err
			}
			touched.Head, err = replica.HeadOf(tx, ask.Feed)
			if errors.Is(err, session.ErrCorrupt) { // when that is repaired, all are touched
				touched.Head, err = protocol.Head{}, nil
			}
			return err
		}, func(err error) {
			if err == nil && touched.Seq > 0 {
				r.Host.Touch([]protocol.FeedHead{touched})
			}
			then(err)
		})
	})
}
