package backup

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// ErrInterrupted says that a directory may have only a part of a restored store.
var ErrInterrupted = errors.New("a restore was interrupted; repeat it")

// movingFile is in the directory of a restore while its entries move up into the directory of the store, which takes several
// renames. It has their names and modification times. The times tell them from what somebody else puts under those names.
const movingFile = "moving"

// move moves all that is in temp to the directory above it.
func move(temp string) error {
	names, err := beginMove(temp)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := os.Rename(filepath.Join(temp, name), filepath.Join(filepath.Dir(temp), name)); err != nil {
			return err
		}
	}
	return endMove(temp)
}

// beginMove writes the [movingFile], and returns the names in the order in which to move them.
func beginMove(temp string) ([]string, error) {
	entries, err := os.ReadDir(temp)
	if err != nil {
		return nil, err
	}
	made := make(map[string]time.Time)
	for _, e := range entries {
		if e.Name() == identity || e.Name() == "lock" { // the node makes its own
			continue
		}
		if to := filepath.Join(filepath.Dir(temp), e.Name()); disk.Exists(to) {
			return nil, fmt.Errorf("%s: %w", to, ErrOccupied)
		}
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		made[e.Name()] = info.ModTime()
	}
	text, err := json.Marshal(made)
	if err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(made))
	slices.Reverse(names) // db last
	return names, disk.WriteFile(filepath.Join(temp, movingFile), text)
}

// endMove makes the renames durable, and then the removal of the [movingFile].
func endMove(temp string) error {
	if err := errors.Join(disk.SyncDir(filepath.Dir(temp)), disk.SyncDir(temp)); err != nil {
		return err
	}
	return errors.Join(os.Remove(filepath.Join(temp, movingFile)), disk.SyncDir(temp))
}

// moving reports whether a move out of temp has begun and not ended. Once a node has opened the store, which gives it an
// identity, the moved entries are that node's.
func moving(temp string) bool {
	return disk.Exists(filepath.Join(temp, movingFile)) && !disk.Exists(filepath.Join(filepath.Dir(temp), identity))
}

// discard removes the directory of a restore, and what an unfinished move has taken out of it.
func discard(temp string) error {
	if moving(temp) {
		if err := moveBack(temp); err != nil {
			return err
		}
	}
	return os.RemoveAll(temp)
}

func moveBack(temp string) error {
	var made map[string]time.Time
	text, err := os.ReadFile(filepath.Join(temp, movingFile))
	if err == nil {
		err = json.Unmarshal(text, &made)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", temp, err)
	}
	for name, at := range made {
		from, to := filepath.Join(filepath.Dir(temp), name), filepath.Join(temp, name)
		if info, err := os.Lstat(from); err != nil || !info.ModTime().Equal(at) || disk.Exists(to) {
			continue
		}
		if err := os.Rename(from, to); err != nil {
			return err
		}
	}
	return endMove(temp)
}

// interrupted returns the directories of the restores that did not end their move into dir.
func interrupted(dir string) (temps []string) {
	entries, _ := os.ReadDir(dir) // opening the store reports a directory that cannot be read
	for _, e := range entries {
		if temp := filepath.Join(dir, e.Name()); strings.HasPrefix(e.Name(), unfinished) && moving(temp) {
			temps = append(temps, temp)
		}
	}
	return temps
}

// CheckFinished returns [ErrInterrupted] if a restore did not end its move into the directory of a store. Opening that store
// would make an empty one, over which the restore could not be repeated.
func CheckFinished(dir string) error {
	if len(interrupted(dir)) > 0 {
		return fmt.Errorf("%s: %w", dir, ErrInterrupted)
	}
	return nil
}
