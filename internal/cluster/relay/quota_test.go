package relay

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

func TestQuota(t *testing.T) {
	t.Parallel()
	now := time.Unix(2_000_000_000, 0)
	frame := trust.Message{Subject: "cw.op.0.store-42.till-7~a", Data: make([]byte, protocol.MaxMessageBytes)}
	small := trust.Message{Subject: "cw.sig.till-7.store-42.s"}
	q := NewQuotas(2, 1<<10)
	for i, c := range []struct {
		after time.Duration
		who   string
		m     trust.Message
		want  error
	}{
		{0, "till-7", frame, nil}, // the largest one passes, and then nothing for a quarter of an hour
		{time.Minute, "till-7", frame, trust.ErrQuota},
		{time.Minute, "till-8", frame, nil},
		{time.Minute, "till-7", trust.Message{Subject: "cw.ask.core-1", Data: frame.Data}, nil},
		{time.Hour, "till-7", frame, nil},
		{time.Hour, "till-7", small, nil},
		{time.Hour, "till-7", small, trust.ErrQuota}, // two a second
		{time.Hour + time.Second, "till-7", small, nil},
	} {
		if err := q.take(now.Add(c.after), c.who, c.m); !errors.Is(err, c.want) {
			t.Errorf("message %d: %v, want %v", i, err, c.want)
		}
	}
	if q.Refused() != 2 {
		t.Errorf("%d messages had to wait, want 2", q.Refused())
	}
}
