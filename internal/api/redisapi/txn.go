package redisapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/hidden"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/vclock"
)

// txn is what commands read and write on. Several see each other's writes.
type txn struct {
	session.Reader
	w      writes.Writing // nil: only reading
	space  string
	db     int // the number of the space, as SELECT has it
	now    time.Time
	doubt  time.Duration            // how much later it may be; see [Server.now]
	dated  int64                    // the last deadline that a command gave as a date, which no doubt moves
	origin vclock.Origin            // of what is written here
	held   map[string]*held         // by name of the session; forgotten with each write
	missed []string                 // sessions that the present command asked for, and of which the store has nothing
	lapses map[string]vclock.Vector // the versions of sessions with a key whose deadline has come; see [txn.noteLapse]
	wrote  bool                     // the present command has tried to write

	call    string // the present command
	reveals bool   // its reply shows what is stored
	listing bool   // it lists the space, and leaves out the sessions of others
	refused string // the session in which it was last refused
	trail   trail
	undo    undo
	locks   lockWork

	lasting  []byte      // the patch of a SET without a deadline
	prepared preparedSet // for the present command; mostly zero

	noRollout map[string]bool // sessions that the present command has found to hold no rollout

	running  context.Context // of the script that is running, or nil; see [txn.overtime]
	scripts  *scripts        // nil: the transaction has none
	messages []request       // that scripts publish, once the transaction is committed

	memory    *meter // of the replies, and of what the present command needs meanwhile
	replied   int    // bytes of the replies
	visits    int    // messages and sessions that were read
	heldBytes int

	files      large.Expander     // reads large values; nil if the store keeps none
	cache      session.MemoSource // nil if the reader has none
	fetchFirst error              // ends the transaction, which runs again when a file is here

	who     *token.Claims
	cursors *cursors
	views   *viewCache
}

// held is a session as it stands.
type held struct {
	id       string // under which it is stored
	version  vclock.Vector
	readAt   *time.Time // when the store was read; versions that were made from that reading share the pointer
	there    bool       // and its deadline has not come
	unknown  bool       // the store has no such session, not even one that is over
	expires  *time.Time
	idle     bool             // the deadline comes from the idle time that the session was opened with
	unsure   time.Duration    // see [session.Expiry]
	messages int              // those that were taken away included
	parts    map[string]*part // nobody changes them
	others   bool             // there is more than what clients of Redis wrote, beside messages
	awaited  bool             // it has the part [awaited]
	feed     bool             // it holds the position of a change feed
	blank    bool             // its large values were not read; see [txn.blind]
	size     int              // about
	restated restated

	deletions deletions // nobody changes them
}

// encode is for values that can always be encoded.
func encode(v any) json.RawMessage {
	b, err := appendJSON(nil, v)
	if err != nil {
		panic("redisapi: " + err.Error())
	}
	return b
}

func (t *txn) hold(name string) (*held, error) {
	if err := cmp.Or(t.overtime(), t.mayRead(name)); err != nil {
		return nil, err
	}
	if h := t.held[name]; h != nil && (!h.blank || t.blind()) {
		t.noteMissed(h)
		return h, nil
	}
	t.visits++
	id, err := session.Locate(t, t.space, name)
	if err != nil {
		return nil, err
	}
	at, err := session.Vector(t, t.space, id)
	if err != nil {
		return nil, err
	}
	h, err := t.recall(id, at)
	if err == nil && h == nil {
		if h, err = t.withAdditions(id, at); err == nil && h == nil {
			h, err = t.look(name, id, at)
		}
		if err == nil {
			err = t.note(h)
		}
	}
	if err != nil {
		return nil, err
	}
	if h.there && h.expires != nil && !h.expires.After(t.now) { // the node has not written the expiry yet
		certain := h.unsure == 0
		if !certain { // the sweep of an edge may have left the expiry to the core
			if certain, err = hidden.Has(t, t.space, id, h.version); err != nil {
				return nil, err
			}
		}
		h = h.overdue(t.now, certain)
	}
	t.keep(name, h)
	t.noteMissed(h)
	return h, nil
}

