package httpapi

import (
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/internal/modelapi"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/session"
)

// mayWrite refuses what the token of a request does not allow.
func (a *api) mayWrite(r *http.Request, cmd *session.Command) error {
	if who := whoOf(r); who != nil {
		return mayWrite(who, cmd, func(id string) (session.Message, error) {
			return a.svc.MessageByID(r.Context(), cmd.Space, cmd.Session, id)
		})
	}
	return nil
}

// findMessage finds a message of the session that a command is about.
type findMessage = func(id string) (session.Message, error)

func mayWrite(who *token.Claims, cmd *session.Command, find findMessage) error {
	name, _ := session.NameOf(cmd.Session)
	want := toWrite
	var err error
	switch do := cmd.Do.(type) {
	case session.EraseSession, session.ClearLate, session.ClearSession, session.ExpireSession:
		want = toErase
	case session.Append:
		for i := range do.Messages {
			if err == nil {
				err = maySayDraft(who, &do.Messages[i], fmt.Sprintf("messages[%d]", i))
			}
		}
	case session.EditMessage:
		err = mayChange(who, find, do.ID, do.Content)
	case session.RedactMessage:
		err = mayChange(who, find, do.ID, nil)
	case session.ClaimTool: // it answers for the tool
		if err = maySay(who, modelapi.Tool, "claim of a call"); err == nil {
			err = mayBe(who, do.By, "by")
		}
	case session.CompleteTool:
		err = maySay(who, modelapi.Tool, "result of a call")
	case session.Import:
		err = mayImport(who, &do)
	case session.OpenSession, session.Move, session.PatchContext, session.AdjustContext, session.EditText, session.SetExpiry,
		session.CarryLate, session.Checkpoint: // no request makes the last two
	}
	if err == nil && cmd.Said != nil {
		err = maySpeakFor(who, cmd.Said, "")
	}
	if err != nil {
		return err
	}
	return may(who, want, cmd.Space, name)
}

// maySay refuses a role.
func maySay(who *token.Claims, role, where string) error {
	if who == nil || who.MaySay(role) {
		return nil
	}
	return fmt.Errorf("%s: role %.60q, want one of %q: %w", where, role, who.Say, token.ErrRole)
}

// mayBe refuses a name under which something is written, unless it is empty.
func mayBe(who *token.Claims, name, where string) error {
	if who == nil || name == "" || who.MayBe(name) {
		return nil
	}
	return fmt.Errorf("%s is %.60q, want %q or one of its actors %q: %w", where, name, who.Subject, who.Actors, token.ErrActor)
}

// maySpeakFor refuses what is imported in the names of others.
func maySpeakFor(who *token.Claims, said *session.Said, where string) error {
	if err := mayBe(who, said.Actor, where+"actor"); err != nil {
		return err
	}
	return mayBe(who, said.Subject, where+"subject")
}

func maySayDraft(who *token.Claims, d *session.Draft, where string) error {
	return maySayStored(who, modelapi.Stored{Role: d.Role, Name: d.Name, ToolCallID: d.ToolCallID, Content: d.Content,
		ToolCalls: d.ToolCalls, More: d.More}, where)
}

// maySayStored refuses a message whose role is not allowed, or what a model would be told of
// it: content of role user can hold results of tools, and an item of Responses says by its type
// whose it is.
func maySayStored(who *token.Claims, msg modelapi.Stored, where string) error {
	if who == nil || who.Say == nil {
		return nil
	}
	if err := maySay(who, msg.Role, where); err != nil {
		return err
	}
	shown := modelapi.Read(msg)
	roles := []string{}
	if shown.Role != modelapi.RoleFor(msg.Role) {
		roles = append(roles, shown.Role)
	}
	if len(shown.Results) > 0 && msg.Role != modelapi.Tool {
		roles = append(roles, modelapi.Tool)
	}
	if len(shown.Calls) > 0 {
		roles = append(roles, modelapi.Assistant)
	}
	for _, role := range roles {
		if err := maySay(who, role, where+", as a model is told it"); err != nil {
			return err
		}
	}
	return nil
}

// mayChange refuses to edit or redact a message of a role that is not allowed. content is the
// new one.
func mayChange(who *token.Claims, find findMessage, id string, content []byte) error {
	if who.Say == nil {
		return nil
	}
	msg, err := find(id)
	if err != nil {
		return err
	}
	return maySayStored(who, modelapi.Stored{Role: msg.Role, Content: content}, "message that is there")
}

// mayImport refuses what others are said to have said. Who may not have every role imports
// nothing but messages: changes could be of any.
func mayImport(who *token.Claims, do *session.Import) error {
	if do.Open != nil {
		if err := mayBe(who, do.Open.Actor, "session.actor"); err != nil {
			return err
		}
	}
	for i := range do.Messages {
		msg, where := &do.Messages[i], fmt.Sprintf("messages[%d]", i)
		if err := maySayDraft(who, &msg.Draft, where); err != nil {
			return err
		}
		if err := maySpeakFor(who, &msg.Record.Said, where+".record."); err != nil {
			return err
		}
	}
	for i := range do.Changes {
		if who.Say != nil {
			return fmt.Errorf("changes take all roles: %w", token.ErrRole)
		}
		if err := maySpeakFor(who, &do.Changes[i].Said, fmt.Sprintf("changes[%d].", i)); err != nil {
			return err
		}
	}
	return nil
}

// actorOf is the author of a write: the subject of the token, or the name in the header
// if the token allows it.
func actorOf(r *http.Request) (string, error) {
	name, err := actor(r)
	who := whoOf(r)
	if who == nil || err != nil {
		return name, err
	}
	if name == "" {
		return who.Subject, nil
	}
	return name, mayBe(who, name, headerActor)
}

// maySignal refuses words of an answer in the making from a client that may not give
// answers. From is no name: it tells the pages of one person apart, and a signal has its
// actor beside it.
func maySignal(who *token.Claims, s *live.Signal) error {
	if s.Stream == "" {
		return nil
	}
	return maySay(who, modelapi.Assistant, "stream")
}
