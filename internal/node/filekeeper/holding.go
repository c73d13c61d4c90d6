package filekeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol"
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

// Save implements [inventory.Holding]. A damaged file is fetched again, or else left out and named. A missing file is named too.
func (k *Keeper) Save(ctx context.Context, to inventory.Backup) error {
	missing := k.missingNow(ctx, to)
	late := append(k.stillDamaged(), missing...) // these may arrive while the backup runs, behind the walk below
	since, named := to.Files()
	for _, f := range named {
		if k.disk.Holds(f) {
			late = append(late, f)
		}
	}
	unsaved := make(map[protocol.File]bool, len(late))
	for _, f := range late {
		unsaved[f] = true
	}
	for f, err := range k.disk.StoredSince(since) {
		if errors.Is(err, files.ErrDamaged) {
			to.LeftOut(err.Error())
			continue
		}
		if err == nil {
			err = k.save(ctx, to, f.File())
		}
		if err != nil {
			return err
		}
		delete(unsaved, f.File())
	}
	for _, f := range late {
		if !unsaved[f] {
			continue
		}
		delete(unsaved, f)
		if !k.disk.Holds(f) && !k.disk.Wanted(f) {
			to.LeftOut(describeFile(f) + ", which has not reached this node")
		} else if err := k.save(ctx, to, f); err != nil {
			return err
		}
	}
	return nil
}

// checkWait is how long a backup waits for a node that is still finding out which files it lacks.
const checkWait = 10 * time.Second

// missingNow lists the files that are still to come. If the list may be too short, it notes that in the backup.
func (k *Keeper) missingNow(ctx context.Context, to inventory.Backup) (missing []protocol.File) {
	ctx, cancel := context.WithTimeout(ctx, checkWait)
	defer cancel()
	report := k.ToCome()
	for ; report.Checking && ctx.Err() == nil; report = k.ToCome() {
		select {
		case <-time.After(newsEvery):
		case <-ctx.Done():
		}
	}
	if report.Checking {
		to.LeftOut("perhaps files that have not reached this node, which is still looking through its sessions")
	}
	for _, s := range report.Sessions {
		for _, id := range s.Files {
			missing = append(missing, protocol.File{Space: s.Space, Session: s.Session, ID: id})
		}
	}
	return missing
}

// save reads a file twice, since a part that is in the backup cannot be taken back.
func (k *Keeper) save(ctx context.Context, to inventory.Backup, f protocol.File) error {
	err := k.disk.Check(f)
	if errors.Is(err, files.ErrDamaged) && k.mendNow(ctx, f) {
		err = k.disk.Check(f)
	}
	var content *files.Content
	if err == nil {
		content, err = k.disk.Open(f)
	}
	switch {
	case err == nil:
		err = errors.Join(to.File(f, content), content.Close())
	case slices.Contains(k.stillDamaged(), f):
		to.LeftOut(describeFile(f) + ", which is damaged")
		return nil
	case errors.Is(err, files.ErrUnknown):
		return nil // it was removed meanwhile
	}
	if err != nil {
		return fmt.Errorf("%s: %w", describeFile(f), err)
	}
	return nil
}
