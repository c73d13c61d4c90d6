package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// revocations is how many subjects are revoked. The last one must cost a shop no more than twice the first.
const revocations = 20

// revokeTokens revokes the tokens of some leavers. A real shop is switched off during the last revocation.
func (s *stage) revokeTokens(ctx context.Context) (err error) {
	if s.leaver, err = s.tokenFor(ctx, leaver(revocations)); err != nil {
		return err
	}
	if s.stayer, err = s.tokenFor(ctx, "stayer"); err != nil {
		return err
	}
	first, err := s.revoke(ctx, 1, 1)
	if err != nil {
		return err
	}
	if _, err := s.revoke(ctx, 2, revocations-1); err != nil {
		return err
	}
	if err := s.awaitTokens(ctx, http.StatusOK); err != nil {
		return err
	}
	err = s.whileOff(ctx, s.remote(), func() error {
		last, err := s.revoke(ctx, revocations, revocations)
		if err != nil {
			return err
		}
		s.check(last <= 2*first, "a light shop downloaded %d bytes for revocation %d, and %d for the first; want at most twice that",
			last, revocations, first)
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.awaitTokens(ctx, http.StatusUnauthorized); err != nil {
		return err
	}
	s.note("ok: all real nodes refuse the revoked token and take another, also %s, which was off", s.remote().name())
	return s.settle(ctx)
}

func leaver(n int) string { return fmt.Sprintf("leaver-%d", n) }

func (s *stage) tokenFor(ctx context.Context, subject string) (string, error) {
	return s.command(ctx, "token", "create", subject, "--scope", "read:*", "--data", s.cores[0].Data)
}

// revoke revokes the leavers from one number through another, and waits until all light shops know. It returns how many bytes
// each of them has downloaded for that, on average.
func (s *stage) revoke(ctx context.Context, from, through int) (bytes int64, err error) {
	if err := s.awaitRevocations(ctx, from-1); err != nil {
		return 0, err
	}
	began, before := time.Now(), s.counts.RecordBytes.Load()
	for n := from; n <= through; n++ {
		if err := s.administer(ctx, s.cores[0], "token", "revoke", "--subject", leaver(n)); err != nil {
			return 0, err
		}
	}
	if err := s.awaitRevocations(ctx, through); err != nil {
		return 0, err
	}
	s.note("all light shops had revocation %d after %s", through, seconds(time.Since(began)))
	return (s.counts.RecordBytes.Load() - before) / int64(len(s.lights)), nil
}

// awaitRevocations waits until each light shop has so many revocations, and is about to ask for no more.
func (s *stage) awaitRevocations(ctx context.Context, want int) error {
	return s.await(ctx, fmt.Sprintf("the light shops have %d revocations", want), func(context.Context) error {
		behind := 0
		for _, shop := range s.lights {
			if count, settled := shop.Revocations(); count != want || !settled {
				behind++
			}
		}
		if behind > 0 {
			return fmt.Errorf("%d have another number, or still ask", behind)
		}
		return nil
	})
}

// awaitTokens waits until all real nodes answer the last leaver with a status, and serve somebody who stays.
func (s *stage) awaitTokens(ctx context.Context, status int) error {
	for _, n := range s.nodes() {
		path := "/v1/spaces/" + cmp.Or(n.space, sharedSpace) + "/sessions"
		err := s.await(ctx, n.name()+" judges the tokens rightly", func(ctx context.Context) error {
			return errors.Join(n.answers(ctx, path, s.leaver, status), n.answers(ctx, path, s.stayer, http.StatusOK))
		})
		if err != nil {
			return err
		}
	}
	return nil
}
