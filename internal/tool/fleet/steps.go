package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

// step is a row of the report.
type step struct {
	name string
	run  func(context.Context) error
}

func (s *stage) steps() []step {
	return []step{
		{"enrol", s.enrol},
		{"fill", s.fill},
		{"rolling restart", s.rollingRestart},
		{"backup", s.backUp},
		{"rollout", s.rollOut},
		{"erasure", s.eraseCustomer},
		{"revocation", s.revokeTokens},
		{"idle restart", s.idleRestart},
		{"kill all", s.killAll},
		{"new disk", s.newDisk},
		{"restore", s.restore},
		{"outage", s.outage},
		{"overview", s.overview},
	}
}

// startCores starts core nodes together, and returns how long the slowest took from its start until it was ready.
func (s *stage) startCores(ctx context.Context, cores ...*node) (time.Duration, error) {
	took := make([]time.Duration, len(cores))
	err := inParallel(ctx, len(cores), len(cores), func(ctx context.Context, i int) error {
		began := time.Now()
		if err := s.start(ctx, cores[i]); err != nil {
			return err
		}
		err := s.await(ctx, cores[i].name()+" is ready", cores[i].ready)
		took[i] = time.Since(began)
		return err
	})
	if err != nil {
		return 0, err
	}
	slowest := slices.Max(took)
	s.present().ready = max(s.present().ready, slowest)
	return slowest, nil
}

// restart stops a core node and starts it again. It must be ready in time.
func (s *stage) restart(ctx context.Context, n *node) error {
	if err := errors.Join(s.wires.sample(ctx), n.stop()); err != nil {
		return err
	}
	took, err := s.startCores(ctx, n)
	if err != nil {
		return err
	}
	s.check(took <= s.readyWithin, "%s is ready after %s; the limit is %s", n.name(), seconds(took), seconds(s.readyWithin))
	return nil
}

func (s *stage) killCores(ctx context.Context, cores ...*node) error {
	if err := s.wires.sample(ctx); err != nil {
		return err
	}
	return inParallel(ctx, len(cores), len(cores), func(_ context.Context, i int) error { return cores[i].kill() })
}

// compact empties the streams, as an erasure or 30 days do. A node that is behind cannot catch up from them afterwards.
func (s *stage) compact(ctx context.Context) error {
	began := time.Now()
	for _, n := range s.cores {
		if err := s.administer(ctx, n, "store", "compact"); err != nil {
			return err
		}
	}
	s.note("compacting the three core nodes took %s", seconds(time.Since(began)))
	return nil
}

func (s *stage) rollingRestart(ctx context.Context) error {
	for _, n := range s.cores {
		if err := s.restart(ctx, n); err != nil {
			return err
		}
	}
	return s.settle(ctx)
}

func (s *stage) backupFile() string { return filepath.Join(s.dir, "core.backup.gz") }

// backUp makes the backup for the last step, while the shops write.
func (s *stage) backUp(ctx context.Context) error {
	began := time.Now()
	if err := s.administer(ctx, s.cores[0], "backup", s.backupFile()); err != nil {
		return err
	}
	file, err := os.Stat(s.backupFile())
	if err != nil {
		return err
	}
	s.note("the backup has %s MB, and took %s", megabytes(file.Size()), seconds(time.Since(began)))
	return s.settle(ctx)
}

// idleRestart restarts head office and a core node while they lack nothing. No op may move.
func (s *stage) idleRestart(ctx context.Context) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.compare(ctx); err != nil {
		return err
	}
	if err := s.compact(ctx); err != nil {
		return err
	}
	core := s.cores[1]
	before, err := s.movedSoFar(ctx, core, s.office)
	if err != nil {
		return err
	}
	s.present().disturbed = time.Now()
	if err := errors.Join(s.wires.sample(ctx), s.office.stop()); err != nil {
		return err
	}
	if err := s.start(ctx, s.office); err != nil {
		return err
	}
	if err := s.restart(ctx, core); err != nil {
		return err
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	moved, err := s.movedSince(ctx, before)
	if err != nil {
		return err
	}
	s.check(moved.frames == 0, "%d frames went onto the streams; want none", moved.frames)
	s.check(moved.uploaded == 0, "light shops uploaded %d ops; want none", moved.uploaded)
	s.check(moved.toCores+moved.toOffice+moved.toShops == 0,
		"ops delivered again: %d to core nodes, %d to head office, %d to shops; want none", moved.toCores, moved.toOffice, moved.toShops)
	return s.compare(ctx)
}

