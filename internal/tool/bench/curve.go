package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// curve is the latency of a system's turn at several loads. The rate of a point is the one that was offered.
type curve struct {
	name   string
	points []writes
}

// curvePart offers each system shares of the rate that it reaches in a closed loop.
func curvePart(ctx context.Context, s *stage) error {
	shares := [...]float64{0.1, 0.3, 0.6, 0.85, 1.15}
	trials, err := s.turnTrials(ctx, plainEdge, productionEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	for _, t := range trials {
		if err := t.seed(ctx); err != nil {
			return err
		}
		if err := t.round(ctx); err != nil {
			return err
		}
	}
	points := make([][len(shares)]series, len(trials))
	for range s.rounds {
		for i, t := range trials {
			if err := t.connected(ctx, func(conns []talker) error {
				_, err := t.warm(ctx, conns)
				for j := 0; j < len(shares) && err == nil; j++ {
					err = points[i][j].take(t.offer(conns, shares[j]*t.rounds[0].rate, s.span/2))
				}
				if err == nil {
					_, err = t.rest(ctx)
				}
				return err
			}); err != nil {
				return err
			}
		}
	}
	var curves []curve
	for i, t := range trials {
		c := curve{name: t.name}
		for _, rounds := range points[i] {
			w := rounds.median()
			c.points = append(c.points, w)
			fmt.Printf("%s, %s offered: p50 %s, p99 %s\n", c.name, perSecond(w.rate), millis(w.p50), millis(w.p99))
		}
		curves = append(curves, c)
	}
	svg, err := chart(curves)
	if err != nil || !s.write {
		return err
	}
	return os.WriteFile(chartFile, svg, 0o644)
}

// offer is an open loop: steps become due at a fixed rate, whether the system keeps up or not, and wait for a free
// connection. All of them are carried out.
func (t *trial) offer(conns []talker, rate float64, span time.Duration) (writes, error) {
	due := make(chan time.Time, max(1, int(rate*span.Seconds())))
	scheduled := make(chan error, 1)
	go func() { scheduled <- schedule(due, time.Duration(float64(time.Second)/rate)) }()
	w, err := t.drive(conns, func(int) (time.Time, bool) {
		at, ok := <-due
		return at, ok
	})
	w.rate = rate
	return w, errors.Join(err, <-scheduled)
}

// schedule sends as many evenly spaced times as due has room for, each when it has come, and closes due. It uses a
// timer of the kernel, because those of an idle Go program are up to a millisecond late, which would count as latency.
func schedule(due chan<- time.Time, every time.Duration) error {
	defer close(due)
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return err
	}
	timer := os.NewFile(uintptr(fd), "timer")
	defer timer.Close()
	at, period := time.Now(), unix.NsecToTimespec(every.Nanoseconds())
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Value: period, Interval: period}, nil); err != nil {
		return err
	}
	var expirations [8]byte
	for range cap(due) {
		for at = at.Add(every); time.Now().Before(at); {
			if _, err := timer.Read(expirations[:]); err != nil {
				return err
			}
		}
		due <- at
	}
	return nil
}
