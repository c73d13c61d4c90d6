package goredis

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/bsm/redislock"
)

// lockers returns a client of redislock at each edge, once both edges get locks. The library takes its lock in a Lua script.
func lockers(t *testing.T) (sites [2]*redislock.Client) {
	t.Helper()
	one, two := clients(t)
	const patience = 2 * time.Minute // the edges of the tests wait for a silent core for longer than go-redis waits by default
	sites = [2]*redislock.Client{redislock.New(one.WithTimeout(patience)), redislock.New(two.WithTimeout(patience))}
	for i, site := range sites {
		until(t, func() bool {
			_, err := site.Obtain(t.Context(), fmt.Sprint(t.Name(), i), time.Second, nil)
			return err == nil
		})
	}
	return sites
}

func TestRedislockGoesToOneOfTwoSites(t *testing.T) {
	sites := lockers(t)
	for round := range 40 {
		var errs [2]error
		var both sync.WaitGroup
		for i, site := range sites {
			both.Go(func() { _, errs[i] = site.Obtain(t.Context(), fmt.Sprint("redislock:order-", round), time.Minute, nil) })
		}
		both.Wait()
		if errs[0] != nil && errs[1] != nil || !errors.Is(errors.Join(errs[:]...), redislock.ErrNotObtained) {
			t.Fatalf("round %d: the sites get %v, want the lock at one, and ErrNotObtained at the other", round, errs)
		}
	}
}

func TestRedislockInACut(t *testing.T) {
	sites, ctx := lockers(t), t.Context()
	held, err := sites[0].Obtain(ctx, "redislock:held", time.Minute, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := held.Refresh(ctx, 5*time.Minute, nil); err != nil {
		t.Fatal(err)
	}
	link(t, "false")
	defer link(t, "true")
	_, err = sites[0].Obtain(ctx, "redislock:cut", time.Minute, nil)
	for what, err := range map[string]error{"Obtain": err, "Refresh": held.Refresh(ctx, 10*time.Minute, nil)} {
		if err == nil || !strings.Contains(err.Error(), "no_arbiter") {
			t.Errorf("%s at the site that is cut off gives %v, want no_arbiter", what, err)
		}
	}
	if _, err := sites[1].Obtain(ctx, "redislock:cut", time.Minute, nil); err != nil {
		t.Errorf("the connected site gets no lock: %v", err)
	}
	if err := held.Release(ctx); err != nil {
		t.Errorf("the release in a cut fails: %v", err)
	}
	link(t, "true")
	until(t, func() bool {
		_, err := sites[1].Obtain(ctx, "redislock:held", time.Minute, nil)
		return err == nil
	})
}
