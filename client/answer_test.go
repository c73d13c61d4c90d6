package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"
)

// The first words and the end of an answer do not wait. The pause between them grows with the client's running answers.
func TestAnswersShareSignalRate(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"id":"a","role":"assistant"}`)
	}))
	paused := make(chan time.Duration)
	c.wait = func(ctx context.Context, d time.Duration) error {
		paused <- d
		<-ctx.Done()
		return ctx.Err()
	}
	for _, step := range []struct {
		answers int64
		pause   time.Duration
	}{{60, 200 * time.Millisecond}, {1, 100 * time.Millisecond}} {
		var answers []*Answer
		var last time.Duration
		for i := range step.answers {
			a := c.Session("default", fmt.Sprint("s", i)).Answer(t.Context(), Draft{ID: "a", Role: "assistant"})
			io.WriteString(a, "first")
			last = <-paused
			io.WriteString(a, " second")
			answers = append(answers, a)
		}
		for _, a := range answers {
			if _, err := a.Done(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if got := requests.Swap(0); last != step.pause || got != 2*step.answers {
			t.Errorf("%d answers: a pause of %v and %d requests, want %v and two for each answer", step.answers, last, got, step.pause)
		}
	}
}
