package service

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// This file keeps working copies in step with their sessions; see [session.CopyLabel]. The token of an adapter may not set
// labels or erase, so these writes do not pass the guard. They change only chains, and the fallback labels of the session.

const (
	// FallbackFingerprint and a node's name are the system_fingerprint of a chat completion that a fallback has given.
	FallbackFingerprint = "causeway-fallback-"

	// ChainTTL is the idle time after which a chain expires.
	ChainTTL = 30 * 24 * time.Hour

	copyGrace        = 10 * time.Minute // by which a working copy outlasts its session's deadline, so that a running answer can end
	comparedMessages = 256              // at the end of a chain and of a session, among which they must share a question
	idDepth          = 8                // of objects and arrays, down to which an adapter stores the id of an item
)

var (
	// An item id of the OpenAI endpoint ends with the name of its session. Both patterns match only whole JSON strings.
	itemIDs      = regexp.MustCompile(`^"(?:msg|rs|fc|item)_cw[a-z0-9]{16}_([\w-]+)"$`)
	fingerprints = regexp.MustCompile(`"` + FallbackFingerprint + `([\w.-]{1,128})"`)

	// modelWrittenMembers names the members whose values a model or a tool writes. A customer can have any id put there.
	modelWrittenMembers = []string{"text", "refusal", "input", "rawInput", "inputSchemaInput", "args", "arguments", "output", "artifact", "data"}
)

// answerSources says where the answers in a write come from.
type answerSources struct {
	chains    []string
	fallbacks []string // the nodes whose fallback has answered
	// referred says that the program will send the ids in place of the answers, as the AI SDK does.
	referred bool
}

func (s *answerSources) read(id string, content, metadata []byte) {
	if strings.Contains(id, "_cw") {
		s.readChains([]byte(`"`+id+`"`), idDepth)
	}
	if !bytes.HasPrefix(content, []byte(`"`)) {
		s.readChains(content, idDepth)
	}
	s.readChains(metadata, idDepth)
	s.referred = s.referred || len(s.chains) > 0 && bytes.Contains(content, []byte(`"itemId"`))
	if match := fingerprints.FindSubmatch(metadata); match != nil {
		s.fallbacks = append(s.fallbacks, string(match[1]))
	}
}

func (s *answerSources) readChains(value []byte, depth int) {
	if depth < 0 || !bytes.Contains(value, []byte("_cw")) {
		return
	}
	for name, member := range modelapi.Members(value) {
		if !slices.Contains(modelWrittenMembers, name) {
			s.readChains(member, depth-1)
		}
	}
	elements, _ := modelapi.Elements(value)
	for _, element := range elements {
		s.readChains(element, depth-1)
	}
	if match := itemIDs.FindSubmatch(value); match != nil {
		name, err := base64.RawURLEncoding.DecodeString(string(match[1]))
		chain := string(name)
		if err == nil && session.ValidName(chain) && session.IsChain(chain) && !slices.Contains(s.chains, chain) {
			s.chains = append(s.chains, chain)
		}
	}
}

// updateCopies applies a stored command to the working copies of its session. If that fails, repeating the command
// completes the update.
func (g *Guard) updateCopies(ctx context.Context, cmd *session.Command) (err error) {
	var from answerSources
	switch do := cmd.Do.(type) {
	case session.Append:
		for i := range do.Messages {
			if d := &do.Messages[i]; d.Role == modelapi.Assistant {
				from.read(d.ID, d.Content, d.Metadata)
			}
		}
	case session.EditMessage:
		from.read("", do.Content, do.Metadata)
	case session.EraseSession:
		err = g.removeCopies(ctx, cmd, session.EraseSession{})
	case session.RedactMessage:
		err = g.removeCopies(ctx, cmd, session.ClearSession{})
	case session.ClearSession:
		if cmd.Rewrite == nil || !cmd.Rewrite.Compacts {
			err = g.removeCopies(ctx, cmd, do)
		}
	case session.PatchLabels, session.SetExpiry:
		if !assistantsLabels(do) {
			err = g.alignCopies(ctx, cmd)
		}
	case session.OpenSession, session.Move, session.PatchContext, session.AdjustContext, session.EditText, session.ClaimTool,
		session.CompleteTool, session.Import, session.ExpireSession, session.ClearLate, session.CarryLate, session.Checkpoint,
		session.EraseLabel, session.EraseDue, session.RecordApproval:
	}
	if len(from.chains)+len(from.fallbacks) > 0 {
		err = g.linkSourceChains(ctx, cmd, &from)
	}
	if err != nil && !isErasedOrExpired(err) {
		return fmt.Errorf("the write is stored, but the session's working copy is not up to date; repeat the write: %w", err)
	}
	return nil
}

