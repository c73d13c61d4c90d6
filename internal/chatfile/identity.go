package chatfile

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Two different chats may have the same name. A node takes an import only if the import's opening and the session's
// opening have the same name. So the name of an opening includes a fingerprint of the chat, and the node keeps chats
// apart even if they are imported at the same time.
// One chat may have several fingerprints, as after an edit of its first question. [Conversation.Join] decides those cases.

// ErrOtherChat says that the session of a conversation's name has another chat.
var ErrOtherChat = errors.New("another chat has this name")

// openingSuffix follows the conversation's id in the name of an opening that an import makes.
const openingSuffix = ":open"

// askedSuffix ends the fingerprint of a chat that has a question.
const askedSuffix = "-asked"

// importedOpening matches the name of such an opening. The first group is the fingerprint, which older sessions lack.
var importedOpening = regexp.MustCompile(openingSuffix + `(:[0-9a-f]{16}(?:` + askedSuffix + `)?)?$`)

// Owner returns the person whose chat this is, or "".
func (c *Conversation) Owner() string { return c.Labels[session.UserLabel] }

// AddLabel gives the conversation a label, unless the value is empty or the conversation has a value for the key.
func (c *Conversation) AddLabel(key, value string) {
	if value == "" || c.Labels[key] != "" {
		return
	}
	if c.Labels == nil {
		c.Labels = map[string]string{}
	}
	c.Labels[key] = value
}

// NameOpening names the opening after the owner and the ids of the turns up to the first question. The name has
// nothing of their content, because a redaction does not reach it. The node compares the content of equal ids.
func (c *Conversation) NameOpening() error {
	c.openingName = c.ID + openingSuffix
	if c.Record != nil {
		c.openingName = c.Record.Op
	}
	if match := importedOpening.FindStringSubmatch(c.openingName); match == nil || match[1] != "" {
		return nil // the name is that of one chat already
	}
	if err := c.name(); err != nil {
		return err
	}
	marks, suffix := []string{c.Owner()}, ""
	for i := range c.Turns {
		marks = append(marks, c.Turns[i].ID)
		if c.Turns[i].modelRole() == modelapi.User {
			suffix = askedSuffix
			break
		}
	}
	c.openingName += fmt.Sprintf(":%.8x%s", sha256.Sum256(rawjson.MustMarshal(marks)), suffix)
	return nil
}

// MayJoin reports whether the conversation can be that of a session with another opening. The export of a session that a
// program has opened cannot: its opening identifies it.
func (c *Conversation) MayJoin() bool { return importedOpening.MatchString(c.openingName) }

// Probe sends the body of an import that writes nothing. It reports whether the node took the body, which means that the
// session has the message in it or has removed that message. A node refuses the body with unknown_parent otherwise.
type Probe func(body json.RawMessage) (known bool, err error)

// Join gives the conversation the opening of a session, if that session is an earlier import of the same chat. Otherwise
// it returns [ErrOtherChat]. stored is the first part of the session's copy.
func (c *Conversation) Join(stored *session.Copy, probe Probe) error {
	labels := stored.Session.Labels
	ownerMatches := c.Owner() == "" || session.HasLabel(labels, session.UserLabel+"="+c.Owner())
	switch {
	case !importedOpening.MatchString(stored.Session.Op):
		return fmt.Errorf("%w: no import has opened the session", ErrOtherChat)
	case !ownerMatches && labels[session.UserLabel] != "":
		return fmt.Errorf("%w: the session is of the user %.100q, and the file of %.100q (if that is one person, "+
			"give the session the file's name for her as the label %s)",
			ErrOtherChat, labels[session.UserLabel], c.Owner(), session.AliasKey(session.UserLabel, 1))
	}
	same, err := c.isChatOf(stored, ownerMatches, probe)
	if err != nil {
		return err
	}
	if !same {
		return fmt.Errorf("%w: the session shares no message with the file", ErrOtherChat)
	}
	c.openingName = stored.Session.Op
	return nil
}

// isChatOf reports whether the conversation shares a message with a session, or one of the two has not begun. The preamble
// before the session's first question proves nothing, because many chats have the same instructions and greeting.
func (c *Conversation) isChatOf(stored *session.Copy, ownerMatches bool, probe Probe) (bool, error) {
	preamble, later, begun := map[string]bool{}, map[string]bool{}, false
	for i := range stored.Messages {
		m := &stored.Messages[i].Message
		begun = begun || modelapi.RoleFor(m.Role) == modelapi.User
		if begun {
			later[m.ID] = true
		} else {
			preamble[m.ID] = true
		}
	}
	others := slices.DeleteFunc(slices.Clone(c.Turns), func(t Turn) bool { return preamble[t.ID] })
	begun = begun || strings.HasSuffix(stored.Session.Op, askedSuffix) // a compaction may have removed all questions
	switch {
	case !begun && stored.Next == "" && len(c.Turns)-len(others) == len(preamble): // the file has all that the session has
		return true, nil
	case len(others) == 0: // the file adds no message, and must not give the session an owner
		return ownerMatches, nil
	case c.repliesOutside(): // the node refuses the reply unless the session has its parent
		return true, nil
	}
	edited := map[string]bool{}
	for i := range c.Changes {
		if e := c.Changes[i].Edit; e != nil {
			edited[e.Message] = true
		}
	}
	asked := false
	for _, t := range others {
		// The session may have removed its preamble, so that of the file is passed over too.
		asked = asked || t.modelRole() == modelapi.User
		if t.modelRole() == modelapi.System || !asked && !later[t.ID] {
			continue
		}
		// The node skips a message that it knows, and cannot store another one without its parent.
		t.Parent = new(fmt.Sprintf("absent-%.16x", sha256.Sum256([]byte(t.ID))))
		m, err := t.message(edited)
		if err != nil {
			return false, err
		}
		body, err := rawjson.Marshal(part{Messages: []message{m}})
		if err != nil {
			return false, err
		}
		if known, err := probe(body); known || err != nil {
			return known, err
		}
	}
	return false, nil
}

// repliesOutside reports whether the first turn replies to a message that is not in the file.
func (c *Conversation) repliesOutside() bool {
	parent := c.Turns[0].Parent
	return parent != nil && *parent != "" && !slices.ContainsFunc(c.Turns, func(t Turn) bool { return t.ID == *parent })
}

// modelRole returns the role that a model sees in the turn.
func (t *Turn) modelRole() string {
	for name, value := range modelapi.Members(t.Message) {
		if name == "role" {
			return modelapi.RoleFor(text(value))
		}
	}
	return modelapi.User
}
