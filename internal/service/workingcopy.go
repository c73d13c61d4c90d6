package service

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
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
)

var (
	// An item id of the OpenAI endpoint ends with the name of its session. Both patterns match only whole JSON strings.
	itemIDs      = regexp.MustCompile(`"(?:msg|rs|fc|item)_cw[a-z0-9]{16}_([\w-]+)"`)
	fingerprints = regexp.MustCompile(`"` + FallbackFingerprint + `([\w.-]{1,128})"`)
)

// sources says where the answers in a write come from.
type sources struct {
	chains    []string
	fallbacks []string // the nodes whose fallback has answered
	// referred says that the program will send the ids in place of the answers, as the AI SDK does.
	referred bool
}

func (s *sources) read(id string, content, metadata []byte) {
	if strings.Contains(id, "_cw") {
		s.readChains([]byte(`"` + id + `"`))
	}
	s.readChains(content)
	s.readChains(metadata)
	s.referred = s.referred || len(s.chains) > 0 && bytes.Contains(content, []byte(`"itemId"`))
	if match := fingerprints.FindSubmatch(metadata); match != nil {
		s.fallbacks = append(s.fallbacks, string(match[1]))
	}
}

func (s *sources) readChains(text []byte) {
	if !bytes.Contains(text, []byte("_cw")) {
		return
	}
	for _, match := range itemIDs.FindAllSubmatch(text, -1) {
		name, err := base64.RawURLEncoding.DecodeString(string(match[1]))
		chain := string(name)
		if err == nil && session.ValidName(chain) && session.IsChain(chain) && !slices.Contains(s.chains, chain) {
			s.chains = append(s.chains, chain)
		}
	}
}

// updateCopies follows a command that was carried out. If it fails, a repetition of the command completes it.
func (g *Guard) updateCopies(ctx context.Context, cmd *session.Command) (err error) {
	var from sources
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
		session.EraseLabel, session.EraseDue:
	}
	if len(from.chains)+len(from.fallbacks) > 0 {
		err = g.adoptSources(ctx, cmd, &from)
	}
	if err != nil && !ended(err) {
		return fmt.Errorf("the write is stored, but the session's working copy is not up to date; repeat the write: %w", err)
	}
	return nil
}

// adoptSources makes the chains from which answers come working copies of the command's session, and moves their fallback labels
// to that session. It does so only for a client that could write those answers into the chains, and so never for a customer.
func (g *Guard) adoptSources(ctx context.Context, cmd *session.Command, from *sources) error {
	who, err := ClientOf(ctx)
	if err != nil || session.IsChain(cmd.Session) || who != nil && !who.MaySay(modelapi.Assistant) {
		return err
	}
	original, err := g.current(ctx, cmd)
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
		if err := g.adopt(ctx, cmd, &original, id, from.referred); err != nil && !ended(err) {
			return err
		}
	}
	return nil
}

