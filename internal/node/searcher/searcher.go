// Package searcher runs the searches of a node, and keeps its search records up to date in the background. Package
// internal/search decides what those are.
package searcher

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
)

// Values of the setting search. Without records a search reads the messages themselves.
const (
	On  = "on"
	Off = "off"
)

// CheckSetting refuses what is no value of the setting search; empty counts as on.
func CheckSetting(value string) error {
	if slices.Contains([]string{"", On, Off}, value) {
		return nil
	}
	return &config.FieldError{Path: "search", Got: strconv.Quote(value), Rule: "on or off"}
}

// Host is what a [Searcher] needs of its node.
type Host struct {
	// View reads a space as the store has it.
	View func(ctx context.Context, space string, read func(*search.Source) error) error
	// Update commits, unless the disk is short. With frees the commit only deletes.
	Update func(ctx context.Context, frees bool, write func(session.Tx) error) error
	Log    *slog.Logger
}

// Searcher is safe for concurrent use.
type Searcher struct {
	host    Host
	off     bool
	queue   queue
	running chan struct{} // a place for each search
}

const (
	atOnce   = 2
	patience = 10 * time.Second // of a search that waits for a place
)

// New makes a searcher for a value of the setting search. It makes no records before [Searcher.Run].
func New(host Host, setting string) *Searcher {
	return &Searcher{host: host, off: setting == Off, running: make(chan struct{}, atOnce)}
}

// Search calls run when there is a place for it, and has the records made that it has missed.
func (s *Searcher) Search(ctx context.Context, space string, run func() (search.Answer, error)) (search.Answer, error) {
	select {
	case s.running <- struct{}{}:
	case <-time.After(patience):
		return search.Answer{}, fmt.Errorf("other searches are running: %w", refusal.ErrOverloaded)
	case <-ctx.Done():
		return search.Answer{}, context.Cause(ctx)
	}
	defer func() { <-s.running }()
	answer, err := run()
	if !s.off {
		s.queue.missed(space, answer.Stale)
	}
	return answer, err
}

// Changed says that sessions have new ops.
func (s *Searcher) Changed(space string, sessions ...string) {
	if !s.off {
		s.queue.changed(time.Now(), space, sessions)
	}
}
