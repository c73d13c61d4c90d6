package transfer

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/vclock"
)

// importer makes the ops of an Import.
type importer struct {
	*build.Builder
	do      *session.Import
	present clocksync.Stamp // the node's time
	before  vclock.Vector   // of the session
	deps    vclock.Vector
	next    vclock.Dot
	ops     []session.Op
	who     session.OwnerState         // including the new messages
	names   map[string]string          // stored message ids, by their id in the copy
	stamps  map[string]clocksync.Stamp // of the new messages, by stored id
	dots    map[string]vclock.Dot      // of the new claims, by their name in the copy
	former  map[string][]formerPut     // read on first use; see [formerPuts]
	salt    func() session.Salt
	done    session.Imported
}

// Import carries out an Import.
func Import(tx session.Tx, env build.Env, cmd *session.Command, do *session.Import, m *session.Head) (session.Written, error) {
	if m == nil {
		m = &session.Head{}
	}
	im := importer{
		Builder: &build.Builder{Tx: tx, Head: m, Cmd: cmd}, do: do, before: m.Vector, salt: env.Salt,
		who: m.Owner, names: map[string]string{}, stamps: map[string]clocksync.Stamp{}, dots: map[string]vclock.Dot{},
	}
	var err error
	if im.present, err = build.StampAfter(env, clocksync.Stamp{}); err != nil {
		return session.Written{}, err
	}
	if err := im.PlanDeps(env, nil); err != nil {
		return session.Written{}, err
	}
	im.deps, im.next = im.Deps.Seen, im.Deps.Next
	for _, plan := range []func() error{im.open, im.messages, im.changes, im.touch, im.checkProtectedImport} {
		if err := plan(); err != nil {
			return session.Written{}, err
		}
	}
	if err := env.Contexts.Admit(tx, cmd.Space, cmd.Session, m, im.ops); err != nil {
		return session.Written{}, err
	}
	written, err := im.Emit(env, im.ops)
	written.Imported = &im.done
	return written, err
}

// requestOf reads the digest of the request that came with the key.
func requestOf(m *session.MessageRecord) session.Digest {
	var d session.Digest
	b, err := hex.DecodeString(m.Request)
	if err == nil && len(b) == len(d) {
		copy(d[:], b)
	}
	return d
}

