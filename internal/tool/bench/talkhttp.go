package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

// httpAPI says how clients use the HTTP API of an edge.
type httpAPI struct {
	host   string
	tls    *tls.Config // nil for plain HTTP
	header string      // whole lines for a request of the status
	// authorize returns the header line with a new token. If it is nil, requests have neither tokens nor idempotency keys.
	authorize func(subject, scope string) (string, error)
	view      string // parameters of the model view
	echo      bool   // appends are answered with the whole message
}

func viewFor(model string) string { return fmt.Sprintf("for=%s&limit=%d", model, pageMessages) }

func apiOf(p *process) httpAPI { return httpAPI{host: p.host(), view: viewFor("openai")} }

func (a httpAPI) connect(ctx context.Context) (*httpraw.Client, error) {
	conn, err := dialWithin(ctx, a.host)
	if err != nil {
		return nil, err
	}
	if a.tls != nil {
		conn = tls.Client(conn, a.tls)
	}
	return httpraw.New(conn, a.host, a.header), nil
}

// dialWithin makes a connection that fails at the deadline of ctx, so that a stuck server ends the run.
func dialWithin(ctx context.Context, host string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", host)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline() // the zero time means none
	return conn, conn.SetDeadline(deadline)
}

func (a httpAPI) dial(ctx context.Context) (talker, error) {
	c, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	return &httpTalker{a, c}, nil
}

type httpTalker struct {
	api    httpAPI
	client *httpraw.Client
}

func (c *httpTalker) Close() error { return c.client.Conn.Close() }

func (c *httpTalker) do(t *talk, method, path string, body []byte, want int) error {
	header := t.authorization
	if header != "" && method != "GET" {
		header += "Idempotency-Key: " + rand.Text() + "\r\n"
	}
	status, err := c.client.Do(c.client.RequestWith(header, method, sessionsPath+path, body))
	if err == nil && status != want {
		err = fmt.Errorf("%s %s: status %d: %.300s", method, sessionsPath+path, status, c.client.Body)
	}
	return err
}

func (c *httpTalker) begin(t *talk) (err error) {
	if c.api.authorize != nil {
		if t.authorization, err = c.api.authorize("user-"+t.name, "write:default/"+t.name); err != nil {
			return err
		}
	}
	if err := c.do(t, "POST", "", fmt.Appendf(nil, `{"id":%q}`, t.name), http.StatusCreated); err != nil {
		return err
	}
	if t.branches {
		if err := c.write(t, branchAt); err != nil {
			return err
		}
	}
	if err := c.write(t, t.history()-t.length); err != nil || !t.edited {
		return err
	}
	return c.do(t, "PATCH", "/"+t.name+"/messages/"+namedID, fmt.Appendf(nil, `{"content":"%c%s"}`, markSign, longProse), http.StatusOK)
}

func (c *httpTalker) write(t *talk, n int) error {
	body := t.next()
	if n > 1 {
		body = append([]byte(`{"messages":[`), body...)
		for range n - 1 {
			body = append(append(body, ','), t.next()...)
		}
		body = append(body, "]}"...)
	}
	route := "/messages?brief=true"
	if c.api.echo {
		route = "/messages"
	}
	return c.do(t, "POST", "/"+t.name+route, body, http.StatusCreated)
}

func (c *httpTalker) read(t *talk) error {
	if err := c.do(t, "GET", "/"+t.name+"/messages?view=model&"+c.api.view, nil, http.StatusOK); err != nil {
		return err
	}
	return t.check(bytes.Count(c.client.Body, []byte{markSign}), c.client.Body)
}

func (c *httpTalker) ask(t *talk) error {
	if err := c.do(t, "POST", "/"+t.name+"/messages?brief=true&view=model&"+c.api.view, t.next(), http.StatusCreated); err != nil {
		return err
	}
	return t.check(bytes.Count(c.client.Body, []byte{markSign}), c.client.Body)
}
