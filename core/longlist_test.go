package core

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/cluster/link"
)

// TestListOfNodesLargerThanAMessage: the command gets all nodes, and the command of an earlier release gets an error to print.
func TestListOfNodesLargerThanAMessage(t *testing.T) {
	t.Parallel()
	f, must := startFounded(t), mustIn(t)
	var spaces []trust.Grant
	for i := range trust.MaxSpaces {
		spaces = append(spaces, trust.Grant{Space: fmt.Sprintf("area-%0120d", i)})
	}
	tills := bus.MaxPayloadBytes/len(trust.FormatGrants(spaces)) + 1
	invitation := f.invite(t, trust.Invited{Node: "till-*", Uses: tills, Spaces: spaces})
	for i := range tills {
		must(link.Join(t.Context(), t.TempDir(), invitation, fmt.Sprintf("till-%d", i)))
	}
	told, err := link.Administer(t.Context(), f.data, trust.AdminAsk{})
	if err != nil || len(told.Nodes) != tills+1 {
		t.Errorf("%d nodes are listed, %v; want %d", len(told.Nodes), err, tills+1)
	}

	name := f.own.Who.Name
	earlier, err := dial(f.addr, f.own.ToCore(), nats.CustomInboxPrefix(trust.AdminInbox(name)))
	must(earlier, err)
	defer earlier.Close()
	answer, err := earlier.Request(trust.AdminSubject(name), []byte("{}"), time.Minute)
	must(answer, err)
	told = trust.AdminTold{}
	if err := json.Unmarshal(answer.Data, &told); err != nil || !strings.Contains(told.Error, "use the command of the core node's release") {
		t.Errorf("an earlier command gets %.200q, %v; want an error that says what to do", answer.Data, err)
	}
}
