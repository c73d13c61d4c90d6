package texts

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// openedText is a text put together from its ops.
//
// The document names its events by the origin of their op and a count. Neither
// that count nor the parents are in the op: both follow from its Deps and from
// what the ops before it did.
//
// Invariant: Doc is a function of the set of the ops taken in, whatever their
// order was.
type openedText struct {
	key    textKey
	Doc    *text.Doc
	ops    uint64 // how many ops of the list are merged
	chain  textChain
	drops  uint64                          // of the head
	counts map[vclock.Origin][]textCount   // ascending
	last   vclock.Vector                   // the last op of each origin in counts
	whole  tally                           // of the document
	seen   map[vclock.Origin]vclock.Vector // some events that each origin's last event had seen; only an optimisation
	groups []repeatGroup
	gone   map[vclock.Dot]vclock.Dot // by repeated op: the last event that withdraws it
	limit  int                       // of steps that one call may take
	used   uint64                    // when the cache had it last

	conflicts []vclock.Dot // the ops that were made on another text, in the order of the list
}

// textCount has the tally of the ops of an origin up to a number.
type textCount struct {
	seq vclock.Seq
	tally
}

func newOpenedText(k textKey) *openedText {
	return &openedText{
		key: k, Doc: text.New(), limit: math.MaxInt, counts: map[vclock.Origin][]textCount{},
		seen: map[vclock.Origin]vclock.Vector{}, gone: map[vclock.Dot]vclock.Dot{},
	}
}

// openText returns a text with all ops of its list: from the cache, which may be
// nil, or else from the saved document, and the ops that came since. With a cache
// it returns ErrTextBehind instead of taking long.
func openText(r session.Reader, texts *Cache, k textKey) (*openedText, error) {
	h, err := textHeadAt(r, k)
	if err != nil {
		return nil, err
	}
	o, err := cachedText(r, texts, k, h)
	if err == nil && o == nil {
		o, err = loadText(r, k, h)
	}
	if err != nil {
		return nil, err
	}
	if texts != nil {
		o.limit = cmp.Or(texts.steps, textCallSteps)
	}
	err = o.catchUp(r, h)
	if errors.Is(err, ErrTextBehind) {
		texts.put(o)
	}
	return o, err
}

// cachedText returns the text as the cache has it, if the list still begins with
// what that holds; else nil.
func cachedText(r session.Reader, texts *Cache, k textKey, h textHead) (*openedText, error) {
	o := texts.take(k)
	if o == nil || o.ops > h.Ops || o.ops == 0 || o.drops != h.drops {
		return nil, nil
	}
	if o.ops == h.Ops && o.chain == h.chain {
		return o, nil
	}
	e, err := textEntryAt(r, k, o.ops)
	if err != nil || e.chain != o.chain {
		return nil, err
	}
	return o, nil
}

// catchUp merges the ops of the list that the document lacks.
func (o *openedText) catchUp(r session.Reader, h textHead) error {
	if err := o.learnRepeats(r, h); err != nil {
		return err
	}
	list, err := listed(r, o.key, o.ops, h)
	if err != nil {
		return err
	}
	return o.takeAll(r, list)
}

func (o *openedText) learnRepeats(r session.Reader, h textHead) error {
	if !h.repeated {
		return nil
	}
	groups, err := repeatsAt(r, o.key)
	if err != nil {
		return err
	}
	repeats := 0
	for _, g := range groups {
		repeats += len(g) - 1
	}
	if repeats > maxTextRepeats {
		return &session.LimitError{Err: session.ErrTextFull, What: "repeated edits of text " + o.key.Name, Got: repeats, Max: maxTextRepeats}
	}
	o.groups = groups
	return nil
}

