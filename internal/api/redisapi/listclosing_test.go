package redisapi

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestListSkipsClosingMessages(t *testing.T) {
	t.Parallel()
	n := newListNode(t)
	n.write("ann", session.OpenSession{})
	n.write("ann", session.Append{Messages: []session.Draft{
		{Role: "assistant", Content: []byte(`"Here."`)},
		{ID: "resp_cw0123456789abcdef", Role: "assistant", Content: []byte(`""`)},
	}})
	for _, key := range []string{"ann", "message_store:ann", "agents:session:ann:messages"} {
		if got, length := n.elements(key), n.do("llen "+key); len(got) != 1 || length != 1 {
			t.Errorf("%s has length %v and the elements %q", key, length, got)
		}
	}
	n.do("rpop ann")
	if got := n.do("rpop ann"); got != nil || n.do("llen ann") != 0 {
		t.Errorf("the list is not empty after its only element was popped: %q", got)
	}
}
