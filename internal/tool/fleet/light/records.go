package light

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol"
)

// The pauses are those of a real edge.
const (
	recordsSpread  = 2 * time.Second // before an exchange, because all edges hear of a new record at once
	recordsAgain   = time.Second     // after an exchange that failed; it doubles
	recordsTimeout = 10 * time.Second
)

// errUnanswered marks the failure of an exchange that the shop tries again.
var errUnanswered = errors.New("no answer")

// records keeps the trust records of a shop up to date, with the exchange of a real edge. They stay in memory.
type records struct {
	link     *link.Link
	counts   *Counts
	exchange trust.Fetch // owned by run
	due      lifecycle.Bell
	// heard counts the reasons to ask, and settled is its value when the last exchange that succeeded began.
	heard, settled atomic.Uint64

	mu     sync.Mutex // guards ledger
	ledger *trust.Ledger
}

// Revocations returns how many revocations of tokens the shop has, and whether it has no reason to ask for more.
func (e *Edge) Revocations() (count int, settled bool) {
	r := &e.records
	settled = r.heard.Load() == r.settled.Load()
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.ledger.RevokedTokens()), settled
}

func (r *records) voucherSigners() []protocol.SignerID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ledger.VoucherSigners()
}

// hear has the shop ask soon. It does not wait.
func (r *records) hear() {
	r.heard.Add(1)
	r.due.Ring()
}

func (r *records) run(ctx context.Context) error {
	var retry <-chan time.Time
	for again := recordsAgain; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.due:
		case <-retry:
		}
		if err := lifecycle.Sleep(ctx, rand.N(recordsSpread)); err != nil {
			return err
		}
		heard := r.heard.Load()
		switch err := r.fetch(ctx); {
		case err == nil:
			r.settled.Store(heard)
			retry, again = nil, recordsAgain
		case errors.Is(err, link.ErrDown): // the shop asks when the link is up
			retry, again = nil, recordsAgain
		case errors.Is(err, errUnanswered):
			retry, again = time.After(again), 2*again
		default:
			return err
		}
	}
}

// fetch takes the records that the shop lacks, and sends back those that the core lacks.
func (r *records) fetch(ctx context.Context) error {
	r.mu.Lock()
	ask := r.exchange.Begin(r.ledger)
	r.mu.Unlock()
	for more := true; more; {
		told, err := r.question(ctx, ask)
		if err != nil {
			return err
		}
		ask, more, err = r.take(told)
		if err != nil {
			return err
		}
	}
	r.mu.Lock()
	returns := r.exchange.Returns(r.ledger)
	r.mu.Unlock()
	for _, ask := range returns {
		if _, err := r.question(ctx, ask); err != nil {
			return err
		}
	}
	return nil
}

// take adds the records of an answer, and returns the next question if there is one.
func (r *records) take(told trust.NewsTold) (next trust.NewsAsk, more bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, record := range told.All() {
		if _, err := r.ledger.Add(record); err != nil {
			return next, false, fmt.Errorf("the core sends a bad trust record: %w", err)
		}
	}
	next, more, err = r.exchange.Next(r.ledger, told)
	if err != nil { // the shop may have moved to another core node meanwhile
		return next, false, fmt.Errorf("%w: %w", errUnanswered, err)
	}
	return next, more, nil
}

func (r *records) question(ctx context.Context, ask trust.NewsAsk) (told trust.NewsTold, err error) {
	question, err := json.Marshal(ask)
	if err != nil {
		return told, err
	}
	ctx, cancel := context.WithTimeout(ctx, recordsTimeout)
	defer cancel()
	answer, err := r.link.Request(ctx, trust.NewsSubject, question)
	if err != nil {
		return told, fmt.Errorf("%w: %w", errUnanswered, err)
	}
	r.counts.RecordBytes.Add(int64(len(answer)))
	err = json.Unmarshal(answer, &told)
	return told, err
}
