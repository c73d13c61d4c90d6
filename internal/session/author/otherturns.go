package author

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/vclock"
)

// This file copies the turns of other askers out of an erased session; see [session.OtherTurns].
//
// A core node empties the ops that reach it after the erasure, so each node copies its own turns. A core node also copies
// those that it had before, because their author may never return. Two copies of a turn have the same id, and merge.
//
// A node that has redacted one of the turns copies as a core node does. The other nodes may lack that redaction, and get it
// with this node's copy.

// HasOtherTurns reports whether a [session.CarryLate] of a node would copy anything out of an erased session.
func HasOtherTurns(r session.Reader, space, sessionID, node string, do session.CarryLate) (bool, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if m == nil {
		return false, err
	}
	kept, _, err := readOtherTurns(&session.Source{Reader: r, Space: space, Session: sessionID, Head: m}, node, do)
	return len(kept.Turns) > 0, err
}

// readOtherTurns returns the turns that a node copies, and those turns with their edits and tool calls.
func readOtherTurns(src *session.Source, node string, do session.CarryLate) (kept session.KeptTurns, late lateWrites, _ error) {
	note, err := session.OtherTurnsAt(src.Reader, src.Space, src.Session)
	if note == nil || err != nil {
		return kept, late, err
	}
	if erased, err := isNameErasedSince(src); erased || err != nil {
		return kept, late, err
	}
	if kept, err = note.Read(src); err != nil {
		return kept, late, err
	}
	withFiles := map[string]bool{} // by node; only the author is sure to have a file
	for _, turn := range kept.Turns {
		if len(session.FilesOfOp(turn)) > 0 {
			withFiles[turn.Dot.Origin.Node()] = true
		}
	}
	copied, allNodes := map[vclock.Dot]bool{}, do.AllNodes || hasRedactedTurn(&kept, node)
	for _, turn := range kept.Turns {
		by := turn.Dot.Origin.Node()
		copied[turn.Dot] = by == node || allNodes && !withFiles[by]
	}
	// A claim by arguments belongs to no message, so it may be the erased person's.
	ops := slices.DeleteFunc(slices.Clone(kept.Ops), func(op *session.Op) bool {
		claim, claims := op.Body.(session.Claim)
		return claims && session.CallerOf(claim.Key) == ""
	})
	late = lateWritesOf(ops, node, func(op *session.Op) bool {
		_, dates := op.Body.(session.Deadline)
		return dates || copied[op.Dot]
	})
	kept.Turns = slices.DeleteFunc(slices.Clone(late.own), func(op *session.Op) bool { return !copied[op.Dot] })
	return kept, late, nil
}

// hasRedactedTurn reports whether a node has redacted a message of the kept turns.
func hasRedactedTurn(kept *session.KeptTurns, node string) bool {
	redacted := map[string]bool{} // by id
	for _, op := range kept.Ops {
		if x, redacts := op.Body.(session.Redact); redacts && op.Dot.Origin.Node() == node {
			redacted[x.Message] = true
		}
	}
	return slices.ContainsFunc(kept.Turns, func(turn *session.Op) bool { return redacted[session.MessageID(turn)] })
}

// isNameErasedSince reports whether a client has erased a later session of the name, and all earlier ones with it.
func isNameErasedSince(src *session.Source) (bool, error) {
	for id := session.NextSession(src.Session); ; id = session.NextSession(id) {
		m, err := session.HeadAt(src.Reader, src.Space, id)
		if m == nil || m.Earlier {
			return m != nil, err
		}
	}
}

// carryOtherTurns copies one batch of turns. The last batch writes the names of their askers, and deletes the note.
func carryOtherTurns(tx session.Tx, env build.Env, cmd session.Command, m *session.Head) (session.Written, error) {
	node, note := env.Next().Origin.Node(), session.OtherTurnsKey(cmd.Space, cmd.Session)
	src := &session.Source{Reader: tx, Space: cmd.Space, Session: cmd.Session, Head: m}
	kept, late, err := readOtherTurns(src, node, cmd.Do.(session.CarryLate))
	if err != nil {
		return session.Written{}, err
	}
	if len(kept.Turns) == 0 {
		return session.Written{Replayed: true}, tx.Delete(note)
	}
	c := carrying{tx: tx, space: cmd.Space, node: node, late: late, ids: map[string]string{}, claims: map[vclock.Dot]string{}}
	written, err := c.openNext(env, cmd, kept.Ops)
	if err != nil {
		return session.Written{}, fmt.Errorf("open a session for the turns of other askers: %w", err)
	}
	if c.present, err = build.StampAfter(env, clocksync.Stamp{}); err != nil {
		return session.Written{}, err
	}
	batch, more, err := c.writeBatch(env)
	written.Ops = append(written.Ops, batch.Ops...)
	if more || err != nil {
		return written, err
	}
	naming := clearing{Reader: tx, Space: cmd.Space, Session: c.to, tx: tx, env: env, written: written}
	if err := naming.nameAskers(cmd.Actor, &kept); err != nil {
		return session.Written{}, err
	}
	naming.written.Replayed = len(naming.written.Ops) == 0
	return naming.written, tx.Delete(note)
}

// openNext makes the newest session of the name the target. If that session is over, it opens one with the order and the
// idle time of the erased session, which had these ops.
func (c *carrying) openNext(env build.Env, cmd session.Command, ops []*session.Op) (written session.Written, err error) {
	c.to, c.m, err = newestOfName(c.tx, c.space, cmd.Session)
	if !errors.Is(err, session.ErrSessionErased) && !errors.Is(err, session.ErrSessionExpired) {
		return written, err
	}
	do := session.OpenSession{Renew: true}
	for _, op := range ops {
		if x, opens := op.Body.(session.Open); opens && x.After != session.AfterClear {
			do.Order, do.TTL = x.Order, x.TTL
		}
	}
	open := session.Command{Space: c.space, Session: c.to, Actor: cmd.Actor, Do: do}
	if written, err = Run(c.tx, env, open); err == nil {
		c.to, c.m, err = newestOfName(c.tx, c.space, cmd.Session)
	}
	return written, err
}

// nameAskers writes those names of the turns' askers that the session lacks. A name that it has may be newer.
func (c *clearing) nameAskers(actor string, kept *session.KeptTurns) (err error) {
	if c.Head, err = session.HeadAt(c.tx, c.Space, c.Session); err != nil {
		return err
	}
	tags := map[string]bool{}
	for _, turn := range kept.Turns {
		tags[session.AskerOf(turn.Body.(session.Put).Metadata)] = true
	}
	cmd := session.Command{Space: c.Space, Session: c.Session, Actor: actor}
	for _, tag := range session.SortedKeys(tags) {
		for _, change := range kept.Names[tag] {
			has := session.Among(c.Head.NamesOf(tag))
			if slices.ContainsFunc(slices.Collect(maps.Values(change.Set)), has) {
				continue
			}
			if err := c.emit(&cmd, nil, change); err != nil {
				return err
			}
		}
	}
	return nil
}