// linkSourceChains links the chains from which a command's answers come to the command's session, as its working copies. It
// moves their fallback labels to that session. It does so only for a client that could write those answers into the
// chains, and so never for a customer.
func (g *Guard) linkSourceChains(ctx context.Context, cmd *session.Command, from *answerSources) error {
	who, err := ClientOf(ctx)
	if err != nil || session.IsChain(cmd.Session) || who != nil && !who.MaySay(modelapi.Assistant) {
		return err
	}
	original, err := g.currentSession(ctx, cmd)
	if err != nil {
		return err
	}
	for _, node := range from.fallbacks {
		if err := g.markFallback(ctx, cmd, &original, session.FallbackLabels(node)); err != nil {
			return err
		}
	}
	for _, id := range from.chains {
		if Permit(who, Reach{token.Write, cmd.Space, id}) != nil {
			continue
		}
		if err := g.linkChain(ctx, cmd, &original, id, from.referred); err != nil && !isErasedOrExpired(err) {
			return err
		}
	}
	return nil
}

func (g *Guard) linkChain(ctx context.Context, cmd *session.Command, original *session.Document, id string, referred bool) error {
	chain, err := g.node.Session(WithBrief(ctx), cmd.Space, id)
	if errors.Is(err, session.ErrNoSession) || errors.Is(err, refusal.ErrSessionAway) {
		if err := g.openCopy(ctx, cmd, original, id); err != nil && !errors.Is(err, session.ErrSessionExists) {
			return err
		}
		chain, err = g.node.Session(WithBrief(ctx), cmd.Space, id)
	}
	if err != nil {
		return err
	}
	if !session.HasLabel(chain.Labels, copyLabelOf(original.ID)) {
		some, all, err := g.compareTurns(ctx, cmd.Space, id, original.ID)
		if err != nil || !some {
			return err
		}
		if chain.Labels[session.MatchedLabel] != "" { // equal words have linked the chain to another person's session
			if err := g.unlinkCopy(ctx, cmd, &chain); err != nil {
				return err
			}
		}
		if !all {
			return g.labelChainWithUser(ctx, cmd, original, &chain)
		}
	}
	fallback := session.WithoutKeys(chain.Labels, session.SortedKeys(session.WithoutFallback(chain.Labels)))
	if err := g.markFallback(ctx, cmd, original, fallback); err != nil {
		return err
	}
	obsolete := session.SortedKeys(fallback)
	if chain.Labels[session.MatchedLabel] != "" {
		obsolete = append(obsolete, session.MatchedLabel)
	}
	return g.alignCopy(ctx, cmd, original, &chain, obsolete, referred)
}

// labelChainWithUser copies the label "user" from a session to a chain that names no person. It is called if the session has
// only some of the chain's turns. Such a chain is the only record of the other turns, so it is no working copy.
func (g *Guard) labelChainWithUser(ctx context.Context, cmd *session.Command, original, chain *session.Document) error {
	user := original.Labels[session.UserLabel]
	if user == "" || session.IsShared(original.Labels) || len(session.NamesIn(chain.Labels)) > 0 {
		return nil
	}
	return g.writeAsSameAuthor(ctx, cmd, chain.ID, session.PatchLabels{Set: map[string]string{session.UserLabel: user}})
}

// openCopy opens a chain that another node has written and this node lacks. The sync merges both, even after an erasure. Of two
// openings only one shows its labels, so the labels are a write of their own.
func (g *Guard) openCopy(ctx context.Context, cmd *session.Command, original *session.Document, id string) error {
	labels := session.PatchLabels{Set: labelsForCopy(nil, original.ID, waiting.Without(original.Labels))}
	_, err := g.node.WriteAll(ctx, []session.Command{commandOfSameAuthor(cmd, id, session.OpenSession{TTL: ChainTTL}), commandOfSameAuthor(cmd, id, labels)}, Local)
	return err
}

