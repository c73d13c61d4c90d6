package session

import (
	"errors"
	"regexp"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// filesNamed finds the names of files in JSON; see [protocol.ValidFileID].
var filesNamed = regexp.MustCompile(`sha256-[0-9a-f]{64}`)

// FilesIn gives the files that a message names, each once.
func (m *Message) FilesIn() (ids []string) {
	seen := map[string]bool{}
	for _, part := range [][]byte{m.Content, m.Metadata, m.ToolCalls, m.More} {
		for _, id := range filesNamed.FindAll(part, -1) {
			if !seen[string(id)] {
				seen[string(id)] = true
				ids = append(ids, string(id))
			}
		}
	}
	return ids
}

// FilesShown gives the files that parts of a message's content show, each once.
func (m *Message) FilesShown() []string { return modelapi.FilesIn(m.Content) }

// FilesNamed gives the files that the messages, the context, the conflicts and the results of tools in a session name as
// they stand, and those of [Op.KeptFiles]. gone says that the session was erased or forgotten: then only the large values of late writes are named.
func FilesNamed(r Reader, space, session string) (named map[string]bool, gone bool, err error) {
	doc, err := View(r, space, session)
	switch {
	case errors.Is(err, ErrSessionErased):
		named, err = lateFiles(r, space, session)
		return named, err == nil, err
	case errors.Is(err, ErrNoSession), errors.Is(err, ErrSessionExpired):
		return nil, false, err
	case err != nil:
		return nil, false, err
	}
	named = map[string]bool{}
	nameFiles(named, doc.Context)
	for _, c := range doc.Conflicts {
		for _, v := range append(c.Others, c.Shown) {
			nameFiles(named, v.Value)
		}
	}
	if err := errors.Join(resultFiles(r, space, session, named), keptFiles(r, space, session, doc.Context, named)); err != nil {
		return nil, false, err
	}
	for after := ""; ; {
		page, next, err := Messages(r, space, session, Query{Limit: 1000, Tree: true, After: after})
		if err != nil {
			return nil, false, err
		}
		for i := range page {
			for _, id := range page[i].FilesIn() {
				named[id] = true
			}
		}
		if after = next; next == "" {
			return named, false, nil
		}
	}
}

// nameFiles adds the files that JSON texts name.
func nameFiles(named map[string]bool, texts ...[]byte) {
	for _, text := range texts {
		for _, id := range filesNamed.FindAll(text, -1) {
			named[string(id)] = true
		}
	}
}
