package erasure

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// erased returns a store in which sessions were opened and erased. The bytes of all but the one named "left" are removed.
func erased(t *testing.T, names ...string) *memstore.Mem {
	mem := memstore.New()
	must(t, mem.Update(func(tx session.Tx) error {
		rep, err := replica.Open(tx, "edge-1~a")
		must(t, err)
		for _, name := range names {
			for _, do := range []session.Action{session.OpenSession{}, session.EraseSession{}} {
				_, err := rep.Write(tx, replica.Now{Wall: 1000}, session.Command{Space: "shop", Session: name, Do: do})
				must(t, err)
			}
			if name != "left" {
				_, err := replica.Purge(tx, replica.Gone{Space: "shop", Session: name}, 100)
				must(t, err)
			}
		}
		return nil
	}))
	return mem
}

func TestMarksCoverOnlyWhatIsFinished(t *testing.T) {
	t.Parallel()
	var marks Marks
	must(t, erased(t, "a", "left", "b").View(func(r session.Reader) error {
		log, err := Read(r, "shop")
		must(t, err)
		marks, err = log.Marks()
		return err
	}))
	for core, want := range map[string]string{"a left b later": "a b", "a left forked": ""} {
		must(t, erased(t, strings.Fields(core)...).View(func(r session.Reader) error {
			log, err := Read(r, "shop")
			must(t, err)
			var covered []string
			for _, e := range log.entries {
				is, err := log.covered(e, marks)
				must(t, err)
				if is {
					covered = append(covered, e.Session)
				}
			}
			if got := strings.Join(covered, " "); got != want {
				t.Errorf("of %q the marks cover %q, want %q", core, got, want)
			}
			return nil
		}))
	}
}

func TestEdgeCountsOnlyItsPresentStatement(t *testing.T) {
	t.Parallel()
	var e Edge
	step := func(what, want string, wantAsk bool, notes ...Note) {
		t.Helper()
		ask := false
		for _, note := range notes {
			data, err := json.Marshal(note)
			must(t, err)
			ask, err = e.Hear(data, true)
			must(t, err)
		}
		n, _, err := shopJudge().Edge(Node{}, &e, always(Access{Granted: true}))
		must(t, err)
		if n.State(0) != want || ask != wantAsk {
			t.Errorf("%s: %s, ask %v; want %s, %v", what, n.State(0), ask, want, wantAsk)
		}
	}
	statement := []byte("{" + strings.Repeat(" ", 2*pieceBytes) + "}")
	note := Note{Run: "r", Sum: SumOf(statement)}
	pieces := note.With(statement)
	step("a piece is lost", NotHeard, true, pieces[0], pieces[2])
	step("all pieces", NoCopy, false, pieces...)
	e.Attachment = 7
	step("a report from before an attach", NotHeard, false, note)
	note.Attachment = 7
	step("a report after it", NoCopy, false, note)
	step("another statement", NotHeard, true, Note{Run: "restored", Sum: 1})
	if _, err := e.Hear(nil, true); err == nil {
		t.Error("a report without a note is taken")
	}
	step("a report without a note", NotHeard, false)
}

func TestTheLaterReportOfAnEdgeCounts(t *testing.T) {
	t.Parallel()
	earlier := Node{Name: "e", Run: "r", Number: 2, Stated: 50, Finished: 1}
	for _, later := range []Node{{Name: "e", Run: "r", Number: 3, Stated: 10}, {Name: "e", Run: "restored", Number: 1, Stated: 60}} {
		for _, both := range [][]Node{{earlier, later}, {later, earlier}} {
			if got := Merge(both); !slices.Equal(got, []Node{later}) {
				t.Errorf("Merge = %+v, want %+v", got, later)
			}
		}
	}
}

func TestPagesHaveAllNodes(t *testing.T) {
	t.Parallel()
	var all Told
	for i := range 2*pageNodes + 1 {
		all.Nodes = append(all.Nodes, Node{Name: fmt.Sprintf("edge-%05d", i)})
	}
	got, err := Pages(Ask{}, inTurn, func(ask Ask) (Told, error) { return all.Page(ask.After), nil })
	if err != nil || !slices.Equal(got.Nodes, all.Nodes) {
		t.Errorf("%d nodes, %v; want %d", len(got.Nodes), err, len(all.Nodes))
	}
}

// Each erasure is finished only when the bytes of a session that it does not name are gone too.
func TestFinishedIncludesOtherSessions(t *testing.T) {
	t.Parallel()
	other, last := session.SessionOf("x", 5), session.SessionOf("x", 1<<32)
	for id, do := range map[string]session.Action{last: session.EraseSession{Earlier: true}, session.ErasureSession: session.EraseLabel{Label: "user=ann"}} {
		must(t, memstore.New().Update(func(tx session.Tx) error {
			rep, err := replica.Open(tx, "edge-1~a")
			must(t, err)
			for i, cmd := range []session.Command{{Session: other, Do: session.OpenSession{}}, {Session: other, Do: session.EraseSession{Forget: true}},
				{Session: last, Do: session.OpenSession{}}, {Session: id, Do: do}} {
				cmd.Space = "shop"
				_, err := rep.Write(tx, replica.Now{Wall: 1000}, cmd)
				if err != nil {
					t.Fatalf("command %d: %v", i, err)
				}
			}
			log, err := Read(tx, "shop")
			must(t, err)
			for _, spared := range []string{other, ""} {
				gone, err := replica.Unpurged(tx, math.MaxInt, func(g replica.Gone) (bool, error) { return g.Session != spared, nil })
				must(t, err)
				for _, g := range gone {
					_, err := purge.Step(tx, g)
					must(t, err)
				}
				for _, want := range []bool{false, spared == ""} { // before and after a compaction
					if got, err := log.Finished(log.entries[0]); got != want || err != nil {
						t.Errorf("%T with %q not purged: finished = %v, %v", do, spared, got, err)
					}
					notes, err := purge.ListNotes(tx, math.MaxInt)
					must(t, errors.Join(err, purge.ClearNotes(tx, notes)))
				}
			}
			return nil
		}))
	}
}

func TestOneSessionIsNotReportedAsItsName(t *testing.T) {
	t.Parallel()
	for e, want := range map[*Entry]string{{Session: "x"}: "x", {Session: "n~~x~~1"}: "n~~x~~1", {Session: "n~~x~~1", earlier: true}: "x"} {
		if got := e.Name(); got != want {
			t.Errorf("%+v is called %q, want %q", e, got, want)
		}
	}
}

func TestEdgeWithoutTheGrantMayHaveACopy(t *testing.T) {
	t.Parallel()
	for statement, want := range map[string]bool{"": true, `{"all":true}`: true, `{"unnamed":true}`: true, `{"spaces":{"shop":null}}`: true, "{}": false} {
		if _, got, err := shopJudge().Edge(Node{Heard: 1}, &Edge{Statement: []byte(statement)}, always(Access{Barred: true})); got != want || err != nil {
			t.Errorf("with the statement %q the edge is listed: %v", statement, got)
		}
	}
}

func shopJudge() *Judge {
	return &Judge{spaces: []string{"shop"}, bySpace: map[string]*asked{"shop": {}}}
}

func always(access Access) Rights { return Rights{To: func(string) Access { return access }} }

func inTurn(count int, do func(int) error) (err error) {
	for i := 0; i < count && err == nil; i++ {
		err = do(i)
	}
	return err
}
