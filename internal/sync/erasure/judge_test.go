package erasure

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/protocol/replica"
)

var annsLabel = session.LabelHash("user=ann")

// erasedIn returns a store in whose spaces Ann was erased twice, among other people. All bytes are removed.
func erasedIn(t *testing.T, spaces []string, others int) *memstore.Mem {
	mem := memstore.New()
	must(t, migrate.AtStart(mem.Update, false))
	must(t, migrate.InBackground(migrate.Host{View: mem.View, Update: mem.Update, RecordUploads: func() error { return nil }}))
	must(t, mem.Update(func(tx session.Tx) error {
		rep, err := replica.Open(tx, "core-1~a")
		must(t, err)
		for _, space := range spaces {
			for i, user := range slices.Concat([]string{"ann"}, slices.Repeat([]string{"bob"}, others), []string{"ann", "cy"}) {
				for _, cmd := range []session.Command{
					{Session: fmt.Sprint("s", i), Do: session.OpenSession{Labels: map[string]string{"user": user}}},
					{Session: session.ErasureSession, Do: session.EraseLabel{Label: "user=" + user}},
				} {
					cmd.Space = space
					_, err := rep.Write(tx, replica.Now{Wall: uint64(1000 + i)}, cmd)
					must(t, err)
				}
			}
		}
		gone, err := replica.Unpurged(tx, math.MaxInt, nil)
		must(t, err)
		for _, g := range gone {
			_, err := purge.Step(tx, g)
			must(t, err)
		}
		notes, err := purge.ListNotes(tx, math.MaxInt)
		must(t, err)
		return purge.ClearNotes(tx, notes)
	}))
	return mem
}

func TestReportOnALabelReadsNoOtherRequest(t *testing.T) {
	t.Parallel()
	must(t, erasedIn(t, []string{"shop"}, 3).View(func(r session.Reader) error {
		whole, err := Read(r, "shop")
		must(t, err)
		for _, label := range []session.Digest{annsLabel, session.LabelHash("user=bob"), session.LabelHash("user=nobody")} {
			part, err := ReadFor(r, "shop", label)
			must(t, err)
			got, count := part.OfLabel(label)
			want, wantCount := whole.OfLabel(label)
			if count != wantCount || (got == nil) != (want == nil) || got != nil && part.Ref(got) != whole.Ref(want) {
				t.Errorf("got %+v and %+v, want %+v and %+v", got, count, want, wantCount)
			}
		}
		return nil
	}))
	mem := erasedIn(t, []string{"shop"}, 0)
	must(t, mem.Update(func(tx session.Tx) error {
		rep, err := replica.Open(tx, "core-1~b")
		must(t, err)
		for i := range 100 { // people without a session in this space
			_, err := rep.Write(tx, replica.Now{Wall: 2000}, session.Command{Space: "shop", Session: session.ErasureSession, Do: session.EraseLabel{Label: fmt.Sprint("user=", i)}})
			must(t, err)
		}
		log, err := ReadFor(tx, "shop", annsLabel)
		if len(log.entries) > 6 {
			t.Errorf("%d erasures were read", len(log.entries))
		}
		return err
	}))
}

// One question about many spaces gives each edge the least advanced of its states in the single spaces.
func TestSurveyAgreesWithEachSpace(t *testing.T) {
	t.Parallel()
	spaces := []string{"a", "b", "c", "d"}
	must(t, erasedIn(t, spaces, 1).View(func(r session.Reader) error {
		var requests []SpaceRef
		finished := map[string]Marks{}
		for _, space := range spaces {
			log, err := Read(r, space)
			must(t, err)
			e, _ := log.OfLabel(annsLabel)
			requests = append(requests, SpaceRef{space, log.Ref(e)})
			finished[space], err = log.Marks()
			must(t, err)
		}
		all, err := NewJudge(r, AskAbout(annsLabel, requests))
		must(t, err)
		seen := map[string]bool{}
		for seed := range 3000 {
			drawn := rapid.Custom(func(rt *rapid.T) drawnEdge { return drawEdge(rt, spaces, finished) }).Example(seed)
			want := ""
			for _, request := range requests {
				if state := drawn.stateIn(request.Space); state != "" && (want == "" || CompareStates(state, want) < 0) {
					want = state
				}
			}
			n, concerned, err := all.Edge(drawn.node, &drawn.edge, drawn.rights)
			must(t, err)
			if got := n.State(0); concerned != (want != "") || concerned && got != want {
				t.Fatalf("%+v with %s is %s (concerned: %v), want %q", drawn, drawn.edge.Statement, got, concerned, want)
			}
			seen[want] = true
		}
		if len(seen) < 6 {
			t.Errorf("only the states %v were met", seen)
		}
		return nil
	}))
}

