package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/session"
)

func TestFreeableCountsOnlySessionsThatAreOver(t *testing.T) {
	t.Parallel()
	const size = 5000
	n := open(t, "edge-1")
	text := []byte(`"` + strings.Repeat("x", size) + `"`)
	for i := range 10 {
		id := fmt.Sprint("s", i)
		write(t, n, id, session.OpenSession{})
		write(t, n, id, session.Append{Messages: []session.Draft{{Role: "user", Content: text}}})
		if i < 4 {
			write(t, n, id, session.Move{To: "ended"})
		}
	}
	write(t, n, "s0", session.EraseSession{})
	var sessions, bytes uint64
	err := n.View(func(r session.Reader) (err error) {
		sessions, bytes, err = node.EstimateFreeable(t.Context(), r)
		return err
	})
	if err != nil || sessions != 3 || bytes < 3*size || bytes > 4*size {
		t.Errorf("%d sessions of %d bytes, %v; want 3 sessions of a little more than %d bytes", sessions, bytes, err, size)
	}
}
