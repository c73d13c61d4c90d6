package e2etest

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
)

// ServingAgent serves the space default at a node until ctx ends. Its handler returns no answer to the question with
// the id "silent". Otherwise it fails, unless the session has the label "mended"; then it answers "At last".
type ServingAgent func(ctx context.Context, node string, maxAge time.Duration) error

// MarksUnanswered checks that an agent marks and lists what it cannot answer, and tries again when staff ask.
func MarksUnanswered(t *testing.T, agent ServingAgent) {
	cluster, ctx := NewCluster(t, 1), Context(t)
	node := cluster.CoreURL
	stop := agent.start(t, node, time.Hour)
	failed, forgotten, replied := newCustomer(t, node, "failed"), newCustomer(t, node, "forgotten"), newCustomer(t, node, "replied")
	failed.ask("silent")
	failed.ask("q")
	replied.ask("q")

	forgotten.must(forgotten.TakeOver(ctx))
	forgotten.shows("handoff")
	forgotten.askAt("q", time.Now().Add(2*time.Second-time.Hour))
	forgotten.shows("failed handoff q:takeover")
	forgotten.mend()
	forgotten.shows("failed handoff q:takeover retrying")
	forgotten.must(forgotten.HandBack(ctx))
	forgotten.answered()

	failed.shows("failed q:failed")
	failed.must(failed.AskAgain(ctx))
	failed.shows("failed q:failed") // the retry has failed too

	replied.shows("failed q:failed")
	replied.must(replied.TakeOver(ctx))
	replied.must(replied.Append(ctx, client.Draft{Role: "assistant", Text: "Ann here", Metadata: []byte(`{"human":true}`)}))
	replied.shows("")
	replied.ask("more")
	replied.shows("handoff")
	stop()
	replied.must(replied.Reply(ctx, "Ann again"))
	replied.shows("")

	// No agent runs, and for the next one all questions are too old.
	missed := newCustomer(t, node, "missed")
	missed.ask("q")
	failed.mend()
	agent.start(t, node, time.Millisecond)
	failed.answered()
	missed.shows("failed q:expired")
	notes := slices.Repeat([]client.Draft{{Role: "system", Text: "pushes the question out of the window"}}, 120)
	Call(t, "POST", missed.url+"/messages", map[string]any{"messages": notes}, 201, nil)
	missed.mend()
	missed.answered()
	failed.shows("") // the handler has chosen not to answer "silent"

	keepsUnseenQuestions(t, cluster)
}

// keepsUnseenQuestions needs an agent at the core, for which each question is too old. Replies of staff must not close the questions
// that they had not seen, although those are older.
func keepsUnseenQuestions(t *testing.T, cluster *Cluster) {
	ctx, site := Context(t), cluster.Sites[0]
	office := newCustomer(t, cluster.CoreURL, "cut")
	office.must(office.TakeOver(ctx))
	cluster.Converge("default", cluster.URLs()...)
	shop := newCustomer(t, site.URL, "cut")
	site.Cut(false)
	shop.ask("dizzy")
	office.must(office.Reply(ctx, "Hello"))
	office.must(office.Reply(ctx, "Are you there?"))
	office.shows("")
	site.Cut(true)
	office.shows("failed handoff dizzy:takeover")
	office.must(office.Reply(ctx, "Somebody is coming"))
	office.shows("")

	office.ask("seen")
	office.ask("unseen")
	office.shows("failed handoff seen:takeover unseen:takeover")
	office.must(office.Append(ctx, client.Draft{Role: "assistant", Text: "From an old page", Metadata: []byte(`{"human":true,"saw":"seen"}`)}))
	office.shows("failed handoff unseen:takeover")
}

func (agent ServingAgent) start(t *testing.T, node string, maxAge time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(Context(t))
	var running sync.WaitGroup
	running.Go(func() {
		if err := agent(ctx, node, maxAge); ctx.Err() == nil {
			t.Errorf("the agent ended: %v", err)
		}
	})
	t.Cleanup(running.Wait)
	return func() { cancel(); running.Wait() }
}

// servedCustomer is one conversation of [MarksUnanswered].
type servedCustomer struct {
	*client.Session
	t   *testing.T
	url string
}

func newCustomer(t *testing.T, node, id string) servedCustomer {
	api, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	c := servedCustomer{api.Session("default", id), t, node + Sessions + "/" + id}
	c.must(c.Open(Context(t), client.Opening{}))
	return c
}

func (c servedCustomer) must(_ any, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c servedCustomer) ask(id string) {
	c.must(c.Append(Context(c.t), client.Draft{ID: id, Role: "user", Text: "Hello?"}))
}

func (c servedCustomer) askAt(id string, at time.Time) {
	old := map[string]any{"message": client.Draft{ID: id, Role: "user", Text: "Hello?"}, "record": map[string]any{"at": at.UTC()}}
	Call(c.t, "POST", c.url+"/import", map[string]any{"messages": []any{old}}, 200, nil)
}

// mend lets the handler succeed, and asks for a retry.
func (c servedCustomer) mend() {
	c.must(c.Label(Context(c.t), map[string]string{"mended": "yes"}))
	c.must(c.AskAgain(Context(c.t)))
}

func (c servedCustomer) answered() {
	c.t.Helper()
	Await(c.t, "an answer in "+c.ID, func() bool { return strings.Contains(Page(c.t, c.url+"/messages?limit=500"), "At last") })
	c.shows("")
}

// shows waits until the session has exactly these waiting labels and marks.
func (c servedCustomer) shows(want string) {
	c.t.Helper()
	Await(c.t, c.ID+" shows ["+want+"]", func() bool {
		d, err := c.Document(Context(c.t))
		c.must(d, err)
		got := slices.DeleteFunc([]string{"failed", "handoff"}, func(reason string) bool { return d.Labels["waiting."+reason] != "yes" })
		for _, u := range client.Unanswered(d) {
			if got = append(got, u.Question+":"+u.Reason); u.Retrying {
				got = append(got, "retrying")
			}
		}
		return strings.Join(got, " ") == want
	})
}
