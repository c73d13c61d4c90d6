package enginetest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// AllListed reads all pages of a list.
func AllListed(t rapid.TB, r session.Reader, q listing.ListQuery) (ids []string) {
	t.Helper()
	for {
		docs, next, err := listing.List(r, Space, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range docs {
			ids = append(ids, d.ID)
		}
		if q.After = next; next == "" {
			return ids
		}
	}
}

func (r *Replica) KeysBelow(prefix string) []string {
	return slices.DeleteFunc(session.SortedKeys(r.Tx.Values), func(key string) bool { return !strings.HasPrefix(key, prefix) })
}

func (r *Replica) WantLabels(sessionID string, want map[string]string) {
	r.TB.Helper()
	if got := r.View(sessionID).Labels; !maps.Equal(got, want) {
		r.TB.Errorf("%s shows the labels %v, want %v", r.Origin, got, want)
	}
}

func (r *Replica) View(sessionID string) session.Document {
	r.TB.Helper()
	doc, err := views.View(r.Tx, Space, sessionID)
	if err != nil {
		r.TB.Fatalf("View(%s) at %s: %v", sessionID, r.Origin, err)
	}
	return doc
}

func (r *Replica) Messages(sessionID string, q session.Query) []session.Message {
	r.TB.Helper()
	page, _, err := modelview.Messages(r.Tx, Space, sessionID, q)
	if err != nil {
		r.TB.Fatalf("Messages(%s, %+v) at %s: %v", sessionID, q, r.Origin, err)
	}
	return page
}

func (r *Replica) Digest(sessionID string) string {
	r.TB.Helper()
	d, err := views.DigestsOf(r.Tx, Space, sessionID)
	if err != nil {
		r.TB.Fatalf("DigestsOf(%s) at %s: %v", sessionID, r.Origin, err)
	}
	return fmt.Sprintf("%x-%x", d.Sum[:8], d.Order[:4])
}

// Dump is everything that a client can see of a session.
func (r *Replica) Dump(sessionID string) string {
	r.TB.Helper()
	doc, err := views.View(r.Tx, Space, sessionID)
	if err != nil {
		return err.Error()
	}
	return Marshal(r.TB, doc, r.Messages(sessionID, session.Query{}), r.Messages(sessionID, session.Query{Tree: true}))
}

func Marshal(tb testing.TB, values ...any) string {
	tb.Helper()
	b, err := json.MarshalIndent(values, "", " ")
	if err != nil {
		tb.Fatal(err)
	}
	return string(b)
}

func Contents(page []session.Message) string {
	var b []byte
	for _, m := range page {
		b = append(append(b, m.Content...), ' ')
	}
	return string(bytes.ReplaceAll(bytes.TrimSpace(b), []byte(`"`), nil))
}

// Expect checks that all replicas have the same view and digest of a session.
func Expect(tb testing.TB, rs []*Replica, sessionID string) {
	tb.Helper()
	for _, r := range rs[1:] {
		if a, b := rs[0].Dump(sessionID), r.Dump(sessionID); a != b {
			tb.Fatalf("session %s differs at %s:\n%s\nand at %s:\n%s", sessionID, rs[0].Origin, a, r.Origin, b)
		}
		if a, b := rs[0].Digest(sessionID), r.Digest(sessionID); a != b {
			tb.Fatalf("digest of session %s: %s at %s, %s at %s", sessionID, a, rs[0].Origin, b, r.Origin)
		}
	}
}

func (r *Replica) Text(sessionID, name string) string {
	r.TB.Helper()
	got, err := texts.ReadText(r.Tx, r.Texts, Space, sessionID, name)
	for errors.Is(err, texts.ErrTextBehind) {
		got, err = texts.ReadText(r.Tx, r.Texts, Space, sessionID, name)
	}
	if err != nil {
		r.TB.Fatalf("ReadText(%s, %s) at %s: %v", sessionID, name, r.Origin, err)
	}
	return got.Text
}

func IDsOf(page []session.Message) []string {
	var ids []string
	for _, m := range page {
		ids = append(ids, m.ID)
	}
	return ids
}
