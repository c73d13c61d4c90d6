package service

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/redislist"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/protocol/live"
)

// maySpeak refuses the roles and names in a command that the token does not allow.
func maySpeak(who *token.Claims, cmd *session.Command) error {
	if err := maySpeakFor(who, &session.Said{Actor: cmd.Actor, Subject: cmd.Subject}, ""); err != nil {
		return err
	}
	if cmd.Said != nil {
		if err := maySpeakFor(who, cmd.Said, ""); err != nil {
			return err
		}
	}
	switch do := cmd.Do.(type) {
	case session.Append:
		for i := range do.Messages {
			if err := maySayDraft(who, &do.Messages[i], fmt.Sprintf("messages[%d]", i)); err != nil {
				return err
			}
		}
	case session.ClaimTool: // it answers for the tool
		if err := maySay(who, modelapi.Tool, "claim of a call"); err != nil {
			return err
		}
		if err := maySay(who, modelapi.Assistant, "decides"); do.Decides && err != nil {
			return err
		}
		return mayBe(who, do.By, "by")
	case session.CompleteTool:
		return maySay(who, modelapi.Tool, "result of a call")
	case session.RecordApproval: // like a reply of staff, it decides what the assistant does
		return maySay(who, modelapi.Assistant, "approval of a call")
	case session.Import:
		return mayImport(who, &do)
	case session.OpenSession:
		return mayOpenCopy(who, do.Labels)
	case session.EditMessage, session.RedactMessage: // see mayChange
	case session.Move, session.PatchContext, session.AdjustContext, session.EditText, session.SetExpiry,
		session.EraseSession, session.ClearLate, session.ClearSession, session.ExpireSession, session.CarryLate, session.Checkpoint,
		session.PatchLabels, session.EraseLabel, session.EraseDue:
	}
	return nil
}

// mayOpenCopy refuses a customer the label of a working copy, which would keep her chain out of the staff's lists.
func mayOpenCopy(who *token.Claims, labels map[string]string) error {
	if labels[session.CopyLabel] == "" {
		return nil
	}
	return maySay(who, modelapi.Assistant, "the label "+session.CopyLabel)
}

// maySay refuses a role.
func maySay(who *token.Claims, role, where string) error {
	if who.MaySay(role) {
		return nil
	}
	return fmt.Errorf("%s: role %.60q, want one of %q: %w", where, role, who.Say, token.ErrRole)
}

// mayAsk refuses a request to a model that speaks in a role which the token does not allow.
func mayAsk(who *token.Claims, a Ask) error {
	if err := maySay(who, modelapi.System, "instructions"); a.Instructs && err != nil {
		return err
	}
	if a.Dictates {
		return maySay(who, modelapi.Assistant, "tools or an output format")
	}
	return nil
}

// mayBe refuses a name under which something is written, unless it is empty.
func mayBe(who *token.Claims, name, where string) error {
	if name == "" || who.MayBe(name) {
		return nil
	}
	return fmt.Errorf("%s is %.60q, want %q or one of its actors %q: %w", where, name, who.Subject, who.Actors, token.ErrActor)
}

func maySayDraft(who *token.Claims, d *session.Draft, where string) error {
	if said.IsClosing(d.ID) { // readers hide such a message, and believe what it says about an answer
		if err := maySay(who, modelapi.Assistant, where+", which has the id of a closing message"); err != nil {
			return err
		}
	}
	return maySayStored(who, modelapi.Stored{Role: d.Role, Name: d.Name, ToolCallID: d.ToolCallID, Content: d.Content,
		ToolCalls: d.ToolCalls, More: d.More}, d.Metadata, where)
}

// maySayStored refuses a message whose role is not allowed, or what a model would be told of
// it: content of role user can hold results of tools, and an item of Responses says by its type
// whose it is. A client of Redis may read yet other roles from a message of role value.
func maySayStored(who *token.Claims, msg modelapi.Stored, metadata []byte, where string) error {
	if who.Say == nil {
		return nil
	}
	if err := maySay(who, msg.Role, where); err != nil {
		return err
	}
	if modelapi.Pinned(metadata) {
		if err := maySay(who, modelapi.System, where+", which is to be pinned"); err != nil {
			return err
		}
	}
	shown := modelapi.Read(msg)
	roles := slices.Clone(shown.Voices)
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
	for _, role := range redislist.Roles(msg.Role, msg.Content, metadata) {
		if err := maySay(who, role, where+", as a client of Redis reads it"); err != nil {
			return err
		}
	}
	return nil
}

// maySpeakFor refuses an actor that the token does not allow, and another subject than its own. Only a token that may
// be anybody keeps the subjects of a copy.
func maySpeakFor(who *token.Claims, said *session.Said, where string) error {
	if err := mayBe(who, said.Actor, where+"actor"); err != nil {
		return err
	}
	if said.Subject == "" || said.Subject == who.Subject || slices.Contains(who.Actors, "*") {
		return nil
	}
	return fmt.Errorf("%ssubject is %.60q, want %q: %w", where, said.Subject, who.Subject, token.ErrActor)
}

