package spec

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
)

// Text is a shared text.
type Text struct {
	Text      string
	Conflicts []string // the ops that were made on a text which cannot be put together any more, by stamp
}

// setTexts merges the edits of each text. A clearing deletes the characters by an ordinary edit, because concurrent
// edits count their positions in the old text. A text is hidden while clearings have seen all of its edits.
func (s *Session) setTexts(h history) {
	s.Texts = map[string]Text{}
	for o, x := range each[session.TextEdit](h) {
		if _, done := s.Texts[x.Name]; !done && !h.clearings().saw(o) {
			s.Texts[x.Name] = h.mergeText(where(h, func(_ *op, y session.TextEdit) bool { return y.Name == x.Name }))
		}
	}
}

func (h history) mergeText(edits history) (t Text) {
	d := document{root: &character{}, edits: map[*op]*appliedEdit{}}
	var refused history
	for _, o := range edits {
		if !d.apply(o) {
			refused = append(refused, o)
		}
	}
	end := d.versionOf(d.applied)
	for _, c := range d.visible(end) {
		if !d.isDeletedInOtherTry(c) {
			t.Text += string(c.value)
		}
	}
	slices.SortFunc(refused, byStamp)
	for _, tries := range refused.writes() {
		if o := tries[0]; len(d.applied.tries(o)) == 0 && !h.isCleared(o) {
			t.Conflicts = append(t.Conflicts, o.Dot.String())
		}
	}
	return t
}

// document is every character that was ever inserted, as a tree. A character stands after its left children and
// before its right children.
//
// Source: Weidner and Kleppmann, The Art of the Fugue, 2023; the variant FugueMax.
type document struct {
	root    *character
	applied history
	edits   map[*op]*appliedEdit
}

type character struct {
	value       rune
	author      *op
	deletedBy   history
	next        *character // what followed it when it was inserted; nil at the end
	left, right []*character
}

type appliedEdit struct {
	base     version // the text that its author had
	inserted []*character
	events   int // the number of characters that it has inserted and deleted
}

// version is a state of a text.
type version struct {
	edits     map[*op]bool
	withdrawn map[*op]bool // the later tries of repeated edits: what they have inserted counts as deleted
}

// versionOf returns the text that results from some applied edits and their causes.
func (d *document) versionOf(edits history) version {
	v := version{edits: map[*op]bool{}, withdrawn: map[*op]bool{}}
	for _, o := range edits {
		v.edits[o] = true
		if slices.MinFunc(edits.tries(o), byStamp) != o {
			v.withdrawn[o] = true
		}
		if e := d.edits[o]; e.events > 0 {
			maps.Copy(v.edits, e.base.edits)
			maps.Copy(v.withdrawn, e.base.withdrawn)
		}
	}
	return v
}

// inOrder returns a character and all that are below it in the tree.
func (c *character) inOrder(list []*character) []*character {
	for _, child := range c.left {
		list = child.inOrder(list)
	}
	list = append(list, c)
	for _, child := range c.right {
		list = child.inOrder(list)
	}
	return list
}

// visible returns the characters that the text has in a version.
func (d *document) visible(v version) []*character {
	return slices.DeleteFunc(d.root.inOrder(nil), func(c *character) bool {
		isDeleted := slices.ContainsFunc(c.deletedBy, func(o *op) bool { return v.edits[o] })
		return !v.edits[c.author] || v.withdrawn[c.author] || isDeleted
	})
}

// isDeletedInOtherTry reports whether somebody has deleted the same character of another try of the same edit.
func (d *document) isDeletedInOtherTry(c *character) bool {
	at := slices.Index(d.edits[c.author].inserted, c)
	return slices.ContainsFunc(d.applied.tries(c.author), func(try *op) bool {
		inserted := d.edits[try].inserted
		return at < len(inserted) && len(inserted[at].deletedBy) > 0
	})
}

// apply makes the edits of an op in the text that its author had. If a lost op has made that text differ from what the
// causes give here, the positions mean nothing. Then apply changes nothing and returns false.
func (d *document) apply(o *op) bool {
	x := o.Body.(session.TextEdit)
	v := d.versionOf(where(d.applied, func(earlier *op, _ session.TextEdit) bool { return o.saw(earlier) }))
	if x.Basis != 0 && x.Basis != d.basisOf(v) {
		if x.Clears {
			x.Edits = []text.Edit{{Del: len(d.visible(v))}}
		} else if len(x.Edits) > 0 {
			return false
		}
	}
	length := len(d.visible(v))
	for _, e := range x.Edits {
		if e.Pos+e.Del > length { // no node writes this, and it has no effect
			return true
		}
		length += len([]rune(e.Ins)) - e.Del
	}

	done := &appliedEdit{base: v}
	v.edits[o] = true
	for _, e := range x.Edits {
		shown := d.visible(v)
		for _, c := range shown[e.Pos : e.Pos+e.Del] {
			c.deletedBy = append(c.deletedBy, o)
		}
		previous := d.root
		if e.Pos > 0 {
			previous = shown[e.Pos-1]
		}
		for _, value := range e.Ins {
			c := &character{value: value, author: o}
			d.insert(c, previous, v)
			done.inserted = append(done.inserted, c)
			previous = c
		}
		done.events += e.Del + len([]rune(e.Ins))
	}
	d.applied = append(d.applied, o)
	d.edits[o] = done
	return true
}

// insert puts a character directly after another one, as its author saw the text. It becomes a right child of that one,
// or, if the author knew such a child, a left child of the character that followed. Siblings are concurrent. The one
// whose next character comes later goes first, and then the origins decide.
func (d *document) insert(c, previous *character, v version) {
	list := d.root.inOrder(nil)
	isKnown := func(other *character) bool { return v.edits[other.author] }
	following := list[slices.Index(list, previous)+1:]
	if at := slices.IndexFunc(following, isKnown); at >= 0 {
		c.next = following[at]
	}
	siblings := &previous.right
	if slices.ContainsFunc(previous.right, isKnown) {
		siblings = &c.next.left
	}
	list = append(list, nil)
	*siblings = append(*siblings, c)
	slices.SortStableFunc(*siblings, func(a, b *character) int {
		return cmp.Or(slices.Index(list, b.next)-slices.Index(list, a.next), a.author.Dot.Compare(b.author.Dot))
	})
}

// basisOf returns the [session.TextEdit.Basis] of a version: the number of its events, and a checksum of their stamps.
func (d *document) basisOf(v version) uint64 {
	events, checksum := 0, uint16(0)
	for o := range v.edits {
		if e := d.edits[o]; e.events > 0 {
			hash := sha256.Sum256(session.PackStamp(nil, o.Stamp))
			checksum += binary.BigEndian.Uint16(hash[:])
			events += e.events
		}
	}
	for o := range v.withdrawn {
		for _, c := range d.edits[o].inserted {
			if !slices.Contains(c.deletedBy, o) {
				events++
			}
		}
	}
	return uint64(events+1)<<16 | uint64(checksum)
}
