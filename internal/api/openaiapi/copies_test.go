package openaiapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/copies"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// have syncs, and checks the marks and the digests of both sites.
func (s *sites) have(want string) {
	s.t.Helper()
	s.sync()
	var digests [2][32]byte
	for site := range digests {
		if got := strings.NewReplacer("<", "", ">", "").Replace(strings.Join(s.marks(site), " ")); got != want {
			s.t.Fatalf("site %d has %s, want %s", site, got, want)
		}
		s.check(s.nodes[site].node.Update(func(tx session.Tx) (err error) {
			digests[site], err = views.StateDigest(tx, "shop", s.name)
			return err
		}))
	}
	if digests[office] != digests[shop] {
		s.t.Fatalf("the sites have different digests")
	}
}

// moved returns a chat whose second turn is only at the shop.
func (s *sites) moved() []object {
	chat := s.say(office, nil, "<q1>")
	s.sync()
	return s.say(shop, chat, "<q2>")
}

func (s *sites) path(rest string) string { return "sessions/" + s.name + rest }

func ownTurn(question, answer string) []object {
	return []object{says("user", question), says("assistant", answer)}
}

func TestSettling(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*sites){
		"a late redaction of a removed copy reaches the original": func(s *sites) {
			s.settledAtOffice()
			s.redact(shop, "<q2>")
			s.have("q1 a1 a2 q3 a3")
		},
		"the id of a removed copy names the original": func(s *sites) {
			s.say(office, s.moved(), "<q3>")
			id := s.idsOf(office, "<q2>")[0]
			s.sync()
			s.do(shop, "GET", s.path("/messages/"+id), nil).is(200, "q2")
			s.do(shop, "DELETE", s.path("/messages/"+id), nil)
			s.have("q1 a1 a2 q3 a3")
		},
		"an edit of a copy reaches the original": func(s *sites) {
			s.say(office, s.moved(), "<q3>")
			s.do(office, "PATCH", s.path("/messages/"+s.idsOf(office, "<q2>")[0]), object{"content": "<e2>"})
			s.have("q1 a1 e2 a2 q3 a3")
		},
		"an edit outlasts a removal that arrives before the core holds the edit": func(s *sites) {
			id := s.settledAtOffice()
			held := s.version(office)
			s.edit(shop, id, object{"content": "<e2>"})
			s.pull(shop)
			s.dropUnsettled(shop)
			s.scrubHeld(shop, held)
			s.have("q1 a1 e2 a2 q3 a3")
			s.dropUnsettled(shop)
			s.scrub(shop)
			s.keepsEdits(shop, id, 0)
		},
		"an edit outlasts a scrub that runs before the settling": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e2>"})
			s.pull(office)
			s.scrub(office)
			s.have("q1 a1 e2 a2 q3 a3")
			s.keepsEdits(office, id, 0)
		},
		"an edit that waits holds up no redaction": func(s *sites) {
			id := s.settledAtOffice()
			other := s.idsOf(office, "<q1>")[0]
			s.edit(shop, id, object{"content": "<e2>"})
			s.pull(office)
			s.edit(office, other, object{"content": "<e1>"})
			s.redact(office, "<e1>")
			s.keepsEdits(office, other, 0)
			s.keepsEdits(office, id, 1)
			s.redact(office, "<q2>")
			s.keepsEdits(office, id, 0)
			s.have("a1 a2 q3 a3")
		},
		"the second edit of a copy arrives after the first was carried over": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e1>"})
			s.pull(office)
			s.edit(shop, id, object{"content": "<e2>"})
			s.tick()
			s.check(s.nodes[office].settle())
			s.have("q1 a1 e2 a2 q3 a3")
		},
		"the second edit of a copy keeps the metadata of the first": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e1>", "metadata": object{"checked": true}})
			s.edit(shop, id, object{"content": "<e2>"})
			s.have("q1 a1 e2 a2 q3 a3")
			s.do(shop, "GET", s.path("/messages/"+id), nil).is(200, `"checked":true`)
		},
		"a later edit of the original wins over that of a copy": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e1>"})
			s.edit(office, id, object{"content": "<e2>"})
			s.have("q1 a1 e2 a2 q3 a3")
		},
		"an edit of the original keeps the metadata of a copy's earlier edit": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e1>", "metadata": object{"checked": true}})
			s.edit(shop, id, object{"content": "<e2>"})
			s.edit(office, id, object{"content": "<e3>"})
			s.have("q1 a1 e3 a2 q3 a3")
			s.do(shop, "GET", s.path("/messages/"+id), nil).is(200, `"checked":true`)
		},
		"a late edit of a removed copy reaches an ended session": func(s *sites) {
			id := s.settledAtOffice()
			s.edit(shop, id, object{"content": "<e2>"})
			s.tick()
			s.do(office, "POST", s.path("/transitions"), object{"to": "ended"})
			s.have("q1 a1 e2 a2 q3 a3")
			s.do(shop, "GET", s.path(""), nil).is(200, `"state":"ended"`)
		},
		"an edited copy goes in an ended session": func(s *sites) {
			s.say(office, s.moved(), "<q3>")
			s.edit(office, s.idsOf(office, "<q2>")[0], object{"content": "<e2>"})
			s.do(office, "POST", s.path("/transitions"), object{"to": "ended"})
			s.have("q1 a1 e2 a2 q3 a3")
		},
		"a stopped turn stays if the chat has built on it": func(s *sites) {
			stopped, _ := s.overtaken()
			s.say(shop, stopped, "<q4>")
			s.sync()
			if got := slices.Sorted(slices.Values(s.marks(shop))); strings.Join(got, "") != "<a1><a2><a3><a4><q1><q2><q3><q4>" {
				s.t.Fatalf("the shop has %v, want all four turns", got)
			}
		},
		"a stopped turn goes if the next question has seen the overtaking one": func(s *sites) {
			_, anew := s.overtaken()
			s.pull(shop)
			s.say(shop, anew, "<q4>")
			s.have("q1 a1 q3 a3 q4 a4")
		},
		"deleting a response spares the originals of its copies": func(s *sites) {
			for _, synced := range []bool{false, true} {
				*s = s.fresh(s.t)
				response := s.do(office, "POST", "/responses", responsesRequest(append(s.moved(), says("user", "<q3>")))).id()
				if synced {
					s.sync()
				}
				s.do(office, "DELETE", "/responses/"+response, nil)
				s.have("q1 a1 q2 a2")
			}
		},
		"a clearing takes the copies of what it has cleared": func(s *sites) {
			chat := s.moved()
			s.do(shop, "POST", s.path("/clear"), nil)
			s.scrub(shop)
			s.say(office, chat, "<q3>")
			s.have("q3 a3")
		},
		"a reworded question goes with its answer": func(s *sites) {
			chat := s.moved()
			chat[2] = says("user", "<w2>")
			s.say(office, chat, "<q3>")
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"an own turn stays beside the same question of another tab": func(s *sites) {
			s.say(office, append(s.moved()[:2], ownTurn("<q2>", "<o2>")...), "<q3>")
			s.have("q1 a1 q2 a2 q2 o2 q3 a3")
		},
		"own turns with the same answer stay": func(s *sites) {
			chat := s.say(office, nil, "<q1>")
			s.sync()
			s.say(shop, slices.Concat(chat, ownTurn("<o1>", "Please wait.")), "<q2>")
			s.say(office, slices.Concat(chat, ownTurn("<o2>", "Please wait.")), "<q3>")
			s.have("q1 a1 o1 q2 a2 o2 q3 a3")
		},
		"the redaction of an own turn spares the turn of another tab": func(s *sites) {
			s.say(office, append(s.moved()[:2], ownTurn("<o1>", "<o2>")...), "<q3>")
			s.redact(office, "<o1>")
			s.redact(office, "<o2>")
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"settling is no removal, so later own turns are stored": func(s *sites) {
			chat := s.say(office, s.moved(), "<q3>")
			s.sync()
			s.say(shop, append(chat, ownTurn("<o1>", "<o2>")...), "<q4>")
			s.have("q1 a1 q2 a2 q3 a3 o1 o2 q4 a4")
		},
		"the originals arrive while the model answers": func(s *sites) {
			chat := s.moved()
			go func() {
				<-s.model.asked
				s.pull(office)
				s.model.goOn <- struct{}{}
			}()
			s.say(office, chat, slowly+"<q3>")
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"the order of the copies wins over a wrong clock": func(s *sites) {
			chat := s.say(office, nil, "<q1>")
			s.sync()
			before := s.clock.Add(3_600_000) - 3_600_000
			chat = s.say(shop, chat, "<q2>")
			s.clock.Store(before)
			s.say(office, chat, "<q3>")
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"a turn that stored none of the past is listed by its time": func(s *sites) {
			chat := s.say(office, s.moved()[2:], "<q3>")
			s.say(shop, chat[2:], "<q4>")
			s.have("q1 a1 q2 a2 q3 a3 q4 a4")
		},
		"own words are no copy of a redacted answer": func(s *sites) {
			s.say(office, append(s.moved()[:2], says("assistant", "<o1>")), "<q3>")
			s.redact(shop, "<a2>")
			s.have("q1 a1 q2 o1 q3 a3")
		},
		"two cores settle at once": func(s *sites) {
			chat := append(s.say(office, nil, "<q1>"), ownTurn("<o1>", "<o2>")...)
			s.sync()
			s.say(office, s.say(shop, chat, "<q2>"), "<q3>")
			s.pull(office)
			s.pull(shop)
			s.check(s.nodes[shop].settle())
			s.check(s.nodes[office].settle())
			s.have("q1 a1 o1 o2 q2 a2 q3 a3")
		},
		"a turn whose client has left stays if it ended before the next question": func(s *sites) {
			chat := s.say(office, nil, "<q1>")
			s.sync()
			s.leave(office, append(slices.Clone(chat), says("user", slowly+"<q2>")))
			s.model.goOn <- struct{}{}
			s.await(office, "<a2>")
			s.say(shop, chat, "<q3>")
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"a retry of a turn with copies is one turn": func(s *sites) {
			body := responsesRequest(append(s.moved(), says("user", "<q3>")))
			headers := []string{"Causeway-Session", s.name, "Idempotency-Key", s.name}
			s.tick()
			s.nodes[office].do("POST", "/responses", body, headers...).is(200)
			s.pull(office)
			s.check(s.nodes[office].settle())
			s.nodes[shop].do("POST", "/responses", body, headers...).is(200)
			s.have("q1 a1 q2 a2 q3 a3")
		},
		"a batch keeps a message that its site lacked": func(s *sites) {
			s.replaceElsewhere("<s1>", "<q2>", "<q3>")
			s.have("s1 q2 q3")
		},
		"a batch brings no redacted message back": func(s *sites) {
			s.replaceElsewhere("<s1>", "<q2>", "<q3>")
			s.redact(office, "<q2>")
			s.have("s1 q3")
		},
		"a redaction of a batch's copy reaches the original": func(s *sites) {
			s.replaceElsewhere("<s1>", "<q2>", "<q3>")
			s.redact(shop, "<q2>")
			s.have("s1 q3")
		},
		"the summary of a batch is no copy of a redacted message": func(s *sites) {
			s.replaceElsewhere("<s1>", "<q3>")
			s.redact(office, "<q2>")
			s.have("s1 q3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(new(newSites(t)))
		})
	}
}

// An edit of a message that settling removes without a survivor has the same outcome before and after that removal.
func TestEditOfStoppedTurn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		edited  string
		resends bool // the program keeps the stopped question
		then    func(s *sites, id string)
		want    string
	}{
		"the question stays":   {edited: "<q2>", want: "q1 a1 q3 a3 e1"},
		"the answer stays":     {edited: "<a2>", want: "q1 a1 q3 a3 e1"},
		"a resent one is once": {edited: "<q2>", resends: true, want: "q1 a1 e1 q3 a3"},
		"a second edit holds": {edited: "<q2>", want: "q1 a1 q3 a3 e2", then: func(s *sites, id string) {
			s.edit(shop, id, object{"content": "<e2>"})
		}},
		"a redaction holds": {edited: "<q2>", want: "q1 a1 q3 a3", then: func(s *sites, _ string) { s.redact(shop, "<e1>") }},
	} {
		for _, late := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", late ", late), func(t *testing.T) {
				t.Parallel()
				s := new(newSites(t))
				s.overtakenBy(c.resends)
				if late {
					s.settleOffice()
				}
				id := s.idsOf(shop, c.edited)[0]
				s.edit(shop, id, object{"content": "<e1>"})
				if c.then != nil {
					c.then(s, id)
				}
				s.have(c.want)
				if got := s.do(shop, "GET", s.path(""), nil).Body.String(); strings.Contains(got, `"kind":"message"`) {
					t.Errorf("got the session %s, want no conflict about a message", got)
				}
			})
		}
	}
}

