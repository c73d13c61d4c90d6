package session_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// stores reports whether any record of a replica has a text.
func stores(r *enginetest.Replica, text string) bool {
	for _, value := range r.Tx.Values {
		if bytes.Contains(value, []byte(text)) {
			return true
		}
	}
	return false
}

func TestDefaultLabelsLoseAgainstConcurrentRemovals(t *testing.T) {
	t.Parallel()
	type labels = map[string]string
	guest, signIn := labels{"guest": "yes"}, session.PatchLabels{Set: labels{"user": "ann"}, Remove: []string{"guest"}}
	for name, test := range map[string]struct {
		shared, office, shop []session.Action
		stays                bool
	}{
		"two openings": {nil, []session.Action{session.OpenSession{Labels: guest}, signIn}, []session.Action{session.OpenSession{Labels: guest}}, false},
		"added":        {[]session.Action{session.OpenSession{}}, []session.Action{signIn}, []session.Action{session.AddingLabels(guest)}, false},
		"patched":      {[]session.Action{session.OpenSession{}}, []session.Action{signIn}, []session.Action{session.PatchLabels{Set: guest}}, true},
		"other key": {[]session.Action{session.OpenSession{}},
			[]session.Action{session.PatchLabels{Set: signIn.Set, Remove: []string{"desk"}}}, []session.Action{session.AddingLabels(guest)}, true},
		"both reuse the name": {[]session.Action{session.OpenSession{}, session.ExpireSession{}},
			[]session.Action{session.OpenSession{Renew: true, Labels: guest}, signIn}, []session.Action{session.OpenSession{Renew: true, Labels: guest}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			office, shop, _ := enginetest.Indexed(t)
			for _, do := range test.shared {
				office.Do("s", do)
			}
			shop.PullAll(office)
			for _, do := range test.shop {
				shop.Do("s", do)
			}
			for _, do := range test.office {
				office.Do("s", do)
			}
			enginetest.SyncAll(office, shop)
			want := labels{"user": "ann"}
			if test.stays {
				want["guest"] = "yes"
			}
			for _, r := range []*enginetest.Replica{office, shop} {
				r.Do("s", session.AddingLabels(guest))
				r.WantLabels("s", want)
				ids, err := session.SessionsToCheck(r.Tx, enginetest.Space, session.LabelHash("guest=yes"), "", 0)
				if err != nil || (len(ids) > 0) != test.stays {
					t.Errorf("an erasure of the guests looks at %v, %v", ids, err)
				}
			}
			changes, _, err := views.Changes(office.Tx, enginetest.Space, "s", vclock.Vector{}, 0)
			told := slices.ContainsFunc(changes, func(c session.Change) bool { return bytes.Contains(c.Labels, []byte(`"yes"`)) })
			if err != nil || told != test.stays {
				t.Errorf("followers are told of the label: %v, %v", told, err)
			}
			office.Do("s", session.PatchLabels{Set: guest})
			office.WantLabels("s", labels{"user": "ann", "guest": "yes"})
		})
	}
}

// The erasure of one asker removes the key "user". Another site may have opened the session for another asker.
func TestDepartureSparesTheNameInAnotherOpening(t *testing.T) {
	t.Parallel()
	opening := session.Op{Body: session.Open{Labels: enginetest.User("bob")}}
	for _, requested := range []bool{false, true} {
		removal := session.Op{Dot: vclock.Dot{Origin: "core", Seq: 1}, Body: session.Relabel{Remove: []string{"user"}, Requested: requested}}
		if got := session.BeatsDefault(&removal, &opening, "user"); got != requested {
			t.Errorf("a removal with Requested=%v beats the opening: %v", requested, got)
		}
	}
}

func TestRemovedLabelStaysAwayAfterAnImport(t *testing.T) {
	t.Parallel()
	from, to, _ := enginetest.Indexed(t)
	from.Do("s", session.OpenSession{Labels: map[string]string{"guest": "yes"}})
	from.Do("s", session.PatchLabels{Remove: []string{"guest", "shop"}})
	from.Do("s", session.PatchLabels{Set: map[string]string{"shop": "1"}})
	copied, err := transfer.CopyOf(from.Tx, enginetest.Space, "s", "", 10)
	if err != nil {
		t.Fatal(err)
	}
	head := copied.Session
	to.Do("s", session.Import{Open: &session.ImportedOpening{Said: head.Said, Labels: head.Labels, RemovedLabels: head.RemovedLabels}})
	to.Do("s", session.AddingLabels(map[string]string{"guest": "yes", "desk": "2"}))
	to.WantLabels("s", map[string]string{"shop": "1", "desk": "2"})
}

