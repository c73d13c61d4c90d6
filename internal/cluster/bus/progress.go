package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

// progressSubject is where core nodes ask each other for the [Progress] in a partition. Edges have no right to it.
const progressSubject = "cw.cores.progress"

// How long a compaction waits for the stores beyond a majority. A store that is left behind has to be refilled.
const (
	silentPatience = 2 * time.Second
	slowPatience   = 15 * time.Second
)

// Progress is how far the store of a core node has come in an op stream.
type Progress struct {
	Node     string   `json:"node"`
	Position Position `json:"position"`
	// Complete is false while the store may lack ops from before Position: it has missed messages, and is not refilled yet.
	Complete bool `json:"complete"`
}

// AnswerProgress tells each core node that asks, this one included, how far this node's store is, until the bus closes.
func (b *Bus) AnswerProgress(progress func(partition int) (at Position, complete bool)) error {
	_, err := b.Subscribe(progressSubject, func(_, reply string, question []byte) {
		partition, err := strconv.Atoi(string(question))
		if err != nil || partition < 0 || partition >= b.cfg.Partitions {
			b.log.Debug("question for the progress in an unknown partition dropped")
			return
		}
		answer := Progress{Node: b.cfg.Name}
		answer.Position, answer.Complete = progress(partition)
		data, err := json.Marshal(answer)
		if err == nil {
			err = b.Publish(reply, data)
		}
		if err != nil {
			b.log.Debug("progress not told", slog.Any("error", err))
		}
	})
	return err
}

// awaitStores waits until the stream of a partition may drop its messages up to a number.
func (b *Bus) awaitStores(ctx context.Context, partition int, through uint64) (err error) {
	answers := make(chan *nats.Msg, 64*b.cfg.Replicas) // closed by nobody
	sub, err := b.nc.ChanSubscribe(b.nc.NewInbox(), answers)
	if err != nil {
		return fmt.Errorf("ask the core nodes: %w", err)
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	stores, began := map[string]Progress{}, time.Now()
	return insist(ctx, func() error {
		for range len(answers) {
			var p Progress
			m := <-answers
			if len(m.Data) == 0 { // the server says that nobody listens
				continue
			}
			if err := json.Unmarshal(m.Data, &p); err != nil {
				return fmt.Errorf("answer of a core node: %w", err)
			}
			stores[p.Node] = p
		}
		if err := b.nc.PublishRequest(progressSubject, sub.Subject, []byte(strconv.Itoa(partition))); err != nil {
			return fmt.Errorf("ask the core nodes: %w", err)
		}
		if err := mayDrop(stores, b.cfg.Replicas, through, time.Since(began)); err != nil {
			return err
		}
		for _, p := range stores { // a number means nothing if the stream was made again, or lost its end
			if p.Position.Seq < through {
				continue
			}
			if _, err := b.newReader(ctx, partition, p.Position).loop.Check(); err != nil {
				return fmt.Errorf("position of %s: %w", p.Node, err)
			}
		}
		return nil
	})
}

// mayDrop returns nil if a stream may drop its messages up to a number: a majority of the stores has them, and
// the others have read them or have had their time.
func mayDrop(stores map[string]Progress, nodes int, through uint64, waited time.Duration) error {
	read, have, patience := 0, 0, silentPatience
	for _, p := range stores {
		if p.Position.Seq < through {
			patience = slowPatience
		} else if read++; p.Complete {
			have++
		}
	}
	if have > nodes/2 && (read >= nodes || waited >= patience) {
		return nil
	}
	return fmt.Errorf("%d of %d core stores are known to have the messages up to %d; a majority must run, be upgraded and have caught up",
		have, nodes, through)
}
