package edge

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// news keeps what the edge knows of the cluster's nodes: which core nodes may sign, where they
// are, and which nodes were revoked. Neighbours and clients are judged by it while the core is away.
// A core that was restored from a backup gets these records back from its edges, and the requests to erase in all spaces too.
type news struct {
	records *credentials.Records
	ask     func(ctx context.Context, subject string, data []byte) ([]byte, error)
	moved   func() // there are new records
	// certified takes a new certificate of this node, and that of its issuer.
	certified func(certificate, issuer []byte)
	log       *slog.Logger
	nodes     trust.Fetch    // owned by Run
	erasures  trust.Fetch    // likewise
	due       lifecycle.Bell // has a value when there may be something new; closed by nobody
	// heard counts the reasons to ask, and settled is its value when the last exchange that succeeded began.
	heard, settled atomic.Uint64
	linked         atomic.Uint64 // the value of heard when the link last came up
}

const (
	newsEvery   = time.Hour       // questions without a reason
	newsSpread  = 2 * time.Second // all edges hear of something new at the same time
	newsAgain   = time.Second     // after a question that failed; it doubles up to newsEvery
	newsTimeout = 10 * time.Second
)

// hear has the news asked for soon. It does not wait.
func (n *news) hear() {
	n.heard.Add(1)
	n.due.Ring()
}

// linkUp has the records compared with those of the core node that the edge has reached.
func (n *news) linkUp() {
	n.linked.Store(n.heard.Add(1))
	n.due.Ring()
}

// comparing is [protocol.NodeReport.Comparing].
func (n *news) comparing() bool { return n.settled.Load() < n.linked.Load() }

// Unsent implements [authn.TrustExchange]. An exchange that has succeeded leaves nothing unsent.
func (n *news) Unsent() (records int, comparing bool) { return 0, n.heard.Load() != n.settled.Load() }

// Lacks implements [authn.TrustExchange].
func (n *news) Lacks() string { return "" }

// CatchUp implements [authn.TrustExchange]. An edge's backup does not wait for the link.
func (n *news) CatchUp(context.Context) error { return nil }

// Refill implements [authn.TrustExchange].
func (n *news) Refill() { n.hear() }

// Run asks until ctx ends.
func (n *news) Run(ctx context.Context) error {
	tick := time.NewTicker(newsEvery)
	defer tick.Stop()
	for again := newsAgain; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		case <-n.due:
		}
		if err := lifecycle.Sleep(ctx, rand.N(newsSpread)); err != nil {
			return err
		}
		heard := n.heard.Load()
		err := n.fetch(ctx)
		if err == nil {
			n.settled.Store(heard)
		}
		if err != nil && ctx.Err() == nil {
			n.log.Debug("news of the cluster's nodes not heard", slog.Any("error", err))
		}
		if err == nil || errors.Is(err, link.ErrDown) { // asked again when the link is up
			again = newsAgain
			tick.Reset(newsEvery)
		} else { // the news may be a revocation
			tick.Reset(again)
			again = min(2*again, newsEvery)
		}
	}
}

// fetch takes the records that this edge lacks, and sends back those that the core lacks.
func (n *news) fetch(ctx context.Context) error {
	told, unkept, err := n.take(ctx, &n.nodes)
	if err != nil {
		return errors.Join(unkept, err)
	}
	if unkept == nil && len(told.Certificate) > 0 {
		n.certified(told.Certificate, told.Issuer)
	} else if unkept == nil && len(told.Narrower) > 0 {
		n.certified(told.Narrower, told.Issuer)
	}
	if err := n.sendBack(ctx, &n.nodes); err != nil {
		return errors.Join(unkept, err)
	}
	return errors.Join(unkept, n.fetchErasures(ctx, told))
}

// fetchErasures is fetch for the requests to erase in all spaces. It sends nothing if an answer shows that both sides have the same.
func (n *news) fetchErasures(ctx context.Context, told trust.NewsTold) error {
	differ := false
	n.records.Read(func(b *trust.Ledger) { differ = b.ErasuresDiffer(told) })
	if !differ {
		return nil
	}
	_, unkept, err := n.take(ctx, &n.erasures)
	if err == nil {
		err = n.sendBack(ctx, &n.erasures)
	}
	return errors.Join(unkept, err)
}

// take gets the records of a list that this edge lacks, and returns the last answer. unkept is for records that were not written
// down: the exchange goes on when this edge's disk is full.
func (n *news) take(ctx context.Context, exchange *trust.Fetch) (told trust.NewsTold, unkept, err error) {
	var ask trust.NewsAsk
	n.records.Read(func(b *trust.Ledger) { ask = exchange.Begin(b) })
	for more := true; more && err == nil; {
		if told, err = n.question(ctx, ask); err != nil {
			break
		}
		added, failed := n.records.Add(told.All()...)
		if added > 0 {
			n.moved()
		}
		unkept = errors.Join(unkept, failed)
		n.records.Read(func(b *trust.Ledger) { ask, more, err = exchange.Next(b, told) })
	}
	return told, unkept, err
}

// sendBack gives the core the records of a list that it lacks.
func (n *news) sendBack(ctx context.Context, exchange *trust.Fetch) error {
	var asks []trust.NewsAsk
	n.records.Read(func(b *trust.Ledger) { asks = exchange.Returns(b) })
	for _, ask := range asks {
		if _, err := n.question(ctx, ask); err != nil {
			return err
		}
	}
	return nil
}

func (n *news) question(ctx context.Context, ask trust.NewsAsk) (told trust.NewsTold, err error) {
	question, err := json.Marshal(ask)
	if err != nil {
		return told, err
	}
	ctx, cancel := context.WithTimeout(ctx, newsTimeout)
	defer cancel()
	answer, err := n.ask(ctx, trust.NewsSubject, question)
	if err == nil {
		err = json.Unmarshal(answer, &told)
	}
	return told, err
}

// tellSent says that the core has all that this edge wrote, which was retired.
func (n *news) tellSent(ctx context.Context) error {
	var ask trust.NewsAsk
	n.records.Read(func(b *trust.Ledger) { ask = b.Ask() })
	ask.Sent = true
	_, err := n.question(ctx, ask)
	return err
}
