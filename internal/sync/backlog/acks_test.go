package backlog_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/backlog"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func TestAcks(t *testing.T) {
	t.Parallel()
	var a backlog.Acks
	f := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	holds := func(origin vclock.Origin, seq vclock.Seq) bool {
		return a.Holds("edge-1", syncfixture.Space, vclock.Dot{Origin: origin, Seq: seq})
	}
	if holds("edge-1~a", 1) || !holds("edge-2~a", 9) {
		t.Error("Holds at the start: want only what others wrote")
	}
	if !a.Note(f, 3) || a.Note(f, 3) || a.Note(f, 2) || a.Through(f) != 3 {
		t.Errorf("Note: want news only once; through %d, want 3", a.Through(f))
	}
	if !holds("edge-1~a", 3) || holds("edge-1~a", 4) || holds("edge-1~b", 1) {
		t.Error("Holds: want up to 3 of this origin alone")
	}
}
