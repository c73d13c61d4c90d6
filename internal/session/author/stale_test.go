package author_test

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestWriteThatHasWaited(t *testing.T) {
	t.Parallel()
	draft := enginetest.Say("secret")
	draft.ID = "m"
	say := session.Append{Messages: []session.Draft{draft}}
	var (
		open      = session.OpenSession{Labels: enginetest.User("ann"), Renew: true}
		openPlain = session.OpenSession{Renew: true}
		wipe      = session.ClearSession{}
		expire    = session.ExpireSession{}
		byName    = session.EraseSession{Earlier: true}
		byLabel   = session.EraseLabel{Label: "user=ann"}
	)
	type steps []session.Action
	for name, test := range map[string]struct {
		before, meanwhile steps // the making of the write
		write             session.Action
		want              error
		replayed          bool
	}{
		"cleared":                  {steps{open}, steps{say, wipe}, say, nil, true},
		"cleared twice":            {steps{open}, steps{say, wipe, wipe}, say, nil, true},
		"never seen":               {steps{open}, steps{wipe}, say, nil, false},
		"key used again":           {steps{open, say, wipe}, nil, say, session.ErrKeyReused, false},
		"key used again, not seen": {steps{open, say, wipe}, steps{wipe}, say, session.ErrKeyReused, false},
		"expired":                  {steps{open}, steps{say, expire, open}, say, nil, true},
		"expired, other labels":    {steps{open}, steps{say, expire, openPlain}, say, session.ErrSessionExpired, false},
		"expired, never seen":      {steps{open}, steps{expire, openPlain}, say, nil, false},
		"name erased":              {steps{open}, steps{byName}, openPlain, session.ErrSessionErased, false},
		"name erased and opened":   {steps{open}, steps{byName, open}, say, session.ErrSessionErased, false},
		"after the name's erasure": {steps{open, byName}, steps{open}, say, nil, false},
		"person erased":            {nil, steps{byLabel}, open, session.ErrSessionErased, false},
		"person came back":         {nil, steps{byLabel, open}, say, session.ErrSessionErased, false},
		"name taken by a guest":    {steps{open}, steps{byLabel, openPlain}, say, session.ErrSessionErased, false},
		"after the person's":       {steps{open, byLabel}, nil, open, nil, false},
		"earlier person erased":    {steps{open, expire, openPlain}, steps{byLabel}, say, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b, _ := enginetest.Indexed(t)
			try := func(r *enginetest.Replica, do session.Action, age time.Duration) (session.Written, error) {
				id, err := session.Locate(r.Tx, enginetest.Space, "s")
				if err != nil {
					t.Fatal(err)
				}
				cmd := session.Command{Session: id, Do: do, Waited: session.Waited{Age: age, Tried: age}}
				switch any(do).(type) {
				case session.Append:
					cmd.Key = "k"
				case session.EraseLabel:
					cmd.Session = session.ErasureSession
				}
				return r.Try(cmd)
			}
			run := func(list steps) {
				for _, do := range list {
					a.Wall += 1000
					if _, err := try(a, do, 0); err != nil {
						t.Fatalf("%T: %v", do, err)
					}
				}
			}
			run(test.before)
			made := a.Wall + 1
			run(test.meanwhile)
			b.PullAll(a)
			a.Wall += 1000
			age := time.Duration(a.Wall-made) * time.Millisecond
			b.Wall = a.Wall - 400 // its clock is behind
			for _, r := range []*enginetest.Replica{a, b} {
				if w, err := try(r, test.write, age); !errors.Is(err, test.want) || w.Replayed != test.replayed {
					t.Errorf("%s: %v, replayed %t; want %v, %t", r.Origin, err, w.Replayed, test.want, test.replayed)
				}
			}
		})
	}
}

func TestErasureFromTheFutureCoversNoWrite(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do(session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	r.Wall -= 3_600_000
	open := session.OpenSession{Labels: enginetest.User("ann")}
	if _, err := r.Try(session.Command{Session: "s", Do: open, Waited: session.Waited{Age: time.Minute}}); err != nil {
		t.Fatal(err)
	}
}

// A node stamps its removal after the writes of a node whose clock is ahead. The removal then seems later than it was.
func TestFastClockElsewhereLosesNoNewWrite(t *testing.T) {
	t.Parallel()
	say := session.Append{Messages: []session.Draft{enginetest.Say("hello")}}
	for name, test := range map[string]struct {
		removal, write session.Action
		key            string
		want           error
	}{
		"cleared": {session.ClearSession{}, say, "k", session.ErrKeyReused}, // and not answered as a retry
		"erased":  {session.EraseSession{Earlier: true}, session.OpenSession{Renew: true}, "new", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, fast, _ := enginetest.Indexed(t)
			fast.Wall += 400
			fast.Do("s", session.OpenSession{})
			r.PullAll(fast)
			if _, err := r.Try(session.Command{Session: "s", Key: "k", Do: say}); err != nil {
				t.Fatal(err)
			}
			r.Do("s", test.removal)
			r.Wall += 1100
			w, err := r.Try(session.Command{Session: "s", Key: test.key, Do: test.write, Waited: session.Waited{Age: time.Second, Tried: time.Second}})
			if !errors.Is(err, test.want) || w.Replayed {
				t.Errorf("a write that was made after the removal: %v, replayed %t", err, w.Replayed)
			}
		})
	}
}

