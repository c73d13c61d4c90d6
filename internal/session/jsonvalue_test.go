package session_test

import (
	"encoding/json"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// A plain number in a context keeps its digits, and is read without a JSON decoder.
func TestDecodeNumber(t *testing.T) { // not parallel: it counts allocations
	for _, number := range []string{"0", "-12", "3.50", "12345678901234567890123"} {
		var got any
		b := []byte(number)
		if allocs := testing.AllocsPerRun(100, func() { got = session.DecodeValue(b) }); got != json.Number(number) || allocs > 2 {
			t.Errorf("%s is read as %#v with %v allocations, want at most 2", number, got, allocs)
		}
	}
}
