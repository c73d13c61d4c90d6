package filekeeper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
)

// offerRetry is the pause before an offer of files is tried again.
const offerRetry = 2 * time.Second

// RunOffers makes sure, until ctx ends, that the core still has the files that it once confirmed to this edge. The
// edge asks at its start, each day, and at [inventory.Holding.Refill]. What the core lacks is sent again.
func (k *Keeper) RunOffers(ctx context.Context) error {
	daily := lifecycle.Ticks(ctx, filesGrace)
	k.Refill()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-daily:
			k.Refill()
		case <-k.compare:
			k.offerAll(ctx)
		}
	}
}

// offerAll goes through all files, from where a lost link stopped it, until it is done or ctx ends.
func (k *Keeper) offerAll(ctx context.Context) {
	k.mu.Lock()
	asked := k.offers
	k.mu.Unlock()
	for after := ""; ; {
		var err error
		if after, err = k.offer(ctx, after, k.reachable); err == nil {
			break
		}
		k.cfg.Log.Debug("files not offered yet", slog.Any("error", err))
		if lifecycle.Sleep(ctx, offerRetry) != nil {
			return
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.offers -= asked
}

var (
	errNoCore  = errors.New("no core node can be reached")
	errRefused = errors.New("the core node has refused the question")
	errBehind  = errors.New("the op that has removed a file at the core may still be on its way")
)

// offer asks core nodes about each confirmed file behind a cursor, and sends again what they lack. It returns how far
// it came.
func (k *Keeper) offer(ctx context.Context, after string, cores func() []string) (string, error) {
	var tidied files.Session
	for f, err := range k.disk.All(after) {
		if errors.Is(err, files.ErrDamaged) {
			continue // eachSession logs it
		}
		if err != nil {
			return after, err
		}
		if !f.Waits && k.wayToCore().takes(f.Space) {
			safe, err := k.confirmed(ctx, f, cores())
			if errors.Is(err, errRefused) && k.readOnly(f.Space) { // no op at the core names the file
				safe, err = true, nil
			}
			if err == nil && !safe && k.node.Behind(f.Space) {
				err = errBehind
			}
			if err == nil && !safe {
				_, err = k.sendIfNeeded(f, &tidied)
			}
			if err != nil {
				return after, err
			}
		}
		after = k.disk.Cursor(f.File())
	}
	return after, nil
}

// sendIfNeeded sends a file again, unless the core has removed it with reason. tidied is the session of the call before.
func (k *Keeper) sendIfNeeded(f files.Stored, tidied *files.Session) (needed bool, err error) {
	if *tidied != f.Session {
		*tidied = f.Session
		k.Tidy(f.Space, f.Session.ID)
	}
	removed, unsure, err := k.removedFiles(f.Space, f.Session.ID, f.File().ID)
	mayBeNamed := len(removed) > 0 && unsure
	if err != nil || !mayBeNamed && (len(removed) > 0 || k.spares.has(f.File())) {
		return false, err
	}
	return k.sendAgain(f.File())
}

// confirmed asks core nodes whether a file is safe: each of them has it, and at an edge so have enough others.
func (k *Keeper) confirmed(ctx context.Context, f files.Stored, cores []string) (bool, error) {
	if len(cores) == 0 {
		return false, errNoCore
	}
	for _, core := range cores {
		held, err := askCore[protocol.FileHeld](ctx, k, protocol.FileSubject(core), protocol.FilePart{File: f.File(), Size: uint64(f.Size)})
		if err != nil {
			return false, fmt.Errorf("%s: %w", core, err)
		}
		k.mu.Lock()
		enough := max(k.enough, 1)
		k.mu.Unlock()
		if held.File != f.File() || held.Cores < enough {
			return false, nil
		}
	}
	return true, nil
}

// askCore sends a question about files, and waits for an answer of type T.
func askCore[T protocol.Message](ctx context.Context, k *Keeper, subject string, question protocol.Message) (T, error) {
	return askThrough[T](ctx, k.wayToCore().Ask, subject, question)
}

func askThrough[T protocol.Message](ctx context.Context, ask Asker, subject string, question protocol.Message) (told T, err error) {
	data, err := protocol.AppendMessage(nil, question)
	if err != nil {
		return told, err
	}
	type answer struct {
		data []byte
		err  error
	}
	answered := make(chan answer, 1)
	ask(subject, data, fileAnswer, func(data []byte, err error) { answered <- answer{data, err} })
	var a answer
	select {
	case a = <-answered:
	case <-ctx.Done():
		a.err = ctx.Err()
	}
	if a.err != nil {
		return told, a.err
	}
	if json.Valid(a.data) {
		return told, fmt.Errorf("%w: %.200s", errRefused, a.data)
	}
	m, err := protocol.DecodeMessage(a.data)
	told, ok := m.(T)
	if err == nil && !ok {
		err = fmt.Errorf("%T: %w", m, protocol.ErrUnexpected)
	}
	return told, err
}
