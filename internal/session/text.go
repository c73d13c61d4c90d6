package session

import (
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// Limits of texts. The first three bound what one op says; its author and the
// decoder of every other node check them alike. The others are checked by the
// author alone: what comes from elsewhere may pass them, because several sites
// wrote at once, and is taken.
const (
	MaxTextEdits  = 4096      // edits in one op, after they were transformed
	MaxTextInsert = 128 << 10 // bytes inserted by one op
	MaxTextDelete = 1 << 20   // code points deleted by one edit of an op

	MaxTexts         = 64      // texts of one session
	MaxTextCallEdits = 1024    // edits in one call
	MaxTextEvents    = 1 << 20 // code points ever inserted and deleted in one text
	MaxTextBehind    = 1 << 16 // code points inserted and deleted since the base of a call
)

// maxTextRepeats bounds the ops of one text that repeat another one, under the
// same key, and therefore do not count. A text with more of them is not shown:
// each takes an agent of the document.
const maxTextRepeats = 2048

// Bounds of the work of one call, see [text.Doc.ReplayLimit]. A step is some 50 ns.
const (
	textCallSteps   = 1 << 21 // merging what came; the rest is left to the next call
	textOpSteps     = 64      // what reading an op counts for
	textRebaseSteps = 1 << 23 // carrying an edit from its base to the present text
)

// TextEdit edits a named text. The edits were made one after the other on the
// text as it is when the ops that Deps covers and those before them, and no others,
// are applied; so they need no position in the text's history beside Deps.
//
// An op whose edits do not fit that text is kept and has no effect. That is the
// same at every replica, because nothing but the op's past decides it.
type TextEdit struct {
	Name   string
	Edits  []text.Edit
	Undone vclock.Dot // op of the same text that this one takes back, if it does
}

// EditText edits a named text, which begins to exist with the first edit.
type EditText struct {
	Name  string
	Base  *vclock.Vector // version of the session that the client saw; nil: the present one
	Seal  Seal           // of Base, if the client has it
	Edits []text.Edit    // each made on the text that the one before it left
	Undo  bool           // no edits: take back the last that the author made and has not taken back
}

func (EditText) isAction() {}

// Refusals of edits.
var (
	ErrNoText      = errors.New("session: no such text")
	ErrTextOutside = errors.New("session: edit lies outside the text")
	ErrTextFull    = errors.New("session: text is full")
	ErrBaseUnknown = errors.New("session: base is no version that this node knows")
	ErrBaseTooOld  = errors.New("session: too much came since the base")
	ErrNoUndo      = errors.New("session: no edit of this author to take back")
)

// ErrTextBehind says that a text is not merged yet, because that takes longer
// than one call may. What was merged is kept in [Texts]: ask again at once.
var ErrTextBehind = errors.New("session: text is not merged yet")

// validate checks what decoder and encoder both insist on.
func (x *TextEdit) validate() error {
	if !ValidName(x.Name) {
		return fmt.Errorf("text %.40q", x.Name)
	}
	if len(x.Edits) > MaxTextEdits {
		return fmt.Errorf("%d edits of a text", len(x.Edits))
	}
	if err := validDot(x.Undone, true); err != nil {
		return err
	}
	bytes := 0
	for i := range x.Edits {
		e := &x.Edits[i]
		if e.Pos < 0 || e.Pos > text.MaxPos || e.Del < 0 || e.Del > MaxTextDelete {
			return fmt.Errorf("edit deletes %d at %d", e.Del, e.Pos)
		}
		if e.Del == 0 && e.Ins == "" {
			return errors.New("edit without effect")
		}
		if bytes += len(e.Ins); bytes > MaxTextInsert {
			return errors.New("edits insert too much")
		}
		if !utf8.ValidString(e.Ins) {
			return errors.New("inserted text is not UTF-8")
		}
	}
	return nil
}

func (do *EditText) check() error {
	switch n := len(do.Edits); {
	case !ValidName(do.Name):
		return fmt.Errorf("text %.140q: %w", do.Name, ErrInvalid)
	case (n == 0) != do.Undo:
		return fmt.Errorf("%d edits, undo %v: %w", n, do.Undo, ErrInvalid)
	case n > MaxTextCallEdits:
		return &LimitError{Err: ErrTooBig, What: "edits", Got: n, Max: MaxTextCallEdits}
	}
	bytes := 0
	for i := range do.Edits {
		e := &do.Edits[i]
		if e.Pos < 0 || e.Del < 0 || e.Pos > text.MaxPos {
			return fmt.Errorf("edits[%d] deletes %d at %d: %w", i, e.Del, e.Pos, ErrTextOutside)
		}
		if e.Del > MaxTextDelete {
			return &LimitError{Err: ErrTooBig, What: fmt.Sprintf("edits[%d].del", i), Got: e.Del, Max: MaxTextDelete}
		}
		if bytes += len(e.Ins); bytes > MaxTextInsert {
			return &LimitError{Err: ErrTooBig, What: "inserted text", Got: bytes, Max: MaxTextInsert}
		}
		if !utf8.ValidString(e.Ins) {
			return fmt.Errorf("edits[%d].ins is not UTF-8: %w", i, ErrInvalid)
		}
	}
	return nil
}

// editText transforms the client's edits to follow what came since its base.
// The document is taken out of the cache until it is known that the op stands.
func (w *author) editText(do *EditText) ([]Body, error) {
	if err := w.mayBegin(do.Name); err != nil {
		return nil, err
	}
	key := textKey{w.cmd.Space, w.cmd.Session, do.Name}
	o, err := openText(w.tx, w.texts, key)
	if err != nil {
		return nil, err
	}
	events, err := o.doc.Events()
	if err != nil {
		return nil, fmt.Errorf("text %s: %w", do.Name, err)
	}
	if events >= MaxTextEvents {
		return nil, &LimitError{Err: ErrTextFull, What: "text " + do.Name, Got: events, Max: MaxTextEvents}
	}
	base := w.m.vector
	if do.Base != nil {
		base = *do.Base
	}
	if !w.m.vector.Includes(base) {
		return nil, fmt.Errorf("version %v: %w", base, ErrBaseUnknown)
	}
	if err := do.unsealed(w.tx, w.cmd.Space, w.m); err != nil {
		return nil, err
	}
	if w.follows, err = o.needed(); err != nil {
		return nil, err
	}
	x := TextEdit{Name: do.Name}
	var merged text.Merged
	if do.Undo {
		merged, x.Undone, err = w.undo(o, base)
	} else {
		merged, err = o.editAt(w.origin, base, do.Edits)
	}
	if err != nil {
		return nil, fmt.Errorf("text %s: %w", do.Name, err)
	}
	w.edited, w.others = o, merged.Others
	x.Edits = effective(merged.Edits)
	if len(x.Edits) > MaxTextEdits {
		return nil, fmt.Errorf("%d edits after others came in between: %w", len(x.Edits), ErrBaseTooOld)
	}
	if len(x.Edits) == 0 && w.cmd.Key == "" && !do.Undo {
		return nil, nil
	}
	return one(x), nil
}

// mayBegin checks that there is room for one more text.
func (w *author) mayBegin(name string) error {
	if !w.m.texts {
		return nil
	}
	h, err := textHeadAt(w.tx, textKey{w.cmd.Space, w.cmd.Session, name})
	if err != nil || h.ops > 0 {
		return err
	}
	names, err := textNames(w.tx, w.cmd.Space, w.cmd.Session)
	if err == nil && len(names) >= MaxTexts {
		err = &LimitError{Err: ErrTooBig, What: "texts", Got: len(names) + 1, Max: MaxTexts}
	}
	return err
}

// effective leaves out edits that do nothing, and cuts up what one edit of an op
// cannot delete.
func effective(edits []text.Edit) []text.Edit {
	kept := make([]text.Edit, 0, len(edits))
	for _, e := range edits {
		for ; e.Del > MaxTextDelete; e.Del -= MaxTextDelete {
			kept = append(kept, text.Edit{Pos: e.Pos, Del: MaxTextDelete})
		}
		if e.Del > 0 || e.Ins != "" {
			kept = append(kept, e)
		}
	}
	return kept
}

// settle gives the document back to the cache with the op that was emitted.
func (w *author) settle() error {
	o := w.edited
	if o == nil {
		return nil
	}
	if err := o.written(w.tx); err != nil {
		return err
	}
	return o.keep(w.tx, w.texts)
}

// replayText finds again what a command under a known key was answered: the
// others' edits that its author had besides the command's base.
func replayText(r Reader, cmd *Command, m *meta, done *Written) error {
	do, ok := cmd.Do.(EditText)
	if !ok || do.Base == nil && !do.Undo || len(done.Ops) == 0 {
		return nil
	}
	if err := do.unsealed(r, cmd.Space, m); err != nil {
		return err
	}
	op := &done.Ops[0]
	x, ok := op.Body.(TextEdit)
	if do.Undo && do.Base == nil {
		done.Others = x.Edits
		return nil
	}
	key := textKey{cmd.Space, cmd.Session, do.Name}
	o, err := openTextAt(r, key, op.Deps)
	if err != nil {
		return err
	}
	if do.Undo {
		since, err := o.since(*do.Base)
		done.Others = slices.Concat(since, x.Edits)
		return err
	}
	before := o.doc.String()
	merged, err := o.editAt(op.Dot.Origin, *do.Base, do.Edits)
	if err != nil {
		return fmt.Errorf("text %s: %w", do.Name, err)
	}
	done.Others = merged.Others
	if !ok || slices.Equal(x.Edits, effective(merged.Edits)) {
		return nil
	}
	// The op was made again under another origin, by which the tie rule decides
	// otherwise now: back to the text before it, and on as the op says.
	back, err := text.Invert(before, merged.Edits...)
	if err != nil {
		return fmt.Errorf("text %s: %w", do.Name, err)
	}
	done.Others = slices.Concat(done.Others, back, x.Edits)
	return nil
}
