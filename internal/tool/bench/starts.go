package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// startLine measures the start of a node against the bytes of its store, at about 60 and 600 MB. A ratio of 1 is flat,
// 10 is linear. Small messages fill Badger's tables, large ones its value log.
func startLine(ctx context.Context, b *bench) (err error) {
	for _, messageBytes := range []int{20_000, 700} {
		dir := filepath.Join(b.dir, fmt.Sprintf("start-%d", messageBytes))
		edgeDir := filepath.Join(dir, "edge-1")
		core := func() (*process, error) {
			cores, err := b.cores(ctx, dir, 1)
			if err != nil {
				return nil, err
			}
			return cores[0], nil
		}
		edge := func() (*process, error) { return b.edge(ctx, edgeDir, "") }
		err = errors.Join(err, b.starts("an edge", edgeDir, messageBytes, 50, 0, edge),
			b.starts("a core node", filepath.Join(dir, "core-1"), messageBytes, 25, dedupWindow, core), os.RemoveAll(dir))
	}
	return err
}

// dedupWindow is that of the core's streams. A start reads the messages that are younger, which here would be all.
const dedupWindow = 2 * time.Minute

// starts gives a node so many MB of messages, then ten times as many. Each time the node is killed after nine tenths
// of the messages, and stopped after the rest. After the stop it stays down for a time.
func (b *bench) starts(node, dir string, messageBytes, mb int, down time.Duration, start func() (*process, error)) error {
	const callBytes = 100_000
	body := string(batchBody(callBytes/messageBytes, messageBytes))
	fill := func(prefix string, sessions int, end func(*process)) error {
		p, err := start()
		if err != nil {
			p.stop()
			return err
		}
		defer end(p)
		return errors.Join(open(p.host(), prefix, sessions), callEach(p.host(), 0, sessions, func(i int) call {
			return call{"", "POST", fmt.Sprintf("/%s%d/messages", prefix, i), body}
		}))
	}
	of := fmt.Sprintf("MB of messages of %d B at %s", messageBytes, node)
	return b.tenfold(of, mb, func(from, to int) ([]sample, error) {
		sessions := (to - from) * 1e6 / callBytes
		if err := fill(fmt.Sprintf("killed%d-", to), sessions-sessions/10, kill); err != nil {
			return nil, err
		}
		killed, err := coldStart(dir, "kill -9", start)
		if err != nil {
			return nil, err
		}
		if err := fill(fmt.Sprintf("stopped%d-", to), sessions/10, (*process).stop); err != nil {
			return nil, err
		}
		size, err := bytesBelow(dir)
		if err != nil {
			return nil, err
		}
		<-time.After(down)
		stopped, err := coldStart(dir, "a stop", start)
		return slices.Concat([]sample{megabytes("disk", size)}, stopped, killed), err
	})
}

func kill(p *process) {
	_ = p.cmd.Process.Kill() // it may have ended already
	_ = p.cmd.Wait()         // says that it was killed
}

// afterStart is for how long the reads of a node's background work are counted.
const afterStart = 5 * time.Second

// coldStart starts a node whose files are not in the page cache. It measures the time until the node is ready, what
// the node has read from disks by then, and what it reads just afterwards.
func coldStart(dir, after string, start func() (*process, error)) ([]sample, error) {
	if err := uncache(dir); err != nil {
		return nil, err
	}
	began := time.Now()
	p, err := start()
	defer p.stop()
	if err != nil {
		return nil, err
	}
	took := time.Since(began)
	read, err := p.counter("io", "read_bytes")
	if err != nil {
		return nil, err
	}
	<-time.After(afterStart)
	later, err := p.counter("io", "read_bytes")
	return []sample{duration("start after "+after, took), megabytes("read for the start after "+after, read),
		megabytes(fmt.Sprintf("read in the next %v after %s", afterStart, after), later-read)}, err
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
