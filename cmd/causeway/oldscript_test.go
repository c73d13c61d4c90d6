package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// This file plays the scripts of TestOldStore. A script consists of blocks. Each block begins with a line
//
//	== NODE...; SESSION...; GONE SESSION...
//
// and is played at each of these nodes for each of these sessions. The lists of sessions may be missing. The lines of a block:
//
//	set NAME VALUE                  {NAME} stands for VALUE from here on. {node}, {url}, {data} and {session} are always set
//	file NAME TEXT                  writes {dir}/NAME; \n stands for a line break
//	do ACTION                       see [oldStore.act]
//	STATUS METHOD PATH [BODY]       a request of the node's administrator
//	STATUS causeway ARGUMENT...     a command, and its exit status
//	101 ws MESSAGE                  a message on a WebSocket
//	200 mcp TOOL ARGUMENTS          a call of an MCP tool; the status is 400 for an error
//	200 redis ARGUMENT...           a command of Redis; the status is 400 for an error
//
// A call may go on with these parts, each behind " | ":
//
//	has TEXT, lacks TEXT            checks the answer
//	keep NAME REGEXP                sets {NAME} to the first group of the expression in the answer or its headers
//	with NAME: VALUE                sends a header
//	at NODE                         asks another node than that of the block
//	for DURATION                    stops a command or a stream that would run on
//
// For a session that is gone, a call may have any result but a fault of the node. No answer of the old store may have [removedWord].

// removedWord is in all content that ageing.txt removes.
const removedWord = "REMOVED"

// oldCall is a line of a script that calls a node.
type oldCall struct {
	place   string // in the script
	node    oldNode
	gone    bool // the session is gone
	status  int
	what    string
	headers http.Header
	limit   time.Duration
	checks  []string
}

// oldAnswer is the result of an [oldCall].
type oldAnswer struct {
	status        int
	headers, body string
}

func (s *oldStore) play(name string) {
	text, err := os.ReadFile(filepath.Join("testdata", "oldstore", name))
	if err != nil {
		s.t.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if head, begins := strings.CutPrefix(line, "== "); begins {
			s.playBlock(s.expand(head), name, lines, i+1)
		}
	}
}

// playBlock plays the block that begins at lines[first].
func (s *oldStore) playBlock(head, file string, lines []string, first int) {
	s.tokens = map[oldNode]string{}
	lists := strings.Split(head+";;", ";")
	sessions := strings.Fields(lists[1])
	if len(sessions) == 0 {
		sessions = []string{""}
	}
	for node := range strings.FieldsSeq(lists[0]) {
		s.vars["node"], s.vars["url"], s.vars["data"] = node, s.nodes[node].url, s.nodes[node].data
		for n, id := range append(sessions, strings.Fields(lists[2])...) {
			s.vars["session"] = id
			for i := first; i < len(lines) && !strings.HasPrefix(lines[i], "== "); i++ {
				place := fmt.Sprintf("%s:%d, at %s %.20s", file, i+1, node, id)
				s.playLine(oldCall{place: place, node: s.nodes[node], gone: n >= len(sessions)}, lines[i])
			}
		}
		s.sync()
	}
	if s.t.Failed() && !s.isOld { // each later call would fail too
		s.t.FailNow()
	}
}

var scriptVariable = regexp.MustCompile(`\{\w+\}`)

// expand replaces variables, also those in their values.
func (s *oldStore) expand(text string) string {
	return scriptVariable.ReplaceAllStringFunc(text, func(name string) string {
		value, known := s.vars[name[1:len(name)-1]]
		if !known {
			s.t.Fatalf("%s is not set in %q", name, text)
		}
		return s.expand(value)
	})
}

func (s *oldStore) playLine(c oldCall, line string) {
	verb, rest, _ := strings.Cut(line, " ")
	name, value, _ := strings.Cut(rest, " ")
	var err error
	switch verb {
	case "", "#":
	case "set":
		s.vars[name] = value
	case "file":
		err = os.WriteFile(filepath.Join(s.vars["dir"], name), []byte(strings.ReplaceAll(s.expand(value), `\n`, "\n")), 0o600)
	case "do":
		s.act(s.expand(rest))
	default:
		if err = c.parse(verb, s.expand(rest), s.nodes); err == nil {
			s.check(&c, s.call(&c))
		}
	}
	if err != nil {
		s.t.Fatalf("%s: %v", c.place, err)
	}
}

func (c *oldCall) parse(status, rest string, nodes map[string]oldNode) (err error) {
	parts := strings.Split(rest, " | ")
	c.what, c.headers, c.limit = parts[0], http.Header{"Content-Type": {"application/json"}}, e2etest.Timeout
	c.status, err = strconv.Atoi(status)
	for _, part := range parts[1:] {
		switch kind, text, _ := strings.Cut(part, " "); kind {
		case "with":
			name, value, _ := strings.Cut(text, ": ")
			c.headers.Set(name, value)
		case "at":
			c.node = nodes[text]
		case "for":
			var fault error
			c.limit, fault = time.ParseDuration(text)
			err = errors.Join(err, fault)
		default:
			c.checks = append(c.checks, part)
		}
	}
	return err
}

