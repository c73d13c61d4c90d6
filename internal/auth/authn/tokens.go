// Package authn tells who a client is. It checks, makes and revokes tokens without asking another node, and keeps the
// revocations and the last trusted time on the disk. It also reports the cluster's trust records to the node's
// inventory.
//
// Package token has the format of a token, and package provider checks those of identity providers. What a client may
// do is decided by [service.Permit].
package authn

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/provider"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
)

const (
	tokensKnown  = 16 << 20         // bytes of tokens that are remembered as checked; each open connection asks for its token every second
	tokensTaken  = 10_000           // revocations that are kept
	timeKeptFor  = 10 * time.Minute // after which the trusted time is written again
	tokensFile   = "tokens.json"    // in the directory of credentials
	lookAtTokens = time.Minute      // between two looks at what is to be kept
)

// Limits of the rate at which a node makes tokens.
const (
	TokensPerSecond = 100  // for the clients of one subject
	TokensAtOnce    = 1000 // after a pause
	// TokenFamilyShare is how many times as much all clients get together whose tokens descend from the same token. Without
	// this limit a token with actors could multiply its rate by taking other subjects.
	TokenFamilyShare = 10
)

// Tokens checks and makes the tokens of clients. It asks nobody: the keys of the cluster's
// issuers are here, and what was revoked.
type Tokens struct {
	own     *credentials.Set
	moment  func() clocksync.Moment
	elapsed func() time.Duration
	log     *slog.Logger
	dir     string

	providers atomic.Pointer[providers]
	// share tells the cluster of a revocation; nil at an edge, where ask puts a
	// [trust.RevokeAsk] to the core.
	share func(context.Context, token.Revocation) error
	ask   func(context.Context, []byte) ([]byte, error)

	exchange TrustExchange // nil: the node is alone

	files       []*tokenFile
	nodeRevoked func() bool
	madeForFile func(*token.Claims)
	renewing    sync.Mutex // held while a file is renewed; taken before mu

	rereading sync.Mutex // keeps an older list of revocations from replacing a newer one

	mu         sync.Mutex // guards what follows
	known      map[[sha256.Size]byte]knownToken
	knownBytes int
	trusted    map[string][]crypto.PublicKey // see lookUpKeys
	issuers    uint64                        // how often trusted has changed
	kept       keptTokens
	revoked    token.Revoked // by the whole cluster, and by this node alone
	time       token.Vouched
	written    time.Time // the last time that was to be written to the disk
	making     *intake.Buckets
}

// knownToken is a token whose signature was checked.
type knownToken struct {
	claims *token.Claims
	bytes  int
	under  basis
}

// basis is what the check of a token depends on. A token is checked again when that has changed.
type basis struct {
	placed     *region.Map
	issuers    uint64 // [Tokens.issuers]
	configured *providers
	providers  uint64 // [provider.Set.KeyChanges]
	timed      bool   // a source vouched for the time; without one, dates in the future cannot be refused
}

// keptTokens is what outlives a restart.
type keptTokens struct {
	token.Floor                    // tokens that had expired by then stay so
	Revoked     []token.Revocation `json:"revoked,omitempty"`
}

// Clock is the node's clock.
type Clock interface {
	// Moment returns the corrected time with its bound.
	Moment() clocksync.Moment
	// Elapsed returns the machine's monotonic time.
	Elapsed() time.Duration
	// OnCoreTime names what is told each time that a core node gives.
	OnCoreTime(func(at time.Time, vouched bool))
}

// Open reads what the node's data directory has about tokens.
func Open(own *credentials.Set, data string, issuers []provider.Config, clock Clock, log *slog.Logger) (*Tokens, error) {
	t := &Tokens{own: own, moment: clock.Moment, elapsed: clock.Elapsed, log: log,
		dir: filepath.Join(data, credentials.Dir), known: map[[sha256.Size]byte]knownToken{}}
	if err := t.UseProviders(issuers); err != nil {
		return nil, err
	}
	t.making = intake.NewBuckets(intake.Quotas{
		intake.OfClient: {Rate: TokensPerSecond, Burst: TokensAtOnce},
		intake.OfSpace:  {Rate: TokenFamilyShare * TokensPerSecond, Burst: TokenFamilyShare * TokensAtOnce}, // here a family
	})
	if err := t.addRestoredRecords(data); err != nil {
		return nil, err
	}
	if err := t.readKept(); err != nil {
		return nil, err
	}
	t.resumeTime()
	if err := credentials.TakeRestored(data, credentials.RestoredTokens, t.addRestored); err != nil {
		return nil, fmt.Errorf("revoked tokens of the backup: %w", err)
	}
	t.Reread()
	clock.OnCoreTime(t.hearCore)
	return t, nil
}

