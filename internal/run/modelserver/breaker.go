package modelserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

// server is a configured server with its state.
type server struct {
	Server
	dialect
	name   string                 // of the model, for clients
	path   string                 // in the configuration
	target string                 // the URL that is called
	key    atomic.Pointer[string] // nil until it has been read

	state   service.ModelServer // guarded by Pool.mu
	probing bool                // likewise
}

func (p *Pool) isDown(s *server) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return s.state.DownSince != nil
}

func (p *Pool) answered(c candidate) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.state.Answers++
	if c.fallback {
		c.state.Fallbacks++
	}
	p.markUp(c.server)
}

// markUp needs p.mu.
func (p *Pool) markUp(s *server) {
	if s.state.DownSince != nil {
		s.state.DownSince, s.state.Reason = nil, ""
		p.log.Info("model server is back", slog.String("server", s.path))
	}
}

func (p *Pool) failed(s *server, why failure) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.state.Failures++
	s.state.Reason = string(why)
	if s.state.DownSince == nil {
		s.state.DownSince = new(time.Now().UTC())
		p.log.Warn("model server is down", slog.String("server", s.path), slog.Any("error", why))
	}
	if !s.probing && p.life.Err() == nil {
		s.probing = true
		p.probes.Go(func() { p.watch(s) })
	}
}

// watch probes a server until it is up.
func (p *Pool) watch(s *server) {
	for pause := p.firstProbe; ; pause = min(2*pause, maxProbePause) {
		if lifecycle.Sleep(p.life, pause) != nil {
			return
		}
		if p.isDown(s) { // else a turn has had an answer meanwhile
			p.probed(s, p.probe(s))
		}
		p.mu.Lock()
		down := s.state.DownSince != nil
		s.probing = down
		p.mu.Unlock()
		if !down {
			return
		}
	}
}

// probe asks for a few tokens, with no text of any user. Asking for the list of models would not do: a server that is
// overloaded or out of quota still gives that. The key is read again, because it may have been replaced.
func (p *Pool) probe(s *server) error {
	request, err := s.translate(responses.Fields{"max_output_tokens": json.RawMessage("16")})
	if err != nil {
		return err
	}
	body, err := request.Body(s.Model, []json.RawMessage{json.RawMessage(`{"role":"user","content":"Say OK."}`)})
	if err != nil {
		return err
	}
	keyErr := p.loadKey(p.life, s)
	_, err = p.call(p.life, s, body, func(Event) error { return nil })
	if _, refused := errors.AsType[*RefusedError](err); refused || err == nil {
		return nil
	}
	if keyErr != nil {
		return fmt.Errorf("%w; %w", err, keyErr)
	}
	return err
}

func (p *Pool) probed(s *server, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.markUp(s)
	} else if s.state.DownSince != nil {
		s.state.Reason = err.Error()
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
	}
	return list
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
