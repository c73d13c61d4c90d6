package service

import (
	"bytes"
	"iter"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// GuardReader is the guard for a way in that reads the store itself, in a transaction on one space. It refuses the
// records of sessions that the client may not read. A scan across sessions yields only the keys of such records.
func GuardReader(who *token.Claims, space string, r session.Reader) session.Reader {
	if Permit(who, Read{Space: space}) == nil {
		return r
	}
	return guardedReader{r, who, space, bytes.TrimSuffix(session.Prefix(space, ""), []byte{0})}
}

type guardedReader struct {
	store    session.Reader
	who      *token.Claims
	space    string
	sessions []byte // prefix of their records
}

// check refuses a key, or a prefix of keys, that lies inside a session which the client may not read.
func (g guardedReader) check(key []byte) error {
	rest, inSpace := bytes.CutPrefix(key, g.sessions)
	id, _, inSession := bytes.Cut(rest, []byte{0})
	if !inSpace || !inSession || string(id) == session.CheckpointSession { // every client of the space needs checkpoints
		return nil
	}
	return Permit(g.who, Read{g.space, string(id)})
}

func (g guardedReader) Get(key []byte) ([]byte, error) {
	if err := g.check(key); err != nil {
		return nil, err
	}
	return g.store.Get(key)
}

func (g guardedReader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		if err := g.check(prefix); err != nil {
			yield(session.Entry{}, err)
			return
		}
		for e, err := range g.store.Scan(prefix, from, reverse) {
			if g.check(e.Key) != nil {
				e.Value = nil
			}
			if !yield(e, err) {
				return
			}
		}
	}
}

// GuardWriting is [GuardReader] for a transaction that also writes: each command passes [Authorize]. now is the time of
// the transaction.
func GuardWriting(who *token.Claims, space string, w writes.Writing, now time.Time) writes.Writing {
	return guardedWriting{GuardReader(who, space, w), w, who, now}
}

type guardedWriting struct {
	session.Reader
	store writes.Writing
	who   *token.Claims
	now   time.Time
}

func (g guardedWriting) Write(cmd session.Command) (writes.Answer, error) {
	do := cmd.Do
	if _, expires := do.(session.ExpireSession); expires && g.overdue(&cmd) {
		// A node would expire the session soon by itself, and then the client could open the next one of the name.
		cmd.Do = session.OpenSession{Renew: true}
	}
	err := Authorize(g.who, func(cmd *session.Command, id string) (session.Message, error) {
		return views.MessageByID(g.store, cmd.Space, cmd.Session, id)
	}, &cmd)
	if err != nil {
		return writes.Answer{}, err
	}
	cmd.Do = do
	return g.store.Write(cmd)
}

// overdue reports whether the deadline of a command's session has come. A session that cannot be read is not overdue.
func (g guardedWriting) overdue(cmd *session.Command) bool {
	at, _, err := session.ExpiryOf(g, cmd.Space, cmd.Session)
	return err == nil && at != nil && !at.After(g.now)
}
