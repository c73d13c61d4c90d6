package admission

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
)

func open(t *testing.T, limits LimitsConfig) *Controller {
	t.Helper()
	return openOnDisk(t, limits, nil)
}

// openOnDisk is open on a disk that says itself what is free.
func openOnDisk(t *testing.T, limits LimitsConfig, free func() (uint64, error)) *Controller {
	t.Helper()
	o := store.DefaultOptions(t.TempDir())
	o.ReserveBytes, o.Free = 1<<20, free
	s, err := store.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return New(limits, s, o.ReserveBytes, service.NewDegradedModes(time.Now, slog.New(slog.DiscardHandler)))
}

func TestAdmissionLetsInWhoFits(t *testing.T) {
	t.Parallel()
	a := open(t, LimitsConfig{Writes: 2, Waiting: 2, MaxWait: config.Duration(10 * time.Second)})
	ctx := t.Context()
	leaves := make([]func(), 2)
	for i := range leaves {
		var err error
		if leaves[i], _, err = a.Admit(ctx, "s", "c", intake.Live); err != nil {
			t.Fatal(err)
		}
	}
	got := make(chan error, 2)
	var waits sync.WaitGroup
	for range 2 {
		waits.Go(func() {
			leave, _, err := a.Admit(ctx, "s", "c", intake.Live)
			if err == nil {
				defer leave()
			}
			got <- err
		})
	}
	for a.Status().Waiting < 2 {
		<-time.After(time.Millisecond) // until both wait
	}
	if _, _, err := a.Admit(ctx, "s", "c", intake.Live); !errors.Is(err, refusal.ErrOverloaded) {
		t.Errorf("one too many: %v", err)
	}
	a.noteIntake(0, time.Now())
	if d := a.modes.All(); len(d) != 1 || d[0].Name != "overloaded" {
		t.Errorf("degraded: %+v", d)
	}
	a.noteIntake(0, time.Now().Add(shedFor))
	if d := a.modes.All(); len(d) != 0 {
		t.Errorf("degraded: %+v", d)
	}
	leaves[0]()
	leaves[0]() // does nothing
	leaves[1]()
	waits.Wait()
	for range 2 {
		if err := <-got; err != nil {
			t.Errorf("who waited: %v", err)
		}
	}
	if s := a.Status(); s.Inside != 0 || s.Waiting != 0 || s.Entered["live"] != 4 || s.Shed["live"] != 1 {
		t.Errorf("status %+v", s)
	}
}

