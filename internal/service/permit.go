package service

import (
	"cmp"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Action is the closed set of what a client can ask of a node. In all actions Session is the name of a session or its
// id in the store; where it may be empty, that means the whole space.
//
//sumtype:decl
type Action interface{ isAction() }

type (
	// Enter needs a right somewhere in a space. It reads no session.
	Enter struct {
		Right token.Right
		Space string
	}
	// Reach needs a right in a session. A way in asks for it before it reads the request that says what is to be done.
	Reach struct {
		Right          token.Right
		Space, Session string
	}
	// Read reads or follows a session or a space.
	Read struct{ Space, Session string }
	// Write gives a command through the routes of sessions.
	Write struct{ Command *session.Command }
	// Upload stores a file of a session.
	Upload struct{ Space, Session string }
	// Signal says something to those who follow a session.
	Signal struct{ Signal *live.Signal }
	// Subscribe listens to a channel of a space.
	Subscribe struct{ Space, Channel string }
	// Publish sends to a channel of a space.
	Publish struct{ Space, Channel string }
	// SteerRollout starts, pauses or takes back a version of a rollout, or sends an update of its model.
	SteerRollout struct {
		Space, Session string
		Command        *session.Command // that the route made for it; may be nil
	}
	// JudgeRollout says whether a version of a rollout works.
	JudgeRollout struct{ Space, Session string }
	// Ask calls a model.
	Ask struct {
		Model     string
		Instructs bool // the request has instructions, which speak as the system
		Dictates  bool // the request has tools or an output format, which can dictate what the assistant says
	}
	// Remember pins a message of a session for its person. [UseMemories] for that person follows in the commit.
	Remember struct{ Space, Session string }
	// UseMemories reads or changes the memories of a person.
	UseMemories struct {
		Right         token.Right
		Space, Person string
	}
	// EraseSomeSpace needs the right to erase in at least one whole space. It reads nothing.
	EraseSomeSpace struct{}
	// ReadStatus reads the state of the node.
	ReadStatus struct{}
	// Administer is an act of an administrator.
	Administer struct{}
)

func (Enter) isAction()          {}
func (Reach) isAction()          {}
func (Read) isAction()           {}
func (Write) isAction()          {}
func (Upload) isAction()         {}
func (Signal) isAction()         {}
func (Subscribe) isAction()      {}
func (Publish) isAction()        {}
func (SteerRollout) isAction()   {}
func (JudgeRollout) isAction()   {}
func (Ask) isAction()            {}
func (Remember) isAction()       {}
func (UseMemories) isAction()    {}
func (EraseSomeSpace) isAction() {}
func (ReadStatus) isAction()     {}
func (Administer) isAction()     {}

// Permit returns nil if the claims allow all of the actions. nil claims allow everything: the cluster has no tokens.
// Permit reads nothing, so a refusal cannot tell what exists. It checks the scope of all actions before any other rule.
// Errors wrap [token.ErrMore], [token.ErrRole], [token.ErrActor] or [token.ErrNeeded].
//
// What depends on the content of a session is checked later, by [Authorize] and [session.Protection].
func Permit(who *token.Claims, actions ...Action) error {
	if who == nil {
		return nil
	}
	for _, action := range actions {
		if err := inScope(who, action); err != nil {
			return err
		}
	}
	for _, action := range actions {
		if err := withinRules(who, action); err != nil {
			return err
		}
	}
	return nil
}

// SamePins returns an error if spaces were pinned or unpinned against a token between two checks of it. What the earlier
// claims have permitted must end then. The error makes clients ask again, since most of them are still allowed.
func SamePins(earlier, now *token.Claims) error {
	if earlier == nil || now == nil || earlier.Outsider.BarsSame(now.Outsider) {
		return nil
	}
	return fmt.Errorf("the pinned spaces have changed; ask again: %w", refusal.ErrUnavailable)
}

func inScope(who *token.Claims, action Action) error {
	switch a := action.(type) {
	case Enter:
		if who.Scope.Enters(a.Right, a.Space) {
			return who.Outsider.Bars(a.Space)
		}
		return lacks(who, place(a.Right, a.Space, ""))
	case Reach:
		return need(who, a.Right, a.Space, nameOf(a.Session))
	case Read:
		return need(who, token.Read, a.Space, nameOf(a.Session))
	case Write:
		if _, erases := a.Command.Do.(session.EraseLabel); erases {
			return need(who, token.Erase, a.Command.Space, "")
		}
		return need(who, RightFor(a.Command.Do), a.Command.Space, nameOf(a.Command.Session))
	case Upload:
		return need(who, token.Write, a.Space, nameOf(a.Session))
	case Signal:
		return need(who, token.Write, a.Signal.Space, nameOf(a.Signal.Session))
	case Subscribe:
		return need(who, token.Read, a.Space, a.Channel)
	case Publish:
		return need(who, token.Write, a.Space, a.Channel)
	case SteerRollout:
		return need(who, token.Write, a.Space, nameOf(a.Session))
	case JudgeRollout:
		return need(who, token.Read, a.Space, nameOf(a.Session))
	case Remember:
		return need(who, token.Write, a.Space, nameOf(a.Session))
	case UseMemories:
		return mayUseMemories(who, a.Right, a.Space, a.Person)
	case Ask:
		if who.Scope.MayAsk(a.Model) {
			return nil
		}
		return lacks(who, "ask:"+a.Model)
	case EraseSomeSpace:
		if who.Scope.AllowsSomeSpace(token.Erase) {
			return nil
		}
		return lacks(who, "erase:*")
	case ReadStatus:
		if who.Scope.MayStatus() {
			return who.Outsider.Bars("")
		}
		return lacks(who, "status")
	case Administer:
		switch {
		case who.Scope.Admin:
			return who.Outsider.Bars("")
		case who.Subject == "":
			return fmt.Errorf("this is for administrators: %w", token.ErrNeeded)
		}
		return lacks(who, "admin")
	}
	return fmt.Errorf("no rule allows %T: %w", action, token.ErrMore)
}

// withinRules applies the rules beyond the scope.
func withinRules(who *token.Claims, action Action) error {
	switch a := action.(type) {
	case Write:
		return mayWrite(who, a.Command)
	case Upload:
		return mayUploadOwn(who, a.Space, nameOf(a.Session))
	case Signal:
		return maySignal(who, a.Signal)
	case Publish: // channels carry answers in the making, like the streams of signals
		return maySay(who, modelapi.Assistant, "channel")
	case SteerRollout:
		if a.Command == nil {
			return mayUseRollout(who, token.Write, a.Space, nameOf(a.Session))
		}
		return cmp.Or(mayUseRollout(who, RightFor(a.Command.Do), a.Space, nameOf(a.Session)), maySpeak(who, a.Command))
	case JudgeRollout:
		return mayUseRollout(who, token.Read, a.Space, nameOf(a.Session))
	case Ask:
		return mayAsk(who, a)
	case Remember: // it decides what the assistant knows
		return maySay(who, modelapi.Assistant, "making a memory of any message, which no customer may do")
	case Enter, Reach, Read, Subscribe, UseMemories, EraseSomeSpace, ReadStatus, Administer:
	}
	return nil
}

// RightFor returns the right that a scope must give for a command.
func RightFor(do session.Action) token.Right {
	switch do.(type) {
	case session.OpenSession, session.Move, session.Append, session.EditMessage, session.RedactMessage, session.PatchContext,
		session.AdjustContext, session.EditText, session.ClaimTool, session.CompleteTool, session.SetExpiry, session.Import,
		session.PatchLabels, session.RecordApproval:
		return token.Write
	case session.EraseSession, session.ClearLate, session.ClearSession, session.ExpireSession, session.CarryLate,
		session.Checkpoint, session.EraseLabel, session.EraseDue:
	}
	return token.Erase
}

func mayWrite(who *token.Claims, cmd *session.Command) error {
	name := nameOf(cmd.Session)
	if err := mayWriteOwn(who, cmd.Space, name, cmd.Do); err != nil {
		return err
	}
	if err := cmp.Or(maySpeak(who, cmd), mayWriteGraphState(who, cmd.Do)); err != nil {
		return err
	}
	if mayRemove(who, cmd.Space, name) || assistantsLabels(cmd.Do) && who.MaySay(modelapi.Assistant) {
		return nil
	}
	if what := removal(cmd.Do); what != "" {
		return fmt.Errorf("%s: %w", what, lacks(who, place(token.Erase, cmd.Space, name)))
	}
	return nil
}

// assistantsLabels reports whether a command changes only labels that tell of the assistant's work, and name no person.
func assistantsLabels(do session.Action) bool {
	return waiting.IsPatch(do) || session.IsFallbackPatch(do)
}

// unrestricted reports whether the token may write the whole space with every role.
func unrestricted(who *token.Claims, space string) bool {
	return who.Say == nil && who.Scope.Allows(token.Write, space, "")
}

// mayRemove reports whether the token may remove or hide system messages and the history of a session. An
// unrestricted token may: it belongs to the application itself, which sets the expiry and the prompts of its sessions.
func mayRemove(who *token.Claims, space, name string) bool {
	return unrestricted(who, space) || who.Scope.Allows(token.Erase, space, name)
}

// removal names the part of a command that removes something whatever the session holds, or returns "".
func removal(do session.Action) string {
	switch do := do.(type) {
	case session.OpenSession:
		if do.TTL != 0 {
			return "ttl"
		}
		if setsRedisDeadline(do.Context) {
			return "expiry"
		}
	case session.PatchContext:
		if setsRedisDeadline(do.Patch) {
			return "expiry"
		}
	case session.SetExpiry:
		if !do.Never {
			return "expiry"
		}
	case session.Import:
		if do.Open != nil && do.Open.TTL != 0 {
			return "session.ttl"
		}
		for i := range do.Changes {
			c := &do.Changes[i]
			if c.Open != nil || c.Expiry != "" && c.Expiry != "never" || c.Edit != nil || c.Redact != "" || c.Again != nil ||
				len(c.Labels) > 0 || importsRedisDeadline(c) {
				return fmt.Sprintf("changes[%d]", i)
			}
		}
	case session.PatchLabels: // labels decide what an erasure by label removes
		return "labels"
	case session.EraseSession, session.ClearLate, session.ClearSession, session.ExpireSession, session.EraseLabel, session.EraseDue:
		return "erasure"
	case session.Append, session.EditMessage, session.RedactMessage: // see [session.Protection]
	case session.Move, session.AdjustContext, session.EditText, session.ClaimTool, session.CompleteTool,
		session.CarryLate, session.Checkpoint, session.RecordApproval:
	}
	return ""
}

func need(who *token.Claims, right token.Right, space, name string) error {
	if who.Scope.Allows(right, space, name) {
		return who.Outsider.Bars(space)
	}
	return lacks(who, place(right, space, name))
}

func lacks(who *token.Claims, word string) error {
	return fmt.Errorf("want %s in its scope, which is %q: %w", word, who.Scope, token.ErrMore)
}

// place returns the word of a scope that gives a right in a session, or in the whole space for name "".
func place(right token.Right, space, name string) string {
	if name == "" {
		return right.String() + ":" + space
	}
	return right.String() + ":" + space + "/" + token.Escaped(name)
}

func nameOf(id string) string {
	name, _ := session.NameOf(id)
	return name
}
