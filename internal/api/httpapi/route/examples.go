package route

import (
	"net/http"
	"strings"
)

// examples has a line for each call that takes a body, or a query that is worth
// showing: its name, and a body or the query.
const examples = `
open-session {"id": "hello", "labels": {"shop": "42"}, "ttl": "720h"}
write-together {"writes": [{"session": "hello", "type": "append", "body": {"role": "user", "content": "Hi"}}]}
list-sessions ?state=active&label=shop=42&limit=10
search-messages {"query": "parcel", "label": "shop=42", "around": 1}
find-spaces {"query": "parcel", "names": "latest"}
import-session {"messages": []}
move-session {"to": "active"}
add-labels {"shop": "42", "desk": "parcels"}
patch-labels {"user": "ann", "guest": null}
erase-by-label {"label": "user=bob"}
erase-everywhere {"label": "user=bob"}
set-expiry {"in": "30m"}
compact-session {"replaces": ["m-1", "m-2"], "messages": [{"role": "user", "content": "Summary: Ann has lost a parcel."}, {"keep": "m-2"}]}
patch-context {"parcel": {"shelf": 3}}
adjust-context {"ops": [{"op": "add", "path": "/visits", "by": 1}, {"op": "insert", "path": "/tags", "value": "new"}]}
append-messages {"role": "user", "content": "Is my parcel here?"}
list-messages ?view=model&for=openai&tokens=100000&step=50000
edit-message {"content": "Is my parcel there?"}
remember-message {"words": "parcel"}
list-memories ?user=ann
forget-memory ?user=ann
edit-text {"edits": [{"pos": 0, "ins": "shelf 3"}]}
undo-text {}
claim-tool {"by": "agent-1"}
complete-tool {"claim": "edge-1~k3x9a0qz.17", "result": "shelf 3"}
ask-approval {"tool": "refund", "arguments": {"amount": 20}}
decide-approval {"verdict": "change", "arguments": {"amount": 15}, "reason": "The box is missing."}
close-approval {"state": "ran", "arguments": {"amount": 15}}
fail-approval {"reason": "The tool has no member total."}
say-signal {"kind": "typing", "ttl": "10s"}
list-session-changes ?wait=30s
list-space-changes ?limit=10
list-session-changes-since {"since": "AA"}
list-space-changes-since {"since": "AA"}
follow-session-since {"since": "AA"}
follow-space-since {"since": "AA"}
digest-session ?at=core
digest-space ?limit=100&each=true
repair-session {"version": "AA", "digest": "00"}
start-rollout {"content": "You are kind.", "steps": [{"share": 10, "hold": "10m"}, {"share": 100, "hold": "30m"}]}
steer-rollout {"back": "customers complain"}
get-rollout-version ?wait=30s
send-rollout-update ?base=v8c294dd9b20a&examples=200
judge-rollout-version {"version": "v8c294dd9b20a", "ok": true}
list-erasures ?label=user=ann
list-nodes ?unseen=90d
grant-node {"spaces": "store-43,customers-eu:read"}
invite-node {"node": "till-7", "spaces": "store-42", "for": "1h"}
withdraw-spaces {"spaces": "store-43"}
approve-node {"key": "KEY"}
make-token {"subject": "ann", "scope": "write:store-42", "say": "user", "for": "12h"}
exchange-token {"for": "720h"}
revoke-tokens ?subject=ann
confirm-backup ?backup_at=2026-01-31T02:00:00Z
openai-create-conversation {"metadata": {"user": "ann"}}
openai-update-conversation {"metadata": {"shop": "42"}}
openai-list-items ?order=asc&limit=10
openai-create-items {"items": [{"role": "user", "content": "Is my parcel here?"}]}
openai-create-response {"model": "assistant", "conversation": "hello", "input": "Is my parcel here?"}
openai-compact-response {"model": "assistant", "input": [{"role": "user", "content": "Is my parcel here?"}]}
openai-create-chat-completion {"model": "assistant", "messages": [{"role": "user", "content": "Is my parcel here?"}]}
openai-create-embeddings {"model": "embedder", "input": "parcel"}
`

// ExampleOf returns the address of a call, with names in it, and a body.
func ExampleOf(rt *Route) (path, body string) {
	path = strings.NewReplacer("{space}", "default", "{session}", "hello", "{id}", "m-1", "{call}", "c-1", "{file}", "sha256-…", "{upload}", "u-1", "{rollout}", "prompt",
		"{erasure}", "edge-1~k3x9a0qz.17", "{conversation}", "hello", "{item}", "msg_1", "{response}", "resp_1", "{model}", "assistant").
		Replace(rt.Path)
	name := "notes"
	if strings.HasPrefix(path, "/v1/cluster") {
		name = "till-7"
	}
	path = strings.Replace(path, "{name}", name, 1)
	_, body, _ = strings.Cut(examples, "\n"+rt.Name+" ")
	body, _, _ = strings.Cut(body, "\n")
	if strings.HasPrefix(body, "?") {
		return path + body, ""
	}
	return path, body
}

// commandOf writes an example as people try it, where N is the address of a node.
func commandOf(rt *Route) string {
	path, body := ExampleOf(rt)
	c := "curl "
	switch {
	case rt.Status == http.StatusSwitchingProtocols:
		return "new WebSocket(N + \"" + path + "\")"
	case rt.Method == http.MethodHead:
		c += "-I "
	case rt.Method == http.MethodGet, rt.Method == http.MethodPost && (body != "" || rt.File):
	default:
		c += "-X " + rt.Method + " "
	}
	if rt.Name == "backup-increment" {
		c += "--data-binary @head.json "
	} else if rt.File {
		c += "--data-binary @photo.jpg "
	}
	if body != "" {
		c += "--json '" + body + "' "
	}
	return c + `"$N` + path + `"`
}
