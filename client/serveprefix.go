package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// spacePatience is how long a space that cannot be read holds up the next one of its list.
const spacePatience = 5 * time.Second

// passivePath is the key of a context's value: the path of a space. Requests below that path neither begin nor renew a visit.
type passivePath struct{}

// prefixAgent serves the spaces of a prefix. One request waits for all spaces, and the changes of a space are read when the node
// names it.
type prefixAgent struct {
	*serving

	mu     sync.Mutex // guards spaces, and their flags
	spaces map[string]*servedSpace
}

type servedSpace struct {
	*agent
	since    string // belongs to the goroutine that reads, as isListed does
	isListed bool

	isReading, hasChanged, hasFailed bool
}

func (s *servedSpace) passive(ctx context.Context) context.Context {
	return context.WithValue(ctx, passivePath{}, Path(s.space, "", ""))
}

func (p *prefixAgent) follow(ctx context.Context, pattern string) error {
	p.running.Go(func() { p.watchDue(ctx) })
	query := url.Values{"matching": {pattern}, "changed": {"all"}, "wait": {pollWait.String()}}
	var token tokenWait
	for {
		var page struct {
			Spaces []string
			Next   string
		}
		got, err := p.client.do(ctx, Call{Method: http.MethodGet, Path: "/v1/spaces?" + query.Encode()}, 0)
		if token.again(ctx, p.client, err) {
			continue
		}
		if err == nil {
			err = got.decode(&page)
		}
		if err != nil {
			return fmt.Errorf("follow the spaces %s: %w", pattern, err)
		}
		token = tokenWait{}
		query.Set("changed", page.Next)
		p.running.Go(func() { // the first list is long, and later ones pass it
			for _, name := range page.Spaces {
				p.readSpace(ctx, name)
			}
		})
	}
}

func (p *prefixAgent) watchDue(ctx context.Context) {
	for pause(ctx, duePoll) == nil {
		p.mu.Lock()
		spaces := slices.Collect(maps.Values(p.spaces))
		failed := slices.DeleteFunc(slices.Clone(spaces), func(s *servedSpace) bool { return !s.hasFailed })
		p.mu.Unlock()
		for _, s := range failed {
			p.readSpace(ctx, s.space)
		}
		for _, s := range spaces {
			s.visitDue(s.passive(ctx))
		}
	}
}

// readSpace reads the changes of a space, or leaves that to the goroutine that is reading them.
func (p *prefixAgent) readSpace(ctx context.Context, name string) {
	s := p.beginRead(name)
	if s == nil || ctx.Err() != nil {
		return
	}
	ctx, isNew := s.passive(ctx), !s.isListed
	var err error
	for again := true; again; {
		var more bool
		more, err = s.readPage(ctx)
		again = p.endRead(ctx, s, more, err)
	}
	if isNew && err == nil {
		s.lookBack(ctx)
	}
}

// beginRead returns nil if another goroutine is reading the space.
func (p *prefixAgent) beginRead(name string) *servedSpace {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.spaces[name] == nil {
		p.spaces[name] = &servedSpace{agent: p.newAgent(name)}
	}
	s := p.spaces[name]
	s.hasChanged = s.isReading
	if s.isReading {
		return nil
	}
	s.isReading = true
	return s
}

// endRead notes the result of a read, and reports whether the caller is to read on.
func (p *prefixAgent) endRead(ctx context.Context, s *servedSpace, more bool, err error) (again bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if refusal, refused := errors.AsType[*Problem](err); refused && refusal.Status < http.StatusInternalServerError {
		s.isListed = false // the copy that knew the version may have been deleted
	}
	hasEnded := IsCode(err, "space_not_found")
	switch {
	case refusedWith(err, http.StatusForbidden):
		p.fail(fmt.Errorf("serve space %s: %w", s.space, err))
	case hasEnded && !s.hasChanged && s.isIdle():
		delete(p.spaces, s.space)
	case err != nil && !hasEnded && !s.hasFailed && ctx.Err() == nil:
		p.Log.Warn("space cannot be served now", slog.String("space", s.space), slog.Any("error", err))
	}
	s.hasFailed = err != nil && !hasEnded
	s.isReading, s.hasChanged = !s.hasFailed && (more || s.hasChanged), false
	return s.isReading
}

func (s *servedSpace) isIdle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.active) == 0
}

// readPage visits the recent sessions of a new space, or those of one page of changes.
func (s *servedSpace) readPage(ctx context.Context) (more bool, _ error) {
	brief, cancel := context.WithTimeout(ctx, spacePatience)
	defer cancel()
	if !s.isListed {
		ids, version, err := s.listRecent(brief)
		for _, id := range ids {
			s.visit(ctx, id)
		}
		s.since, s.isListed = version, err == nil
		return false, err
	}
	var page struct {
		Changes  []session.Change
		Next     string
		CaughtUp bool `json:"caught_up"`
	}
	query := url.Values{"since": {s.since}, "limit": {strconv.Itoa(pageSize)}, "missing": {"mark"}}
	if err := s.client.Do(brief, Call{Method: http.MethodGet, Path: Path(s.space, "", "/changes?"+query.Encode())}, &page); err != nil {
		return false, err
	}
	for _, change := range page.Changes {
		s.take(ctx, change)
	}
	s.since = page.Next
	return len(page.Changes) > 0 && !page.CaughtUp, nil
}
