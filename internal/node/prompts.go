package node

import (
	"slices"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// maxPromptSessions bounds [shownPrompts] to about 10 MB. A session is needed only from its view to its answer.
const maxPromptSessions = 50_000

// shownPrompts remembers which history a node has last shown for Anthropic's API, and writes that into the answer when
// a client stores it. The model view then knows whether the answer's signed thinking may go back.
//
// The memory is lost at a restart, and knows nothing of views at other nodes. Such answers have no record, and the model
// view judges them by the shape of the conversation.
//
// The zero value is empty, and is safe for concurrent use.
type shownPrompts struct {
	mu       sync.Mutex
	sessions *simplelru.LRU[promptKey, *shownViews]
}

// promptKey names a session in [shownPrompts].
type promptKey struct{ space, session string }

// shownViews is what was shown of one session.
type shownViews struct {
	latest   modelapi.Prompt // of any view since the last answer
	asked    modelapi.Prompt // of the views that wait for an answer
	waiting  int             // how many of those have none yet
	answered bool            // one of them has an answer
}

// viewsOf returns the record of a session, or nil. The caller holds the lock.
func (s *shownPrompts) viewsOf(space, id string) *shownViews {
	if s.sessions == nil {
		return nil
	}
	v, _ := s.sessions.Get(promptKey{space, id})
	return v
}

// noteShown remembers a page that ends a conversation.
func (s *shownPrompts) noteShown(space, id string, page *session.ModelPage) {
	prompt := modelapi.Prompt(page.Prompt)
	if prompt == modelapi.Unrecorded {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.viewsOf(space, id)
	if v == nil {
		v = new(shownViews)
		if s.sessions == nil {
			// NewLRU fails only for a size below 1.
			s.sessions, _ = simplelru.NewLRU[promptKey, *shownViews](maxPromptSessions, nil)
		}
		s.sessions.Add(promptKey{space, id}, v)
	}
	v.latest = prompt
	switch {
	case page.Last == modelapi.Assistant || len(page.Open) > 0: // nobody sends this page as it is
	case v.answered || v.waiting == 0:
		v.asked, v.waiting, v.answered = prompt, 1, false
	default:
		v.waiting++
		if v.asked != prompt {
			v.asked = modelapi.Ambiguous
		}
	}
}

// draftsWithAnswer returns the messages of a command that appends an answer, and else nil.
func draftsWithAnswer(cmd *session.Command) []session.Draft {
	if do, appends := cmd.Do.(session.Append); appends && slices.ContainsFunc(do.Messages, isAnswer) {
		return do.Messages
	}
	return nil
}

func isAnswer(d session.Draft) bool { return modelapi.RoleFor(d.Role) == modelapi.Assistant }

// markAnswer returns the command with what its author was shown, if it appends an answer. An append that begins with a
// question comes from a program that has added that question to the latest view.
func (s *shownPrompts) markAnswer(cmd session.Command) session.Command {
	drafts := draftsWithAnswer(&cmd)
	if drafts == nil {
		return cmd
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.viewsOf(cmd.Space, cmd.Session)
	if v == nil || isAnswer(drafts[0]) && v.waiting == 0 || !isAnswer(drafts[0]) && v.latest == modelapi.Unrecorded {
		return cmd
	}
	drafts = slices.Clone(drafts)
	for i := range drafts {
		drafts[i].Prompt = uint64(modelapi.Continued)
	}
	drafts[0].Prompt = uint64(v.latest)
	if isAnswer(drafts[0]) {
		drafts[0].Prompt = uint64(v.asked)
	}
	cmd.Do = session.Append{Messages: drafts}
	return cmd
}

// noteStored notes that a command has been carried out. If the command appends an answer, one view fewer waits.
func (s *shownPrompts) noteStored(cmd *session.Command) {
	if draftsWithAnswer(cmd) == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if v := s.viewsOf(cmd.Space, cmd.Session); v != nil {
		v.latest, v.waiting, v.answered = modelapi.Unrecorded, max(v.waiting-1, 0), true
	}
}
