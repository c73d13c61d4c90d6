package replies

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

const (
	patience = time.Minute
	payload  = 1 << 20
)

// serve returns a connection to a server without a listener, at which answer gets the questions to the subject "q".
func serve(t *testing.T, answer func(nc *nats.Conn, reply string)) (context.Context, *nats.Conn) {
	t.Helper()
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, MaxPayload: payload})
	if err != nil {
		t.Fatal(err)
	}
	srv.Start()
	t.Cleanup(srv.Shutdown)
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(patience))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	if _, err := nc.Subscribe("q", func(m *nats.Msg) { answer(nc, m.Reply) }); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx, nc
}

func TestAnswersOfEachSize(t *testing.T) {
	t.Parallel()
	all := make([]byte, MaxBytes+1)
	rand.Read(all) // never fails
	for _, size := range []int{0, 1, payload, payload + 1, 3 * payload, MaxBytes, MaxBytes + 1} {
		sent := make(chan error, 1)
		ctx, nc := serve(t, func(nc *nats.Conn, reply string) { sent <- Send(nc, reply, all[:size]) })

		got, err := Request(ctx, nc, &nats.Msg{Subject: "q"})
		sendErr := <-sent
		if size > MaxBytes {
			if !errors.Is(err, ErrFailed) || !errors.Is(sendErr, ErrTooLarge) {
				t.Errorf("%d bytes: Request = %v, Send = %v; want ErrFailed and ErrTooLarge", size, err, sendErr)
			}
		} else if err != nil || sendErr != nil || !bytes.Equal(got.Data, all[:size]) {
			t.Errorf("%d bytes: Request = %v, Send = %v; want the whole answer", size, err, sendErr)
		}

		// An earlier release gets a whole answer or an empty one, and never a part.
		got, err = nc.RequestWithContext(ctx, "q", nil)
		if err != nil {
			t.Fatalf("%d bytes for a plain request: %v", size, err)
		}
		sendErr = <-sent
		if size > payload {
			if len(got.Data) > 0 || !errors.Is(Failure(got), ErrFailed) || !errors.Is(sendErr, ErrTooLarge) {
				t.Errorf("%d bytes for a plain request: got %d and %v, Send = %v; want a failure", size, len(got.Data), got.Header, sendErr)
			}
		} else if sendErr != nil || len(got.Header) > 0 || !bytes.Equal(got.Data, all[:size]) {
			t.Errorf("%d bytes for a plain request: got %d and %v, Send = %v; want a plain answer", size, len(got.Data), got.Header, sendErr)
		}
	}
}

func TestFailIsOnlyForAskersThatKnowIt(t *testing.T) {
	t.Parallel()
	ctx, nc := serve(t, func(nc *nats.Conn, reply string) {
		if err := errors.Join(Fail(nc, reply, "it is busy"), nc.Publish(reply, []byte("next"))); err != nil {
			t.Error(err)
		}
	})
	if got, err := nc.RequestWithContext(ctx, "q", nil); err != nil || string(got.Data) != "next" {
		t.Errorf("a plain request got %+v, %v; want only the next message", got, err)
	}
	if _, err := Request(ctx, nc, &nats.Msg{Subject: "q"}); !errors.Is(err, ErrFailed) || !strings.Contains(err.Error(), "it is busy") {
		t.Errorf("Request = %v, want ErrFailed with the reason", err)
	}
	if _, err := Request(ctx, nc, &nats.Msg{Subject: "nobody"}); !errors.Is(err, nats.ErrNoResponders) {
		t.Errorf("Request to nobody = %v, want ErrNoResponders", err)
	}
	if err := nc.FlushWithContext(ctx); err != nil || nc.NumSubscriptions() != 2 {
		t.Errorf("%d subscriptions, %v; want the answerer's and that of plain requests", nc.NumSubscriptions(), err)
	}
}

func TestJoiner(t *testing.T) {
	t.Parallel()
	var crowd []string
	for i := range maxBegun + 1 {
		crowd = append(crowd, fmt.Sprintf("a%d 0 2=x", i))
	}
	for _, c := range []struct {
		name  string
		parts []string // header=data
		want  string   // the whole answers
		err   error
	}{
		{"interleaved", []string{"a 0 4=ab", "b 0 2=x", "=plain", "b 1 2=y", "a 2 4=cd"}, "[plain xy abcd]", nil},
		{"the end has not come", []string{"a 0 4=ab"}, "[]", nil},
		{"the first part is lost", []string{"a 2 4=cd"}, "[]", ErrBroken},
		{"a middle part is lost", []string{"a 0 3=a", "a 2 3=c"}, "[]", ErrBroken},
		{"a part comes twice", []string{"a 0 4=ab", "a 0 4=ab"}, "[]", ErrBroken},
		{"longer than announced", []string{"a 0 1=ab"}, "[]", ErrBroken},
		{"over the limit", []string{fmt.Sprintf("a 0 %d=ab", MaxBytes+1)}, "[]", ErrBroken},
		{"no numbers", []string{"a b c=ab"}, "[]", ErrBroken},
		{"too many answers", crowd, "[]", ErrBroken},
	} {
		var j Joiner
		var got []string
		var failed error
		for _, part := range c.parts {
			header, data, _ := strings.Cut(part, "=")
			answer, whole, err := j.Add(&nats.Msg{Header: nats.Header{partHeader: {header}}, Data: []byte(data)})
			failed = errors.Join(failed, err)
			if whole {
				got = append(got, string(answer))
			}
		}
		if fmt.Sprint(got) != c.want || !errors.Is(failed, c.err) {
			t.Errorf("%s: got %v, %v; want %s, %v", c.name, got, failed, c.want, c.err)
		}
	}
}