// readKept reads what an earlier run has kept about tokens, if anything.
func (t *Tokens) readKept() error {
	name := filepath.Join(t.dir, tokensFile)
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, &t.kept)
	}
	if err != nil {
		return fmt.Errorf("revoked tokens: %s: %w", name, err)
	}
	return nil
}

// addRestored keeps the revocations of a backup beside those that the node has.
func (t *Tokens) addRestored(lines [][]byte) error {
	kept := keptTokens{Floor: t.kept.Floor, Revoked: slices.Clone(t.kept.Revoked)}
	for _, line := range lines {
		var r token.Revocation
		if err := json.Unmarshal(line, &r); err != nil {
			return err
		}
		if !slices.ContainsFunc(kept.Revoked, func(other token.Revocation) bool { return sameRevocation(other, r) }) {
			kept.Revoked = append(kept.Revoked, r)
		}
	}
	return t.keep(kept)
}

// ShareRevocations has share tell the cluster of revoked tokens; it is called before Run.
func (t *Tokens) ShareRevocations(share func(context.Context, token.Revocation) error) {
	t.share = share
}

// PassRevocations has ask put a [trust.RevokeAsk] to the core; it is called before Run.
func (t *Tokens) PassRevocations(ask func(context.Context, []byte) ([]byte, error)) { t.ask = ask }

// Run keeps the trusted time on the disk until ctx ends.
func (t *Tokens) Run(ctx context.Context) error {
	defer t.keepTime(0)
	return lifecycle.Every(ctx, lookAtTokens, func() {
		t.mu.Lock()
		t.lookUpKeys()
		t.forgetExpired()
		t.mu.Unlock()
		t.keepTime(timeKeptFor)
	})
}

// keep writes what outlives a restart. The caller holds the lock.
func (t *Tokens) keep(kept keptTokens) error {
	text, err := json.MarshalIndent(&kept, "", "  ")
	if err != nil {
		return fmt.Errorf("keep revoked tokens: %w", err)
	}
	if err := credentials.WriteFile(t.dir, tokensFile, append(text, '\n')); err != nil {
		return fmt.Errorf("keep revoked tokens: %w", err)
	}
	t.kept = kept
	return nil
}

// verify reports whether the file has the node's own revocations. If not, and with repair, it writes the file anew.
func (t *Tokens) verify(repair bool) (whole bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var stored keptTokens
	text, err := os.ReadFile(filepath.Join(t.dir, tokensFile))
	readable := errors.Is(err, fs.ErrNotExist) || err == nil && json.Unmarshal(text, &stored) == nil
	whole = readable && slices.EqualFunc(stored.Revoked, t.kept.Revoked, sameRevocation)
	if whole || !repair {
		return whole, nil
	}
	return false, t.keep(t.kept)
}

func sameRevocation(a, b token.Revocation) bool {
	return a.ID == b.ID && a.Subject == b.Subject && a.Before.Equal(b.Before) && a.Until.Equal(b.Until) && a.Order == b.Order
}

// lookUpKeys finds, by region, the keys whose tokens hold here: those of the issuers, whose certificates are checked for
// that, and that of this node. The caller holds the lock.
func (t *Tokens) lookUpKeys() {
	keys := map[string][]crypto.PublicKey{t.own.Rights().Region: {t.own.Key.Public()}}
	for _, issuer := range t.own.Issuers() {
		by := trust.RegionOf(issuer)
		keys[by] = append(keys[by], issuer.PublicKey)
	}
	if !reflect.DeepEqual(keys, t.trusted) {
		t.trusted = keys
		t.issuers++
	}
}

