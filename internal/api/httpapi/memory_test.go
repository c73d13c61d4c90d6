package httpapi_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// placesTaken is a service that counts the writes which have a place.
type placesTaken struct {
	httpapitest.Service
	inside atomic.Int64
}

func (p *placesTaken) Admit(context.Context, string, string, intake.Class) (func(), []intake.Standing, error) {
	p.inside.Add(1)
	return sync.OnceFunc(func() { p.inside.Add(-1) }), nil, nil
}

// budgeted is a server with the least budget, and a session s-1.
type budgeted struct {
	*pipes
	t      *testing.T
	svc    *placesTaken
	budget *limits.Budget
}

func serveBudgeted(t *testing.T, files service.FileStore) *budgeted {
	b := &budgeted{t: t, svc: &placesTaken{}, budget: limits.NewBudget(1)}
	b.pipes = serveWith(t, b.svc, httpapi.Options{Budget: b.budget, Files: files})
	b.expect(b.send("POST", sessionsURL, "bob", -1, `{"id":"s-1"}`), 201, "")
	return b
}

// send begins a request that announces so many bytes, or those of body for -1. It returns when
// the server has read what it will, and reads no answer.
func (b *budgeted) send(method, path, actor string, length int, body string) net.Conn {
	if length < 0 {
		length = len(body)
	}
	c := b.dial()
	b.t.Cleanup(func() { _ = c.Close() })
	go fmt.Fprintf(c, "%s %s HTTP/1.1\r\nHost: localhost\r\nCauseway-Actor: %s\r\nContent-Length: %d\r\n\r\n%s",
		method, path, actor, length, body)
	synctest.Wait()
	return c
}

func (b *budgeted) expect(c net.Conn, status int, code string) []byte {
	b.t.Helper()
	answer, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		b.t.Fatal(err)
	}
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != status || !strings.Contains(string(body), code) {
		b.t.Fatalf("answer %d %.300s, %v; want %d %s", answer.StatusCode, body, err, status, code)
	}
	return body
}

func (b *budgeted) expectNothingHeld() {
	b.t.Helper()
	time.Sleep(5 * time.Minute)
	synctest.Wait()
	if b.budget.Used() != 0 {
		b.t.Errorf("%d bytes are still held", b.budget.Used())
	}
}

func TestSlowClientHoldsNoPlaceAndOnlyItsShare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := serveBudgeted(t, nil)
		first := b.send("POST", at("s-1", "messages"), "ann", exchange.MaxBodyBytes, "{")
		if used := b.budget.Used(); used == 0 || used > limits.SmallHold {
			t.Errorf("a body that is only announced holds %d bytes", used)
		}
		b.send("POST", at("s-1", "transitions"), "ann", -1, `{"`+strings.Repeat("x", 100_000)+`":1}`) // the refusal is not read
		var last net.Conn
		for range 5 {
			last = b.send("POST", at("s-1", "messages"), "ann", exchange.MaxBodyBytes, strings.Repeat(" ", exchange.MaxBodyBytes-1))
		}
		if n := b.svc.inside.Load(); n != 0 || b.budget.Used() > limits.MinBudget/2 {
			t.Errorf("slow requests hold %d places and %d bytes", n, b.budget.Used())
		}
		b.expect(last, 429, "memory_share")
		b.expect(b.send("POST", at("s-1", "messages"), "bob", -1, message(200_000)), 201, "")
		b.expect(first, 408, "too_slow")
		b.expectNothingHeld()
	})
}

func TestSlowReaderHoldsOnlyItsShareAndTailsAreWhole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := serveBudgeted(t, nil)
		for i := range 50 {
			b.expect(b.send("POST", at("s-1", "messages"), "bob", -1, fmt.Sprintf(`{"id":"m-%d",%s`, i, message(200_000)[1:])), 201, "")
		}
		read := func(query string) (page struct {
			Messages []session.Message
			Next     string
		}) {
			if err := json.Unmarshal(b.expect(b.send("GET", at("s-1", "messages")+query, "bob", 0, ""), 200, ""), &page); err != nil {
				t.Fatal(err)
			}
			return page
		}
		tail := read("?tail=true&limit=48")
		if len(tail.Messages) != 48 || tail.Next != "m-2" {
			t.Fatalf("the last 48 messages are %d, next %q", len(tail.Messages), tail.Next)
		}
		for i, m := range tail.Messages {
			if m.ID != fmt.Sprint("m-", i+2) {
				t.Fatalf("message %d of the tail is %s", i, m.ID)
			}
		}
		b.send("GET", at("s-1", "messages"), "ann", 0, "") // is not read
		b.expect(b.send("GET", at("s-1", "messages"), "ann", 0, ""), 429, "memory_share")
		if page := read(""); len(page.Messages) != 21 || page.Next != "m-20" {
			t.Errorf("a page of 4 MiB has %d messages, next %q", len(page.Messages), page.Next)
		}
		b.expectNothingHeld()
	})
}

// discardedFiles takes files and keeps none.
type discardedFiles struct{ service.FileStore }

func (discardedFiles) Largest() int64 { return 1 << 30 }

func (discardedFiles) PutFile(_ context.Context, _, _ string, from io.Reader, _ string) (service.File, error) {
	n, err := io.Copy(io.Discard, from)
	return service.File{Size: n}, err
}

func TestSlowestUpload(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := serveBudgeted(t, discardedFiles{})
		upload := func(perSecond int) net.Conn {
			c := b.send("POST", at("s-1", "files"), "ann", 100*perSecond, "")
			go func() {
				for range 100 {
					time.Sleep(time.Second)
					if _, err := c.Write(make([]byte, perSecond)); err != nil {
						return
					}
				}
			}()
			return c
		}
		b.expect(upload(1000), 201, "")
		b.expect(upload(10), 400, "upload_broken")
		b.expectNothingHeld()
	})
}

func TestUnfinishedSocketMessagesAreCounted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := serveBudgeted(t, nil)
		frame := wsraw.AppendFrame(nil, wsraw.Text, make([]byte, 300<<10))
		var last *wsraw.Client
		for range 30 {
			c, err := wsraw.New(b.dial(), "localhost", "/v1/stream", wsraw.Options{})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Conn.Close()
			go c.Conn.Write(frame[:len(frame)-1])
			synctest.Wait()
			last = c
		}
		if used := b.budget.Used(); used < limits.MinBudget/4 || used > limits.MinBudget/2 {
			t.Errorf("30 unfinished messages of 300 KiB hold %d bytes, want about half of the budget", used)
		}
		if _, err := last.NextText(); err == nil || !strings.Contains(err.Error(), "memory_share") {
			t.Errorf("the connection past the share gets %v", err)
		}
		b.expectNothingHeld()
	})
}

func TestMemberThatStandsTwiceIsNamed(t *testing.T) {
	t.Parallel()
	w := newFixture(t).do(request("PATCH", at("s-1", "context"), `{"a":["x",{"b":"c","c":{}},{"b":"b", "\u0062" :2}]}`))
	if !strings.Contains(w.Body.String(), `"field":"a[2].b"`) {
		t.Errorf("answer %d %s", w.Code, w.Body)
	}
}