func TestHiddenMessageIsEmptiedAfterASecondRedaction(t *testing.T) {
	t.Parallel()
	office, shop, late := enginetest.Indexed(t)
	office.Do("s", session.OpenSession{})
	shop.PullAll(office)
	for r, text := range map[*enginetest.Replica]string{office: "card of the office", shop: "card of the shop"} {
		draft := enginetest.Say(text)
		draft.ID = "m"
		r.Do("s", session.Append{Messages: []session.Draft{draft}})
	}
	office.Do("s", session.RedactMessage{ID: "m"})
	late.PullAll(office)
	late.Do("s", session.ClearSession{}) // it takes only the office's message
	office.PullAll(shop)
	if ids, err := session.HiddenMessages(office.Tx, enginetest.Space, "s"); err != nil || !slices.Equal(ids, []string{"m"}) {
		t.Fatalf("the hidden messages are %v, %v; want m", ids, err)
	}
	office.Do("s", session.RedactMessage{ID: "m"})
	if _, err := office.Keyed("s", "third", session.RedactMessage{ID: "m"}); !errors.Is(err, session.ErrMessageRedacted) {
		t.Errorf("a third redaction gives %v, want %v", err, session.ErrMessageRedacted)
	}
	late.PullAll(shop)
	enginetest.SyncAll(office, shop, late)
	for _, r := range []*enginetest.Replica{office, shop, late} {
		r.Scrub("s")
		if stores(r, "card of") || r.Digest("s") != office.Digest("s") {
			t.Errorf("a replica keeps a card, or differs: %s", r.Dump("s"))
		}
	}
}

func TestRemovalOfAClearedElementIsEmptied(t *testing.T) {
	t.Parallel()
	office, shop, late := enginetest.Indexed(t)
	office.Do("s", session.OpenSession{})
	office.Do("s", enginetest.Adjustment(session.SetInsert, "/s", `"cleared card"`))
	shop.PullAll(office)
	office.Do("s", session.ClearSession{})
	shop.Do("s", enginetest.Adjustment(session.SetInsert, "/s", `"stays"`))
	shop.Do("s", enginetest.Adjustment(session.SetInsert, "/s", `"leaves"`))
	shop.Do("s", enginetest.Adjustment(session.SetRemove, "/s", `"cleared card"`))
	shop.Do("s", enginetest.Adjustment(session.SetRemove, "/s", `"leaves"`))
	enginetest.SyncAll(office, shop)
	office.Scrub("s")
	shop.Scrub("s")
	late.PullAll(shop)
	for _, r := range []*enginetest.Replica{office, shop, late} {
		if got := string(r.View("s").Context); got != `{"s":["stays"]}` || stores(r, "cleared card") || r.Digest("s") != office.Digest("s") {
			t.Errorf("the context is %s; the cleared element is stored: %v", got, stores(r, "cleared card"))
		}
	}
}

// The first try decides what a removal follows, also when that try is emptied.
func TestRetryOfAnEmptiedRemovalSparesALaterInsertion(t *testing.T) {
	t.Parallel()
	insert, remove := enginetest.Adjustment(session.SetInsert, "/s", "1"), enginetest.Adjustment(session.SetRemove, "/s", "1")
	office, first, second := enginetest.Indexed(t)
	office.Do("s", session.OpenSession{})
	office.Do("s", insert)
	enginetest.SyncAll(office, first, second)
	office.Do("s", session.ClearSession{})
	first.Retry("s", "k", remove)
	for range 10 { // the insertion is later than the first try
		second.Do("s", insert)
	}
	second.Retry("s", "k", remove)
	office.PullAll(first)
	office.Scrub("s")
	first.PullAll(second)
	second.PullAll(office)
	enginetest.SyncAll(office, first, second)
	for _, r := range []*enginetest.Replica{office, first, second} {
		if got := string(r.View("s").Context); got != `{"s":[1]}` {
			t.Errorf("the context is %s, want the later insertion", got)
		}
	}
}

func TestClearTellsWhichOpsItTook(t *testing.T) {
	t.Parallel()
	office, shop, _ := enginetest.Indexed(t)
	office.Do("s", session.OpenSession{})
	taken := office.Do("s", enginetest.Patch(`{"card":1}`)).Ops[0].Dot
	shop.PullAll(office)
	spared := shop.Do("s", enginetest.Patch(`{"desk":2}`)).Ops[0].Dot
	office.Do("s", session.ClearSession{})
	shop.PullAll(office)
	changes, _, err := views.Changes(shop.Tx, enginetest.Space, "s", vclock.Of(taken, spared), 1)
	if err != nil || len(changes) != 1 || changes[0].Type != "clear" {
		t.Fatalf("got %+v, %v; want a clear", changes, err)
	}
	covers := func(d vclock.Dot) bool { return changes[0].Through[string(d.Origin)] >= uint64(d.Seq) }
	if !covers(taken) || covers(spared) {
		t.Errorf("through is %v; want it to cover %v and not %v", changes[0].Through, taken, spared)
	}
}

// Followers skip the changes of an erased session, and are told of no repeats among them.
func TestRemovedOpOfAnErasedSessionIsToldAsErased(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	put := r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("x")}}).Ops[0]
	r.Do("s", session.EraseSession{})
	if c, err := views.ChangeIn(r.Tx, new(session.Reduced(put, session.Removed))); err != nil || c.Type != "erased" {
		t.Errorf("got the change %+v, %v, want one of the type erased", c, err)
	}
}
