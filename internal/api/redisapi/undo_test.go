package redisapi

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// picky is a node that refuses every write of the word "refused".
type picky struct{ *memory }

func (p picky) Together(ctx context.Context, space, client string, do func(writes.Writing) error) error {
	return p.memory.Together(ctx, space, client, func(w writes.Writing) error { return do(pickyCommit{w}) })
}

type pickyCommit struct{ writes.Writing }

func (p pickyCommit) Write(cmd session.Command) (writes.Answer, error) {
	if strings.Contains(fmt.Sprintf("%s", cmd.Do), "refused") {
		return writes.Answer{}, redisError("ERR no")
	}
	return p.Writing.Write(cmd)
}

// A command that fails has written nothing, and the commands around it are carried out.
func TestFailedCommandWritesNothing(t *testing.T) {
	t.Parallel()
	address, stop := serve(t, picky{newMemory(t)})
	defer stop()
	c := dial(t, address)
	defer c.nc.Close()
	c.expect("MSET a 1 b refused", "-ERR no", "EXISTS a b", ":0",
		"RPUSH list x", ":1", "SET list refused", "-ERR no", "LRANGE list 0 -1", `["x"]`,
		"MULTI", "+OK", "INCR n", "+QUEUED", "MSET n 7 b refused", "+QUEUED", "INCR n", "+QUEUED", "EXEC", "[:1 -ERR no :2]")

	c.send([]string{"INCR", "n"}, []string{"MSET", "n", "7", "b", "refused"}, []string{"INCR", "n"})
	if got := inText([]any{c.value(), c.value(), c.value()}); got != "[:3 -ERR no :4]" {
		t.Errorf("a pipeline gives %s", got)
	}

	c.expect("MULTI", "+OK", "INCR n", "+QUEUED")
	for range MaxUndone + 1 {
		c.expect("MSET n 7 b refused", "+QUEUED")
	}
	c.expect("EXEC", "-EXECABORT Transaction discarded because of: ERR no", "GET n", `"4"`)
}
