package session

import (
	"errors"
	"testing"
	"time"
)

func TestProtection(t *testing.T) {
	t.Parallel()
	reply := func(id, role, parent string) Action {
		return Append{Messages: []Draft{{ID: id, Role: role, Parent: &parent, Content: []byte(`"x"`)}}}
	}
	imported := func(parent string) Action {
		return Import{Messages: []ImportedMessage{{Draft: Draft{ID: "new", Role: "user", Parent: &parent, Content: []byte(`"x"`)}}}}
	}
	page, agent := &Protection{Roles: []string{"user"}}, &Protection{}
	for name, c := range map[string]struct {
		before  Action // unprotected
		protect *Protection
		id      string
		do      Action
		want    error
	}{
		"reply to the last message":        {nil, page, "s", reply("new", "user", "u3"), nil},
		"beside a reply of another role":   {nil, page, "s", reply("new", "user", "u2"), nil},
		"replaces its own last message":    {nil, page, "s", reply("new", "user", "a2"), nil},
		"hides an answer":                  {nil, page, "s", reply("new", "user", "rule"), ErrProtected},
		"hides an answer that it may say":  {nil, agent, "s", reply("new", "user", "rule"), nil},
		"hides the system message":         {nil, agent, "s", reply("new", "user", ""), ErrProtected},
		"hides one behind a fork":          {reply("late", "developer", "u2"), agent, "s", reply("new", "user", "rule"), ErrProtected},
		"hides it without protection":      {nil, nil, "s", reply("new", "user", ""), nil},
		"edits the system message":         {nil, agent, "s", EditMessage{ID: "rule", Content: []byte(`1`)}, ErrProtected},
		"redacts the system message":       {nil, agent, "s", RedactMessage{ID: "rule"}, ErrProtected},
		"redacts another message":          {nil, agent, "s", RedactMessage{ID: "a2"}, nil},
		"imports at the end":               {nil, page, "s", imported("u3"), nil},
		"imports at the root":              {nil, page, "s", imported(""), ErrProtected},
		"imports into an ended session":    {Move{To: "ended"}, page, "s", imported("u3"), ErrSessionEnded},
		"imports into an expired session":  {ExpireSession{}, page, "s", imported("u3"), ErrSessionExpired},
		"opens a later session":            {nil, page, SessionOf("s", 7), OpenSession{Renew: true}, ErrProtected},
		"opens the name after its end":     {ExpireSession{}, page, "s", OpenSession{Renew: true}, nil},
		"writes to a session that is over": {ClearSession{}, page, "s", reply("new", "user", "u3"), ErrSessionErased},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReplica(t, "a")
			r.do("s", OpenSession{})
			r.do("s", reply("u1", "user", ""))
			r.do("s", reply("rule", "system", "u1"))
			r.do("s", PatchContext{Patch: []byte(`{"a":1}`)}) // a slot without a message
			r.do("s", reply("u2", "user", "rule"))
			r.do("s", reply("a2", "assistant", "u2"))
			r.do("s", reply("u3", "user", "a2"))
			if c.before != nil {
				r.do("s", c.before)
			}
			if _, err := r.try(Command{Space: space, Session: c.id, Do: c.do, Protect: c.protect}); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

// A page replaces its own last message by an imported one with an old date. The model still gets what is written later.
func TestProtectedImportIsNotBackdated(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	r.do("s", Append{Messages: []Draft{{ID: "rule", Role: "system", Content: []byte(`"rule"`)}}})
	r.do("s", Append{Messages: []Draft{say("first")}})
	old := ImportedMessage{
		Draft:  Draft{ID: "new", Role: "user", Parent: new("rule"), Content: []byte(`"second"`)},
		Record: MessageRecord{Said: Said{At: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}},
	}
	if _, err := r.try(Command{Session: "s", Do: Import{Messages: []ImportedMessage{old}}, Protect: &Protection{Roles: []string{"user"}}}); err != nil {
		t.Fatal(err)
	}
	r.do("s", Append{Messages: []Draft{{Role: "system", Content: []byte(`"later"`)}}})
	if got := contents(r.messages("s", Query{Model: true})); got != "rule second later" {
		t.Errorf("the model gets %q", got)
	}
}
