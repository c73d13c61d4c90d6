// Package openaiapi serves OpenAI's Conversations, Responses and Chat Completions API from ordinary sessions.
//
// A conversation is a session, and an item is a message. A response is its items and an empty closing message, whose
// metadata is a [record]. Responses without a conversation form a chain, which has a session of its own. A chat
// completion is translated into a response, and back.
//
// A [run] makes one response. It outlives its request, calls the model with the model view and the unsaved input, and
// stores the turn in one commit. Requests only read its events.
//
// The HTTP server checks tokens, admits writes and keeps the audit log. The node is reached only through [service.Guard].
package openaiapi

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Options are what an [Endpoint] needs. Only Models, Quota and Budget may be nil.
type Options struct {
	Node   *service.Guard
	Name   string // of the node
	Models *modelserver.Pool
	Quota  service.ModelQuota
	Budget *limits.Budget
	Log    *slog.Logger
	// MaxCalls bounds the calls of models that are in progress; 0: only Budget does.
	MaxCalls int
	// Records keeps the questions that slow models are answering. With nil, a power cut loses them.
	Records Records
	// Pinned reports whether a space is pinned to its regions.
	Pinned func(space string) bool
	// CutOff reports whether the node cannot learn what other nodes write.
	CutOff func(context.Context) bool
	// Say tells a signal to the followers of a session. Final ends the stream of a message that is stored.
	Say   func(context.Context, live.Signal) error
	Final func(space, id, message string)
	// Explain gives the status and code of an error of the node.
	Explain func(error) *Error
}

// Endpoint serves the routes. It is safe for concurrent use.
type Endpoint struct {
	process string // tells the records of this process from those of earlier ones

	o       Options
	node    *service.Guard
	runs    *runs
	calls   calls
	answers *lru.Cache[string, origin] // see [answerKey]
}

// New returns an endpoint.
func New(o Options) *Endpoint {
	answers, _ := lru.New[string, origin](knownAnswers) // it fails only for a size below 1
	return &Endpoint{o: o, node: o.Node, process: rand.Text(), answers: answers, runs: newRuns(o.Budget.Size() / keptShare)}
}

// Close ends all runs, and refuses new ones.
func (e *Endpoint) Close() { e.runs.close() }

// Call is a request whose client is known.
type Call struct {
	W    http.ResponseWriter
	R    *http.Request // its context has the client
	Body []byte

	Command    session.Command // has the space, the author and the idempotency key
	Client     string          // as the memory budget calls it
	Credential string          // tells tokens apart
	Allowance  *session.Allowance
	// Detach returns a context of the client that outlives the request, and ends with the token or by stop.
	Detach func() (ctx context.Context, stop func())

	// TellIgnored names in a header of the answer what had no effect.
	TellIgnored func(names []string)
	// TellAway names in a header of the answer the edges that may have more of the session.
	TellAway func(edges []string)

	// Session is set by the endpoint: the session that the call was about, if any.
	Session string

	headers  headers
	past     plainPast         // of a chat request
	cited    []ref             // the stored items whose ids the request has
	sentAs   map[string]ref    // the same items, by the ids of their drafts
	ignored  []string          // for TellIgnored
	chunks   *responses.Chunks // nil unless the client speaks Chat Completions
	answered bool              // a part of the answer was sent, so no SDK repeats the request
	leaves   []func()          // end the visits of the call
}

// Route is one call of the API.
type Route struct {
	Method, Path, Name string
	Waits              bool // it may last as long as a run

	query []string
	serve func(*Call) error
}

// Routes lists the calls. Paths are relative to the base URL.
func (e *Endpoint) Routes() []Route {
	const conversation, response = "/conversations/{conversation}", "/responses/{response}"
	include, page := []string{"include"}, []string{"after", "limit", "order", "include"}
	return []Route{
		{"GET", "/models", "list-models", false, nil, e.listModels},
		{"GET", "/models/{model}", "get-model", false, nil, e.getModel},
		{"POST", "/conversations", "create-conversation", false, nil, e.createConversation},
		{"GET", conversation, "get-conversation", false, nil, e.getConversation},
		{"POST", conversation, "update-conversation", false, nil, e.updateConversation},
		{"DELETE", conversation, "delete-conversation", false, nil, e.deleteConversation},
		{"GET", conversation + "/items", "list-items", false, page, e.listItems},
		{"POST", conversation + "/items", "create-items", false, include, e.createItems},
		{"GET", conversation + "/items/{item}", "get-item", false, include, e.getItem},
		{"DELETE", conversation + "/items/{item}", "delete-item", false, nil, e.deleteItem},
		{"POST", "/responses", "create-response", true, nil, e.counted(e.createResponse)},
		{"GET", response, "get-response", true, []string{"stream", "starting_after", "include"}, e.counted(e.getResponse)},
		{"DELETE", response, "delete-response", false, nil, e.deleteResponse},
		{"GET", response + "/input_items", "list-input-items", false, page, e.listInputItems},
		{"POST", response + "/cancel", "cancel-response", false, nil, e.cancelResponse},
		{"POST", "/responses/compact", "compact-response", true, nil, e.counted(e.compact)},
		{"POST", "/chat/completions", "create-chat-completion", true, nil, e.counted(e.createCompletion)},
		{"POST", "/embeddings", "create-embeddings", true, nil, e.counted(e.createEmbeddings)},
	}
}

