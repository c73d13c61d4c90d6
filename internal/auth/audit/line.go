package audit

import (
	"bytes"
	"encoding/json"
	"net"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// Kind says what a line is about, and so how long the line is kept.
type Kind string

// The kinds of lines.
const (
	KindAct     Kind = "act"     // of an administrator, or one that needs the right to erase
	KindToken   Kind = "token"   // a client that is no administrator made a token
	KindRemoval Kind = "removal" // a redaction or an expiry that did not need the right to erase
	KindRead    Kind = "read"    // a client read a session or a space
	KindRefusal Kind = "refusal" // a client lacked a right
	KindCarried Kind = "carried" // an edge sent ops of another node
	KindOmitted Kind = "omitted" // counts refusals that got no line
)

// Via is a way into a node.
type Via string

// The ways in.
const (
	HTTP      Via = "http"
	WebSocket Via = "websocket"
	MCP       Via = "mcp"
	Redis     Via = "redis"
	Node      Via = "node"    // another node asked, or passed the call of its client on
	Command   Via = "command" // a command that works on the data directory
)

// Line says who did, or tried, what. The log sets At, Node and Kind.
type Line struct {
	At      time.Time `json:"at"`
	Node    string    `json:"node"`
	Kind    Kind      `json:"kind"`
	By      string    `json:"by,omitempty"`       // subject of the client's token
	ByToken string    `json:"by_token,omitempty"` // id of the client's token
	From    string    `json:"from,omitempty"`     // address of the client, without the port
	Via     Via       `json:"via,omitempty"`
	Call    string    `json:"call"`
	Effect  string    `json:"effect,omitempty"` // what the call removes: erase, clear, redact and so on
	Space   string    `json:"space,omitempty"`
	Session string    `json:"session,omitempty"`
	Message string    `json:"message,omitempty"` // id of the message that the act concerns
	Erasure string    `json:"erasure,omitempty"` // id of a request to erase by label
	Answer  string    `json:"answer"`            // ok, or the code of the refusal
	Token   *Token    `json:"token,omitempty"`
	Target  *Target   `json:"target,omitempty"`
	Ops     *Ops      `json:"ops,omitempty"`   // with KindCarried
	Count   uint64    `json:"count,omitempty"` // refusals or frames that got no line
}

// Token describes a token that was made, or the tokens that were revoked. It never holds the token itself.
type Token struct {
	ID      string    `json:"id,omitempty"`
	Subject string    `json:"subject,omitempty"`
	Scope   string    `json:"scope,omitempty"`
	Say     []string  `json:"say,omitzero"` // nil: all roles
	Actors  []string  `json:"actors,omitempty"`
	Expires time.Time `json:"expires_at,omitzero"`
	Parent  string    `json:"parent,omitempty"` // id of the token with which it was made
	Local   bool      `json:"local,omitempty"`  // the token or the revocation holds at this node only
}

// Target describes the node that an administrator's act concerns.
type Target struct {
	Name    string    `json:"name,omitempty"` // in an invitation it may end with *
	Role    string    `json:"role,omitempty"`
	Spaces  string    `json:"spaces,omitempty"`
	Key     string    `json:"key,omitempty"` // fingerprint
	Uses    int       `json:"uses,omitempty"`
	Approve bool      `json:"approve,omitempty"`
	Erase   bool      `json:"erase,omitempty"`
	Regions string    `json:"regions,omitempty"`
	Pin     bool      `json:"pin,omitempty"`
	Unpin   bool      `json:"unpin,omitempty"`
	Force   bool      `json:"force,omitempty"`
	Keeper  string    `json:"keeper,omitempty"` // the edge that is to keep the spaces
	Expires time.Time `json:"expires_at,omitzero"`
}

// Of returns the line with its client. who is nil where there are no tokens; address may have a port.
func (l Line) Of(who *token.Claims, address string) Line {
	if who != nil {
		l.By, l.ByToken = who.Subject, who.ID
	}
	l.From = address
	if host, _, err := net.SplitHostPort(address); err == nil {
		l.From = host
	}
	return l
}

// LacksRight reports whether a code says that a client may not make a call.
func LacksRight(code string) bool {
	switch code {
	case "token_needed", "token_invalid", "token_expired", "token_revoked", "scope_missing", "role_not_allowed",
		"actor_not_allowed", "cross_origin", "wrong_host", "space_not_allowed", "node_revoked":
		return true
	}
	return false
}

// encode returns the line as JSON with a newline, each field within its limit.
func (l Line) encode() ([]byte, error) {
	clipAll(&l.Node, &l.By, &l.ByToken, &l.From, &l.Call, &l.Effect, &l.Space, &l.Session, &l.Message, &l.Answer)
	if l.Token != nil {
		t := *l.Token
		clipAll(&t.ID, &t.Subject, &t.Parent)
		t.Scope, t.Say, t.Actors = clip(t.Scope, MaxScopeBytes), clipList(t.Say), clipList(t.Actors)
		l.Token = &t
	}
	if l.Target != nil {
		t := *l.Target
		clipAll(&t.Name, &t.Role, &t.Key)
		t.Spaces = clip(t.Spaces, MaxScopeBytes)
		l.Target = &t
	}
	if l.Ops != nil {
		ops := *l.Ops
		clipAll(&ops.Origin)
		l.Ops = &ops
	}
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	err := enc.Encode(&l)
	return b.Bytes(), err
}

func clipAll(fields ...*string) {
	for _, f := range fields {
		*f = clip(*f, MaxFieldBytes)
	}
}

func clipList(list []string) []string {
	list = slices.Clone(list[:min(len(list), MaxListItems)])
	for i := range list {
		clipAll(&list[i])
	}
	return list
}

// clip returns at most limit bytes of s. Control characters and invalid bytes become U+FFFD: terminals obey the former,
// and JSON takes six bytes for each.
func clip(s string, limit int) string {
	const more = "…"
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return utf8.RuneError
		}
		return r
	}, s[:min(len(s), limit+utf8.UTFMax)])
	if len(s) <= limit {
		return s
	}
	end := limit - len(more)
	for !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + more
}
