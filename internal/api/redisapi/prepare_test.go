package redisapi

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

func TestEncodeIsEncodingJSON(t *testing.T) {
	t.Parallel()
	v := map[string]any{
		"text\n": "\"ä\x00\xff\u2028", "raw": json.RawMessage(` [1, "a"]`), "no raw": json.RawMessage(nil),
		"": map[string]any{"b": nil, "a": map[string]any{}}, "no map": map[string]any(nil), "list": []any{"base64", []byte{1}},
	}
	want, err := json.Marshal(v)
	if got := encode(v); err != nil || string(got) != string(want) {
		t.Errorf("encode = %s, want %s, %v", got, want, err)
	}
}

// spied is a node that counts the patches that its commits must parse, and the ops that commands read in them.
type spied struct {
	*memory
	unparsed, ops atomic.Int64
}

func (s *spied) Together(ctx context.Context, space, client string, do func(writes.Writing) error) error {
	return s.memory.Together(ctx, space, client, func(w writes.Writing) error { return do(spiedCommit{w, s}) })
}

type spiedCommit struct {
	writes.Writing
	node *spied
}

func (s spiedCommit) Get(key []byte) ([]byte, error) {
	if strings.HasPrefix(string(key), "o/") {
		s.node.ops.Add(1)
	}
	return s.Writing.Get(key)
}

func (s spiedCommit) Write(cmd session.Command) (writes.Answer, error) {
	if _, patches := cmd.Do.(session.PatchContext); patches && cmd.Parsed == nil {
		s.node.unparsed.Add(1)
	}
	return s.Writing.Write(cmd)
}

func TestSetIsPreparedBeforeTheCommit(t *testing.T) {
	t.Parallel()
	node := &spied{memory: newMemory(t)}
	address, stop := serve(t, node)
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	c.expect("SET a 1", "+OK", "SET b 1", "+OK")
	node.ops.Store(0)
	c.expect("SET a 2", "+OK")
	if unparsed, ops := node.unparsed.Load(), node.ops.Load(); unparsed > 0 || ops > 1 {
		t.Errorf("commits parsed %d patches and read %d ops, want none and at most the last op", unparsed, ops)
	}
	c.expect("INCR a", ":3", "SET a 7", "+OK", "GET a", `"7"`) // the prepared patch would keep the addition
}

// A write that was taken back leaves its number to another write, and its view must not pass for that one.
func TestLineageEndsAtAWriteThatWasTakenBack(t *testing.T) {
	t.Parallel()
	m := newMemory(t)
	address, stop := serve(t, picky{m})
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	c.expect("SET a 1", "+OK", "SET b 1", "+OK", "MSET a 2 b refused", "-ERR no")
	m.byAPI(t, "a", session.PatchContext{Patch: []byte(`{"redis":{"key":{"string":"3"}}}`)})
	c.expect("SET b 2", "+OK", "GETSET a 4", `"3"`)
}
