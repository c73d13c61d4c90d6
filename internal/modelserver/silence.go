package modelserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// This file decides how long a call waits for a server that gives no output. A model may think for minutes, with or without
// keep-alives. A ping tells that from a server that is gone, and a probe tells it from a server that hangs.

// errEarlierIsBack ends a call that has no output yet, so that an earlier server of the list can answer.
var errEarlierIsBack = errors.New("an earlier model server is back")

var errHangs = failure{reason: "it lists its models, but answers no question"}

func silentFor(d time.Duration) failure { return failure{reason: fmt.Sprintf("silent for %v", d)} }

func uploadTime(bodyBytes int) time.Duration {
	return time.Duration(bodyBytes/slowUpload) * time.Second
}

// hear records that n bytes of an answer have arrived. They prove the link, but may be only a keep-alive.
func (x *exchange) hear(n int) {
	x.heard.Add(int64(n))
	x.line.arrivals.Add(int64(n))
}

// noteOutput records that the model has made progress.
func (x *exchange) noteOutput() {
	x.outputs.Add(1)
	if !x.probing {
		x.lastOutput.Store(int64(time.Since(x.created)))
		x.abandoned.Store(0)
	}
}

// sinceOutput returns how long the server has given no turn any output.
func (s *server) sinceOutput() time.Duration {
	return time.Since(s.created) - time.Duration(s.lastOutput.Load())
}

// awaitSilence returns why a call is to end, or nil when ctx ends. It polls, so that a token wakes no goroutine.
func (p *Pool) awaitSilence(ctx context.Context, x *exchange, bodyBytes int) error {
	limit, quiet := cmp.Or(time.Duration(x.Silence), DefaultSilence), p.pingPatience/4
	tick := time.NewTicker(min(limit/4, quiet/2))
	defer tick.Stop()
	since := time.Now()
	uploaded := since.Add(uploadTime(bodyBytes)) // a ping would wait behind the upload
	heardAt, outputAt := since, since            // since also moves while the call waits behind other turns
	var heard, outputs int64
	probed := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if now := x.heard.Load(); now != heard {
			heard, heardAt = now, time.Now()
		}
		if now := x.outputs.Load(); now != outputs {
			outputs, since, outputAt, probed = now, time.Now(), time.Now(), false
			continue
		}
		if x.mayWaitAtServer() && x.sinceOutput() < time.Since(since) {
			since = time.Now().Add(-x.sinceOutput())
		}
		silent := time.Since(since)
		if silent >= limit {
			return silentFor(limit)
		}
		if time.Since(outputAt) >= quiet && p.anyUp(x.earlier) && x.settled.CompareAndSwap(false, true) {
			return errEarlierIsBack
		}
		if !x.hurried || x.Silence != 0 || heard == 0 && time.Now().Before(uploaded) {
			continue
		}
		suspect := x.abandoned.Load() >= suspectAfter // no client may ever wait long enough for a check
		if time.Since(heardAt) >= quiet || suspect && heard == 0 {
			if err := p.judge(x, p.reachable, func() bool { return x.heard.Load() != heard }); err != nil {
				return err
			}
		}
		allSilent := min(silent, x.sinceOutput()) // a server that answers other turns does not hang
		if len(x.next) > 0 && !probed && (suspect || allSilent >= p.hangLimit*2/3) {
			probed = true
			if err := p.judge(x, p.responsive, func() bool { return x.outputs.Load() != outputs }); err != nil {
				return err
			}
		}
	}
}

// judge checks the server of a silent call. It returns the failure that ends the call, or nil if the check passes or the
// call has resumed. The failure counts against the server even if the call's client has left meanwhile.
func (p *Pool) judge(x *exchange, check func(*server) error, resumed func() bool) error {
	lastOutput := x.lastOutput.Load()
	why, failed := errors.AsType[failure](check(x.server))
	if !failed || resumed() {
		return nil
	}
	why.busy = x.lastOutput.Load() != lastOutput
	if !why.busy {
		p.checked(x.server, why)
	}
	return why
}

// reachable is [Pool.ping] for the calls that wait for a server. They share one ping, and its answer counts for a while.
func (p *Pool) reachable(s *server) error {
	if last := s.pinged.Load(); last != nil && time.Since(*last) < p.pingPatience {
		return nil
	}
	_, err, _ := s.shared.Do("ping", func() (any, error) { return p.ping(p.life, s) })
	return err
}

// responsive is [Pool.probe] for the calls that wait for a server. It returns a failure only if the probe hangs too.
func (p *Pool) responsive(s *server) error {
	_, err, _ := s.shared.Do("probe", func() (any, error) {
		s.abandoned.Store(0)
		if errors.Is(p.probeWithin(p.life, s, p.hangLimit/3), errHangs) {
			return nil, errHangs
		}
		return nil, nil
	})
	return err
}