// checkOwn checks a token that a node of the cluster has made, and finds out in which region that was.
func (t *Tokens) checkOwn(text string, keys map[string][]crypto.PublicKey, placed *region.Map, now token.Clock) (token.Claims, error) {
	var insiders []crypto.PublicKey
	for by, list := range keys {
		if !placed.Guards(t.own.Rights().Region, by) {
			insiders = append(insiders, list...)
			continue
		}
		c, err := token.Check(text, list, t.own.Who.Cluster, now)
		if !errors.Is(err, token.ErrInvalid) {
			c.Outsider = &token.Outsider{Region: by, Map: placed}
			return c, err
		}
	}
	return token.Check(text, insiders, t.own.Who.Cluster, now)
}

// forgetExpired frees the memory of tokens that are over. The caller holds the lock.
func (t *Tokens) forgetExpired() {
	now := t.clock()
	maps.DeleteFunc(t.known, func(_ [sha256.Size]byte, k knownToken) bool {
		over := now.Passed(k.claims.Expires)
		if over {
			t.knownBytes -= k.bytes
		}
		return over
	})
}

// remember keeps a checked token, in the place of arbitrary others if there is no room. The caller holds the lock.
func (t *Tokens) remember(name [sha256.Size]byte, k knownToken) {
	if _, ok := t.known[name]; ok {
		t.known[name] = k // it may have been checked under a newer basis
		return
	}
	t.knownBytes += k.bytes
	for other, old := range t.known {
		if t.knownBytes <= tokensKnown {
			break
		}
		delete(t.known, other)
		t.knownBytes -= old.bytes
	}
	t.known[name] = k
}

// Check implements [service.Tokens].
func (t *Tokens) Check(text string) (*token.Claims, error) {
	c, err := t.check(text)
	if err == nil {
		return c, nil
	}
	if errors.Is(err, token.ErrExpired) {
		t.keepExpired(c.Expires)
		if failed := t.renewExpired(text); failed != nil {
			return nil, fmt.Errorf("its file is not renewed, see the node's status: %w", err)
		}
	}
	return nil, err
}

