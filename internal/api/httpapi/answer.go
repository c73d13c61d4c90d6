package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/vclock"
)

// The bodies of answers, as the OpenAPI document shows them.
type (
	documentAnswer struct {
		session.Document
		Durability service.Durability `json:"durability,omitempty" doc:"on answers to writes"`
		Degraded   bool               `json:"degraded,omitempty" doc:"core was asked for and could not be had in time"`
		Fallback   string             `json:"fallback,omitempty" doc:"why: core_timeout, core_unreachable, no_core, remote_timeout, region_away or one_region"`
	}
	messageAnswer struct {
		session.Message
		Degraded bool   `json:"degraded,omitempty" doc:"core was asked for and could not be had in time"`
		Fallback string `json:"fallback,omitempty" doc:"why: core_timeout, core_unreachable, no_core, remote_timeout, region_away or one_region"`
	}
	batchAnswer struct {
		Messages   []session.Message  `json:"messages"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
	}
	eraseAnswer struct {
		Session    string             `json:"session"`
		Erased     bool               `json:"erased"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
	}
	clearAnswer struct {
		Session    string             `json:"session"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
	}
	sessionsPage struct {
		Sessions []session.Document `json:"sessions"`
		Next     string             `json:"next,omitempty" doc:"goes back in as after; absent at the end, and only there: a page may be short or empty"`
		Behind   bool               `json:"behind,omitempty" doc:"the node does not hold yet all that the core has of the space"`
		Away     []service.AwaySite `json:"away,omitempty" doc:"with away=true: nodes that may have writes which this node has not got"`
		Exact    bool               `json:"exact,omitempty" doc:"with words: these sessions have the words as their name or as a label; other matches follow on later pages"`
		Found    []foundMessage     `json:"found,omitempty" doc:"with words: the messages in which they stand"`
		Previews []preview          `json:"previews,omitempty" doc:"with preview=true: the last message of each session that has one"`

		Incomplete []string `json:"incomplete,omitempty" doc:"with words: sessions that did not match, but of which some text could not be searched"`
	}
	messagesPage struct {
		Messages []session.Message `json:"messages"`
		Next     string            `json:"next,omitempty" doc:"goes back in as after (tail, view=model: before); absent at the end"`
		Version  string            `json:"version,omitempty" doc:"brief=true: covers all messages of the page"`
		Tokens   int               `json:"tokens,omitempty" doc:"view=model: a guess, rather high"`
		System   any               `json:"system,omitempty" doc:"for=anthropic, gemini, interactions: the instructions, where a request has them"`

		LastRole string `json:"last_role,omitempty" doc:"view=model: whose the last message is: user, assistant or tool"`

		Open    []session.OpenCall `json:"open,omitempty" doc:"view=model: tool calls that are to be run now"`
		Held    []session.OpenCall `json:"held,omitempty" doc:"view=model: tool calls that an approval keeps from running"`
		LeftOut int                `json:"system_left_out,omitempty" doc:"view=model: instructions that did not fit"`

		MissingFiles []string `json:"missing_files,omitempty" doc:"view=model: the files of the large values that the page lacks"`

		Said []said.Message `json:"said,omitempty" doc:"readable=true: each of the messages as a person reads it, in the same order"`
	}
	changesPage struct {
		Changes []session.Change `json:"changes"`
		Next    string           `json:"next" doc:"goes back in as since; covers everything listed"`
		Behind  bool             `json:"behind,omitempty" doc:"since covers what this node does not hold yet"`

		CaughtUp bool   `json:"caught_up,omitempty" doc:"of a session, beside changes: the node has no further change"`
		Earlier  bool   `json:"earlier,omitempty" doc:"with last: the session has changes before this page"`
		Held     string `json:"held,omitempty" doc:"with held=true: the version of all that the node has"`
	}
	latePage struct {
		Writes  []session.Change `json:"writes" doc:"by author"`
		Version string           `json:"version" doc:"for If-Match of the DELETE"`
		Next    string           `json:"next,omitempty" doc:"goes back in as after; absent at the end"`
	}
	spacesPage struct {
		Spaces     []string  `json:"spaces"`
		NotCovered []string  `json:"not_covered,omitempty" doc:"with label: where else the label may be; with changed: the placements that only other regions serve"`
		Next       string    `json:"next,omitempty" doc:"with changed: goes back in as changed"`
		At         time.Time `json:"at,omitzero" doc:"with changed: when the node began to look"`
	}
	healthAnswer struct {
		Status string `json:"status"`
	}
)

// MarshalJSON gives the message with what is said of its write: the method of the
// message alone would leave that out.
func (m messageAnswer) MarshalJSON() ([]byte, error) {
	b, err := m.Message.MarshalJSON()
	if err != nil || !m.Degraded && m.Fallback == "" {
		return b, err
	}
	said, err := json.Marshal(struct {
		Degraded bool   `json:"degraded,omitempty"`
		Fallback string `json:"fallback,omitempty"`
	}{m.Degraded, m.Fallback})
	return modelapi.Joined(b, said), err
}

// writeStatus sets the headers of a write's answer and gives its status: 202
// if the client asked for more durability than it got.
func writeStatus(w http.ResponseWriter, ans *service.Answer, status int) (version string, code int) {
	version = ans.Token
	w.Header()[parse.HeaderVersion] = []string{version}
	if len(version) > maxHeaderVersion { // another node that has the write has all that it followed
		w.Header()[parse.HeaderVersion] = []string{vclock.Of(ans.Last).String()}
	}
	setAfter(w, version, ans.Last)
	if ans.Replayed {
		w.Header()[parse.HeaderReplayed] = []string{"true"}
	}
	if ans.Degraded {
		status = http.StatusAccepted
	}
	return version, status
}

// maxHeaderVersion bounds a version in a header of an answer, so that the client can send it back among its own headers.
// Only a cluster without checkpoints has longer ones.
const maxHeaderVersion = 24 << 10

func setETag(w http.ResponseWriter, version string) {
	if len(version) <= maxHeaderVersion {
		w.Header()["Etag"] = []string{`"` + version + `"`}
	}
}

func replyDocument(w http.ResponseWriter, ans *service.Answer, status int) error {
	if ans.Document == nil {
		return fmt.Errorf("want a document in the answer to a write of the session, have none")
	}
	version, status := writeStatus(w, ans, status)
	setETag(w, documentTag(ans.Document, version))
	return exchange.Reply(w, status, documentAnswer{*ans.Document, ans.Durability, ans.Degraded, ans.Fallback})
}

func replyMessages(w http.ResponseWriter, ans *service.Answer, status int, batch bool) error {
	body, err := messagesBody(ans, batch)
	if err != nil {
		return err
	}
	_, status = writeStatus(w, ans, status)
	return exchange.Reply(w, status, body)
}

// messagesBody returns the answer to a write of one message, or of a batch.
func messagesBody(ans *service.Answer, batch bool) (any, error) {
	for i := range ans.Messages {
		ans.Messages[i].Durability = string(ans.Durability)
	}
	switch {
	case batch:
		return exchange.Listing{Messages: ans.Messages, Rest: &batchAnswer{nil, ans.Token, ans.Durability, ans.Degraded, ans.Fallback}}, nil
	case len(ans.Messages) != 1:
		return nil, fmt.Errorf("want one message in the answer, have %d", len(ans.Messages))
	case !ans.Degraded && ans.Fallback == "":
		return &ans.Messages[0], nil
	}
	return &messageAnswer{ans.Messages[0], ans.Degraded, ans.Fallback}, nil
}
