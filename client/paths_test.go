package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func errorOf[T any](_ T, err error) error { return err }

// No name leads a call to another path.
func TestNamesStayInTheirSegment(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.RequestURI != "/v1/spaces/default/sessions/.../files/..%2Fmessages%3F" {
			t.Errorf("%s %s was sent", r.Method, r.RequestURI)
		}
		w.WriteHeader(http.StatusForbidden)
		if _, err := io.WriteString(w, `{"code": "scope_missing"}`); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	c, err := New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	ctx, chat := t.Context(), c.Session("default", "...")
	for _, name := range []string{"", ".", ".."} {
		escaped := Path("default", "s", "/messages/"+strings.ReplaceAll(name, ".", "%2E")+"?a=b")
		errs := []error{errorOf(chat.Text(ctx, name)), errorOf(chat.OpenFile(ctx, name)), errorOf(chat.Claim(ctx, name)),
			errorOf(c.EraseLabel(ctx, name, "a=b")), c.Do(ctx, Call{Method: http.MethodDelete, Path: escaped}, nil)}
		for _, s := range []*Session{c.Session(name, "s"), c.Session("default", name)} {
			errs = append(errs, errorOf(s.Document(ctx)), errorOf(s.History(ctx, 0)), s.Signal(ctx, Signal{}),
				errorOf(s.Append(ctx, Draft{Role: "user"})), errorOf(s.PutFile(ctx, strings.NewReader("a"))))
			for _, err := range s.Follow(ctx, "") {
				errs = append(errs, err)
			}
		}
		for i, err := range errs {
			if !IsCode(err, "bad_name") {
				t.Errorf("call %d with %q: %v, want bad_name", i, name, err)
			}
		}
	}
	if _, err := chat.OpenFile(ctx, "../messages?"); !IsCode(err, "scope_missing") {
		t.Errorf("%v, want the answer of the node", err)
	}
}
