package openaiapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/copies"
)

// respond sends a history and a question to Responses, with more headers. It returns the response's id and the longer history,
// in which the answer has its item id.
func (s *sites) respond(site int, history []object, question string, headers ...string) (string, []object) {
	s.t.Helper()
	s.tick()
	history = append(slices.Clip(history), says("user", question))
	a := s.nodes[site].do("POST", "/responses", object{"model": "chat", "input": history, "user": s.name}, headers...).is(200)
	return a.id(), append(history, a.said()...)
}

// sessionsWith counts the chains of the person that show a mark at a site.
func (s *sites) sessionsWith(site int, mark string) (count int) {
	f := s.nodes[site]
	for _, rest := range strings.Split(f.get("sessions?label=user="+s.name).is(200).Body.String(), `"id":"chain_`)[1:] {
		name, _, _ := strings.Cut(rest, `"`)
		if strings.Contains(unescaped(f.get("sessions/chain_"+name+"/messages?view=tree").is(200).Body.String()), mark) {
			count++
		}
	}
	return count
}

// chainsHave syncs, and checks in how many chains both sites show each mark.
func (s *sites) chainsHave(want map[string]int) {
	s.t.Helper()
	s.sync()
	for site := range 2 {
		for mark, count := range want {
			if got := s.sessionsWith(site, mark); got != count {
				s.t.Fatalf("site %d shows %s in %d chains, want %d", site, mark, got, count)
			}
		}
	}
}

func (s *sites) deleteResponse(site int, id string) {
	s.nodes[site].do("DELETE", "/responses/"+id, nil).is(200)
	at, _ := session.ParseItemID(id)
	chain := *s
	chain.name = at.Session
	chain.scrub(site)
}

// The office is the core. So either the copy or the deletion reaches it last.
func TestDeletionReachesCopiesOfAnotherSite(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(s *sites, deleting, copying int){
		"a fork and its fork": func(s *sites, deleting, copying int) {
			first, begun := s.respond(deleting, nil, "<q1>")
			s.respond(deleting, begun, "<q2>")
			s.sync()
			_, fork := s.respond(copying, withoutIDs(begun), "<q3>")
			s.respond(copying, withoutIDs(fork), "<q4>")
			s.respond(copying, withoutIDs(fork), "<q5>")
			s.respond(copying, nil, "<q1>") // equal words in another chat are no copy
			s.check(s.nodes[office].settle())
			s.deleteResponse(deleting, first)
			s.chainsHave(map[string]int{"<q1>": 1, "<a1>": 1, "<q2>": 1, "<q3>": 2, "<a3>": 2, "<q5>": 1})
		},
		"the deletion of a fork's response leaves the originals": func(s *sites, deleting, copying int) {
			_, begun := s.respond(copying, nil, "<q1>")
			s.respond(copying, begun, "<q2>")
			s.sync()
			forked, _ := s.respond(deleting, withoutIDs(begun), "<q3>")
			s.deleteResponse(deleting, forked)
			s.chainsHave(map[string]int{"<q1>": 1, "<a1>": 1, "<q3>": 0})
		},
		"the copying site lacks the chain": func(s *sites, deleting, copying int) {
			_, chat := s.respond(deleting, nil, "<q1>")
			second, chat := s.respond(deleting, chat, "<q2>")
			_, fork := s.respond(copying, chat, "<q3>")
			s.respond(copying, withoutIDs(fork), "<q4>")
			s.respond(copying, withoutIDs(fork), "<q5>")
			s.deleteResponse(deleting, second)
			s.chainsHave(map[string]int{"<q1>": 3, "<a1>": 3, "<q2>": 0, "<a2>": 0, "<q3>": 2})
		},
		"the copying site lacks the fork that the chat continues": func(s *sites, deleting, copying int) {
			_, begun := s.respond(deleting, nil, "<q1>")
			s.sync()
			s.respond(deleting, begun, "<q2>")
			forked, fork := s.respond(deleting, withoutIDs(begun), "<q3>")
			s.respond(copying, fork, "<q4>")
			s.deleteResponse(deleting, forked)
			s.chainsHave(map[string]int{"<q2>": 1, "<q3>": 0, "<a3>": 0, "<q4>": 1})
		},
		"the fork copies hearsay": func(s *sites, deleting, copying int) {
			_, chat := s.respond(deleting, nil, "<q1>")
			s.sync()
			second, chat := s.respond(deleting, chat, "<q2>")
			s.respond(copying, withoutIDs(chat), "<q3>")
			s.respond(copying, withoutIDs(chat), "<q4>")
			s.deleteResponse(deleting, second)
			s.chainsHave(map[string]int{"<q1>": 2, "<q2>": 0, "<a2>": 0, "<q3>": 1, "<q4>": 1})
		},
		"only an answer is redacted, through the HTTP API": func(s *sites, deleting, copying int) {
			_, chat := s.respond(deleting, nil, "<q1>")
			s.respond(copying, chat, "<q2>")
			at, _ := session.ParseItemID(chat[1]["id"].(string))
			s.nodes[deleting].do("DELETE", "sessions/"+at.Session+"/messages/"+at.Message, nil)
			s.chainsHave(map[string]int{"<q1>": 2, "<a1>": 0, "<q2>": 1})
		},
	} {
		for deleting := range 2 {
			t.Run(fmt.Sprint(name, ", deleted at site ", deleting), func(t *testing.T) {
				t.Parallel()
				test(new(newSites(t)), deleting, 1-deleting)
			})
		}
	}
}

