package redisapi

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/intake"
	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/session"
)

const (
	maxTogether = 128              // commands of a pipeline in one commit
	maxQueued   = 4096             // commands between MULTI and EXEC
	halfCommand = 30 * time.Second // to send the rest of a command
	slowReader  = 30 * time.Second // to take replies
)

// request is a command as it came.
type request struct {
	name string // in lower case
	args [][]byte
}

type conn struct {
	server *Server
	nc     net.Conn
	r      reader
	id     int64
	name   string
	space  int // in Server.Spaces
	token  string
	who    *token.Claims // nil: everything is allowed

	queued  []request // nil: no MULTI
	spoilt  bool      // a queued command was refused
	watched map[string]string

	channels, patterns map[string]struct{} // guarded by the hub

	mu sync.Mutex // guards w, and its order
	w  writer
}

func newConn(s *Server, nc net.Conn, id int64) *conn {
	return &conn{
		server: s, nc: nc, id: id, r: reader{bufio.NewReaderSize(nc, maxLine)},
		w:        writer{bufio.NewWriterSize(nc, 16<<10), 2},
		channels: map[string]struct{}{}, patterns: map[string]struct{}{},
	}
}

// readUntil sets the deadline for reading, and reports whether more commands are taken. The
// check comes second, so that the deadline set at the end of reading is never overwritten unnoticed.
func (c *conn) readUntil(reading context.Context, deadline time.Time) bool {
	return c.nc.SetReadDeadline(deadline) == nil && reading.Err() == nil
}

// serve answers until the client leaves or reading ends. Commands are carried out with ctx.
func (c *conn) serve(reading, ctx context.Context) {
	defer context.AfterFunc(reading, func() { _ = c.nc.SetReadDeadline(time.Now()) })() // fails only if closed
	for c.readUntil(reading, time.Time{}) {
		if _, err := c.r.Peek(1); err != nil || !c.readUntil(reading, time.Now().Add(halfCommand)) {
			return
		}
		var list []request
		for {
			args, err := c.r.command()
			if errors.Is(err, errProtocol) {
				c.answer(ctx, list)
				c.reply(failure("ERR " + strings.Replace(err.Error(), "protocol error", "Protocol error", 1)))
			}
			if err != nil {
				return
			}
			if len(args) > 0 {
				list = append(list, request{strings.ToLower(string(args[0])), args[1:]})
			}
			if len(list) == maxTogether || !c.r.whole() {
				break
			}
		}
		if !c.answer(ctx, list) {
			return
		}
	}
}

// whole reports whether another command has come already.
func (r reader) whole() bool {
	b, err := r.Peek(r.Buffered())
	if err != nil || len(b) == 0 {
		return false
	}
	left := 1
	for first := true; left > 0; first = false {
		end := bytes.IndexByte(b, '\n')
		if end < 0 {
			return false
		}
		line := bytes.TrimSuffix(b[:end], []byte("\r"))
		b = b[end+1:]
		if first && (len(line) == 0 || line[0] != '*') {
			return true
		}
		n := 0
		if len(line) > 1 {
			n, _ = strconv.Atoi(string(line[1:])) // what is no number is refused when it is read
		}
		switch {
		case first:
			left = max(n, 0)
			continue
		case n < 0 || n+2 > len(b):
			return n < 0
		}
		b = b[n+2:]
		left--
	}
	return true
}

func (c *conn) reply(list ...any) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.nc.SetWriteDeadline(time.Now().Add(slowReader))
	for _, one := range list {
		c.w.reply(one)
	}
	return c.w.Flush() == nil
}

// push sends what another client published. A client that does not read is cut off.
func (c *conn) push(v any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.nc.SetWriteDeadline(time.Now().Add(time.Second))
	if c.w.reply(v); c.w.Flush() != nil {
		_ = c.nc.Close() // its reader sees that
	}
}

// answer carries out commands in their order, those about keys together; false ends the connection.
func (c *conn) answer(ctx context.Context, list []request) bool {
	refused := c.identify()
	for len(list) > 0 {
		if name := list[0].name; refused != nil && name != "auth" && name != "hello" && name != "quit" {
			if !c.reply(failureOf(refused)) {
				return false
			}
			list = list[1:]
			continue
		}
		n := 0
		for n < len(list) && c.queued == nil && commands[list[n].name].do != nil {
			n++
		}
		if n == 0 {
			reply, goes := c.own(ctx, &list[0])
			if !c.reply(reply) || !goes {
				return false
			}
			refused = c.identify()
			list = list[1:]
			continue
		}
		replies, err := c.together(ctx, list[:n], nil)
		for i := range replies {
			if err != nil {
				replies[i] = failureOf(err)
			}
		}
		if !c.reply(replies...) {
			return false
		}
		list = list[n:]
	}
	return true
}

// identify looks again whether the client's token holds.
func (c *conn) identify() (err error) {
	if c.server.Access != nil {
		c.who, err = c.server.Access.Client(c.token)
	}
	return err
}

// together carries out commands about keys in one transaction. Each has a reply, unless there is an
// error: then none was carried out. before may refuse all.
func (c *conn) together(ctx context.Context, list []request, before func(*txn) error) ([]any, error) {
	space := c.server.Spaces[c.space]
	if !c.server.Store.Behind(space) {
		return c.attempt(ctx, list, before, nil)
	}
	absent := &absences{judged: map[string]error{}}
	for {
		replies, err := c.attempt(ctx, list, before, absent)
		if !errors.Is(err, errUnjudged) {
			return replies, err
		}
		absent.meet(ctx, c.server.Store, space)
	}
}

// attempt is one try of together. It returns errUnjudged if a reply rests on a session that absent has yet to meet.
func (c *conn) attempt(ctx context.Context, list []request, before func(*txn) error, absent *absences) ([]any, error) {
	replies := make([]any, len(list))
	writes := false
	for _, r := range list {
		writes = writes || commands[r.name].writes
	}
	space := c.server.Spaces[c.space]
	run := func(t *txn) error {
		t.space, t.now, t.cursors, t.views = space, time.Now(), &c.server.cursors, &c.server.views
		t.access, t.who, t.origin = c.server.Access, c.who, c.server.Store.Origin()
		if before != nil {
			if err := before(t); err != nil {
				return err
			}
		}
		for i, r := range list {
			e := commands[r.name]
			if len(r.args) < e.least || e.most >= 0 && len(r.args) > e.most {
				replies[i] = failureOf(errArity(r.name))
				continue
			}
			t.missed, t.wrote = t.missed[:0], false
			reply, err := e.do(t, r.args)
			if errors.Is(err, session.ErrCorrupt) { // it is repaired, and all done again
				return err
			}
			if absent != nil && !t.wrote {
				err = cmp.Or(absent.refusal(t.missed), err)
			}
			if replies[i] = reply; err != nil {
				replies[i] = failureOf(err)
			}
		}
		if absent != nil && len(absent.open) > 0 {
			return errUnjudged
		}
		return nil
	}
	var err error
	if writes {
		name := ""
		if c.who != nil {
			name = c.who.Subject
		}
		err = c.server.Store.Together(ctx, space, intake.ClientOf(name, c.nc.RemoteAddr().String()), func(w loop.Writing) error { return run(&txn{Reader: w, w: w}) })
	} else {
		err = c.server.Store.Look(ctx, space, func(r session.Reader) error { return run(&txn{Reader: r}) })
	}
	return replies, err
}
