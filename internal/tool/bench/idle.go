package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	idleSpan   = protocol.QuietFor                     // an idle edge speaks once in this time
	idleSettle = protocol.KeepaliveEvery + time.Second // an edge repeats its last credit before it is quiet
	month      = 30 * 24 * time.Hour
)

// measureIdle measures what edges cost while nothing happens. Its parts mostly wait, so they run side by side, each with
// a core node of its own.
func measureIdle(ctx context.Context, b *bench) error {
	var usual, eager traffic
	var few, many cost
	if err := together(
		func() (err error) { usual, err = b.idleTraffic(ctx, "usual"); return err },
		func() (err error) { eager, err = b.idleTraffic(ctx, "eager", "--link-timeout", "5s"); return err },
		func() (err error) { few, err = b.idleFleet(ctx, b.size(idleEdges)); return err },
		func() (err error) { many, err = b.idleFleet(ctx, 10*b.size(idleEdges)); return err },
	); err != nil {
		return err
	}
	const other = "with link_timeout 5s"
	b.compare("an idle edge", trafficFigures(usual), other, trafficFigures(eager))
	b.compare(fmt.Sprint(10*b.size(idleEdges), " idle edges"), fleetFigures(many), fmt.Sprint("with ", b.size(idleEdges)), fleetFigures(few))
	return nil
}

func trafficFigures(t traffic) []sample {
	return []sample{
		{"packets", float64(t.packets) / idleSpan.Seconds(), "a second"},
		{"payload", float64(t.payload) / idleSpan.Seconds(), "B/s"},
		{"with TCP/IP headers", t.bytes() / idleSpan.Seconds(), "B/s"},
		{"the same in 30 days", t.bytes() * float64(month/idleSpan) / 1e6, "MB"},
	}
}

// idleTraffic counts what an attached edge sends and receives during idleSpan.
func (b *bench) idleTraffic(ctx context.Context, name string, flags ...string) (counted traffic, err error) {
	dir := filepath.Join(b.dir, "idle-"+name)
	err = b.withCores(ctx, dir, 1, func(cores []*process) (err error) {
		m, err := newMeter()
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, m.close()) }()
		edge, err := b.edge(ctx, filepath.Join(dir, "edge-1"), m.url(), flags...)
		defer edge.stop()
		if err != nil {
			return err
		}
		if err := m.connect(cores[0].nats); err != nil {
			return err
		}
		return whileIdle(ctx, cores[0], 1, func() error {
			total, err := m.read()
			counted = total.since(counted)
			return err
		})
	})
	return counted, err
}

// whileIdle waits until so many edges are attached and quiet. Then it calls read twice, idleSpan apart.
func whileIdle(ctx context.Context, core *process, edges int, read func() error) error {
	attached := func() (bool, error) {
		st, err := core.status()
		return len(st.Core.Attached) == edges, err
	}
	if err := until(ctx, catchUpLimit, attached); err != nil {
		return fmt.Errorf("%d edges attach: %w", edges, err)
	}
	for _, pause := range []time.Duration{idleSettle, idleSpan} {
		if lifecycle.Sleep(ctx, pause) != nil {
			return context.Cause(ctx)
		}
		if err := read(); err != nil {
			return err
		}
	}
	if all, err := attached(); err != nil || !all {
		return errors.Join(err, fmt.Errorf("not all of %d idle edges stayed attached", edges))
	}
	return nil
}