// alignCopy gives a working copy the labels and the deadline of its session, and removes some labels. If the session has no
// deadline, the copy keeps its own, unless the program refers to its items.
func (g *Guard) alignCopy(ctx context.Context, cmd *session.Command, original, chain *session.Document, obsolete []string, referred bool) error {
	patch := session.PatchLabels{Set: labelsForCopy(chain.Labels, original.ID, waiting.Without(original.Labels)), Remove: obsolete}
	if len(patch.Set)+len(patch.Remove) > 0 {
		if err := g.writeAsSameAuthor(ctx, cmd, chain.ID, patch); err != nil {
			return err
		}
	}
	switch {
	case original.ExpiresAt != nil:
		return g.writeAsSameAuthor(ctx, cmd, chain.ID, session.SetExpiry{At: original.ExpiresAt.Add(copyGrace)})
	case referred && chain.ExpiresAt != nil:
		return g.writeAsSameAuthor(ctx, cmd, chain.ID, session.SetExpiry{Never: true})
	}
	return nil
}

// markFallback gives a session the fallback labels that it lacks.
func (g *Guard) markFallback(ctx context.Context, cmd *session.Command, original *session.Document, labels map[string]string) error {
	labels = session.WithoutKeys(labels, session.FallbackKeys(original.Labels))
	if len(labels) == 0 {
		return nil
	}
	return g.writeAsSameAuthor(ctx, cmd, original.ID, session.PatchLabels{Set: labels})
}

// question is a message of the user.
type question struct {
	words string // without white space
	media bool   // it has a part without words
}

// isPartOf reports whether a program may have sent q to the model as asked, with words of its own around q.
func (q question) isPartOf(asked question) bool {
	if q.words == "" {
		return asked.words == "" || asked.media
	}
	return strings.Contains(asked.words, q.words)
}

// compareTurns reports whether some turns of a chain, and whether all of them, have a question of a session. An answer alone says
// nothing about the person: it may be a greeting that every conversation gets.
func (g *Guard) compareTurns(ctx context.Context, space, chain, original string) (some, all bool, _ error) {
	turns, err := g.latestTurns(ctx, space, chain)
	if err != nil {
		return false, false, err
	}
	stored, err := g.latestTurns(ctx, space, original)
	questions := slices.Concat(stored...)
	isStored := func(asked question) bool {
		return slices.ContainsFunc(questions, func(q question) bool { return q.isPartOf(asked) })
	}
	shared := 0
	for _, turn := range turns {
		if slices.ContainsFunc(turn, isStored) {
			shared++
		}
	}
	return shared > 0, shared == len(turns), err
}

// latestTurns returns the questions at the end of a session. Those of one request to the endpoint are one turn.
func (g *Guard) latestTurns(ctx context.Context, space, id string) (turns [][]question, _ error) {
	q := session.Query{Tail: true, Tree: true, Limit: comparedMessages, Fingerprints: true, Allowance: &session.Allowance{Bytes: session.MaxBatchBytes}}
	ctx = WithAsStored(WithMarks(ctx, 0))
	msgs, _, err := g.node.Messages(ctx, space, id, q)
	for errors.Is(err, session.ErrHistoryAway) && q.Limit > 0 { // the earlier messages are only at the core
		q.Limit /= 2
		if q.Limit == 0 {
			return nil, nil
		}
		msgs, _, err = g.node.Messages(ctx, space, id, q)
	}
	closed := true
	for i := range msgs {
		msg := &msgs[i]
		closed = closed || said.IsClosing(msg.ID)
		if msg.Role != modelapi.User || msg.Redacted {
			continue
		}
		var asked question
		for _, part := range modelapi.Read(modelapi.Stored{Role: msg.Role, Content: msg.Content, More: msg.More}).Parts {
			asked.words += strings.Join(strings.Fields(part.Text), "")
			asked.media = asked.media || part.Text == ""
		}
		if closed {
			turns, closed = append(turns, nil), false
		}
		turns[len(turns)-1] = append(turns[len(turns)-1], asked)
	}
	return turns, err
}

// alignCopies passes a change of a session's labels or deadline on to its working copies.
func (g *Guard) alignCopies(ctx context.Context, cmd *session.Command) error {
	return g.forEachCopy(ctx, cmd, func(chain *session.Document) error {
		original, err := g.currentSession(ctx, cmd)
		if err != nil {
			return err
		}
		return g.alignCopy(ctx, cmd, &original, chain, nil, false)
	})
}

