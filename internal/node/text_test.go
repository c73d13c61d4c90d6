package node_test

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
)

// TestTextThatTakesLongToMerge reads and edits a text of two long branches that
// came in by turns, at a node that has just been started. That is more than one
// look at the store may merge.
func TestTextThatTakesLongToMerge(t *testing.T) {
	t.Parallel()
	const ops, edits = 50, 1024
	dir := t.TempDir()
	one, two := open(t, "edge-1"), open(t, "edge-2")
	to, stop := openAt(t, "edge-3", dir)
	write(t, one, "s", session.OpenSession{})
	write(t, one, "s", session.EditText{Name: "doc", Edits: []text.Edit{{Ins: strings.Repeat(".", edits)}}})
	if _, _, err := two.Ingest(t.Context(), frames(t, one), nil); err != nil {
		t.Fatal(err)
	}
	apart := make([]text.Edit, edits) // no two characters follow each other
	for i := range apart {
		apart[i] = text.Edit{Pos: 2 * i, Ins: "x"}
	}
	for range ops {
		write(t, one, "s", session.EditText{Name: "doc", Edits: apart})
		write(t, two, "s", session.EditText{Name: "doc", Edits: apart})
	}
	left, right := framesOf(t, one, 1), framesOf(t, two, 1)
	for i, f := range left {
		list := left[i : i+1 : i+1]
		if i >= 2 {
			list = append(list, right[i-2])
		}
		if _, refused, err := to.Ingest(t.Context(), list, nil); err != nil || refused[0] != nil {
			t.Fatalf("ingest of %v: %v, %v", f.Feed, err, refused)
		}
	}
	stop()
	to, _ = openAt(t, "edge-3", dir)
	for _, want := range []string{"x", "!x"} {
		got, err := to.Text(t.Context(), "default", "s", "doc")
		if err != nil || !strings.HasPrefix(got.Text, want) || strings.Count(got.Text, "x") != 2*ops*edits {
			t.Fatalf("Text = %.20q of %d bytes, %v", got.Text, len(got.Text), err)
		}
		write(t, to, "s", session.EditText{Name: "doc", Edits: []text.Edit{{Ins: "!"}}})
	}
}
