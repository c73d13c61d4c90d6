package drive_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The audit after an upgrade names a message that two copies of a node made again, until it is redacted.
func TestAuditFindsDoubledMessages(t *testing.T) {
	t.Parallel()
	disk := memstore.New()
	var rep *replica.Replica
	update := func(do func(tx session.Tx) error) {
		t.Helper()
		if err := disk.Update(do); err != nil {
			t.Fatal(err)
		}
	}
	update(func(tx session.Tx) (err error) {
		rep, err = replica.Open(tx, "core~1")
		return err
	})
	write := func(id string, do session.Action) {
		t.Helper()
		update(func(tx session.Tx) error {
			_, err := rep.Write(tx, replica.Now{Wall: 1000}, session.Command{Space: "shop", Session: id, Do: do})
			return err
		})
	}
	say := func(origin vclock.Origin, wall uint64) {
		t.Helper()
		op := session.Op{Dot: vclock.Dot{Origin: origin, Seq: 1}, Space: "shop", Session: "s", Stamp: clocksync.Stamp{Wall: wall},
			Deps: vclock.Of(vclock.Dot{Origin: "core~1", Seq: 1}), Body: session.Put{Role: "user", Content: []byte(`"yes"`)}}
		update(func(tx session.Tx) error {
			b, err := op.Append(nil)
			if err == nil {
				f := protocol.NewFrame(protocol.Feed{Space: "shop", Origin: origin}, protocol.Head{}, [][]byte{b})
				_, err = rep.Ingest(tx, replica.Now{Wall: wall}, &f)
			}
			return err
		})
	}
	audit := func() (said string) {
		t.Helper()
		update(func(tx session.Tx) error {
			a, err := drive.BeginAudit(tx)
			for a != nil && err == nil && !a.Done() {
				err = a.Step(tx)
			}
			if a == nil || err != nil {
				return err
			}
			said = fmt.Sprint(a.Problems())
			return a.End(tx)
		})
		return said
	}
	write("s", session.OpenSession{})
	write("erased", session.OpenSession{})
	write("erased", session.EraseSession{})
	say("till~a", 2000)
	say("till~b", 2001) // said again
	say("desk~a", 2000) // by somebody else
	if update(drive.LookAgain); audit() != "[]" {
		t.Error("a sound store is reported")
	}
	say("till~c", 2000)
	update(drive.LookAgain)
	for range 2 {
		if got := audit(); !strings.Contains(got, "messages_doubled") || !strings.Contains(got, "1 in all, first till~c.1 of session s") {
			t.Errorf("a doubled message is reported as %q", got)
		}
	}
	write("s", session.RedactMessage{ID: "till~c.1"})
	if first, second := audit(), audit(); first != "[]" || second != "" {
		t.Errorf("after the redaction audits say %q and %q, want nothing, then no audit", first, second)
	}
}
