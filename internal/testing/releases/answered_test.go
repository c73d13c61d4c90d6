package releases

import (
	"bytes"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const (
	answeredSince = "0.4.0" // the first release that can write the cluster "answered"
	chatSince     = "0.5.0" // the first release that stores Chat Completions
	openAI        = "/v1/spaces/default/openai"
	fullBackup    = "full.backup.gz"
	increment     = "1.inc.gz"
)

// Today's nodes show and find what a release's OpenAI endpoint stored, recognise a retry, and continue the conversation.
func TestStoredResponses(t *testing.T) {
	t.Parallel()
	Each(t, Since(answeredSince), func(t *testing.T, r Release) {
		nodes, ids := answeredNodes(t, r.Unpack(t, "answered")), r.shown(t, "answered")
		for _, n := range nodes { // alone, so that no other node can fill a gap
			if !hasSearchRecords(t, n) {
				t.Errorf("%s has no search records of the release", n.Node.Node)
			}
			r.checkAnswered(t, n.Start(today(t)))
			n.Stop()
		}
		startAll(today(t), nodes...)
		if id := askFirst(t, nodes[1], ids); id != ids["first"] {
			t.Errorf("a retry gets the response %s, want %s", id, ids["first"])
		}
		respond(t, nodes[1], object{"input": "after the upgrade", "previous_response_id": ids["second"]})
		if r.atLeast(chatSince) {
			history := chat(t, nodes[1], ids["chat"].([]any), "And the other one?")
			var stored struct{ Data []object }
			e2etest.Call(t, "GET", nodes[1].URL+openAI+"/conversations/chat/items", nil, 200, &stored)
			if len(stored.Data) != len(history) {
				t.Errorf("the continued chat is stored as %v, want each message of %v once", stored.Data, history)
			}
		}
		converge(t, nodes...)
	})
}

// A node that is restored from a release's backup and its increment shows what was written before each of them.
func TestStoredIncrement(t *testing.T) {
	t.Parallel()
	Each(t, Since(answeredSince), func(t *testing.T, r Release) {
		till := answeredNodes(t, t.TempDir())[1]
		run(t, r.Unpack(t, "answered"), today(t), "restore", fullBackup, till.Data, "--increment", increment)
		r.checkAnswered(t, till.Start(today(t)))
	})
}

// answeredNodes prepares the cluster "answered": a core node and an edge with a scripted model. They hold a conversation
// of the OpenAI endpoint and search records. Beside them are a backup of the edge and its increment.
func answeredNodes(t *testing.T, dir string) []*Node {
	model := httptest.NewServer(scripted.Model{})
	t.Cleanup(model.Close)
	config := filepath.Join(t.TempDir(), "models.yaml")
	writeFile(t, config, fmt.Appendf(nil, `models: {assistant: [{url: %q, api: chat, model: m, spaces: ["*"], tokens: 6000}]}`, model.URL))
	nodes := cluster(t, dir, 1, 1)
	for _, n := range nodes {
		n.Flags = append(n.Flags, "--config", config)
	}
	return nodes
}

// writeAnswered returns the ids of what it has stored, under "chat" the history of a chat, and under "shown" what the API shows.
func writeAnswered(t *testing.T, r Release, dir string) object {
	binary, nodes := r.Binary(t), answeredNodes(t, dir)
	startAll(binary, nodes...)
	till := nodes[1]
	var conversation struct{ ID string }
	e2etest.Call(t, "POST", till.URL+openAI+"/conversations", object{"metadata": object{"user": "ann"}}, 200, &conversation)
	ids := object{"conversation": conversation.ID}
	ids["first"] = askFirst(t, till, ids)
	if r.atLeast(chatSince) {
		ids["chat"] = chat(t, till, nil, "Is my parcel here?")
	}
	run(t, dir, binary, "backup", fullBackup, "--node", till.URL)
	ids["second"] = respond(t, till, object{"input": "It is from the Café.", "previous_response_id": ids["first"]})
	run(t, dir, binary, "backup", increment, "--since", fullBackup, "--node", till.URL)
	converge(t, nodes...)
	ids["shown"] = showAnswered(t, till, ids)
	stopAll(nodes...)
	for _, n := range nodes {
		e2etest.Await(t, "search records at "+n.URL, func() bool {
			showAnswered(t, n.Start(binary), ids)
			<-time.After(3 * time.Second) // a node makes the records shortly after a search, and does not report it
			n.Stop()
			return hasSearchRecords(t, n)
		})
	}
	return ids
}

// hasSearchRecords looks for the folded text of the second question in a copy of a stopped node's store.
func hasSearchRecords(t *testing.T, n *Node) (found bool) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(n.Data)))
	if n.Role == "core" {
		dir = filepath.Join(dir, "store")
	}
	s, err := store.Open(store.DefaultOptions(dir))
	must(t, err)
	err = s.View(func(r session.Reader) error {
		for entry, err := range r.Scan([]byte("s/"), nil, false) {
			if err != nil {
				return err
			}
			found = found || session.IsSearchKey(entry.Key) && bytes.Contains(append(search.TextsIn(entry.Value), entry.Value...), []byte("cafe"))
		}
		return nil
	})
	must(t, errors.Join(err, s.Close()))
	return found
}

