package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	partitions   = 4 // the core's default
	catchUpOps   = 100_000
	catchUpLimit = 60 * time.Second
)

// makeOps makes the ops of a conversation: it is opened, then come messages.
func makeOps(f protocol.Feed, count int) ([][]byte, error) {
	content := []byte(strconv.Quote(words(300)))
	ops := make([][]byte, count)
	var last vclock.Dot
	for i := range ops {
		op := session.Op{
			Dot: vclock.Dot{Origin: f.Origin, Seq: last.Seq + 1}, Space: f.Space, Session: "talk-" + f.Origin.Node(),
			Stamp: clocksync.Stamp{Wall: uint64(time.Now().UnixMilli()), Logical: uint16(last.Seq)},
			Body:  session.Open{},
		}
		if last.Seq > 0 {
			op.Deps = vclock.Of(last)
			put := session.Put{Role: "user", Content: content}
			if last.Seq > 1 {
				put.Parent = last.String()
			}
			op.Body = put
		}
		var err error
		if ops[i], err = op.Append(nil); err != nil {
			return nil, err
		}
		last = op.Dot
	}
	return ops, nil
}

// nodeStatus is what this program reads of a node's status.
type nodeStatus struct {
	Link *struct {
		State string `json:"state"`
	} `json:"link"`
	Core struct {
		Ready    bool     `json:"ready"`
		Attached []string `json:"attached"`
	} `json:"core"`
	Spaces []struct {
		Ops     uint64 `json:"ops"`
		Backlog uint64 `json:"backlog"`
	} `json:"spaces"`
	Crossed struct {
		Ops uint64 `json:"ops"`
	} `json:"crossed"`
}

func (p *process) status() (nodeStatus, error) {
	var st nodeStatus
	err := fetch(p.url+"/v1/status", &st)
	return st, err
}

// attached reports whether an edge has its link to the core.
func (p *process) attached() (bool, error) {
	st, err := p.status()
	return err == nil && st.Link != nil && st.Link.State == "attached", err
}

func (st nodeStatus) ops() (n uint64) {
	for _, s := range st.Spaces {
		n += s.Ops
	}
	return n
}

func (st nodeStatus) backlog() (n uint64) {
	for _, s := range st.Spaces {
		n += s.Backlog
	}
	return n
}

// measureCatchUp measures edges that return after a cut: one with a long outbox, and many at once.
func measureCatchUp(ctx context.Context, b *bench) error {
	return errors.Join(b.catchUp(ctx, filepath.Join(b.dir, "catch-1"), 1), b.catchUp(ctx, filepath.Join(b.dir, "catch-3"), 3), measureReturn(ctx, b))
}

func (b *bench) withCores(ctx context.Context, dir string, n int, do func([]*process) error) error {
	cores, err := b.cores(ctx, dir, n)
	if err != nil {
		return err
	}
	defer stopAll(cores)
	return do(cores)
}

func (b *bench) catchUp(ctx context.Context, dir string, n int) error {
	return b.withCores(ctx, dir, n, func(cores []*process) error { return b.catchUpOn(ctx, dir, cores) })
}

// catchUpOn cuts an edge off, fills its outbox, heals the link and measures
// until the core has released all of it.
func (b *bench) catchUpOn(ctx context.Context, dir string, cores []*process) error {
	link, err := newLink(ctx, cores[0].nats)
	if err != nil {
		return err
	}
	defer link.stop()
	edge, err := b.edge(ctx, filepath.Join(dir, "edge-1"), link.url())
	if err != nil {
		return err
	}
	defer edge.stop()
	if err := open(edge.host(), "a", clients); err != nil {
		return err
	}
	link.set(false)
	if err := fill(edge.host(), b.size(catchUpOps)); err != nil {
		return err
	}
	link.set(true)
	if err := until(ctx, catchUpLimit, edge.attached); err != nil {
		return fmt.Errorf("link does not come back: %w", err)
	}
	began := time.Now()
	if err := until(ctx, catchUpLimit, func() (bool, error) {
		st, err := edge.status()
		return err == nil && st.backlog() == 0, err
	}); err != nil {
		return fmt.Errorf("outbox does not empty: %w", err)
	}
	rate := float64(b.size(catchUpOps)) / time.Since(began).Seconds()
	b.add(row{what: fmt.Sprintf("catch-up of %d ops, %d core", b.size(catchUpOps), len(cores)), measured: "ops " + perSecond(rate)})
	return nil
}

// fill appends n messages in big calls.
func fill(host string, n int) error {
	const each, workers = 125, 8
	return callOver(workers, host, 0, n/each/workers*workers, func(i int) call {
		return call{"POST", fmt.Sprintf("/a%d/messages", i%clients), string(batchBody(each, payloadBytes))}
	})
}
