// Package restored keeps clients away from the content of a restored backup until the node has the erasures that were
// made since. [completeness.RestoreHold] decides how long a node waits that gets nothing.
//
// The store has a mark for each space that is not level yet, so a restart does not open the gate. A core node has one
// mark, for [AllSpaces].
package restored

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/protocol"
)

// AllSpaces stands for every space of a core node.
const AllSpaces = "*"

const (
	markPrefix  = "n/restored/"
	lookEvery   = 50 * time.Millisecond  // while clients have to wait
	watchEvery  = 500 * time.Millisecond // otherwise
	requestWait = 20 * time.Second       // after which a request is refused
)

var errClosed = fmt.Errorf("the node was restored from a backup, and first fetches the erasures made since: %w", refusal.ErrUnavailable)

// Mark notes that spaces have come from a backup.
func Mark(tx session.Tx, spaces []string) error {
	for _, space := range spaces {
		if err := tx.Put([]byte(markPrefix+space), nil); err != nil {
			return fmt.Errorf("mark space %s as restored: %w", space, err)
		}
	}
	return nil
}

// Config is what a [Gate] needs of its node.
type Config struct {
	CatchUp func(space string) completeness.CatchUp
	Carries func(space string) bool // now, perhaps for a guest
	Always  func(space string) bool // the configuration names the space
	Update  func(context.Context, func(session.Tx) error) error
	Modes   *service.DegradedModes
	Log     *slog.Logger
}

// Gate holds back the requests for spaces that are marked. The zero value is open.
type Gate struct {
	cfg    Config
	born   time.Time
	marked atomic.Bool // holds is not empty

	mu    sync.Mutex // guards what follows
	holds map[string]*completeness.RestoreHold
	level []string // spaces whose marks are still to be deleted
}

// Load reads the marks. A damaged one counts too.
func (g *Gate) Load(r session.Reader, cfg Config) error {
	g.cfg, g.born, g.holds = cfg, time.Now(), map[string]*completeness.RestoreHold{}
	for from := []byte(markPrefix); from != nil; {
		marks := r.Scan([]byte(markPrefix), from, false)
		from = nil
		for e, err := range marks {
			if bad, ok := errors.AsType[*session.CorruptError](err); ok && bytes.HasPrefix(bad.Key, []byte(markPrefix)) {
				e.Key, from = bad.Key, append(bytes.Clone(bad.Key), 0)
			} else if err != nil {
				return fmt.Errorf("read which spaces were restored: %w", err)
			}
			g.holds[string(e.Key[len(markPrefix):])] = new(completeness.RestoreHold)
		}
	}
	g.marked.Store(len(g.holds) > 0)
	return nil
}

// Marked reports whether a space is not level yet.
func (g *Gate) Marked() bool { return g.marked.Load() }

// look reports whether a space is still marked, and whether its clients have to wait.
func (g *Gate) look(space string) (marked, closed bool) {
	if !g.Marked() {
		return false, false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.holds[AllSpaces] != nil {
		space = AllSpaces
	}
	hold := g.holds[space]
	if hold == nil || !g.cfg.Carries(space) { // the node refuses requests for a space that it does not carry
		return false, false
	}
	c := g.cfg.CatchUp(space)
	if !c.Level {
		return true, hold.Holds(protocol.Instant(time.Since(g.born)), c)
	}
	delete(g.holds, space)
	g.level = append(g.level, space)
	g.marked.Store(len(g.holds) > 0)
	return false, false
}

// Closed reports whether the clients of a space have to wait.
func (g *Gate) Closed(space string) bool {
	_, closed := g.look(space)
	return closed
}

func (g *Gate) spaces() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Collect(maps.Keys(g.holds))
}

// Await waits until clients may use a space. It returns [refusal.ErrUnavailable] if that takes long.
func (g *Gate) Await(ctx context.Context, space string) error {
	for waited := time.Duration(0); ; waited += lookEvery {
		if !g.Closed(space) {
			return nil
		}
		if waited >= requestWait {
			return errClosed
		}
		if lifecycle.Sleep(ctx, lookEvery) != nil {
			return context.Cause(ctx)
		}
	}
}

// Ready returns an error while clients have to wait for a space that the node always carries.
func (g *Gate) Ready() error {
	for _, space := range g.spaces() {
		if g.Closed(space) && g.cfg.Always(space) {
			return errClosed
		}
	}
	return nil
}

// Run keeps the degraded modes and deletes the marks of spaces that are level, until ctx ends.
func (g *Gate) Run(ctx context.Context) error {
	for {
		last, pause := !g.Marked(), watchEvery
		if g.noteModes() {
			pause = lookEvery
		}
		if err := g.unmark(ctx); err != nil && ctx.Err() == nil {
			g.cfg.Log.Warn("the next start waits for erasures again", slog.Any("error", err))
		}
		if last {
			<-ctx.Done()
		}
		if err := lifecycle.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// noteModes reports whether clients have to wait.
func (g *Gate) noteModes() (waits bool) {
	if g.cfg.Modes == nil {
		return false
	}
	stale := false
	for _, space := range g.spaces() {
		marked, closed := g.look(space)
		waits, stale = waits || closed, stale || marked && !closed
	}
	g.cfg.Modes.Note("restore_catching_up", waits, "the node was restored from a backup; clients wait until it has the erasures made since")
	g.cfg.Modes.Note("restore_unconfirmed", stale,
		"the node was restored from a backup and cannot catch up with the cluster; it may show sessions that were erased since")
	return waits
}

func (g *Gate) unmark(ctx context.Context) error {
	g.mu.Lock()
	level := g.level
	g.level = nil
	g.mu.Unlock()
	if len(level) == 0 {
		return nil
	}
	return g.cfg.Update(ctx, func(tx session.Tx) error {
		for _, space := range level {
			if err := tx.Delete([]byte(markPrefix + space)); err != nil {
				return err
			}
		}
		return nil
	})
}
