package build

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// Env is what [author.Run] needs from the replica that it writes for.
type Env struct {
	// Next is the dot of the next op of this replica's feed in the space.
	Next func() vclock.Dot
	// Stamp returns a stamp later than after and than all earlier ones.
	Stamp func(after clocksync.Stamp) (clocksync.Stamp, error)
	// Wall is the node's time in milliseconds since 1970. With 0, no command counts as made before a removal.
	Wall uint64
	// Behind says that the node's time may be behind, although its sources vouch for it.
	Behind bool
	// Disputed says that the time sources and the system clock differ by much, in either direction.
	Disputed bool
	// Trusted says that time sources vouch for Wall, and the system clock agrees.
	Trusted bool
	// DecidesCalls says that the node is an edge that is cut off, or writes a space of its own; see [session.Op].AuthorDecides.
	DecidesCalls bool
	// Salt returns a new [session.Salt].
	Salt func() session.Salt
	// Emit appends the op to the feed and applies it to the session.
	Emit func(session.Op) error
	// Texts keeps texts between edits; it may be nil.
	Texts *texts.Cache
	// Contexts keeps contexts within [session.MaxContextBytes]; with nil they have no limit.
	Contexts *contexts.ContextSizes
}

// Builder turns the bodies of one command into ops: it gives each a dot, a stamp and dependencies.
type Builder struct {
	Tx   session.Tx
	Head *session.Head
	Cmd  *session.Command

	Follows []vclock.Dot // for edits of a text: the ops that they must list
	Deps    dependencies // which dependencies the ops list
}

// Ops puts the bodies into ops and checks that each can be encoded.
func (w *Builder) Ops(env Env, bodies []session.Body) ([]session.Op, error) {
	if len(bodies) == 0 {
		return nil, nil
	}
	if err := w.PlanDeps(env, bodies[0]); err != nil {
		return nil, err
	}
	if err := w.planSawOps(env, bodies); err != nil {
		return nil, err
	}
	if err := w.planProtectingPut(env, bodies[0]); err != nil {
		return nil, err
	}
	dot, deps, last, top := w.Deps.Next, w.Deps.Seen, w.Deps.last, w.Deps.top
	who := w.Head.Owner
	ops := make([]session.Op, len(bodies))
	for i, body := range bodies {
		stamp, err := StampAfter(env, last)
		if err != nil {
			return nil, err
		}
		if put, ok := body.(session.Put); ok {
			put.Parent, put.CallOf = named(put.Parent, ops), named(put.CallOf, ops)
			put.Epoch = who.Next(put.Role, dot.Origin)
			body = put
		}
		if x, ok := body.(session.Complete); ok && x.Claim.IsZero() { // it completes the claim before it
			x.Claim = ops[i-1].Dot
			body = x
		}
		if x, ok := body.(session.Remove); ok {
			body = session.Renaming{Message: func(id string) string { return named(id, ops) }}.Body(x)
		}
		op := session.Op{
			Dot: vclock.Dot{Origin: dot.Origin, Seq: dot.Seq + vclock.Seq(i)}, Space: w.Cmd.Space, Session: w.Cmd.Session,
			Deps: deps, Stamp: stamp, Actor: w.Cmd.Actor, Subject: session.SubjectBeside(w.Cmd, w.Cmd.Actor),
			Key: w.Cmd.Key, Body: body, Lasting: w.Cmd.Lasting, Salt: env.Salt(),
		}
		if put, ok := body.(session.Put); ok && env.DecidesCalls && w.Cmd.Said == nil {
			op.AuthorDecides = len(session.CallsOf(&put)) > 0
		}
		op.Vouches = w.Cmd.Vouches && session.NamesSomebody(body)
		if op.Key != "" {
			op.KeyIndex, op.Request = uint32(i), w.Cmd.Request
		} else if put, ok := body.(session.Put); ok && put.ID == "" {
			put.ID = session.OwnID(&op)
			op.Body = put
		}
		if err := rankAbove(&op, top); err != nil {
			return nil, err
		}
		if w.Cmd.Said != nil {
			attribute(&op, w.Cmd.Said, w.Cmd)
		} else if env.Behind && w.timesExpiry(body) || env.Disputed && w.timesErasure(body) {
			op.Clock = op.Made()
			op.Clock.Trust = clocksync.Unsynced // the op keeps its rank, and no node trusts its time
		}
		if err := w.keepContentRank(&op, i == len(bodies)-1); err != nil {
			return nil, err
		}
		if err := w.Narrow(&op); err != nil {
			return nil, err
		}
		if err := CheckSize(&op); err != nil {
			return nil, err
		}
		who.Take(&op)
		ops[i], last, top, deps = op, stamp, session.HigherStamp(top, op.Stamp), deps.With(op.Dot)
	}
	return ops, nil
}

