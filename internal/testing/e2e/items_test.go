package e2e

import (
	"net/http"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The OpenAI Agents SDK gives all items of other providers the same id, and proxies give ids of any form.
func TestItemsWithAnyIDGoBack(t *testing.T) { e2etest.Virtual(t, testItemsWithAnyIDGoBack) }

func testItemsWithAnyIDGoBack(t *testing.T) {
	type object = map[string]any
	const fake = "__fake_id__"
	sessions := e2etest.NewCluster(t, 1).Sites[0].URL + e2etest.Sessions
	e2etest.Call(t, http.MethodPost, sessions, object{"id": "items"}, 201, nil)
	messages := sessions + "/items/messages"
	items := []any{
		object{"role": "user", "content": "Where?"},
		object{"id": fake, "type": "reasoning", "summary": []any{}},
		object{"id": fake, "type": "function_call", "call_id": "c1", "name": "find", "arguments": "{}"},
		object{"id": fake, "type": "function_call_output", "call_id": "c1", "output": "shelf 3"},
		object{"id": "+/8a==", "type": "compaction", "encrypted_content": "x"},
		object{"id": fake, "type": "message", "role": "assistant", "status": "completed",
			"content": []any{object{"type": "output_text", "text": "There.", "annotations": []any{}}}},
	}
	e2etest.Call(t, http.MethodPost, messages, object{"messages": items}, 201, nil)
	var page struct{ Messages []any }
	e2etest.Call(t, http.MethodGet, messages+"?view=model&for=responses", nil, 200, &page)
	if !reflect.DeepEqual(page.Messages, items) {
		t.Errorf("Responses is given\n%v\nwant\n%v", page.Messages, items)
	}

	var stored struct{ Metadata object }
	e2etest.Call(t, http.MethodPost, messages, object{"id": fake, "type": "reasoning", "metadata": object{"mine": true}}, 201, &stored)
	if want := (object{"mine": true, "given_id": fake}); !reflect.DeepEqual(stored.Metadata, want) {
		t.Errorf("the metadata is %v, want %v", stored.Metadata, want)
	}
	e2etest.Call(t, http.MethodPost, messages, object{"id": fake, "role": "user", "content": "no item"}, 422, nil)
}
