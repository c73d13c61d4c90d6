package session

import "fmt"

// NoteLabels adds a session that an earlier release wrote to the label index, and returns the number of its labels. See [LabelsNoted].
func NoteLabels(tx Tx, space, session string) (labels int, err error) {
	m, err := HeadAt(tx, space, session)
	if err != nil || m == nil {
		return 0, err
	}
	hashes := m.LabelHashes()
	return len(hashes), ListLabels(tx, space, session, hashes)
}

// ForgetLabels marks the label index as incomplete, because an earlier release has written to the store.
func ForgetLabels(tx Tx) error { return tx.Delete(labelledKey) }

// ClearLabels deletes up to limit records of the label index, and returns their number.
func ClearLabels(tx Tx, limit int) (int, error) {
	return ClearPrefix(tx, []byte(labelPrefixAll), limit)
}

// NoteNames records the latest generation of each name in a space that an earlier release wrote.
func NoteNames(tx Tx, space string) error {
	for session, err := range SessionsFrom(tx, space, generationOpen) {
		if err == nil {
			err = NoteGeneration(tx, space, session)
		}
		if err != nil {
			return fmt.Errorf("note names of space %s: %w", space, err)
		}
	}
	return nil
}

// NoteReplacements gives a session with a context or a deadline an undated notice. Earlier releases wrote no notices.
func NoteReplacements(tx Tx, space, session string) error {
	m, err := HeadAt(tx, space, session)
	if err != nil || m == nil || m.Gone() || !m.HasRegisters && !m.HasCounters && !m.HasSets && len(m.Deadlines) == 0 {
		return err
	}
	return tx.Put(Replacement{Space: space, Session: session}.Key(), nil)
}

// NoteFurtherNames adds the further names of a session's person to the label index, where earlier releases did not list them
// as [UserLabel]. It returns the number of records that it wrote.
func NoteFurtherNames(tx Tx, space, session string) (int, error) {
	m, err := HeadAt(tx, space, session)
	if err != nil || m == nil {
		return 0, err
	}
	var further []Digest
	for _, v := range m.labelValues() {
		further = append(further, v.hashes()[1:]...)
	}
	return len(further), ListLabels(tx, space, session, further)
}
