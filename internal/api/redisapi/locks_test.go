package redisapi

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// scriptedCore notes each question about a lock, such as "reserve k", and grants it unless the test has said otherwise.
type scriptedCore struct {
	owned           bool
	refuses, silent string // a question

	mu    sync.Mutex
	asked []string
}

func (c *scriptedCore) OwnsSpace(session.Reader, string) (bool, error) { return c.owned, nil }

func (c *scriptedCore) AskLock(_ context.Context, ask protocol.ClaimAsk) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	question := fmt.Sprint([]string{"", "reserve", "confirm", "cancel", "renew"}[ask.Lock.Step], " ", ask.Session)
	c.asked = append(c.asked, question)
	if question == c.silent {
		return false, refusal.ErrNoArbiter
	}
	return question != c.refuses, nil
}

func TestWhatLocksAskTheCore(t *testing.T) {
	t.Parallel()
	const undecided = "-ERR no_arbiter"
	for name, c := range map[string]struct {
		core     *scriptedCore
		token    string
		commands []any // each with the beginning of its reply
		want     string
	}{
		"taken, refused, renewed and released": {
			&scriptedCore{}, "agent", []any{"SET k a NX EX 60", "+OK", "SETNX k b", ":0", "EXPIRE k 90", ":1", "PERSIST k", ":1", "DEL k", ":1"},
			"reserve k, confirm k, renew k, renew k",
		},
		"in the node's own space": {
			&scriptedCore{owned: true}, "all", []any{"SET k a NX EX 60", "+OK", "EXPIRE k 90", ":1", "MSETNX x 1 y 2", ":1"}, "",
		},
		"plain keys":        {&scriptedCore{}, "all", []any{"SET k a EX 60", "+OK", "EXPIRE k 90", ":1", "SET k a NX", "nil"}, ""},
		"without the right": {&scriptedCore{}, "ann", []any{"SET k a NX", "-NOPERM"}, ""},
		"a key that is not reserved": {
			&scriptedCore{silent: "reserve y"}, "all", []any{"MSETNX y 1 x 2", undecided, "EXISTS x y", ":0"}, "reserve x, reserve y, cancel x",
		},
		"a reservation that was taken over": {&scriptedCore{refuses: "confirm k"}, "all", []any{"SETNX k a", undecided}, "reserve k, confirm k"},
		"a renewal that is repeated": {
			&scriptedCore{silent: "renew k"}, "all", []any{"SET k a NX EX 60", "+OK", "EXPIREAT k 4000000000", undecided, "EXPIREAT k 4000000000", undecided, "SET k a XX EX 90", undecided},
			"reserve k, confirm k, renew k, renew k, renew k",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(t, &Server{Locks: c.core})(c.token).begins(c.commands...)
			c.core.mu.Lock()
			defer c.core.mu.Unlock()
			if got := strings.Join(c.core.asked, ", "); got != c.want {
				t.Errorf("the core is asked %q, want %q", got, c.want)
			}
		})
	}
}
