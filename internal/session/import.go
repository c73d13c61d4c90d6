package session

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// Import writes what a [Copy] says and the session lacks, with the dates and speakers of
// the copy, whatever the state of the session. Messages that are there already stay as they
// are, so a copy can be imported again. Its ops are like any others: concurrent values come in
// as ops that have not seen each other.
//
// HAZARD: it lets its caller say who wrote what. Only for people who bring whole
// conversations from elsewhere.
type Import struct {
	// Open opens the session if there is none. One that was not opened by it is another
	// one: ErrSessionExists.
	Open     *ImportedOpening
	Messages []ImportedMessage
	// Changes that touch one thing, as two values of one path, must come together.
	Changes []CopiedChange
	// Updated is when the session was written to last, as far as that is to be seen.
	Updated time.Time
}

func (Import) isAction() {}

// ImportedOpening is the opening that stands.
type ImportedOpening struct {
	Said
	Order  Order
	TTL    time.Duration
	Timed  bool // TTL was said, also if it is zero for never
	Labels map[string]string
}

// ImportedMessage is a message with its place. Its ID may be one that a node gave; its
// Parent nil means the root.
type ImportedMessage struct {
	Draft
	Record MessageRecord
	Edited bool // an edit comes with the copy: other content under the id is no fault
}

// Imported counts what an [Import] wrote.
type Imported struct {
	Opened   bool `json:"opened"`
	Messages int  `json:"messages"`
	Changes  int  `json:"changes"`
}