// movedWithIDs has the turn <q2> only at the shop, and its copy at the office. The program sends the ids of the answers.
func (s *sites) movedWithIDs(own ...object) {
	_, chat := s.respond(office, nil, "<q1>", "Causeway-Session", s.name)
	s.sync()
	_, chat = s.respond(shop, chat, "<q2>", "Causeway-Session", s.name)
	s.respond(office, append(chat, own...), "<q3>", "Causeway-Session", s.name)
}

// called returns a chat that ends with a call which only the shop has, and with its result.
func (s *sites) called() []object {
	chat := s.say(office, nil, "<q1>")
	s.sync()
	chat = s.say(shop, chat, lookUp+"<q2>")
	id, _ := callIn(chat[len(chat)-1])
	s.tick()
	return append(chat, object{"role": "tool", "tool_call_id": id, "content": "<r2>"})
}

func (s *sites) clear(site int) {
	s.do(site, "POST", s.path("/clear"), nil)
	s.scrub(site)
}

// modelGets checks the marks in the view for a model, and that this view has one result.
func (s *sites) modelGets(want string) {
	s.t.Helper()
	view := unescaped(s.do(shop, "GET", s.path("/messages?view=model"), nil).Body.String())
	got := strings.NewReplacer("<", "", ">", "").Replace(strings.Join(marksIn(view), " "))
	if got != want || strings.Count(view, `"role":"tool"`) != 1 {
		s.t.Fatalf("the model gets %s, want %s with one result: %s", got, want, view)
	}
}

