package openaiapi

import (
	"errors"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/responses"
)

// createCompletion translates a request of Chat Completions, and serves it as a response.
func (e *Endpoint) createCompletion(c *Call) error {
	f, err := readBody(c.Body)
	if err != nil {
		return err
	}
	c.chunks = &responses.Chunks{Usage: fieldsOf(f["stream_options"]).isTrue("include_usage")}
	stores := c.headers.session != "" && string(f["store"]) != "false"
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
