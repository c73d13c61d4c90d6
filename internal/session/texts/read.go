package texts

import (
	"fmt"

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
	shown, err := shownText(r, texts, k, h)
	if err != nil {
		return session.Text{}, err
	}
	seal, err := m.Seal(r, space, m.Vector)
	return session.Text{Name: name, Text: shown, Version: session.SealedVersion(m.Vector, seal)}, err
}

func shownText(r session.Reader, texts *Cache, k textKey, h textHead) (string, error) {
	if shown, ok, err := savedText(r, k, h); ok || err != nil {
		return shown, err
	}
	o, err := openText(r, texts, k)
	if err != nil {
		return "", err
	}
	texts.put(o)
	return o.Shown()
}

// Current returns the content of a text, without using a cache.
func Current(r session.Reader, space, sessionID, name string) (string, error) {
	k := textKey{space, sessionID, name}
	h, err := textHeadAt(r, k)
	if err != nil {
		return "", err
	}
	return shownText(r, nil, k, h)
}

// LastEdit returns the edit that was applied last to a text that exists.
func LastEdit(r session.Reader, space, sessionID, name string) (vclock.Dot, error) {
	k := textKey{space, sessionID, name}
	h, err := textHeadAt(r, k)
	if err != nil {
		return vclock.Dot{}, err
	}
	last, err := listed(r, k, h.Ops-1, h)
	if err != nil {
		return vclock.Dot{}, err
	}
	return last[len(last)-1].dot, nil
}
