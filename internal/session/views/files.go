package views

import (
	"bytes"
	"errors"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/vclock"
)

// FilesNamed returns the files that a session's current messages, context, conflicts, texts and tool results refer to, and those of
// [session.Op.KeptFiles]. gone says that the session was erased or forgotten; then only the files of late writes count.
func FilesNamed(r session.Reader, space, sessionID string) (named map[string]bool, gone bool, err error) {
	m, err := session.ShownHead(r, space, sessionID)
	switch {
	case errors.Is(err, session.ErrSessionErased):
		named, err = lateFiles(r, space, sessionID)
		return named, err == nil, err
	case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrSessionExpired):
		return nil, false, err
	case err != nil:
		return nil, false, err
	}
	doc, err := ViewOf(r, space, sessionID, m)
	if err != nil {
		return nil, false, err
	}
	src := &session.Source{Reader: r, Space: space, Session: sessionID, Head: m}
	named = map[string]bool{}
	nameFiles(named, doc.Context)
	for _, c := range doc.Conflicts {
		for _, v := range append(c.Others, c.Shown) {
			nameFiles(named, v.Value)
		}
	}
	if err := errors.Join(resultFiles(src, named), textFiles(src, named), keptFiles(src, doc.Context, named)); err != nil {
		return nil, false, err
	}
	for after := ""; ; {
		page, next, err := Messages(r, space, sessionID, session.Query{Limit: 1000, Tree: true, After: after})
		if err != nil {
			return nil, false, err
		}
		for i := range page {
			for _, id := range page[i].FilesIn() {
				named[id] = true
			}
		}
		after = next
		if next == "" {
			return named, false, nil
		}
	}
}

// nameFiles adds the files that JSON texts name.
func nameFiles(named map[string]bool, texts ...[]byte) {
	for _, text := range texts {
		for _, id := range session.FileNamesIn.FindAll(text, -1) {
			named[string(id)] = true
		}
	}
}

// textFiles adds the files to which the shared texts link.
func textFiles(src *session.Source, named map[string]bool) error {
	if !src.Head.HasTexts {
		return nil
	}
	names, err := texts.Names(src.Reader, src.Space, src.Session)
	for i := 0; i < len(names) && err == nil; i++ {
		var shown session.Text
		shown, err = texts.Current(src, names[i])
		nameFiles(named, []byte(shown.Text))
	}
	return err
}

// keptFiles adds the files of all checkpoints of a session with this context.
func keptFiles(src *session.Source, context []byte, named map[string]bool) error {
	if !bytes.Contains(context, []byte(`"`+session.GraphMember+`"`)) {
		return nil
	}
	return eachWithFiles(src, func(op *session.Op) error {
		left, err := src.Remains(*op)
		for _, id := range left.KeptFiles() {
			named[id] = true
		}
		return err
	})
}

// replacedReach is how many of the last ops of a session [ValueFiles] reads.
const replacedReach = 4096

// FileVersions lists, for each message and each path of the context, the files that have held its values, the newest first.
type FileVersions map[string][]string

// All returns the set of the files.
func (v FileVersions) All() map[string]bool {
	all := map[string]bool{}
	for _, ids := range v { // in any order: a set
		for _, id := range ids {
			all[id] = true
		}
	}
	return all
}

// ValueFiles returns the files that hold large values of the last ops of a session, by place. Those of them that
// [FilesNamed] does not give hold only values that were replaced or redacted.
func ValueFiles(r session.Reader, space, sessionID string) (FileVersions, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return nil, err
	}
	versions := FileVersions{}
	for slot := m.Slots; slot > 0 && m.Slots-slot < replacedReach; slot-- {
		op, err := (&session.Source{Reader: r, Space: space, Session: sessionID}).OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		for i, text := range op.JSON() {
			for ref := range large.Refs(text) {
				place := placeOf(&op, i)
				versions[place] = append(versions[place], ref.File)
			}
		}
	}
	return versions, nil
}