// overdue returns what is left of a session whose deadline has come. If that is not certain, the session stays until the sweep
// ends it, and may have all its time left.
func (h *held) overdue(now time.Time, certain bool) *held {
	if certain {
		return &held{id: h.id, version: h.version, expires: h.expires, parts: map[string]*part{}}
	}
	stays := *h
	stays.expires = new(now.Add(h.unsure))
	return &stays
}

// readExpiry gives h the expiry of the session with an id.
func (t *txn) readExpiry(h *held, id string) error {
	x, err := session.ReadExpiry(t, t.space, id)
	h.expires, h.idle, h.unsure = x.At, x.Idle, x.Unsure
	return err
}

// mayRead refuses a session that the client may not read, and notes the outcome for the audit log.
func (t *txn) mayRead(name string) error {
	err := service.Permit(t.who, service.Read{Space: t.space, Session: name})
	switch {
	case t.listing && err == nil:
		put(&t.trail.reads, "", t.call)
	case t.listing:
	case err != nil:
		t.noteRefusal(name, err)
	case t.reveals:
		put(&t.trail.reads, name, t.call)
	}
	return err
}

func (t *txn) noteRefusal(name string, err error) {
	t.refused = name
	put(&t.trail.refusals, event{call: t.call, session: name}, err)
}

func (t *txn) noteMissed(h *held) {
	if h.unknown {
		t.missed = append(t.missed, h.id)
	}
}

func (t *txn) keep(name string, h *held) {
	t.locks.noteSession(name, h)
	t.heldBytes += h.size + entryBytes
	if t.held == nil || t.heldBytes > keptBytes {
		t.held, t.heldBytes = map[string]*held{}, h.size+entryBytes
	}
	t.held[name] = h
}

// look reads a session.
func (t *txn) look(name, id string, version vclock.Vector) (*held, error) {
	h := &held{id: id, version: version, readAt: new(t.now), parts: map[string]*part{}}
	doc, err := views.Overview(t, t.space, id)
	switch {
	case isOver(err):
		h.unknown = errors.Is(err, session.ErrNoSession)
		return h, nil
	case err != nil:
		return nil, err
	}
	h.there, h.expires, h.messages, h.size = true, doc.ExpiresAt, doc.MessageCount, len(doc.Context)
	h.feed = doc.Labels["kind"] == "feed"
	if h.expires != nil {
		if err := t.readExpiry(h, id); err != nil {
			return nil, err
		}
	}
	var context map[string]json.RawMessage
	if err := json.Unmarshal(doc.Context, &context); err != nil {
		return nil, err
	}
	head, err := session.ShownHead(t, t.space, id)
	if err != nil {
		return nil, err
	}
	h.others = len(doc.Texts) > 0 || head.HasTools && h.messages == 0 // the tool calls of a conversation go with its messages
	for member := range context {
		h.others = h.others || member != root
	}
	if stored := context[root]; stored != nil { // large values in the rest of the context are not needed
		keys, err := t.contextOf(h, stored)
		if err != nil {
			return nil, err
		}
		h.parts, h.deletions = partsOf(name, keys)
		h.size += len(keys) - len(stored)
		if h.blank {
			h.markFiled(name, stored)
		}
	}
	h.awaited = h.parts[awaited] != nil
	h.others = h.others || h.awaited && h.messages == 0
	delete(h.parts, awaited)
	return h, t.restate(h, head)
}

// get gives what is held of a key of a kind; the part is nil if the key does not exist. Another kind is an error.
func (t *txn) get(key []byte, want string) (*held, *part, error) {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return nil, nil, err
	}
	t.noteLapse(h, at)
	p := h.parts[at.part]
	kind := t.valueKind(p)
	if kind == kindNone && want != kindList && p != nil && p.List { // other keys only show the list to list commands
		if kind, err = t.kindOf(h, at); err != nil {
			return nil, nil, err
		}
	}
	t.locks.noteLookup(key, at, kind, p)
	switch {
	case want != "" && kind != kindNone && kind != want:
		return nil, nil, errWrongType
	case want == kindList && t.lapsed(h.parts[conversation]):
		return &held{id: h.id, version: h.version}, nil, nil
	case kind == kindNone:
		return h, nil, nil
	}
	return h, p, nil
}

