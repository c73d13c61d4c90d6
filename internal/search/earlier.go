package search

import (
	"bytes"
	"slices"

	"golang.org/x/text/unicode/norm"
)

// isEarlierLayout reports whether [chunk.decodeEarlier] reads a record. A search uses such records until they are made again, so
// it stays complete after an upgrade.
func isEarlierLayout(name string) bool {
	return name == "1/"+norm.Version || name == "2/"+norm.Version || name == "3/"+norm.Version
}

// decodeEarlier reads entries that have their slots, times, roles and texts in full.
func (c *chunk) decodeEarlier(d *decoder) {
	for len(d.rest) > 0 && !d.failed {
		e := entry{slot: d.number(), at: int64(d.number()), omitted: omission(d.number()), role: d.bytes(), text: refold(d.bytes())}
		e.length = len(e.text)
		c.entries = append(c.entries, e)
	}
}

// refold returns a copy of a text of an earlier layout, as [Fold] gives it.
func refold(text []byte) []byte {
	return slices.CompactFunc(bytes.Map(plainRune, text), func(a, b byte) bool { return a == ' ' && b == ' ' })
}
