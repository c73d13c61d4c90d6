package redisapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// txn is what commands read and write on. Several see each other's writes.
type txn struct {
	session.Reader
	w      loop.Writing // nil: only reading
	space  string
	now    time.Time
	origin vclock.Origin    // of what is written here
	held   map[string]*held // by name of the session; forgotten with each write
	missed []string         // sessions that the present command asked for, and of which the store has nothing
	wrote  bool             // the present command has tried to write

	call    string // the present command
	reveals bool   // its reply shows what is stored
	listing bool   // it lists the space, and leaves out the sessions of others
	refused string // the session in which it was last refused
	trail   trail
	undo    undo

	scripts  *scripts  // nil: the transaction has none
	messages []request // that scripts publish, once the transaction is committed

	memory    *meter // of the replies, and of what the present command needs meanwhile
	replied   int    // bytes of the replies
	visits    int    // messages and sessions that were read
	heldBytes int

	who     *token.Claims
	cursors *cursors
	views   *views
}

// held is a session as it stands.
type held struct {
	id       string // under which it is stored
	version  string
	there    bool // and its deadline has not come
	unknown  bool // the store has no such session, not even one that is over
	expires  *time.Time
	messages int              // those that were taken away included
	count    int              // of the others; -1: not counted
	parts    map[string]*part // nobody changes them
	others   bool             // there is more than what clients of Redis wrote, beside messages
	bare     bool             // its context has no member at all
	size     int              // about
}

// part is what the context says of a key.
type part struct {
	Key    string                     `json:"key"` // where the name of the session does not tell it
	String json.RawMessage            `json:"string,omitempty"`
	Added  tallies                    `json:"added,omitempty"` // to the string
	Hash   map[string]json.RawMessage `json:"hash,omitempty"`
	Sums   map[string]tallies         `json:"sums,omitempty"` // were added to fields of the hash
	Set    elements                   `json:"set,omitempty"`
	List   bool                       `json:"list,omitempty"`
}

// elements are those of a set, by what clients call them.
type elements map[string]json.RawMessage

// UnmarshalJSON implements [json.Unmarshaler].
func (e *elements) UnmarshalJSON(b []byte) error {
	var list []json.RawMessage
	err := json.Unmarshal(b, &list)
	*e = make(elements, len(list))
	for _, v := range list {
		(*e)[string(bytesOf(v))] = v
	}
	return err
}

const root = "redis"

// encode is for values that can always be encoded.
func encode(v any) json.RawMessage {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		panic("redisapi: " + err.Error())
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

func (t *txn) hold(name string) (*held, error) {
	if err := t.mayRead(name); err != nil {
		return nil, err
	}
	if h := t.held[name]; h != nil {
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
	h, err := t.recall(id, at.String())
	if err == nil && h == nil {
		if h, err = t.look(name, id, at.String()); err == nil {
			err = t.note(h)
		}
	}
	if err != nil {
		return nil, err
	}
	if h.there && h.expires != nil && !h.expires.After(t.now) { // the node has not written the expiry yet
		h = &held{id: h.id, version: h.version, expires: h.expires, parts: map[string]*part{}}
	}
	t.keep(name, h)
	t.noteMissed(h)
	return h, nil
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
	if t.heldBytes += h.size + entryBytes; t.held == nil || t.heldBytes > keptBytes {
		t.held, t.heldBytes = map[string]*held{}, h.size+entryBytes
	}
	t.held[name] = h
}

// look reads a session.
func (t *txn) look(name, id, version string) (*held, error) {
	h := &held{id: id, version: version, count: -1, parts: map[string]*part{}}
	doc, err := session.View(t, t.space, id)
	switch {
	case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrSessionErased), errors.Is(err, session.ErrSessionExpired):
		h.unknown = errors.Is(err, session.ErrNoSession)
		return h, nil
	case err != nil:
		return nil, err
	}
	h.there, h.expires, h.messages, h.size = true, doc.ExpiresAt, doc.MessageCount, len(doc.Context)
	var context map[string]json.RawMessage
	if err := json.Unmarshal(doc.Context, &context); err != nil {
		return nil, err
	}
	h.bare, h.others = len(context) == 0, len(doc.Texts) > 0
	for member := range context {
		h.others = h.others || member != root
	}
	if context[root] != nil {
		_ = json.Unmarshal(context[root], &h.parts) // what people wrote there by hand is none of ours
		if p := h.parts[own]; p != nil && p.Key == "" {
			p.Key = name
		}
	}
	return h, nil
}

// kinds of keys, as TYPE names them.
const (
	kindNone   = "none"
	kindString = "string"
	kindHash   = "hash"
	kindSet    = "set"
	kindList   = "list"
)

func (p *part) kind() string {
	switch {
	case p == nil:
		return kindNone
	case p.String != nil || len(p.Added) > 0:
		return kindString
	case len(p.Hash)+len(p.Sums) > 0:
		return kindHash
	case len(p.Set) > 0:
		return kindSet
	}
	return kindNone
}

// get gives what is held of a key of a kind, nil if there is nothing. Another kind is an error.
func (t *txn) get(key []byte, want string) (*held, *part, error) {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return nil, nil, err
	}
	kind, err := t.kindOf(h, at)
	if err != nil {
		return nil, nil, err
	}
	if want != "" && kind != kindNone && kind != want {
		return nil, nil, errWrongType
	}
	return h, h.parts[at.part], nil
}

