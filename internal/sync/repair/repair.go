package repair

import (
	"bytes"
	"errors"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// Repairer repairs damaged records, one at a time. It remembers the records that it could not repair, because perhaps
// no later read finds them again. It also fetches the history that an edge has left at the core: a read reports a
// missing message as it reports damage.
//
// The exported methods note what is to do, and start a job for it with [Host.Spawn]. One job works off the queue of
// damaged records, and each fetch of history is a job too. Repairer has no lock: the host runs one call or job at a time.
type Repairer struct {
	Host Host
	Node string // our name
	// OnlyCore says that this node is the cluster's one core node.
	OnlyCore bool
	Limits   *limits.Set // for the simulator; nil everywhere else

	damaged map[string]*session.CorruptError // reported and not repaired, by key
	queue   [][]byte                         // keys of the records to try next
	busy    bool                             // a job is working off the queue
	current string                           // key of the record that this job is repairing
	tries   map[string]int                   // of this job, by key

	repairWaiters  waiters // wait for the end of a try
	historyWaiters waiters // wait for a fetch of history
}

// maxTries bounds how often the repair of other records puts a record back into the queue, until the queue is empty.
// A record that counts as repaired may still block it.
const maxTries = 4

// maxDamaged bounds the damaged records that a [Repairer] remembers. It tries any further record once for each report.
const maxDamaged = 64

// ReportDamage starts the repair of a record that a read or a commit could not use, unless the damage is known already.
func (r *Repairer) ReportDamage(c *session.CorruptError) {
	if storeread.IsAway(c) {
		r.Host.Spawn(func() { r.fetchAllHistory(session.KeysAway(c)) })
		return
	}
	key := string(c.Key)
	if r.damaged[key] != nil {
		return
	}
	if r.damaged == nil {
		r.damaged = make(map[string]*session.CorruptError)
	}
	if len(r.damaged) < maxDamaged {
		r.damaged[key] = c
	}
	r.startRepair(c.Key)
}

// RequestRepair is [Repairer.ReportDamage] for a client that waits. It calls done as soon as this record has been
// tried, so the client does not wait for the rest of the queue. If the record is sound by now, it calls done at once.
func (r *Repairer) RequestRepair(c *session.CorruptError, done func()) {
	if storeread.IsAway(c) {
		r.startHistoryFetch(c.Key, done)
		return
	}
	key := string(c.Key)
	if r.damaged[key] == nil && r.isSound(c.Key) {
		done()
		return
	}
	r.repairWaiters.add(c.Key, done)
	switch {
	case r.damaged[key] == nil:
		r.ReportDamage(c)
	case !r.busy || r.current != key:
		r.startRepair(c.Key)
	}
}

// RetryAll tries all damaged records again. The host calls it each [RepairEvery], and when a link comes up.
func (r *Repairer) RetryAll() {
	for _, key := range r.DamagedKeys() {
		r.retryIfDamaged([]byte(key))
	}
}

// RetryGivenUp tries the records of ops that were given up. Those records are sound again, so the tries succeed.
func (r *Repairer) RetryGivenUp(l origins.Loss) {
	for _, op := range l.Ops {
		r.retryIfDamaged(session.OpKey(op.Space, op.Origin, op.Seq))
	}
}

// DamagedKeys returns the sorted keys of the records that are damaged and can be repaired.
func (r *Repairer) DamagedKeys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.damaged)), func(key string) bool {
		_, err := PlanFor([]byte(key))
		return err != nil
	})
}

// isSound reports whether a record exists and can be read.
func (r *Repairer) isSound(key []byte) bool {
	held, err := storeread.Value(r.Host.View, func(v session.Reader) ([]byte, error) { return v.Get(key) })
	return err == nil && held != nil
}

func (r *Repairer) retryIfDamaged(key []byte) {
	if r.damaged[string(key)] != nil {
		r.startRepair(key)
	}
}

// startRepair puts a record into the queue, and starts the job for the queue unless that job is running.
func (r *Repairer) startRepair(key []byte) {
	r.enqueue(key)
	if !r.busy {
		r.busy = true
		r.Host.Spawn(r.repairQueue)
	}
}

func (r *Repairer) enqueue(key []byte) {
	if !slices.ContainsFunc(r.queue, func(k []byte) bool { return bytes.Equal(k, key) }) {
		r.queue = append(r.queue, key)
	}
}

// repairQueue is the job that tries the records of the queue until the queue is empty.
func (r *Repairer) repairQueue() {
	r.tries = make(map[string]int)
	for len(r.queue) > 0 {
		key := r.queue[0]
		r.queue = r.queue[1:]
		r.current = string(key)
		r.tries[r.current]++
		err := r.repairWithBlockers(key)
		r.finishTry(key, err)
	}
	r.busy = false
}

// repairWithBlockers repairs a record. If the repair needs a record that is damaged too, or history that is at the
// core, it gets that first.
func (r *Repairer) repairWithBlockers(key []byte) error {
	var damage storeread.Damage
	for {
		err := r.repairRecord(key)
		blocker := damage.Next(err)
		switch {
		case blocker == nil:
			return err
		case storeread.IsAway(blocker):
			r.awaitHistory(blocker.Key)
		default:
			err = r.repairRecord(blocker.Key)
			r.finishTry(blocker.Key, err)
		}
	}
}

