package regions

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

const patience = time.Minute

// askedBy gives a service a bus, and returns the connection to it of a core node of region "us".
func askedBy(t *testing.T, s *Service) *peer {
	t.Helper()
	cfg := bus.DefaultConfig()
	cfg.Name, cfg.Cluster, cfg.Dir, cfg.Listen = "eu-1", "test", t.TempDir(), "127.0.0.1:0"
	b, err := bus.New(cfg)
	must(t, err)
	must(t, b.Start(t.Context(), nil))
	t.Cleanup(func() { must(t, b.Close()) })
	s.cfg.Bus = b
	_, err = b.Subscribe("cw.region.*", func(subject, reply string, data []byte) {
		err := s.Hear(trust.Identity{Name: "us-1", Region: "us"}, trust.Message{Subject: subject, Reply: reply, Data: data})
		if err != nil && !errors.Is(err, errBusy) {
			t.Error(err)
		}
	})
	must(t, errors.Join(err, b.Conn().FlushTimeout(patience)))

	up := lifecycle.NewBell()
	lc := link.DefaultConfig()
	lc.Node, lc.InProcess, lc.OnUp = "us-1", b, func(string) { up.Ring() }
	l, err := link.New(lc)
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- l.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-ended) })
	select {
	case <-up:
	case <-time.After(patience):
		t.Fatal("the link does not come up")
	}
	return &peer{link: l}
}

func TestTallyLargerThanAMessage(t *testing.T) {
	t.Parallel()
	var want service.LabelReport
	for i := range 10000 {
		want.Nodes = append(want.Nodes, service.ErasureNode{Node: fmt.Sprintf("till-%059d", i), Role: "edge", State: "finished"})
	}
	s := newService(t)
	s.cfg.Tally = func(context.Context, string, service.TallyAsk) (service.LabelReport, error) { return want, nil }
	p := askedBy(t, s)
	got, err := requestWithin[service.LabelReport](t.Context(), p, patience, tallySubject, service.TallyAsk{})
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("a tally with %d nodes, %v; want all %d", len(got.Nodes), err, len(want.Nodes))
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := p.link.Request(ctx, tallySubject, []byte("{}")); !errors.Is(err, replies.ErrFailed) {
		t.Errorf("an asker that takes no parts gets %v, want ErrFailed", err)
	}
}

func TestUnansweredQuestionIsAnErrorAtOnce(t *testing.T) {
	t.Parallel()
	s := newService(t)
	s.cfg.Tally = func(context.Context, string, service.TallyAsk) (service.LabelReport, error) {
		return service.LabelReport{}, errors.New("space patients is damaged")
	}
	p := askedBy(t, s)
	_, err := requestWithin[service.LabelReport](t.Context(), p, patience, tallySubject, service.TallyAsk{})
	if !errors.Is(err, replies.ErrFailed) || strings.Contains(err.Error(), "patients") {
		t.Errorf("a tally that fails: %v, want ErrFailed without the name of the space", err)
	}
	s.stopAnswering()
	_, err = requestWithin[service.LabelReport](t.Context(), p, patience, tallySubject, service.TallyAsk{})
	if !errors.Is(err, replies.ErrFailed) || !strings.Contains(err.Error(), errBusy.Error()) {
		t.Errorf("a question without room: %v, want ErrFailed that says so", err)
	}
}
