package e2e

import (
	"net/http"
	"net/url"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestNameIsUsedAgain: after "forget me" a person comes back under the same name, while
// another site has not heard of the erasure. What is written there to the former
// conversation never appears in the new one.
func TestNameIsUsedAgain(t *testing.T) { e2etest.Virtual(t, testNameIsUsedAgain) }

func testNameIsUsedAgain(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	const name = "ann+shop@example.org"
	session := e2etest.Sessions + "/" + url.PathEscape(name)
	open := func(at *e2etest.Site, want int) {
		t.Helper()
		var doc struct{ ID string }
		e2etest.Call(t, http.MethodPost, at.URL+e2etest.Sessions, map[string]any{"id": name}, want, &doc)
		if want == http.StatusCreated && doc.ID != name {
			t.Errorf("opened as %q, want %q", doc.ID, name)
		}
	}
	write := func(at *e2etest.Site, text string, want int) {
		t.Helper()
		e2etest.Call(t, http.MethodPost, at.URL+session+"/messages", map[string]any{"role": "user", "content": text}, want,
			nil)
	}

	open(one, http.StatusCreated)
	write(one, "My card is 4111", http.StatusCreated)
	c.Converge("default", c.URLs()...)

	two.Cut(false)
	write(two, "Its code is 123", http.StatusCreated)
	e2etest.Call(t, http.MethodDelete, one.URL+session, nil, http.StatusOK, nil)
	write(one, "Are you there?", http.StatusGone)
	open(one, http.StatusCreated)
	open(one, http.StatusConflict)
	write(one, "Hello again", http.StatusCreated)
	open(two, http.StatusConflict) // where the former one is all that is known
	two.Cut(true)
	c.Converge("default", c.URLs()...)

	write(two, "Welcome", http.StatusCreated)
	c.Converge("default", c.URLs()...)
	for _, node := range c.URLs() {
		have := e2etest.Texts(e2etest.Messages(t, node, "default", url.PathEscape(name)))
		if want := []string{`"Hello again"`, `"Welcome"`}; !slices.Equal(have, want) {
			t.Errorf("%s shows %q, want %q", node, have, want)
		}
		if have := e2etest.SessionIDs(t, node); !slices.Equal(have, []string{name}) {
			t.Errorf("%s lists %q, want the name once", node, have)
		}
	}
}
