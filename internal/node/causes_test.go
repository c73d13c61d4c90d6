package node_test

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// answerWithoutQuestion returns a node that asked, and one that got the answer of a third node but not the question.
func answerWithoutQuestion(t *testing.T) (asker, reader *node.Node) {
	t.Helper()
	asker, agent, reader := open(t, "asker"), open(t, "agent"), open(t, "reader")
	write(t, asker, "s", session.OpenSession{})
	copyTo(t, asker, reader)
	write(t, asker, "s", hello())
	copyTo(t, asker, agent)
	asked, err := agent.Held("default", "")
	if err != nil {
		t.Fatal(err)
	}
	write(t, agent, "s", hello())
	var frames []*protocol.Frame
	err = agent.View(func(r session.Reader) (err error) {
		frames, _, _, err = replica.Missing(r, "default", asked, replica.Budget{Ops: 1, Bytes: 1 << 20})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = reader.Ingest(t.Context(), frames, nil)
	if err != nil {
		t.Fatal(err)
	}
	return asker, reader
}

// subscriber follows the default space as a stream does.
type subscriber struct {
	t     *testing.T
	sub   *push.Sub
	woken chan struct{}
	got   vclock.Vector
	nodes []string // that wrote the changes, in the order in which these came
}

func subscribe(t *testing.T, n *node.Node) *subscriber {
	t.Helper()
	hub := push.NewHub(n, push.Options{})
	ended := make(chan error)
	go func() { ended <- hub.Run(t.Context()) }()
	s := &subscriber{t: t, woken: make(chan struct{}, 1)}
	var err error
	s.sub, err = hub.Subscribe(service.WithClient(t.Context(), nil), "default", "", vclock.Vector{}, false, func() {
		select {
		case s.woken <- struct{}{}:
		default:
		}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.sub.Close(); <-ended })
	return s
}

// take takes all that there is, and waits until it has at least so many changes.
func (s *subscriber) take(least int) {
	s.t.Helper()
	for {
		b, err := s.sub.Next()
		if err != nil {
			s.t.Fatal(err)
		}
		for _, c := range b.Changes {
			for origin := range c.Version.Beyond(s.got).All() {
				s.nodes = append(s.nodes, origin.Node())
			}
			s.got = c.Version
		}
		if b.Empty() && len(s.nodes) >= least {
			return
		}
		if b.Empty() {
			select {
			case <-s.woken:
			case <-time.After(sweep.CauseWait / 2):
				s.t.Fatalf("not woken with changes of %v, want %d", s.nodes, least)
			}
		}
	}
}

func TestStreamOfASpaceWaitsForTheQuestion(t *testing.T) {
	t.Parallel()
	asker, reader := answerWithoutQuestion(t)
	s := subscribe(t, reader)
	if s.take(1); len(s.nodes) != 1 {
		t.Fatalf("without the question the changes are those of %v", s.nodes)
	}
	copyTo(t, asker, reader)
	if s.take(3); len(s.nodes) != 3 || s.nodes[1] != "asker" || s.nodes[2] != "agent" {
		t.Errorf("the changes are those of %v", s.nodes)
	}
}

// No new op tells the followers that the time for a cause is over.
func TestFollowersAreWokenWhenACauseIsOverdue(t *testing.T) {
	t.Parallel()
	_, reader := answerWithoutQuestion(t)
	s := subscribe(t, reader)
	s.take(1)
	reader.SweepAt(t.Context(), 0, sweep.CauseWait)
	s.take(2)
	changes, _, err := reader.Changes(t.Context(), "default", "", vclock.Vector{}, 10, 0)
	if err != nil || len(changes) != 2 || changes[0].Early || !changes[1].Early {
		t.Errorf("Changes = %+v, %v; want the opening and an early answer", changes, err)
	}
}
