package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const (
	drivers       = 20_000
	lightVans     = 200
	fewShifts     = 5  // of each van; the second measurement is after ten times as many
	shiftMessages = 20 // in a driver's space at the start, and in each of her shifts
	timedShifts   = 5
	vanRoundTrip  = 80 * time.Millisecond
)

func driverSpace(i int) string { return fmt.Sprint("driver-", i) }

// depot is a core node with a space for each driver, simulated vans that change drivers, and one real van.
type depot struct {
	*bench
	node   launch.Node
	core   *process
	link   *way
	van    *client.Client
	unused int // the first driver who has not been in the real van; driver 0 is its regular one
}

// measureShifts compares a change of shift after few past shifts with one after many.
func measureShifts(ctx context.Context, b *bench) error {
	nodes, err := launch.Layout(&b.ports, filepath.Join(b.dir, "shifts"), 1, 0)
	if err != nil {
		return err
	}
	d := &depot{bench: b, node: nodes[0], unused: 1}
	defer func() { d.core.stop() }()
	if err := errors.Join(d.startCore(ctx), d.addDrivers(ctx)); err != nil {
		return err
	}
	if d.link, err = newLink(ctx, d.core.nats); err != nil {
		return err
	}
	defer d.link.stop()
	d.link.proxy.Set(linkproxy.State{Up: true, Latency: vanRoundTrip / 2})
	api, err := b.ports.Address(ports.Loopback)
	if err != nil {
		return err
	}
	van, err := b.startNode(ctx, launch.Node{Role: "edge", Node: "van", Data: filepath.Join(b.dir, "van"), API: api, Core: []string{d.link.url()}, Spaces: []string{"van"}})
	if err != nil {
		return err
	}
	defer van.stop()
	if d.van, err = client.New(van.url); err != nil {
		return err
	}
	return b.tenfold("past shifts of each van", fewShifts, func(from, to int) ([]sample, error) {
		if err := d.driveShifts(ctx, from, to); err != nil {
			return nil, err
		}
		return d.figures(ctx)
	})
}

func (d *depot) startCore(ctx context.Context) (err error) {
	if d.core, err = d.startNode(ctx, d.node); err != nil {
		return err
	}
	return d.core.ready(ctx)
}

func (d *depot) addDrivers(ctx context.Context) error {
	api, err := client.New(d.core.url)
	const writers = 64
	return errors.Join(err, inParallel(writers, func(w int) (err error) {
		for i := w; i < d.size(drivers) && err == nil; i += writers {
			if err = talkOnShift(ctx, api, driverSpace(i), "first"); err == nil {
				err = api.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(driverSpace(i), "first", "/memories"), Body: []byte(`{"words":"link"}`)}, nil)
			}
		}
		return err
	}))
}

func talkOnShift(ctx context.Context, api *client.Client, driver, shift string) error {
	if _, err := api.Session(driver, shift).Open(ctx, client.Opening{Labels: map[string]string{"user": driver}}); err != nil {
		return err
	}
	return api.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(driver, shift, "/messages"), Body: batchBody(shiftMessages, 100)}, nil)
}

// driveShifts has the regular driver work some shifts in the real van, and each simulated van fetch as many drivers.
func (d *depot) driveShifts(ctx context.Context, from, to int) error {
	vans := d.size(lightVans)
	err := connectSharers(ctx, make([]*tls.Config, vans), driverSpace, func(ctx context.Context, _ []*process, all []*sharer) error {
		return eachSharer(all, func(i int, s *sharer) (err error) {
			for shift := from; shift < to && err == nil; shift++ {
				before := s.told.Load()
				s.feed.Space = driverSpace((shift*vans + i) % d.size(drivers))
				if err = s.attach(ctx, nil); err == nil {
					err = until(ctx, sharedLimit, func() (bool, error) { return s.told.Load() > before+shiftMessages, nil })
				}
			}
			return err
		})
	})([]*process{d.core})
	for shift := from; shift < to && err == nil; shift++ {
		_, _, err = d.workShift(ctx, driverSpace(0), fmt.Sprint("shift-", shift))
	}
	return err
}

// workShift returns the time from a login until the driver's memory is there, and the bytes on the link up to the end of the visit.
func (d *depot) workShift(ctx context.Context, driver, shift string) (login time.Duration, bytes uint64, _ error) {
	traffic := func() uint64 {
		return d.link.proxy.Stats(linkproxy.ToTarget).Bytes + d.link.proxy.Stats(linkproxy.FromTarget).Bytes
	}
	before, began := traffic(), time.Now()
	found, err := d.van.Memories(ctx, driver, driver)
	login = time.Since(began)
	if err == nil && len(found) != 1 {
		err = fmt.Errorf("%s has %d memories at her login, want 1", driver, len(found))
	}
	if err := cmp.Or(err, talkOnShift(ctx, d.van, driver, shift)); err != nil {
		return 0, 0, err
	}
	deleted, err := d.van.EndVisit(ctx, driver, sharedLimit)
	if err == nil && !deleted {
		err = fmt.Errorf("the visit of %s did not end", driver)
	}
	return login, traffic() - before, err
}

func (d *depot) figures(ctx context.Context) ([]sample, error) {
	var logins []time.Duration
	var bytes []uint64
	for ; len(logins) < timedShifts; d.unused++ {
		login, sent, err := d.workShift(ctx, driverSpace(d.unused), "timed")
		if err != nil {
			return nil, err
		}
		logins, bytes = append(logins, login), append(bytes, sent)
	}
	regular, regularBytes, err := d.workShift(ctx, driverSpace(0), fmt.Sprint("timed-", d.unused))
	running, memoryErr := d.core.anon()
	if err := errors.Join(err, memoryErr); err != nil {
		return nil, err
	}
	d.core.stop()
	began := time.Now()
	if err := d.startCore(ctx); err != nil {
		return nil, err
	}
	start := time.Since(began)
	started, err := d.core.anon()
	if err == nil {
		err = until(ctx, sharedLimit, func() (bool, error) {
			var status struct{ Link struct{ State string } }
			err := d.van.Do(ctx, client.Call{Method: http.MethodGet, Path: "/v1/status"}, &status)
			return status.Link.State == "attached", err
		})
	}
	return []sample{
		megabytes("memory of the core", running), duration("start of the core", start), megabytes("memory after the start", started),
		duration("login until her memory is there", median(logins)), {"bytes of a shift", float64(median(bytes)) / 1000, "kB"},
		duration("login of the regular driver", regular), {"bytes of her shift", float64(regularBytes) / 1000, "kB"},
	}, err
}