// date returns the stamp of an item: its date, or the present if it has none. The result is always later than after.
func (im *importer) date(said *session.Said, after clocksync.Stamp) (clocksync.Stamp, error) {
	stamp, _ := session.SaidStamp(said)
	if stamp.Wall > im.present.Wall+uint64(clocksync.MaxAhead.Milliseconds()) {
		return stamp, fmt.Errorf("%s lies ahead: %w", said.At.Format(time.RFC3339), session.ErrInvalid)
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
func (im *importer) add(body session.Body, said *session.Said, stamp clocksync.Stamp, deps vclock.Vector) (*session.Op, error) {
	op := session.Op{
		Dot: im.next, Space: im.Cmd.Space, Session: im.Cmd.Session, Deps: deps, Stamp: stamp, Imported: true,
		Actor: said.Actor, Subject: cmp.Or(said.Subject, session.SubjectBeside(im.Cmd, said.Actor)), Body: body, Salt: im.salt(),
	}
	if said.Op != "" {
		var err error
		if op.Key, err = im.keyOf(said.Op); err != nil {
			return nil, err
		}
	}
	if _, puts := body.(session.Put); !said.Rank.IsZero() && (session.IsRanked(body) || puts && im.Cmd.Protect == nil) {
		op.Clock = clocksync.Stamp{Wall: uint64(said.At.UnixMilli())}
	}
	if err := im.Narrow(&op); err != nil {
		return nil, err
	}
	im.ops = append(im.ops, op)
	im.deps = im.deps.With(op.Dot)
	im.next.Seq++
	return &im.ops[len(im.ops)-1], build.CheckSize(&op)
}

// say makes an op whose stamp need not follow another one.
func (im *importer) say(body session.Body, said *session.Said, deps vclock.Vector) error {
	stamp, err := im.date(said, clocksync.Stamp{})
	if err == nil {
		_, err = im.add(body, said, stamp, deps)
	}
	return err
}

func (im *importer) open() error {
	do := im.do.Open
	switch {
	case do == nil && !im.Head.Opened():
		return session.ErrNoSession
	case do == nil:
		return nil
	case im.Head.Opened():
		known, err := im.known(do.Op)
		if err == nil && !known {
			err = fmt.Errorf("another one, of %s: %w", im.Head.Opens[0].Rank.Stamp.Time().Format(time.RFC3339), session.ErrSessionExists)
		}
		return err
	}
	ttl, err := session.WholeMillis(do.TTL)
	if err != nil {
		return err
	}
	x := session.Open{Order: do.Order, TTL: ttl, Labels: do.Labels}
	if x.Knew, err = session.ErasuresKnownFor(im.Tx, im.Cmd.Space, x.Labels); err != nil {
		return err
	}
	for i := range im.do.Changes { // find the initial context
		if c := &im.do.Changes[i]; do.Op != "" && c.Op == do.Op {
			if x.Context, err = session.CopiedLeaves(c); err != nil {
				return err
			}
		}
	}
	im.done.Opened = true
	if err := im.say(x, &do.Said, im.before); err != nil {
		return err
	}
	said := do.Said
	said.Op = "" // it names the opening
	for keys := range slices.Chunk(do.RemovedLabels, session.MaxLabels) {
		if err := im.say(session.Relabel{Remove: slices.Sorted(slices.Values(keys)), Requested: true}, &said, im.deps); err != nil {
			return err
		}
	}
	return nil
}

// known reports whether the named op is stored as an import, or as the original, even a removed one.
func (im *importer) known(name string) (bool, error) {
	if name == "" {
		return false, nil
	}
	if slices.ContainsFunc(im.ops, func(op session.Op) bool { return op.ClientKey() == session.ImportedPrefix+name }) {
		return true, nil
	}
	list, err := im.importedAs(name)
	if err != nil || len(list) > 0 {
		return len(list) > 0, err
	}
	op, err := im.original(name)
	return op != nil, err
}

func (im *importer) source() *session.Source {
	return &session.Source{Reader: im.Tx, Space: im.Cmd.Space, Session: im.Cmd.Session, Head: im.Head}
}

// keyOf returns the idempotency key for the import of the named op.
func (im *importer) keyOf(name string) (string, error) {
	return im.source().ImportKey(session.ImportedPrefix + name)
}

// importedAs returns the imports of the named op since the session was last cleared.
func (im *importer) importedAs(name string) ([]session.KeyedCommand, error) {
	key, err := im.keyOf(name)
	if err != nil {
		return nil, err
	}
	return im.Head.CommandsAt(im.Tx, im.Cmd.Space, im.Cmd.Session, key)
}

// original returns the named op if it was made in this session, or else nil.
func (im *importer) original(name string) (*session.Op, error) {
	dot, err := vclock.ParseDot(name)
	if err != nil || !im.Head.Vector.Covers(dot) {
		return nil, nil
	}
	rec, ok, err := session.RecordAt(im.Tx, im.Cmd.Space, dot)
	if rec.InGap() {
		err = session.AwayError(im.Cmd.Space, dot)
	}
	if err != nil || !ok || rec.Fold != nil {
		return nil, err
	}
	op, err := session.DecodeStoredOp(rec.Known())
	if err != nil || op.Session != im.Cmd.Session {
		return nil, err
	}
	return &op, nil
}

// stored maps a message id of the copy to its id in the session.
func (im *importer) stored(id string) (string, error) {
	if name, ok := im.names[id]; ok || !session.ReservedID(id) {
		if !ok {
			name = id
		}
		return name, nil
	}
	name := session.ImportedID(id)
	_, ok, err := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id)
	if err != nil {
		return "", err
	}
	if ok {
		name = id
	}
	im.names[id] = name
	return name, nil
}

// touch ends the import. It restarts the idle time of a session that has expired or would expire at once.
func (im *importer) touch() error {
	updated, ttl := im.Head.Active(), time.Duration(0)
	for i := range im.ops {
		updated = session.LaterStamp(updated, im.ops[i].Made())
	}
	if im.Head.Opened() {
		ttl = im.Head.Opens[0].TTL
	} else {
		ttl = im.do.Open.TTL
	}
	over := ttl > 0 && len(im.ops) > 0 && updated.Wall+uint64(ttl.Milliseconds()) <= im.present.Wall
	at := session.Said{At: im.do.Updated}
	stamp, ok := session.SaidStamp(&at)
	switch {
	case over || im.Head.Expired():
		at = session.Said{}
	case !ok || stamp.Wall <= updated.Wall:
		return nil
	}
	return im.say(session.Set{}, &at, im.deps)
}

// protectedAfter returns the stamp that an imported message must follow; after is that of its parent. The messages
// of a protected import follow all that the session has. A backdated one would sort before the reply that it replaces:
// the conversation would go on below that reply, and all of it would be hidden.
func (im *importer) protectedAfter(after clocksync.Stamp) clocksync.Stamp {
	if im.Cmd.Protect == nil {
		return after
	}
	if im.Head.Messages > 0 {
		after = session.LaterStamp(after, im.Head.Latest)
	}
	for _, op := range slices.Backward(im.ops) {
		if _, puts := op.Body.(session.Put); puts {
			return session.LaterStamp(after, op.Stamp)
		}
	}
	return after
}

// checkProtectedImport refuses a protected import that would write what an ordinary command could not.
func (im *importer) checkProtectedImport() error {
	if im.Cmd.Protect == nil || len(im.ops) == 0 || !im.Head.Opened() {
		return nil
	}
	if err := im.Head.Refusal(); err != nil {
		return err
	}
	if state, _ := im.Head.Life.Shown(); state == session.Ended {
		return session.ErrSessionEnded
	}
	return im.CheckProtected(im.ops)
}
