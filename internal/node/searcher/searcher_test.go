package searcher

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// memHost is a store in memory.
type memHost struct {
	*testing.T
	mu  sync.Mutex
	mem *memstore.Mem
}

func (h *memHost) update(do func(session.Tx) error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.mem.Update(do)
}

func (h *memHost) talk(id string) {
	for _, do := range []session.Action{session.OpenSession{}, session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"tea"`)}}}} {
		if err := h.update(func(tx session.Tx) error {
			rep, err := replica.Open(tx, "edge~00000000")
			if err == nil {
				_, err = rep.Write(tx, replica.Now{Wall: 1e12}, session.Command{Space: "shop", Session: id, Do: do})
			}
			return err
		}); err != nil {
			h.Fatal(err)
		}
	}
}

func (h *memHost) expect(after time.Duration, id string, want bool) {
	h.Helper()
	time.Sleep(after + 2*lookEvery)
	var record []byte
	if err := h.update(func(tx session.Tx) (err error) {
		record, err = tx.Get(session.SearchKey("shop", id, 1))
		return err
	}); err != nil || (record != nil) != want {
		h.Errorf("session %s has the record %q, %v; want one: %t", id, record, err, want)
	}
}

func (h *memHost) start(setting string) (s *Searcher, stop func()) {
	s = New(Host{
		View: func(_ context.Context, space string, read func(*search.Source) error) error {
			return h.update(func(tx session.Tx) error { return read(&search.Source{Reader: tx, Space: space}) })
		},
		Update: func(_ context.Context, _ bool, write func(session.Tx) error) error { return h.update(write) },
		Log:    slog.New(slog.NewTextHandler(h.Output(), nil)),
	}, setting)
	ctx, stop := context.WithCancel(h.Context())
	go func() {
		if err := s.Run(ctx); !errors.Is(err, context.Canceled) {
			h.Error(err)
		}
	}()
	return s, stop
}

func TestWhenRecordsAreMade(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := &memHost{T: t, mem: memstore.New()}
		h.talk("before")
		s, stop := h.start(On)
		h.expect(quiet, "before", true)
		h.talk("busy")
		for range 5 {
			s.Changed("shop", "busy")
			h.expect(quiet/2, "busy", false)
		}
		h.expect(quiet, "busy", true)
		stop()

		h.talk("lost")
		s, stop = h.start(On)
		h.expect(quiet, "lost", false) // a start does not read the whole store
		s.queue.missed("shop", []search.Stale{{Session: "lost"}})
		h.expect(0, "lost", true)
		for _, setting := range []string{Off, On} {
			stop()
			_, stop = h.start(setting)
			h.expect(quiet, "before", setting == On)
		}
		stop()

		h.talk("upgraded")
		if err := h.update(func(tx session.Tx) error { return tx.Put(passKey, []byte(On)) }); err != nil { // as 0.7.0 notes its pass
			t.Fatal(err)
		}
		_, stop = h.start(On)
		h.expect(quiet, "upgraded", true)
		stop()
	})
}

func TestThirdSearchIsRefusedInTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, outcomes := New(Host{}, On), make(chan error)
		for range atOnce + 1 {
			go func() {
				_, err := s.Search(t.Context(), "shop", func() (search.Answer, error) {
					time.Sleep(2 * patience)
					return search.Answer{}, nil
				})
				outcomes <- err
			}()
		}
		if first, others := <-outcomes, errors.Join(<-outcomes, <-outcomes); !errors.Is(first, refusal.ErrOverloaded) || others != nil {
			t.Errorf("got %v, and then %v", first, others)
		}
	})
}