// A follower gets an edited message of a stopped turn once, before and after the turn's removal.
func TestFollowerOfEditedStoppedTurn(t *testing.T) {
	t.Parallel()
	s := new(newSites(t))
	s.overtaken()
	s.edit(shop, s.idsOf(shop, "<q2>")[0], object{"content": "<e1>"})
	for _, stage := range []string{"before", "after"} {
		for _, path := range []string{s.path("/changes"), "changes"} {
			changes := unescaped(s.do(shop, "GET", path, nil).Body.String())
			if strings.Count(changes, "<q2>") != 1 || strings.Count(changes, "<e1>") != 1 {
				t.Errorf("%s the sync, %s has %s, want the message and its edit once", stage, path, changes)
			}
		}
		s.sync()
	}
}

// A clearing takes a message of a stopped turn that it had seen, although a site has edited that message meanwhile.
func TestClearingTakesEditedStoppedTurn(t *testing.T) {
	t.Parallel()
	s := new(newSites(t))
	for _, settled := range []bool{false, true} {
		*s = s.fresh(t)
		s.overtaken()
		s.pull(office)
		if settled {
			s.settleOffice()
		}
		s.do(office, "POST", s.path("/clear"), nil)
		s.edit(shop, s.idsOf(shop, "<q2>")[0], object{"content": "<e1>"})
		s.have("")
	}

	*s = s.fresh(t) // the core gets the edit first
	s.overtaken()
	s.pull(office)
	s.edit(office, s.idsOf(office, "<q2>")[0], object{"content": "<e1>"})
	s.do(shop, "POST", s.path("/clear"), nil)
	s.have("q3 a3")
}

