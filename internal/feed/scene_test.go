package feed_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
)

// lastWord is the text of the last message of a conversation.
const lastWord = "the end"

// conversation returns a node with one session in the space default, and the texts of its messages.
func conversation(t *testing.T, sizes ...int) (*client.Client, []string) {
	t.Helper()
	c := node(t)
	open(t, c)
	var texts []string
	for i, size := range sizes {
		texts = append(texts, fmt.Sprint(i, " ", strings.Repeat("x", size)))
	}
	texts = append(texts, lastWord)
	for _, text := range texts {
		say(t, c, text)
	}
	return c, texts
}

// untilLastWord stops a feed when its sink has taken the last message.
type untilLastWord struct {
	feed.Sink
	stop func()
}

func (u untilLastWord) Send(ctx context.Context, changes []feed.Change) error {
	err := u.Sink.Send(ctx, changes)
	if err == nil && slices.ContainsFunc(changes, func(c feed.Change) bool { return bytes.Contains(c.JSON, []byte(lastWord)) }) {
		u.stop()
	}
	return err
}

func sinkAt(t *testing.T, address string, o feed.Options) feed.Sink {
	t.Helper()
	sink, err := feed.Open(t.Context(), address, o)
	if err != nil {
		t.Fatal(err)
	}
	return sink
}

// finish runs a feed until the last message is taken, or until the feed gives up. It returns the feed's log and error.
func finish(t *testing.T, f feed.Feed) (string, error) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	var log bytes.Buffer
	f.Sink, f.Log = untilLastWord{f.Sink, stop}, slog.New(slog.NewTextHandler(&log, nil))
	f.Hurry()
	err := f.Run(ctx)
	switch ctx.Err() {
	case context.DeadlineExceeded:
		t.Fatalf("the feed neither finished nor gave up:\n%.3000s", &log)
	case context.Canceled:
		err = nil
	}
	return log.String(), err
}

func feedOf(api feed.API, sink feed.Sink) feed.Feed {
	return feed.Feed{API: api, Space: "default", Name: "test", Sink: sink}
}

// delivers checks that a feed gets to the end, and returns its log.
func delivers(t *testing.T, api feed.API, sink feed.Sink) string {
	t.Helper()
	log, err := finish(t, feedOf(api, sink))
	if err != nil {
		t.Fatalf("the feed gave up: %v", err)
	}
	return log
}

// givesUp checks that a feed ends with the reason in its error and in its log, and returns the log.
func givesUp(t *testing.T, api feed.API, sink feed.Sink, reason string) string {
	t.Helper()
	log, err := finish(t, feedOf(api, sink))
	_, last, _ := strings.Cut(log, "level=ERROR")
	if err == nil || !strings.Contains(err.Error(), reason) || !strings.Contains(last, reason) {
		t.Fatalf("the feed ended with %v, want %q there and in the log:\n%s", err, reason, log)
	}
	return log
}

func wantTexts(t *testing.T, got, want []string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("the receiver has %.8q, want %.8q", got, want)
	}
}
