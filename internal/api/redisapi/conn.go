package redisapi

import (
	"cmp"
	"container/list"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/accounts"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// request is a command as it came.
type request struct {
	name string // in lower case
	args [][]byte
}

type conn struct {
	server  *Server
	nc      net.Conn
	address string
	caller  *accounts.Caller
	id      int64
	name    string
	space   int // in Server.Spaces
	in      input
	out     output
	replies meter // of the commands that are being answered

	life context.Context         // ends when the node cuts the connection off
	cut  context.CancelCauseFunc // the cause is the last reply; any goroutine may call it

	present   atomic.Pointer[identity] // nil: a guest
	stopWatch func()                   // of the present token; may be nil

	guestAt    *list.Element // in Server.guests, and guarded like them
	guestTimer *time.Timer

	queued      []request // nil: no MULTI
	spoilt      bool      // a queued command was refused
	watched     map[watchedKey]string
	queueMemory meter
	watchMemory meter

	turnAsks sync.WaitGroup // see [conn.askForTurn]

	topics      map[subject]subscription // changed under the lock of the hub
	topicMemory meter
}

func newConn(s *Server, nc net.Conn, id int64) *conn {
	c := &conn{server: s, nc: nc, address: nc.RemoteAddr().String(), id: id}
	c.in.from, c.out.version = nc, 2
	c.life, c.cut = context.WithCancelCause(context.Background())
	for _, m := range c.meters() {
		m.open = c.hold
	}
	return c
}

func (c *conn) meters() []*meter {
	return []*meter{&c.in.buffer, &c.in.parsed, &c.out.memory, &c.replies, &c.queueMemory, &c.watchMemory, &c.topicMemory}
}

// lastWord is how long a connection that is cut off has to take the reason.
const lastWord = time.Second

// serve answers until the client leaves, reading ends or the connection is cut off. Commands are
// carried out with ctx.
func (c *conn) serve(reading, ctx context.Context) {
	reading, endReading := context.WithCancel(reading)
	defer endReading()
	ctx, endWork := context.WithCancelCause(ctx)
	defer endWork(nil)
	defer context.AfterFunc(reading, func() { _ = c.nc.SetReadDeadline(time.Now()) })() // fails only if closed
	defer context.AfterFunc(c.life, func() {
		endReading()
		endWork(context.Cause(c.life))
		time.AfterFunc(lastWord, func() { _ = c.nc.Close() }) // ends a write that the client does not take
	})()
	c.caller = c.server.Accounts.Identify(c.nc)
	if err := c.logOut(); err != nil {
		c.reply(failureOf(err))
		return
	}
	for {
		list, err := c.read(reading)
		if err == nil && c.answer(ctx, list) {
			continue
		}
		switch {
		case c.life.Err() != nil:
			c.reply(c.refuse("connection", "", "", context.Cause(c.life)))
		case errors.Is(err, errProtocol) && c.answer(ctx, list):
			c.refuseInput(failure("ERR " + strings.Replace(err.Error(), "protocol error", "Protocol error", 1)))
		case errors.Is(err, refusal.ErrMemoryShare) && c.answer(ctx, list):
			c.refuseInput(failureOf(err))
		}
		return
	}
}

// refuseInput sends the last reply, and drops what the client still sends for a moment. Most clients
// send a whole command before they read, and would otherwise see a reset instead of the reply.
func (c *conn) refuseInput(why failure) {
	c.server.hub.leave(c)
	half, ok := c.nc.(interface{ CloseWrite() error })
	if c.reply(why) && ok && half.CloseWrite() == nil && c.nc.SetReadDeadline(time.Now().Add(lastWord)) == nil {
		_, _ = io.Copy(io.Discard, c.nc) // the connection ends, whatever ends the copy
	}
}

// close ends the connection and gives back all that it holds.
func (c *conn) close() {
	c.server.hub.leave(c)
	c.cut(net.ErrClosed)
	_ = c.nc.Close() // nothing is left to say
	c.out.senders.Wait()
	c.turnAsks.Wait()
	c.forget()
	c.in.giveBack()
	for _, m := range c.meters() {
		m.release()
	}
}

// answer carries out commands in their order, those about keys together; false ends the connection.
func (c *conn) answer(ctx context.Context, list []request) bool {
	for len(list) > 0 && c.life.Err() == nil {
		replies, goes := c.next(ctx, list)
		if !c.reply(replies...) || !goes {
			return false
		}
		c.replies.release()
		if c.queued == nil {
			c.queueMemory.release() // only now: the reply to EXEC may hold queued arguments
		}
		list = list[len(replies):]
	}
	return len(list) == 0
}

// next carries out the first command, and perhaps some after it. It returns a reply for each.
func (c *conn) next(ctx context.Context, list []request) (replies []any, goes bool) {
	first := &list[0]
	if err := c.identify(); err != nil {
		c.discard()
		if first.name != "auth" && first.name != "hello" && first.name != "quit" {
			return []any{c.refuse(first.name, c.server.Spaces[c.space], "", err)}, true
		}
	}
	n := 0
	for n < len(list) && c.queued == nil && commands[list[n].name].do != nil {
		n++
	}
	if n == 0 {
		reply, goes := c.own(ctx, first)
		return []any{reply}, goes
	}
	return c.pipeline(ctx, list[:n]), true
}

// pipeline carries out the first of some commands about keys, and perhaps more of them.
func (c *conn) pipeline(ctx context.Context, list []request) []any {
	space := c.server.Spaces[c.space]
	replies, err := c.together(ctx, batch{list: list})
	if free, ok := errors.AsType[*unreservedError](err); ok {
		replies, err = c.takeLocks(ctx, batch{list: list[:1]}, free.locks)
		list = list[:1]
	}
	if half, ok := errors.AsType[*halfDone](err); ok {
		if half.index > 0 {
			return c.pipeline(ctx, list[:half.index])
		}
		return []any{c.refuse(list[0].name, space, half.session, half.err)}
	}
	if err != nil {
		replies = make([]any, len(list))
		for i := range replies {
			replies[i] = c.refuse(list[i].name, space, "", err)
		}
	}
	return replies
}

// batch is commands about keys for one transaction.
type batch struct {
	list   []request
	atomic bool             // all or none are carried out; else the transaction may end after any of them
	before func(*txn) error // may refuse all; nil: nothing does
	failed []*halfDone      // commands that failed in earlier attempts, after they had written

	scripts  *scripts      // nil: the list has none
	prepared []preparedSet // for each command of the list, or nil

	reservation *reservation // for the only command of the list, or for all of an EXEC; may be nil
}

// together carries out commands in one transaction, and returns the replies of those that were
// carried out. With an error none was.
func (c *conn) together(ctx context.Context, b batch) ([]any, error) {
	space := c.server.Spaces[c.space]
	defer c.prepareScripts(ctx, &b)()
	counted := b.prepareSets(&c.in.parsed)
	defer c.in.parsed.sub(counted)
	var absent *absences
	if c.server.Store.Behind(space) {
		absent = &absences{judged: map[string]error{}}
	}
	for {
		replies, err := c.attempt(ctx, b, absent)
		if half, ok := errors.AsType[*halfDone](err); ok && half.skippable() && len(b.failed) < MaxUndone {
			b.failed = append(b.failed, half)
		} else if errors.Is(err, errUnjudged) {
			absent.meet(ctx, c.server.Store, space)
		} else {
			return replies, err
		}
	}
}

// attempt is one try of together. It returns errUnjudged if a reply rests on a session that absent has yet to meet.
func (c *conn) attempt(ctx context.Context, b batch, absent *absences) (replies []any, err error) {
	mutates := false
	for _, r := range b.list {
		mutates = mutates || commands[r.name].writes
	}
	t := &txn{}
	run := func(r session.Reader, w writes.Writing) (err error) {
		c.replies.release()
		t = c.begin(r, w)
		if mutates {
			t.locks = newLockWork(c.server.Locks, r, &b)
		}
		replies, err = t.run(b, absent)
		return err
	}
	space := c.server.Spaces[c.space]
	switch refused := service.Permit(c.present.Load().who, service.Enter{Right: token.Write, Space: space}); {
	case !mutates:
		err = c.server.Store.Look(ctx, space, func(r session.Reader) error { return run(r, nil) })
	case refused != nil: // without a place among the writes, which would use up the space's quota
		err = c.server.Store.Look(ctx, space, func(r session.Reader) error { return run(r, noWriting{r, refused}) })
	default:
		err = c.commit(ctx, space, b.scripts != nil, func(w writes.Writing) error { return run(w, w) })
	}
	if _, half := errors.AsType[*halfDone](err); !half && !errors.Is(err, errUnjudged) && !errors.Is(err, errUnreserved) {
		c.record(space, &t.trail, err)
	}
	if err == nil {
		for _, r := range t.messages {
			c.server.hub.publish(space, string(r.args[0]), r.args[1])
		}
		c.confirmLocks(ctx, &t.locks, replies)
		for _, l := range t.locks.refused {
			c.askForTurn(ctx, l)
		}
		if !mutates { // a write to a lapsed key replaces it
			c.storeLapses(ctx, space, t.lapses)
		}
	}
	return replies, err
}

// noWriting is the transaction of a client that may write nowhere in the space.
type noWriting struct {
	session.Reader
	why error
}

func (n noWriting) Write(session.Command) (writes.Answer, error) { return writes.Answer{}, n.why }

// begin returns a transaction of the connection; w is nil if it only reads. Commands get the store only behind its guard.
func (c *conn) begin(r session.Reader, w writes.Writing) *txn { return c.beginIn(c.space, r, w) }

// beginIn is begin for the space with a number.
func (c *conn) beginIn(db int, r session.Reader, w writes.Writing) *txn {
	s, who := c.server, c.present.Load().who
	space := s.Spaces[db]
	now, doubt := s.now()
	files, _ := r.(large.Expander)     // it reads only what the guarded store refers to
	cache, _ := r.(session.MemoSource) // it is asked only after the guard has allowed the head of the session
	r = service.GuardReader(who, space, r)
	if w != nil {
		w = service.GuardWriting(who, space, w, now)
	}
	return &txn{
		Reader: r, w: w, space: space, now: now, doubt: doubt, origin: s.Store.Origin(),
		db: db, files: files, cache: cache, who: who, cursors: &s.cursors, views: &s.views, memory: &c.replies,
	}
}

// run carries out the commands of a batch, and returns their replies.
func (t *txn) run(b batch, absent *absences) ([]any, error) {
	t.undo.failed, t.scripts = b.failed, b.scripts
	if b.before != nil {
		if err := b.before(t); err != nil {
			return nil, err
		}
	}
	replies := make([]any, 0, len(b.list))
	for i, r := range b.list {
		if b.atomic && t.visits > MaxVisits {
			return nil, errVisits
		}
		if !b.atomic && (t.replied > togetherBytes || t.visits > togetherVisits) {
			break
		}
		if b.prepared != nil {
			t.prepared = b.prepared[i]
		}
		t.locks.command, t.locks.taking = i, false
		reply, err := t.command(r)
		if t.fetchFirst != nil {
			return nil, t.fetchFirst
		}
		if errors.Is(err, session.ErrCorrupt) { // it is repaired, and all done again
			return nil, err
		}
		if half := t.undo.half; half != nil {
			half.index = i
			return nil, half
		}
		if absent != nil && !t.wrote {
			err = cmp.Or(absent.refusal(t.missed), err)
		}
		if errors.Is(err, errUnreserved) { // the command has written nothing, and begins the next batch
			if i == 0 && (absent == nil || len(absent.open) == 0) {
				return nil, err
			}
			break
		}
		if err != nil {
			reply = failureOf(err)
		}
		replies = append(replies, reply)
	}
	if absent != nil && len(absent.open) > 0 {
		return nil, errUnjudged
	}
	return replies, t.finishLocks()
}

// command carries out one command. Afterwards only its reply counts as memory of the client.
// A command that returns an error has written nothing: see [txn.allOrNothing].
func (t *txn) command(r request) (any, error) {
	e := commands[r.name]
	t.call, t.missed, t.wrote, t.listing = r.name, t.missed[:0], false, false
	clear(t.noRollout)
	if !e.takes(r.args) {
		return nil, errArity(r.name)
	}
	t.reveals = !e.writes || r.name == "getdel" || r.name == "lpop" || r.name == "rpop" // other commands set it themselves
	if t.locks.compound != nil {
		t.locks.compound.looking = t.running != nil && !e.writes
	}
	replied, used := t.replied, t.memory.used
	reply, err := t.allOrNothing(r, e.do)
	reserved := t.replied - replied
	if err != nil {
		reserved = 0
	}
	t.replied = replied + reserved
	t.memory.sub(t.memory.used - used - reserved)
	if err == nil && !e.writes { // a command that writes reserves a large reply before it writes
		err = t.reserve(max(sizeOf(reply)-reserved, 0))
	}
	return reply, err
}

// reserve counts n bytes of the reply, unless the reply or the client's memory would pass its limit.
func (t *txn) reserve(n int) error {
	if t.replied+n > MaxReply {
		return errReply
	}
	if err := t.memory.add(n); err != nil {
		return err
	}
	t.replied += n
	return nil
}
