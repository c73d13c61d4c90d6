// Package admission decides whether a node takes a write now. It keeps the quotas and the queue of writes, watches
// memory and disk, and says how full the disk may be for each kind of write: an erasure still works when an append is refused.
//
// The rules for quotas, the queue and the reserves are in the pure package intake.
package admission

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// Store tells how full the disk is, and has a cache that counts against the memory. [store.Store] implements it.
type Store interface {
	Free() (bytes uint64, known bool)
	Admits(store.Class) bool
	Refusal(store.Class) error
	ReadCache() *readcache.Cache
}

// Controller admits the writes of one node. It is the shell around package intake: its lock, its clock, and those
// who wait.
type Controller struct {
	store        Store
	reserveBytes uint64 // that are to stay free on the disk
	modes        *service.DegradedModes
	maxWait      time.Duration
	memory       uint64 // that the process may take; 0: not known
	budget       *limits.Budget
	readCache    int            // bytes that the read cache may take while memory is not short
	working      lifecycle.Bell // see [Controller.Working]

	mu         sync.Mutex // guards what follows
	buckets    *intake.Buckets
	modelUse   *intake.Buckets
	gate       *intake.Gate
	waiting    map[intake.Ticket]chan bool // each takes one value: whether to go in
	mem        intake.Reserves
	disk       intake.Reserves
	free       uint64                  // bytes on the disk
	unmappable bool                    // see [store.ErrAddresses]
	limited    map[intake.Scope]uint64 // requests over a quota
	reserved   uint64                  // requests turned away for lack of memory or disk
	shedAt     time.Time               // when a request was last turned away
}

// New returns a controller that keeps reserveBytes free on the disk of s. It notices a shortage only while it runs.
func New(c LimitsConfig, s Store, reserveBytes uint64, modes *service.DegradedModes) *Controller {
	memory := uint64(c.Memory)
	if memory == 0 {
		memory = process.MemoryLimit()
	}
	s.ReadCache().Resize(c.readCacheBytes())
	return &Controller{
		store: s, reserveBytes: reserveBytes, modes: modes, working: lifecycle.NewBell(),
		maxWait: time.Duration(c.MaxWait), memory: memory, buckets: intake.NewBuckets(c.quotas()),
		budget: budgetIn(memory, process.MachineMemory()), readCache: c.readCacheBytes(), modelUse: intake.NewBuckets(c.modelQuotas()),
		gate:    intake.NewGate(intake.GateConfig{Room: c.Writes, Waiting: c.Waiting, MaxWait: time.Duration(c.MaxWait)}),
		waiting: make(map[intake.Ticket]chan bool), limited: make(map[intake.Scope]uint64),
	}
}

// Admit implements [service.Admitter].
func (a *Controller) Admit(ctx context.Context, space, client string, class intake.Class) (
	leave func(), standings []intake.Standing, err error,
) {
	a.Working()
	at := time.Now()
	a.mu.Lock()
	took := a.buckets.Take(at, space, client)
	if took.Refused {
		a.limited[took.By]++
		a.mu.Unlock()
		return nil, took.Standings, &service.RateError{Scope: took.By, Wait: took.Wait}
	}
	if err := a.reserve(class); err != nil {
		a.reserved++
		a.mu.Unlock()
		return nil, took.Standings, err
	}
	verdict, ticket, moved := a.gate.Enter(at, class)
	a.call(moved)
	var called chan bool
	switch verdict {
	case intake.Shed:
		a.shedAt = at
	case intake.Waits:
		called = make(chan bool, 1)
		a.waiting[ticket] = called
	}
	a.mu.Unlock()
	switch {
	case verdict == intake.Shed, verdict == intake.Waits && !a.await(ctx, ticket, called):
		return nil, took.Standings, fmt.Errorf("%s request: %w", class, refusal.ErrOverloaded)
	}
	var left sync.Once
	return func() { left.Do(a.leave) }, took.Standings, nil
}

// reserve says what a shortage means for a request whose body has not been read. A live request may be an erasure, so a
// full disk refuses it only when its commands are known; see ClassOf.
func (a *Controller) reserve(c intake.Class) error {
	switch {
	case c != intake.Live && a.disk.Level().Refuses(c):
		return fmt.Errorf("%s request: %w: %d bytes are free", c, refusal.ErrDiskReserve, a.free)
	case a.mem.Level().Refuses(c):
		return fmt.Errorf("%s request: %w", c, refusal.ErrMemoryReserve)
	}
	return nil
}

// diskFull is nil unless writes that add something are turned away for lack of room. The caller holds the lock.
func (a *Controller) diskFull() error {
	switch {
	case a.unmappable:
		return fmt.Errorf("%w: %w", refusal.ErrDiskReserve, store.ErrAddresses)
	case a.disk.Level() == intake.Reserve:
		return fmt.Errorf("%w: %d bytes are free; erasing sessions still works", refusal.ErrDiskReserve, a.free)
	}
	return nil
}

// Ready is nil unless every new write is turned away.
func (a *Controller) Ready() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return cmp.Or(a.diskFull(), a.reserve(intake.Live))
}

// call tells those whose wait is over. The caller holds the lock.
func (a *Controller) call(m intake.Moved) {
	for _, t := range m.In {
		a.waiting[t] <- true
		delete(a.waiting, t)
	}
	for _, t := range m.Out {
		a.waiting[t] <- false
		delete(a.waiting, t)
		a.shedAt = time.Now()
	}
}

