package session

import "github.com/causeway-sync/causeway/vclock"

// A write of a label may arrive long before the write that replaces it. So a node first reads the [DueWrites], then waits
// for the rest of their feeds, and then erases only for those writes.

// DueWrites covers the writes of labels for which [EraseDue] would now erase sessions.
func DueWrites(r Reader, space string) (all vclock.Vector, _ error) {
	notes, err := dueNotes(r, space, true)
	if err != nil {
		return all, err
	}
	for _, note := range notes {
		writes, err := note.writes(r, space)
		if err != nil {
			return all, err
		}
		all = all.Merge(writes)
	}
	return all, nil
}

// writes is DueWrites for one note.
func (n dueNote) writes(r Reader, space string) (all vclock.Vector, _ error) {
	requests, ids, err := n.read(r, space, 0)
	if err != nil {
		return all, err
	}
	for _, id := range ids {
		var writes []Op
		due, err := erasureDue(r, space, id, requests)
		if due != nil {
			writes, err = labelWrites(r, space, id, n.label)
		}
		if err != nil {
			return all, err
		}
		for i := range writes {
			all = all.Merge(vclock.Of(writes[i].Dot))
		}
	}
	return all, nil
}

// HasWork reports whether the command would check any session of a space.
func (do EraseDue) HasWork(r Reader, space string) (bool, error) {
	notes, err := do.notes(r, space, 1)
	return len(notes) > 0, err
}

// notes lists up to limit notes that the command settles.
func (do EraseDue) notes(r Reader, space string, limit int) (notes []dueNote, _ error) {
	all, err := dueNotes(r, space, do.Arrived)
	for i := 0; i < len(all) && len(notes) < limit; i++ {
		if later, err := do.leaves(r, space, all[i]); err != nil {
			return nil, err
		} else if !later {
			notes = append(notes, all[i])
		}
	}
	return notes, err
}

// leaves reports whether the note is for one session, and the command leaves that session for later.
func (do EraseDue) leaves(r Reader, space string, note dueNote) (bool, error) {
	if do.Through == nil || note.kind == dueAsked || note.session == "" {
		return false, nil
	}
	writes, err := note.writes(r, space)
	return !do.Through.Includes(writes), err
}