type drawnEdge struct {
	node   Node
	edge   Edge
	stated *Statement
	rights Rights
}

func drawEdge(rt *rapid.T, spaces []string, finished map[string]Marks) (d drawnEdge) {
	is := func(what string) bool { return rapid.Bool().Draw(rt, what) }
	seldom := func(what string) bool { return is(what) && is("really "+what) }
	heard, access := is("heard"), map[string]Access{}
	s := Statement{Spaces: map[string]Marks{}, All: seldom("all"), Unnamed: seldom("unnamed")}
	for _, space := range append([]string{"other"}, spaces...) {
		access[space] = Access{Stranger: !heard && is("stranger"), Granted: is("granted"), Barred: is("barred")}
		if access[space].Granted {
			d.rights.Named = append(d.rights.Named, space)
		}
		if seldom("holds") {
			s.Spaces[space] = nil
			if !seldom("not finished") {
				s.Spaces[space] = finished[space]
			}
		}
	}
	d.rights.To, d.rights.Limited = func(space string) Access { return access[space] }, is("limited")
	d.node.Revoked = seldom("revoked")
	if heard {
		d.node.Heard, d.node.Connected, d.edge.Attachment = 1, is("connected"), session.BoolNumber(seldom("attached"))
	}
	if heard && !seldom("not stated") {
		d.stated = &s
		d.edge.Statement, _ = json.Marshal(s)
	}
	return d
}

// stateIn is the rule for one space, written out. It returns "" if the space does not concern the edge.
func (d *drawnEdge) stateIn(space string) string {
	n, access, s := d.node, d.rights.To(space), d.stated
	concerned := access.Granted || n.Heard != 0
	if s != nil {
		marks, holds := s.Spaces[space]
		n.Finished = session.BoolNumber(marks != nil)
		n.NoCopy = !holds && d.edge.Attachment == 0 && !s.Unnamed && (!s.All || access.Barred && n.Connected)
		concerned = holds || access.Granted || s.All || s.Unnamed && access.Barred
	}
	if !concerned || access.Stranger {
		return ""
	}
	return n.State(0)
}

// Only the last of many spaces is unfinished at the edge. No way of asking may miss that.
func TestEachSpaceIsAskedAbout(t *testing.T) {
	t.Parallel()
	var requests []SpaceRef
	for i := range 20_000 {
		requests = append(requests, SpaceRef{fmt.Sprintf("store-%05d", i), Ref{ID: "core-1~k3x9a0qz.1", Parts: math.MaxUint64}})
	}
	for name, knowsAlso := range map[string]bool{"all spaces": true, "only the first": false} {
		asked, messages := map[string]int{}, 0
		told, err := Pages(AskAbout(annsLabel, requests), inTurn, func(ask Ask) (Told, error) {
			messages++
			if !knowsAlso {
				ask.Also = nil
			}
			data, err := json.Marshal(ask)
			if len(data) > 1<<20 {
				t.Errorf("a question has %d bytes", len(data))
			}
			for _, space := range ask.Spaces() {
				asked[space]++
			}
			done := session.BoolNumber(!slices.Contains(ask.Spaces(), "store-19999"))
			return Told{Nodes: []Node{{Name: "edge", Finished: done}}, Also: len(ask.Also)}, err
		})
		if !knowsAlso {
			if err == nil {
				t.Errorf("%s: an answer that leaves spaces out is taken", name)
			}
			continue
		}
		must(t, err)
		if len(asked) != len(requests) || !slices.Equal(told.Nodes, []Node{{Name: "edge"}}) || messages > 4 {
			t.Errorf("%s: %d spaces in %d messages give %+v", name, len(asked), messages, told.Nodes)
		}
	}
}