// settleOffice does the part of a sync that happens at the core.
func (s *sites) settleOffice() {
	s.pull(office)
	s.check(s.nodes[office].settle())
	s.scrub(office)
}

// settledAtOffice returns the id of a copy of <q2> that the office has removed, and that the shop still has.
func (s *sites) settledAtOffice() string {
	chat := s.say(office, nil, "<q1>")
	s.sync()
	s.say(shop, s.say(office, chat, "<q2>"), "<q3>")
	s.settleOffice()
	return s.idsOf(shop, "<q2>")[0]
}

func (s *sites) edit(site int, id string, body object) {
	s.tick()
	s.do(site, "PATCH", s.path("/messages/"+id), body)
}

// dropUnsettled does what the sweep of an edge does about hearsay.
func (s *sites) dropUnsettled(site int) {
	s.check(s.nodes[site].node.Update(func(tx session.Tx) error {
		return tx.Delete(session.Unsettled{Space: "shop", Session: s.name}.Key())
	}))
}

// keepsEdits checks how many edits of a message have their text in the store of a site.
func (s *sites) keepsEdits(site int, id string, want int) {
	s.t.Helper()
	var got int
	s.check(s.nodes[site].node.Update(func(tx session.Tx) error {
		head, err := session.HeadAt(tx, "shop", s.name)
		src := session.Source{Reader: tx, Space: "shop", Session: s.name, Head: head}
		for slot := uint64(1); err == nil && slot <= head.Slots; slot++ {
			var op session.Op
			op, err = src.OpInSlot(slot)
			if x, _ := op.Body.(session.Edit); x.Message == id && op.Fate == session.Intact {
				got++
			}
		}
		return err
	}))
	if got != want {
		s.t.Fatalf("site %d stores %d edits of %s, want %d", site, got, id, want)
	}
}