// check also returns the claims with [token.ErrExpired].
func (t *Tokens) check(text string) (*token.Claims, error) {
	name, configured := sha256.Sum256([]byte(text)), t.providers.Load()
	t.mu.Lock()
	moment := t.moment()
	c, now := t.known[name].claims, t.time.See(moment, t.elapsed())
	keys, under := t.trusted, basis{t.own.Map(), t.issuers, configured, configured.KeyChanges(), moment.Known && moment.Trust != clocksync.Unsynced}
	if t.known[name].under != under {
		c = nil
	}
	t.mu.Unlock()
	if c == nil {
		read, err := configured.Check(text, t.own.Who.Cluster, now, func() (token.Claims, error) { return t.checkOwn(text, keys, under.placed, now) })
		if err != nil {
			return &read, err
		}
		c = &read
		t.learnTime(text, c, now)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Passed(c.Expires) {
		return c, fmt.Errorf("at %s: %w", c.Expires.Format(time.RFC3339), token.ErrExpired)
	}
	if t.revoked.Hits(c) {
		return nil, fmt.Errorf("of %q: %w", c.Subject, token.ErrRevoked)
	}
	t.remember(name, knownToken{c, len(text), under})
	return c, nil
}

// Make implements [service.Tokens]. What a core node makes holds in the whole cluster.
func (t *Tokens) Make(_ context.Context, c token.Claims) (service.Made, error) {
	if err := t.admit(c.Lineage); err != nil {
		return service.Made{}, err
	}
	key := t.own.Issuer.Key
	if key == nil {
		key = t.own.Key
	}
	c.ID, c.Cluster = "t-"+strings.ToLower(rand.Text()[:20]), t.own.Who.Cluster
	t.mu.Lock()
	c.Order = t.revoked.NextOrder(c.Subject, c.Issued)
	t.mu.Unlock()
	text, err := token.Sign(&c, key, rand.Reader)
	return service.Made{Text: text, ID: c.ID, Here: t.own.Issuer.Key == nil}, err
}

// admit refuses a token that is one too many for its maker, the last of its lineage.
func (t *Tokens) admit(lineage []token.Ancestor) error {
	maker := "" // whoever can read the data directory
	if len(lineage) > 0 {
		maker = lineage[len(lineage)-1].Subject
	}
	family := "subject " + maker // the first token is no part of its family: its descendants must not use up its rate
	if len(lineage) > 1 {
		family = "from " + lineage[0].ID + " " + lineage[0].Subject
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if a := t.making.Take(time.Unix(0, 0).Add(t.elapsed()), family, maker); a.Refused {
		return fmt.Errorf("too many new tokens: %w", &service.RateError{Scope: intake.OfClient, Wait: a.Wait})
	}
	return nil
}

// Revoke implements [service.Tokens]. At a core node it goes for the whole cluster, at an edge
// if the core can be reached and takes by for the token of an administrator.
func (t *Tokens) Revoke(ctx context.Context, r token.Revocation, by string) (here bool, err error) {
	r = t.Dated(r)
	if t.share != nil {
		return false, t.share(ctx, r) // and rereads it then
	}
	if err := t.add(r); err != nil || t.ask == nil {
		return true, err
	}
	if err := t.passOn(ctx, trust.RevokeAsk{Token: by, ID: r.ID, Subject: r.Subject, Order: r.Order}); err != nil {
		t.log.Info("only this node refuses the tokens that were revoked", slog.Any("error", err))
		return true, nil
	}
	return false, nil
}

// Dated says from when and how long a revocation counts. It keeps a higher order that an edge has given it.
func (t *Tokens) Dated(r token.Revocation) token.Revocation {
	now := t.Now().Truncate(time.Second)
	r.Until = now.Add(token.MaxLife)
	if r.ID != "" {
		return r
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	clock, peak := t.clock(), t.time.Peak
	r.Before, r.Order = now, max(r.Order, t.revoked.NextOrder(r.Subject, now))
	if t.ask == nil { // the core may never learn of an edge's revocation, and could then make no token of a higher order
		r.Order = max(r.Order, peak.Unix()) // it covers the tokens from the time when the clock was ahead
	}
	r.Until = time.Unix(r.Order, 0).In(now.Location()).Add(token.MaxLife)
	for _, date := range t.revoked.Dates(r.Subject) {
		at := time.Unix(date, 0)
		if at.After(now) && (!at.After(peak) || clock.Before(at)) {
			r.Corrects = append(r.Corrects, date)
		}
	}
	return r
}

// coreTimeout is how long the core may take to answer for tokens.
const coreTimeout = 5 * time.Second

func (t *Tokens) passOn(ctx context.Context, ask trust.RevokeAsk) error {
	question, err := json.Marshal(ask)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, coreTimeout)
	defer cancel()
	answer, err := t.ask(ctx, question)
	if err != nil {
		return err
	}
	var told trust.RevokeTold
	if err := json.Unmarshal(answer, &told); err != nil {
		return fmt.Errorf("answer to a revocation: %w", err)
	}
	if told.Error != "" {
		return errors.New(told.Error)
	}
	return nil
}

// add keeps a revocation of this node.
func (t *Tokens) add(r token.Revocation) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	kept, clock := keptTokens{Floor: t.kept.Floor}, t.clock()
	for _, old := range t.kept.Revoked {
		if len(t.kept.Revoked) < tokensTaken || !t.lapsed(old, clock) { // only for room, since the time may be ahead
			kept.Revoked = append(kept.Revoked, old)
		}
	}
	if len(kept.Revoked) >= tokensTaken {
		return fmt.Errorf("%d tokens are revoked already; revoke by subject: %w", len(kept.Revoked), refusal.ErrUnavailable)
	}
	kept.Revoked = append(kept.Revoked, r)
	if err := t.keep(kept); err != nil {
		return err
	}
	t.revoked.Add(r)
	return nil
}

// Reread looks up what the cluster has revoked.
func (t *Tokens) Reread() {
	t.rereading.Lock()
	defer t.rereading.Unlock()
	var shared []token.Revocation
	for _, body := range t.own.RevokedTokens() {
		var r token.Revocation
		if err := json.Unmarshal(body, &r); err != nil {
			t.log.Warn("record of a revoked token not read", slog.Any("error", err))
			continue
		}
		shared = append(shared, r)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.revoked = token.Revoked{}
	t.revoked.Add(shared...) // also those that seem to have lapsed: the time may be ahead, and be corrected
	t.revoked.Add(t.kept.Revoked...)
	t.lookUpKeys()
}
