package enginetest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/oldclear"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

const Space = "shop"

// Replica is the part of a node that session relies on: feeds, a clock, and
// ops that wait for others.
type Replica struct {
	TB      testing.TB
	Tx      *Store
	Origin  vclock.Origin
	Feeds   map[vclock.Origin][][]byte
	Waiting []session.Op
	Wall    uint64
	Trust   clocksync.Trust
	// Disputed and Trusted are those of [build.Env]. Each replica has a time of its own, so none is trusted by default.
	Disputed, Trusted bool
	Texts             *texts.Cache
	Author            author.Func // carries out the commands
}

func NewReplica(tb testing.TB, name string) *Replica {
	return &Replica{
		TB: tb, Tx: NewStore(), Origin: vclock.Origin(name + "~aaaaaaaa"),
		Feeds: map[vclock.Origin][][]byte{}, Wall: 1_760_000_000_000, Trust: clocksync.Synced, Texts: &texts.Cache{},
		Author: author.Run,
	}
}

// Indexed returns replicas whose stores have the index of labels.
func Indexed(t *testing.T) (a, b, c *Replica) {
	t.Helper()
	a, b, c = NewReplica(t, "a"), NewReplica(t, "b"), NewReplica(t, "c")
	if err := errors.Join(session.LabelsNoted(a.Tx), session.LabelsNoted(b.Tx), session.LabelsNoted(c.Tx)); err != nil {
		t.Fatal(err)
	}
	return a, b, c
}

// ClearTheOldWay has the replicas clear a session by beginning the next session of its name; see [oldclear.Run].
func ClearTheOldWay(replicas ...*Replica) {
	for _, r := range replicas {
		r.Author = oldclear.Run
	}
}

func (r *Replica) Env() build.Env {
	return build.Env{
		Texts: r.Texts,
		Wall:  r.Wall, Disputed: r.Disputed, Trusted: r.Trusted,
		Salt: func() session.Salt { return session.Salt{} },
		Next: func() vclock.Dot {
			return vclock.Dot{Origin: r.Origin, Seq: vclock.Seq(len(r.Feeds[r.Origin]) + 1)}
		},
		Stamp: func(after clocksync.Stamp) (clocksync.Stamp, error) {
			s := clocksync.Stamp{Wall: r.Wall, Trust: r.Trust}
			if s.Compare(after) <= 0 {
				next, ok := after.Next()
				if !ok {
					return s, clocksync.ErrExhausted
				}
				next.Trust, s = s.Trust, next
			}
			return s, nil
		},
		Emit: func(op session.Op) error {
			b, err := op.Append(nil)
			if err != nil {
				return err
			}
			r.Feeds[r.Origin] = append(r.Feeds[r.Origin], b)
			return r.Apply(op, b)
		},
	}
}

func (r *Replica) Apply(op session.Op, b []byte) error {
	done, err := merge.Apply(r.Tx, op)
	if err != nil {
		return err
	}
	return r.Put(&op, session.Record{Slot: done.Slot, Bytes: b})
}

// Put stores a record with the chain of its feed.
func (r *Replica) Put(op *session.Op, rec session.Record) error {
	var before session.Record
	key := session.OpKey(op.Space, op.Dot.Origin, op.Dot.Seq-1)
	if b, ok := r.Tx.Values[string(key)]; ok {
		var err error
		if before, err = session.ParseRecord(key, b); err != nil {
			return err
		}
	}
	rec.Chain = sha256.Sum256(append(before.Chain[:], rec.Bytes...))
	return session.PutRecord(r.Tx, op.Space, op.Dot, rec)
}

// Try carries out a command; a refusal must leave nothing behind.
func (r *Replica) Try(cmd session.Command) (session.Written, error) {
	r.TB.Helper()
	cmd.Space = Space
	puts, ops := r.Tx.Puts, len(r.Feeds[r.Origin])
	w, err := r.Author(r.Tx, r.Env(), cmd)
	for errors.Is(err, texts.ErrTextBehind) {
		w, err = r.Author(r.Tx, r.Env(), cmd)
	}
	if err != nil && (r.Tx.Puts != puts || len(r.Feeds[r.Origin]) != ops) {
		r.TB.Fatalf("author.Run(%+v) was refused with %v and wrote", cmd, err)
	}
	return w, err
}

// Do carries out an action, and fails the test if it is refused.
func (r *Replica) Do(sessionID string, action session.Action) session.Written {
	r.TB.Helper()
	r.Wall += 10
	w, err := r.Try(session.Command{Session: sessionID, Actor: "tester", Do: action})
	if err != nil {
		r.TB.Fatalf("%s: %T: %v", r.Origin, action, err)
	}
	return w
}

