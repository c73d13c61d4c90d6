package service

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// records is a transaction with one record for each of two sessions. It keeps the commands that reach it.
type records struct{ written []session.Command }

func recordOf(id string) []byte { return append(session.Prefix("shop", id), 'm') }

func (*records) Get([]byte) ([]byte, error) { return []byte("value"), nil }

func (*records) Scan(prefix, _ []byte, _ bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for _, id := range []string{"ann", "bob"} {
			if bytes.HasPrefix(recordOf(id), prefix) && !yield(session.Entry{Key: recordOf(id), Value: []byte(id)}, nil) {
				return
			}
		}
	}
}

func (r *records) Write(cmd session.Command) (writes.Answer, error) {
	r.written = append(r.written, cmd)
	return writes.Answer{}, nil
}

func TestGuardedTransaction(t *testing.T) {
	t.Parallel()
	store := &records{}
	tx := GuardWriting(claims(t, "write:shop/ann", "user"), "shop", store, time.Time{})
	for id, want := range map[string]error{"ann": nil, "bob": token.ErrMore} {
		if _, err := tx.Get(recordOf(id)); !errors.Is(err, want) {
			t.Errorf("Get of %s: got %v, want %v", id, err, want)
		}
		for _, err := range tx.Scan(session.Prefix("shop", id), nil, false) {
			if !errors.Is(err, want) {
				t.Errorf("Scan of %s: got %v, want %v", id, err, want)
			}
		}
		if _, err := tx.Write(session.Command{Space: "shop", Session: id, Do: says("user")}); !errors.Is(err, want) {
			t.Errorf("Write to %s: got %v, want %v", id, err, want)
		}
	}
	var values []string
	for e, err := range tx.Scan(nil, nil, false) {
		if err != nil {
			t.Fatal(err)
		}
		values = append(values, string(e.Value))
	}
	if want := []string{"ann", ""}; !slices.Equal(values, want) {
		t.Errorf("a scan of all gave %q, want %q", values, want)
	}
	if len(store.written) != 1 || store.written[0].Protect == nil || store.written[0].Actor != "ann" {
		t.Errorf("written %+v, want one protected command of ann", store.written)
	}
}
