package core

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// packing runs a [streams.Packer] for each stream; it implements [streams.PackHost].
type packing struct {
	core  *Core
	ctx   context.Context
	tasks sync.WaitGroup

	mu      sync.Mutex // guards what follows; held by callers of the packers
	packers []streams.Packer
	ended   bool
}

// packFrames packs the frames that edges send here, until ctx ends.
func (c *Core) packFrames(ctx context.Context) error {
	p := &packing{core: c, ctx: ctx}
	for partition := range c.cfg.Partitions {
		p.packers = append(p.packers, streams.Packer{Host: p, Partition: partition})
	}
	cancel, err := c.bus.Subscribe(protocol.PackSubject(c.cfg.Node), p.take)
	if err != nil {
		return fmt.Errorf("listen for frames: %w", err)
	}
	<-ctx.Done()
	cancel()
	p.call(func() { p.ended = true })
	p.tasks.Wait()
	return ctx.Err()
}

func (p *packing) call(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ended {
		do()
	}
}

func (p *packing) take(_, reply string, data []byte) {
	frame, err := protocol.DecodeUpload(data)
	if err != nil {
		p.core.node.MessageDropped()
		p.core.log.Warn("frame to be packed dropped", slog.Any("error", err))
		p.answer(reply, 0, 0, err)
		return
	}
	partition := protocol.Partition(frame.Space, len(p.packers))
	p.call(func() {
		p.packers[partition].Add(*frame, func(seq uint64, err error) { p.answer(reply, partition, seq, err) })
	})
}

// answer tells an edge what became of its frame, in the form of JetStream's answers.
func (p *packing) answer(reply string, partition int, seq uint64, failed error) {
	var told trust.StreamAnswer
	if failed == nil {
		told.Stream, told.Seq = bus.StreamName(partition), seq
	} else {
		told.Error = &trust.Refusal{Code: http.StatusServiceUnavailable, ErrCode: bus.ErrorCode(failed), Description: failed.Error()}
	}
	data, err := json.Marshal(told)
	if err == nil {
		err = p.core.bus.Publish(reply, data)
	}
	if err != nil {
		p.core.log.Debug("frame not answered", slog.Any("error", err)) // the edge sends it again
	}
}

func (p *packing) Store(subject string, data []byte, then func(seq uint64, err error)) {
	p.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(p.ctx, uplink.SendTimeout)
		defer cancel()
		seq, err := p.core.bus.Store(ctx, subject, data)
		p.call(func() { then(seq, err) })
	})
}

func (p *packing) After(d time.Duration, then func()) { time.AfterFunc(d, func() { p.call(then) }) }
