package service

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
)

// claims returns the claims of ann, who may also write as her agents.
func claims(t *testing.T, scope string, say ...string) *token.Claims {
	t.Helper()
	s, err := token.ParseScope(scope)
	if err != nil {
		t.Fatal(err)
	}
	return &token.Claims{Subject: "ann", Scope: s, Say: say, Actors: []string{"agent-*"}}
}

func write(name string, do session.Action) Action {
	return Write{&session.Command{Space: "shop", Session: session.SessionOf(name, 0), Do: do}}
}

func says(role string) session.Append {
	return session.Append{Messages: []session.Draft{{Role: role, Content: []byte(`"x"`)}}}
}

func TestPermit(t *testing.T) {
	t.Parallel()
	var (
		page     = claims(t, "write:shop/ann", "user")
		widePage = claims(t, "write:shop", "user")
		eraser   = claims(t, "erase:shop/ann", "user")
		single   = claims(t, "write:shop/ann")
		many     = claims(t, "erase:shop/*")
		agent    = claims(t, "write:shop")
		mixed    = claims(t, "write:shop erase:shop/*")
		reader   = claims(t, "read:shop")
		pipeline = claims(t, "write:shop/rollout:prompt")
		admin    = claims(t, "admin")

		expiry = session.SetExpiry{In: time.Second}
		patch  = session.PatchContext{Patch: []byte(`{"since":"x"}`)}
		steer  = SteerRollout{Space: "shop", Session: "rollout:prompt"}
		judge  = JudgeRollout{"shop", "rollout:prompt"}
	)
	opening := func(said session.Said) session.Import {
		return session.Import{Open: &session.ImportedOpening{Said: said}}
	}
	change := func(c session.CopiedChange) Action {
		return write("ann", session.Import{Changes: []session.CopiedChange{c}})
	}
	for name, c := range map[string]struct {
		who    *token.Claims
		action Action
		want   error
	}{
		"no tokens":                    {nil, write("rollout:prompt", says("user")), nil},
		"no action":                    {admin, nil, token.ErrMore},
		"read of its session":          {page, Read{"shop", "ann"}, nil},
		"read of an earlier session":   {page, Read{"shop", "n~~ann~~0"}, nil},
		"read of another session":      {page, Read{"shop", "bob"}, token.ErrMore},
		"read of the space":            {many, Read{Space: "shop"}, token.ErrMore},
		"entering its space":           {page, Enter{token.Write, "shop"}, nil},
		"entering another space":       {page, Enter{token.Read, "other"}, token.ErrMore},
		"status without the word":      {agent, ReadStatus{}, token.ErrMore},
		"status of an administrator":   {admin, ReadStatus{}, nil},
		"administration":               {agent, Administer{}, token.ErrMore},
		"administration without token": {token.Anybody(), Administer{}, token.ErrNeeded},
		"message":                      {page, write("ann", says("user")), nil},
		"message of a reader":          {reader, write("ann", says("user")), token.ErrMore},
		"message of another role":      {page, write("ann", says("system")), token.ErrRole},
		"closing message of a page": {page, write("ann", session.Append{Messages: []session.Draft{
			{ID: "resp_cw0123456789abcdef", Role: "user"}}}), token.ErrRole},
		"item that stands for any role": {claims(t, "write:shop", "assistant"), write("ann", session.Append{Messages: []session.Draft{
			{ID: "msg_1", Role: "assistant", More: []byte(`{"type":"item_reference"}`)}}}), token.ErrRole},
		"scope before role":             {page, write("bob", says("system")), token.ErrMore},
		"erasure with write":            {agent, write("ann", session.EraseSession{}), token.ErrMore},
		"erasure":                       {eraser, write("ann", session.EraseSession{}), nil},
		"expiry of a page":              {page, write("ann", expiry), token.ErrMore},
		"expiry of a page of the space": {widePage, write("ann", expiry), token.ErrMore},
		"expiry for one session":        {single, write("ann", expiry), token.ErrMore},
		"expiry with erase":             {eraser, write("ann", expiry), nil},
		"expiry of an agent":            {agent, write("ann", expiry), nil},
		"no expiry":                     {page, write("ann", session.SetExpiry{Never: true}), nil},
		"ttl of a page":                 {page, write("ann", session.OpenSession{TTL: time.Second}), token.ErrMore},
		"ttl of an agent":               {agent, write("ann", session.OpenSession{TTL: time.Second}), nil},
		"imported ttl":                  {page, write("ann", session.Import{Open: &session.ImportedOpening{TTL: 1}}), token.ErrMore},
		"imported expiry":               {single, change(session.CopiedChange{Expiry: "1s"}), token.ErrMore},
		"imported redaction":            {single, change(session.CopiedChange{Redact: "m"}), token.ErrMore},
		"imported second message":       {single, change(session.CopiedChange{Again: &session.CopiedMessage{}}), token.ErrMore},
		"imported state":                {single, change(session.CopiedChange{State: "paused"}), nil},
		"imported claim of another":     {agent, change(session.CopiedChange{Tool: &session.ToolChange{By: "bob"}}), token.ErrActor},
		"imported actor":                {page, write("ann", opening(session.Said{Actor: "agent-1", Subject: "ann"})), nil},
		"imported foreign actor":        {page, write("ann", opening(session.Said{Actor: "bob"})), token.ErrActor},
		"imported subject":              {page, write("ann", opening(session.Said{Subject: "boss"})), token.ErrActor},
		"imported actor as subject":     {page, write("ann", opening(session.Said{Subject: "agent-1"})), token.ErrActor},
		"imported subject of anybody":   {token.Anybody(), write("ann", opening(session.Said{Subject: "boss"})), nil},

		"model":                  {claims(t, "ask:small"), Ask{Model: "small", Instructs: true}, nil},
		"model by its prefix":    {claims(t, "ask:sm*"), Ask{Model: "small"}, nil},
		"another model":          {claims(t, "ask:small"), Ask{Model: "large"}, token.ErrMore},
		"model without the word": {claims(t, "erase:* status"), Ask{Model: "small"}, token.ErrMore},
		"instructions of a page": {claims(t, "ask:*", "user"), Ask{Model: "small", Instructs: true}, token.ErrRole},

		"steering by an agent":         {agent, steer, nil},
		"steering by its own token":    {pipeline, steer, nil},
		"steering with say":            {widePage, steer, token.ErrRole},
		"steering by all sessions":     {many, steer, token.ErrMore},
		"steering of another session":  {agent, SteerRollout{Space: "shop", Session: "ann"}, token.ErrMore},
		"judging by a reader":          {reader, judge, nil},
		"judging with say":             {widePage, judge, token.ErrRole},
		"version as a message":         {admin, write("rollout:prompt", says("system")), token.ErrMore},
		"progress as a patch":          {agent, write("rollout:prompt", patch), token.ErrMore},
		"rollout opened for files":     {agent, write("rollout:prompt", session.OpenSession{}), nil},
		"rollout opened by a page":     {widePage, write("rollout:prompt", session.OpenSession{}), token.ErrRole},
		"rollout opened with progress": {agent, write("rollout:prompt", session.OpenSession{Context: patch.Patch}), token.ErrMore},
		"file of a rollout":            {agent, Upload{"shop", "rollout:prompt"}, nil},
		"file of a rollout by a page":  {widePage, Upload{"shop", "n~~rollout:prompt~~1"}, token.ErrRole},
		"rollout expires":              {agent, write("rollout:prompt", expiry), token.ErrMore},
		"rollout imported with write":  {agent, write("rollout:prompt", session.Import{}), token.ErrMore},
		"rollout erased":               {admin, write("rollout:prompt", session.EraseSession{}), nil},
		"rollout erased as a session":  {many, write("rollout:prompt", session.EraseSession{}), token.ErrMore},
		"update as a message":          {agent, write("updates:model:"+VersionID(nil)+"-2", says("user")), token.ErrMore},
		"session called updates":       {widePage, write("updates:march:vienna", says("user")), nil},
		"position of a feed":           {agent, write("feed kafka", patch), nil},
		"position kept":                {agent, write("feed kafka", session.SetExpiry{Never: true}), nil},
		"position moved by a page":     {widePage, write("feed kafka", patch), token.ErrRole},
		"position moved as a session":  {many, write("feed kafka", patch), token.ErrMore},
		"position cleared by a writer": {mixed, write("feed kafka", session.ClearSession{}), token.ErrMore},
		"position ended by a page":     {widePage, write("feed kafka", session.Move{To: "ended"}), token.ErrRole},
		"label of a feed":              {widePage, write("feed x", session.OpenSession{Labels: map[string]string{"kind": "feed"}}), token.ErrRole},
		"session called feed":          {widePage, write("feed the cat", says("user")), nil},
		"checkpoint":                   {admin, write(session.CheckpointSession, session.Checkpoint{}), token.ErrMore},
		"carrying late writes":         {admin, write("ann", session.CarryLate{}), token.ErrMore},

		"signal":                     {page, Signal{&live.Signal{Space: "shop", Session: "ann", Kind: "typing"}}, nil},
		"signal as another":          {page, Signal{&live.Signal{Space: "shop", Session: "ann", Actor: "bob"}}, token.ErrActor},
		"stream of a page":           {page, Signal{&live.Signal{Space: "shop", Session: "ann", Stream: "m"}}, token.ErrRole},
		"channel of its session":     {page, Subscribe{"shop", "ann"}, nil},
		"another channel":            {page, Subscribe{"shop", "news"}, token.ErrMore},
		"channel of another space":   {agent, Subscribe{"other", "news"}, token.ErrMore},
		"publishing":                 {single, Publish{"shop", "ann"}, nil},
		"publishing of a reader":     {reader, Publish{"shop", "news"}, token.ErrMore},
		"publishing without answers": {page, Publish{"shop", "ann"}, token.ErrRole},
	} {
		if err := Permit(c.who, c.action); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestAuthorizeChecksAllScopesBeforeItReads(t *testing.T) {
	t.Parallel()
	find := func(cmd *session.Command, id string) (session.Message, error) {
		t.Errorf("message %s of %s was read", id, cmd.Session)
		return session.Message{}, session.ErrNoMessage
	}
	err := Authorize(claims(t, "write:shop/ann", "user"), find,
		&session.Command{Space: "shop", Session: "ann", Do: session.RedactMessage{ID: "m"}},
		&session.Command{Space: "shop", Session: "ann", Do: says("system")},
		&session.Command{Space: "shop", Session: "bob", Do: session.RedactMessage{ID: "m"}})
	if !errors.Is(err, token.ErrMore) {
		t.Errorf("got %v, want %v", err, token.ErrMore)
	}
}

func TestAuthorizeSeesEarlierWritesOfABatch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		appendsTo, stored string // stored is the role of a message with the same id
		want              error
	}{
		"a new message":       {"ann", "", nil},
		"of another session":  {"bob", "", session.ErrNoMessage},
		"an id that is taken": {"ann", "system", token.ErrRole},
	} {
		find := func(*session.Command, string) (session.Message, error) {
			if c.stored == "" {
				return session.Message{}, session.ErrNoMessage
			}
			return session.Message{Role: c.stored}, nil
		}
		err := Authorize(claims(t, "write:shop", "memory"), find,
			&session.Command{Space: "shop", Session: c.appendsTo, Do: session.Append{Messages: []session.Draft{{ID: "m", Role: "memory"}}}},
			&session.Command{Space: "shop", Session: "ann", Do: session.EditMessage{ID: "m", Content: []byte("{}")}})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestAuthorizeLetsABatchOpenANameAgain(t *testing.T) {
	t.Parallel()
	for _, gone := range []error{session.ErrNoSession, session.ErrSessionErased, session.ErrSessionExpired} {
		find := func(*session.Command, string) (session.Message, error) { return session.Message{}, gone }
		for edited, want := range map[string]error{"appended": nil, "other": gone} {
			err := Authorize(claims(t, "write:shop", "memory"), find,
				&session.Command{Space: "shop", Session: "ann", Do: session.OpenSession{Renew: true}},
				&session.Command{Space: "shop", Session: "ann", Do: session.Append{Messages: []session.Draft{{ID: "appended", Role: "memory"}}}},
				&session.Command{Space: "shop", Session: "ann", Do: session.EditMessage{ID: edited, Content: []byte("{}")}})
			if !errors.Is(err, want) {
				t.Errorf("edit of %q after %q: got %v, want %v", edited, gone, err, want)
			}
		}
	}
}

func TestAuthorizeCompletesCommands(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		who       *token.Claims
		protected bool
		actor     string // of a record that names none
	}{
		"page":        {claims(t, "write:shop/ann", "user"), true, "ann"},
		"one session": {claims(t, "write:shop/ann"), true, "ann"},
		"with erase":  {claims(t, "erase:shop/ann", "user"), false, "ann"},
		"agent":       {claims(t, "write:shop"), false, ""},
	} {
		do := session.Import{Messages: []session.ImportedMessage{{Role: "user"}}}
		cmd := session.Command{Space: "shop", Session: "ann", Do: do}
		if err := Authorize(c.who, nil, &cmd); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if cmd.Actor != "ann" || cmd.Subject != "ann" || (cmd.Protect != nil) != c.protected || do.Messages[0].Record.Actor != c.actor {
			t.Errorf("%s: got %+v, want protected %v and a record of %q", name, cmd, c.protected, c.actor)
		}
	}
}