// finishTry notes the outcome of a try, reports it to the host, and wakes the clients that wait for the record.
func (r *Repairer) finishTry(key []byte, err error) {
	if err == nil {
		delete(r.damaged, string(key))
		for _, other := range r.DamagedKeys() { // the repaired record may have blocked their repair
			if r.tries[other] < maxTries {
				r.enqueue([]byte(other))
			}
		}
		r.queue = slices.DeleteFunc(r.queue, func(k []byte) bool { return bytes.Equal(k, key) })
	}
	var left *session.CorruptError
	if len(r.damaged) > 0 {
		firstKey := slices.Min(slices.Collect(maps.Keys(r.damaged)))
		left = r.damaged[firstKey]
	}
	r.Host.Repaired(key, err, left)
	r.repairWaiters.wake(key)
}

// repairRecord tries once to repair the record at key, in the way that [PlanFor] chooses.
func (r *Repairer) repairRecord(key []byte) error {
	plan, err := PlanFor(key)
	switch {
	case err != nil:
		return err
	case plan.Op != nil:
		return r.repairOp(*plan.Op)
	case plan.Remake:
		return r.remakeRecord(key)
	default:
		return r.rebuildSession(plan.Space, plan.Session)
	}
}

func (r *Repairer) rebuildSession(space, id string) error {
	err := r.Host.Update(func(tx session.Tx) error { return RebuildSession(tx, space, id) })
	if err != nil {
		return err
	}
	r.Host.Rebuilt(space, id)
	return nil
}

// remakeRecord remakes a record from other records of the store, and queues the ops that are still to be fetched.
func (r *Repairer) remakeRecord(key []byte) error {
	space, err := r.Host.Remake(key)
	if err != nil {
		return err
	}
	if space == "" { // no reader of a feed has stopped at this record
		return nil
	}
	var heads []protocol.FeedHead
	var remaining []error
	err = r.Host.View(func(v session.Reader) (err error) {
		if remaining, err = remainingDamage(v, key); err != nil {
			return err
		}
		heads, err = replica.Heads(v, space)
		return err
	})
	for _, damage := range remaining {
		if c, ok := errors.AsType[*session.CorruptError](damage); ok {
			r.ReportDamage(c)
		}
	}
	r.Host.Touch(heads)
	if errors.Is(err, session.ErrCorrupt) {
		return nil // the repair of that other record touches all feeds
	}
	return err
}

// repairOp fetches a damaged op, unless the store no longer needs it. Then it wakes the readers of the op's feed.
func (r *Repairer) repairOp(op protocol.OpAsk) error {
	var needless bool
	var head protocol.Head
	err := r.Host.View(func(v session.Reader) (err error) {
		if needless, err = NeedsNoFetch(v, op); err == nil && needless {
			head, err = headIfSound(v, op.Feed)
		}
		return err
	})
	if err != nil {
		return err
	}
	if !needless {
		head, err = r.fetchOp(op)
		if err != nil {
			r.Host.Unanswered(op)
			return err
		}
	}
	if head.Seq > 0 {
		r.Host.Touch([]protocol.FeedHead{{Feed: op.Feed, Head: head}})
	}
	return nil
}

// fetchOp fetches and stores a damaged op, and returns the head of its feed. It asks the core nodes of this region,
// then the other regions, and the edges last, because every edge that holds the op answers.
func (r *Repairer) fetchOp(op protocol.OpAsk) (protocol.Head, error) {
	sources := []string{protocol.CoreOpAskSubject, OtherRegions}
	if r.OnlyCore {
		sources = []string{OtherRegions}
	}
	for _, source := range sources {
		if head, err := r.fetchOpFrom(source, op); err == nil {
			return head, nil
		}
	}
	for tries := 1; ; tries++ { // after a bad answer, another node may be the first to answer next time
		head, err := r.fetchOpFrom(protocol.OpAskSubject, op)
		if !errors.Is(err, ErrBadAnswer) || r.Limits.Full(limits.FetchTries, tries, FetchTries) {
			return head, err
		}
	}
}

// fetchOpFrom asks one source for a damaged op, stores the answer, and returns the head of the op's feed.
func (r *Repairer) fetchOpFrom(source string, op protocol.OpAsk) (head protocol.Head, err error) {
	var ask protocol.OpAsk
	err = r.Host.View(func(v session.Reader) (err error) {
		ask, err = OpQuestion(v, op, r.Limits)
		return err
	})
	if err != nil {
		return head, err
	}
	answer, err := r.Host.Fetch(source, ask)
	if err != nil {
		return head, err
	}
	fromCore := source == protocol.CoreOpAskSubject
	err = r.Host.Update(func(tx session.Tx) (err error) {
		if err := RestoreOp(tx, r.Node, ask, answer, fromCore); err != nil {
			return err
		}
		head, err = headIfSound(tx, ask.Feed)
		return err
	})
	return head, err
}

// headIfSound returns the head of a feed, or zero if the head is damaged. The repair of a head touches all feeds anyway.
func headIfSound(r session.Reader, f protocol.Feed) (protocol.Head, error) {
	head, err := replica.HeadOf(r, f)
	if errors.Is(err, session.ErrCorrupt) {
		return protocol.Head{}, nil
	}
	return head, err
}
