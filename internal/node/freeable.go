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
	// sampled is how many sessions are measured. The others count as much as their mean.
	sampled = 256
	// stays is about how many bytes of a forgotten session stay.
	stays = 400
	// overIndex begins the keys of the index of sessions that are over. A key ends with a zero and the session.
	overIndex = "v/"
)

// FreeableEstimate says what retention would free.
type FreeableEstimate struct {
	Sessions uint64 // that are over; counted
	Bytes    uint64 // of their records, without their files; estimated
	read     int    // records
}

// Pause returns how long to wait before the next estimate. It is some hundred times as long as this one took.
func (e FreeableEstimate) Pause() time.Duration {
	return min(time.Duration(e.read)*2*time.Millisecond, time.Hour)
}

// EstimateFreeable reads the index of the sessions that are over, and a random sample of these sessions.
func EstimateFreeable(ctx context.Context, r session.Reader) (FreeableEstimate, error) {
	var found FreeableEstimate
	var sample [][]byte
	for e, err := range r.Scan([]byte(overIndex), nil, false) {
		if err != nil {
			return FreeableEstimate{}, fmt.Errorf("count sessions that are over: %w", err)
		}
		if found.Sessions++; len(sample) < sampled {
			sample = append(sample, bytes.Clone(e.Key))
		} else if i := rand.Uint64N(found.Sessions); i < sampled {
			sample[i] = bytes.Clone(e.Key)
		}
		if err := ctx.Err(); err != nil {
			return FreeableEstimate{}, err
		}
	}
	found.read = int(found.Sessions)
	var sum int
	for _, key := range sample {
		id := string(key[bytes.LastIndexByte(key, 0)+1:])
		size, err := found.sizeOf(ctx, r, string(purge.SpaceOfKey(key)), id)
		if err != nil && !errors.Is(err, session.ErrSessionErased) { // an erasure is on its way, and leaves nothing to retention
			return FreeableEstimate{}, fmt.Errorf("measure session %s: %w", id, err)
		}
		sum += max(size-stays, 0)
	}
	if len(sample) > 0 {
		found.Bytes = uint64(sum/len(sample)) * found.Sessions
	}
	return found, nil
}

// sizeOf adds up the keys and values of a session's own records, of its kept answers and of its ops.
func (e *FreeableEstimate) sizeOf(ctx context.Context, r session.Reader, space, id string) (size int, err error) {
	for _, prefix := range [][]byte{session.Prefix(space, id), writes.AnswersPrefix(space, id)} {
		for entry, err := range r.Scan(prefix, nil, false) {
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return 0, err
			}
			size += len(entry.Key) + len(entry.Value)
			e.read++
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
		e.read++
	}
	return size, nil
}
