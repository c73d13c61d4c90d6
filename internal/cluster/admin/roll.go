package admin

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// rollSubject is where core nodes ask each other who is connected, and what they know.
const rollSubject = "cw.roll"

// rollWait is how long answers are waited for: those of core nodes that are away never come.
const rollWait = time.Second

type rollAsk struct {
	Records []string `json:"records,omitempty"`
}

type rollTold struct {
	Core  string           `json:"core"`
	Nodes map[string]bool  `json:"nodes"`          // see [gate.connected]
	Seen  map[string]int64 `json:"seen,omitempty"` // when others were connected last, see [sightings]
	Has   bool             `json:"has"`            // all records that were asked for
}

func (c *Core) answerRoll(data []byte) (rollTold, error) {
	var ask rollAsk
	if err := json.Unmarshal(data, &ask); err != nil {
		return rollTold{}, err
	}
	told := rollTold{Core: c.cfg.Node, Nodes: c.bus.gate.connected(), Seen: c.ledger.seen.all(), Has: true}
	maps.DeleteFunc(told.Seen, func(name string, _ int64) bool { _, here := told.Nodes[name]; return here })
	c.ledger.Read(func(b *trust.Ledger) {
		for _, name := range ask.Records {
			told.Has = told.Has && b.Has(name)
		}
	})
	return told, nil
}

// roll asks all core nodes, this one too, until enough is known or rollWait is over.
func (c *Core) roll(ctx context.Context, ask rollAsk, enough func([]rollTold) bool) ([]rollTold, error) {
	question, err := json.Marshal(ask)
	if err != nil {
		return nil, err
	}
	inbox := c.bus.nc.NewInbox()
	sub, err := c.bus.nc.SubscribeSync(inbox)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	if err := c.bus.nc.PublishRequest(rollSubject, inbox, question); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, rollWait)
	defer cancel()
	var answers []rollTold
	for !enough(answers) {
		m, err := sub.NextMsgWithContext(ctx)
		if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, nats.ErrNoResponders) {
			break
		}
		if err != nil {
			return answers, err
		}
		var told rollTold
		if err := json.Unmarshal(m.Data, &told); err != nil {
			return answers, err
		}
		c.heard(told)
		answers = append(answers, told)
	}
	return answers, nil
}

// everybody reports whether all core nodes have answered.
func (c *Core) everybody(answers []rollTold) bool { return len(answers) >= c.cfg.Nodes() }

// heard notes whom a core node has seen.
func (c *Core) heard(told rollTold) {
	now := time.Now()
	c.ledger.seen.learn(told.Seen, now)
	c.ledger.seen.note(now, append(slices.Collect(maps.Keys(told.Nodes)), told.Core)...)
}
