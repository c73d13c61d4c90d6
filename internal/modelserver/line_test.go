package modelserver

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

func dropsPackets(ctx context.Context, _, _ string) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestDeadLinkIsToldFromABadOne(t *testing.T) {
	t.Parallel()
	const never, thinking, ms = time.Hour, 5 * time.Minute, time.Millisecond
	for _, c := range []struct {
		what             string
		known, roundTrip time.Duration
		loss             float64 // of a round trip
		diesAt           time.Duration
		err              error // of a connection that gets an answer
	}{
		{"dead from the start", 20 * ms, 20 * ms, 0, 0, nil},
		{"dies while the model thinks", 20 * ms, 20 * ms, 0, 10_030 * ms, nil},
		{"healthy", 20 * ms, 20 * ms, 0, never, nil},
		{"suddenly slow and lossy", 20 * ms, 600 * ms, 0.06, never, nil},
		{"suddenly slower", 20 * ms, 1200 * ms, 0.06, never, nil},
		{"far away", 3 * time.Second, 3 * time.Second, 0.06, never, nil},
		{"takes no new connections", 20 * ms, 20 * ms, 0, never, syscall.ECONNREFUSED},
		{"has lost its route", 20 * ms, 0, 0, 0, syscall.ENETUNREACH},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), thinking)
			defer cancel()
			began, random := time.Now(), rand.New(rand.NewPCG(1, 1))
			var mu sync.Mutex
			p := &Pool{life: ctx, dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
				mu.Lock()
				lost := random.Float64() < c.loss || time.Since(began) >= c.diesAt
				mu.Unlock()
				if lost && c.err == nil || lifecycle.Sleep(ctx, c.roundTrip) != nil {
					return dropsPackets(ctx, "", "")
				}
				conn, _ := net.Pipe()
				return conn, c.err
			}}
			x := &exchange{server: &server{}}
			x.line.address.Store(new("cloud:443"))
			x.line.roundTrip.Store(int64(c.known))
			dead := p.awaitDeadLink(ctx, x, 0) != nil
			if cost := time.Since(began) - c.diesAt; dead != (c.diesAt != never) || dead && (cost < 0 || cost >= 3*time.Second) {
				t.Errorf("%s: dead is %t after %v", c.what, dead, time.Since(began))
			}
		})
	}
}

func TestDeadLinkEndsOnlyATurnThatAnotherServerCanTake(t *testing.T) {
	t.Parallel()
	var turns sync.WaitGroup
	for _, c := range []struct {
		sent       string
		answerAnew bool
		want       string // the model that answers
	}{
		{"", false, "small"},
		{firstWord, true, "small"},
		{firstWord, false, "large"},
	} {
		returned := make(chan struct{}) // the link returns once the node has decided to wait for it
		cloud := listing(func(w http.ResponseWriter, r *http.Request) {
			peek(t, r)
			fmt.Fprint(w, c.sent)
			w.(http.Flusher).Flush()
			select {
			case <-returned:
				repeats("", returned)(w, r)
			case <-r.Context().Done():
			}
		})
		site := serve(t, "small", works)
		site.AnswerAnew = c.answerAnew
		p, r := open(t, noProbes, serve(t, "large", cloud), site), request(t, `{}`)
		p.dial = dropsPackets
		r.Anew = func(visible bool) bool { return visible }
		r.MayAnew = func(visible bool) bool {
			if !visible {
				close(returned)
			}
			return visible
		}
		turns.Go(func() {
			got, err := p.Respond(t.Context(), r, discard)
			if reason := p.Status()[0].Reason; err != nil || got.Model != c.want || got.Fallback != (reason == errDeadLink.reason) {
				t.Errorf("%+v: %q answered, %v; the cloud is down for %q", c, got.Model, err, reason)
			}
		})
	}
	turns.Wait()
}

