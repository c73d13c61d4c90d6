package openaiapi

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// TestDigestOfRecordNeedsTheKey: the closing message outlasts a redaction of the input, and every reader sees its digest.
func TestDigestOfRecordNeedsTheKey(t *testing.T) {
	call := func(key string, request byte) *Call {
		return &Call{Command: session.Command{Key: key, Request: session.Digest{request}}}
	}
	c := call("a", 1)
	if c.keyedDigest() == call("b", 1).keyedDigest() {
		t.Errorf("keyedDigest() = %s under two keys, want two digests", c.keyedDigest())
	}
	released := "01" + strings.Repeat("00", 15) // as 0.7.0 stored it
	for stored, want := range map[string]bool{c.keyedDigest(): true, released: true, call("a", 2).keyedDigest(): false, "": false} {
		if got := c.made(&record{Request: stored}); got != want {
			t.Errorf("made(%q) = %v, want %v", stored, got, want)
		}
	}
}
