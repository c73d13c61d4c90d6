package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const (
	manySessions = 10_000
	settleTime   = 5 * time.Second // for the collector to give memory back
)

// way is a link to a core node that can be cut.
type way struct {
	proxy *linkproxy.Proxy
	end   context.CancelFunc
	done  chan error // takes the result of Run
}

func newLink(ctx context.Context, nats string) (*way, error) {
	l := &way{proxy: linkproxy.New("127.0.0.1:0", strings.TrimPrefix(nats, "nats://"), 1), done: make(chan error, 1)}
	l.proxy.Window = 4096 // so that the proxy does not hold up a protocol that sends many small pieces
	if err := l.proxy.Listen(ctx); err != nil {
		return nil, err
	}
	ctx, l.end = context.WithCancel(ctx)
	go func() { l.done <- l.proxy.Run(ctx) }()
	return l, nil
}

func (l *way) url() string { return "nats://" + l.proxy.Addr() }

func (l *way) set(up bool) { l.proxy.Set(linkproxy.State{Up: up}) }

func (l *way) stop() {
	l.end()
	<-l.done // it was told to end
}

// measureFootprint measures an edge with many sessions: memory and start.
func measureFootprint(ctx context.Context, b *bench) error {
	dir := filepath.Join(b.dir, "footprint")
	edge, err := b.edge(ctx, dir, "")
	if err != nil {
		return err
	}
	defer func() { edge.stop() }()
	if err := open(edge.host(), "a", b.size(manySessions)); err != nil {
		return err
	}
	if err := fill(edge.host(), b.size(manySessions)); err != nil {
		return err
	}
	if _, err := load(edge.host(), clients, b.span, single); err != nil {
		return err
	}
	after, err := edge.anon()
	if err != nil {
		return err
	}
	settled := after
	for began := time.Now(); time.Since(began) < settleTime; time.Sleep(100 * time.Millisecond) {
		if settled, err = edge.anon(); err != nil {
			return err
		}
	}
	b.add(row{what: fmt.Sprintf("edge with %d sessions, memory", b.size(manySessions)),
		measured: fmt.Sprintf("%d MB (%d MB just after load)", settled>>20, after>>20)})
	var took []time.Duration
	for range b.rounds {
		edge.stop()
		began := time.Now()
		if edge, err = b.edge(ctx, dir, ""); err != nil {
			return err
		}
		took = append(took, time.Since(began))
	}
	start := median(took)
	b.add(row{what: "  cold start until ready", measured: millis(start)})
	return nil
}