func (g *Guard) adopt(ctx context.Context, cmd *session.Command, original *session.Document, id string, referred bool) error {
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
		shared, err := g.shareQuestion(ctx, cmd.Space, id, original.ID)
		if err != nil || !shared {
			return err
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
	return g.align(ctx, cmd, original, &chain, obsolete, referred)
}

// openCopy opens a chain that another node has written and this node lacks. The sync merges both, even after an erasure. Of two
// openings only one shows its labels, so the labels are a write of their own.
func (g *Guard) openCopy(ctx context.Context, cmd *session.Command, original *session.Document, id string) error {
	labels := session.PatchLabels{Set: session.LabelsForCopy(nil, original.ID, waiting.Without(original.Labels))}
	_, err := g.node.WriteAll(ctx, []session.Command{beside(cmd, id, session.OpenSession{TTL: ChainTTL}), beside(cmd, id, labels)}, Local)
	return err
}

// align gives a working copy the labels and the deadline of its session, and removes some labels. If the session has no
// deadline, the copy keeps its own, unless the program refers to its items.
func (g *Guard) align(ctx context.Context, cmd *session.Command, original, chain *session.Document, obsolete []string, referred bool) error {
	patch := session.PatchLabels{Set: session.LabelsForCopy(chain.Labels, original.ID, waiting.Without(original.Labels)), Remove: obsolete}
	if len(patch.Set)+len(patch.Remove) > 0 {
		if err := g.writeBeside(ctx, cmd, chain.ID, patch); err != nil {
			return err
		}
	}
	switch {
	case original.ExpiresAt != nil:
		return g.writeBeside(ctx, cmd, chain.ID, session.SetExpiry{At: original.ExpiresAt.Add(copyGrace)})
	case referred && chain.ExpiresAt != nil:
		return g.writeBeside(ctx, cmd, chain.ID, session.SetExpiry{Never: true})
	}
	return nil
}

// markFallback gives a session the fallback labels that it lacks.
func (g *Guard) markFallback(ctx context.Context, cmd *session.Command, original *session.Document, labels map[string]string) error {
	labels = session.WithoutKeys(labels, session.FallbackKeys(original.Labels))
	if len(labels) == 0 {
		return nil
	}
	return g.writeBeside(ctx, cmd, original.ID, session.PatchLabels{Set: labels})
}

// shareQuestion reports whether a question of a session is part of a question of a chain. An answer alone says nothing about
// the person: it may be a greeting that every conversation gets. A question without words is part of any other.
func (g *Guard) shareQuestion(ctx context.Context, space, chain, original string) (bool, error) {
	asked, err := g.latestQuestions(ctx, space, chain)
	if err != nil {
		return false, err
	}
	stored, err := g.latestQuestions(ctx, space, original)
	return slices.ContainsFunc(stored, func(words string) bool {
		return slices.ContainsFunc(asked, func(question string) bool { return strings.Contains(question, words) })
	}), err
}

// latestQuestions returns the words of the user's messages at the end of a session, without white space.
func (g *Guard) latestQuestions(ctx context.Context, space, id string) (questions []string, _ error) {
	q := session.Query{Tail: true, Tree: true, Limit: comparedMessages, Fingerprints: true, Allowance: &session.Allowance{Bytes: session.MaxBatchBytes}}
	ctx = WithAsStored(WithMarks(ctx, 0))
	msgs, _, err := g.node.Messages(ctx, space, id, q)
	for errors.Is(err, session.ErrHistoryAway) && q.Limit > 0 { // the earlier messages are only at the core
		if q.Limit /= 2; q.Limit == 0 {
			return nil, nil
		}
		msgs, _, err = g.node.Messages(ctx, space, id, q)
	}
	for i := range msgs {
		if msg := &msgs[i]; msg.Role == modelapi.User && !msg.Redacted {
			var words []string
			for _, part := range modelapi.Read(modelapi.Stored{Role: msg.Role, Content: msg.Content, More: msg.More}).Parts {
				words = append(words, strings.Fields(part.Text)...)
			}
			questions = append(questions, strings.Join(words, ""))
		}
	}
	return questions, err
}

// alignCopies passes a change of a session's labels or deadline on to its working copies.
func (g *Guard) alignCopies(ctx context.Context, cmd *session.Command) error {
	return g.forEachCopy(ctx, cmd, func(chain *session.Document) error {
		original, err := g.current(ctx, cmd)
		if err != nil {
			return err
		}
		return g.align(ctx, cmd, &original, chain, nil, false)
	})
}

// removeCopies erases or clears the working copies of a session.
func (g *Guard) removeCopies(ctx context.Context, cmd *session.Command, do session.Action) error {
	return g.forEachCopy(ctx, cmd, func(chain *session.Document) error { return g.writeBeside(ctx, cmd, chain.ID, do) })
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
			if err := change(&chains[i]); err != nil && !ended(err) {
				return err
			}
		}
		if next == "" {
			return nil
		}
		q.After = next
	}
}

// ReleaseChain makes a working copy an ordinary chain without labels, if only the words of a question link it to its session.
func (g *Guard) ReleaseChain(ctx context.Context, cmd *session.Command) error {
	if err := Check(ctx, Reach{token.Write, cmd.Space, cmd.Session}); err != nil {
		return err
	}
	chain, err := g.node.Session(WithBrief(ctx), cmd.Space, cmd.Session)
	if err != nil || chain.Labels[session.MatchedLabel] == "" || !session.IsWorkingCopy(chain.ID, chain.Labels) {
		return err
	}
	return g.writeBeside(ctx, cmd, chain.ID, session.PatchLabels{Remove: session.SortedKeys(session.WithoutFallback(chain.Labels))})
}

// current returns the session that has the name of a command's session. An earlier command of a batch may have renewed the name.
func (g *Guard) current(ctx context.Context, cmd *session.Command) (session.Document, error) {
	id, err := g.node.Locate(cmd.Space, nameOf(cmd.Session))
	if err != nil {
		return session.Document{}, err
	}
	return g.node.Session(WithBrief(ctx), cmd.Space, id)
}

func (g *Guard) writeBeside(ctx context.Context, cmd *session.Command, id string, do session.Action) error {
	_, err := g.node.Write(WithBrief(ctx), beside(cmd, id, do), Local)
	return err
}

// beside returns a further command in the name of a command's author.
func beside(cmd *session.Command, id string, do session.Action) session.Command {
	return session.Command{Space: cmd.Space, Session: id, Actor: cmd.Actor, Subject: cmd.Subject, Do: do}
}

func copyLabelOf(id string) string { return session.CopyLabel + "=" + nameOf(id) }

// ended reports whether an error says that a session was erased or has expired.
func ended(err error) bool {
	return errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
}
