package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/vclock"
)

// This file estimates what retention would free: the records of the sessions that have ended or expired.

const (
	// sampledSessions is how many sessions are measured. Each of the others counts as the mean of those.
	sampledSessions = 256
	// bytesAfterForgetting is about how many bytes of a forgotten session stay in the store.
	bytesAfterForgetting = 400
	// overIndexPrefix begins the keys of the index of sessions that are over. A key ends with a zero and the session.
	overIndexPrefix = "v/"
)

// freeableEstimate says what retention would free.
type freeableEstimate struct {
	sessions    uint64 // how many sessions are over; exact
	bytes       uint64 // the size of their records, without their files; estimated
	recordsRead int    // what the estimate has cost
}

// pauseBeforeNext returns how long to wait before the next estimate. The pause is some hundred times as long as this estimate took.
func (e freeableEstimate) pauseBeforeNext() time.Duration {
	return min(time.Duration(e.recordsRead)*2*time.Millisecond, time.Hour)
}

// estimateFreeable reads the index of the sessions that are over, and a random sample of these sessions.
func estimateFreeable(ctx context.Context, r session.Reader) (freeableEstimate, error) {
	var found freeableEstimate
	var sample [][]byte
	for e, err := range r.Scan([]byte(overIndexPrefix), nil, false) {
		if err != nil {
			return freeableEstimate{}, fmt.Errorf("count sessions that are over: %w", err)
		}
		found.sessions++
		if len(sample) < sampledSessions {
			sample = append(sample, bytes.Clone(e.Key))
		} else if i := rand.Uint64N(found.sessions); i < sampledSessions {
			sample[i] = bytes.Clone(e.Key)
		}
		if err := ctx.Err(); err != nil {
			return freeableEstimate{}, err
		}
	}
	found.recordsRead = int(found.sessions)
	var sum int
	for _, key := range sample {
		id := string(key[bytes.LastIndexByte(key, 0)+1:])
		size, err := found.measureSession(ctx, r, string(purge.SpaceOfKey(key)), id)
		if err != nil && !errors.Is(err, session.ErrSessionErased) { // an erasure is on its way, and leaves nothing to retention
			return freeableEstimate{}, fmt.Errorf("measure session %s: %w", id, err)
		}
		sum += max(size-bytesAfterForgetting, 0)
	}
	if len(sample) > 0 {
		found.bytes = uint64(sum/len(sample)) * found.sessions
	}
	return found, nil
}

// measureSession adds up the keys and values of a session's own records, of its kept answers and of its ops.
func (e *freeableEstimate) measureSession(ctx context.Context, r session.Reader, space, id string) (size int, err error) {
	for _, prefix := range [][]byte{session.Prefix(space, id), writes.AnswersPrefix(space, id)} {
		for entry, err := range r.Scan(prefix, nil, false) {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return 0, err
			}
			size += len(entry.Key) + len(entry.Value)
			e.recordsRead++
		}
	}
	for dot, err := range views.Uncovered(r, space, id, vclock.Vector{}) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return 0, err
		}
		key := session.OpKey(space, dot.Origin, dot.Seq)
		record, err := r.Get(key)
		if err != nil {
			return 0, err
		}
		size += len(key) + len(record)
		e.recordsRead++
	}
	return size, nil
}
