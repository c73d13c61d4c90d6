package author_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// No op of a large clearing removes more than one commit can hold, and a concurrent message stays.
func TestLargeSessionIsClearedInSteps(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	b.PullAll(a)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("stays")}})
	const batch = 5000
	for range session.MaxCleared/batch + 1 {
		a.Do("s", session.Append{Messages: slices.Repeat([]session.Draft{enginetest.Say("old")}, batch)})
	}
	byID := 0
	for _, op := range a.Do("s", session.ClearSession{}).Ops {
		if x, removes := op.Body.(session.Remove); removes && x.Scope == session.OnlyMessages {
			byID += len(x.Messages)
		}
	}
	if byID != batch {
		t.Errorf("%d messages are removed by id, want %d", byID, batch)
	}
	a.PullAll(b)
	if left := a.Messages("s", session.Query{}); len(left) != 1 || string(left[0].Content) != `"stays"` {
		t.Errorf("%d messages are left, want the concurrent one", len(left))
	}
}

// Removing messages by id leaves the tree that a removal with a list of kept messages builds anew.
func TestRemovalByIDLeavesTheSameTree(t *testing.T) {
	t.Parallel()
	for seed := range uint64(100) {
		a, b, _ := enginetest.Indexed(t)
		m := rand.New(rand.NewPCG(seed, 0))
		a.Do("s", session.OpenSession{Order: session.Order(m.IntN(4) / 3)})
		for i := range 25 {
			d := enginetest.Say(fmt.Sprint("word", i))
			d.Role = []string{"user", "assistant", "user", "assistant", "system"}[m.IntN(5)]
			switch n := m.IntN(6); {
			case n == 0 && i > 0:
				d.Parent = new(fmt.Sprint("m", m.IntN(i)))
			case n == 1:
				a.Do("s", session.SetExpiry{In: time.Hour})
			case n == 2:
				call := fmt.Sprint("c", i)
				a.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(fmt.Sprintf(`[{"id":%q,"name":"f"}]`, call))}})
				d = enginetest.ResultOf(call, "", "result")
			}
			d.ID = fmt.Sprint("m", i)
			a.Do("s", session.Append{Messages: []session.Draft{d}})
		}
		b.PullAll(a)
		byID, byRest := session.Remove{}, session.Remove{Scope: session.AllReplaced}
		for _, msg := range a.Messages("s", session.Query{Tree: true}) {
			if msg.ID != "m24" && m.IntN(2) == 0 {
				byID.Messages = append(byID.Messages, msg.ID)
			} else {
				byRest.Keep = append(byRest.Keep, msg.ID)
			}
		}
		emit(a, byID)
		emit(b, byRest)
		for _, q := range []session.Query{{}, {Tree: true}, {Model: true}} {
			if got, want := enginetest.Marshal(t, a.Messages("s", q)), enginetest.Marshal(t, b.Messages("s", q)); got != want {
				t.Fatalf("seed %d: got\n%s\nwant\n%s", seed, got, want)
			}
		}
	}
}

func emit(r *enginetest.Replica, body session.Body) {
	r.TB.Helper()
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		r.TB.Fatal(err)
	}
	w := build.Builder{Tx: r.Tx, Head: m, Cmd: &session.Command{Space: enginetest.Space, Session: "s"}}
	ops, err := w.Ops(r.Env(), []session.Body{body})
	if err == nil {
		_, err = w.Emit(r.Env(), ops)
	}
	if err != nil {
		r.TB.Fatal(err)
	}
}

func TestClearingMakesRoomInAFullText(t *testing.T) {
	t.Parallel()
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	b.PullAll(a)
	b.Do("s", enginetest.Insert("notes", 0, "stays"))
	for range 2 {
		for range session.MaxTextEvents / session.MaxTextInsert {
			a.Do("s", enginetest.Insert("notes", 0, strings.Repeat("x", session.MaxTextInsert)))
		}
		if _, err := a.Try(session.Command{Session: "s", Do: enginetest.Insert("notes", 0, "x")}); !errors.Is(err, session.ErrTextFull) {
			t.Fatalf("an edit of a full text gives %v", err)
		}
		a.Do("s", session.ClearSession{})
	}
	enginetest.SyncAll(a, b)
	b.Do("s", enginetest.Insert("notes", 0, "it "))
	if got := b.Text("s", "notes"); got != "it stays" {
		t.Errorf("the text is %.40q", got)
	}
}