// placeOf names the path or the message of one of the texts of [session.Op.JSON].
func placeOf(op *session.Op, text int) string {
	if leaves, _ := session.LeavesOf(op.Body); len(leaves) > 0 {
		return leaves[text].Path
	}
	if x, edits := op.Body.(session.Edit); edits {
		return x.Message
	}
	return session.MessageID(op)
}

// FilesUnsent returns the files that those ops of a session name which the core does not hold.
func FilesUnsent(r session.Reader, space, sessionID string, holds func(string, vclock.Dot) bool) (named map[string]bool, _ error) {
	for e, err := range r.Scan(session.FileEntriesOf(space, sessionID), nil, false) {
		var rec session.Record
		if _, _, dot := session.ParseFileKey(e.Key); err == nil && !holds(space, dot) {
			rec, _, err = session.RecordAt(r, space, dot)
		}
		if err != nil {
			return nil, err
		}
		for _, id := range session.FileNamesIn.FindAll(rec.Bytes, -1) {
			session.Assign(&named, string(id), true)
		}
	}
	return named, nil
}

// dotsWithFiles lists the ops of a session that may name files.
func dotsWithFiles(r session.Reader, space, sessionID string) (dots []vclock.Dot, _ error) {
	for e, err := range r.Scan(session.FileEntriesOf(space, sessionID), nil, false) {
		if err != nil {
			return nil, err
		}
		_, _, dot := session.ParseFileKey(e.Key)
		dots = append(dots, dot)
	}
	return dots, nil
}

// eachWithFiles visits the ops of [dotsWithFiles].
func eachWithFiles(src *session.Source, visit func(op *session.Op) error) error {
	dots, err := dotsWithFiles(src.Reader, src.Space, src.Session)
	if err != nil {
		return err
	}
	for _, dot := range dots {
		rec, held, err := session.RecordAt(src.Reader, src.Space, dot)
		if err != nil {
			return err
		}
		if !held || rec.Bytes == nil {
			continue
		}
		op, err := session.DecodeStoredOp(rec.Bytes)
		if err != nil {
			return err
		}
		if err := visit(&op); err != nil {
			return err
		}
	}
	return nil
}

// lateFiles returns the attachments and large values of the writes which came late to a forgotten session. These writes
// are kept, and may be carried over to the next session of the name. An erased session keeps all its files until the turns of
// other askers are carried over; see [session.OtherTurns]. That includes the time in which its erasure is still on its way.
func lateFiles(r session.Reader, space, sessionID string) (map[string]bool, error) {
	named := map[string]bool{}
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil {
		return named, err
	}
	others, err := session.OtherTurnsAt(r, space, sessionID)
	if err != nil || m.Erased && !m.Forgotten && others == nil {
		return named, err
	}
	note := func(op *session.Op) {
		for _, id := range session.FilesOfOp(op) {
			named[id] = true
		}
	}
	for slot := m.Purged + 1; slot <= m.Slots; slot++ { // [merge.Purge] has not set these aside yet
		op, err := (&session.Source{Reader: r, Space: space, Session: sessionID}).OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		if !m.Forgotten || m.CameLate(&op) {
			note(&op)
		}
	}
	for l, err := range session.EachLate(r, session.LatePrefix(space, sessionID), nil) {
		if err != nil {
			return nil, err
		}
		if l.Op != nil {
			note(l.Op)
		}
	}
	return named, nil
}

// resultFiles adds the files that hold large results of tool calls.
func resultFiles(src *session.Source, named map[string]bool) error {
	ledgers, err := session.ScanNamed(src.Reader, src.Space, src.Session, session.RecTool, session.LedgerDecoder)
	if err != nil {
		return err
	}
	for _, l := range ledgers {
		for _, c := range l {
			for _, dot := range c.Done {
				op, _, err := session.OpAt(src.Reader, src.Space, dot)
				if err == nil {
					op, err = src.Remains(op)
				}
				if err != nil {
					return err
				}
				nameFiles(named, op.JSON()...)
			}
		}
	}
	return nil
}
