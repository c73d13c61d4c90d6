package bus

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// F8: another program fills the disk of the streams, and gives the room back. They take
// messages again by themselves, and have all that they acknowledged.
func TestStreamsOutlastAFullDisk(t *testing.T) {
	t.Parallel()
	dir := storetest.OnSmallDisk(t, "100m")
	if dir == "" {
		return
	}
	b, _ := runBus(t, testConfig(dir))
	keep(t, b, 1, 50)
	stop := storetest.Fill(t, dir)
	try := func(text string) error { // a stream that is given up does not answer
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		_, err := b.js.Publish(ctx, "cw.op.1.s.edge-1", []byte(text))
		return err
	}
	big := strings.Repeat("x", 64<<10) // more than a file's last page holds
	for deadline := time.Now().Add(patience); !b.gaveUp.Load(); {
		if err := try(big); time.Now().After(deadline) {
			t.Fatalf("the server has not given up on the full disk: %v", err)
		}
	}
	stop()
	for deadline := time.Now().Add(patience); ; {
		err := try("again")
		if err == nil {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("there is room, and the stream takes nothing: %v", err)
		}
	}
	keep(t, b, 51, 100)
	got, _ := consume(t, b, 0, Position{}, 100)
	wantRun(t, got, 1, 100)
}