func TestIDsTellCopies(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*sites){
		"a clearing of a copy reaches the original": func(s *sites) {
			s.movedWithIDs()
			s.clear(office)
			s.have("")
		},
		"a redaction of both halves of a copy reaches the original": func(s *sites) {
			s.movedWithIDs(ownTurn("<o1>", "<o2>")...)
			s.redact(office, "<q2>")
			s.redact(office, "<a2>")
			s.have("q1 a1 o1 o2 q3 a3")
		},
		"a clearing of a copy spares the turn of another tab": func(s *sites) {
			s.movedWithIDs()
			s.say(shop, nil, "<q4>")
			s.clear(office)
			s.have("q4 a4")
		},
		"without an id a cleared copy takes no original along": func(s *sites) {
			s.say(office, s.moved(), "<q3>")
			s.clear(office)
			s.have("q2 a2")
		},
		"a clearing of a call's copy reaches the call and its result": func(s *sites) {
			s.say(office, s.ask(shop, s.called()...)[:5], "<q3>")
			s.clear(office)
			s.have("a2") // the office never had it
		},
		"a call is once if later messages came with its result": func(s *sites) {
			s.say(office, s.called(), "<q3>")
			s.have("q1 a1 q2 c2 r2 q3 a3")
			s.modelGets("q1 a1 q2 c2 r2 q3 a3")
		},
		"a call is once if its id is used in every turn": func(s *sites) {
			chat := s.say(office, s.called(), "<q3>")
			s.say(office, chat, lookUp+"<q2>") // this call has no result yet
			s.have("q1 a1 q2 c2 r2 q3 a3 q2 c2")
		},
		"a call keeps its arguments if its copy has none": func(s *sites) {
			chat := s.called()
			s.ask(office, chat[2:]...) // the history lacks the office's last answer
			s.have("q1 a1 q2 c2 r2 a2")
			s.modelGets("q1 a1 q2 c2 r2 a2")
		},
		"the result of the original arrives late": func(s *sites) {
			chat := s.called()
			s.say(office, chat, "<q3>")
			s.settleOffice()
			s.ask(shop, chat...)
			s.sync()
			if got := strings.Join(slices.Sorted(slices.Values(s.marks(shop))), ""); got != "<a1><a2><a3><c2><q1><q2><q3><r2>" {
				s.t.Fatalf("the shop has %s, want each message once", got)
			}
		},
		"a second result keeps its own call": func(s *sites) {
			chat := s.called()
			s.ask(shop, chat...)
			chat[4] = object{"role": "tool", "tool_call_id": chat[4]["tool_call_id"], "content": "<r9>"}
			s.say(office, chat, "<q3>")
			s.have("q1 a1 q2 c2 r2 a2 c2 r9 q3 a3")
		},
		"two cores move one result": func(s *sites) {
			s.say(office, s.called(), "<q3>")
			s.pull(office)
			s.pull(shop)
			s.check(s.nodes[shop].settle())
			s.check(s.nodes[office].settle())
			s.have("q1 a1 q2 c2 r2 q3 a3")
		},
		"a redacted result is moved without its text": func(s *sites) {
			s.say(office, s.called(), "<q3>")
			s.redact(office, "<r2>")
			s.have("q1 a1 q2 c2 q3 a3")
		},
		"the deletion of a response takes its moved result": func(s *sites) {
			response := s.do(office, "POST", "/responses", responsesRequest(append(s.called(), says("user", "<q3>")))).id()
			s.sync()
			s.do(office, "DELETE", "/responses/"+response, nil)
			s.have("q1 a1 q2 c2")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(new(newSites(t)))
		})
	}
}

func TestLateEditOfRemovedCopyIsKept(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(s *sites, id string){
		"an outranked edit is in the changes": func(s *sites, id string) {
			s.edit(shop, id, object{"content": "<e1>"})
			s.edit(shop, id, object{"content": "<e2>"})
			s.edit(office, id, object{"content": "<e3>"})
			s.have("q1 a1 e3 a2 q3 a3")
			changes := unescaped(s.do(office, "GET", s.path("/changes"), nil).Body.String())
			if strings.Count(changes, "<e1>") != 1 || strings.Count(changes, "<e2>") != 1 {
				s.t.Fatalf("the changes are %s, want each edit of the copy once", changes)
			}
		},
		"a pin of the copy hides no edit": func(s *sites, id string) {
			s.edit(office, id, object{"content": "<e1>"})
			s.edit(shop, id, object{"pinned": true})
			s.have("q1 a1 e1 a2 q3 a3")
			s.do(shop, "GET", s.path("/messages/"+id), nil).is(200, `"pinned":true`)
		},
		"carrying an edit over undoes no newer one": func(s *sites, id string) {
			s.edit(shop, id, object{"content": "<e1>"})
			s.pull(office)
			var cmds []session.Command
			s.check(s.nodes[office].node.Update(func(tx session.Tx) (err error) {
				cmds, err = copies.Next(tx, session.Unsettled{Space: "shop", Session: s.name, From: 1}, "core")
				return err
			}))
			s.edit(office, id, object{"content": "<e2>"})
			if _, err := s.nodes[office].node.Write(s.nodes[office].t.Context(), cmds[0], service.Local); err == nil {
				s.t.Fatalf("the node has taken %+v after a newer edit", cmds[0])
			}
			s.have("q1 a1 e2 a2 q3 a3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := new(newSites(t))
			test(s, s.settledAtOffice())
		})
	}
}
