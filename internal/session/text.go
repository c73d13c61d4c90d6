package session

import (
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// Limits of texts. The first three bound one op, and every node checks them. Only the author checks the others, because concurrent
// writes at several sites may exceed them.
const (
	MaxTextEdits  = 4096      // edits in one op, after they were transformed
	MaxTextInsert = 128 << 10 // bytes inserted by one op
	MaxTextDelete = 1 << 20   // code points deleted by one edit of an op

	MaxTexts         = 64                 // texts of one session
	MaxTextCallEdits = 1024               // edits in one call
	MaxTextEvents    = 1 << 20            // code points inserted and deleted in one text since its session was cleared
	MaxTextHistory   = text.MaxEvents / 2 // the same over all clearings; the other half is for concurrent edits
	MaxTextBehind    = 1 << 16            // code points inserted and deleted since the base of a call
)

// TextEdit edits a named text. The edits apply in sequence to the text that results from the ops in Deps and their causes. So Deps
// alone places them in the text's history.
//
// If a cause was lost or replaced, that text is not the one that the author had, and Basis tells so. The op is then listed as a
// [TextConflict]. Such an op, and one whose edits do not fit, is kept and has no effect. All replicas agree on this, because it
// depends only on the op's causes.
type TextEdit struct {
	Name   string
	Edits  []text.Edit
	Undone vclock.Dot // the op that this one undoes, if any
	Basis  uint64     // the number and a checksum of the events of the author's text; 0 in ops of releases up to 0.7.0
	Clears bool       // the op belongs to a clearing, and deletes the whole text even if Basis differs
}

// EditText edits a named text. The first edit creates the text.
type EditText struct {
	Name  string
	Base  *vclock.Vector // version of the session that the client saw; nil: the present one
	Seal  Seal           // of Base, if the client has it
	Edits []text.Edit    // applied in sequence
	Undo  bool           // instead of Edits: undo the author's last edit that is not undone yet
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

// validate runs the checks that the encoder and the decoder share.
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
		bytes += len(e.Ins)
		if bytes > MaxTextInsert {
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
		bytes += len(e.Ins)
		if bytes > MaxTextInsert {
			return &LimitError{Err: ErrTooBig, What: "inserted text", Got: bytes, Max: MaxTextInsert}
		}
		if !utf8.ValidString(e.Ins) {
			return fmt.Errorf("edits[%d].ins is not UTF-8: %w", i, ErrInvalid)
		}
	}
	return nil
}