func TestAdmissionEndsTheWait(t *testing.T) {
	t.Parallel()
	a := open(t, LimitsConfig{Writes: 1, Waiting: 5, MaxWait: config.Duration(time.Millisecond)})
	leave, _, err := a.Admit(t.Context(), "s", "c", intake.Live)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := a.Admit(t.Context(), "s", "c", intake.Live); !errors.Is(err, refusal.ErrOverloaded) {
		t.Errorf("after the longest wait: %v", err)
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := a.Admit(gone, "s", "c", intake.Live); !errors.Is(err, refusal.ErrOverloaded) {
		t.Errorf("when the client has gone: %v", err)
	}
	leave()
	if s := a.Status(); s.Inside != 0 || s.Waiting != 0 || len(a.waiting) != 0 {
		t.Errorf("status %+v, %d tickets", s, len(a.waiting))
	}
}

func TestAdmissionByReserves(t *testing.T) {
	t.Parallel()
	a := open(t, LimitsConfig{Writes: 10, MaxWait: config.Duration(time.Second), Memory: 64 << 20})
	admit := func(c intake.Class) error {
		leave, _, err := a.Admit(t.Context(), "s", "c", c)
		if err == nil {
			leave()
		}
		return err
	}
	for _, s := range []struct {
		used                  uint64
		mode                  string
		live, imports, stream error
	}{
		{1 << 20, "", nil, nil, nil},
		{50 << 20, "memory_low", nil, refusal.ErrMemoryReserve, refusal.ErrMemoryReserve},
		{60 << 20, "memory_reserve", refusal.ErrMemoryReserve, refusal.ErrMemoryReserve, refusal.ErrMemoryReserve},
		{90 << 20, "memory_reserve", refusal.ErrMemoryReserve, refusal.ErrMemoryReserve, refusal.ErrMemoryReserve},
		{20 << 20, "", nil, nil, nil},
	} {
		a.noteIntake(s.used, time.Now())
		d := a.modes.All()
		if (len(d) != 0) != (s.mode != "") || len(d) > 0 && d[0].Name != s.mode {
			t.Errorf("%d bytes used: degraded %+v, want %q", s.used, d, s.mode)
		}
		for c, want := range map[intake.Class]error{intake.Live: s.live, intake.Import: s.imports, intake.Backlog: s.stream} {
			if err := admit(c); !errors.Is(err, want) {
				t.Errorf("%d bytes used: %v request: %v, want %v", s.used, c, err, want)
			}
		}
	}
}

func TestAdmissionByDisk(t *testing.T) {
	t.Parallel()
	for _, s := range []struct {
		free          uint64
		err           error
		mode          string
		live, imports error
	}{
		{3 << 20, nil, "", nil, nil},
		{3 << 19, nil, "disk_low", nil, refusal.ErrDiskReserve},
		{1 << 19, nil, "disk_reserve", refusal.ErrDiskReserve, refusal.ErrDiskReserve},
		{0, errors.New("not told"), "", nil, nil},
	} {
		a := openOnDisk(t, DefaultLimitsConfig(), func() (uint64, error) { return s.free, s.err })
		a.noteIntake(0, time.Now())
		if d := a.modes.All(); (len(d) != 0) != (s.mode != "") || len(d) > 0 && d[0].Name != s.mode {
			t.Errorf("%d bytes free: degraded %+v, want %q", s.free, d, s.mode)
		}
		if err := a.Ready(); !errors.Is(err, s.live) {
			t.Errorf("%d bytes free: Ready() = %v, want %v", s.free, err, s.live)
		}
		refused := uint64(0)
		for c, want := range map[intake.Class]error{intake.Live: s.live, intake.Import: s.imports} {
			leave, _, err := a.Admit(t.Context(), "s", "c", c)
			if err == nil { // a live request is refused when its command is known
				leave()
				err = a.RoomFor(ClassOf(session.Append{}))
			}
			if !errors.Is(err, want) {
				t.Errorf("%d bytes free: %v request: %v, want %v", s.free, c, err, want)
			}
			if err != nil {
				refused++
			}
		}
		if st := a.Status(); st.Reserved != refused {
			t.Errorf("%d bytes free: status %+v, want %d turned away", s.free, st, refused)
		}
	}
}

func TestRateNeedsNoBurst(t *testing.T) {
	t.Parallel()
	c := DefaultLimitsConfig()
	c.ClientRate, c.SpaceRate, c.NodeRate, c.NodeBurst = 50, 0.5, 100, 7
	q := c.quotas()
	if err := c.Validate(); err != nil || q[intake.OfClient].Burst != 50 || q[intake.OfSpace].Burst != 1 || q[intake.OfNode].Burst != 7 {
		t.Errorf("the quotas are %+v, %v; want the bursts 50, 1 and 7", q, err)
	}
}

func TestLimitsAreChecked(t *testing.T) {
	t.Parallel()
	good := DefaultLimitsConfig()
	good.ClientRate, good.ClientBurst = 0.5, 1
	if err := good.Validate(); err != nil {
		t.Error(err)
	}
	for _, spoil := range []func(*LimitsConfig){
		func(c *LimitsConfig) { c.NodeRate = -1 }, func(c *LimitsConfig) { c.SpaceRate = 2e6 },
		func(c *LimitsConfig) { c.ClientBurst = -1 }, func(c *LimitsConfig) { c.Writes = 0 },
		func(c *LimitsConfig) { c.Waiting = -1 }, func(c *LimitsConfig) { c.MaxWait = config.Duration(time.Hour) },
		func(c *LimitsConfig) { c.Memory = 1 << 20 },
	} {
		c := DefaultLimitsConfig()
		spoil(&c)
		if err := c.Validate(); err == nil {
			t.Errorf("%+v passes", c)
		}
	}
	if _, err := ParsePolicy([]string{"*/tool=core", "nonsense"}); err == nil {
		t.Error("a rule that is none passes")
	}
}

// TestRefusalIsNamedOnce: however often an error of the store is passed on.
func TestRefusalIsNamedOnce(t *testing.T) {
	t.Parallel()
	for _, c := range classes {
		if err := Refusal(Refusal(c.store)); !errors.Is(err, c.api) || strings.Count(err.Error(), c.api.Error()) != 1 {
			t.Errorf("got %q, want %q once", err, c.api)
		}
	}
}

func TestClientsByMemory(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		memory, descriptors uint64
		want                int
	}{{0, 1 << 20, service.MaxConns}, {64 << 20, 1 << 20, 409}, {16 << 30, 1 << 20, service.MaxConns}, {64 << 20, 100, 50}} {
		if got := clientsIn(c.memory, c.descriptors); got != c.want {
			t.Errorf("with %d bytes and %d descriptors: %d clients, want %d", c.memory, c.descriptors, got, c.want)
		}
	}
}