// removeCopies erases or clears the working copies of a session.
func (g *Guard) removeCopies(ctx context.Context, cmd *session.Command, do session.Action) error {
	return g.forEachCopy(ctx, cmd, func(chain *session.Document) error { return g.writeAsSameAuthor(ctx, cmd, chain.ID, do) })
}

func (g *Guard) forEachCopy(ctx context.Context, cmd *session.Command, change func(*session.Document) error) error {
	if session.IsChain(cmd.Session) {
		return nil
	}
	for q := (ListQuery{Label: copyLabelOf(cmd.Session), ByName: true}); ; {
		chains, next, err := g.node.Sessions(WithMarks(ctx, 0), cmd.Space, q)
		if err != nil {
			return err
		}
		for i := range chains {
			if !session.IsChain(chains[i].ID) {
				continue
			}
			if err := change(&chains[i]); err != nil && !isErasedOrExpired(err) {
				return err
			}
		}
		if next == "" {
			return nil
		}
		q.After = next
	}
}

// ReleaseChain makes a working copy an ordinary chain, before the chain gets a turn that its session may never have.
func (g *Guard) ReleaseChain(ctx context.Context, cmd *session.Command) error {
	if err := Check(ctx, Reach{token.Write, cmd.Space, cmd.Session}); err != nil {
		return err
	}
	chain, err := g.node.Session(WithBrief(ctx), cmd.Space, cmd.Session)
	if err != nil || !session.IsWorkingCopy(chain.ID, chain.Labels) {
		return err
	}
	return g.unlinkCopy(ctx, cmd, &chain)
}

// unlinkCopy removes a working copy's link to its sessions, and the deadline that it had from them. If only the words of a
// question have made that link, the other labels go too.
func (g *Guard) unlinkCopy(ctx context.Context, cmd *session.Command, chain *session.Document) error {
	if chain.ExpiresAt != nil {
		if err := g.writeAsSameAuthor(ctx, cmd, chain.ID, session.SetExpiry{Never: true, Lifts: true}); err != nil {
			return err
		}
	}
	keys := session.SortedKeys(session.WithoutFallback(chain.Labels))
	if chain.Labels[session.MatchedLabel] == "" {
		keys = slices.DeleteFunc(keys, func(key string) bool { return session.MainKey(key) != session.CopyLabel })
	}
	chain.Labels = session.WithoutKeys(chain.Labels, keys)
	return g.writeAsSameAuthor(ctx, cmd, chain.ID, session.PatchLabels{Remove: keys})
}

// currentSession returns the session that has the name of a command's session. An earlier command of a batch may have
// renewed the name.
func (g *Guard) currentSession(ctx context.Context, cmd *session.Command) (session.Document, error) {
	id, err := g.node.Locate(cmd.Space, nameOf(cmd.Session))
	if err != nil {
		return session.Document{}, err
	}
	return g.node.Session(WithBrief(ctx), cmd.Space, id)
}

func (g *Guard) writeAsSameAuthor(ctx context.Context, cmd *session.Command, id string, do session.Action) error {
	_, err := g.node.Write(WithBrief(ctx), commandOfSameAuthor(cmd, id, do), Local)
	return err
}

// commandOfSameAuthor returns a further command in the name of a command's author.
func commandOfSameAuthor(cmd *session.Command, id string, do session.Action) session.Command {
	return session.Command{Space: cmd.Space, Session: id, Actor: cmd.Actor, Subject: cmd.Subject, Do: do}
}

func copyLabelOf(id string) string { return session.CopyLabel + "=" + nameOf(id) }

// isErasedOrExpired reports whether an error says that a session was erased or has expired.
func isErasedOrExpired(err error) bool {
	return errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
}

// labelsForCopy is [session.LabelsForCopy], and marks the copy of a shared session. That copy may outlast its session.
func labelsForCopy(chain map[string]string, id string, labels map[string]string) map[string]string {
	if session.IsShared(labels) {
		labels = maps.Clone(labels)
		labels[excerpt.MixedLabel] = "yes"
	}
	return session.LabelsForCopy(chain, id, labels)
}
