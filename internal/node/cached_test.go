package node

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// sampleTurn returns the messages of one turn of a kind.
func sampleTurn(kind string, n int) []session.Draft {
	text := func(bytes int) []byte { return []byte(`"` + strings.Repeat("x", bytes) + `"`) }
	call := fmt.Sprint("call_", n)
	calls := func(bytes int) []byte {
		return fmt.Appendf(nil, `[{"id":%q,"type":"function","function":{"name":"find","arguments":%q}}]`, call, `{"q":`+string(text(bytes))+`}`)
	}
	switch kind {
	case "short":
		return []session.Draft{{Role: "user", Content: text(2)}, {Role: "assistant", Content: text(2)}}
	case "long":
		return []session.Draft{{Role: "user", Content: text(4100)}}
	case "metadata":
		return []session.Draft{{Role: "user", Content: text(20), Metadata: fmt.Appendf(nil, `{"trace":%s}`, text(2000))}}
	case "padded":
		return []session.Draft{{Role: "user", Content: fmt.Appendf(nil, `[{"type":"text","text":"x","cache_control":{%2000s"type":"ephemeral"}}]`, "")}}
	case "tools":
		return []session.Draft{{Role: "assistant", ToolCalls: calls(50)}, {Role: "tool", ToolCallID: call, Content: text(500)}}
	case "open":
		return []session.Draft{{Role: "assistant", ToolCalls: calls(1000)}}
	case "blocks":
		return []session.Draft{
			{Role: "assistant", Content: fmt.Appendf(nil, `[{"type":"thinking","thinking":%s,"signature":"c2ln"},`+
				`{"type":"tool_use","id":%q,"name":"find","input":{}}]`, text(300), call)},
			{Role: "user", Content: fmt.Appendf(nil, `[{"type":"tool_result","tool_use_id":%q,"content":%s},{"type":"text","text":"x"}]`, call, text(300))},
		}
	case "nested":
		return []session.Draft{
			{Role: "assistant", ToolCalls: calls(1)},
			{Role: "user", Content: fmt.Appendf(nil, `[{"type":"tool_result","tool_use_id":%q,"content":[{"type":"text","text":%s}]}]`, call, text(4100))},
		}
	case "items":
		return []session.Draft{
			{ID: "rs_" + call, Role: "assistant", More: fmt.Appendf(nil, `{"type":"reasoning","summary":[],"encrypted_content":%s}`, text(500))},
			{ID: "fc_" + call, Role: "assistant", More: fmt.Appendf(nil, `{"type":"function_call","call_id":%q,"name":"find","arguments":"{}"}`, call)},
		}
	case "pushed":
		return []session.Draft{redislist.Draft(fmt.Appendf(nil, `{"role":"user","content":%s}`, text(500)), redislist.Position{})}
	}
	return []session.Draft{{Role: "user", Content: text(500)}, {Role: "assistant", Content: text(500)}}
}

// writeSamples writes sessions with so many turns of a kind, and returns the ids of the messages of each session.
func writeSamples(t *testing.T, n *Node, kind string, sessions, turns int) map[string][]string {
	t.Helper()
	ids, now := map[string][]string{}, replica.Now{Wall: 1_000_000}
	var say session.Append
	for i := range turns {
		say.Messages = append(say.Messages, sampleTurn(kind, i)...)
	}
	err := n.store.Prepare(func(tx session.Tx) error {
		for i := range sessions {
			cmd := session.Command{Space: "default", Session: fmt.Sprint(kind, i)}
			for _, cmd.Do = range []session.Action{session.OpenSession{}, say} {
				w, err := n.replica.Write(tx, now, cmd)
				if err != nil {
					return err
				}
				for _, op := range w.Ops {
					if _, ok := op.Body.(session.Put); ok {
						ids[cmd.Session] = append(ids[cmd.Session], session.MessageID(&op))
					}
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return ids
}

func readInForm(r session.Reader, form, id string, messages []string) error {
	q := session.Query{Model: true, Repair: true}
	switch form {
	case "redis":
		for _, err := range views.MapMessages(r, "default", id, messages, redislist.Reader{Shape: redislist.LangChain, Shared: true}, redislist.Reader.Read) {
			if err != nil {
				return err
			}
		}
		return nil
	case "plain", "repaired":
		q = session.Query{Repair: form == "repaired"}
	case "model":
	default:
		q.For = form
	}
	_, _, err := modelview.Messages(r, "default", id, q)
	return err
}

func heapAfterCollection() int {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// weighCache reads sessions, and returns the bytes that the cache counts and those that the heap loses without it.
func weighCache(t *testing.T, n *Node, form string, sessions map[string][]string) (counted, heap int) {
	t.Helper()
	cache := n.store.ReadCache()
	cache.Resize(32 << 20)
	for id, messages := range sessions {
		if err := n.showLarge(t.Context(), "default", func(r session.Reader) error { return readInForm(r, form, id, messages) }); err != nil {
			t.Fatal(err)
		}
	}
	runtime.GC() // a pool lets go in the second collection
	counted, heap = cache.Stats().Bytes, heapAfterCollection()
	cache.Resize(0)
	return counted, heap - heapAfterCollection()
}

// The cache counts at least the memory that it takes, and not much more. This test is not parallel: the heap belongs to the process.
//
//test:norace fills a large store
func TestReadCacheCountsItsMemory(t *testing.T) {
	n := openForIntake(t, admission.DefaultLimitsConfig())
	for _, kind := range []string{"usual", "short", "long", "metadata", "padded", "tools", "open", "blocks", "nested", "items", "pushed", "begun"} {
		count, turns := 2, 30
		if kind == "begun" {
			count, turns = 60, 1
		}
		sessions, ratios := writeSamples(t, n, kind, count, turns), ""
		for _, form := range []string{"openai", "responses", "anthropic", "gemini", "model", "plain", "repaired", "redis"} {
			var counted, heap int
			most := 1.4
			if form == "redis" { // a translated entry is counted with the most copies that its text can have
				most = 2.5
			}
			right := func() bool { return 0 < heap && heap <= counted && float64(counted) <= most*float64(heap) }
			for try := 0; try < 5 && !right(); try++ { // another goroutine may change the heap meanwhile
				counted, heap = weighCache(t, n, form, sessions)
			}
			if !right() {
				t.Errorf("%s for %s: %d bytes are counted, and the heap has %d", kind, form, counted, heap)
			}
			ratios += fmt.Sprintf(" %s %.2f", form, float64(counted)/float64(heap))
		}
		t.Logf("%-8s counted / heap:%s", kind, ratios)
	}
}
