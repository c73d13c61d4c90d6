package main

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

func TestClosingMessageIsExplained(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := printMessage(&out, &session.Message{ID: "resp_cw0123456789abcdef", Role: "assistant", Content: []byte(`""`)})
	if want := "assistant:  [status of a response]\n"; err != nil || !strings.HasSuffix(out.String(), want) {
		t.Errorf("got %q, %v; want the end %q", out.String(), err, want)
	}
}
