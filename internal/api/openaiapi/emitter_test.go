package openaiapi

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/protocol/live"
)

func TestFollowersSeeAnAnswerAnewInPlaceOfTheFragment(t *testing.T) {
	t.Parallel()
	for _, stream := range []bool{false, true} {
		board, room := live.NewBoard("edge"), live.Room{}
		e := &Endpoint{o: Options{Say: func(_ context.Context, s live.Signal) error {
			if _, err := board.Say(0, s); err != nil {
				t.Error(err)
			}
			return nil
		}}}
		r := &run{stream: stream, life: t.Context(), state: progress{changed: make(chan struct{})}}
		m := &emitter{e: e, r: r, speaker: r.life, t: &turn{store: true, exists: true}, opened: true, items: map[int]*outputItem{}}
		for i, words := range []string{"We clo", "We shu", "At six."} {
			if i > 0 && !m.anew(true) {
				t.Fatal("no answer anew")
			}
			events, _, err := responses.FromChat("u", nil).Take(fmt.Appendf(nil, `{"choices":[{"delta":{"content":%q}}]}`, words))
			for _, event := range events {
				err = errors.Join(err, m.emit(event))
			}
			shown := board.Now(room)
			if err != nil || len(shown) != 1 || shown[0].Text != words || shown[0].Stream != m.t.outputID("message", 0).message {
				t.Fatalf("stream %t: followers see %+v, %v; want %q", stream, shown, err, words)
			}
		}
	}
}
