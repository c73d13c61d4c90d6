package load

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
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

// url returns the address of a path at the node.
func (n *Node) url(path string) string {
	if n.TLS != nil {
		return "https://" + n.Host + path
	}
	return "http://" + n.Host + path
}

// header returns a new header with the token, if there is one.
func (n *Node) header() http.Header {
	header := http.Header{}
	if n.Token != "" {
		header.Set("Authorization", "Bearer "+n.Token)
	}
	return header
}

func dial(n *Node, space string) (talker, error) {
	if n.Over == Redis {
		conn, err := n.connect()
		if err != nil {
			return nil, err
		}
		return dialRedis(conn, n.Token)
	}
	connect := func(context.Context, string, string) (net.Conn, error) { return n.connect() }
	h := &overHTTP{
		node:      n,
		space:     space,
		transport: &http.Transport{DialContext: connect, DialTLSContext: connect, DisableCompression: true},
	}
	if n.Over != WebSocket {
		return h, nil
	}
	ws, err := n.openStream()
	if err != nil {
		return nil, err
	}
	return &overWebSocket{h, ws}, nil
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

// overHTTP has a transport of its own, so that each client has its own connection.
type overHTTP struct {
	node      *Node
	space     string
	transport *http.Transport
}

// ask sends a request to a path below the sessions of the space, and returns the body of the answer.
func (h *overHTTP) ask(method, path string, body []byte) ([]byte, error) {
	address := h.node.url("/v1/spaces/" + url.PathEscape(h.space) + "/sessions" + path)
	request, err := http.NewRequest(method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = h.node.header()
	request.Header.Set("Content-Type", "application/json")
	response, err := h.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode/100 != 2 {
		return nil, &refusal{fmt.Sprintf("%s …%s: %d %s", method, path, response.StatusCode, answer)}
	}
	return answer, nil
}

func (h *overHTTP) post(path string, body []byte) error {
	_, err := h.ask(http.MethodPost, path, body)
	return err
}

func (h *overHTTP) open(session string) error {
	return h.post("", fmt.Appendf(nil, `{"id":%q,"ttl":"1h"}`, session))
}

func (h *overHTTP) say(session, role string, n int, more string) error {
	return h.post("/"+session+"/messages", body(role, n, more))
}

func (h *overHTTP) use(session, call string) error {
	path := "/" + session + "/tools/" + call
	answer, err := h.ask(http.MethodPost, path+"/claim", []byte(`{"by":"agent"}`))
	if err != nil {
		return err
	}
	var claimed struct{ Claim struct{ ID string } }
	if err := json.Unmarshal(answer, &claimed); err != nil {
		return err
	}
	return h.post(path+"/complete", fmt.Appendf(nil, `{"claim":%q,"result":"it is on shelf 3"}`, claimed.Claim.ID))
}

func (h *overHTTP) numbers(session string, visit func(n int)) error {
	for after := ""; ; {
		answer, err := h.ask(http.MethodGet, "/"+session+"/messages?limit=1000&after="+url.QueryEscape(after), nil)
		if err != nil {
			return err
		}
		var page struct {
			Messages []struct{ Content json.RawMessage }
			Next     string
		}
		if err := json.Unmarshal(answer, &page); err != nil {
			return err
		}
		for _, m := range page.Messages {
			visit(numberOf(bytes.TrimPrefix(m.Content, []byte(`"`))))
		}
		after = page.Next
		if after == "" {
			return nil
		}
	}
}

func (h *overHTTP) close() { h.transport.CloseIdleConnections() }

// overWebSocket says messages over a WebSocket.
type overWebSocket struct {
	*overHTTP
	ws *stream
}

func (o *overWebSocket) say(session, role string, n int, more string) error {
	message := fmt.Sprintf(`{"type":"append","space":%q,"session":%q,"brief":true,"body":%s}`, o.space, session, body(role, n, more))
	if err := o.ws.send(message); err != nil {
		return err
	}
	answer, err := o.ws.receive()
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
	o.ws.close()
}
