package session

import (
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// Author carries out a client's command: it checks it against the session as
// this replica sees it, makes the ops and hands them to env.Emit one by one,
// each after the one before is applied. A refused command has written nothing:
// all checks come before the first Emit.
//
// The checks in their order: form and size (ErrInvalid, ErrTooBig); erased
// (ErrSessionErased, except for the retry of the erasure); an idempotency key that is known (the first answer
// again, or ErrKeyReused); existence (ErrNoSession, ErrSessionExists,
// ErrSessionExpired); IfMatch (ErrVersionMoved); lifecycle (ErrSessionEnded,
// ErrIllegalMove); then what the action itself needs.
func Author(tx Tx, env Env, cmd Command) (Written, error) {
	patch, err := cmd.check()
	if err == nil {
		err = cmd.checkPresent(tx)
	}
	if do, opens := cmd.Do.(OpenSession); err == nil && opens && do.Renew {
		cmd.Session, err = renewed(tx, cmd)
	}
	if err != nil {
		return Written{}, err
	}
	m, err := metaAt(tx, cmd.Space, cmd.Session)
	if err != nil {
		return Written{}, err
	}
	if _, clears := cmd.Do.(ClearSession); clears {
		return clearSession(tx, env, cmd, m)
	}
	if _, carries := cmd.Do.(CarryLate); carries {
		return carryLate(tx, env, cmd, m)
	}
	if do, due := cmd.Do.(EraseDue); due {
		return eraseDue(tx, env, cmd.Space, do)
	}
	if written, known, err := replayErasure(tx, &cmd); known || err != nil {
		return written, err
	}
	if m != nil && cmd.erasesEarlier() {
		return eraseName(tx, env, new(cmd), m)
	}
	if m != nil && m.gone() && !cmd.clears(m) {
		return Written{}, ErrSessionErased
	}
	if do, ok := cmd.Do.(Import); ok {
		return importCopy(tx, env, new(cmd), new(do), m)
	}
	return authorOnce(tx, env, cmd, m, patch)
}

// authorOnce carries out a command unless its idempotency key is known. patch is what [Command.check] gave.
func authorOnce(tx Tx, env Env, cmd Command, m *meta, patch *ParsedPatch) (Written, error) {
	if cmd.Said != nil && cmd.Said.Op != "" {
		cmd.Key, cmd.Request = importedPrefix+cmd.Said.Op, Digest{}
	}
	written, known, partly, err := replay(tx, &cmd, m)
	if known && err == nil {
		if err = replayText(tx, &cmd, m, &written); err == nil {
			err = written.seal(tx, &cmd, m)
		}
	}
	if known || err != nil {
		return written, err
	}
	if partly {
		cmd.IfMatch = nil // it held at the node that took the command first
	}
	if m == nil {
		m = &meta{}
	}
	if do, erases := cmd.Do.(EraseLabel); erases {
		return eraseLabel(tx, env, &cmd, m, do)
	}
	if err := admit(m, &cmd); err != nil {
		return Written{}, err
	}
	w := author{tx: tx, m: m, cmd: &cmd, parsed: patch, again: partly, texts: env.Texts, origin: env.Next().Origin}
	if _, dated := cmd.Do.(SetExpiry); dated {
		if w.present, err = stampAfter(env, m.latest); err != nil {
			return Written{}, err
		}
	}
	bodies, err := w.bodies()
	if err != nil {
		return Written{}, err
	}
	if w.found.Seq != 0 {
		return replayed(tx, cmd.Space, command{first: w.found, count: 1})
	}
	ops, err := w.ops(env, bodies)
	if err == nil {
		err = w.checkProtected(ops)
	}
	if err != nil {
		return Written{}, err
	}
	if err := env.Contexts.admit(tx, cmd.Space, cmd.Session, m, ops); err != nil {
		return Written{}, err
	}
	if written, err = w.emit(env, ops); err != nil {
		return written, err
	}
	written.Others = w.others
	if err := w.settle(); err != nil {
		return written, err
	}
	return written, written.seal(tx, &cmd, m)
}

// check is what can be said of a command without looking at the session. It gives the object
// that a patch of the context is.
func (cmd *Command) check() (patch *ParsedPatch, err error) {
	if err := cmd.checkNames(); err != nil {
		return nil, err
	}
	do, patches := cmd.Do.(PatchContext)
	switch {
	case !patches:
		return nil, checkAction(cmd.Do)
	case cmd.Parsed.of(do.Patch):
		return cmd.Parsed, nil
	}
	return ParsePatch(do.Patch)
}

func (cmd *Command) checkNames() error {
	_, checkpoint := cmd.Do.(Checkpoint)
	_, request := cmd.Do.(EraseLabel)
	_, due := cmd.Do.(EraseDue)
	switch {
	case !ValidName(cmd.Space):
		return fmt.Errorf("space %.140q: %w", cmd.Space, ErrInvalid)
	case !ValidName(cmd.Session):
		return fmt.Errorf("session %.140q: %w", cmd.Session, ErrInvalid)
	case checkpoint != (cmd.Session == CheckpointSession):
		return fmt.Errorf("the name %s is for checkpoints, and no other is: %w", CheckpointSession, ErrInvalid)
	case (request || due) != (cmd.Session == ErasureSession):
		return fmt.Errorf("the name %s is for erasures by label, and no other is: %w", ErasureSession, ErrInvalid)
	case len(cmd.Actor) > MaxActorBytes || len(cmd.Subject) > MaxActorBytes:
		return &LimitError{Err: ErrTooBig, What: "actor", Got: max(len(cmd.Actor), len(cmd.Subject)), Max: MaxActorBytes}
	case len(cmd.Key) > MaxKeyBytes:
		return &LimitError{Err: ErrTooBig, What: "idempotency key", Got: len(cmd.Key), Max: MaxKeyBytes}
	case !utf8.ValidString(cmd.Actor) || !utf8.ValidString(cmd.Subject) || !utf8.ValidString(cmd.Key):
		return fmt.Errorf("actor or idempotency key is not UTF-8: %w", ErrInvalid)
	case cmd.Key == "" && cmd.Request != Digest{}:
		return fmt.Errorf("request digest without a key: %w", ErrInvalid)
	}
	return nil
}

func checkAction(do Action) error {
	switch do := do.(type) {
	case OpenSession:
		return do.check()
	case Append:
		return do.check()
	case EditMessage:
		return do.check()
	case AdjustContext:
		return do.check()
	case EditText:
		return do.check()
	case ClaimTool:
		return do.check()
	case CompleteTool:
		return do.check()
	case Import:
		return do.check()
	case SetExpiry:
		return do.check()
	case PatchLabels:
		return Relabel{Set: do.Set, Remove: do.Remove}.validate()
	case EraseLabel:
		return do.check()
	case PatchContext, Move, RedactMessage, ExpireSession, EraseSession, ClearLate, ClearSession, CarryLate, Checkpoint, EraseDue:
		return nil
	}
	return fmt.Errorf("no action: %w", ErrInvalid)
}

// replay answers a command whose key is known. Of a batch that another node
// took, only the first messages may have come: then partly is set, and the
// batch is written again. What is there already has the same ids and stays.
func replay(r Reader, cmd *Command, m *meta) (w Written, known, partly bool, err error) {
	if cmd.Key == "" {
		return Written{}, false, false, nil
	}
	used := false
	for _, key := range cmd.keys() {
		list, err := m.commandsAt(r, cmd.Space, cmd.Session, key)
		if err != nil {
			return Written{}, false, false, err
		}
		for _, c := range list {
			used = true
			if c.request != cmd.Request {
				continue
			}
			if c.count < cmd.size() {
				partly, cmd.Key = true, key // its messages are named after the key
				continue
			}
			w, err = replayed(r, cmd.Space, c)
			return w, err == nil, false, err
		}
	}
	if used && !partly {
		err = ErrKeyReused
	}
	return Written{}, false, partly, err
}

// keys are the forms of the command's idempotency key.
func (cmd *Command) keys() []string {
	if cmd.KeyToo == "" {
		return []string{cmd.Key}
	}
	return []string{cmd.Key, cmd.KeyToo}
}

// size is the number of ops that the command makes, if it makes any.
func (cmd *Command) size() uint64 {
	if do, ok := cmd.Do.(Append); ok {
		return uint64(len(do.Messages))
	}
	return 1
}

// replayed reads back what was written under a key.
func replayed(r Reader, space string, c command) (Written, error) {
	w := Written{Replayed: true}
	for i := range c.count {
		dot := vclock.Dot{Origin: c.first.Origin, Seq: c.first.Seq + vclock.Seq(i)}
		op, _, err := opAt(r, space, dot)
		if err == nil {
			err = Widen(r, &op)
		}
		if err == nil && i == c.count-1 {
			w.Version, err = seenBy(r, &op)
			w.Version = w.Version.With(op.Dot)
		}
		if err != nil {
			return Written{}, err
		}
		w.Ops = append(w.Ops, op)
	}
	return w, nil
}

// clears reports whether the command takes away what came late to a session that
// was forgotten.
func (cmd *Command) clears(m *meta) bool {
	do, erases := cmd.Do.(EraseSession)
	_, clears := cmd.Do.(ClearLate)
	return m.forgotten && (clears || erases && !do.Forget)
}

// admit checks the session as a whole.
func admit(m *meta, cmd *Command) error {
	err := m.refusal()
	if _, opens := cmd.Do.(OpenSession); opens {
		switch {
		case err == nil:
			return ErrSessionExists
		case errors.Is(err, ErrNoSession):
			err = nil
		}
	}
	if _, is := cmd.Do.(Checkpoint); is && errors.Is(err, ErrNoSession) { // its session is never opened
		return nil
	}
	if _, erases := cmd.Do.(EraseSession); erases && errors.Is(err, ErrSessionExpired) || m != nil && cmd.clears(m) {
		err = nil
	}
	if cmd.Said != nil && cmd.Protect == nil && (err == nil || errors.Is(err, ErrSessionExpired)) {
		return nil
	}
	if err != nil {
		return err
	}
	if cmd.IfMatch != nil && !cmd.matches(m.vector) {
		return ErrVersionMoved
	}
	if state, _ := m.life.Shown(); state == Ended {
		switch cmd.Do.(type) {
		case Append, EditMessage, PatchContext, AdjustContext, EditText, ClaimTool: // what was claimed may be completed
			return ErrSessionEnded
		case OpenSession, Move, RedactMessage, CompleteTool, ExpireSession, SetExpiry, EraseSession, ClearLate, ClearSession,
			CarryLate, Import, Checkpoint, PatchLabels, EraseLabel, EraseDue:
		}
	}
	return nil
}

// matches reports whether the session has one of the versions that the command wants.
func (cmd *Command) matches(at vclock.Vector) bool {
	same := func(v vclock.Vector) bool { return v.Compare(at) == vclock.Equal }
	return same(*cmd.IfMatch) || cmd.IfMatchToo != nil && slices.ContainsFunc(*cmd.IfMatchToo, same)
}

// author makes the bodies of a command's ops.
type author struct {
	tx    Tx
	m     *meta
	cmd   *Command
	again bool // a part of the command is here already

	present clocksync.Stamp // for SetExpiry: the node's time
	parsed  *ParsedPatch    // for PatchContext: the patch

	listing listing // which dependencies the ops list

	texts   *Texts
	origin  vclock.Origin
	edited  *openedText  // with the edits, until they are emitted
	follows []vclock.Dot // what the edits must list, see [openedText.needed]
	others  []text.Edit
	found   vclock.Dot // what is there already and needs not be written
}

func (w *author) bodies() ([]Body, error) {
	switch do := w.cmd.Do.(type) {
	case OpenSession:
		return w.open(&do)
	case Move:
		return w.move(do.To)
	case Append:
		return w.appendMessages(do.Messages)
	case EditMessage:
		return one(Edit{Message: do.ID, Content: do.Content, Metadata: do.Metadata}), w.editable(do.ID)
	case RedactMessage:
		return one(Redact{Message: do.ID}), w.editable(do.ID)
	case PatchContext:
		return w.patch()
	case AdjustContext:
		return w.adjust(do.Changes)
	case EditText:
		return w.editText(&do)
	case ClaimTool:
		return w.claimTool(&do)
	case CompleteTool:
		return w.completeTool(&do)
	case ExpireSession:
		return one(Expire{}), nil
	case SetExpiry:
		return one(do.body(w.present)), nil
	case EraseSession:
		return one(Erase{Forget: do.Forget, Cleared: do.Cleared}), nil
	case ClearLate:
		if !w.m.forgotten {
			return nil, nil
		}
		return one(Erase{Forget: true}), nil
	case Checkpoint:
		return w.takeCheckpoint(do)
	case PatchLabels:
		return w.patchLabels(do)
	case Import, ClearSession, CarryLate, EraseLabel, EraseDue: // see Author
	}
	panic("session: action of no known type")
}

func one(body Body) []Body { return []Body{body} }

func (w *author) open(do *OpenSession) ([]Body, error) {
	ttl, err := wholeMillis(do.TTL)
	if err != nil {
		return nil, err
	}
	x := Open{Order: do.Order, TTL: ttl, Labels: do.Labels}
	if x.Knew, err = knownErasures(w.tx, w.cmd.Space, x.Labels); err != nil {
		return nil, err
	}
	if len(do.Context) > 0 {
		object, err := parseObject(do.Context)
		if err != nil {
			return nil, fmt.Errorf("context: %w", err)
		}
		if x.Context, err = objectLeaves(object); err != nil {
			return nil, err
		}
	}
	return one(x), nil
}

func (w *author) move(to string) ([]Body, error) {
	state, epoch := w.m.life.Shown()
	next, epoch, ok := conflict.Next(state, epoch, to)
	if !ok {
		return nil, &MoveError{From: state.String(), To: to, Legal: conflict.Legal(state)}
	}
	return one(Transition{To: next, Epoch: epoch}), nil
}

func (w *author) editable(id string) error {
	if !ValidName(id) {
		return ErrNoMessage
	}
	_, ok, err := locate(w.tx, w.cmd.Space, w.cmd.Session, w.m, id)
	switch {
	case err != nil:
		return err
	case !ok:
		return ErrNoMessage
	}
	e, err := editsAt(w.tx, w.cmd.Space, w.cmd.Session, id)
	switch {
	case err != nil:
		return fmt.Errorf("read edits of message %s: %w", id, err)
	case e.redacted:
		return ErrMessageRedacted
	}
	return nil
}

func (w *author) patch() ([]Body, error) {
	l, err := touched(w.tx, w.cmd.Space, w.cmd.Session, w.m, w.parsed.object)
	if err != nil {
		return nil, err
	}
	list, err := l.patch(w.parsed)
	if err != nil || len(list) == 0 && w.cmd.Key == "" {
		return nil, err
	}
	return one(Set{Leaves: list}), nil
}

// ops puts the bodies into ops and checks that each can be encoded.
func (w *author) ops(env Env, bodies []Body) ([]Op, error) {
	if len(bodies) == 0 {
		return nil, nil
	}
	if err := w.m.findTop(w.tx, w.cmd.Space, w.cmd.Session); err != nil {
		return nil, err
	}
	if err := w.planListing(env, bodies[0]); err != nil {
		return nil, err
	}
	dot, deps, last, top := w.listing.next, w.listing.seen, w.listing.last, w.listing.top
	who := w.m.owner
	ops := make([]Op, len(bodies))
	for i, body := range bodies {
		stamp, err := stampAfter(env, last)
		if err != nil {
			return nil, err
		}
		if put, ok := body.(Put); ok {
			put.Parent, put.CallOf = named(put.Parent, ops), named(put.CallOf, ops)
			put.Epoch = who.next(put.Role, dot.Origin)
			body = put
		}
		op := Op{
			Dot: vclock.Dot{Origin: dot.Origin, Seq: dot.Seq + vclock.Seq(i)}, Space: w.cmd.Space, Session: w.cmd.Session,
			Deps: deps, Stamp: stamp, Actor: w.cmd.Actor, Subject: w.cmd.subjectBeside(w.cmd.Actor),
			Key: w.cmd.Key, Body: body,
		}
		if op.Key != "" {
			op.KeyIndex, op.Request = uint32(i), w.cmd.Request
		} else if put, ok := body.(Put); ok && put.ID == "" {
			put.ID = OwnID(&op)
			op.Body = put
		}
		if err := op.rank(top); err != nil {
			return nil, err
		}
		if w.cmd.Said != nil {
			op.asSaid(w.cmd.Said, w.cmd)
		}
		if err := w.narrow(&op); err != nil {
			return nil, err
		}
		if err := op.fits(); err != nil {
			return nil, err
		}
		who.take(&op)
		ops[i], last, top, deps = op, stamp, higher(top, op.Stamp), deps.With(op.Dot)
	}
	return ops, nil
}

// stampAfter takes a stamp from env and insists on what env promises.
func stampAfter(env Env, after clocksync.Stamp) (clocksync.Stamp, error) {
	stamp, err := env.Stamp(after)
	if err != nil {
		return stamp, fmt.Errorf("take a stamp: %w", err)
	}
	if stamp.Compare(after) <= 0 {
		panic(fmt.Sprintf("session: want a stamp after %v, have %v", after, stamp))
	}
	return stamp, nil
}

// fits refuses an op that could not be encoded. Small ones are only looked at.
func (op *Op) fits() error {
	if op.Deps.Len() <= 16 && isSmall(op.Body) {
		if err := op.validate(); err != nil {
			return fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		return nil
	}
	_, err := op.Append(nil)
	return err
}

// isSmall reports whether a body is a message or a single value that takes less than half of an op.
func isSmall(body Body) bool {
	if set, ok := body.(Set); ok && len(set.Leaves) == 1 {
		return len(set.Leaves[0].Path)+len(set.Leaves[0].Value) < MaxOpBytes/2
	}
	put, ok := body.(Put)
	return ok && put.bytes() < MaxOpBytes/2
}

// emit hands the ops of the command to env, behind those that only list dependencies.
func (w *author) emit(env Env, ops []Op) (Written, error) {
	version := w.m.vector
	for i := 0; i < len(w.listing.ahead) && len(ops) > 0; i++ {
		op := w.listing.ahead[i]
		if err := env.Emit(op); err != nil {
			return Written{}, fmt.Errorf("write op %v: %w", op.Dot, err)
		}
	}
	for i := range ops {
		op, err := shortened(w.tx, ops[i])
		if err == nil {
			err = env.Emit(op)
		}
		if err == nil && op.Checkpoint != (CheckpointID{}) { // the answer has the version that later reads show
			ops[i] = op
			err = Widen(w.tx, &ops[i])
		}
		if err != nil {
			return Written{}, fmt.Errorf("write op %v: %w", ops[i].Dot, err)
		}
		version = version.With(ops[i].Dot)
	}
	return Written{Ops: ops, Version: version}, nil
}
