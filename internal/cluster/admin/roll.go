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
	Core    string           `json:"core"`
	Nodes   map[string]bool  `json:"nodes"`          // see [gate.Gate.Connected]
	Seen    map[string]int64 `json:"seen,omitempty"` // when others were connected last, see [gate.Sightings]
	Has     bool             `json:"has"`            // all records that were asked for
	Regions bool             `json:"regions"`        // the node is of a version that has regions
}

func (s *Service) answerRoll(data []byte) (rollTold, error) {
	var ask rollAsk
	if err := json.Unmarshal(data, &ask); err != nil {
		return rollTold{}, err
	}
	told := rollTold{Core: s.name, Nodes: s.cfg.Connected(), Seen: s.cfg.Seen.All(), Has: true, Regions: true}
	maps.DeleteFunc(told.Seen, func(name string, _ int64) bool { _, here := told.Nodes[name]; return here })
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		for _, name := range ask.Records {
			told.Has = told.Has && b.Has(name)
		}
	})
	return told, nil
}

// roll asks all core nodes, this one too, until enough is known or rollWait is over.
func (s *Service) roll(ctx context.Context, ask rollAsk, enough func([]rollTold) bool) ([]rollTold, error) {
	question, err := json.Marshal(ask)
	if err != nil {
		return nil, err
	}
	inbox := s.cfg.Bus.Conn().NewInbox()
	sub, err := s.cfg.Bus.Conn().SubscribeSync(inbox)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, sub.Unsubscribe()) }()
	if err := s.cfg.Bus.Conn().PublishRequest(rollSubject, inbox, question); err != nil {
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
		s.heard(told)
		answers = append(answers, told)
	}
	return answers, nil
}

// everybody reports whether all core nodes have answered.
func (s *Service) everybody(answers []rollTold) bool { return len(answers) >= s.cfg.Cores }

// heard notes whom a core node has seen.
func (s *Service) heard(told rollTold) {
	now := time.Now()
	s.cfg.Seen.Learn(told.Seen, now)
	s.cfg.Seen.Note(now, append(slices.Collect(maps.Keys(told.Nodes)), told.Core)...)
}