// overtaken leaves the turn <q2> at the shop, and asks <q3> at the office meanwhile. It returns the chat with either turn.
func (s *sites) overtaken() (stopped, anew []object) { return s.overtakenBy(false) }

// overtakenBy is overtaken for a program that may resend the stopped question.
func (s *sites) overtakenBy(resends bool) (stopped, anew []object) {
	chat := s.say(office, nil, "<q1>")
	s.sync()
	s.tick()
	stopped = append(slices.Clone(chat), says("user", slowly+"<q2>"))
	s.leave(shop, stopped)
	if resends {
		chat = slices.Clone(stopped)
	}
	anew = s.ask(office, append(chat, says("user", "<q3>"))...)
	s.model.goOn <- struct{}{}
	s.await(shop, "<a2>")
	return append(stopped, says("assistant", "Answer <a2>")), anew
}

// replaceElsewhere says three things at the office, and replaces the history at the shop, which has only the first.
func (s *sites) replaceElsewhere(history ...string) {
	s.do(office, "POST", "sessions", object{"id": s.name})
	for i, text := range []string{"<q1>", "<q2>", "<q3>"} {
		s.do(office, "POST", s.path("/messages"), says("user", text))
		s.tick()
		if i == 0 {
			s.sync()
		}
	}
	var messages []object
	for _, text := range history {
		messages = append(messages, says("user", text))
	}
	s.do(shop, "POST", "batch", object{"writes": []object{{"session": s.name, "type": "clear"},
		{"session": s.name, "type": "append", "body": object{"messages": messages}}}})
}

