package backup

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// ErrChain says that backups are not a full backup and its increments without a gap.
var ErrChain = errors.New("the chain of backups is broken")

// Follows returns [ErrChain] unless h is the next in a chain after the backup before. A nil before asks for a full backup.
func (h Head) Follows(before *Head) error {
	switch {
	case before == nil && h.Since == nil:
		return nil
	case before == nil:
		return fmt.Errorf("%w: this is an increment. Name its full backup, and the increments with --increment", ErrChain)
	case h.Since == nil:
		return fmt.Errorf("%w: this is a full backup, and no increment", ErrChain)
	case h.Since.ID != before.ID:
		return fmt.Errorf("%w: it follows the backup of %s, which is missing; the chain reaches %s", ErrChain,
			h.Since.At.Format(time.RFC3339), before.At.Format(time.RFC3339))
	}
	return nil
}

// Order returns the names of the increments of a full backup in the order in which to restore them. It returns [ErrChain]
// unless all of them form one chain.
func Order(full Head, increments map[string]Head) (names []string, _ error) {
	if err := full.Follows(nil); err != nil {
		return nil, err
	}
	left := slices.SortedFunc(maps.Keys(increments), func(a, b string) int { return increments[a].At.Compare(increments[b].At) })
	for last := full; len(left) > 0; {
		follows := func(name string) bool { return increments[name].Follows(&last) == nil }
		i := slices.IndexFunc(left, follows)
		if i < 0 {
			return nil, fmt.Errorf("%s: %w", left[0], increments[left[0]].Follows(&last))
		}
		next := left[i]
		left = slices.Delete(left, i, i+1)
		if i = slices.IndexFunc(left, follows); i >= 0 {
			return nil, fmt.Errorf("%w: %s and %s follow the same backup; name only one of them", ErrChain, next, left[i])
		}
		names, last = append(names, next), increments[next]
	}
	return names, nil
}

// full returns the id of the full backup that begins the chain of a backup.
func (h Head) full() string {
	if h.Since == nil {
		return h.ID
	}
	return h.Since.Full
}

// MayNeed reports whether a restore of this backup may need another one: that one begins its chain, or is an earlier increment of it.
func (h Head) MayNeed(other Head) bool {
	return h.full() != "" && other.full() == h.full() && (other.Since == nil || other.At.Before(h.At))
}
