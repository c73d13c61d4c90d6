package sweep

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
)

// Forgetting decides when sessions that are over are forgotten: After long after a
// core node noticed it, if nothing came meanwhile. One that has ended is made to
// expire first, and is forgotten as much later; until then a write that its node
// took before it heard of that keeps the session as it is.
//
// What counts is the time during which the node runs, which no wrong clock and no
// wrong stamp can shorten. ran is always that since Start.
type Forgetting struct {
	After time.Duration // zero: nothing is ever forgotten
	Node  string
	began uint64 // age of the store at Start, in milliseconds
	kept  uint64 // age that was written down last
}

var ageKey = []byte("n/age")

// Start reads for how long the store was in use before. If that is damaged, the
// last notice tells.
func (f *Forgetting) Start(r session.Reader) error {
	b, err := r.Get(ageKey)
	if damage, err := storeread.SplitDamage(err); err != nil {
		return fmt.Errorf("read age: %w", err)
	} else if damage == nil && len(b) == 8 {
		f.began = binary.BigEndian.Uint64(b)
	}
	latest, err := session.LatestNotice(r)
	if damage, err := storeread.SplitDamage(err); err != nil {
		return fmt.Errorf("read latest notice: %w", err)
	} else if damage == nil {
		f.began = max(f.began, latest)
	}
	f.kept = f.began
	return nil
}

func (f *Forgetting) age(ran time.Duration) uint64 { return f.began + uint64(ran.Milliseconds()) + 1 }

// delay makes one core node do it all while it runs: the others come later and
// find nothing to do. What two do at the same time is stored twice.
func (f *Forgetting) delay() uint64 {
	h := fnv.New32a()
	h.Write([]byte(f.Node)) // a hash never returns an error
	spread := min(f.After/4, forgetSpread)
	return uint64(spread.Milliseconds()) * uint64(h.Sum32()%forgetPlaces) / forgetPlaces
}

const (
	forgetPlaces = 61               // how many delays there are
	forgetSpread = 10 * time.Minute // the longest: one of them is longer than ops are on their way between core nodes
)

// Fresh lists sessions that are over and were not noticed yet.
func (f *Forgetting) Fresh(r session.Reader) ([]session.Over, error) {
	return session.ListOver(r, 0, 0, SweepBatch)
}

// Notice notes that sessions are over; without any it keeps the store's age.
func (f *Forgetting) Notice(tx session.Tx, fresh []session.Over, ran time.Duration) error {
	at := f.age(ran)
	for _, o := range fresh {
		if err := session.NoticeOver(tx, o, at); err != nil {
			return fmt.Errorf("notice that session %s of %s is over: %w", o.Session, o.Space, err)
		}
	}
	return tx.Put(ageKey, binary.BigEndian.AppendUint64(nil, at))
}

// Noticed tells that what Notice wrote is durable.
func (f *Forgetting) Noticed(ran time.Duration) { f.kept = f.age(ran) }

// Keeps reports whether the age is to be written down again.
func (f *Forgetting) Keeps(ran time.Duration) bool {
	return f.age(ran) >= f.kept+uint64(KeepAgeEvery.Milliseconds())
}

// Due lists sessions whose time has come. Before any is forgotten the node must
// have read what the streams held when it was found to be due, and list again:
// who was cut off knows nothing of what was written meanwhile.
func (f *Forgetting) Due(r session.Reader, ran time.Duration) ([]session.Over, error) {
	return session.ListOver(r, 1, f.dueBy(ran), SweepBatch)
}

// dueBy returns the latest notice whose time has come; 0: none.
func (f *Forgetting) dueBy(ran time.Duration) uint64 {
	age := f.age(ran)
	return age - min(age, uint64(f.After.Milliseconds())+f.delay())
}

// again is the moment of a notice with which a session is due in an hour, or after the whole time if that is shorter.
func (f *Forgetting) again(ran time.Duration) uint64 {
	return f.age(ran) - uint64(max(f.After-time.Hour, 0).Milliseconds())
}

// Forget gives the next step for a session that is due. It is refused when
// anything came since the session was listed; see [Settled].
func (f *Forgetting) Forget(o session.Over) session.Command {
	cmd := session.Command{Space: o.Space, Session: o.Session, Actor: f.Node, IfMatch: &o.Version, Do: session.ExpireSession{}}
	if o.Expired {
		cmd.Do = session.EraseSession{Forget: true}
	}
	return cmd
}
