package relay

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/protocol"
)

// Quotas bound what each edge sends up.
type Quotas struct {
	rate  float64 // messages a second; 0: no limit
	bytes int     // a second; likewise

	mu   sync.Mutex // guards what follows
	of   map[string]*intake.Flow
	late uint64
}

// NewQuotas allows each edge rate messages and so many bytes a second; 0 is no limit.
func NewQuotas(rate float64, bytes int) *Quotas {
	return &Quotas{rate: rate, bytes: bytes, of: make(map[string]*intake.Flow)}
}

// Refused is how many messages had to wait.
func (q *Quotas) Refused() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.late
}

// take returns [trust.ErrQuota] for a frame or a signal that has to wait. Other messages are few, and
// an edge cannot do without their answers.
func (q *Quotas) take(now time.Time, name string, m trust.Message) error {
	begins := func(prefix string) bool { return strings.HasPrefix(m.Subject, prefix) }
	if q.rate == 0 && q.bytes == 0 || !begins("cw.op.") && !begins("cw.pack.") && !begins("cw.sig.") {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.of[name] == nil {
		q.of[name] = intake.NewFlow(q.rate, q.bytes, protocol.MaxMessageBytes)
	}
	if !q.of[name].Take(now, len(m.Data)) {
		q.late++
		return fmt.Errorf("%s: %w", name, trust.ErrQuota)
	}
	return nil
}