// countingReader counts the records that are read one by one.
type countingReader struct {
	session.Reader
	gets int
}

func (r *countingReader) Get(key []byte) ([]byte, error) {
	r.gets++
	return r.Reader.Get(key)
}

// In a long session the search reads no more than in a short one, and the removal gives no order. The model gets all turns.
func TestSettlingInLongSession(t *testing.T) {
	t.Parallel()
	var gets []int
	for _, hundreds := range []int{11, 22} {
		s := newSites(t)
		s.do(office, "POST", "sessions", object{"id": s.name})
		for range hundreds {
			s.do(office, "POST", s.path("/messages"), object{"messages": slices.Repeat(ownTurn("Hi", "Hello"), 50)})
		}
		s.say(office, s.moved(), "<q3>")
		s.pull(office)
		s.check(s.nodes[office].node.Update(func(tx session.Tx) error {
			notes, err := session.UnsettledFrom(tx, nil, -1)
			s.check(err)
			r := &countingReader{Reader: tx}
			cmds, err := copies.Next(r, notes[0], "core")
			gets = append(gets, r.gets)
			if len(cmds) != 1 || len(cmds[0].Rewrite.Replaces) != 2 || cmds[0].Rewrite.Keep != nil {
				t.Errorf("got the commands %+v, want a removal of two copies without an order", cmds)
			}
			return err
		}))
		s.sync()
		tail := s.messages(shop, "&tail=true")
		view := s.do(shop, "GET", s.path(fmt.Sprint("/messages?view=model&last=20&branch=", tail[len(tail)-1]["id"])), nil)
		for door, got := range map[string][]string{"list": marksIn(tail), "model": marksIn(unescaped(view.Body.String()))} {
			if want := []string{"<q1>", "<a1>", "<q2>", "<a2>", "<q3>", "<a3>"}; !slices.Equal(got, want) {
				t.Errorf("the %s has %v, want %v", door, got, want)
			}
		}
	}
	if gets[0] != gets[1] {
		t.Errorf("the search reads %v records in a long and a longer session, want equally many", gets)
	}
}

