package filekeeper

import (
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store/files"
)

func TestBoundTakesTheOldestOfTheLargestSession(t *testing.T) {
	t.Parallel()
	file := func(id string) spare { return spare{ID: id, Size: 10, last: id == "last"} }
	hot, calm := files.Session{ID: "hot"}, files.Session{ID: "calm"}
	lists := map[files.Session][]spare{hot: {file("last"), file("1"), file("2"), file("3"), file("4")}, calm: {file("a")}}
	for room, want := range map[int64]string{50: "", 30: "12", 20: "123", 0: "1234a"} {
		picked, got := beyond(lists, func(int64) int64 { return room }), ""
		for _, s := range slices.Concat(picked[hot], picked[calm]) {
			got += s.ID
		}
		if got != want {
			t.Errorf("with room for %d bytes %q go, want %q", room, got, want)
		}
	}
}

func TestLastWholeVersion(t *testing.T) {
	t.Parallel()
	need := fileNeed{named: map[string]bool{"a4": true, "b2": true}, values: views.FileVersions{"/a": {"a4", "a3", "a2", "a1"}, "/b": {"b2", "b1"}}}
	got := need.lastWhole([]files.Entry{{ID: "a1"}, {ID: "a2"}, {ID: "b1"}, {ID: "b2"}})
	if !maps.Equal(got, map[string]bool{"a2": true}) {
		t.Errorf("got %v, want only a2", got)
	}
}
