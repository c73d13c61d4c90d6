package modelview

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// mediaBudget implements [session.Query].Media. A page is read from its end, so the newest files have the first claim.
// A file is judged as it is stored, so one that is left out is never read.
type mediaBudget struct {
	*session.MediaBudget
	bytes, count int  // of the files of earlier turns that stay
	full         bool // a file has not fitted, so no older one stays
	leftOut      bool

	// The walk sets these before it reads a group.
	asked   bool // it has reached the user's messages that begin the last turn
	earlier bool // it has passed them
	spent   bool // the budget was full before this group, which can therefore be cached with its notes

	judged map[views.TextOfMessage]json.RawMessage // some groups are read twice, and must count once
}

// budgetedForm keeps the cached pieces of views with a budget apart from those of other views, which may have files.
type budgetedForm struct{ api modelapi.API }

// kind returns the kind of a piece, given that it is read at this point of the walk.
func (b *mediaBudget) kind(piece uint64) uint64 {
	if b.spent {
		return piece | views.PieceWithoutFiles
	}
	return piece
}

// withinBudget is the [views.Reading].Filter that puts a note in place of each file that does not fit.
func (v *modelView) withinBudget(of views.TextOfMessage, role string, text json.RawMessage) json.RawMessage {
	b := &v.media
	if role = modelapi.RoleFor(role); role != modelapi.User && role != modelapi.Tool {
		return text
	}
	if judged, ok := b.judged[of]; ok {
		v.Pieces.Volatile = true
		return judged
	}
	inLastTurn := !b.earlier && (!b.asked || role == modelapi.User)
	hasFiles := false
	text = modelapi.ReplaceFiles(text, role, func(p modelapi.FilePart) json.RawMessage {
		size, kept := p.Data()
		if size == 0 && kept == "" {
			return nil
		}
		hasFiles = true
		if inLastTurn || slices.Contains(b.Exempt, of.Message) {
			v.Pieces.Volatile = true
			return nil
		}
		if !b.spent {
			v.Pieces.Volatile = true // later messages decide whether the file stays
		}
		if kept != "" && !b.full {
			size = v.files.EncodedSize(kept)
		}
		if b.admit(size) {
			return nil
		}
		b.leftOut = true
		return p.Note()
	})
	if hasFiles && !inLastTurn {
		if b.judged == nil {
			b.judged = map[views.TextOfMessage]json.RawMessage{}
		}
		b.judged[of] = text
	}
	return text
}

// admit counts a file of an earlier turn, and reports whether it stays.
func (b *mediaBudget) admit(size int) bool {
	limit := b.Bytes
	if b.count < 2 {
		limit = b.LastTwo
	}
	switch {
	case b.full:
		return false
	case size == 0: // the model gets only its name
		return true
	case size > b.LastTwo: // it could never stay, so it displaces nothing
		return false
	case b.bytes+size > limit:
		b.full = true
		return false
	}
	b.bytes += size
	b.count++
	return true
}