func (s *oldStore) check(c *oldCall, a oldAnswer) {
	fail := func(want string) {
		s.t.Errorf("%s: %.200s: got %d %.400q; want %s", c.place, c.what, a.status, a.body, want)
	}
	if s.isOld && strings.Contains(a.body, removedWord) {
		at := strings.Index(a.body, removedWord)
		fail(fmt.Sprintf("no removed content, such as %.60q", a.body[at:]))
	}
	if c.gone {
		if a.status >= http.StatusInternalServerError {
			fail("no fault")
		}
		return
	}
	if a.status != c.status {
		fail(fmt.Sprint("the status ", c.status))
		return
	}
	for _, check := range c.checks {
		switch kind, text, _ := strings.Cut(check, " "); kind {
		case "has", "lacks":
			if strings.Contains(a.body, text) != (kind == "has") {
				fail("an answer that " + check)
			}
		case "keep":
			name, expression, _ := strings.Cut(text, " ")
			if found := regexp.MustCompile(expression).FindStringSubmatch(a.body + "\n" + a.headers); found != nil {
				s.vars[name] = found[1]
			} else {
				fail("a match of " + expression)
			}
		default:
			s.t.Fatalf("%s: unknown part %q", c.place, check)
		}
	}
}

func (s *oldStore) call(c *oldCall) oldAnswer {
	kind, rest, _ := strings.Cut(c.what, " ")
	target, body, _ := strings.Cut(rest, " ")
	switch kind {
	case "causeway":
		ctx, cancel := context.WithTimeout(e2etest.Context(s.t), c.limit)
		defer cancel()
		var out bytes.Buffer
		called, _ := rootCommand().find(strings.Fields(rest))
		delete(s.uncalled, called.path)
		return oldAnswer{status: run(ctx, strings.Fields(rest), strings.NewReader(""), &out, &out), body: out.String()}
	case "ws":
		delete(s.uncalled, "GET /v1/stream")
		return s.askWebSocket(c.node, rest)
	case "mcp":
		delete(s.uncalled, "mcp "+target)
		return s.askMCP(c.node, `"method":"tools/call","params":{"name":"`+target+`","arguments":`+body+`}`)
	case "redis":
		return s.askRedis(c.node, rest)
	}
	return s.callRoute(c, kind, target, body)
}

// callRoute makes a request. It repeats a read with each boolean parameter that its route has.
func (s *oldStore) callRoute(c *oldCall, method, target, body string) oldAnswer {
	path, query, _ := strings.Cut(target, "?")
	_, route := s.routes.Handler(&http.Request{Method: method, URL: &url.URL{Path: path}})
	delete(s.uncalled, route)
	for _, name := range s.switches[route] {
		if !strings.Contains(query, name+"=") {
			variant := oldCall{place: c.place, what: c.what + " with " + name, gone: true} // some parameters do not go together
			s.check(&variant, s.request(c, method, path+"?"+strings.TrimPrefix(query+"&"+name+"=true", "&"), body))
		}
	}
	return s.request(c, method, target, body)
}

func (s *oldStore) request(c *oldCall, method, target, body string) oldAnswer {
	ctx, cancel := context.WithTimeout(e2etest.Context(s.t), c.limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, c.node.url+target, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header = c.headers.Clone()
	req.Header.Set("Authorization", "Bearer "+s.adminToken(c.node))
	res, err := nodetest.Transport.RoundTrip(req)
	if err != nil {
		return brokenOff(err)
	}
	defer res.Body.Close()
	var head strings.Builder
	text, err := io.ReadAll(res.Body)
	if ctx.Err() != nil && strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream") { // it ends only in this way
		err = nil
	}
	if err = errors.Join(err, res.Header.Write(&head)); err != nil {
		return brokenOff(err)
	}
	return oldAnswer{res.StatusCode, head.String(), string(text)}
}

// brokenOff stands for the answer that a node has not given.
func brokenOff(err error) oldAnswer {
	return oldAnswer{status: http.StatusBadGateway, body: err.Error()}
}

func (s *oldStore) adminToken(n oldNode) string {
	if s.tokens[n] == "" {
		own, err := credentials.Load(n.data)
		if err == nil {
			s.tokens[n], err = own.Administer("test", time.Now())
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	return s.tokens[n]
}

// askMCP sends a request of JSON-RPC with these members.
func (s *oldStore) askMCP(n oldNode, members string) oldAnswer {
	headers := http.Header{"Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}}
	a := s.request(&oldCall{node: n, headers: headers, limit: e2etest.Timeout}, "POST", "/mcp", `{"jsonrpc":"2.0","id":1,`+members+`}`)
	if _, data, isEvent := strings.Cut(a.body, "\ndata: "); isEvent {
		a.body = data
	}
	if a.status == http.StatusOK && (strings.Contains(a.body, `"isError":true`) || !strings.Contains(a.body, `"result"`)) {
		a.status = http.StatusBadRequest
	}
	return a
}

// askWebSocket returns what the node sends in the second after a message.
func (s *oldStore) askWebSocket(n oldNode, message string) oldAnswer {
	socket, err := e2etest.DialWebSocket(n.url, "/v1/stream", wsraw.Options{})
	if err != nil {
		return brokenOff(err)
	}
	defer socket.Conn.Close()
	a := oldAnswer{status: http.StatusSwitchingProtocols}
	for err = errors.Join(socket.Conn.SetDeadline(time.Now().Add(time.Second)), socket.Send(message)); err == nil; {
		var text []byte
		text, err = socket.NextText()
		a.body += string(text)
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return brokenOff(err)
	}
	return a
}

// askRedis sends a command, and a PING that marks the end of its reply.
func (s *oldStore) askRedis(n oldNode, command string) oldAnswer {
	conn, err := e2etest.Dial(n.redis)
	if err != nil {
		return brokenOff(err)
	}
	defer conn.Close()
	a, replies := oldAnswer{status: http.StatusOK}, bufio.NewReader(conn)
	_, err = io.WriteString(conn, command+"\r\nPING\r\n")
	for line := ""; err == nil && line != "+PONG\r\n"; line, err = replies.ReadString('\n') {
		a.body += line
	}
	if err != nil {
		return brokenOff(err)
	}
	if strings.HasPrefix(a.body, "-") {
		a.status = http.StatusBadRequest
	}
	return a
}
