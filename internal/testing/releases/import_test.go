package releases

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// copied is what an export says of a session that two edges wrote at once.
const copied = `{"session": {"op": "a~x.1", "at": "2024-05-01T10:00:00Z", "actor": "Ann", "clock": "synced", "ttl": "1h", "labels": {"shop": "7"}},
 "messages": [
  {"message": {"id": "q1", "parent": "", "role": "user", "content": "Hello"}, "record": {"at": "2024-05-01T10:00:01Z", "actor": "Ann"}},
  {"message": {"id": "a~x.3", "parent": "q1", "role": "assistant", "content": null, "tool_calls": [{"name": "find", "arguments": {}}]},
   "record": {"at": "2024-05-01T10:00:02Z"}},
  {"message": {"id": "k~c3lyicpwntsisdihtyvo24qoii", "parent": "a~x.3", "role": "tool", "content": "shelf 3"},
   "record": {"at": "2024-05-01T10:00:03Z", "key": "k1", "call": "a~x.3:0"}},
  {"message": {"id": "b~x.1", "parent": "q1", "role": "assistant", "content": "Yes?"}, "record": {"at": "2024-05-01T10:00:02Z", "epoch": 2}}],
 "changes": [
  {"op": "a~x.1", "at": "2024-05-01T10:00:00Z", "set": {"/language": "Swabian"}},
  {"op": "a~x.4", "at": "2024-05-01T10:00:04Z", "tool": {"key": "a~x.3:0", "by": "agent-1", "decided": "core"}},
  {"op": "a~x.5", "at": "2024-05-01T10:00:05Z", "tool": {"claim": "a~x.4", "result": {"shelf": 3}}},
  {"op": "a~x.6", "at": "2024-05-01T10:00:06Z", "clock": "synced", "set": {"/shelf": 3}, "unset": ["/gone"]},
  {"op": "b~x.2", "at": "2024-05-01T10:00:07Z", "rank": "2024-05-01T10:00:05Z", "set": {"/shelf": 4}},
  {"op": "a~x.7", "at": "2024-05-01T10:00:07Z", "add": {"/visits": 2}, "insert": {"/tags": ["a"]}},
  {"op": "a~x.8", "at": "2024-05-01T10:00:08Z", "edit": {"message": "q1", "content": "Hello!"}},
  {"op": "b~x.3", "at": "2024-05-01T10:00:08Z", "edit": {"message": "q1", "content": "Hello?"}},
  {"op": "b~x.4", "at": "2024-05-01T10:00:09Z", "redact": "b~x.1"},
  {"op": "a~x.9", "at": "2024-05-01T10:00:09Z", "state": "active"},
  {"op": "b~x.5", "at": "2024-05-01T10:00:09Z", "state": "ended"}]}`

// importCopied brings a whole session in at a node, twice.
func importCopied(t *testing.T, node string) {
	t.Helper()
	for _, want := range []int{4, 0} {
		var done struct{ Messages, Changes int }
		e2etest.Call(t, http.MethodPost, node+e2etest.Sessions+"/copied/import", json.RawMessage(copied), http.StatusOK,
			&done)
		if done.Messages != want || (done.Changes > 0) != (want > 0) {
			t.Errorf("the import wrote %+v, want %d messages", done, want)
		}
	}
	var doc struct {
		Context   json.RawMessage
		State     string
		Conflicts []json.RawMessage
	}
	e2etest.Call(t, http.MethodGet, node+e2etest.Sessions+"/copied", nil, http.StatusOK, &doc)
	const context = `{"language":"Swabian","shelf":3,"tags":["a"],"visits":2}`
	if string(doc.Context) != context || doc.State != "ended" || len(doc.Conflicts) != 3 {
		t.Errorf("imported: %s, %s, conflicts %s", doc.Context, doc.State, doc.Conflicts)
	}
}
