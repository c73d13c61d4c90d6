package texts

import (
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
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

// ErrTextBehind says that a text is not merged yet, because that takes longer
// than one call may. What was merged is kept in [Cache]: ask again at once.
var ErrTextBehind = errors.New("session: text is not merged yet")

// Editor carries out one [session.EditText]. It transforms the client's edits against those since their base. The document stays out
// of the cache until the op is emitted.
type Editor struct {
	tx     session.Tx
	m      *session.Head
	cmd    *session.Command
	texts  *Cache
	origin vclock.Origin
	edited *openedText // has the edits, until their op is emitted

	Follows []vclock.Dot // the ops that the new op must list as dependencies
	Others  []text.Edit  // what others have edited since the command's base
}

// NewEditor returns an editor for a command that this node writes as origin. cache may be nil.
func NewEditor(tx session.Tx, m *session.Head, cmd *session.Command, cache *Cache, origin vclock.Origin) Editor {
	return Editor{tx: tx, m: m, cmd: cmd, texts: cache, origin: origin}
}

// Edit returns the body of the op for the edits, or none if they change nothing.
func (w *Editor) Edit(do *session.EditText) ([]session.Body, error) {
	if err := w.mayBegin(do.Name); err != nil {
		return nil, err
	}
	key := textKey{w.cmd.Space, w.cmd.Session, do.Name}
	o, err := openText(w.tx, w.texts, key)
	if err != nil {
		return nil, err
	}
	if err := w.checkRoom(o); err != nil {
		return nil, err
	}
	base := w.m.Vector
	if do.Base != nil {
		base = *do.Base
	}
	if !w.m.Vector.Includes(base) {
		return nil, fmt.Errorf("version %v: %w", base, session.ErrBaseUnknown)
	}
	if !followsClearing(w.m, base) { // the edits since then have cleared text
		return nil, fmt.Errorf("the session was cleared since version %v: %w", base, session.ErrBaseTooOld)
	}
	if err := checkSeal(do, w.tx, w.cmd.Space, w.m); err != nil {
		return nil, err
	}
	if w.Follows, err = o.needed(); err != nil {
		return nil, err
	}
	x := session.TextEdit{Name: do.Name, Basis: o.whole.basis()}
	var merged text.Merged
	if do.Undo {
		merged, x.Undone, err = w.undo(o, base)
	} else {
		merged, err = o.editAt(w.origin, base, do.Edits)
	}
	if err != nil {
		return nil, fmt.Errorf("text %s: %w", do.Name, err)
	}
	w.edited, w.Others = o, merged.Others
	x.Edits = effective(merged.Edits)
	if len(x.Edits) > session.MaxTextEdits {
		return nil, fmt.Errorf("%d edits after others came in between: %w", len(x.Edits), session.ErrBaseTooOld)
	}
	if len(x.Edits) == 0 && w.cmd.Key == "" && !do.Undo {
		return nil, nil
	}
	return []session.Body{x}, nil
}

// mayBegin checks that there is room for one more text.
func (w *Editor) mayBegin(name string) error {
	if !w.m.HasTexts {
		return nil
	}
	h, err := textHeadAt(w.tx, textKey{w.cmd.Space, w.cmd.Session, name})
	if err != nil || h.shown() {
		return err
	}
	names, err := Names(w.tx, w.cmd.Space, w.cmd.Session)
	if err == nil && len(names) >= session.MaxTexts {
		err = &session.LimitError{Err: session.ErrTooBig, What: "texts", Got: len(names) + 1, Max: session.MaxTexts}
	}
	return err
}

// effective drops edits without effect, and splits deletions that exceed the limit of one edit.
func effective(edits []text.Edit) []text.Edit {
	kept := make([]text.Edit, 0, len(edits))
	for _, e := range edits {
		for ; e.Del > session.MaxTextDelete; e.Del -= session.MaxTextDelete {
			kept = append(kept, text.Edit{Pos: e.Pos, Del: session.MaxTextDelete})
		}
		if e.Del > 0 || e.Ins != "" {
			kept = append(kept, e)
		}
	}
	return kept
}

// checkRoom refuses the edit of a text that is full.
func (w *Editor) checkRoom(o *openedText) error {
	events, err := o.Doc.Events()
	if err != nil {
		return fmt.Errorf("text %s: %w", o.key.Name, err)
	}
	if events < session.MaxTextEvents {
		return nil
	}
	if events >= session.MaxTextHistory {
		return &session.LimitError{Err: session.ErrTextFull, What: "text " + o.key.Name + " with its cleared edits", Got: events, Max: session.MaxTextHistory}
	}
	cleared, err := (&session.Source{Reader: w.tx, Space: o.key.Space, Session: o.key.Session, Head: w.m}).Cleared()
	if err != nil {
		return err
	}
	for _, count := range o.at(cleared.Seen).All() {
		events -= int(count)
	}
	if events >= session.MaxTextEvents {
		return &session.LimitError{Err: session.ErrTextFull, What: "text " + o.key.Name, Got: events, Max: session.MaxTextEvents}
	}
	return nil
}

// Finish gives the document back to the cache with the op that was emitted, if any.
func (w *Editor) Finish(emitted []session.Op) error {
	o := w.edited
	if o == nil {
		return nil
	}
	if len(emitted) > 0 {
		if err := o.written(w.tx, &emitted[len(emitted)-1]); err != nil {
			return err
		}
	}
	return o.keep(w.tx, w.texts)
}

// Replay computes done.Others for a retried command: the edits beyond the command's base that its author had.
func Replay(r session.Reader, cmd *session.Command, m *session.Head, done *session.Written) error {
	do, ok := cmd.Do.(session.EditText)
	if !ok || do.Base == nil && !do.Undo || len(done.Ops) == 0 || session.IsHollow(&done.Ops[0]) {
		return nil
	}
	if m.HasHoles && do.Base != nil {
		// The base of the first try can name an op that this node has never had. The edit is stored all the same.
		_, lacks, err := m.SealAt(r, cmd.Space, *do.Base)
		if err != nil {
			return err
		}
		if !lacks.IsZero() {
			do.Seal = ""
		}
	}
	if err := checkSeal(&do, r, cmd.Space, m); err != nil {
		return err
	}
	op := &done.Ops[0]
	x, ok := op.Body.(session.TextEdit)
	if do.Undo && do.Base == nil {
		done.Others = x.Edits
		return nil
	}
	key := textKey{cmd.Space, cmd.Session, do.Name}
	o, err := openTextAt(r, key, op.Deps)
	if err != nil {
		return err
	}
	if x.Basis != 0 && x.Basis != o.whole.basis() {
		return fmt.Errorf("text %s: the edit is listed as a conflict: %w", do.Name, session.ErrBaseUnknown)
	}
	if do.Undo {
		since, err := o.since(*do.Base)
		done.Others = slices.Concat(since, x.Edits)
		return err
	}
	before := o.Doc.String()
	merged, err := o.editAt(op.Dot.Origin, *do.Base, do.Edits)
	if err != nil {
		return fmt.Errorf("text %s: %w", do.Name, err)
	}
	done.Others = merged.Others
	if !ok || slices.Equal(x.Edits, effective(merged.Edits)) {
		return nil
	}
	// The op was written again under another origin, so ties now break differently. Return to the text before the op, and then apply its stored edits.
	back, err := text.Invert(before, merged.Edits...)
	if err != nil {
		return fmt.Errorf("text %s: %w", do.Name, err)
	}
	done.Others = slices.Concat(done.Others, back, x.Edits)
	return nil
}

// checkSeal refuses a base whose ops have different content at this node.
func checkSeal(do *session.EditText, r session.Reader, space string, m *session.Head) error {
	if do.Base == nil || do.Seal == "" {
		return nil
	}
	seal, _, err := m.SealAt(r, space, *do.Base)
	if err == nil && seal != do.Seal && do.Base.Len() > session.MaxHashedOrigins { // perhaps from an earlier release
		seal, _, err = session.HashChains(r, space, *do.Base)
	}
	if err == nil && seal != do.Seal {
		err = fmt.Errorf("ops of version %v have other content here: %w", *do.Base, session.ErrBaseUnknown)
	}
	return err
}
