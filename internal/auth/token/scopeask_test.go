package token

import (
	"errors"
	"testing"
)

func TestScopeOfModels(t *testing.T) {
	t.Parallel()
	parse := func(text string) Scope {
		s, err := ParseScope(text)
		if err != nil || s.String() != text || s.IsEmpty() {
			t.Fatalf("%s: got %q, %v", text, s, err)
		}
		return s
	}
	for have, want := range map[string]bool{"admin": true, "ask:*": true, "ask:qwen3:*": true, "ask:qwen3:4b": false, "erase:*": false} {
		if got := parse(have).Covers(parse("ask:qwen3:*")); got != want {
			t.Errorf("%s covers the models: %v, want %v", have, got, want)
		}
	}
	if got := parse("ask:a").with(parse("ask:b ask:a")).String(); got != "ask:a ask:b" {
		t.Errorf("got %q, want both models", got)
	}
	for _, text := range []string{"ask:", "ask:a*b"} {
		if _, err := ParseScope(text); !errors.Is(err, ErrScope) {
			t.Errorf("%s: got %v, want %v", text, err, ErrScope)
		}
	}
}
