package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// Report implements [inventory.Holding].
func (k *Keeper) Report(_ context.Context, st *service.Status) (service.Stock, error) {
	// First: a request that ends now has put its file into the queue by the time the queue is counted.
	comparing := k.storing.Load() > 0 || !k.scanned.Load()
	k.mu.Lock()
	comparing = comparing || k.offers > 0
	k.mu.Unlock()
	k.status(st)
	count, bytes := k.disk.Total()
	st.Disk[inventory.Files] = uint64(max(bytes, 0))
	return service.Stock{Items: uint64(max(count, 0)), Unsent: uint64(st.Files.Waiting), Comparing: comparing,
		Damaged: uint64(len(k.stillDamaged()))}, nil
}

// Lacks implements [inventory.Holding].
func (k *Keeper) Lacks() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lacks
}

// Refill implements [inventory.Holding]; see [Keeper.RunOffers] and [Keeper.RunRefill].
func (k *Keeper) Refill() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.evicts() {
		k.offers++
	}
	k.compare.Ring()
}

// Verify implements [inventory.Holding]. It reads each file, and asks the core, or the other core nodes, about it.
func (k *Keeper) Verify(ctx context.Context, after string, repair bool) (service.Checked, error) {
	v := fileCheck{k: k, repair: repair, cores: k.reachable()}
	if after == "" {
		v.begin()
	}
	until := time.Now().Add(inventory.VerifyFor)
	for f, err := range k.disk.All(after) {
		if errors.Is(err, files.ErrDamaged) {
			v.found(false, "%v", err)
			continue
		}
		if err == nil {
			err = v.file(ctx, f)
		}
		if err = errors.Join(err, ctx.Err()); err != nil {
			return v.Checked, k.told(err)
		}
		if time.Now().After(until) {
			v.Next = k.disk.Cursor(f.File())
			break
		}
	}
	return v.Checked, nil
}

// fileCheck is one call of [Keeper.Verify].
type fileCheck struct {
	service.Checked
	k      *Keeper
	repair bool
	cores  []string
	tidied files.Session
}

func (v *fileCheck) found(repaired bool, what string, args ...any) {
	v.Findings = append(v.Findings, service.Finding{What: fmt.Sprintf(what, args...), Repaired: repaired})
}

// begin tells what is known to be wrong already.
func (v *fileCheck) begin() {
	for _, f := range v.k.stillDamaged() {
		v.found(false, "%s is damaged, and no good copy has come yet", describeFile(f))
	}
	if lacks := v.k.Lacks(); lacks != "" {
		v.found(false, "the node lacks files: %s", lacks)
	}
	if v.repair && v.k.peers() > 0 {
		v.k.Refill()
	}
}

func (v *fileCheck) file(ctx context.Context, f files.Stored) error {
	k := v.k
	switch err := k.disk.Check(f.File()); {
	case errors.Is(err, files.ErrUnknown):
		return nil // it was removed meanwhile
	case errors.Is(err, files.ErrDamaged):
		v.Items++
		v.found(k.mendNow(ctx, f.File()), "%s was damaged", describeFile(f.File()))
		return nil
	case err != nil:
		return err
	}
	if v.Items++; f.Waits || v.Skipped != "" || !k.evicts() && k.peers() <= 0 {
		return nil
	}
	safe, err := k.confirmed(ctx, f, v.cores)
	if err != nil {
		v.Skipped = "files were not compared with the core: " + err.Error()
		return nil
	}
	needed := !safe
	if needed && v.repair {
		needed, err = k.sendIfNeeded(f, &v.tidied)
	}
	if needed {
		v.found(v.repair, "too few core nodes had %s", describeFile(f.File()))
	}
	return err
}