// Another node removes, and its clock is wrong. The write waits for 20 s, and is judged at a node whose clock is right.
func TestVersionDecidesBeforeClocks(t *testing.T) {
	t.Parallel()
	draft := enginetest.Say("secret")
	draft.ID = "m"
	var (
		say     = session.Append{Messages: []session.Draft{draft}}
		open    = session.OpenSession{Labels: enginetest.User("ann"), Renew: true}
		wipe    = session.ClearSession{}
		byName  = session.EraseSession{Earlier: true}
		byLabel = session.EraseLabel{Label: "user=ann"}
	)
	type steps []session.Action
	const fast, hour, wait = 15_000, 3_600_000, 20_000
	for name, test := range map[string]struct {
		before, meanwhile steps // the making of the write
		ahead             int64 // the clock of the removing node
		age               int64 // that the client states
		named             bool
		want              error
		replayed          bool
	}{
		"back after the label's erasure":   {steps{open, byLabel, open}, nil, fast, wait, true, nil, false},
		"the same without a version":       {steps{open, byLabel, open}, nil, fast, wait, false, nil, false},
		"back, and the client's clock ran": {steps{open, byLabel, open}, nil, 0, hour, true, nil, false},
		"name open, the client's ran":      {steps{open, byName, open}, nil, 0, hour, true, nil, false},
		"key used after a clearing":        {steps{open, say, wipe}, nil, fast, wait, true, session.ErrKeyReused, false},
		"key used, clearing in the future": {steps{open, say, wipe}, nil, hour, wait, true, session.ErrKeyReused, false},
		"retry, clearing in the future":    {steps{open}, steps{say, wipe}, hour, wait, true, nil, true},
		"name erased in the future":        {steps{open}, steps{byName, open}, hour, wait, true, session.ErrSessionErased, false},
		"name erased in the past":          {steps{open}, steps{byName, open}, -hour, wait, true, session.ErrSessionErased, false},
		"label erased in the future":       {steps{open}, steps{byLabel, open}, hour, wait, true, session.ErrSessionErased, false},
		"label erased in the past":         {steps{open}, steps{byLabel, open}, -hour, wait, true, session.ErrSessionErased, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shop, core, _ := enginetest.Indexed(t)
			core.Trust = clocksync.Unsynced
			command := func(r *enginetest.Replica, do session.Action) session.Command {
				id, err := session.Locate(r.Tx, enginetest.Space, "s")
				if err != nil {
					t.Fatal(err)
				}
				switch do.(type) {
				case session.Append:
					return session.Command{Session: id, Do: do, Key: "k"}
				case session.EraseLabel:
					id = session.ErasureSession
				}
				return session.Command{Session: id, Do: do}
			}
			run := func(list steps) (version string) {
				for _, do := range list {
					shop.Wall += 1000
					core.Wall = uint64(int64(shop.Wall) + test.ahead)
					at := core
					switch do.(type) {
					case session.Append, session.OpenSession:
						at = shop
					}
					w, err := at.Try(command(at, do))
					if err != nil {
						t.Fatalf("%T: %v", do, err)
					}
					version = w.Version.String()
					enginetest.SyncAll(shop, core)
				}
				return version
			}
			age := time.Duration(test.age) * time.Millisecond
			waited := session.Waited{Age: age, Tried: age, Version: run(test.before)}
			if !test.named {
				waited.Version = ""
			}
			made := shop.Wall + 1
			run(test.meanwhile)
			shop.Wall = made + wait
			cmd := command(shop, say)
			cmd.Waited = waited
			if w, err := shop.Try(cmd); !errors.Is(err, test.want) || w.Replayed != test.replayed {
				t.Errorf("%v, replayed %t; want %v, %t", err, w.Replayed, test.want, test.replayed)
			}
		})
	}
}

// A worker keeps the version of an erased session. The person has come back through another worker since.
func TestOldVersionLosesNoNewWrite(t *testing.T) {
	t.Parallel()
	shop, core, _ := enginetest.Indexed(t)
	old, err := shop.Try(session.Command{Session: "s", Do: session.OpenSession{}})
	if err != nil {
		t.Fatal(err)
	}
	core.PullAll(shop)
	core.Do("s", session.EraseSession{Earlier: true})
	core.Do("s", session.OpenSession{Renew: true})
	shop.PullAll(core)
	shop.Wall += 60_000
	say := session.Append{Messages: []session.Draft{enginetest.Say("hello")}}
	waited := session.Waited{Age: time.Second, Tried: time.Second, Version: old.Version.String()}
	if _, err := shop.Try(session.Command{Session: session.NextSession("s"), Do: say, Waited: waited}); err != nil {
		t.Error(err)
	}
}
