package redisapi

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

func (m *memory) Behind(string) bool { return m.meet != nil }

func (m *memory) Meet(_ context.Context, _, id string) (completeness.Gaps, error) { return m.meet(id) }

// A node that is being filled fetches the session of a key that it misses, or says that it is away. Writes go on.
func TestKeysOfANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	m := newMemory(t)
	var met atomic.Int32
	m.meet = func(id string) (completeness.Gaps, error) {
		met.Add(1)
		if id != "comes" {
			return completeness.Gaps{Filling: id != "none"}, nil
		}
		return completeness.Gaps{}, m.Together(t.Context(), "default", "", func(w writes.Writing) error {
			open := session.OpenSession{Context: []byte(`{"redis":{"` + own + `":{"string":"fetched"}}}`)}
			_, err := w.Write(session.Command{Space: "default", Session: id, Do: open})
			return err
		})
	}
	address, stop := serve(t, m)
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	c.expect("SET new 1", "+OK", "GET new", `"1"`)
	if met.Load() != 0 {
		t.Errorf("%d sessions were fetched for a write and a key that is here", met.Load())
	}
	const away = "-ERR session_away: the session is not here, but this node is still fetching what it lacks"
	c.expect("GET none", "nil", "GET comes", `"fetched"`,
		"GET far", away, "EXISTS far", away, "LRANGE far 0 -1", away, "HGETALL far", away, "LPOP far", away, "MGET new far", away,
		"MULTI", "+OK", "INCR count", "+QUEUED", "GET none", "+QUEUED", "EXEC", "[:1 nil]", "GET count", `"1"`)
}