// mayImport refuses the roles and names of a copy that the token does not allow. A token with say imports nothing but
// messages: changes could be of any role.
func mayImport(who *token.Claims, do *session.Import) error {
	if do.Open != nil {
		if err := mayOpenCopy(who, do.Open.Labels); err != nil {
			return err
		}
	}
	for i := range do.Messages {
		if err := maySayDraft(who, &do.Messages[i].Draft, fmt.Sprintf("messages[%d]", i)); err != nil {
			return err
		}
	}
	for i := range do.Changes {
		if who.Say != nil {
			return fmt.Errorf("changes take all roles: %w", token.ErrRole)
		}
		if tool := do.Changes[i].Tool; tool != nil {
			if err := mayBe(who, tool.By, fmt.Sprintf("changes[%d].tool.by", i)); err != nil {
				return err
			}
		}
	}
	for where, said := range speakers(do) {
		if err := maySpeakFor(who, said, where); err != nil {
			return err
		}
	}
	return nil
}

// speakers yields the records of an import that become the actor and subject of an op, each with its path.
func speakers(do *session.Import) iter.Seq2[string, *session.Said] {
	return func(yield func(string, *session.Said) bool) {
		if do.Open != nil && !yield("session.", &do.Open.Said) {
			return
		}
		for i := range do.Messages {
			if !yield(fmt.Sprintf("messages[%d].record.", i), &do.Messages[i].Record.Said) {
				return
			}
		}
		for i := range do.Changes {
			if !yield(fmt.Sprintf("changes[%d].", i), &do.Changes[i].Said) {
				return
			}
		}
	}
}

// maySignal refuses a foreign actor, and words of an answer in the making from a client that may not give answers.
// From is no name: it tells the pages of one person apart, and a signal has its actor beside it.
func maySignal(who *token.Claims, s *live.Signal) error {
	if err := mayBe(who, s.Actor, "actor"); err != nil || s.Stream == "" {
		return err
	}
	return maySay(who, modelapi.Assistant, "stream")
}

// ActorOf returns the author of a write: the name that the client gave, if the token allows it, or else the token's
// subject. where says where the name came from.
func ActorOf(who *token.Claims, name, where string) (string, error) {
	if who == nil {
		return name, nil
	}
	return cmp.Or(name, who.Subject), mayBe(who, name, where)
}

// FindMessage returns a message of the session that a command is about.
type FindMessage = func(cmd *session.Command, id string) (session.Message, error)

// Authorize checks commands that are written together, and completes them with the client's subject, actor and
// [session.Protection]. It calls find only after [Permit] has allowed all of them.
func Authorize(who *token.Claims, find FindMessage, cmds ...*session.Command) error {
	if who == nil {
		return nil
	}
	actions := make([]Action, len(cmds))
	for i, cmd := range cmds {
		actions[i] = Write{cmd}
	}
	if err := Permit(who, actions...); err != nil {
		return err
	}
	for i, cmd := range cmds {
		if err := mayChange(who, cmd, orAppended(find, cmds[:i])); err != nil {
			return err
		}
		sign(who, cmd)
		if !mayRemove(who, cmd.Space, nameOf(cmd.Session)) {
			cmd.Protect = &session.Protection{Roles: who.Say}
		}
	}
	return nil
}

// sign puts the client's names on a command. Only an unrestricted token imports records without an actor.
func sign(who *token.Claims, cmd *session.Command) {
	cmd.Actor, cmd.Subject = cmp.Or(cmd.Actor, who.Subject), who.Subject
	cmd.Vouches = vouches(who, cmd.Space)
	if unrestricted(who, cmd.Space) {
		return
	}
	if cmd.Said != nil {
		cmd.Said.Actor = cmp.Or(cmd.Said.Actor, cmd.Actor)
	}
	if do, ok := cmd.Do.(session.Import); ok {
		for _, said := range speakers(&do) {
			said.Actor = cmp.Or(said.Actor, cmd.Actor)
		}
	}
}

// orAppended also finds the messages that earlier commands of a batch append. If the session has another message with such
// an id by the time of the commit, the append fails, and with it the batch.
func orAppended(find FindMessage, earlier []*session.Command) FindMessage {
	return func(cmd *session.Command, id string) (session.Message, error) {
		msg, err := find(cmd, id)
		gone := errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired) // the batch may open the name again
		if !gone && !errors.Is(err, session.ErrNoMessage) && !errors.Is(err, session.ErrNoSession) {
			return msg, err
		}
		for _, other := range earlier {
			appends, _ := other.Do.(session.Append)
			at := slices.IndexFunc(appends.Messages, func(d session.Draft) bool { return d.ID == id })
			if at >= 0 && other.Space == cmd.Space && other.Session == cmd.Session {
				return session.Message{ID: id, Role: appends.Messages[at].Role}, nil
			}
		}
		return msg, err
	}
}

// mayChange refuses to edit or redact a message of a role that the token does not allow. It takes the role
// system to pin or unpin a message, and to edit a pinned one.
func mayChange(who *token.Claims, cmd *session.Command, find FindMessage) error {
	edit, edits := cmd.Do.(session.EditMessage)
	changes := edits
	if redact, ok := cmd.Do.(session.RedactMessage); ok {
		edit.ID, changes = redact.ID, true
	}
	if !changes || who.Say == nil {
		return nil
	}
	if edit.Pin != nil {
		return maySay(who, modelapi.System, "pinned")
	}
	msg, err := find(cmd, edit.ID)
	if err != nil {
		return err
	}
	if edits && modelapi.Pinned(msg.Metadata) {
		if err := maySay(who, modelapi.System, "message that is pinned"); err != nil {
			return err
		}
	}
	return maySayStored(who, modelapi.Stored{Role: msg.Role, Content: edit.Content}, edit.Metadata, "message that is there")
}