// Serve answers a call, or returns the error for [Endpoint.Explain].
func (rt *Route) Serve(c *Call) error {
	defer func() {
		for _, leave := range c.leaves {
			leave()
		}
	}()
	for name, values := range c.R.URL.Query() {
		name = strings.TrimSuffix(name, "[]")
		if !slices.Contains(rt.query, name) {
			c.ignore(name)
		} else if name == "include" && slices.ContainsFunc(values, func(v string) bool { return !alwaysIncluded(v) }) {
			c.ignore(name)
		} else if name != "include" && len(values) > 1 {
			return invalid(name, "one value")
		}
	}
	if rt.Method != http.MethodPost {
		if _, err := c.readBody(); err != nil {
			return err
		}
	}
	if rt.Method == http.MethodDelete && len(c.ignored) > 0 { // it may be meant to limit what is deleted
		return unsupported(slices.Min(c.ignored))
	}
	var err error
	if c.headers, err = readHeaders(c.R.Header); err != nil {
		return err
	}
	return rt.serve(c)
}

func (c *Call) ignore(names ...string) {
	for _, name := range names {
		if c.chunks != nil {
			name = responses.ChatName(name)
		}
		c.ignored = append(c.ignored, name)
	}
}

// tellGaps prepares the headers that say what the model did not get.
func (c *Call) tellGaps(p *progress) {
	c.ignore(p.ignored...)
	if len(p.awaySites) > 0 {
		c.TellAway(p.awaySites)
	}
}

func (c *Call) tellIgnored() {
	if len(c.ignored) > 0 {
		c.TellIgnored(c.ignored)
		c.ignored = nil
	}
}

// may reports whether the client's token allows a command.
func (c *Call) may(cmd *session.Command) bool {
	return service.Check(c.ctx(), service.Write{Command: cmd}) == nil
}

// untilRevoked returns the context for a call to a model that has no run. It ends with the request or the client's token.
func (c *Call) untilRevoked() (_ context.Context, stop func()) {
	client, detached := c.Detach()
	ctx, cancel := context.WithTimeoutCause(client, MaxRunTime, errTimeout)
	unlink := context.AfterFunc(c.ctx(), cancel)
	return ctx, func() { unlink(); cancel(); detached() }
}

// alwaysIncluded reports whether a value of include names something that items show if they have it.
func alwaysIncluded(value string) bool {
	return value == "reasoning.encrypted_content" || value == "message.input_image.image_url" || value == "message.output_text.logprobs"
}

func (c *Call) ctx() context.Context { return c.R.Context() }

func (c *Call) space() string { return c.Command.Space }

// command returns a command of the client, without the idempotency key.
func (c *Call) command(id string, do session.Action) session.Command {
	return session.Command{Space: c.space(), Session: id, Actor: c.Command.Actor, Subject: c.Command.Subject, Saw: c.Command.Saw, Do: do}
}

// keyed is [Call.command] with the idempotency key.
func (c *Call) keyed(id string, do session.Action) session.Command {
	cmd := c.command(id, do)
	cmd.Key, cmd.Request = c.Command.Key, c.Command.Request
	return cmd
}

func (c *Call) reply(v any) error {
	body := encode(v)
	c.tellIgnored()
	c.W.Header().Set("Content-Type", "application/json")
	c.W.Header().Set("Content-Length", strconv.Itoa(len(body)))
	if _, err := c.W.Write(body); err != nil {
		return ErrClientGone
	}
	return c.flush()
}

func (c *Call) flush() error {
	present := c.ctx().Err() == nil // afterwards the client may have left because it has the answer
	if http.NewResponseController(c.W).Flush() != nil {
		return ErrClientGone
	}
	c.answered = c.answered || present
	return nil
}

func (e *Endpoint) write(c *Call, cmds ...session.Command) error {
	_, err := e.node.WriteAll(c.ctx(), cmds, "")
	return err
}

// visit has a guest's space carried until the call ends.
func (e *Endpoint) visit(c *Call, id string) error {
	host := e.node.Host()
	if host == nil {
		return nil
	}
	_, leave, err := host.Visit(c.ctx(), c.space(), id)
	if err == nil {
		c.leaves = append(c.leaves, leave)
	}
	return err
}

// await repeats a read of a session while it finds nothing: the client may come from a node that is ahead of this one.
func (e *Endpoint) await(c *Call, id string, read func() error) error {
	err := e.visit(c, id)
	if err != nil {
		return err
	}
	if err = read(); !absent(err) {
		return err
	}
	moved, stop := e.follow(c.space(), id)
	defer stop()
	service.Committed(c.ctx()) // a write that waits must not keep others out
	patience := time.NewTimer(Patience)
	defer patience.Stop()
	for err = read(); absent(err); err = read() {
		select {
		case <-moved:
		case <-c.ctx().Done():
			return c.ctx().Err()
		case <-patience.C:
			if host := e.node.Host(); e.node.Behind(c.space()) || host != nil && host.MayLack(c.space(), id) || e.o.CutOff(c.ctx()) {
				return fmt.Errorf("this node is cut off or behind: %w", refusal.ErrSessionAway)
			}
			return err
		}
	}
	return err
}

// follow returns a channel that has a value after a change of a session. Nobody closes it.
func (e *Endpoint) follow(space, id string) (moved <-chan struct{}, stop func()) {
	changed := lifecycle.NewBell()
	return changed, e.node.Follow(space, id, changed.Ring)
}

func absent(err error) bool {
	return errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrNoMessage) || errors.Is(err, refusal.ErrSessionAway)
}
