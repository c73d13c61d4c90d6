package redisapi

import (
	"context"
	"errors"
	"iter"

	"github.com/causeway-sync/causeway/internal/session"
)

// One command of a script, such as KEYS or LRANGE, may take longer than the whole script is allowed. So a command
// looks at the script's time before each record that it reads and each write that it makes.

// overtime returns errScriptTime if a script is running and has used up its time.
func (t *txn) overtime() error {
	if t.running == nil || t.running.Err() == nil || !errors.Is(context.Cause(t.running), errScriptTime) {
		return nil
	}
	return errScriptTime
}

// Get implements [session.Reader].
func (t *txn) Get(key []byte) ([]byte, error) {
	if err := t.overtime(); err != nil {
		return nil, err
	}
	return t.Reader.Get(key)
}

// Scan implements [session.Reader].
func (t *txn) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	all := t.Reader.Scan(prefix, from, reverse)
	if t.running == nil {
		return all
	}
	return func(yield func(session.Entry, error) bool) {
		for e, err := range all {
			if late := t.overtime(); late != nil {
				yield(session.Entry{}, late)
				return
			}
			if !yield(e, err) {
				return
			}
		}
	}
}
