package trust

import "slices"

// Records are signed, and their order does not matter. So a node lists the names that another node has, and asks for the records
// that it lacks. Core nodes of different regions do that with each other, and edges with their core node.

// pageNames bounds the names in an answer.
const pageNames = 4096

// Cursor is a place in a list that one process keeps. Another process begins its list anew.
type Cursor struct {
	Run  uint64 `json:"run"` // names the process; never 0
	Seen int    `json:"seen"`
}

// NamesTold is a page of the names of a node's records, in the order in which the node got them.
type NamesTold struct {
	Names []string `json:"names,omitempty"`
	Next  Cursor   `json:"next"`
}

// Names returns the next page of the records that other regions may have. run names this process.
func (l *Ledger) Names(run uint64, after Cursor) NamesTold {
	told := pageOf(l.order, run, after)
	told.Names = slices.DeleteFunc(told.Names, staysInRegion)
	return told
}

func pageOf(list []string, run uint64, after Cursor) NamesTold {
	if after.Run != run {
		after.Seen = 0
	}
	page := rest(list, after.Seen)
	page = page[:min(len(page), pageNames)]
	return NamesTold{Names: slices.Clone(page), Next: Cursor{Run: run, Seen: after.Seen + len(page)}}
}

// rest returns a list without its first so many names. The number comes from another node.
func rest(list []string, seen int) []string { return list[min(max(seen, 0), len(list)):] }

// NamesAfter lists all records that other regions may have, after the first so many that this process got. next is where to go on.
func (l *Ledger) NamesAfter(seen int) (names []string, next int) {
	return slices.DeleteFunc(slices.Clone(rest(l.order, seen)), staysInRegion), len(l.order)
}

// Pick returns the named records for another region, as many as fit into one message.
func (l *Ledger) Pick(names []string) []Record {
	return l.pick(names, func(name string) bool { return !staysInRegion(name) })
}

// pick returns the named records that the asker may have, as many as fit into one message.
func (l *Ledger) pick(names []string, may func(name string) bool) (list []Record) {
	size := 0
	for _, name := range names {
		if size > maxNews {
			break
		}
		if r, ok := l.records[name]; ok && may(name) {
			list = append(list, r)
			size += len(r.Name) + len(r.Body) + len(r.Issuer) + len(r.Signature)
		}
	}
	return list
}
