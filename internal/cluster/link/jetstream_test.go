package link

import (
	"errors"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/protocol"
)

func TestLinkPublishesBatches(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	l := runLink(t, func(c *Config) { c.InProcess = s })
	await(t, l.up, "link up")
	const subject = "cw.op.0.s.edge-1"
	frames := [][]byte{[]byte("one"), []byte("two"), []byte("three")}
	wantLast := func(wantSeq uint64, want string) {
		t.Helper()
		seq, _, data, err := l.SubjectHead(soon(t), "CW_OPS_0", subject)
		if err != nil || seq != wantSeq || string(data) != want {
			t.Fatalf("SubjectHead = %d, %q, %v, want %d, %q", seq, data, err, wantSeq, want)
		}
	}
	if _, _, err := l.PublishFrames(soon(t), subject, frames, "id", 0); Classify(err) != protocol.BatchRefused {
		t.Fatalf("a batch for a stream that takes none: %v, want %v", err, ErrBatchRefused)
	}
	wantLast(0, "")

	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	allow := `{"name":"CW_OPS_0","subjects":["cw.op.0.>"],"allow_atomic":true}`
	if _, err := nc.Request("$JS.API.STREAM.UPDATE.CW_OPS_0", []byte(allow), linkPatience); err != nil {
		t.Fatal(err)
	}
	if seq, _, err := l.PublishFrames(soon(t), subject, frames, "id", 0); err != nil || seq != 3 {
		t.Fatalf("a batch = %d, %v, want 3", seq, err)
	}
	if _, _, err := l.PublishFrames(soon(t), subject, frames, "id", 0); !errors.Is(err, ErrWrongSequence) {
		t.Fatalf("the batch again: %v, want %v", err, ErrWrongSequence)
	}
	wantLast(3, "three")
	if seq, _, err := l.PublishFrames(soon(t), subject, frames[:2], "id", 3); err != nil || seq != 5 {
		t.Fatalf("the next batch = %d, %v, want 5", seq, err)
	}
	wantLast(5, "two")
}
