package writes_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/vclock"
)

// TestLargeContextCostsOthersNothing: what a write to a session reads while all others
// wait does not depend on how large the context is.
func TestLargeContextCostsOthersNothing(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Must("s", session.OpenSession{})
	for part := range 10 {
		leaves := map[string]int{}
		for i := range 1000 {
			leaves[fmt.Sprint(i)] = i
		}
		b, err := json.Marshal(map[string]any{"cart": map[string]any{fmt.Sprint("p", part): leaves}})
		if err != nil {
			t.Fatal(err)
		}
		p.Must("s", session.PatchContext{Patch: b})
	}
	for name, do := range map[string]session.Action{
		"set":      session.PatchContext{Patch: []byte(`{"cart":{"p5":{"7":"new"}}}`)},
		"remove":   session.PatchContext{Patch: []byte(`{"cart":{"p5":{"8":null}}}`)},
		"same":     session.PatchContext{Patch: []byte(`{"other":{}}`)},
		"add":      session.AdjustContext{Changes: []session.Adjustment{{Path: "/cart/p5/9", By: 1}}},
		"insert":   session.AdjustContext{Changes: []session.Adjustment{{Kind: session.SetInsert, Path: "/tags", Value: []byte("1")}}},
		"activate": session.Move{To: "active"},
		"say":      syncfixture.Say("hi"),
	} {
		var a writes.Answer
		c := syncfixture.Metered{}
		p.MustUpdate(func(tx session.Tx) (err error) {
			p.WallTime++
			c = syncfixture.Metered{Tx: tx}
			a, err = writes.WriteIn(&c, p.Rep, p.Moment(), session.Command{Space: syncfixture.Space, Session: "s", Do: do})
			return err
		})
		if c.Records > 2*writes.MaxAnswerRecords {
			t.Errorf("%s: %d records were touched, want at most %d", name, c.Records, 2*writes.MaxAnswerRecords)
		}
		if name == "say" {
			continue
		}
		if a.Document != nil || !a.Large {
			t.Fatalf("%s: the answer has a document", name)
		}
		p.Must("s", syncfixture.Say("in between"))
		p.MustView(func(r session.Reader) error { return a.Show(r, syncfixture.Space) })
		seen := struct {
			Cart map[string]map[string]json.RawMessage
		}{}
		if err := json.Unmarshal(a.Document.Context, &seen); err != nil || len(seen.Cart) != 10 || len(seen.Cart["p1"]) != 1000 {
			t.Errorf("%s: shown with %d parts, %v", name, len(seen.Cart), err)
		}
		if v, err := vclock.Parse(a.Document.Version); err != nil || v.Compare(a.Version) != vclock.Equal {
			t.Errorf("%s: version %v of document %s", name, a.Version, a.Document.Version)
		}
	}
}
