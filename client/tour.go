package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net/url"
	"strings"
	"time"
)

// tour is the way of one call, or of one who follows, from node to node.
type tour struct {
	node       int32
	try, tries int           // attempts made and allowed; tries is 0 for no limit
	queued     bool          // the tour ends after one round, unless it doubts a refusal
	rounds     int           // that have ended since something last went well
	after      time.Duration // the longest wait that a node of this round asked for
	renewed    bool          // a try was repeated after a 401
	round
}

// round is what the nodes have answered since the tour last came to each of them.
type round struct {
	asked                       int
	unheard, away, unauthorized error
}

// newTour starts at the node in use. While that is a spare, one call in each returnAfter starts at the first node.
func (c *Client) newTour(tries int) tour {
	t := tour{node: c.at.Load(), tries: tries}
	left := c.leftAt.Load()
	if t.node != 0 && time.Since(*left) >= returnAfter && c.leftAt.CompareAndSwap(left, new(time.Now())) {
		t.try = -int(t.node) // the way back to the spare uses none of the tries
		t.node = 0
	}
	return t
}

// run makes attempts until one succeeds or an error stands.
func (t *tour) run(ctx context.Context, c *Client, attempt func(node string) error) error {
	for {
		t.try++
		err := attempt(c.nodes[t.node])
		if err == nil && t.node == 0 {
			c.at.Store(0)
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		if over := t.failed(c, err); over != nil {
			return over
		}
		if t.tries > 0 && t.try >= t.tries {
			return err
		}
		if stop := c.wait(ctx, t.pauseAfter(err)); stop != nil {
			return fmt.Errorf("%w, after %w", stop, err)
		}
	}
}

// patience returns how long the next attempt may go without progress.
func (t *tour) patience(ctx context.Context, c *Client, call *Call) time.Duration {
	if wait := call.requestedWait(); wait > 0 || t.asked == len(c.nodes)-1 {
		return answerPatience + wait
	}
	patience := answerPatience
	if call.seen != nil && t.rounds == 0 {
		patience = sparePatience
	}
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, time.Until(deadline)/2)
	}
	return max(patience, call.usualWait(c.nodes[t.node]))
}

// requestedWait returns how long a long poll asks the node to hold it. The node refuses a value that is no duration.
func (c *Call) requestedWait() time.Duration {
	_, rest, _ := strings.Cut(c.Path, "?")
	query, _ := url.ParseQuery(rest)
	wait, _ := time.ParseDuration(query.Get("wait"))
	return max(wait, 0)
}

// usualWait returns how long a healthy node with the default configuration may hold the call, with a margin.
func (c *Call) usualWait(node string) (wait time.Duration) {
	if c.Durability == "core" || c.Durability == "remote" {
		wait += 3 * time.Second
	}
	if c.version(node) != "" {
		wait += 6 * time.Second
	}
	return wait
}

// failed notes an error of the present node and goes on to the next. It returns
// the error that stands, if one does.
func (t *tour) failed(c *Client, err error) error {
	switch judge(err) {
	case giveUp:
		return err
	case retry:
		if t.queued {
			return err
		}
		t.rounds++
		return nil
	case newToken:
		if c.Token != nil && !t.renewed {
			t.renewed = true
			return nil
		}
		if !IsCode(t.unauthorized, "token_expired") { // a spare's token_invalid tells less
			t.unauthorized = err
		}
		c.leave(t.node)
	case failover:
		t.away = err
		c.leave(t.node)
	case askOthers:
		if !t.queued || !IsCode(t.unheard, "session_not_found") { // an outbox can act on that code
			t.unheard = clearer(t.unheard, err)
		}
	}
	t.node = c.after(t.node)
	t.asked++
	if t.asked < len(c.nodes) {
		return nil
	}
	return t.endRound()
}

// endRound returns the error that stands now that all nodes were asked, or nil for another round.
func (t *tour) endRound() error {
	last := t.round
	t.round = round{}
	t.rounds++
	switch {
	case last.away == nil:
		return cmp.Or(last.unheard, last.unauthorized)
	case last.unheard != nil && t.rounds >= unheardRounds:
		return errors.Join(last.unheard, last.away)
	case t.queued && !blames(last.unheard):
		return errors.Join(last.away, last.unheard, last.unauthorized)
	}
	return nil
}

// pause is short before the next node, and grows before all are asked again.
func (t *tour) pause() time.Duration {
	if t.asked > 0 {
		return backoff(0)
	}
	return backoff(t.rounds)
}

// pauseAfter is pause after an error with which the node asked to wait. The wait holds for that
// node only: other nodes are asked first.
func (t *tour) pauseAfter(err error) time.Duration {
	t.after = max(t.after, askedWait(err))
	if t.asked > 0 && IsCode(err, spaceElsewhere) {
		return 0 // nothing has failed, and each call for the space comes this way
	}
	if t.asked > 0 && judge(err) != retry {
		return t.pause()
	}
	asked := t.after
	t.after = 0
	return max(asked, t.pause())
}

// leave has everybody who uses the node use the next one.
func (c *Client) leave(node int32) {
	if node == 0 {
		c.leftAt.Store(new(time.Now()))
	}
	c.at.CompareAndSwap(node, c.after(node))
}

func (c *Client) after(node int32) int32 { return (node + 1) % int32(len(c.nodes)) }

// backoff gives a pause of between half and all of a bound that doubles.
func backoff(rounds int) time.Duration {
	bound := longestPause
	if rounds < 7 {
		bound = min(firstPause<<rounds, longestPause)
	}
	return bound/2 + mathrand.N(bound/2)
}

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