func (a *Controller) leave() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.call(a.gate.Leave(time.Now()))
}

// await waits for a ticket to be called.
func (a *Controller) await(ctx context.Context, t intake.Ticket, called chan bool) bool {
	timer := time.NewTimer(a.maxWait)
	defer timer.Stop()
	select {
	case in := <-called:
		return in
	case <-ctx.Done():
		a.mu.Lock()
		gone := a.gate.Abandon(t)
		delete(a.waiting, t)
		a.mu.Unlock()
		if !gone && <-called {
			a.leave()
		}
		return false
	case <-timer.C:
		a.mu.Lock()
		a.call(a.gate.Tick(time.Now()))
		a.mu.Unlock()
		return <-called
	}
}

// shedFor is how long the node calls itself overloaded after it turned
// somebody away.
const shedFor = 10 * time.Second

// Run looks at memory and disk, and names what is short.
func (a *Controller) Run(ctx context.Context) error {
	dropped := time.Now()
	return Watch(ctx, a.working, func() {
		a.noteIntake(process.MemoryUsed(), time.Now())
		if time.Since(dropped) >= cacheIdle {
			dropped = time.Now()
			a.store.ReadCache().DropIdle()
		}
		cachedBytes.Store(uint64(a.store.ReadCache().Stats().Bytes))
	})
}

var cachedBytes atomic.Uint64

// CachedBytes is what the read cache holds, for the garbage collector of a process that runs one node.
func CachedBytes() uint64 { return cachedBytes.Load() }

// cacheIdle is how long the read cache keeps a session that nobody reads, at least. It may keep it twice as long.
const cacheIdle = 15 * time.Minute

func (a *Controller) noteIntake(used uint64, at time.Time) {
	reserve := a.reserveBytes
	free, known := a.store.Free()
	if !known {
		reserve = 0 // as the store does: what cannot be asked is no reason to refuse
	}
	unmappable := errors.Is(a.store.Refusal(store.Intake), store.ErrAddresses)
	a.mu.Lock()
	a.free, a.unmappable = free, unmappable
	disk := a.disk.See(free, 2*reserve, reserve)
	mem := a.mem.See(a.memory-min(used, a.memory), a.memory/4, a.memory/8)
	overloaded := !a.shedAt.IsZero() && at.Sub(a.shedAt) < shedFor
	inside, queued := a.gate.Inside(), a.gate.Queued()
	a.mu.Unlock()
	if mem == intake.Ample {
		a.store.ReadCache().Resize(a.readCache)
	} else { // the cache must not be why writes are refused
		a.store.ReadCache().Resize(0)
	}
	a.modes.Note("disk_low", disk == intake.Low, "%d bytes are free; imports and backlog are turned away", free)
	if unmappable {
		a.modes.Note("disk_reserve", true, "new writes are refused: %v", store.ErrAddresses)
	} else {
		a.modes.Note("disk_reserve", disk == intake.Reserve,
			"%d bytes are free; new writes are refused until there is more; erasing sessions still works", free)
	}
	a.modes.Note("memory_low", mem == intake.Low,
		"%d of %d bytes are used; imports and backlog are turned away", used, a.memory)
	a.modes.Note("memory_reserve", mem == intake.Reserve,
		"%d of %d bytes are used; writes are turned away", used, a.memory)
	a.modes.Note("overloaded", overloaded,
		"writes were turned away lately; %d are carried out, %d wait", inside, queued)
}

// Status is what the gate has done, for the node's status.
func (a *Controller) Status() service.IntakeStatus {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := service.IntakeStatus{Inside: a.gate.Inside(), Waiting: a.gate.Queued(), Reserved: a.reserved,
		Memory: a.mem.Level().String(), Disk: a.disk.Level().String(),
		Entered: map[string]uint64{}, Shed: map[string]uint64{}, Limited: map[string]uint64{}}
	for c := intake.Live; c <= intake.Backlog; c++ {
		s.Entered[c.String()], s.Shed[c.String()] = a.gate.Count.Entered[c], a.gate.Count.Shed[c]
	}
	for scope, count := range a.limited {
		s.Limited[scope.String()] = count
	}
	return s
}

// Passed counts writes that were let in, and those over a quota.
func (a *Controller) Passed() (in, limited uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, n := range a.gate.Count.Entered {
		in += n
	}
	for _, n := range a.limited {
		limited += n
	}
	return in, limited
}

// SetQuotas replaces the quotas by those of c; who was over one begins anew.
func (a *Controller) SetQuotas(c LimitsConfig) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.buckets, a.modelUse = intake.NewBuckets(c.quotas()), intake.NewBuckets(c.modelQuotas())
}

// AdmitModelUse implements [service.ModelQuota].
func (a *Controller) AdmitModelUse(client string, tokens int) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	if wait := a.modelUse.Wait(now, client); wait > 0 {
		return fmt.Errorf("limits.customer_tokens: %w", &service.RateError{Scope: intake.OfClient, Wait: wait})
	}
	a.modelUse.Charge(now, client, tokens)
	return nil
}

// ChargeModelUse implements [service.ModelQuota].
func (a *Controller) ChargeModelUse(client string, tokens int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.modelUse.Charge(time.Now(), client, tokens)
}
