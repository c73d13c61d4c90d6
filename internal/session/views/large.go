package views

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// expand replaces references to large values by the values, if the reader is a [large.Expander]. It returns the files for which a
// [large.Marker] has put placeholders.
//
// Elsewhere a reference is merged and shown like any other string. Messages are expanded here because model views must read their values.
func (rd *Reading) expand(texts ...*json.RawMessage) (missing []string, err error) {
	files, ok := rd.Reader.(large.Expander)
	if !ok || !slices.ContainsFunc(texts, func(text *json.RawMessage) bool { return large.Marked(*text) }) {
		return nil, nil
	}
	rd.Pieces.Volatile = true // files come and go without a commit
	if marker, ok := files.(large.Marker); ok {
		return marker.ExpandItem(rd.Session, texts...)
	}
	for i := 0; err == nil && i < len(texts); i++ {
		*texts[i], err = files.Expand(rd.Session, *texts[i])
	}
	return nil, err
}

// ExpandCalls is [Reading.expand] for a put of which only the calls are read. Its content was edited, and the file of
// the former content may be gone, so null stands for the large values there.
func (rd *Reading) ExpandCalls(put *session.Put) (err error) {
	if put.Content, err = large.Expand(put.Content, func(large.Ref) ([]byte, error) { return nil, nil }); err != nil {
		return err
	}
	_, err = rd.expand((*json.RawMessage)(&put.ToolCalls), (*json.RawMessage)(&put.More))
	return err
}

// TextOfMessage names one JSON text of a message for [Reading].Filter.
type TextOfMessage struct{ Message, Member string }

// filter applies [Reading].Filter to a message.
func (rd *Reading) filter(m *session.Message) {
	if rd.Filter != nil {
		m.Content = rd.Filter(TextOfMessage{m.ID, "content"}, m.Role, m.Content)
		m.More = rd.Filter(TextOfMessage{m.ID, "more"}, m.Role, m.More)
	}
}

// fingerprints is the filter for [session.Query].Fingerprints.
func (rd *Reading) fingerprints(_ TextOfMessage, role string, text json.RawMessage) json.RawMessage {
	return modelapi.ReplaceFiles(text, role, func(p modelapi.FilePart) json.RawMessage {
		rd.Pieces.Volatile = true // other reads want the data
		return p.Fingerprinted()
	})
}

// expandTool is [Reading.expand] for the result of a tool call. name tells the call from all others.
func (rd *Reading) expandTool(name string, t *Tool) (missing []string, err error) {
	if rd.Filter != nil {
		t.Result = rd.Filter(TextOfMessage{name, "result"}, session.RoleTool, t.Result)
	}
	if err := rd.Take(large.Size(t.Result)); err != nil {
		return nil, err
	}
	return rd.expand(&t.Result)
}

// hasLargeValues reports whether a message may refer to large values.
func hasLargeValues(m *session.Message) bool {
	return large.Marked(m.Content) || large.Marked(m.ToolCalls) || large.Marked(m.Metadata) || large.Marked(m.More)
}
