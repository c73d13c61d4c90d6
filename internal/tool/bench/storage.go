package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"
)

// measureStorage measures what nodes write and keep, and how fast they forget it.
// Sizes on the disk leave out what an empty node takes.
func measureStorage(ctx context.Context, b *bench) error {
	return errors.Join(b.storedMessages(ctx), b.forgetting(ctx))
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
	return b.tenfold(fmt.Sprintf("messages of %d B", payloadBytes), b.size(40)*each, func(from, to int) (figures []sample, err error) {
		if err := withNodes(func(edge, core *process) error {
			wrote, err := writtenDuring(func() error {
				prefix, sessions := fmt.Sprintf("of%d-", to), (to-from)/each
				if err := errors.Join(open(edge.host(), prefix, sessions), callEach(edge.host(), 0, sessions, func(i int) call {
					return call{"POST", fmt.Sprintf("/%s%d/messages", prefix, i), string(batchBody(each, payloadBytes))}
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
		return figures, nil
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

// bytesBelow is the size of the files below a directory.
func bytesBelow(dir string) (size int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			size += info.Size()
		}
		return err
	})
	return size, err
}

// forgetting has a core node forget sessions that have all ended.
func (b *bench) forgetting(ctx context.Context) error {
	sessions := b.size(5000)
	dir := filepath.Join(b.dir, "forgetting")
	err := b.withCores(ctx, dir, 1, func(cores []*process) error {
		host := cores[0].host()
		return errors.Join(open(host, "s", sessions), callEach(host, 0, sessions, func(i int) call {
			return call{"POST", fmt.Sprintf("/s%d/messages", i), string(batchBody(20, payloadBytes))}
		}), callEach(host, 0, sessions, func(i int) call { return call{"POST", fmt.Sprintf("/s%d/transitions", i), `{"to":"ended"}`} }))
	})
	if err != nil {
		return err
	}
	cores, err := b.cores(ctx, dir, 1, "--retention", "1s")
	if err != nil {
		return err
	}
	defer stopAll(cores)
	began := time.Now()
	err = until(ctx, catchUpLimit, func() (bool, error) {
		var st struct{ Retention struct{ Forgotten int } }
		err := fetch(cores[0].url+"/v1/status", &st)
		return st.Retention.Forgotten >= sessions, err
	})
	if err == nil {
		b.add(row{what: "ended sessions of 20 messages that are expired and forgotten", measured: perSecond(float64(sessions) / time.Since(began).Seconds())})
	}
	return err
}
