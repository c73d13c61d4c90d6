package erase_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

func TestOnlyChainsThatNameNobodyAreCounted(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	for id, labels := range map[string]map[string]string{
		"a": nil, "chain_a": nil, "chain_b": enginetest.User("ann"), "chain_c": {"topic": "dose"}, "chain_erased": nil, "z": nil,
	} {
		r.Do(id, session.OpenSession{Labels: labels})
		r.Do(id, session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"Hello"`)}}})
	}
	r.Do("chain_erased", session.EraseSession{})
	if count, more, err := erase.NamelessChains(r.Tx, enginetest.Space); count != 2 || more || err != nil {
		t.Errorf("NamelessChains = %d, %t, %v; want 2", count, more, err)
	}
}