// kindOf looks for messages where the context knows nothing: others may have written them.
func (t *txn) kindOf(h *held, at place) (string, error) {
	p := h.parts[at.part]
	if kind := p.kind(); kind != kindNone || !h.there || h.messages == 0 || !at.list && (p == nil || !p.List) {
		return kind, nil
	}
	some, err := t.hasMessages(h)
	if some {
		return kindList, err
	}
	return kindNone, err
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
	if _, sets := do.(session.SetExpiry); !sets && h.left() { // see kept
		if _, err := t.say(h.id, session.SetExpiry{Never: true}); err != nil {
			return err
		}
		after = nil
	}
	done, err := t.say(h.id, do)
	delete(t.held, name)
	if err != nil || after == nil || h.expires != nil { // a deadline can move with each write
		return err
	}
	next := *h
	next.id, next.version = done.Session, done.Version.String()
	after(&next)
	t.keep(name, &next)
	t.noteAt(&next, done.Grown)
	return nil
}

// ready prepares a key for a write that may create it. A new key does not get the deadline that an
// emptied key has left in the session.
func (t *txn) ready(key []byte) error {
	kind, h, err := t.kind(key)
	if err != nil || kind != kindNone || !h.there || h.expires == nil || h.others {
		return err
	}
	for _, p := range h.parts {
		if p.kind() != kindNone {
			return nil
		}
	}
	if some, err := t.hasMessages(h); some || err != nil {
		return err
	}
	return t.expire(key, nil)
}

// say gives a command, if the client may.
func (t *txn) say(id string, do session.Action) (done drive.Answer, err error) {
	cmd := session.Command{Space: t.space, Session: id, Do: do}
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

// left reports whether the session is one of which all keys were deleted.
func (h *held) left() bool {
	return h.there && h.expires != nil && h.messages == 0 && h.bare
}

// begin opens a session, or the next one of the name if the last one is over.
func (t *txn) begin(h *held, name string) (err error) {
	if h.expires != nil { // its deadline has come, and nobody has noticed yet
		_, err = t.say(h.id, session.ClearSession{})
	} else {
		_, err = t.say(h.id, session.OpenSession{Renew: true})
	}
	delete(t.held, name)
	return err
}

// patch changes what the context says of a key. Members that are nil are taken away.
func (t *txn) patch(key []byte, change map[string]any) error {
	at := placeOf(string(key))
	if !at.named(key) {
		change["key"] = string(key)
	}
	do := session.PatchContext{Patch: encode(map[string]any{root: map[string]any{at.part: change}})}
	return t.write(at.session, do, func(h *held) {
		p := h.change(at.part, string(key))
		h.size += len(do.Patch)
		for member, v := range change {
			p.patch(member, v)
		}
	})
}

// change gives a part for a change, which others do not see.
func (h *held) change(name, key string) *part {
	p := part{Key: key}
	if old := h.parts[name]; old != nil {
		p = *old
	}
	h.bare, h.parts = false, maps.Clone(h.parts)
	h.parts[name] = &p
	return &p
}

// patch does what the session does with a member of a patch.
func (p *part) patch(member string, v any) {
	switch v := v.(type) {
	case tallies: // added
		p.Added = merged(p.Added, v)
	case map[string]tallies: // sums
		p.Sums = maps.Clone(p.Sums)
		for field, added := range v {
			if p.Sums == nil {
				p.Sums = map[string]tallies{}
			}
			p.Sums[field] = merged(p.Sums[field], added)
		}
	case map[string]any:
		if member == "sums" { // of fields that are taken away
			p.Sums = maps.Clone(p.Sums)
			for field := range v {
				delete(p.Sums, field)
			}
			return
		}
		if p.Hash = maps.Clone(p.Hash); p.Hash == nil {
			p.Hash = map[string]json.RawMessage{}
		}
		for field, value := range v {
			if p.Hash[field] = encode(value); value == nil {
				delete(p.Hash, field)
			}
		}
	case bool: // list
		p.List = v
	case string:
		if member == "key" {
			p.Key = v
		} else {
			p.String = encode(v)
		}
	default:
		p.String = encode(v)
	}
}

func merged(old, more tallies) tallies {
	all := maps.Clone(more)
	for origin, n := range old {
		if _, newer := more[origin]; !newer {
			all[origin] = n
		}
	}
	return all
}

// adjust adds elements to the set of a key, or takes them out.
func (t *txn) adjust(key []byte, kind session.ChangeKind, list elements) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return err
	}
	if p := h.parts[at.part]; !at.named(key) && (p == nil || p.Key != string(key)) {
		if err := t.patch(key, map[string]any{}); err != nil {
			return err
		}
	}
	var do session.AdjustContext
	for _, v := range slices.Sorted(maps.Keys(list)) {
		do.Changes = append(do.Changes, session.Adjustment{Kind: kind, Value: list[v], Path: "/" + root + "/" + at.part + "/set"})
	}
	if p := h.parts[at.part]; p != nil && kind == session.SetRemove && len(list) == len(p.Set) {
		return t.write(at.session, do, nil) // an empty set leaves the context, and so may what holds it
	}
	return t.write(at.session, do, func(h *held) {
		p := h.change(at.part, string(key))
		if p.Set = maps.Clone(p.Set); p.Set == nil {
			p.Set = elements{}
		}
		for name, v := range list {
			h.size += len(v)
			if p.Set[name] = v; kind == session.SetRemove {
				delete(p.Set, name)
			}
		}
	})
}

// expire sets the deadline of a session; nil: none.
func (t *txn) expire(key []byte, at *time.Time) error {
	name := placeOf(string(key)).session
	h, err := t.hold(name)
	if err != nil || h.expires == nil && at == nil {
		return err
	}
	if at == nil {
		return t.write(name, session.SetExpiry{Never: true}, nil)
	}
	return t.write(name, session.SetExpiry{At: *at}, nil)
}