// takeAll merges ops until the list ends or the limit is reached. The next call continues from there.
func (o *openedText) takeAll(r session.Reader, list []textEntry) error {
	left := o.limit
	for i, e := range list {
		if left <= 0 {
			return fmt.Errorf("text %s: %d ops to go: %w", o.key.Name, len(list)-i, ErrTextBehind)
		}
		op, _, err := session.OpAt(r, o.key.Space, e.dot)
		if err != nil {
			return err
		}
		o.Doc.ReplayLimit = left
		before := o.Doc.Replayed()
		err = o.Take(r, &op)
		if errors.Is(err, text.ErrReplay) {
			err = fmt.Errorf("%w: %w", ErrTextBehind, err)
		}
		if err != nil {
			return fmt.Errorf("text %s: op %v: %w", o.key.Name, op.Dot, err)
		}
		left -= textOpSteps + o.Doc.Replayed() - before
		o.ops, o.chain = o.ops+1, e.chain
	}
	return nil
}

// Take merges one op. It skips an op that has lost its body or whose edits do not fit, and notes an op that was made on
// another text as a conflict. At the document's limit it returns text.ErrReplay, and another call with the same op continues.
func (o *openedText) Take(r session.Reader, op *session.Op) error {
	x, ok := op.Body.(session.TextEdit)
	if !ok || x.Name != o.key.Name {
		return nil
	}
	if _, taken := o.count(op.Dot); taken {
		return o.withdrawRepeats(r, op.Dot)
	}
	seen := o.at(op.Deps)
	parents, err := o.parents(op.Dot.Origin, seen)
	if err != nil {
		return err
	}
	same, err := o.hasBasis(&x, seen, parents)
	switch {
	case err != nil:
		return err
	case same:
	case x.Clears:
		if x.Edits, err = o.editsToEmpty(parents); err != nil {
			return err
		}
	case len(x.Edits) > 0:
		o.conflicts = append(o.conflicts, op.Dot)
		return nil
	}
	runs := o.runs(op, &x, parents)
	if _, err = o.Doc.Apply(runs); err != nil {
		switch {
		case refusedRun(err):
			return nil
		case errors.Is(err, text.ErrTooLarge):
			return fmt.Errorf("%w: %w", session.ErrTextFull, err)
		}
		return err
	}
	o.note(op, seen)
	return o.withdrawRepeats(r, op.Dot)
}

// refusedRun reports whether err is a rejection on which all replicas agree.
func refusedRun(err error) bool {
	for _, verdict := range []error{text.ErrPosition, text.ErrRun, text.ErrParents, text.ErrUTF8, text.ErrForked} {
		if errors.Is(err, verdict) {
			return true
		}
	}
	return false
}

// note counts the events of an op that the document has just taken in.
func (o *openedText) note(op *session.Op, seen vclock.Vector) {
	dot := op.Dot
	before := o.tallyThrough(dot.Origin, o.total(dot.Origin))
	made := tallyOfOp(op, o.Doc.Count(dot.Origin)-before.events)
	o.counts[dot.Origin] = append(o.counts[dot.Origin], textCount{dot.Seq, before.plus(made)})
	o.last, o.whole = o.last.With(dot), o.whole.plus(made)
	if made.events > 0 {
		if _, known := o.seen[dot.Origin]; !known && len(o.seen) >= maxSeenOrigins {
			clear(o.seen)
		}
		o.seen[dot.Origin] = seen
	}
}

// maxSeenOrigins bounds [openedText.seen], which would otherwise keep a vector for each ended origin.
const maxSeenOrigins = 1024

// total is the number of events of an origin so far.
func (o *openedText) total(origin vclock.Origin) vclock.Seq {
	list := o.counts[origin]
	if len(list) == 0 {
		return 0
	}
	return list[len(list)-1].events
}

// count returns the events of an origin's ops up to a number, and whether the op
// of that number was taken in.
func (o *openedText) count(dot vclock.Dot) (events vclock.Seq, taken bool) {
	list := o.counts[dot.Origin]
	i, taken := slices.BinarySearchFunc(list, dot.Seq, func(c textCount, seq vclock.Seq) int { return cmp.Compare(c.seq, seq) })
	if !taken {
		i--
	}
	if i < 0 {
		return 0, false
	}
	return list[i].events, taken
}

