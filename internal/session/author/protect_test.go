package author_test

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestProtection(t *testing.T) {
	t.Parallel()
	reply := func(id, role, parent string) session.Action {
		return session.Append{Messages: []session.Draft{{ID: id, Role: role, Parent: &parent, Content: []byte(`"x"`)}}}
	}
	imported := func(parent string) session.Action {
		return session.Import{Messages: []session.ImportedMessage{{ID: "new", Role: "user", Parent: &parent, Content: []byte(`"x"`)}}}
	}
	page, agent := &session.Protection{Roles: []string{"user"}}, &session.Protection{}
	for name, c := range map[string]struct {
		before  session.Action // unprotected
		protect *session.Protection
		id      string
		do      session.Action
		want    error
	}{
		"reply to the last message":        {nil, page, "s", reply("new", "user", "u3"), nil},
		"beside a reply of another role":   {nil, page, "s", reply("new", "user", "u2"), nil},
		"replaces its own last message":    {nil, page, "s", reply("new", "user", "a2"), nil},
		"hides an answer":                  {nil, page, "s", reply("new", "user", "rule"), session.ErrProtected},
		"hides an answer that it may say":  {nil, agent, "s", reply("new", "user", "rule"), nil},
		"hides the system message":         {nil, agent, "s", reply("new", "user", ""), session.ErrProtected},
		"hides one behind a fork":          {reply("late", "developer", "u2"), agent, "s", reply("new", "user", "rule"), session.ErrProtected},
		"hides it without protection":      {nil, nil, "s", reply("new", "user", ""), nil},
		"edits the system message":         {nil, agent, "s", session.EditMessage{ID: "rule", Content: []byte(`1`)}, session.ErrProtected},
		"redacts the system message":       {nil, agent, "s", session.RedactMessage{ID: "rule"}, session.ErrProtected},
		"redacts another message":          {nil, agent, "s", session.RedactMessage{ID: "a2"}, nil},
		"imports at the end":               {nil, page, "s", imported("u3"), nil},
		"imports at the root":              {nil, page, "s", imported(""), session.ErrProtected},
		"imports into an ended session":    {session.Move{To: "ended"}, page, "s", imported("u3"), session.ErrSessionEnded},
		"imports into an expired session":  {session.ExpireSession{}, page, "s", imported("u3"), session.ErrSessionExpired},
		"opens a later session":            {nil, page, session.SessionOf("s", 7), session.OpenSession{Renew: true}, session.ErrProtected},
		"opens the name after its end":     {session.ExpireSession{}, page, "s", session.OpenSession{Renew: true}, nil},
		"writes to a session that is over": {session.ClearSession{}, page, "s", reply("new", "user", "u3"), session.ErrSessionErased},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := enginetest.NewReplica(t, "a")
			enginetest.ClearTheOldWay(r)
			r.Do("s", session.OpenSession{})
			r.Do("s", reply("u1", "user", ""))
			r.Do("s", reply("rule", "system", "u1"))
			r.Do("s", session.PatchContext{Patch: []byte(`{"a":1}`)}) // a slot without a message
			r.Do("s", reply("u2", "user", "rule"))
			r.Do("s", reply("a2", "assistant", "u2"))
			r.Do("s", reply("u3", "user", "a2"))
			if c.before != nil {
				r.Do("s", c.before)
			}
			if _, err := r.Try(session.Command{Space: enginetest.Space, Session: c.id, Do: c.do, Protect: c.protect}); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

// A page replaces its own last message by an imported one with an old date. The model still gets what is written later.
func TestProtectedImportIsNotBackdated(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{{ID: "rule", Role: "system", Content: []byte(`"rule"`)}}})
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("first")}})
	old := session.ImportedMessage{
		ID: "new", Role: "user", Parent: new("rule"), Content: []byte(`"second"`),
		Record: session.MessageRecord{Said: session.Said{Actor: "tester", At: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}},
	}
	if _, err := r.Try(session.Command{Session: "s", Do: session.Import{Messages: []session.ImportedMessage{old}},
		Protect: &session.Protection{Roles: []string{"user"}}}); err != nil {
		t.Fatal(err)
	}
	r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"later"`)}}})
	if got := enginetest.Contents(r.Messages("s", session.Query{Model: true})); got != "rule second later" {
		t.Errorf("the model gets %q", got)
	}
}
