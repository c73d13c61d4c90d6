package filekeeper

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Package sweep has the rule for freeing values and files. Files that wait for the rule are called spare, and are bounded.

const (
	// MaxSpare bounds the bytes of a node's spare files. Beyond it, the sessions with the most lose their oldest ones.
	MaxSpare = 256 << 20
	// lookAfterBytes of new files bring the next look forward, so that a fast writer cannot outrun the bound.
	lookAfterBytes = 16 << 20
	// askPause is the longest pause between two questions to the core about one session.
	askPause = 5 * time.Minute
)

// MayFree reports whether the rule lets this node free what was replaced in a session some time ago. The caller checks that
// the core holds the ops that have replaced it.
func (k *Keeper) MayFree(space, id string, ago time.Duration) bool {
	return k.mayFree(space, id, ago, false)
}

// mayFree is MayFree, also for an attachment. Only that waits for the attachments of its session, which can be lost for good.
func (k *Keeper) mayFree(space, id string, ago time.Duration, attachment bool) bool {
	may, err := sweep.FreeingSession{
		Known: k.node.Knows(space, ago),
		Owes:  func() bool { return slices.ContainsFunc(k.queued(space, id), k.Owed) },
		Lacking: func() ([]protocol.File, error) {
			return storeread.Value(k.node.View, func(r session.Reader) ([]protocol.File, error) { return k.lacking(r, space, id, attachment) })
		},
	}.MayFree()
	if err != nil {
		k.prefetch.Failed(err)
	}
	return may
}

// CoreFrees reports whether the other regions of the space, and at an edge its core node, say the same as [Keeper.MayFree].
func (k *Keeper) CoreFrees(space, id string, ago time.Duration) bool {
	return k.coreFrees(space, id, ago, vclock.Dot{})
}

// FreesPruned reports whether this node, its core node and the other regions all let the checkpoints go that an op has pruned.
func (k *Keeper) FreesPruned(space, id string, ago time.Duration, pruning vclock.Dot) bool {
	return k.MayFree(space, id, ago) && k.settled(space, pruning) && k.coreFrees(space, id, ago, pruning)
}

// settled reports whether a pruning is settled at all edges of this node. With the zero dot nothing was pruned.
func (k *Keeper) settled(space string, pruning vclock.Dot) bool {
	ctx, cancel := context.WithTimeout(context.Background(), fileAnswer)
	defer cancel()
	return pruning.IsZero() || k.node.Settled(ctx, space, pruning)
}

func (k *Keeper) coreFrees(space, id string, ago time.Duration, pruning vclock.Dot) bool {
	var ways []Asker
	core := protocol.AllCores
	if a := k.abroad.Load(); a != nil {
		ways = a.partners(space)
	} else if k.evicts() {
		cores := k.reachable()
		if len(cores) == 0 {
			return false
		}
		core, ways = cores[0], []Asker{k.wayToCore().Ask}
	}
	ops, err := k.opsOf(space, id)
	if err != nil || ops == 0 {
		return err == nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), fileAnswer)
	defer cancel()
	ask := protocol.FileAsk{Space: space, Session: id, ID: noFile, Most: 1, Ops: ops, Ago: ago.Truncate(time.Millisecond),
		Pruning: pruning}
	return !slices.ContainsFunc(ways, func(way Asker) bool {
		told, err := askThrough[protocol.FileHeld](ctx, way, protocol.FileSubject(core), ask)
		return err != nil || !told.Frees
	})
}

// noFile is a valid id that no file has.
var noFile = "sha256-" + strings.Repeat("0", 64)

// Frees answers [Keeper.CoreFrees] for this region. The asking node must have the ops that edges have brought meanwhile.
func (k *Keeper) Frees(ask protocol.FileAsk) protocol.FileHeld {
	may := k.MayFree(ask.Space, ask.Session, ask.Ago) && k.settled(ask.Space, ask.Pruning)
	ops, err := k.opsOf(ask.Space, ask.Session)
	return protocol.FileHeld{File: ask.File, Frees: may && err == nil && ops == ask.Ops}
}

// opsOf counts the applied ops of a session that is not gone.
func (k *Keeper) opsOf(space, id string) (uint64, error) {
	return storeread.Value(k.node.View, func(r session.Reader) (uint64, error) {
		m, err := session.HeadAt(r, space, id)
		if m == nil || m.Gone() {
			return 0, err
		}
		return m.Slots, nil
	})
}

// spare is a file that its session no longer names.
type spare struct {
	files.Entry
	noticed time.Time
	version vclock.Vector // of the session at that time
	value   bool          // it holds large values
	removed time.Time     // when the file was found removed, or zero; see [Keeper.stayOver]
	last    bool          // see [fileNeed.lastWhole]; the bound spares it
}

// spares has the spare files of the sessions that were looked at since the start.
type spares struct {
	mu        sync.Mutex
	bySession map[files.Session]map[string]spare // the inner maps never change

	freeing sync.Mutex                  // held by [Keeper.FreeSpares]; guards what follows
	asked   map[files.Session]time.Time // when the core was asked last
}

