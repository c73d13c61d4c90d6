package filekeeper

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// askEdgesEvery is the pause between two calls to the edges for a file that no core node has.
const askEdgesEvery = time.Minute

// foundDamaged is told of a file that was taken out of use.
func (k *Keeper) foundDamaged(f protocol.File, why error) {
	k.cfg.Log.Error("file is damaged, and is fetched again", fileAttrs(f), slog.Any("error", why))
	k.forget(f)
	k.prefetch.fileMoved(f)
	k.noteDamaged(f)
}

func (k *Keeper) noteDamaged(f protocol.File) {
	k.mu.Lock()
	k.damaged[f] = time.Time{}
	k.mu.Unlock()
	k.stillDamaged()
	k.mending.Ring()
}

// stillDamaged returns the damaged files that are neither replaced nor removed yet, and keeps their degraded mode.
func (k *Keeper) stillDamaged() []protocol.File {
	k.mu.Lock()
	defer k.mu.Unlock()
	for f := range k.damaged {
		if !k.disk.Wanted(f) {
			delete(k.damaged, f)
		}
	}
	list := slices.SortedFunc(maps.Keys(k.damaged), func(a, b protocol.File) int { return compareFiles(fileWaiting{File: a}, b) })
	example := ""
	if len(list) > 0 {
		example = describeFile(list[0])
	}
	k.cfg.Modes.Note("file_damaged", len(list) > 0, "%d files are damaged, and no good copy has come yet; one is %s", len(list), example)
	return list
}

// mendFiles replaces damaged files with good copies from other nodes, until ctx ends.
func (k *Keeper) mendFiles(ctx context.Context) error {
	tick := lifecycle.Ticks(ctx, filesLook)
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		case <-k.mending:
		}
		for _, f := range k.stillDamaged() {
			if err := k.fetchWhole(ctx, f); err != nil {
				k.cfg.Log.Debug("damaged file not fetched", fileAttrs(f), slog.Any("error", err))
				if k.dueToAsk(f) {
					k.askEdges(f)
				}
			}
		}
		k.stillDamaged()
	}
}

// edgesAnswer is how long a backup or a check waits for an edge to bring a file.
const edgesAnswer = 3 * time.Second

// mendNow waits for a good copy of a damaged file for a short while, and reports whether one is here.
func (k *Keeper) mendNow(ctx context.Context, f protocol.File) bool {
	if k.fetchWhole(ctx, f) == nil {
		return true
	}
	if k.cfg.Edge {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, edgesAnswer) // mendFiles has asked them
	defer cancel()
	tick := time.NewTicker(edgesAnswer / 30)
	defer tick.Stop()
	for k.disk.Wanted(f) {
		select {
		case <-ctx.Done():
			return false
		case <-tick.C:
		}
	}
	return true
}

// dueToAsk reports whether the edges are to be asked for a damaged file now, and if so notes the time.
func (k *Keeper) dueToAsk(f protocol.File) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	asked, damaged := k.damaged[f]
	due := !k.cfg.Edge && damaged && time.Since(asked) >= askEdgesEvery
	if due {
		k.damaged[f] = time.Now()
	}
	return due
}

// askEdges tells the nodes that wrote in a file's session that this core node has lost the file. An edge that has only
// read the file offers it within a day.
func (k *Keeper) askEdges(f protocol.File) {
	data, err := protocol.AppendMessage(nil, protocol.FileHeld{File: f})
	writers, unread := k.node.Held(f.Space, f.Session)
	if err = errors.Join(err, unread); err == nil {
		told := map[string]bool{k.cfg.Node: true}
		for origin := range writers.All() {
			if name := origin.Node(); !told[name] {
				told[name] = true
				err = errors.Join(err, k.node.FileLinks().TellEdge(protocol.DeliverSubject(name), data))
			}
		}
	}
	if err != nil {
		k.cfg.Log.Warn("edges not asked for a lost file", fileAttrs(f), slog.Any("error", err))
	}
}

// LostAtCore acts on a core node's word that it has lost a file.
func (k *Keeper) LostAtCore(f protocol.File) {
	if _, err := k.sendAgain(f); err != nil {
		k.cfg.Log.Warn("file that the core has lost is not marked", fileAttrs(f), slog.Any("error", err))
	}
}