// at returns the events of the ops that a version of the session covers.
func (o *openedText) at(version vclock.Vector) vclock.Vector {
	dots := make([]vclock.Dot, 0, min(len(o.counts), version.Len()))
	for origin, seq := range version.All() {
		if n, _ := o.count(vclock.Dot{Origin: origin, Seq: seq}); n > 0 {
			dots = append(dots, vclock.Dot{Origin: origin, Seq: n})
		}
	}
	return vclock.Of(append(dots, o.withdrawals(version)...)...)
}

// withdrawals returns the last event of each withdrawal that a version of the session has.
func (o *openedText) withdrawals(version vclock.Vector) (events []vclock.Dot) {
	for _, g := range o.groups {
		for _, dot := range o.lost(g, version.Covers) {
			if last, ok := o.gone[dot]; ok {
				events = append(events, last)
			}
		}
	}
	return events
}

// lost returns the ops of a group that do not count: all but the first of the merged ops that sees accepts.
func (o *openedText) lost(g repeatGroup, sees func(vclock.Dot) bool) []vclock.Dot {
	var present []vclock.Dot
	for _, dot := range g {
		if _, taken := o.count(dot); taken && sees(dot) {
			present = append(present, dot)
		}
	}
	if len(present) < 2 {
		return nil
	}
	return present[1:]
}

// runs returns the events of an op.
func (o *openedText) runs(op *session.Op, x *session.TextEdit, parents text.Version) []text.Run {
	runs := make([]text.Run, 0, len(x.Edits))
	next := vclock.Dot{Origin: op.Dot.Origin, Seq: o.total(op.Dot.Origin) + 1}
	add := func(run text.Run) {
		run.ID, run.Parents = next, parents
		runs = append(runs, run)
		next.Seq += vclock.Seq(run.Len())
		parents = text.Version{{Origin: next.Origin, Seq: next.Seq - 1}}
	}
	for _, e := range x.Edits {
		if e.Del > 0 {
			add(text.Run{Pos: e.Pos, Del: e.Del})
		}
		if e.Ins != "" {
			add(text.Run{Pos: e.Pos, Ins: e.Ins})
		}
	}
	return runs
}

// parents returns the version of the text that an op had seen. Events that its origin's last event had seen cannot be heads, so they are skipped.
func (o *openedText) parents(origin vclock.Origin, seen vclock.Vector) (text.Version, error) {
	var before vclock.Vector
	if last := o.total(origin); last > 0 && seen.At(origin) == last {
		before = o.seen[origin]
	}
	var near []vclock.Dot
	for a, n := range seen.All() {
		if a == origin || n > before.At(a) {
			near = append(near, vclock.Dot{Origin: a, Seq: n})
		}
	}
	return o.Doc.Frontier(vclock.Of(near...))
}

// withdrawRepeats deletes what repeated ops inserted. The deleting events depend only on the op, so they are the same at all nodes.
func (o *openedText) withdrawRepeats(r session.Reader, dot vclock.Dot) error {
	i := slices.IndexFunc(o.groups, func(g repeatGroup) bool { return slices.Contains(g, dot) })
	if i < 0 {
		return nil
	}
	for _, lost := range o.lost(o.groups[i], func(vclock.Dot) bool { return true }) {
		if _, done := o.gone[lost]; done {
			continue
		}
		op, _, err := session.OpAt(r, o.key.Space, lost)
		if err != nil {
			return err
		}
		x, _ := op.Body.(session.TextEdit) // it was taken in
		if err := o.withdraw(lost, x.Edits); err != nil {
			return err
		}
	}
	return nil
}

