package modelserver

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

// server is a configured server with its state.
type server struct {
	Server
	fixed responses.Fields // Server.Fields as JSON
	name  string           // of the model, for clients
	path  string           // in the configuration
	base  *url.URL
	key   atomic.Pointer[string] // nil until it has been read

	position int // in the list of its model
	created  time.Time
	line     line

	unwatch    context.CancelFunc
	recheck    lifecycle.Bell
	harmless   string                    // the doubt of a ping that a probe has disproved; only [Pool.watch] uses it
	hungProbes int                       // in a row; likewise
	shared     singleflight.Group        // the checks that waiting calls share
	probeDue   atomic.Bool               // the next check is to ask the model, which also loads it
	pinged     atomic.Pointer[time.Time] // when it last answered a ping
	calls      atomic.Int32              // in progress
	answering  atomic.Int32              // those of the calls that have the status 200
	abandoned  atomic.Int32              // calls since the last output whose clients left before any output
	lastOutput atomic.Int64              // when it last gave a turn output, as the duration since created
	talks      atomic.Bool               // it has answered a question, so its model is not one for embeddings
	refusesAll atomic.Bool               // it has refused a turn and a probe in the same words
	disproved  atomic.Pointer[time.Time] // when a probe last showed that it does not

	state        service.ModelServer   // guarded by Pool.mu, like what follows
	refused      map[settings][]string // the fields, or the route, that it has refused in requests with some settings
	refusedSince time.Time
	lessons      map[digest]lesson // by chat
}

// freeFallback reports whether the server is a fallback whose tokens cost nothing.
func (s *server) freeFallback() bool { return s.position > 0 && s.Key == "" }

// settings is a digest of [responses.Request.Settings].
type settings = [sha256.Size]byte

// refusedFields returns what a request is to avoid. The node forgets that now and then, because servers change.
func (p *Pool) refusedFields(s *server, of settings) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(s.refusedSince) > rememberRefusals || len(s.refused) > maxRefusals {
		s.refused, s.refusedSince = map[settings][]string{}, time.Now()
	}
	return s.refused[of]
}

func (p *Pool) rememberRefused(s *server, of settings, fields []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(fields) > 0 {
		s.refused[of] = slices.Concat(s.refused[of], fields)
	}
}

func (p *Pool) unfit(s *server, field string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.state.Unfit++
	s.state.UnfitField = field
}

func (p *Pool) isDown(s *server) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return s.state.DownSince != nil
}

func (p *Pool) anyUp(servers []*server) bool {
	return slices.ContainsFunc(servers, func(s *server) bool { return !p.isDown(s) })
}

func (p *Pool) answered(c *candidate) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.state.Answers++
	if c.fallback {
		c.state.Fallbacks++
	}
	if len(c.reduced) > 0 {
		c.state.Reduced++
		c.state.ReducedField = c.reduced[0]
	}
	p.markUp(c.server)
}

// markUp needs p.mu.
func (p *Pool) markUp(s *server) {
	if s.state.DownSince != nil {
		s.state.DownSince, s.state.Reason = nil, ""
		s.refusesAll.Store(false)
		p.log.Info("model server is back", slog.String("server", s.path))
	}
}

// markDown needs p.mu. It has the server's fallbacks probed, so that their models are loaded even if no client waits for that.
func (p *Pool) markDown(s *server, why error) {
	s.state.Reason = why.Error()
	if s.state.DownSince != nil {
		return
	}
	s.state.DownSince = new(time.Now().UTC())
	p.log.Warn("model server is down", slog.String("server", s.path), slog.Any("error", why))
	s.recheck.Ring()
	for _, later := range p.servers {
		if later.name == s.name && later.position > s.position && later.freeFallback() {
			later.probeDue.Store(true)
			later.recheck.Ring()
		}
	}
}

// failed records a call that has failed.
func (p *Pool) failed(s *server, why failure) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.state.Failures++
	if !why.busy {
		p.markDown(s, why)
	}
}

// checked records the result of a check.
func (p *Pool) checked(s *server, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.markUp(s)
	} else {
		p.markDown(s, err)
	}
}

// Status returns the state of each server.
func (p *Pool) Status() []service.ModelServer {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	list := make([]service.ModelServer, len(p.servers))
	for i, s := range p.servers {
		list[i] = s.state
		list[i].State = s.stateBehind(p.servers[i-s.position : i])
	}
	return list
}

// stateBehind returns [service.ModelServer].State, given the earlier servers of the model. It needs Pool.mu.
func (s *server) stateBehind(earlier []*server) string {
	if s.state.DownSince != nil {
		return service.ModelDown
	}
	patterns := slices.Clone(s.Spaces) // each is taken as the name of a space, which stands for all that it matches
	for _, other := range earlier {
		patterns = append(patterns, other.Spaces...)
	}
	state := service.ModelStandby
	for _, space := range patterns {
		serves := func(other *server) bool { return other.serves(space, false) }
		answers := func(other *server) bool { return serves(other) && other.state.DownSince == nil }
		if !serves(s) || slices.ContainsFunc(earlier, answers) {
			continue
		}
		if slices.ContainsFunc(earlier, serves) {
			return service.ModelFallback
		}
		state = service.ModelAnswering
	}
	return state
}

// Report adds the servers to a node's status, and a degraded mode while one of them is down.
func (p *Pool) Report(st *service.Status) {
	st.Models = p.Status()
	mode := service.Degradation{Name: "model_server_down"}
	var details []string
	for _, s := range st.Models {
		if s.DownSince == nil {
			continue
		}
		if details == nil || s.DownSince.Before(mode.Since) {
			mode.Since = *s.DownSince
		}
		details = append(details, fmt.Sprintf("%s at %s: %s", s.Serves, s.Host, s.Reason))
	}
	if details != nil {
		mode.Detail = strings.Join(details, "; ")
		st.Degraded = append(st.Degraded, mode)
	}
}