func (s *stage) killAll(ctx context.Context) error {
	if err := s.killCores(ctx, s.cores...); err != nil {
		return err
	}
	took, err := s.startCores(ctx, s.cores...)
	if err != nil {
		return err
	}
	s.check(took <= s.readyWithin, "all three are ready after %s; the limit is %s", seconds(took), seconds(s.readyWithin))
	return s.settle(ctx)
}

// newDisk gives a core node an empty disk with its saved keys. The other two must fill it, and not the shops.
func (s *stage) newDisk(ctx context.Context) error {
	if err := s.compact(ctx); err != nil {
		return err
	}
	core := s.cores[2]
	before, err := s.movedSoFar(ctx, core)
	if err != nil {
		return err
	}
	s.present().disturbed = time.Now()
	if err := s.killCores(ctx, core); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(core.Data), os.Mkdir(core.Data, 0o700)); err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "tar", "-xf", core.keys(), "-C", core.Data).CombinedOutput(); err != nil {
		return fmt.Errorf("unpack the keys of %s: %w: %s", core.name(), err, out)
	}
	if _, err := s.startCores(ctx, core); err != nil {
		return err
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	moved, err := s.movedSince(ctx, before)
	if err != nil {
		return err
	}
	s.note("%d ops were delivered to core nodes", moved.toCores)
	s.check(moved.again == 0, "light shops uploaded %d ops (%s MB) that a core node still had; want none", moved.again, megabytes(moved.againBytes))
	return s.paused(func() error { return s.compare(ctx) })
}

// restore loses the whole core, and restores the backup on each machine. The edges must give back all later writes,
// the rollouts, the erasure and the revocations. Head office may write the space of the rollouts, so it stays off until the
// shops have returned that space.
func (s *stage) restore(ctx context.Context) error {
	if err := errors.Join(s.killCores(ctx, s.cores...), s.office.stop()); err != nil {
		return err
	}
	err := inParallel(ctx, len(s.cores), len(s.cores), func(ctx context.Context, i int) error {
		n := s.cores[i]
		if err := os.RemoveAll(n.Data); err != nil {
			return err
		}
		_, err := s.command(ctx, "restore", s.backupFile(), n.Data, "--keys", n.keys())
		return err
	})
	if err != nil {
		return err
	}
	s.note("restoring the three directories took %s", seconds(time.Since(s.present().disturbed)))
	again := s.counts.Again.Load()
	if _, err := s.startCores(ctx, s.cores...); err != nil {
		return err
	}
	if err := s.awaitFleetSpace(ctx, s.cores); err != nil {
		return err
	}
	s.note("ok: shops that may only read %s have returned its %d ops", light.FleetSpace, s.lights[0].FleetOps())
	if err := s.start(ctx, s.office); err != nil {
		return err
	}
	if err := s.settle(ctx); err != nil {
		return err
	}
	s.note("light shops gave back %d ops", s.counts.Again.Load()-again)
	if err := s.checkTrial(ctx); err != nil {
		return err
	}
	if err := s.awaitVisits(ctx, s.nodes(), true); err != nil {
		return err
	}
	if err := s.awaitTokens(ctx, http.StatusUnauthorized); err != nil {
		return err
	}
	s.note("ok: the erasure and the revocation, which the backup lacks, hold at all real nodes")
	return s.paused(func() error { return s.noteSlowWrites(ctx) })
}

// noteSlowWrites asks the real shops how long their writes took. This process cannot tell: while thousands of light shops
// connect, its own calls wait seconds for the processor.
func (s *stage) noteSlowWrites(ctx context.Context) error {
	var all, quick int64
	for _, shop := range s.reals {
		its, itsQuick, err := shop.writes(ctx)
		if err != nil {
			return err
		}
		all += shop.earlier + its
		quick += shop.earlierQuick + itsQuick
	}
	s.note("in all steps together, the real shops took more than a second for %d of %d writes", all-quick, all)
	return nil
}
