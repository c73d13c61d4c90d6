package views

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ChangeRepeat is the type of the change that stands for an op whose write the follower was given before, as another op.
const ChangeRepeat = "repeat"

// Repeats finds, for one page of changes, the ops that a follower was given before in another form. It serves one read.
type Repeats struct {
	r       session.Reader
	waiting func(sessionID string) ([]vclock.Dot, error)
	heads   map[string]*session.Head
	waits   map[string][]session.Op
}

// NewRepeats returns a [Repeats] for one space. waiting lists the ops of a session that are stored and not applied,
// for a follower that may have been given such ops; else it is nil.
func NewRepeats(r session.Reader, waiting func(sessionID string) ([]vclock.Dot, error)) *Repeats {
	return &Repeats{r: r, waiting: waiting, heads: map[string]*session.Head{}, waits: map[string][]session.Op{}}
}

// Mark turns c, the change of op, into one of type [ChangeRepeat] if the follower has another op of the same write.
// given reports whether the follower has the named op.
func (p *Repeats) Mark(c *session.Change, op *session.Op, given func(vclock.Dot) bool) error {
	if put, _ := op.Body.(session.Put); c.Type == "message" && op.Imported && op.Key == "" && session.IsOfEndpoint(put.ID) {
		return p.markSecondPut(c, op, given)
	}
	if _, erases := op.Body.(session.Erase); !erases && (op.Key == "" || c.Type == "erased") {
		return nil
	}
	others, err := p.candidates(op)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(others, func(o session.Op) bool { return o.Dot != op.Dot && given(o.Dot) && session.IsRepeat(op, &o) })
	if i >= 0 {
		*c = repeatOf(c, others[i].Dot)
	}
	return nil
}

// markSecondPut is [Repeats.Mark] for the put that an editor writes; see build/stopped.go. That put is news only if the first one is removed.
func (p *Repeats) markSecondPut(c *session.Change, op *session.Op, given func(vclock.Dot) bool) error {
	m, err := session.HeadAt(p.r, op.Space, op.Session)
	if err != nil || m == nil || !m.PutAgain {
		return err
	}
	at, live, err := session.LocateMessage(p.r, op.Space, op.Session, m, session.MessageID(op))
	if live && at.Puts[0] != op.Dot && given(at.Puts[0]) {
		*c = repeatOf(c, at.Puts[0])
	}
	return err
}

func repeatOf(c *session.Change, first vclock.Dot) session.Change {
	return session.Change{
		Type: ChangeRepeat, Session: c.Session, Dot: c.Dot, Version: c.Version, At: c.At, Origin: c.Origin, Repeats: first.String(),
	}
}

// candidates returns stored ops among which are all that repeat op.
func (p *Repeats) candidates(op *session.Op) (list []session.Op, err error) {
	m, known := p.heads[op.Session]
	if !known {
		if m, err = session.HeadAt(p.r, op.Space, op.Session); err != nil {
			return nil, err
		}
		p.heads[op.Session] = m
	}
	waits, err := p.waitingIn(op.Space, op.Session)
	if err != nil || m == nil {
		return waits, err
	}
	_, puts := op.Body.(session.Put)
	x, erases := op.Body.(session.Erase)
	switch {
	case erases && (op.Key != "" || x.Cleared): // the keys went with the session; an origin's erasure is its last op there
		list, err = p.read(op.Space, op.Session, session.DotsOf(m.Vector))
	case puts && !m.PutAgain && !m.HasRemovals() && len(waits) == 0: // no message was put twice
	default:
		list, err = session.RepeatsOf(p.r, op)
	}
	if len(list) == 0 {
		return waits, err
	}
	return append(list, waits...), err
}

// waitingIn returns the ops of a session that wait and may be repeated.
func (p *Repeats) waitingIn(space, sessionID string) ([]session.Op, error) {
	list, known := p.waits[sessionID]
	if known || p.waiting == nil {
		return list, nil
	}
	dots, err := p.waiting(sessionID)
	if err == nil {
		list, err = p.read(space, sessionID, dots)
	}
	p.waits[sessionID] = list
	return list, err
}

// read returns the ops of a session with the given dots, with their bodies cut down to what [session.IsRepeat] looks at.
func (p *Repeats) read(space, sessionID string, dots []vclock.Dot) ([]session.Op, error) {
	list := make([]session.Op, 0, len(dots))
	for _, dot := range dots {
		op, _, err := session.CoveredOp(p.r, space, sessionID, dot)
		if err != nil {
			return nil, err
		}
		if x, puts := op.Body.(session.Put); puts {
			op.Body = session.Put{ID: x.ID}
		}
		list = append(list, op)
	}
	return list, nil
}

// KnownKey reports whether a command's idempotency key has been used in its
// session: then it is answered, or refused, without anything being written.
func KnownKey(r session.Reader, cmd session.Command) (bool, error) {
	if cmd.Key == "" {
		return false, nil
	}
	m, err := session.HeadAt(r, cmd.Space, cmd.Session)
	if err != nil {
		return false, err
	}
	for _, key := range session.IdempotencyKeys(&cmd) {
		if known, err := m.HasKey(r, cmd.Space, cmd.Session, key); err != nil || known {
			return known, err
		}
	}
	return false, nil
}