// valueKind is the kind of a part whose deadline has not come.
func (t *txn) valueKind(p *part) string {
	if t.lapsed(p) {
		return kindNone
	}
	return p.kind()
}

// kindOf returns the kind of a key. A key that holds no value may stand for the messages of its session.
func (t *txn) kindOf(h *held, at place) (string, error) {
	if kind := t.valueKind(h.parts[at.part]); kind != kindNone || !h.standsForList(at) {
		return kind, nil
	}
	some, err := t.hasList(h)
	if some {
		return kindList, err
	}
	return kindNone, err
}

// standsForList reports whether commands such as DEL and EXPIRE on a key act on the session's messages. They do if
// elements were pushed through the key, or if it is a framework's key for a conversation. The bare name of the
// session stands for them only as long as nothing shows that the client means another key by it.
func (h *held) standsForList(at place) bool {
	p := h.parts[at.part]
	switch {
	case p != nil && (p.List || p.Apart):
		return p.List
	case at.part != own:
		return at.list
	}
	for _, other := range h.parts {
		if other.List {
			return false
		}
	}
	return true
}

// hasList reports whether the session has messages whose deadline has not come.
func (t *txn) hasList(h *held) (bool, error) {
	if t.lapsed(h.parts[conversation]) {
		return false, nil
	}
	return t.hasMessages(h)
}

// write has a command carried out about the session of a key. after does to what is held what
// the command does; nil: it is read again.
func (t *txn) write(name string, do session.Action, after func(*held)) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	if _, clears := do.(session.ClearSession); !h.there && !clears {
		if err := t.begin(h, name); err != nil {
			return err
		}
		if h, err = t.hold(name); err != nil {
			return err
		}
	}
	if err := t.storeRestated(h); err != nil {
		return err
	}
	done, err := t.say(h.id, do)
	delete(t.held, name)
	if err != nil || after == nil {
		return err
	}
	next := *h
	next.restated = restated{}
	if _, sets := do.(session.SetExpiry); sets || h.expires != nil { // a write moves an idle time, and cancels the expiry after a DEL
		if err := t.readExpiry(&next, done.Session); err != nil {
			return err
		}
		if next.expires != nil && !next.expires.After(t.now) {
			return nil
		}
	}
	next.id, next.version = done.Session, done.Version
	after(&next)
	if next.size > maxViewBytes*3/4 { // more than a context holds: most of it was written over
		return nil
	}
	t.keep(name, &next)
	t.noteAt(&next, done.Grown, t.extendLineage(done.Grown))
	return nil
}

// say gives a command, if the client may.
func (t *txn) say(id string, do session.Action) (done writes.Answer, err error) {
	if err := cmp.Or(t.overtime(), t.spareRollout(id, do)); err != nil {
		return done, err
	}
	cmd := session.Command{Space: t.space, Session: id, Do: do, Parsed: t.prepared.parsed, Retold: true} // elements are copied and moved
	if patch, is := do.(session.PatchContext); is {
		cmd.Lasting = bytes.Equal(patch.Patch, t.lasting)
	}
	done, err = t.w.Write(cmd)
	t.wrote = t.wrote || !lacksRight(err)
	name, _ := session.NameOf(id)
	switch {
	case err == nil:
		t.undo.writes++
		if r, ok := service.RemovalOf(t.who, &cmd); ok {
			t.trail.removals = append(t.trail.removals, removal{t.call, r})
		}
	case lacksRight(err):
		t.noteRefusal(name, err)
	}
	return done, err
}

// begin opens a session, or uses one again that is over. If the sweep has yet to expire the session, begin does that. It
// must not clear the session, because change feeds get expired content and no cleared content.
func (t *txn) begin(h *held, name string) (err error) {
	if h.expires != nil {
		_, err = t.say(h.id, session.ExpireSession{})
	}
	if err == nil {
		_, err = t.say(h.id, session.OpenSession{Renew: true})
	}
	delete(t.held, name)
	return err
}
