package session

import (
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// A client that names its messages may retry without an idempotency key, and rely on the refusal of a used id. So a session
// remembers the ids of cleared messages, until it has expired and its name is opened anew.

// NoteClearedIDs records the ids that a clearing lists, apart from those that a node has made.
func NoteClearedIDs(tx Tx, clearing *Op, ids []string) error {
	for _, id := range ids {
		if _, own := OwnDot(id); own || strings.HasPrefix(id, keyedPrefix) || IsOfEndpoint(id) {
			continue
		}
		if err := tx.Put(NamedKey(clearing.Space, clearing.Session, RecClearedID, id), PackDot(nil, clearing.Dot)); err != nil {
			return err
		}
	}
	return nil
}

// WasRemoved reports whether a clearing or a compaction has removed a message with this id since the session was opened.
func (rd *Source) WasRemoved(id string) (bool, error) {
	if !rd.Head.HasRemovals() {
		return false, nil
	}
	for _, kind := range [...]byte{RecClearedID, RecTombstone} {
		key := NamedKey(rd.Space, rd.Session, kind, id)
		b, err := rd.Reader.Get(key)
		if err != nil {
			return false, err
		}
		if b == nil {
			continue
		}
		p := Unpacker{Rest: b}
		by := p.Dot()
		if err := p.End(key); err != nil {
			return false, err
		}
		if expired, err := rd.ExpiredPast(); err != nil || !expired.Covers(by) {
			return err == nil, err
		}
	}
	return false, nil
}

// ExpiredPast covers the ops from before the session's name was last opened anew. It covers nothing in a session that has never expired.
func (rd *Source) ExpiredPast() (past vclock.Vector, _ error) {
	for _, o := range rd.Head.Opens {
		op, err := WideAt(rd.Reader, rd.Space, o.Rank.Dot)
		if err != nil {
			return past, err
		}
		if x, _ := op.Body.(Open); x.After == AfterExpiry {
			past = past.Merge(op.Deps)
		}
	}
	return past, nil
}
