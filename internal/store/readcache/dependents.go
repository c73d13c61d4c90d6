package readcache

// dependency says that an entry was computed from a key or a range. It is a link in the list of all dependencies on that
// hash. Thousands of entries may have read one record, and each of them leaves the list in constant time.
type dependency struct {
	hash       uint64
	entry      *entry
	prev, next *dependency
}

// dependents has the first dependency on each hash. A collision of hashes only drops a valid result.
type dependents map[uint64]*dependency

func (all dependents) add(d *dependency) {
	if d.next = all[d.hash]; d.next != nil {
		d.next.prev = d
	}
	all[d.hash] = d
}

func (all dependents) remove(d *dependency) {
	if d.next != nil {
		d.next.prev = d.prev
	}
	switch {
	case d.prev != nil:
		d.prev.next = d.next
	case d.next != nil:
		all[d.hash] = d.next
	default:
		delete(all, d.hash)
	}
}
