package load

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
	"github.com/causeway-sync/causeway/internal/tool/wsraw"
)

// Protocol is how clients talk to a node.
type Protocol string

// The protocols.
const (
	HTTP      Protocol = "http"
	WebSocket Protocol = "ws" // for messages; the rest goes over HTTP
	Redis     Protocol = "redis"
)

// talker is the connection of a client. An error that is no *[refusal] leaves open what became of a write.
type talker interface {
	open(session string) error
	// say appends a message whose text begins with n; more are further members.
	say(session, role string, n int, more string) error
	// use claims a tool call and completes it.
	use(session, call string) error
	// numbers visits the numbers of all messages that are there.
	numbers(session string, visit func(n int)) error
	close()
}

// refusal is the answer of a node that did not do what it was asked for.
type refusal struct{ text string }

func (r *refusal) Error() string { return r.text }

func (n *Node) connect() (net.Conn, error) {
	if n.dial != nil {
		return n.dial(), nil
	}
	if n.TLS != nil {
		return tls.Dial("tcp", n.Host, n.TLS)
	}
	return net.Dial("tcp", n.Host)
}

func dial(n *Node, space string) (talker, error) {
	conn, err := n.connect()
	if err != nil {
		return nil, err
	}
	if n.Over == Redis {
		return dialRedis(conn, n.Token)
	}
	more := ""
	if n.Token != "" {
		more = "Authorization: Bearer " + n.Token + "\r\n"
	}
	h := &overHTTP{httpraw.New(conn, n.Host, more), space, "/v1/spaces/" + url.PathEscape(space) + "/sessions"}
	if n.Over != WebSocket {
		return h, nil
	}
	ws, err := n.openStream()
	if err != nil {
		h.close()
		return nil, err
	}
	return &overWebSocket{h, ws}, nil
}

// openStream opens a WebSocket to the node.
func (n *Node) openStream() (*wsraw.Client, error) {
	conn, err := n.connect()
	if err != nil {
		return nil, err
	}
	header := http.Header{}
	if n.Token != "" {
		header.Set("Authorization", "Bearer "+n.Token)
	}
	ws, err := wsraw.New(conn, n.Host, "/v1/stream", wsraw.Options{Header: header})
	if err != nil {
		_ = conn.Close() // nothing was said
	}
	return ws, err
}

// messageBytes is about how long a message is.
const messageBytes = 500

var words = strings.Repeat("the link to the data centre is down and the conversation goes on at this edge while ", messageBytes/84+1)

// body is that of a message.
func body(role string, n int, more string) []byte {
	text := strconv.Itoa(n) + " " + words
	return []byte(`{"role":"` + role + `","content":"` + text[:messageBytes-28] + `"` + more + `}`)
}

// numberOf gives the number that a text begins with, 0 if there is none.
func numberOf(text []byte) (n int) {
	for _, c := range text {
		if c < '0' || c > '9' {
			break
		}
		n = n*10 + int(c-'0')
	}
	return n
}

type overHTTP struct {
	*httpraw.Client
	space, path string
}

func (h *overHTTP) ask(method, path string, body []byte) error {
	status, err := h.Do(h.Request(method, h.path+path, body))
	switch {
	case err != nil:
		return err
	case status/100 != 2:
		return &refusal{fmt.Sprintf("%s …%s: %d %s", method, path, status, h.Body)}
	}
	return nil
}

func (h *overHTTP) open(session string) error {
	return h.ask(http.MethodPost, "", fmt.Appendf(nil, `{"id":%q,"ttl":"1h"}`, session))
}

func (h *overHTTP) say(session, role string, n int, more string) error {
	return h.ask(http.MethodPost, "/"+session+"/messages", body(role, n, more))
}

func (h *overHTTP) use(session, call string) error {
	path := "/" + session + "/tools/" + call
	if err := h.ask(http.MethodPost, path+"/claim", []byte(`{"by":"agent"}`)); err != nil {
		return err
	}
	var claimed struct{ Claim struct{ ID string } }
	if err := json.Unmarshal(h.Body, &claimed); err != nil {
		return err
	}
	return h.ask(http.MethodPost, path+"/complete", fmt.Appendf(nil, `{"claim":%q,"result":"it is on shelf 3"}`, claimed.Claim.ID))
}

func (h *overHTTP) numbers(session string, visit func(n int)) error {
	for after := ""; ; {
		if err := h.ask(http.MethodGet, "/"+session+"/messages?limit=1000&after="+url.QueryEscape(after), nil); err != nil {
			return err
		}
		var page struct {
			Messages []struct{ Content json.RawMessage }
			Next     string
		}
		if err := json.Unmarshal(h.Body, &page); err != nil {
			return err
		}
		for _, m := range page.Messages {
			visit(numberOf(bytes.TrimPrefix(m.Content, []byte(`"`))))
		}
		if after = page.Next; after == "" {
			return nil
		}
	}
}

func (h *overHTTP) close() { _ = h.Conn.Close() } // what it said was answered

// overWebSocket says messages over a WebSocket.
type overWebSocket struct {
	*overHTTP
	ws *wsraw.Client
}

func (o *overWebSocket) say(session, role string, n int, more string) error {
	message := fmt.Sprintf(`{"type":"append","space":%q,"session":%q,"brief":true,"body":%s}`, o.space, session, body(role, n, more))
	if err := o.ws.Send(message); err != nil {
		return err
	}
	answer, err := o.ws.NextText()
	switch {
	case err != nil:
		return err
	case !bytes.HasPrefix(answer, []byte(`{"type":"ack"`)):
		return &refusal{string(answer)}
	}
	return nil
}

func (o *overWebSocket) close() {
	o.overHTTP.close()
	_ = o.ws.Conn.Close() // as above
}