func (s *spares) of(at files.Session) map[string]spare {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bySession[at]
}

func (s *spares) has(f protocol.File) bool {
	_, has := s.of(files.Session{Space: f.Space, ID: f.Session})[f.ID]
	return has
}

func (s *spares) set(at files.Session, list map[string]spare) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bySession == nil {
		s.bySession = map[files.Session]map[string]spare{}
	}
	s.bySession[at] = list
	if len(list) == 0 {
		delete(s.bySession, at)
	}
}

// freeable returns the spare files that no backup needs, those of each session with the oldest first. A removed attachment
// waits only for its time, after which its session is looked at.
func (k *Keeper) freeable() map[files.Session][]spare {
	k.spares.mu.Lock()
	all := maps.Clone(k.spares.bySession)
	k.spares.mu.Unlock()
	lists := map[files.Session][]spare{}
	for at, list := range all {
		for _, s := range list {
			if k.stayOver(s) {
				k.Changed(at.Space, at.ID)
			}
			if (s.removed.IsZero() || s.value) && !k.backups.need(files.Stored{Session: at, Entry: s.Entry}) {
				lists[at] = append(lists[at], s)
			}
		}
		slices.SortFunc(lists[at], func(a, b spare) int { return cmp.Or(a.noticed.Compare(b.noticed), a.Since.Compare(b.Since)) })
	}
	return lists
}

// FreeSpares removes the spare files that the rule lets go, and then those beyond the bound.
func (k *Keeper) FreeSpares(ctx context.Context) {
	k.spares.freeing.Lock()
	defer k.spares.freeing.Unlock()
	lists, asked := k.freeable(), map[files.Session]time.Time{}
	until := time.Now().Add(filesLook) // a slow link must not keep the bound waiting
	for at, list := range lists {
		list = list[:sort.Search(len(list), func(i int) bool {
			return !backlog.HoldsAll(at.Space, list[i].version, k.node.CoreHolds) || !k.MayFree(at.Space, at.ID, time.Since(list[i].noticed))
		})]
		if slices.ContainsFunc(list, spare.attachment) && !k.mayFree(at.Space, at.ID, time.Since(list[0].noticed), true) {
			list = slices.DeleteFunc(list, spare.attachment)
		}
		asked[at] = k.spares.asked[at]
		if k.evicts() && slices.ContainsFunc(list, spare.unsent) {
			ago := time.Since(list[len(list)-1].noticed)
			due := time.Since(asked[at]) >= min(ago/4, askPause) && time.Now().Before(until) && ctx.Err() == nil
			if due {
				asked[at] = time.Now()
			}
			if !due || !k.CoreFrees(at.Space, at.ID, ago) {
				list = slices.DeleteFunc(list, spare.unsent)
			}
		}
		if len(list) > 0 {
			k.tidy(at.Space, at.ID, list)
		}
	}
	k.spares.asked = asked
	for at, list := range beyond(k.freeable(), k.spareRoom) {
		k.cfg.Log.Warn("replaced values are freed early, because too many are waiting", slog.String("space", at.Space),
			slog.String("session", at.ID), slog.Int("files", len(list)))
		k.tidy(at.Space, at.ID, list)
	}
}

// FreePruned removes those of some files that have become spare with pruned checkpoints. The caller has waited for the rule.
func (k *Keeper) FreePruned(space, id string, names []string) {
	k.Tidy(space, id)
	list := slices.Collect(maps.Values(k.spares.of(files.Session{Space: space, ID: id})))
	k.tidy(space, id, slices.DeleteFunc(list, func(s spare) bool { return !s.value || !slices.Contains(names, s.ID) }))
}

func (s spare) attachment() bool { return !s.value }
func (s spare) unsent() bool     { return s.Waits }

// spareRoom returns how many of so many bytes of spare files may stay. They never take the room that writes need.
func (k *Keeper) spareRoom(taken int64) int64 {
	if free, known := k.cfg.Volume.Free(); known {
		return min(MaxSpare, int64(min(free, math.MaxInt64/2))+taken-k.ampleRoom()-lookAfterBytes)
	}
	return MaxSpare
}

// beyond picks the files that do not fit into the room: each time the oldest one of the session that has the most bytes.
func beyond(lists map[files.Session][]spare, room func(taken int64) int64) map[files.Session][]spare {
	type ranked struct {
		at    files.Session
		file  spare
		bytes int64 // of this file and the newer ones of its session
	}
	var all []ranked
	var total int64
	for at, list := range lists {
		var bytes int64
		for _, s := range slices.Backward(list) {
			if !s.last {
				bytes += s.Size
				all = append(all, ranked{at, s, bytes})
			}
		}
		total += bytes
	}
	slices.SortFunc(all, func(a, b ranked) int { return cmp.Compare(b.bytes, a.bytes) })
	picked := map[files.Session][]spare{}
	for most := room(total); total > most && len(all) > 0; all = all[1:] {
		picked[all[0].at], total = append(picked[all[0].at], all[0].file), total-all[0].file.Size
	}
	return picked
}
