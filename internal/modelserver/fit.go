package modelserver

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// errTooLong refuses a request without a call, because some servers report no overflow and drop messages instead.
var errTooLong = &RefusedError{Status: http.StatusBadRequest, Code: "context_length_exceeded",
	Message: "the input is too long for the model that can answer; shorten it, or set truncation to auto"}

// Added describes a history to which the node has added stored messages.
type Added struct {
	// CutsInput reports whether the history that was read last lacks something of the client's input.
	CutsInput func() bool
	// InputLinks returns the links to pictures and files that the client has sent with this request.
	InputLinks func() []string
	// Question has the client's own items if unanswered questions of earlier turns stand before them. The pictures and files
	// of those questions exclude no server, and their links may be left out. Otherwise one photo would end a chat.
	Question []json.RawMessage
}

// ownLinks returns the links in a history that belong to the current request, and are never left out.
func (a *Added) ownLinks(history []json.RawMessage) []string {
	if a.Question != nil {
		return responses.Links(a.Question)
	}
	return append(a.InputLinks(), responses.Links(responses.LastQuestion(history))...)
}

// digest stands for a chat or a link, so that a server's state has nothing that an erasure would have to find.
type digest = [sha256.Size]byte

// lesson is what a server's refusals have shown about one chat. It holds for no other chat: the server counts tokens
// differently from the node, so one chat's pictures or digits say nothing about another's words.
type lesson struct {
	tokens   int    // with which the history fitted after an overflow; 0: there was none
	deadLink digest // the newest link that had to be left out, with all before it; zero: none
	until    time.Time
}

// fit decides how much of a history one server gets for one request. [Pool.ask] tells it of each refusal.
type fit struct {
	request  *Request
	limit    int // the server's tokens, if they bind this request; else 0
	shortens bool
	chat     digest // zero if the history is the client's own, about which nothing is remembered
	known    lesson // from earlier turns
	learned  lesson // from this one

	tokens     int      // of the next history; 0: no limit
	links      []string // that the node has added to the last history, and that it did not leave out; the oldest first
	lacksLinks bool     // the last history has notes in place of links
	suspects   bool     // the history is shortened although no refusal has named an overflow
	linksTried bool     // leaving out all links has not helped
}

func (p *Pool) fitFor(r *Request, c *candidate) *fit {
	f := &fit{request: r}
	if !c.fallback && !r.Shorten {
		return f
	}
	f.limit, f.shortens = c.Tokens, !responses.ForbidsTruncation(r.Fields)
	if !f.shortens {
		return f
	}
	if r.Added != nil { // servers count the output limit too, so a lesson holds only with the same one
		f.chat = sha256.Sum256(fmt.Appendf(nil, "%q %q %s", r.Space, r.Session, r.Fields["max_output_tokens"]))
		f.known = p.lessonOf(c.server, f.chat)
	}
	f.tokens = cmp.Or(f.known.tokens, c.Tokens)
	return f
}

// history returns the history for the next call.
func (f *fit) history(c *candidate) ([]json.RawMessage, error) {
	history, err := c.fittingHistory(f.request, f.tokens)
	if err == nil && f.known.tokens > 0 && f.request.Added.CutsInput() { // only a refusal may cost the client its input
		f.known.tokens, f.tokens = 0, f.limit
		history, err = c.fittingHistory(f.request, f.tokens)
	}
	if err != nil {
		return nil, err
	}
	if f.limit > 0 && !c.judges && f.request.Needed != nil && f.request.Needed() > f.limit {
		return nil, errTooLong
	}
	if added := f.request.Added; added != nil && added.Question != nil && c.Media.Check(added.Question) == nil {
		history, _ = c.Media.WithNotes(history, c.route == chatRoute)
	}
	if c.Media != responses.LinkedMedia || f.chat == (digest{}) {
		return c.Media.Filter(history, c.route == chatRoute)
	}
	own := f.request.Added.ownLinks(history)
	links := slices.DeleteFunc(responses.Links(history), func(link string) bool { return slices.Contains(own, link) })
	newestDead := cmp.Or(f.learned.deadLink, f.known.deadLink)
	dead := 1 + slices.IndexFunc(links, func(link string) bool { return sha256.Sum256([]byte(link)) == newestDead })
	f.links, f.lacksLinks = links[dead:], dead > 0
	return responses.WithoutLinks(history, links[:dead], c.route == chatRoute), nil
}

// halve shortens the history after the overflow of a request of so many bytes, and reports whether another call is worthwhile.
func (f *fit) halve(bodyBytes int) bool {
	f.tokens = min(cmp.Or(f.tokens, bodyBytes), modelapi.Tokens(bodyBytes)) / 2
	f.known.tokens, f.learned.tokens = 0, f.tokens
	return f.shortens && f.tokens >= leastTokens
}

// halveOnSuspicion is [fit.halve] after a refusal that nothing else has cured. Only an answer to a shorter history can
// show an overflow in unknown words. All these calls together are no larger than the first.
func (f *fit) halveOnSuspicion(c *candidate, e *RefusedError, bodyBytes int) bool {
	lastAPI := c.route == dialectOf(c.API).route // else the server may take the whole history in Responses
	f.suspects = lastAPI && e.MayBeOverflow() && f.halve(bodyBytes) && f.tokens >= leastSuspectTokens
	return f.suspects
}

// halveForThisTurn is [fit.halve] without a lesson, for a context that other clients of the server may have filled.
func (f *fit) halveForThisTurn(bodyBytes int) bool {
	again := f.halve(bodyBytes)
	f.learned.tokens = 0
	return again
}

// dropLinks leaves out the older half of the earlier links if a refusal may be about one, and reports whether it did.
// Links expire in the order of their age, and not every server says which one has failed. If the refusal outlasts the
// last link, it has another cause, and the links come back.
func (f *fit) dropLinks(e *RefusedError) bool {
	switch {
	case f.linksTried || !e.MayBeAboutLink():
		return false
	case len(f.links) == 0:
		f.learned.deadLink, f.linksTried = digest{}, true
		return false
	}
	f.learned.deadLink = sha256.Sum256([]byte(f.links[(len(f.links)-1)/2]))
	return true
}

// lessonOf returns what is known about a chat at a server. The node forgets that after a while, because limits change.
func (p *Pool) lessonOf(s *server, chat digest) lesson {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := s.lessons[chat]; time.Now().Before(l.until) {
		return l
	}
	return lesson{}
}

// rememberFit keeps what has made a server take a history that it had refused.
func (p *Pool) rememberFit(s *server, f *fit) {
	if f.chat == (digest{}) || f.learned == (lesson{}) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if s.lessons == nil {
		s.lessons = map[digest]lesson{}
	}
	if _, has := s.lessons[f.chat]; !has && len(s.lessons) >= maxLessons {
		delete(s.lessons, oldestLesson(s.lessons))
	}
	l := lesson{f.learned.tokens, cmp.Or(f.learned.deadLink, f.known.deadLink), time.Now().Add(rememberLessons)}
	if l.tokens == 0 && f.known.tokens > 0 { // a dead link does not prolong the shortening
		l.tokens, l.until = f.known.tokens, f.known.until
	}
	s.lessons[f.chat] = l
}

func oldestLesson(lessons map[digest]lesson) (oldest digest) {
	var until time.Time
	for chat, l := range lessons {
		if until.IsZero() || l.until.Before(until) {
			oldest, until = chat, l.until
		}
	}
	return oldest
}
