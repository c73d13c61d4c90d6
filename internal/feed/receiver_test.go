package feed_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
)

// recorder is a receiver that takes everything.
type recorder struct{ got bytes.Buffer }

func (r *recorder) Send(_ context.Context, changes []feed.Change) error {
	for _, c := range changes {
		r.got.Write(c.JSON)
	}
	return nil
}

func (*recorder) Close() {}

// untilStored stops a feed when it has stored a position after a delivery.
type untilStored struct {
	feed.API
	sink *recorder
	stop func()
}

func (u untilStored) Do(ctx context.Context, call client.Call, answer any) error {
	err := u.API.Do(ctx, call, answer)
	if call.Method == "PATCH" && u.sink.got.Len() > 0 {
		u.stop()
	}
	return err
}

func TestFeedTakesNoPositionOfAnotherReceiver(t *testing.T) {
	t.Parallel()
	c := node(t)
	open(t, c)
	place := client.Path("default", "feed default", "")
	for i, step := range []struct {
		address                string
		named, unhashed, fails bool
	}{
		{address: "https://ann:secret1@crm.example/hook?key=secret2"},
		{address: "https://bob:secret3@CRM.example/hook?key=secret2"},
		{address: "https://lake.example/hook", fails: true},
		{address: "https://crm.example/hook?key=secret4", fails: true},
		{address: "kafka://crm.example/talks", named: true},
		{address: "kafka://crm.example/talks?tls=true"},
		{address: "nats://crm.example/talks", unhashed: true}, // the position is one of 0.7.0
		{address: "nats://crm.example/other", fails: true},
	} {
		if step.unhashed {
			if err := c.Do(t.Context(), client.Call{Method: "PATCH", Path: place + "/context", Body: []byte(`{"receiver":null}`)}, nil); err != nil {
				t.Fatal(err)
			}
		}
		text := fmt.Sprint("message ", i)
		say(t, c, text)
		ctx, stop := context.WithCancel(t.Context())
		sink := new(recorder)
		f := feed.Feed{API: untilStored{c, sink, stop}, Space: "default", Name: feed.DefaultName, Sink: sink, Log: slog.New(slog.DiscardHandler),
			Address: step.address, Named: step.named}
		err := f.Run(ctx)
		stop()
		got := sink.got.String()
		if refused := strings.Contains(err.Error(), "--name"); refused != step.fails || strings.Contains(got, text) == step.fails {
			t.Errorf("%+v ends with %v, and has sent %s", step, err, got)
		}
		if i > 0 && strings.Contains(got, "message 0") {
			t.Errorf("%+v begins again", step)
		}
		var stored json.RawMessage
		err = c.Do(t.Context(), client.Call{Method: "GET", Path: place}, &stored)
		if err != nil || bytes.Contains(stored, []byte("secret")) || bytes.Contains(stored, []byte("example")) {
			t.Errorf("%+v has stored %s, %v", step, stored, err)
		}
	}
}
