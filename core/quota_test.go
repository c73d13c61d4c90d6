package core

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/protocol"
)

func TestQuota(t *testing.T) {
	t.Parallel()
	now := time.Unix(2_000_000_000, 0)
	frame := trust.Message{Subject: "cw.op.0.store-42.till-7~a", Data: make([]byte, protocol.MaxMessageBytes)}
	small := trust.Message{Subject: "cw.sig.till-7.store-42.s"}
	q := newQuotas(admission.LimitsConfig{EdgeRate: 2, EdgeBytes: 1 << 10})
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
	if q.refused() != 2 {
		t.Errorf("%d messages had to wait, want 2", q.refused())
	}
}

// TestQuotaDelays: an edge that sends more than it may loses nothing.
func TestQuotaDelays(t *testing.T) {
	t.Parallel()
	coreData := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(coreData, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	f, _ := startCore(t, coreData, "127.0.0.1:0", func(c *Config) { c.Limits.EdgeRate = 1 })
	data, _ := f.join(t, "till-7")
	e, _ := startEdge(t, data, "till-7")
	at, err := client.New("http://" + e.Addr())
	if err != nil {
		t.Fatal(err)
	}
	atCore, err := client.New("http://" + f.Addr())
	if err != nil {
		t.Fatal(err)
	}
	opened := 0
	for ; f.quotas.refused() < 2; opened++ {
		if _, err := at.Session("store-42", fmt.Sprint("s-", opened)).Open(t.Context(), client.Opening{}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range opened {
		await(t, "the core has all", func() bool {
			_, err := atCore.Session("store-42", fmt.Sprint("s-", i)).Document(t.Context())
			return err == nil
		})
	}
}
