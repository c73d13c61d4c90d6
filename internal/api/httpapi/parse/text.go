package parse

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
)

// TextEdits reads edits of the named text.
func TextEdits(b []byte, name string, expand Expander) (session.EditText, error) {
	do := session.EditText{Name: name}
	err := Object(b, func(rd Reader, name string, v []byte) error {
		switch name {
		case "base":
			return rd.base(v, &do, expand)
		case "edits":
			return rd.Elements(v, name, func(i int, v []byte) error {
				if i == session.MaxTextCallEdits {
					return problem.New("batch_too_large", "more edits than one call takes").At(name).WithLimit(i)
				}
				e, err := rd.textEdit(v, fmt.Sprintf("edits[%d]", i))
				do.Edits = append(do.Edits, e)
				return err
			})
		}
		return UnknownField(name)
	})
	if err == nil && len(do.Edits) == 0 {
		err = problem.New("invalid_body", "edits is missing or empty").At("edits")
	}
	return do, err
}

// TextUndo reads the body of an undo, which may be empty.
func TextUndo(b []byte, name string, expand Expander) (session.EditText, error) {
	do := session.EditText{Name: name, Undo: true}
	if len(bytes.TrimSpace(b)) == 0 {
		return do, nil
	}
	err := Object(b, func(rd Reader, name string, v []byte) error {
		if name != "base" {
			return UnknownField(name)
		}
		return rd.base(v, &do, expand)
	})
	return do, err
}

// base reads a version, or null for the present one.
func (rd Reader) base(v []byte, do *session.EditText, expand Expander) error {
	if string(v) == "null" {
		return nil
	}
	token, err := rd.String(v, "base")
	if err != nil {
		return err
	}
	base, err := Version(token, "base")
	if err != nil {
		return err
	}
	at, err := expand(base)
	if errors.Is(err, session.ErrNoCheckpoint) {
		return fmt.Errorf("its checkpoint is not here: %w", session.ErrBaseUnknown)
	}
	do.Base, do.Seal = &at, base.Seal
	return err
}

func (rd Reader) textEdit(b []byte, path string) (text.Edit, error) {
	var e text.Edit
	hasPos := false
	err := rd.Members(b, path, func(name string, v []byte) (err error) {
		at := join(path, name)
		switch name {
		case "pos":
			hasPos = true
			e.Pos, err = codePoints(v, at)
		case "del":
			e.Del, err = codePoints(v, at)
		case "ins":
			e.Ins, err = anyText(v, at)
		default:
			err = UnknownField(at)
		}
		return err
	})
	if err == nil && !hasPos {
		err = problem.New("invalid_body", "%s is missing", join(path, "pos")).At(join(path, "pos"))
	}
	return e, err
}

// codePoints reads a place in a text or a length of it.
func codePoints(v []byte, at string) (int, error) {
	n, err := strconv.ParseUint(string(v), 10, 64)
	switch {
	case err != nil:
		return 0, problem.New("invalid_body", "%s must be a whole number of code points", at).At(at)
	case n > text.MaxPos:
		return 0, problem.New("edit_outside_text", "%s is %d", at, n).At(at).WithLimit(text.MaxPos)
	}
	return int(n), nil
}

// anyText reads a string of any text, which may contain NUL.
func anyText(v []byte, at string) (string, error) {
	if v[0] != '"' {
		return "", WrongType(at, "a string")
	}
	return unquote(v)
}
