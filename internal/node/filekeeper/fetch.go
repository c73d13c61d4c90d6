package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/filesync"
	"github.com/causeway-sync/causeway/protocol"
)

// get fetches a file from the core, or at a core node from another region.
func (k *Keeper) get(ctx context.Context, f protocol.File) error {
	if err := k.getInRegion(ctx, f); err != nil && !k.getAbroad(ctx, f) {
		return err
	}
	return nil
}

// getInRegion takes FetchWait at most.
func (k *Keeper) getInRegion(ctx context.Context, f protocol.File) error {
	if k.wayToCore() == nil {
		if k.disk.Wanted(f) && !k.cfg.Alone { // an edge may bring it
			return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
		}
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrNoFile)
	}
	ctx, cancel := context.WithTimeout(ctx, FetchWait)
	defer cancel()
	return k.fetchOnce(ctx, f, k.reachable())
}

// fetchOnce tries each of the core nodes for a file and then the neighbours, or waits for whoever does so already.
func (k *Keeper) fetchOnce(ctx context.Context, f protocol.File, cores []string) error {
	if len(cores) == 0 && len(k.neighbours()) == 0 { // a fetch that began before the link was cut is not worth waiting for
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
	}
	for !k.enter(f) {
		// A fetch ahead may stop for lack of room or at the end of its turn. This one goes on then.
		if err := k.await(ctx, f); err == nil || ctx.Err() != nil || !k.evicts() {
			return err
		}
	}
	defer k.leave(f)
	for _, core := range cores {
		err := k.fetchFrom(ctx, *k.wayToCore(), core, filesync.Download{File: f})
		if err == nil {
			k.Changed(f.Space, f.Session) // the session may have been erased meanwhile
			k.came(f)
			return nil
		}
		if err := k.told(err); errors.Is(err, refusal.ErrDiskReserve) {
			return fmt.Errorf("%s cannot be fetched: %w", f.ID, err)
		}
	}
	err := k.fetchNear(ctx, f, 0)
	if err == nil {
		k.Changed(f.Space, f.Session)
		k.came(f)
	}
	return err
}

// Want has the files of a session fetched for somebody who is about to come.
func (k *Keeper) Want(space, id string) {
	select {
	case k.wanted <- [2]string{space, id}:
	default: // too many at once: each is fetched when somebody looks
	}
}

// fetchWanted fetches the files of sessions that are wanted, until ctx ends.
func (k *Keeper) fetchWanted(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case at := <-k.wanted:
			k.node.AwaitSession(ctx, at[0], at[1], FetchWait)
			if err := k.fetchAll(ctx, at[0], at[1]); err != nil && ctx.Err() == nil {
				k.cfg.Log.Info("files not fetched beforehand", slog.String("space", at[0]), slog.String("session", at[1]), slog.Any("error", err))
			}
		}
	}
}

// filesShown is [views.FilesNamed] for what clients see. An edge fetches the messages that it has left at the core.
func (k *Keeper) filesShown(ctx context.Context, space, id string) (named map[string]bool, err error) {
	err = k.node.Show(ctx, func(r session.Reader) (err error) {
		named, _, err = views.FilesNamed(r, space, id)
		return err
	})
	return named, err
}

func (k *Keeper) fetchAll(ctx context.Context, space, id string) error {
	named, err := k.filesShown(ctx, space, id)
	if err != nil {
		return err
	}
	for _, name := range k.Missing(space, id, slices.Sorted(maps.Keys(named))) {
		err = errors.Join(err, k.fetchWhole(ctx, protocol.File{Space: space, Session: id, ID: name}))
	}
	return err
}

// fetchWhole fetches a file in as many tries as bring it further.
func (k *Keeper) fetchWhole(ctx context.Context, f protocol.File) error {
	for before := int64(0); ; {
		err := k.get(ctx, f)
		if err == nil {
			return nil
		}
		held, _, fault := k.disk.Held(f)
		if fault != nil || held <= before || ctx.Err() != nil {
			return errors.Join(err, fault)
		}
		before = held
	}
}

// enter says that somebody fetches a file; false: somebody does already.
func (k *Keeper) enter(f protocol.File) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.fetching[f] != nil {
		return false
	}
	k.fetching[f] = make(chan struct{})
	return true
}

func (k *Keeper) leave(f protocol.File) {
	k.mu.Lock()
	defer k.mu.Unlock()
	close(k.fetching[f])
	delete(k.fetching, f)
}

// await waits until somebody else has fetched a file.
func (k *Keeper) await(ctx context.Context, f protocol.File) error {
	k.mu.Lock()
	done := k.fetching[f]
	k.mu.Unlock()
	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	if _, whole, err := k.disk.Held(f); err != nil || !whole {
		return fmt.Errorf("%s: %w", f.ID, refusal.ErrFileAway)
	}
	return nil
}

var errNotThere = errors.New("the core node does not have it")

func (k *Keeper) fetchFrom(ctx context.Context, way Way, core string, fetch filesync.Download) error {
	ctx, cancel := context.WithCancel(ctx) // ends the answers that come after the fetch is over
	defer cancel()
	done := make(chan error, 1)
	calls := make(chan func())
	fetch.Host = &fetchHost{k, way, ctx, calls, core}
	fetch.Do(func(err error) { done <- err })
	for {
		select {
		case err := <-done:
			return err
		case call := <-calls:
			call()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// fetchHost implements [filesync.DownloadHost].
type fetchHost struct {
	k     *Keeper
	way   Way
	ctx   context.Context
	calls chan func() // closed by nobody
	core  string
}

func (h *fetchHost) Now() protocol.Instant { return h.k.running() }

func (h *fetchHost) Held(f protocol.File) (int64, error) {
	held, _, err := h.k.disk.Held(f)
	return held, err
}

func (h *fetchHost) Ask(ask protocol.FileAsk, then func(*protocol.FilePart, error)) {
	answered := func(data []byte, err error) {
		var part *protocol.FilePart
		var m protocol.Message
		if err == nil {
			m, err = protocol.DecodeMessage(data)
		}
		if got, ok := m.(protocol.FilePart); ok && got.File == ask.File {
			part = &got
		} else if err == nil {
			err = errNotThere
		}
		select {
		case h.calls <- func() { then(part, err) }:
		case <-h.ctx.Done():
		}
	}
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil {
		go answered(nil, err)
		return
	}
	h.way.Ask(protocol.FileSubject(h.core), data, fileAnswer, answered)
}

func (h *fetchHost) Add(part protocol.FilePart) (int64, bool, error) {
	return h.k.add(part, false)
}