func (o *openedText) withdraw(dot vclock.Dot, edits []text.Edit) error {
	last, _ := o.count(dot)
	parents := text.Version{{Origin: dot.Origin, Seq: last}}
	next := vclock.Dot{Origin: withdrawer(dot), Seq: 1}
	var runs []text.Run
	for _, e := range slices.Backward(text.Compose(edits...)) {
		if e.Ins == "" {
			continue
		}
		run := text.Run{ID: next, Parents: parents, Pos: e.Pos, Del: utf8.RuneCountInString(e.Ins)}
		runs = append(runs, run)
		next.Seq += vclock.Seq(run.Del)
		parents = text.Version{{Origin: next.Origin, Seq: next.Seq - 1}}
	}
	if len(runs) == 0 {
		return nil
	}
	if _, err := o.Doc.Apply(runs); err != nil {
		return fmt.Errorf("withdraw op %v: %w", dot, err)
	}
	next.Seq--
	o.gone[dot], o.whole = next, o.whole.plus(tally{events: next.Seq})
	return nil
}

// withdrawer is the agent that takes away what an op inserted. No origin has
// such a name.
func withdrawer(dot vclock.Dot) vclock.Origin {
	sum := sha256.Sum256([]byte(dot.String()))
	return vclock.Origin(withdrawerPrefix + hex.EncodeToString(sum[:12]))
}

const withdrawerPrefix = "!"

// editAt applies, as origin, edits that were made on the text at base.
func (o *openedText) editAt(origin vclock.Origin, base vclock.Vector, edits []text.Edit) (text.Merged, error) {
	version, err := o.version(base)
	if err != nil {
		return text.Merged{}, err
	}
	unseen, err := o.hiddenAt(version, base.Covers) // the client's text lacks these characters
	if err != nil {
		return text.Merged{}, err
	}
	o.Doc.ReplayLimit = textRebaseSteps
	merged, err := o.Doc.EditAtCopies(origin, version, o.copies(anyOp), withdraws, append(unseen, edits...)...)
	return merged, refusedEdit(err)
}

// refusedEdit turns an error of the document into what the author of an edit is told.
func refusedEdit(err error) error {
	switch {
	case errors.Is(err, text.ErrPosition):
		err = fmt.Errorf("%w: %w", session.ErrTextOutside, err)
	case errors.Is(err, text.ErrReplay):
		err = fmt.Errorf("%w: %w", session.ErrBaseTooOld, err)
	case errors.Is(err, text.ErrTooLarge):
		err = fmt.Errorf("%w: %w", session.ErrTextFull, err)
	}
	return err
}

// version names the state of the text at a version of the session.
func (o *openedText) version(base vclock.Vector) (text.Version, error) {
	var lacking []vclock.Dot // of each agent, the first event that base lacks
	behind := vclock.Seq(0)
	o.last = o.last.Against(base)
	for origin := range o.last.Beyond(base).All() {
		if n, _ := o.count(vclock.Dot{Origin: origin, Seq: base.At(origin)}); n < o.total(origin) {
			lacking, behind = append(lacking, vclock.Dot{Origin: origin, Seq: n + 1}), behind+o.total(origin)-n
		}
	}
	withdrawn := vclock.Of(o.withdrawals(base)...)
	for _, last := range o.gone { // in any order
		if !withdrawn.Covers(last) {
			lacking, behind = append(lacking, vclock.Dot{Origin: last.Origin, Seq: 1}), behind+last.Seq
		}
	}
	if behind > session.MaxTextBehind {
		return nil, &session.LimitError{Err: session.ErrBaseTooOld, What: "changes since base", Got: int(behind), Max: session.MaxTextBehind}
	}
	v, err := o.Doc.Without(lacking)
	if errors.Is(err, text.ErrUnknownVersion) {
		err = fmt.Errorf("base is no version of the text: %w", session.ErrBaseUnknown)
	}
	return v, err
}

// written records the op that was emitted for the edits.
func (o *openedText) written(r session.Reader, op *session.Op) error {
	h, err := textHeadAt(r, o.key)
	if err != nil || h.Ops == o.ops {
		return err
	}
	if h.Ops != o.ops+1 {
		panic(fmt.Sprintf("session: want one op of text %s, have %d", o.key.Name, h.Ops-o.ops))
	}
	o.ops, o.chain = h.Ops, h.chain
	o.note(op, vclock.Vector{})
	return nil
}
