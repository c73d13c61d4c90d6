package openaiapi

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// HeaderSession names the session in which a chat completion is stored. The name is escaped as in a URL path.
const HeaderSession = "Causeway-Session"

// createCompletion translates a request of Chat Completions, and serves it as a response.
func (e *Endpoint) createCompletion(c *Call) error {
	f, err := readBody(c.Body)
	if err != nil {
		return err
	}
	c.chunks = &responses.Chunks{Usage: fieldsOf(f["stream_options"]).isTrue("include_usage")}
	stores := c.R.Header.Get(HeaderSession) != ""
	if f["store"] != nil && f.isTrue("store") != stores {
		c.ignore("store")
	}
	if f["store"] = encode(stores); !stores {
		delete(f, "metadata")
	}
	if f, err = responses.FromChatRequest(f); err == nil {
		err = e.respond(c, f)
	}
	if err == nil || errors.Is(err, ErrClientGone) {
		return err
	}
	if told := *e.Explain(err); told.Param != responses.ChatName(told.Param) {
		told.Message = strings.Replace(told.Message, told.Param+":", responses.ChatName(told.Param)+":", 1)
		told.Param = responses.ChatName(told.Param)
		return &told
	}
	return err
}

// useNamedSession makes a turn add to the session of [HeaderSession], which need not exist. The leading system messages
// are stored as the turn's instructions, so they are stored once, and customers cannot read them.
func (e *Endpoint) useNamedSession(c *Call, t *turn) error {
	name, err := url.PathUnescape(c.R.Header.Get(HeaderSession))
	if err != nil || session.CheckSessionName(name) != nil {
		return refuse(http.StatusBadRequest, "bad_header", HeaderSession, "%s: want the name of a session, escaped as in a URL", HeaderSession)
	}
	c.Session = session.SessionOf(session.NameOf(name))
	if err := service.Check(c.ctx(), service.Reach{Right: token.Write, Space: c.space(), Session: c.Session}); err != nil {
		return err
	}
	var instructions []string
	for ; len(t.input) > 0 && modelapi.RoleFor(t.input[0].Role) == modelapi.System; t.input = t.input[1:] {
		instructions = append(instructions, plainText(t.input[0].Content))
	}
	if instructions != nil {
		t.rec.Response["instructions"] = encode(strings.Join(instructions, "\n\n"))
	}
	if err := e.visit(c, c.Session); err != nil {
		return err
	}
	if _, err = e.locate(c, name); err != nil && !absent(err) {
		return err
	}
	t.exists = err == nil
	if err := e.findAttempt(c, t, c.Session); err != nil || t.attempt != nil || !t.exists {
		return err
	}
	r, err := e.compare(c, c.Session, gistsOf(t.input))
	if err == nil {
		t.keepFresh(&r)
	}
	return err
}
