package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// historyLength is more than one transaction of Badger holds at an edge.
const historyLength = 3000

// replacing is the batch that puts a history in place whose messages all begin with word. The last one is large.
func replacing(word string) object {
	messages := make([]object, historyLength)
	for i := range messages {
		messages[i] = object{"role": "user", "content": fmt.Sprint(word, " ", i)}
	}
	messages[historyLength-1]["content"] = long(word)
	return object{"writes": []object{
		{"session": "s", "type": "clear"},
		{"session": "s", "type": "append", "body": object{"messages": messages}},
	}}
}

// historyAt returns the word of the history that a node shows, which must be whole.
func historyAt(t *testing.T, node string) string {
	t.Helper()
	texts := e2etest.Texts(e2etest.Messages(t, node, "default", "s"))
	if len(texts) != historyLength {
		t.Fatalf("the history has %d messages, want %d", len(texts), historyLength)
	}
	word, _, _ := strings.Cut(texts[0][1:], " ")
	for i, text := range texts {
		if text != fmt.Sprintf(`"%s %d"`, word, i) && (i < historyLength-1 || text != `"`+long(word)+`"`) {
			t.Fatalf("message %d of the history %s is %.100s", i, word, text)
		}
	}
	return word
}

//test:norace moves many megabytes
//test:system runs nodes as processes
func TestAKillLeavesTheOldHistoryOrTheNew(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 1, 1)
	edge := f.Edges[0]
	batch := edge.URL() + "/v1/spaces/default/batch"
	open(t, edge.URL(), "s")
	begun := time.Now()
	e2etest.Call(t, "POST", batch, replacing("h0"), 200, nil)
	takes, before := time.Since(begun), "h0"
	// The kills fall before, into and behind the commit, and at last right behind the answer. Each must be harmless.
	for i, patience := range []time.Duration{takes / 2, takes, 2 * takes, 4 * takes, e2etest.Timeout} {
		word, status, answered := fmt.Sprint("h", i+1), 0, make(chan struct{})
		body := replacing(word)
		go func() {
			defer close(answered)
			status, _ = e2etest.Try(t, batch, body, nil, "Idempotency-Key", word)
		}()
		select {
		case <-answered:
		case <-time.After(patience):
		}
		edge.Kill()
		<-answered
		edge.Start()
		found := historyAt(t, edge.URL())
		if found != word && (found != before || status == 200) {
			t.Fatalf("history %s after status %d, want %s, or %s without an answer", found, status, word, before)
		}
		t.Logf("%s: status %d, history %s", word, status, found)
		before = found
	}
	for range 2 {
		e2etest.Call(t, "POST", batch, replacing("h5"), 200, nil, "Idempotency-Key", "h5")
	}
	refused := replacing("refused")
	refused["writes"] = append(refused["writes"].([]object), object{"session": "s", "type": "redact", "message": "nobody"})
	e2etest.Call(t, "POST", batch, refused, 404, nil)
	f.Converge()
	shows(t, f.Cores[0].URL()+e2etest.Sessions+"/s/messages?tail=true&limit=1", long("h5"))
	for _, node := range f.URLs() {
		if found := historyAt(t, node); found != "h5" {
			t.Errorf("history %s at %s, want h5", found, node)
		}
	}
}

//test:norace moves many megabytes
func TestTheMostMessagesOfOneCall(t *testing.T) { e2etest.Virtual(t, testTheMostMessagesOfOneCall) }

func testTheMostMessagesOfOneCall(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	s := open(t, node, "s")
	messages := make([]object, session.MaxAppendMessages+1)
	for i := range messages {
		messages[i] = object{"role": "user", "content": strings.Repeat("x", 300)}
	}
	e2etest.Call(t, "POST", s+"/messages", object{"messages": messages}, 413, nil)
	e2etest.Call(t, "POST", s+"/messages", object{"messages": messages[1:]}, 201, nil, "Idempotency-Key", "k")
	if got := len(e2etest.Messages(t, node, "default", "s")); got != session.MaxAppendMessages {
		t.Errorf("%d messages, want %d", got, session.MaxAppendMessages)
	}
}

func TestTheGoClientAppendsAndReplacesAll(t *testing.T) {
	e2etest.Virtual(t, testTheGoClientAppendsAndReplacesAll)
}

func testTheGoClientAppendsAndReplacesAll(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	open(t, node, "s")
	s := e2etest.Admin(t, node, t.TempDir()).Session("default", "s")
	list := slices.Repeat([]client.Draft{{Role: "user", Text: "old"}}, 300)
	if written, err := s.AppendAll(e2etest.Context(t), list); err != nil || len(written) != len(list) {
		t.Fatalf("AppendAll = %d messages, %v", len(written), err)
	}
	if err := s.Replace(e2etest.Context(t), []client.Draft{{Role: "user", Text: long("new")}}); err != nil {
		t.Fatal(err)
	}
	if left, err := s.Tail(e2etest.Context(t), 10); err != nil || len(left) != 1 || string(left[0].Content) != `"`+long("new")+`"` {
		t.Errorf("Tail = %d messages, %v; want the new one", len(left), err)
	}
}