func TestServersBehindOneDeadLinkCostOneWait(t *testing.T) {
	t.Parallel()
	p := open(t, noProbes, serve(t, "large", listing(hangsAfter(""))), forbidden(t), serve(t, "near", works), forbidden(t))
	p.all()[1].line.address.Store(new("far"))
	p.all()[2].line.address.Store(new("near"))
	p.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == "near" {
			return nil, syscall.ECONNREFUSED
		}
		return dropsPackets(ctx, network, address)
	}
	wantAnswer(t, p, request(t, `{}`), "near", true)
	await(t, p, 1, false)
}

func TestLinkCheckReachesThroughAProxy(t *testing.T) {
	t.Parallel()
	for _, granted := range []bool{true, false} {
		ctx, cancel := context.WithCancelCause(t.Context())
		proxy, err := url.Parse(serve(t, "proxy", func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodConnect || r.Host != "models.example:443" {
				t.Errorf("the proxy got %s %s", r.Method, r.Host)
			}
			if !granted {
				cancel(context.DeadlineExceeded)
				<-r.Context().Done()
			}
		}).URL)
		if err != nil {
			t.Fatal(err)
		}
		if got := answersTunnel(ctx, proxy, &url.URL{Host: "models.example"}); got != granted {
			t.Errorf("the proxy grants the tunnel: %t; the check says %t", granted, got)
		}
		cancel(nil)
	}
}

// repeats sends text again and again until done is closed, and then answers.
func repeats(text string, done <-chan struct{}) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_, err := io.Copy(io.Discard, r.Body)
		for err == nil {
			fmt.Fprint(w, text)
			w.(http.Flusher).Flush()
			select {
			case <-done:
				fmt.Fprint(w, `data: {"choices":[{"delta":{"content":"Yes"},"finish_reason":"stop"}]}`+"\n\n")
				return
			default:
				err = lifecycle.Sleep(r.Context(), time.Millisecond)
			}
		}
	}
}

func TestOnlyOutputIsProgress(t *testing.T) {
	t.Parallel()
	for _, idle := range []string{": keep-alive\n\n", "\n", `data: {"choices":[{"delta":{"role":"assistant","content":""}}]}` + "\n\n"} {
		o := Options{FirstProbe: time.Hour, PingPatience: time.Second, HangLimit: 30 * time.Millisecond}
		cloud := serve(t, "large", listing(repeats(idle, nil)))
		p := open(t, o, cloud, serve(t, "small", works))
		wantAnswer(t, p, request(t, `{}`), "small", true)

		cloud.Silence = config.Duration(20 * time.Millisecond)
		wantAnswer(t, open(t, noProbes, cloud, serve(t, "small", works)), request(t, `{}`), "small", true)
	}
}

func TestModelMayThinkBehindKeepAlives(t *testing.T) {
	t.Parallel()
	var pool atomic.Pointer[Pool]
	probed := make(chan struct{})
	probe := after(func() {
		go func() {
			_, _, _ = pool.Load().all()[0].shared.Do("probe", func() (any, error) { return nil, nil }) // waits for the verdict
			close(probed)
		}()
	}, works)
	pool.Store(open(t, noProbes, serve(t, "large", inTurn(repeats(": keep-alive\n\n", probed), probe)), forbidden(t)))
	pool.Load().all()[0].abandoned.Store(suspectAfter) // spares the wait for the probe
	wantAnswer(t, pool.Load(), request(t, `{}`), "large", false)
}

func TestLargeEventIsOutputWhileItArrives(t *testing.T) {
	t.Parallel()
	x := &exchange{streamed: true}
	for i, c := range []struct {
		read string
		want bool
	}{{": keep-alive", false}, {"\n\ndata: ", false}, {strings.Repeat("x", longEventBytes), true}, {"x", true}, {"\n\n: ping", false}} {
		if got := x.isPartOfOutput([]byte(c.read)); got != c.want {
			t.Errorf("read %d: got %t", i, got)
		}
	}
	if whole := new(exchange); whole.isPartOfOutput([]byte("\n")) || !whole.isPartOfOutput([]byte("{\n")) {
		t.Error("in a body that is no stream, all but white space is output")
	}
}
