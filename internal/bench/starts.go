package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// startLine measures the start of a node against the bytes of its store. A ratio of 1 is flat, 10 is linear. Small
// messages lie in Badger's tables, large ones in its value log.
func startLine(ctx context.Context, b *bench) error {
	coreDir, edgeDir := filepath.Join(b.dir, "start-core"), filepath.Join(b.dir, "start-edge")
	core := func() (*process, error) {
		cores, err := b.cores(ctx, coreDir, 1)
		if err != nil {
			return nil, err
		}
		return cores[0], nil
	}
	edge := func() (*process, error) { return b.edge(ctx, edgeDir, "") }
	return errors.Join(b.starts("a core node", filepath.Join(coreDir, "core-1"), 700, 20, core),
		b.starts("an edge", edgeDir, 20_000, 50, edge))
}

// starts gives a node so many MB of messages, then ten times as many, and starts it again each time.
func (b *bench) starts(node, dir string, messageBytes, mb int, start func() (*process, error)) error {
	const callBytes = 100_000
	body := string(batchBody(callBytes/messageBytes, messageBytes))
	of := fmt.Sprintf("MB of messages of %d B at %s", messageBytes, node)
	return b.tenfold(of, mb, func(from, to int) ([]sample, error) {
		p, err := start()
		if err == nil {
			prefix, sessions := fmt.Sprintf("of%d-", to), (to-from)*1e6/callBytes
			err = errors.Join(open(p.host(), prefix, sessions), callEach(p.host(), 0, sessions, func(i int) call {
				return call{"", "POST", fmt.Sprintf("/%s%d/messages", prefix, i), body}
			}))
		}
		if p.stop(); err != nil {
			return nil, err
		}
		var warm []time.Duration
		for range b.rounds {
			took, _, err := timeStart(start)
			if err != nil {
				return nil, err
			}
			warm = append(warm, took)
		}
		size, err := bytesBelow(dir)
		if err = errors.Join(err, uncache(dir)); err != nil {
			return nil, err
		}
		cold, read, err := timeStart(start)
		return []sample{megabytes("disk", size), duration("start", median(warm)),
			duration("start with its files not in memory", cold), megabytes("read from the disk for that", read)}, err
	})
}

// timeStart gives the time until a node is ready, and the bytes that it has read from disks by then.
func timeStart(start func() (*process, error)) (took time.Duration, read int64, err error) {
	began := time.Now()
	p, err := start()
	defer p.stop()
	if err != nil {
		return 0, 0, err
	}
	took = time.Since(began)
	read, err = p.counter("io", "read_bytes")
	return took, read, err
}

// uncache drops the files below a directory from the page cache.
func uncache(dir string) error {
	return filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED), file.Close())
	})
}
