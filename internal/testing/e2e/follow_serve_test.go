package e2e

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// desk is one conversation as a site has it.
type desk struct {
	*client.Session
	t      *testing.T
	client *client.Client
}

func newDesk(t *testing.T, node string) desk {
	c, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	d := desk{c.Session("default", "chat"), t, c}
	d.must(d.Open(e2etest.Context(t), client.Opening{}))
	return d
}

func (d desk) must(doc session.Document, err error) session.Document {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
	return doc
}

func (d desk) serve(o client.ServeOptions, handle func(context.Context, *client.Turn) error) (end func()) {
	ctx, cancel := context.WithCancel(e2etest.Context(d.t))
	var serving sync.WaitGroup
	serving.Go(func() {
		if err := d.client.Serve(ctx, d.Space, o, handle); !errors.Is(err, context.Canceled) {
			d.t.Errorf("Serve: %v", err)
		}
	})
	d.t.Cleanup(serving.Wait)
	return func() { cancel(); serving.Wait() }
}

func (d desk) ask(id string) {
	d.t.Helper()
	if _, err := d.Append(e2etest.Context(d.t), client.Draft{ID: id, Role: "user", Text: id}); err != nil {
		d.t.Fatal(err)
	}
}

func (d desk) await(fits func(session.Change) bool) (change session.Change) {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(e2etest.Context(d.t), time.Minute)
	defer cancel()
	var err error
	for change, err = range d.Follow(ctx, "") {
		if err != nil || fits(change) {
			break
		}
	}
	if err != nil {
		d.t.Fatal(err)
	}
	return change
}

func (d desk) answered(question, want string) session.Message {
	d.t.Helper()
	m := d.await(func(c session.Change) bool { return c.Message != nil && c.Message.ID == "answer-to-"+question }).Message
	if got := client.TextOf(m.Content); got != want {
		d.t.Errorf("the answer to %s is %q, want %q", question, got, want)
	}
	return *m
}

func signAnswer(_ context.Context, turn *client.Turn) error {
	_, err := fmt.Fprint(turn, turn.Session.Actor, " ", turn.Attempt)
	if turn.Question.ID == "flaky" && turn.Attempt == 1 {
		return errors.New("the model is away")
	}
	return err
}

// TestServe: the asking site answers, also during a cut; a takeover stops or marks an answer; another agent continues.
func TestServe(t *testing.T) { e2etest.Virtual(t, testServe) }

func testServe(t *testing.T) {
	c, ctx := e2etest.NewCluster(t, 2), e2etest.Context(t)
	here, there := newDesk(t, c.Sites[0].URL), newDesk(t, c.Sites[1].URL)
	here.ask("early")
	endHere := here.serve(client.ServeOptions{Name: "here", Grace: time.Hour}, signAnswer)
	endThere := there.serve(client.ServeOptions{Name: "there", Grace: time.Hour}, signAnswer)
	early := there.answered("early", "here 1")
	there.ask("flaky")
	here.answered("flaky", "there 2")
	endThere()

	c.Sites[0].Cut(false)
	taken := there.must(there.TakeOver(ctx))
	e2etest.Await(t, "a later millisecond", func() bool { return time.Since(taken.UpdatedAt) > time.Millisecond })
	here.ask("cut")
	here.answered("cut", "here 1")
	endHere()
	c.Sites[0].Cut(true)
	late := there.answered("cut", "here 1")
	if d := there.must(there.HandBack(ctx)); client.MissedTakeover(early, d) || !client.MissedTakeover(late, d) {
		t.Errorf("want a mark at %v and none at %v: %s", late.At, early.At, d.Context)
	}
	c.Converge("default", c.URLs()...)

	stopped, stop := context.WithCancel(ctx)
	defer stop()
	quick := client.ServeOptions{Name: "dies", Grace: time.Millisecond, Patience: 150 * time.Millisecond}
	endHere = here.serve(quick, func(ctx context.Context, turn *client.Turn) error {
		defer stop()
		if turn.Question.ID != "slow" {
			t.Errorf("%s is answered again", turn.Question.ID)
		}
		err := signAnswer(ctx, turn)
		<-ctx.Done()
		return err
	})
	here.ask("slow")
	there.await(func(c session.Change) bool { return c.Tool != nil && c.Tool.By == "dies" && c.Tool.Over != "" })
	there.must(there.TakeOver(ctx))
	e2etest.Await(t, "the handler is stopped", func() bool { return stopped.Err() != nil })
	endHere()
	quick.Name = "continues"
	there.serve(quick, signAnswer)
	there.must(there.HandBack(ctx))
	here.answered("slow", "continues 1")
}

// TestServeHandsOver: a handler that takes over keeps its answer, and does not get the question again.
func TestServeHandsOver(t *testing.T) { e2etest.Virtual(t, testServeHandsOver) }

func testServeHandsOver(t *testing.T) {
	here, ctx := newDesk(t, e2etest.NewCluster(t, 1).Sites[0].URL), e2etest.Context(t)
	here.serve(client.ServeOptions{Name: "here"}, func(ctx context.Context, turn *client.Turn) error {
		if turn.Question.ID == "help" {
			if _, err := turn.Session.TakeOver(ctx); err != nil {
				return err
			}
		}
		return signAnswer(ctx, turn)
	})
	here.ask("help")
	answer := here.answered("help", "here 1")
	if by, _ := client.TakenOver(here.must(here.Document(ctx))); by.By != "here" {
		t.Errorf("taken over by %q, want here", by.By)
	}
	if d := here.must(here.HandBack(ctx)); client.MissedTakeover(answer, d) {
		t.Errorf("the answer is marked: %s", d.Context)
	}
	here.ask("next")
	here.answered("next", "here 1")
}