func askFirst(t *testing.T, n *Node, ids object) string {
	t.Helper()
	return respond(t, n, object{"input": "My kettle leaks.", "conversation": ids["conversation"]}, "Idempotency-Key", "first")
}

// respond asks the scripted model, and returns the id of the response.
func respond(t *testing.T, n *Node, request object, headers ...string) string {
	t.Helper()
	request["model"], request["instructions"] = "assistant", "Be brief."
	var response struct{ ID string }
	e2etest.Call(t, "POST", n.URL+openAI+"/responses", request, 200, &response, headers...)
	return response.ID
}

// chat sends a history and a question to the session "chat" by Chat Completions. It returns the history with the new turn.
func chat(t *testing.T, n *Node, history []any, question string) []any {
	t.Helper()
	history = append(history, object{"role": "user", "content": question})
	var completion struct{ Choices []struct{ Message object } }
	request := object{"model": "assistant", "user": "bob", "messages": history}
	e2etest.Call(t, "POST", n.URL+openAI+"/chat/completions", request, 200, &completion, "Causeway-Session", "chat")
	return append(history, completion.Choices[0].Message)
}

func showAnswered(t *testing.T, n *Node, ids object) object {
	t.Helper()
	get := func(path, id string) (answer object) {
		e2etest.Call(t, "GET", n.URL+openAI+fmt.Sprintf(path, ids[id]), nil, 200, &answer)
		return answer
	}
	var result struct {
		Complete bool
		Hits     []struct{ Message string }
	}
	e2etest.Await(t, "a complete search with hits", func() bool {
		e2etest.Call(t, "POST", n.URL+"/v1/spaces/default/search", object{"query": "cafe"}, 200, &result)
		return result.Complete && len(result.Hits) > 0
	})
	var found []string
	for _, hit := range result.Hits {
		found = append(found, hit.Message)
	}
	slices.Sort(found)
	return object{
		"conversation": get("/conversations/%s", "conversation"),
		"items":        get("/conversations/%s/items", "conversation"),
		"responses":    []object{get("/responses/%s", "first"), get("/responses/%s", "second")},
		"found":        found,
	}
}

// checkAnswered compares what a running node shows with what the release showed.
func (r Release) checkAnswered(t *testing.T, n *Node) {
	t.Helper()
	was := r.shown(t, "answered")
	for _, fault := range lost(n.Node.Node, was["shown"], value(t, marshal(t, showAnswered(t, n, was)))) {
		t.Error(fault)
	}
}
