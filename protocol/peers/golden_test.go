package peers

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/golden"
)

// Gossip sends the list of known nodes: for each the age in seconds, the length of the card, and the card.
func TestGoldenMemberList(t *testing.T) {
	t.Parallel()
	b := newBook(coreCard("core-1"))
	if err := b.hear(coreCard("core-2")); err != nil {
		t.Fatal(err)
	}
	golden.File(t, "testdata/members.hex", fmt.Sprintf("members %x\n", b.Tell(epoch.Add(7*time.Second))))
}