func unescaped(json string) string {
	return strings.NewReplacer(`\u003c`, "<", `\u003e`, ">").Replace(json)
}

// A program that keeps only the last answer, and rewords it, has no greeting.
func TestRewordedAnswerIsNoGreeting(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	s.say(office, []object{says("assistant", "Welcome <o1>")}, "<q1>")
	s.say(office, []object{says("assistant", "Assistant: Answer <a1>")}, "<q2>")
	s.have("o1 q1 a1 q2 a2")
}

// The program's own answer may be the redacted one in other words, so it goes. That guess must not move the shop's later turns.
func TestGuessedCopyMovesNoTurn(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	chat := s.say(office, nil, "<q1>")
	s.sync()
	s.say(shop, s.say(shop, chat, "<q2>"), "<q3>")
	s.redact(shop, "<a2>")
	chat = s.say(office, chat, "<q4>")
	s.say(office, append(chat, ownTurn("<o1>", "<o2>")...), "<q5>")
	s.have("q1 a1 q2 q3 a3 q4 a4 o1 q5 a5")
}

// The shop stores a turn when the model has finished, although the client has left and has had its next turn at the office.
func TestLeftTurnStandsWhereItBegan(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	chat := s.moved()
	s.redact(office, "<q1>") // so the office stores no copy of what it has not seen
	s.tick()
	chat = append(chat, says("user", slowly+"<q3>"))
	s.leave(shop, chat)
	chat = s.ask(office, append(chat, says("user", "<q4>"))...)
	s.model.goOn <- struct{}{}
	s.await(shop, "<a3>")
	s.say(shop, chat, "<q5>")
	s.have("a1 q2 a2 q3 a3 q4 a4 q5 a5")
}

// The other half of the turn shows whose copy a redacted message is, also if the program has wrapped that half.
func TestRedactedHalfOfRewordedCopy(t *testing.T) {
	t.Parallel()
	for redacted, want := range map[string]string{"<q1>": "a1 q2 a2", "<a1>": "q1 q2 a2"} {
		s := newSites(t)
		s.say(office, nil, "Question <q1>")
		s.say(shop, ownTurn("In short: Question <q1>", "In short: Answer <a1>"), "<q2>")
		s.redact(shop, redacted)
		s.have(want)
	}
}

// The program has sent the shop's turn to the office before, which did not store it. So its own later words are no copy of that turn.
func TestOwnWordsAreNoCopyOfAnUnmatchedTurn(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	chat := s.moved()
	s.say(office, nil, "<q3>") // a second tab, behind which the office stores no copies
	chat = s.say(office, chat, "<q4>")
	s.say(office, append(chat, ownTurn("<o1>", "<o2>")...), "<q5>")
	s.redact(shop, "<q2>")
	s.have("q1 a1 a2 q3 a3 q4 a4 o1 o2 q5 a5")
}

// Both sites get a result as hearsay, and the office also gets its call so. The office's slow clock makes its copies the earlier ones.
func TestResentResultStaysWithTheModelsCall(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	chat := s.say(office, nil, "<q1>")
	s.sync()
	chat = s.say(shop, chat, lookUp+"<q2>")
	id, _ := callIn(chat[len(chat)-1])
	chat = append(chat, object{"role": "tool", "tool_call_id": id, "content": "<r2>"}, says("assistant", "<o1>"))
	before := s.clock.Load()
	s.clock.Add(60_000)
	chat = s.say(shop, chat, "<q3>")
	s.clock.Store(before)
	s.say(office, chat, "<q4>")
	s.have("q1 a1 q2 c2 r2 o1 q3 a3 q4 a4")
}
