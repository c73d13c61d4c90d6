package merge

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

type binaryAppender interface{ AppendBinary([]byte) []byte }

func (a *applier) store(kind byte, path string, v binaryAppender) error {
	a.touch(kind, path)
	if err := session.PutEncoded(a.Tx, session.NamedKey(a.Op.Space, a.Op.Session, kind, path), v.AppendBinary); err != nil {
		return fmt.Errorf("store context at %q: %w", path, err)
	}
	return nil
}

// set writes leaves. A write also removes the additions and set elements at its path that the author had seen.
func (a *applier) set(written []session.Leaf) error {
	space, sessionID := a.Op.Space, a.Op.Session
	for i := range written {
		a.Head.HasRegisters = true
		l := &written[i]
		a.Head.NotePath(l.Path)
		reg, replaces, err := session.ReadNamed(a.Tx, session.NamedKey(space, sessionID, session.RecRegister, l.Path), conflict.DecodeRegister)
		if replaces {
			err = a.noteReplacement()
		}
		if _, prunes := session.PrunesFor(*l); prunes && err == nil && a.slot > 0 { // a repeated write is merged again without a slot
			err = a.Tx.Put(session.Replacement{Space: space, Session: sessionID, At: session.PrunedAt}.Key(), binary.AppendUvarint(nil, a.slot))
		}
		if err != nil {
			return err
		}
		reg = a.write(reg, conflict.Value{
			Dot: a.Op.Dot, Stamp: a.Op.Stamp, Actor: a.Op.Actor, Data: l.Value, Deleted: l.Deleted,
		})
		if err := a.store(session.RecRegister, l.Path, reg); err != nil {
			return err
		}
		if err := a.reset(l.Path); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) reset(path string) error {
	space, sessionID, deps := a.Op.Space, a.Op.Session, a.Op.Deps
	if a.Head.HasCounters {
		c, ok, err := session.ReadNamed(a.Tx, session.NamedKey(space, sessionID, session.RecCounter, path), conflict.DecodeCounter)
		if err != nil {
			return err
		}
		if ok {
			if err := a.store(session.RecCounter, path, c.Reset(deps)); err != nil {
				return err
			}
		}
	}
	if a.Head.HasSets {
		s, ok, err := session.ReadNamed(a.Tx, session.NamedKey(space, sessionID, session.RecSet, path), conflict.DecodeSet)
		if err != nil {
			return err
		}
		if ok {
			return a.store(session.RecSet, path, s.Reset(deps))
		}
	}
	return nil
}

func (a *applier) adjust(changes []session.Adjustment) error {
	sums := map[string]int64{}
	a.noteAdjustedPaths(changes)
	for i := range changes {
		if c := &changes[i]; c.Kind == session.CounterAdd {
			sums[c.Path] = session.AddClamped(sums[c.Path], c.By)
		}
	}
	added := map[string]bool{}
	for i := 0; i < len(changes); i++ {
		c := &changes[i]
		var err error
		switch {
		case c.Kind != session.CounterAdd:
			first := i
			for i+1 < len(changes) && changes[i+1].Kind != session.CounterAdd && changes[i+1].Path == c.Path {
				i++
			}
			err = a.adjustSet(c.Path, changes[first:i+1])
		case !added[c.Path]: // one dot is one addition
			added[c.Path] = true
			err = a.add(c.Path, sums[c.Path])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) add(path string, by int64) error {
	a.Head.HasCounters = true
	c, _, err := session.ReadNamed(a.Tx, session.NamedKey(a.Op.Space, a.Op.Session, session.RecCounter, path), conflict.DecodeCounter)
	if err != nil {
		return err
	}
	// Keep an addition that another node accepted, even if it overflows. Views clamp the total.
	c, _ = c.Add(conflict.Addition{Dot: a.Op.Dot, Key: additionKey(a.Op), By: by})
	return a.store(session.RecCounter, path, c)
}

// adjustSet applies changes to the set at a path. A set is one record, so it is read and stored once for all of them.
func (a *applier) adjustSet(path string, changes []session.Adjustment) error {
	a.Head.HasSets = true
	s, _, err := session.ReadNamed(a.Tx, session.NamedKey(a.Op.Space, a.Op.Session, session.RecSet, path), conflict.DecodeSet)
	if err != nil {
		return err
	}
	for _, c := range changes {
		if c.Kind == session.SetInsert {
			s = s.Insert(c.Value, a.Op.Dot, a.Op.Deps)
		} else {
			s = s.Remove(c.Value, a.Op.Deps)
		}
	}
	return a.store(session.RecSet, path, s)
}

// additionKey is the same for the same addition under the same idempotency key.
func additionKey(op *session.Op) string {
	if op.Key == "" {
		return ""
	}
	sum := sha256.Sum256(binary.AppendUvarint(session.PackText(nil, op.Key), uint64(op.KeyIndex)))
	return string(sum[:16])
}

// noteReplacement gives the session an undated notice, unless it has one.
func (a *applier) noteReplacement() error {
	if a.Head.Replacing {
		return nil
	}
	a.Head.Replacing = true
	return a.Tx.Put(session.Replacement{Space: a.Op.Space, Session: a.Op.Session}.Key(), nil)
}

func registerWithout(reg conflict.Register, gone func(vclock.Dot) bool) conflict.Register {
	return conflict.Register{Values: without(reg.Values, func(v conflict.Value) bool { return gone(v.Dot) })}
}

func counterWithout(n conflict.Counter, gone func(vclock.Dot) bool) conflict.Counter {
	return conflict.Counter{Additions: without(n.Additions, func(x conflict.Addition) bool { return gone(x.Dot) })}
}

// setWithout takes insertions out of a set: those of one element, or of all if element is empty.
func setWithout(s conflict.Set, element string, gone func(vclock.Dot) bool) (next conflict.Set) {
	for _, e := range s.Elements {
		if element == "" || element == string(e.Value) {
			e.Dots = without(e.Dots, gone)
		}
		if len(e.Dots) > 0 {
			next.Elements = append(next.Elements, e)
		}
	}
	return next
}
