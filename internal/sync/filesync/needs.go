package filesync

import (
	"bytes"
	"errors"
	"maps"
	"regexp"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// fileNeed is a file that a session shows and the node lacks: a large value, or an attachment of a message.
type fileNeed struct {
	size    int64  // zero for an attachment, because a message does not say how large that is
	written uint64 // time of the newest op that needs the file, in milliseconds since 1970
	old     bool   // the session has been idle for too long to fetch the file ahead
}

// needSearch finds the files that one session lacks. It reads the ops of the session's entries in the index of files,
// and reads more of the session only for a file that is absent.
type needSearch struct {
	sessionKey
	r    session.Reader
	disk PrefetchDisk
	// The session has been idle for longer than the history of the node, and for longer than recentFor.
	beyondHistory, notRecent bool

	needs    map[string]fileNeed // by the id of the file
	obsolete []vclock.Dot        // ops whose entries can be deleted
	hidden   bool                // a file is absent, but the node does not show its session or message now

	document [][]byte        // the context and the conflicts, once read
	named    map[string]bool // the result of views.FilesNamed, once read
}

// run goes through the entries of the session. A damaged op does not hide the files of the other ops.
func (s *needSearch) run() (failed error) {
	var dots []vclock.Dot
	for e, err := range s.r.Scan(session.FileEntriesOf(s.space, s.id), nil, false) {
		if err != nil {
			return err
		}
		_, _, dot := session.ParseFileKey(e.Key)
		dots = append(dots, dot)
	}
	for _, dot := range dots {
		switch keep, err := s.visit(dot); {
		case errors.Is(err, session.ErrNoSession), errors.Is(err, session.ErrSessionExpired), errors.Is(err, session.ErrHistoryAway):
			s.hidden = true
		case err != nil && !errors.Is(err, session.ErrSessionErased):
			failed = err
		case !keep:
			s.obsolete = append(s.obsolete, dot)
		}
	}
	return failed
}

// visit notes the absent files of an op, and reports whether the op's entry is still of use.
func (s *needSearch) visit(dot vclock.Dot) (keep bool, err error) {
	rec, held, err := session.RecordAt(s.r, s.space, dot)
	if err != nil || !held || rec.Slot == 0 || rec.Bytes == nil || rollout.Is(s.id) { // a rollout fetches its own files
		return false, err
	}
	op, err := session.DecodeOp(rec.Bytes)
	if err != nil || op.Session != s.id {
		return false, err
	}
	keep = slices.ContainsFunc(session.FilesOfOp(&op), func(id string) bool { return s.disk.Holds(s.file(id)) }) // also for a mere link
	sizes := s.filesOf(&op)
	for _, id := range slices.Sorted(maps.Keys(sizes)) {
		if s.disk.Holds(s.file(id)) {
			continue
		}
		shown, err := s.shows(&op, id)
		if err == nil && shown {
			keep, err = true, s.add(&op, id, sizes[id])
		}
		if err != nil {
			return false, err
		}
	}
	return keep, nil
}

// add notes that an op needs a file. Large values follow the rule of small ones: an edge leaves only the contents of
// idle messages at the core, and keeps contexts, results of tools and messages of the system.
func (s *needSearch) add(op *session.Op, id string, size int64) error {
	need := fileNeed{size: size, written: max(op.Stamp.Wall, s.needs[id].written)}
	if size == 0 {
		need.old = s.notRecent || s.beyondHistory
	} else if s.beyondHistory {
		outline, err := retention.Outline(s.r, *op)
		if err != nil {
			return err
		}
		need.old = outline != nil
	}
	s.needs[id] = need
	return nil
}

// filesOf returns the files of an op's large values with their sizes, and its attachments with the size zero.
func (s *needSearch) filesOf(op *session.Op) map[string]int64 {
	sizes := map[string]int64{}
	_, content := messageOf(op)
	attached := append(modelapi.FilesIn(content), linkedFiles(op)...)
	for ref := range large.Refs(content) {
		// A reference lists all ids in its value, also those in plain text. Only the value tells which are attachments.
		if slices.ContainsFunc(ref.Mentions(), func(id string) bool { return !s.disk.Holds(s.file(id)) }) {
			if value, err := s.disk.Read(s.file(ref.File), int64(ref.At), ref.Size); err == nil { // else the value has to come first
				attached = append(attached, modelapi.FilesIn(value)...)
			}
		}
	}
	for _, id := range attached {
		sizes[id] = 0
	}
	for _, text := range op.JSON() {
		for ref := range large.Refs(text) {
			sizes[ref.File] = max(sizes[ref.File], int64(ref.At)+int64(ref.Size))
		}
	}
	return sizes
}

// fileLink finds a relative link to a file of the session. A bare id in a text may be any hash.
var fileLink = regexp.MustCompile(`(?:^|[^/])\bfiles/(sha256-[0-9a-f]{64})`)

// linkedFiles returns the files to which an edit of a shared text adds a link. They count as attachments.
func linkedFiles(op *session.Op) (ids []string) {
	x, _ := op.Body.(session.TextEdit)
	for _, e := range x.Edits {
		for _, link := range fileLink.FindAllStringSubmatch(e.Ins, -1) {
			ids = append(ids, link[1])
		}
	}
	return ids
}

// messageOf returns the id and the content of the message that an op puts or edits. The id is empty for other ops.
func messageOf(op *session.Op) (id string, content []byte) {
	if put, ok := op.Body.(session.Put); ok {
		return session.MessageID(op), put.Content
	}
	edit, _ := op.Body.(session.Edit)
	return edit.Message, edit.Content
}

// shows reports whether the session still shows a file of an op, which a later op may have replaced or redacted.
func (s *needSearch) shows(op *session.Op, id string) (shown bool, err error) {
	names := func(texts ...[]byte) bool {
		return slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(text, []byte(id)) })
	}
	if _, completes := op.Body.(session.Complete); completes || slices.Contains(append(op.KeptFiles(), linkedFiles(op)...), id) {
		if s.named == nil {
			var gone bool
			if s.named, gone, err = views.FilesNamed(s.r, s.space, s.id); gone {
				clear(s.named)
			}
		}
		if errors.Is(err, session.ErrHistoryAway) { // no message decides about a result
			return true, nil
		}
		return s.named[id], err
	}
	if message, _ := messageOf(op); message != "" {
		switch m, err := views.MessageByID(s.r, s.space, s.id, message); {
		case err != nil && !errors.Is(err, session.ErrNoMessage):
			return false, err
		case names(m.Content, m.ToolCalls, m.Metadata, m.More):
			return true, nil
		}
	}
	if s.document == nil {
		err = s.readDocument()
	}
	return names(s.document...), err
}

func (s *needSearch) readDocument() error {
	doc, err := views.View(s.r, s.space, s.id)
	if err != nil {
		return err
	}
	s.document = [][]byte{doc.Context}
	for _, c := range doc.Conflicts {
		for _, v := range append(c.Others, c.Shown) {
			s.document = append(s.document, v.Value)
		}
	}
	return nil
}

// sessionKey names a session as the store does.
type sessionKey struct{ space, id string }

func (s sessionKey) file(id string) protocol.File {
	return protocol.File{Space: s.space, Session: s.id, ID: id}
}