// StampAfter takes a stamp from env. It panics if that is not later than after.
func StampAfter(env Env, after clocksync.Stamp) (clocksync.Stamp, error) {
	stamp, err := env.Stamp(after)
	if err != nil {
		return stamp, fmt.Errorf("take a stamp: %w", err)
	}
	if stamp.Compare(after) <= 0 {
		panic(fmt.Sprintf("session: want a stamp after %v, have %v", after, stamp))
	}
	return stamp, nil
}

// CheckSize refuses an op that cannot be encoded. It validates small ops without encoding them.
func CheckSize(op *session.Op) error {
	if op.Deps.Len() <= 16 && isSmall(op.Body) {
		if err := session.ValidateOp(op); err != nil {
			return fmt.Errorf("%w: %w", session.ErrInvalid, err)
		}
		return nil
	}
	_, err := op.Append(nil)
	return err
}

// isSmall reports whether a body is a message or a single value that takes less than half of an op.
func isSmall(body session.Body) bool {
	if set, ok := body.(session.Set); ok && len(set.Leaves) == 1 {
		return len(set.Leaves[0].Path)+len(set.Leaves[0].Value) < session.MaxOpBytes/2
	}
	put, ok := body.(session.Put)
	return ok && session.PutSize(&put) < session.MaxOpBytes/2
}

// Emit hands the ops of the command to env, behind those that only list dependencies.
func (w *Builder) Emit(env Env, ops []session.Op) (session.Written, error) {
	version := w.Head.Vector
	for i := 0; i < len(w.Deps.ahead) && len(ops) > 0; i++ {
		op := w.Deps.ahead[i]
		if err := env.Emit(op); err != nil {
			return session.Written{}, fmt.Errorf("write op %v: %w", op.Dot, err)
		}
	}
	for i := range ops {
		op, err := shortened(w.Tx, ops[i])
		if err == nil {
			err = env.Emit(op)
		}
		if err == nil && op.Checkpoint != (session.CheckpointID{}) { // the answer has the version that later reads show
			ops[i] = op
			err = session.Widen(w.Tx, &ops[i])
		}
		if err != nil {
			return session.Written{}, fmt.Errorf("write op %v: %w", ops[i].Dot, err)
		}
		version = version.With(ops[i].Dot)
	}
	return session.Written{Ops: ops, Version: version}, nil
}

// named resolves a placeholder for a message of the same batch; see fromBatch in package author.
func named(id string, ops []session.Op) string {
	if id == "" || id[0] != 0 {
		return id
	}
	i, err := strconv.Atoi(id[1:])
	if err != nil {
		panic("session: want the number of a message, have " + id)
	}
	return session.MessageID(&ops[i])
}

// timesExpiry reports whether the session's expiry rests on the time of an op with this body.
func (w *Builder) timesExpiry(body session.Body) bool {
	if do, dates := w.Cmd.Do.(session.SetExpiry); dates {
		return do.At.IsZero()
	}
	if x, opens := body.(session.Open); opens && x.TTL > 0 {
		return true
	}
	// Releases before 0.7.0 trust any deadline of a session whose last write is trusted.
	untrusted := func(d session.StoredDeadline) bool { return !d.Never && !d.Trusted }
	return w.Head.Opened() && w.Head.Opens[0].TTL > 0 || slices.ContainsFunc(w.Head.Deadlines, untrusted)
}

// timesErasure reports whether the time of an op with this body could spare it from an erasure by label.
func (w *Builder) timesErasure(body session.Body) bool {
	labels, _, _ := session.LabelsOf(body)
	return len(labels) > 0 || len(w.Head.AskerHashes()) > 0
}

// attribute gives an op the author of an imported item, and also its date unless that is in the future.
func attribute(op *session.Op, s *session.Said, cmd *session.Command) {
	op.Actor, op.Subject, op.Imported = s.Actor, cmp.Or(s.Subject, session.SubjectBeside(cmd, s.Actor)), true
	if stamp, ok := session.SaidStamp(s); ok && stamp.Wall > 0 && stamp.Compare(op.Stamp) < 0 {
		op.Stamp = stamp
	}
}

// rankAbove makes the op outrank top, the highest rank that its author had seen. With a trusted clock the op keeps its stamp and takes
// the class of top. Otherwise it ranks directly above top, so newer writes of trusted clocks win, however far ahead its own clock is.
func rankAbove(op *session.Op, top clocksync.Stamp) error {
	switch {
	case !session.IsRanked(op.Body) || op.Stamp.Trust >= top.Trust:
		return nil
	case op.Stamp.Trust != clocksync.Unsynced:
		op.Stamp.Trust = top.Trust
		return nil
	}
	behind, ok := top.Next()
	if !ok {
		return fmt.Errorf("rank an op: %w", clocksync.ErrExhausted)
	}
	op.Clock, op.Stamp = op.Stamp, behind
	return nil
}
