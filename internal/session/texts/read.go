package texts

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ReadText returns a text, or ErrNoText. It merges the ops since the text was saved or cached. The cache may be nil.
func ReadText(r session.Reader, texts *Cache, space, sessionID, name string) (session.Text, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.Text{}, err
	}
	h := textHead{}
	k := textKey{space, sessionID, name}
	if m.HasTexts && session.ValidName(name) {
		if h, err = textHeadAt(r, k); err != nil {
			return session.Text{}, err
		}
	}
	if !h.shown() {
		return session.Text{}, fmt.Errorf("text %.140q: %w", name, session.ErrNoText)
	}
	t, err := shownText(&session.Source{Reader: r, Space: space, Session: sessionID, Head: m}, texts, k, h)
	if err != nil {
		return session.Text{}, err
	}
	seal, err := m.Seal(r, space, m.Vector)
	t.Version = session.SealedVersion(m.Vector, seal)
	return t, err
}

// shownText returns a text without its version.
func shownText(src *session.Source, texts *Cache, k textKey, h textHead) (session.Text, error) {
	if shown, ok, err := savedText(src.Reader, k, h); ok || err != nil {
		return session.Text{Name: k.Name, Text: shown}, err
	}
	o, err := openText(src.Reader, texts, k)
	if err != nil {
		return session.Text{}, err
	}
	texts.put(o)
	shown, err := o.Shown()
	if err != nil {
		return session.Text{}, err
	}
	conflicts, err := o.listConflicts(src)
	return session.Text{Name: k.Name, Text: shown, Conflicts: conflicts}, err
}

// Current returns a text without its version, and uses no cache.
func Current(src *session.Source, name string) (session.Text, error) {
	k := textKey{src.Space, src.Session, name}
	h, err := textHeadAt(src.Reader, k)
	if err != nil {
		return session.Text{}, err
	}
	return shownText(src, nil, k, h)
}

// LastEdit returns the edit with the highest rank of a text that exists. The result does not depend on the order in which
// the edits arrived, so all nodes export the same edit.
func LastEdit(r session.Reader, space, sessionID, name string) (vclock.Dot, error) {
	k := textKey{space, sessionID, name}
	h, err := textHeadAt(r, k)
	if err != nil {
		return vclock.Dot{}, err
	}
	entries, err := listed(r, k, 0, h)
	if err != nil {
		return vclock.Dot{}, err
	}
	// The edits of one origin are listed in the order of their ranks, so only the last edit of each origin is read.
	var ranks []conflict.Rank
	seen := map[vclock.Origin]bool{}
	for _, entry := range slices.Backward(entries) {
		if seen[entry.dot.Origin] {
			continue
		}
		seen[entry.dot.Origin] = true
		op, _, err := session.OpAt(r, space, entry.dot)
		if err != nil {
			return vclock.Dot{}, err
		}
		ranks = append(ranks, session.RankOf(&op))
	}
	return slices.MaxFunc(ranks, conflict.Rank.Compare).Dot, nil
}
