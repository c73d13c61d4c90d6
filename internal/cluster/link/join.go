package link

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/replies"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Join makes the node whose data directory this is a member of the cluster that made the
// invitation; name may be empty. It asks the core node that answers first, and the next one if
// that node cannot decide. It uses the proxy that the environment names.
func Join(ctx context.Context, data, invitation, name string) (*credentials.Set, error) {
	return JoinWith(ctx, data, invitation, name, trust.Needs{}, false)
}

// JoinWith is [Join] for a node that needs something of the invitation. After [trust.ErrUnfit] the invitation is unspent.
// keepsStore is [credentials.Joining.KeepsStore].
func JoinWith(ctx context.Context, data, invitation, name string, needs trust.Needs, keepsStore bool) (*credentials.Set, error) {
	i, err := trust.DecodeInvitation(invitation)
	if err != nil {
		return nil, err
	}
	if own, err := credentials.Joined(data, i); own != nil || err != nil {
		return own, err
	}
	j, err := credentials.NewJoining(data, i)
	if err != nil {
		return nil, err
	}
	j.KeepsStore = keepsStore
	ask, err := j.Ask(name)
	if err != nil {
		return nil, err
	}
	ask.Needs = needs
	question, err := json.Marshal(ask)
	if err != nil {
		return nil, err
	}
	var root atomic.Pointer[x509.Certificate] // the same at all core nodes: the invitation has its fingerprint
	d := newDialer(ctx, credentials.ToJoin(i, root.Store), ProxyFromEnvironment())
	told, err := askAround(ctx, d, i, question)
	for round := 1; round < joinRounds && errors.Is(err, errUndecided); round++ {
		if lifecycle.Sleep(ctx, joinPause) != nil {
			return nil, err
		}
		var again error
		told, again = askAround(ctx, d, i, question)
		if again == nil || ctx.Err() == nil { // else the earlier error says more
			err = again
		}
	}
	if err != nil {
		return nil, err
	}
	j.Root = root.Load()
	return j.Take(told)
}

// When a core node has just failed, the others need some seconds to elect a leader.
const (
	joinRounds = 10
	joinPause  = time.Second
)

var errUndecided = errors.New("it cannot decide now")

// askAround asks the core nodes of an invitation in the order in which they answer, until one decides.
func askAround(ctx context.Context, d dialer, i trust.Invitation, question []byte) (told trust.JoinTold, failed error) {
	for left := i.Cores; len(left) > 0; {
		c, won, errs := firstOf(ctx, left, addressHeadStart, func(ctx context.Context, addr string) (*dialled, error) {
			c, err := d.dial(ctx, addr)
			if err != nil {
				return nil, connectError(addr, err)
			}
			return c, nil
		}, (*dialled).discard)
		if won < 0 {
			return told, errors.Join(failed, errors.Join(errs...))
		}
		addr := left[won]
		left = slices.Delete(slices.Clone(left), won, won+1) // attempts that lost may still read the old one
		answer, err := askToJoin(ctx, c, addr, i, question, len(left) > 0)
		if err == nil {
			return answer, nil
		}
		failed = errors.Join(failed, err)
	}
	return told, failed
}

// joinPatience is how long one core node may take to answer while others are left to ask.
const joinPatience = 7 * time.Second

// askToJoin asks one core node. Its answer is an error if another core node may know better: this
// one has no quorum, or has not heard of the invitation yet. Asking again is safe, because the
// same key gets the same certificate.
func askToJoin(ctx context.Context, c *dialled, addr string, i trust.Invitation, question []byte, others bool) (told trust.JoinTold, err error) {
	if others {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, joinPatience+c.wire.slack())
		defer cancel()
	}
	answer, err := Question{
		Addr: addr, Token: i.IDText(), Inbox: trust.JoinInbox(i.IDText()), Data: question,
		Subject: func(core string) string { return trust.JoinSubject(core, i.IDText()) },
	}.askOver(ctx, c)
	if err != nil {
		return told, err
	}
	if err := json.Unmarshal(answer, &told); err != nil {
		return told, fmt.Errorf("answer of %s: %w", addr, err)
	}
	switch err := told.Err(); {
	case errors.Is(err, trust.ErrUnknownInvitation):
		return told, fmt.Errorf("core node at %s: %w", addr, err)
	case err != nil && trust.JoinCode(err) == "":
		return told, fmt.Errorf("core node at %s: %w: %w", addr, errUndecided, err)
	}
	return told, nil
}

// A core node that is about to start is waited for.
const (
	administerTries = 10
	administerPause = 500 * time.Millisecond
)

// Administer asks the core node whose data directory this is.
func Administer(ctx context.Context, data string, ask trust.AdminAsk) (told trust.AdminTold, err error) {
	own, err := credentials.Load(data)
	if err != nil {
		return told, err
	}
	for try := 1; ; try++ {
		told, err = administer(ctx, own, data, ask)
		_, refused := errors.AsType[*refusedError](err)
		if err == nil || refused || errors.Is(err, replies.ErrFailed) || try == administerTries {
			return told, err
		}
		if lifecycle.Sleep(ctx, administerPause) != nil {
			return told, err
		}
	}
}

// refusedError is an answer: asking again would give the same.
type refusedError struct{ why string }

func (e *refusedError) Error() string { return e.why }

func administer(ctx context.Context, own *credentials.Set, data string, ask trust.AdminAsk) (told trust.AdminTold, err error) {
	addr, err := credentials.AddressOf(data)
	if err != nil {
		return told, err
	}
	question, err := json.Marshal(ask)
	if err != nil {
		return told, err
	}
	answer, err := Ask(ctx, Question{
		Addr: addr, TLS: own.ToCore(), Inbox: trust.AdminInbox(own.Who.Name), Subject: trust.AdminSubject, Data: question,
	})
	if err != nil {
		return told, err
	}
	if err = json.Unmarshal(answer, &told); err == nil && told.Error != "" {
		err = &refusedError{told.Error}
	}
	return told, err
}
