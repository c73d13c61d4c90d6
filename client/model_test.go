package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestAppendForModel: an append gives the model view, and is never made twice.
func TestAppendForModel(t *testing.T) {
	t.Parallel()
	var cases []struct {
		Name, Append string
		Read, Tokens int
		Calls        []string
	}
	b, err := os.ReadFile("testdata/views.json")
	if err := errors.Join(err, json.Unmarshal(b, &cases)); err != nil {
		t.Fatal(err)
	}
	for _, want := range cases {
		var calls []string
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			calls = append(calls, r.Method)
			if !strings.HasSuffix(r.URL.RawQuery, "for=openai&tokens=9&view=model") {
				t.Errorf("%s: request for %s", want.Name, r.URL)
			}
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set(headerVersion, "AA")
			switch {
			case r.Method == http.MethodPost:
				fmt.Fprint(w, want.Append)
			case want.Read == http.StatusOK:
				fmt.Fprint(w, `{"tokens":2}`)
			default:
				w.WriteHeader(want.Read)
				fmt.Fprint(w, `{"status":410,"code":"session_erased"}`)
			}
		}))
		c, err := New(node.URL)
		if err != nil {
			t.Fatal(err)
		}
		page, err := c.Session("default", "s").AppendForModel(t.Context(), Draft{Role: "user", Text: "a"}, ModelQuery{API: "openai", Tokens: 9})
		node.Close()
		failed := errors.Is(err, ErrViewFailed) && IsCode(err, "session_erased")
		if page.Tokens != want.Tokens || failed != (want.Tokens == 0) || !slices.Equal(calls, want.Calls) {
			t.Errorf("%s: %+v, %v after %v", want.Name, page, err, calls)
		}
	}
}
