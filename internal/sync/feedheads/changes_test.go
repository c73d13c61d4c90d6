package feedheads_test

import (
	"reflect"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func TestMoved(t *testing.T) {
	t.Parallel()
	var m feedheads.Changes
	a, b := protocol.Feed{Space: "a", Origin: "x~1"}, protocol.Feed{Space: "b", Origin: "a~1"}
	at := func(n vclock.Seq) protocol.Head { return protocol.Head{Seq: n} }
	if !m.Note(b, at(5)) || !m.Note(a, at(2)) || !m.Note(a, at(3)) || m.Note(a, at(1)) || m.Note(a, at(3)) {
		t.Error("Note: want true for heads that go on, false for those that do not")
	}
	want := []protocol.FeedHead{{Feed: a, Head: at(3)}, {Feed: b, Head: at(5)}}
	if got := m.Take(); !reflect.DeepEqual(got, want) {
		t.Errorf("Take() = %v, want %v", got, want)
	}
	m.Note(b, at(6))
	m.Reset(b, at(2))
	if got := m.Take(); len(got) != 0 {
		t.Errorf("Take() after Reset = %v, want nothing", got)
	}
	if !m.Note(b, at(3)) {
		t.Error("Note behind a reset = false, want true")
	}
	m.Take()
	m.Touch(b, at(2))
	want = []protocol.FeedHead{{Feed: b, Head: at(3)}}
	if got := m.Take(); !reflect.DeepEqual(got, want) {
		t.Errorf("Take() after Touch = %v, want %v", got, want)
	}
}

// TestTakeCore: the core half hears that a feed was cut back before it hears how
// it goes on, once.
func TestTakeCore(t *testing.T) {
	t.Parallel()
	var m feedheads.Changes
	a, b := protocol.Feed{Space: "a", Origin: "x~1"}, protocol.Feed{Space: "b", Origin: "a~1"}
	at := func(n vclock.Seq) protocol.Head { return protocol.Head{Seq: n} }
	m.Seed([]protocol.FeedHead{{Feed: a, Head: at(9)}})
	if got := m.TakeCore(); len(got) != 0 {
		t.Errorf("TakeCore() after Seed = %v, want nothing", got)
	}
	m.Note(b, at(1))
	m.Reset(a, at(4))
	m.Note(a, at(5))
	want := []protocol.CoreInput{protocol.Replaced{Feed: a, Head: at(4)},
		protocol.Advanced{Feeds: []protocol.FeedHead{{Feed: a, Head: at(5)}, {Feed: b, Head: at(1)}}}}
	if got := m.TakeCore(); !reflect.DeepEqual(got, want) {
		t.Errorf("TakeCore() = %+v, want %+v", got, want)
	}
	if got := m.TakeCore(); len(got) != 0 {
		t.Errorf("the second TakeCore() = %+v, want nothing", got)
	}
}

// TestMovedSeed has commits noted on both sides of the start, in the wrong order.
func TestMovedSeed(t *testing.T) {
	t.Parallel()
	var m feedheads.Changes
	a, b := protocol.Feed{Space: "a", Origin: "x~1"}, protocol.Feed{Space: "b", Origin: "a~1"}
	at := func(n vclock.Seq) protocol.Head { return protocol.Head{Seq: n} }
	m.Note(a, at(1))
	m.Note(b, at(9))
	c := protocol.Feed{Space: "c", Origin: "x~1"}
	m.Note(c, at(3))
	m.Seed([]protocol.FeedHead{{Feed: a, Head: at(2)}, {Feed: b, Head: at(8)}, {Feed: c, Head: at(3)}})
	if m.Note(a, at(2)) {
		t.Error("a commit that was read at the start is news")
	}
	if got, want := m.Take(), []protocol.FeedHead{{Feed: b, Head: at(9)}}; !reflect.DeepEqual(got, want) {
		t.Errorf("Take() = %v, want %v", got, want)
	}
}
