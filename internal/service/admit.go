package service

import (
	"context"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// Admitter decides whether a write is carried out. A [Service] that is one too
// is asked before the body is read. It may let the write wait for a moment.
// leave is called in the end, or earlier by [Committed]; a second call does
// nothing. standings are of the quotas, whatever the outcome. Errors are
// [*RateError], [refusal.ErrOverloaded], [refusal.ErrMemoryReserve] and [refusal.ErrDiskReserve].
type Admitter interface {
	Admit(ctx context.Context, space, client string, class intake.Class) (
		leave func(), standings []intake.Standing, err error)
}

// ModelQuota bounds the tokens of models that each customer uses.
type ModelQuota interface {
	// AdmitModelUse counts the input of a request, or returns a [*RateError] if the client has used up its quota.
	AdmitModelUse(client string, tokens int) error
	// ChargeModelUse counts the output of a request that was admitted.
	ChargeModelUse(client string, tokens int)
}

// RateError refuses a request that is over a quota.
type RateError struct {
	Scope intake.Scope
	Wait  time.Duration // after which it would go through
}

func (e *RateError) Error() string {
	return fmt.Sprintf("the quota of the %s is used up; the next request goes through in %v",
		e.Scope, e.Wait.Round(time.Millisecond))
}

// Unwrap gives the class.
func (e *RateError) Unwrap() error { return refusal.ErrRate }

// leaveKey is where a request's context has its leave.
type leaveKey struct{}

// Admitted gives the context of a write that may be carried out until leave is called.
func Admitted(ctx context.Context, leave func()) context.Context {
	return context.WithValue(ctx, leaveKey{}, leave)
}

// Committed says that a write has had its turn at the store: what it waits for
// now takes nobody's place.
func Committed(ctx context.Context) {
	if leave, ok := ctx.Value(leaveKey{}).(func()); ok {
		leave()
	}
}

type briefKey struct{}

// Brief reports whether the answer to a write needs no [Answer.Document] and only the ids of messages, and changes need no
// versions. A session or a message that is read alone then comes without its context or content, so no file has to be
// fetched for it. A status has no versions.
func Brief(ctx context.Context) bool { return ctx.Value(briefKey{}) != nil }

// Host is a [Service] that also carries spaces for visiting clients: it fetches a
// space when somebody first asks for it.
type Host interface {
	// Visit has a space carried until leave is called, and waits, within bounds,
	// until what the core shows of it is here. seen is when the copy was current
	// last, zero if it is now. With the code space_away there is no copy. id is the session
	// that is asked for, if it is one.
	Visit(ctx context.Context, space, id string) (seen time.Time, leave func(), err error)
	// MayLack reports whether a session may be among what the node still has to fetch.
	MayLack(space, id string) bool
	// Prefetch has a space fetched for somebody who is about to come, and reports
	// whether the session is here already.
	Prefetch(ctx context.Context, space, id string) (here bool, err error)
}

// WithBrief returns a context for which [Brief] is true.
func WithBrief(ctx context.Context) context.Context { return context.WithValue(ctx, briefKey{}, true) }

type allEdgesKey struct{}

// WithAllEdges returns a context in which [Status.Edges] has the edges of all regions.
func WithAllEdges(ctx context.Context) context.Context {
	return context.WithValue(ctx, allEdgesKey{}, true)
}

// AllEdges reports whether a context comes from [WithAllEdges].
func AllEdges(ctx context.Context) bool { return ctx.Value(allEdgesKey{}) != nil }

type feedKey struct{}

// WithFeed returns a context in which [Service.Changes] reads for a change feed. The feed also gets the
// expired and replaced content that it has not delivered yet.
func WithFeed(ctx context.Context, feed changefeed.ID) context.Context {
	return context.WithValue(ctx, feedKey{}, feed)
}

// FeedOf returns the feed that [WithFeed] has put into a context, or one without a name.
func FeedOf(ctx context.Context) changefeed.ID {
	feed, _ := ctx.Value(feedKey{}).(changefeed.ID)
	return feed
}

type asStoredKey struct{}

// WithAsStored returns a context for which [Service.Messages] reads only the node's store, and fetches nothing. Large
// values stay references (see package large), content that was left at the core is [session.ErrHistoryAway] at once, and
// the messages tell neither their durability nor their missing files.
func WithAsStored(ctx context.Context) context.Context {
	return context.WithValue(ctx, asStoredKey{}, true)
}

// AsStored reports whether a context comes from [WithAsStored].
func AsStored(ctx context.Context) bool { return ctx.Value(asStoredKey{}) != nil }

type closingCountKey struct{}

// WithClosingCount returns a context for which [Service.Session] and [Service.Sessions] count closing messages. That
// takes a scan for each session, so other reads do without it.
func WithClosingCount(ctx context.Context) context.Context {
	return context.WithValue(ctx, closingCountKey{}, true)
}

// WantsClosingCount reports whether a context comes from [WithClosingCount].
func WantsClosingCount(ctx context.Context) bool { return ctx.Value(closingCountKey{}) != nil }

type reserverKey struct{}

// WithReserver returns a context for which the node calls reserve before it reads a large value into memory. An error of
// reserve ends the read.
func WithReserver(ctx context.Context, reserve func(bytes int) error) context.Context {
	return context.WithValue(ctx, reserverKey{}, reserve)
}

// Reserver returns the function of [WithReserver], or nil.
func Reserver(ctx context.Context) func(bytes int) error {
	reserve, _ := ctx.Value(reserverKey{}).(func(int) error)
	return reserve
}
