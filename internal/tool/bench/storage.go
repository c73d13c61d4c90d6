package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"
)

// storageLine measures what nodes write and keep, and how they start with it. A ratio of 1 is flat, 10 is linear.
// Sizes on the disk leave out what an empty node takes.
func storageLine(ctx context.Context, b *bench) error {
	return errors.Join(b.storedMessages(ctx), b.storedSessions(ctx), b.storedBranches(ctx))
}

// storedMessages has an edge send sessions of 100 messages to a core node, each session in one call.
func (b *bench) storedMessages(ctx context.Context) error {
	const each = 100
	dir := filepath.Join(b.dir, "stored")
	edgeDir, coreDir := filepath.Join(dir, "edge-1"), filepath.Join(dir, "core-1")
	withNodes := func(do func(edge, core *process) error) error {
		return b.withCores(ctx, dir, 1, func(cores []*process) error {
			edge, err := b.edge(ctx, edgeDir, cores[0].nats)
			defer edge.stop()
			if err != nil {
				return err
			}
			return do(edge, cores[0])
		})
	}
	places := []struct {
		what, dir string
		empty     int64 // bytes without any message
	}{{what: "disk of the edge", dir: edgeDir}, {what: "store of the core", dir: filepath.Join(coreDir, "store")},
		{what: "streams of the core", dir: filepath.Join(coreDir, "streams")}}
	err := withNodes(func(_, _ *process) error { return nil })
	for i := 0; i < len(places) && err == nil; i++ {
		places[i].empty, err = bytesBelow(places[i].dir)
	}
	if err != nil {
		return err
	}
	return b.tenfold(fmt.Sprintf("messages of %d B", payloadBytes), 40*each, func(from, to int) (figures []sample, err error) {
		if err := withNodes(func(edge, core *process) error {
			wrote, err := writtenDuring(func() error {
				prefix, sessions := fmt.Sprintf("of%d-", to), (to-from)/each
				if err := errors.Join(open(edge.host(), prefix, sessions), callEach(edge.host(), 0, sessions, func(i int) call {
					return call{"", "POST", fmt.Sprintf("/%s%d/messages", prefix, i), string(batchBody(each, payloadBytes))}
				})); err != nil {
					return err
				}
				return applied(ctx, core, uint64(to+to/each))
			}, edge, core)
			if err == nil {
				figures = []sample{bytesEach("written by the edge", wrote[0], to-from), bytesEach("written by the core", wrote[1], to-from)}
			}
			return err
		}); err != nil {
			return nil, err
		}
		for _, place := range places {
			size, err := bytesBelow(place.dir)
			if err != nil {
				return nil, err
			}
			figures = append(figures, bytesEach(place.what, size-place.empty, to))
		}
		began := time.Now()
		err = b.withCores(ctx, dir, 1, func(cores []*process) error {
			figures = append(figures, duration("start of the core", time.Since(began)))
			began = time.Now()
			edge, err := b.edge(ctx, edgeDir, cores[0].nats)
			defer edge.stop()
			figures = append(figures, duration("start of the edge", time.Since(began)))
			return err
		})
		return figures, err
	})
}

// storedSessions starts an edge again with sessions that nobody uses, and searches them for what none has.
func (b *bench) storedSessions(ctx context.Context) error {
	dir := filepath.Join(b.dir, "resting")
	edge, err := b.edge(ctx, dir, "")
	if edge.stop(); err != nil {
		return err
	}
	empty, err := bytesBelow(dir)
	if err != nil {
		return err
	}
	edge, err = b.edge(ctx, dir, "")
	defer func() { edge.stop() }()
	if err != nil {
		return err
	}
	return b.tenfold("sessions at rest", 2000, func(from, to int) ([]sample, error) {
		if err := open(edge.host(), fmt.Sprintf("of%d-", to), to-from); err != nil {
			return nil, err
		}
		edge.stop()
		size, err := bytesBelow(dir)
		if err != nil {
			return nil, err
		}
		began := time.Now()
		if edge, err = b.edge(ctx, dir, ""); err != nil {
			return nil, err
		}
		start := time.Since(began)
		memory, unknown := edge.anon()
		state, noState := call{"", "GET", "?state=ended", ""}.time(edge.host(), b.rounds)
		word, noWord := call{"", "GET", "?words=absent", ""}.time(edge.host(), b.rounds)
		return []sample{bytesEach("disk", size-empty, to), duration("start", start), megabytes("memory after the start", memory),
			duration("list by a state that none has", state), duration("list by a word that none has", word),
		}, errors.Join(unknown, noState, noWord)
	})
}

// storedBranches counts what an edge writes for short appends, one at a time, to a session with many branches.
func (b *bench) storedBranches(ctx context.Context) error {
	const appends = 100
	edge, err := b.edge(ctx, filepath.Join(b.dir, "branches"), "")
	defer edge.stop()
	if err == nil {
		err = open(edge.host(), "a", 1)
	}
	if err != nil {
		return err
	}
	return b.tenfold("branches", 300, func(from, to int) ([]sample, error) {
		if err := callEach(edge.host(), from, to, newBranch); err != nil {
			return nil, err
		}
		wrote, err := writtenDuring(func() error {
			_, err := call{"", "POST", "/a0/messages", `{"role":"user","content":"hello"}`}.time(edge.host(), appends)
			return err
		}, edge)
		if err != nil {
			return nil, err
		}
		return []sample{bytesEach("written for a lone short append", wrote[0], appends)}, nil
	})
}

// writtenDuring gives the bytes that each node has written to its disk while do ran.
func writtenDuring(do func() error, nodes ...*process) (wrote []int64, err error) {
	wrote = make([]int64, len(nodes))
	for i, p := range nodes {
		if wrote[i], err = p.written(); err != nil {
			return nil, err
		}
	}
	if err := do(); err != nil {
		return nil, err
	}
	for i, p := range nodes {
		total, err := p.written()
		if err != nil {
			return nil, err
		}
		if wrote[i] = total - wrote[i]; wrote[i] == 0 {
			return nil, errors.New("no writes were counted: set TMPDIR to a directory on a disk")
		}
	}
	return wrote, nil
}

func bytesEach(what string, bytes int64, n int) sample {
	return sample{what, float64(bytes) / float64(n), "B each"}
}