// Keyed tries an action under an idempotency key.
func (r *Replica) Keyed(sessionID, key string, action session.Action) (session.Written, error) {
	r.TB.Helper()
	r.Wall += 10
	return r.Try(session.Command{Session: sessionID, Key: key, Request: session.Digest{1}, Do: action})
}

// Retry is [Replica.Keyed], but fails the test on a refusal.
func (r *Replica) Retry(sessionID, key string, do session.Action) session.Written {
	r.TB.Helper()
	w, err := r.Keyed(sessionID, key, do)
	if err != nil {
		r.TB.Fatal(err)
	}
	return w
}

// Pull takes up to limit ops of one feed from another replica (less than 0: all).
func (r *Replica) Pull(from *Replica, origin vclock.Origin, limit int) {
	r.TB.Helper()
	for n := len(r.Feeds[origin]); n < len(from.Feeds[origin]) && limit != 0; n++ {
		limit--
		b := from.Feeds[origin][n]
		op, err := session.DecodeOp(b)
		if err != nil {
			r.TB.Fatalf("DecodeOp of op %d of %s: %v", n+1, origin, err)
		}
		r.Feeds[origin] = append(r.Feeds[origin], b)
		if err := r.Put(&op, session.Record{Bytes: b}); err != nil {
			r.TB.Fatal(err)
		}
		r.Waiting = append(r.Waiting, op)
		r.Settle()
	}
}

// PullAll takes all feeds of another replica, by the names of their origins. So most ops come before their causes.
func (r *Replica) PullAll(from *Replica) {
	for _, o := range slices.Sorted(maps.Keys(from.Feeds)) {
		r.Pull(from, o, -1)
	}
}

// Settle applies the waiting ops that are ready.
func (r *Replica) Settle() {
	r.TB.Helper()
	for again := true; again; {
		again = false
		kept := r.Waiting[:0]
		for _, op := range r.Waiting {
			ready, err := merge.Ready(r.Tx, op)
			if err != nil {
				r.TB.Fatal(err)
			}
			if !ready {
				kept = append(kept, op)
				continue
			}
			if err := r.Apply(op, r.Feeds[op.Dot.Origin][op.Dot.Seq-1]); err != nil {
				r.TB.Fatalf("apply %v: %v", op.Dot, err)
			}
			again = true
		}
		r.Waiting = kept
	}
}

// SyncAll exchanges everything among replicas.
func SyncAll(rs ...*Replica) {
	for range rs {
		for _, to := range rs {
			for _, from := range rs {
				for _, of := range rs {
					to.Pull(from, of.Origin, -1)
				}
			}
		}
	}
}

// Restart gives the replica a new origin.
func (r *Replica) Restart(n int) {
	r.Origin = vclock.Origin(fmt.Sprintf("%s~%08x", r.Origin.Node(), rand.New(rand.NewPCG(uint64(n), 0)).Uint32()))
}

// Checkpoint writes the checkpoint of a session if one is due, under the origin of a core node.
func (r *Replica) Checkpoint(id string) {
	r.TB.Helper()
	v, err := session.Vector(r.Tx, Space, id)
	if err != nil {
		r.TB.Fatal(err)
	}
	x, due, err := session.CheckpointsOf(r.Tx, Space).Due(id, v, session.WideVersion, r.Wall)
	if err != nil {
		r.TB.Fatal(err)
	}
	if own, wall := r.Origin, r.Wall; due {
		r.Origin = vclock.Origin("core-of-" + own.Node() + "~aaaaaaaa")
		r.Do(session.CheckpointSession, x)
		r.Origin, r.Wall = own, wall
	}
}

func (r *Replica) PurgeAll(sessionID string) {
	r.TB.Helper()
	if more, err := merge.Purge(r.Tx, Space, sessionID, 1000); more || err != nil {
		r.TB.Fatalf("Purge: %v, %v", more, err)
	}
}

// PurgeAll purges the session "s" in small steps.
func PurgeAll(tb testing.TB, r *Replica) {
	tb.Helper()
	for range 1000 {
		more, err := merge.Purge(r.Tx, Space, "s", 2)
		if err != nil {
			tb.Fatal(err)
		}
		if !more {
			return
		}
	}
	tb.Fatal("Purge does not end")
}

func Encode(tb testing.TB, op *session.Op) []byte {
	tb.Helper()
	b, err := op.Append([]byte("before"))
	if err != nil {
		tb.Fatalf("Append(%+v): %v", op, err)
	}
	b, ok := bytes.CutPrefix(b, []byte("before"))
	if !ok {
		tb.Fatalf("Append changed what was there")
	}
	return b
}
