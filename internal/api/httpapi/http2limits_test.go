package httpapi_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

// wantChange appends a message to s-1, and fails the test unless the stream delivers it.
func wantChange(t *testing.T, f *fixture, e *feed) {
	t.Helper()
	f.must(t, "POST", at("s-1", "messages"), hello)
	for got := (event{}); got.name != "change"; {
		var err error
		if got, err = e.next(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestHTTP2Subjects: on a connection that two subjects share, each has its own bound on streams. Neither the refusals
// nor the revocation of one subject touch the other.
func TestHTTP2Subjects(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const clients, share = 12, 9
		f, k := newFixture(t), newTokens()
		p := serveWith(t, f.svc, httpapi.Options{MaxClients: clients, Tokens: k, Entry: access.Holders}).overHTTP2(t)
		ann, bob := "Bearer "+k.of("read:default"), "Bearer "+k.of("read:default", func(c *token.Claims) { c.ID, c.Subject = "t-bob", "bob" })
		var ofAnn []*feed
		for i := range share {
			ofAnn = append(ofAnn, p.events(t, at("s-1", "events"), "Authorization", ann))
			ofAnn[i].until()
		}
		if res := p.events(t, at("s-1", "events"), "Authorization", ann).res; res.StatusCode != 503 {
			t.Fatalf("a stream beyond the subject's share = %d", res.StatusCode)
		}
		if res := p.events(t, at("s-1", "events"), "Authorization", ann, "X-Large", strings.Repeat("x", httpapi.MaxHeaderBytes)).res; res.StatusCode != 431 {
			t.Fatalf("a request with large headers = %d", res.StatusCode)
		}
		ofBob := p.events(t, at("s-1", "events"), "Authorization", bob)
		ofBob.until()

		if _, err := k.Revoke(t.Context(), token.Revocation{ID: "t-ann"}, ""); err != nil {
			t.Fatal(err)
		}
		revoked := time.Now()
		for _, e := range ofAnn {
			if text := readAll(t, e.in); !strings.Contains(text, "token_revoked") {
				t.Errorf("a stream of the revoked subject ends with %q", text)
			}
		}
		if took := time.Since(revoked); took > 5*time.Second {
			t.Errorf("the streams ended %v after the revocation", took)
		}
		wantChange(t, f, ofBob)
		for range share - 1 { // the places are free again
			p.events(t, at("s-1", "events"), "Authorization", bob).until()
		}
	})
}

// TestHTTP2MemoryShare: the bodies of one connection count against their clients. One that is past its share is
// refused, and another client on the same connection is served.
func TestHTTP2MemoryShare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := serveBudgeted(t, nil)
		client := b.overHTTP2(t).client()
		answers := make(chan int, 10)
		post := func(actor string, length int, body io.Reader) {
			r, err := http.NewRequest("POST", "http://localhost"+at("s-1", "messages"), body)
			if err != nil {
				t.Fatal(err)
			}
			r.ContentLength = int64(length)
			r.Header.Set("Causeway-Actor", actor)
			go func() {
				resp, err := client.Do(r)
				if err != nil {
					t.Error(err)
					return
				}
				answers <- resp.StatusCode
				resp.Body.Close()
			}()
			synctest.Wait()
		}
		never, end := io.Pipe()
		defer end.Close()
		for sent := 0; len(answers) == 0; sent += exchange.MaxBodyBytes {
			if sent > limits.MinBudget/2 {
				t.Fatalf("the node holds %d bytes of one client, and has refused nothing", sent)
			}
			post("ann", exchange.MaxBodyBytes, io.MultiReader(strings.NewReader(strings.Repeat(" ", exchange.MaxBodyBytes-1)), never))
		}
		if got := <-answers; got != 429 {
			t.Errorf("a body past the share = %d", got)
		}
		large := message(200_000)
		post("bob", len(large), strings.NewReader(large))
		if got := <-answers; got != 201 {
			t.Errorf("the body of another client = %d", got)
		}
		b.expectNothingHeld()
	})
}

// TestHTTP2DropsBodiesOfReads: no budget counts the body of a GET, which no handler reads. So the node must not keep it
// while the event stream lasts. Kept bodies would fill the connection's window, and the write could not be sent.
func TestHTTP2DropsBodiesOfReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client := serve(t, newFixture(t).svc).overHTTP2(t).client()
		for range 8 {
			body, send := io.Pipe()
			r, err := http.NewRequest("GET", "http://localhost"+at("s-1", "events"), body)
			if err != nil {
				t.Fatal(err)
			}
			resp, err := client.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			defer send.Close()
			go send.Write(make([]byte, 200<<10))
			synctest.Wait()
		}
		resp, err := client.Post("http://localhost"+at("s-1", "messages"), "application/json", strings.NewReader(hello))
		if err != nil {
			t.Fatal(err)
		}
		if resp.Body.Close(); resp.StatusCode != 201 {
			t.Errorf("a write beside the streams = %d", resp.StatusCode)
		}
	})
}