func (do *Import) check() error {
	if do.Open != nil {
		open := OpenSession{Order: do.Open.Order, TTL: do.Open.TTL, Labels: do.Open.Labels}
		if err := errors.Join(open.check(), do.Open.check("session")); err != nil {
			return err
		}
	}
	if n := len(do.Messages); n > MaxBatchMessages {
		return &LimitError{Err: ErrTooBig, What: "messages", Got: n, Max: MaxBatchMessages}
	}
	total := 0
	for i := range do.Messages {
		msg, what := &do.Messages[i], fmt.Sprintf("messages[%d]", i)
		if err := msg.check(what); err != nil {
			return err
		}
		put := msg.put("")
		total += put.bytes()
	}
	if total > MaxBatchBytes {
		return &LimitError{Err: ErrTooBig, What: "messages together", Got: total, Max: MaxBatchBytes}
	}
	if n := len(do.Changes); n > MaxLeaves {
		return &LimitError{Err: ErrTooBig, What: "changes", Got: n, Max: MaxLeaves}
	}
	for i := range do.Changes {
		if err := do.Changes[i].check(fmt.Sprintf("changes[%d]", i)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Said) check(what string) error {
	if _, ok := s.stamp(); !ok {
		return fmt.Errorf("%s: at or clock is none that can be: %w", what, ErrInvalid)
	}
	if !validText(s.Actor, MaxActorBytes) || !validText(s.Subject, MaxActorBytes) || !validText(s.Op, MaxKeyBytes-len(importedPrefix)) {
		return fmt.Errorf("%s: actor, subject or op is too long or not UTF-8: %w", what, ErrInvalid)
	}
	return nil
}

func (msg *ImportedMessage) check(what string) error {
	draft := msg.Draft
	if ReservedID(draft.ID) {
		draft.ID = ""
	}
	if !ValidName(msg.ID) || len(msg.ID) > MaxNameBytes-len(namedAgain("")) {
		return fmt.Errorf("%s.id is %.140q: %w", what, msg.ID, ErrInvalid)
	}
	if !validText(msg.Record.Key, MaxKeyBytes) {
		return fmt.Errorf("%s: key is too long or not UTF-8: %w", what, ErrInvalid)
	}
	return errors.Join(draft.check(what), msg.Record.check(what))
}

// request reads the digest of the request that came with the key.
func (m *MessageRecord) request() Digest {
	var d Digest
	b, err := hex.DecodeString(m.Request)
	if err == nil && len(b) == len(d) {
		copy(d[:], b)
	}
	return d
}

// importer makes the ops of an Import.
type importer struct {
	*author
	env     Env
	do      *Import
	present clocksync.Stamp // the node's time
	before  vclock.Vector   // of the session
	deps    vclock.Vector
	next    vclock.Dot
	ops     []Op
	who     owner                      // after the messages that are made now
	names   map[string]string          // under which messages are stored, by how the copy names them
	stamps  map[string]clocksync.Stamp // of messages that are made now, by the name that they are stored under
	dots    map[string]vclock.Dot      // of claims that are made now, by how the copy names them
	done    Imported
}

// importCopy carries out an Import.
func importCopy(tx Tx, env Env, cmd *Command, do *Import, m *meta) (Written, error) {
	if m == nil {
		m = &meta{}
	}
	im := importer{
		author: &author{tx: tx, m: m, cmd: cmd}, env: env, do: do, before: m.vector,
		who: m.owner, names: map[string]string{}, stamps: map[string]clocksync.Stamp{}, dots: map[string]vclock.Dot{},
	}
	var err error
	if im.present, err = stampAfter(env, clocksync.Stamp{}); err != nil {
		return Written{}, err
	}
	if err := im.planListing(env, nil); err != nil {
		return Written{}, err
	}
	im.deps, im.next = im.listing.seen, im.listing.next
	for _, plan := range []func() error{im.open, im.messages, im.changes, im.touch, im.checkProtectedImport} {
		if err := plan(); err != nil {
			return Written{}, err
		}
	}
	if err := env.Contexts.admit(tx, cmd.Space, cmd.Session, m, im.ops); err != nil {
		return Written{}, err
	}
	written, err := im.emit(env, im.ops)
	written.Imported = &im.done
	return written, err
}

// date gives the stamp of what was said: that of its date, or the present if it has
// none, but always behind after, the stamp of what it follows.
func (im *importer) date(said *Said, after clocksync.Stamp) (clocksync.Stamp, error) {
	stamp, _ := said.stamp()
	if stamp.Wall > im.present.Wall+uint64(clocksync.MaxAhead.Milliseconds()) {
		return stamp, fmt.Errorf("%s lies ahead: %w", said.At.Format(time.RFC3339), ErrInvalid)
	}
	if stamp.Wall == 0 {
		stamp = im.present
	}
	if stamp.Compare(after) <= 0 {
		next, ok := after.Next()
		if !ok {
			return stamp, clocksync.ErrExhausted
		}
		stamp.Wall, stamp.Logical = next.Wall, next.Logical
	}
	return stamp, nil
}

// add makes an op that has seen deps.
func (im *importer) add(body Body, said *Said, stamp clocksync.Stamp, deps vclock.Vector) (*Op, error) {
	op := Op{
		Dot: im.next, Space: im.cmd.Space, Session: im.cmd.Session, Deps: deps, Stamp: stamp, Imported: true,
		Actor: said.Actor, Subject: cmp.Or(said.Subject, im.cmd.subjectBeside(said.Actor)), Body: body,
	}
	if said.Op != "" {
		op.Key = importedPrefix + said.Op
	}
	if !said.Rank.IsZero() && ranked(body) {
		op.Clock = clocksync.Stamp{Wall: uint64(said.At.UnixMilli())}
	}
	if err := im.narrow(&op); err != nil {
		return nil, err
	}
	im.ops = append(im.ops, op)
	im.deps = im.deps.With(op.Dot)
	im.next.Seq++
	return &im.ops[len(im.ops)-1], op.fits()
}

// say makes an op of what does not follow anything.
func (im *importer) say(body Body, said *Said, deps vclock.Vector) error {
	stamp, err := im.date(said, clocksync.Stamp{})
	if err == nil {
		_, err = im.add(body, said, stamp, deps)
	}
	return err
}

func (im *importer) open() error {
	do := im.do.Open
	switch {
	case do == nil && !im.m.opened():
		return ErrNoSession
	case do == nil:
		return nil
	case im.m.opened():
		known, err := im.known(do.Op)
		if err == nil && !known {
			err = fmt.Errorf("another one, of %s: %w", im.m.opens[0].rank.Stamp.Time().Format(time.RFC3339), ErrSessionExists)
		}
		return err
	}
	ttl, err := wholeMillis(do.TTL)
	if err != nil {
		return err
	}
	x := Open{Order: do.Order, TTL: ttl, Labels: do.Labels}
	if x.Knew, err = knownErasures(im.tx, im.cmd.Space, x.Labels); err != nil {
		return err
	}
	for i := range im.do.Changes { // what the opening said of the context
		if c := &im.do.Changes[i]; do.Op != "" && c.Op == do.Op {
			if x.Context, err = c.leaves(); err != nil {
				return err
			}
		}
	}
	im.done.Opened = true
	return im.say(x, &do.Said, im.before)
}

// known reports whether the op of a name is here, or was imported before.
func (im *importer) known(name string) (bool, error) {
	if name == "" {
		return false, nil
	}
	if slices.ContainsFunc(im.ops, func(op Op) bool { return op.Key == importedPrefix+name }) {
		return true, nil
	}
	list, err := im.m.commandsAt(im.tx, im.cmd.Space, im.cmd.Session, importedPrefix+name)
	if err != nil || len(list) > 0 {
		return len(list) > 0, err
	}
	_, here, err := im.here(name)
	return here, err
}

// here finds the op of the session that has a name, where it was said at first.
func (im *importer) here(name string) (vclock.Dot, bool, error) {
	dot, err := vclock.ParseDot(name)
	if err != nil || !im.m.vector.Covers(dot) {
		return dot, false, nil
	}
	rec, ok, err := RecordAt(im.tx, im.cmd.Space, dot)
	if rec.InGap() {
		err = away(im.cmd.Space, dot)
	}
	if err != nil || !ok || rec.Fold != nil {
		return dot, false, err
	}
	op, err := decodeOp(rec.Known())
	return dot, err == nil && op.Session == im.cmd.Session, err
}

// stored gives the id under which the session has a message that the copy names so.
func (im *importer) stored(id string) (string, error) {
	if name, ok := im.names[id]; ok || !ReservedID(id) {
		if !ok {
			name = id
		}
		return name, nil
	}
	name := namedAgain(id)
	_, ok, err := locate(im.tx, im.cmd.Space, im.cmd.Session, im.m, id)
	if err != nil {
		return "", err
	}
	if ok {
		name = id
	}
	im.names[id] = name
	return name, nil
}

// touch ends the import. The idle time of a session that has expired, or would at once,
// begins anew.
func (im *importer) touch() error {
	updated, ttl := im.m.active(), time.Duration(0)
	for i := range im.ops {
		updated = later(updated, im.ops[i].Made())
	}
	if im.m.opened() {
		ttl = im.m.opens[0].ttl
	} else {
		ttl = im.do.Open.TTL
	}
	over := ttl > 0 && len(im.ops) > 0 && updated.Wall+uint64(ttl.Milliseconds()) <= im.present.Wall
	at := Said{At: im.do.Updated}
	stamp, ok := at.stamp()
	switch {
	case over || im.m.expired():
		at = Said{}
	case !ok || stamp.Wall <= updated.Wall:
		return nil
	}
	return im.say(Set{}, &at, im.deps)
}

// asSaid gives an op the date and the speaker of a file, unless the date lies ahead.
func (op *Op) asSaid(s *Said, cmd *Command) {
	op.Actor, op.Subject, op.Imported = s.Actor, cmp.Or(s.Subject, cmd.subjectBeside(s.Actor)), true
	if stamp, ok := s.stamp(); ok && stamp.Wall > 0 && stamp.Compare(op.Stamp) < 0 {
		op.Stamp = stamp
	}
}
