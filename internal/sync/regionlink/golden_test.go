package regionlink

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/golden"
	"github.com/causeway-sync/causeway/protocol"
)

// The messages between regions, and the question of an edge for a write at level remote.
func TestGoldenMessages(t *testing.T) {
	t.Parallel()
	golden.JSON(t, map[string]any{
		"message":    message{},
		"RemoteAsk":  writes.RemoteAsk{},
		"RemoteTold": writes.RemoteTold{},
	})
}

// Frames follow the line of JSON as an encoded Deliver.
func TestGoldenFrames(t *testing.T) {
	t.Parallel()
	frame := protocol.NewFrame(protocol.Feed{Space: "shop", Origin: "till-1~aaaaaaaa"}, protocol.Head{}, [][]byte{[]byte("op")})
	m := message{Map: 2, Ops: &ops{Link: 9, N: 3, Through: 1}, frames: []*protocol.Frame{&frame}}
	data, err := m.encode()
	if err != nil {
		t.Fatal(err)
	}
	golden.File(t, "testdata/frames.hex", fmt.Sprintf("ops %x\n", data))
	if got, err := decode(data); err != nil || !reflect.DeepEqual(got, m) {
		t.Errorf("decoded as %+v, %v; want %+v", got, err, m)
	}
}
