package large

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// Packer makes JSON fit into ops, and collects the files that this takes.
type Packer struct {
	// Salt begins each file, so that two writes of the same value have different files. A file whose value was replaced
	// is then never needed again, and can be removed without regard to writes that are on their way.
	Salt []byte
	// Files holds the content of the files in parts, by id. The parts share memory with the JSON that was packed.
	Files map[string][][]byte
}

// Part is one JSON text of an op.
type Part struct {
	JSON   *[]byte
	Object bool // it has to stay an object
}

const (
	minValue = 512 // shorter values stay in the op: names, ids and numbers are among them
	refBytes = len(`""`+prefix+"sha256-:0123456789:0123456789:") + 64 + 32
	maxLevel = 8   // of nesting, at which whole arrays and objects are cut out first
	maxDepth = 128 // of JSON that is packed; more than any op takes
)

// span is a value that may be cut out of a part.
type span struct {
	part, start, end int
	named            []string
}

var fileIDs = regexp.MustCompile(`sha256-[0-9a-f]{64}`)

// Fit replaces the parts of one op by JSON that has at most room bytes together. It cuts out long strings, and whole
// arrays and objects only as far out as it has to. Parts that cannot be made to fit, or are no JSON, are left for the
// checks of the op to refuse.
func (p *Packer) Fit(room int, parts ...Part) {
	var chosen []span
	if over := storedSize(parts) - room; over > 0 && valid(parts) {
		for level, fits := maxLevel, false; level >= 0 && !fits; level-- {
			chosen, fits = choose(parts, over, minValue, func(part Part, first byte, depth int) bool {
				return first == '"' || depth >= level && (depth > 0 || !part.Object)
			})
		}
	}
	p.cut(parts, chosen)
}

// FitPatch is [Packer.Fit] for a merge patch or a context. It cuts out no objects, because their members are merged one
// by one. A patch above room is cut to half of it if possible. Short values are cut out only if the long ones do not
// make enough room.
func (p *Packer) FitPatch(room int, patch *[]byte) {
	var chosen []span
	parts := []Part{{JSON: patch}}
	if size := storedSize(parts); size > room/4 && valid(parts) {
		isValue := func(_ Part, first byte, depth int) bool { return first != '{' && depth > 0 }
		paths, _ := Leaves(*patch)
		if size += paths; size > room {
			least := minValue
			if _, enough := choose(parts, size-room, minValue, isValue); !enough {
				least = refBytes
			}
			chosen, _ = choose(parts, size-room/2, least, isValue)
		}
	}
	p.cut(parts, chosen)
}

// Leaves counts the values of a patch, and estimates how many more bytes they take in an op, where each comes with its
// whole path. An array is one value, and an empty object is none.
func Leaves(patch []byte) (size, count int) {
	const frame = 8      // of a value in an op, beyond the punctuation that the value has in JSON
	paths := []int{0}    // the lengths of the paths of the objects that are open
	arrays, name := 0, 0 // how many arrays are open, and the length of the latest name with its slash
	for i := 0; i < len(patch); i++ {
		switch c := patch[i]; {
		case c == '"':
			end := rawjson.StringEnd(patch, i)
			name, i = end-i-1, end-1
		case c == '[':
			arrays++
		case c == ']':
			arrays--
		case arrays > 0:
		case c == ':':
			size += paths[len(paths)-1] + frame
			if next := rawjson.SkipSpace(patch, i+1); next < len(patch) && patch[next] != '{' {
				count++
			}
		case c == '{':
			paths = append(paths, paths[len(paths)-1]+name)
		case c == '}' && len(paths) > 1:
			paths = paths[:len(paths)-1]
		}
	}
	return size, count
}

// storedSize returns the most that parts take in an op if nothing is cut out.
func storedSize(parts []Part) (size int) {
	for _, part := range parts {
		size += len(*part.JSON)
		for range candidates(*part.JSON) {
			size += len(prefix)
		}
	}
	return size
}

func valid(parts []Part) bool {
	return !slices.ContainsFunc(parts, func(part Part) bool {
		_, ok := rawjson.Scan(*part.JSON, maxDepth)
		return len(*part.JSON) > 0 && (!ok || !utf8.Valid(*part.JSON))
	})
}

// choose picks the longest of the values that may be cut out, until over bytes are saved. It reports whether they are.
// Values below least bytes stay.
func choose(parts []Part, over, least int, whole func(part Part, first byte, depth int) bool) (chosen []span, enough bool) {
	var all []span
	for i, part := range parts {
		w := walker{json: *part.JSON, whole: func(first byte, depth int) bool { return whole(part, first, depth) }}
		w.walk(func(start, end int) {
			if end-start >= least {
				all = append(all, span{part: i, start: start, end: end})
			}
		})
	}
	slices.SortStableFunc(all, func(a, b span) int { return cmp.Compare(b.end-b.start, a.end-a.start) })
	for _, s := range all {
		value := (*parts[s.part].JSON)[s.start:s.end]
		for _, id := range fileIDs.FindAll(value, -1) {
			s.named = append(s.named, string(id))
		}
		slices.Sort(s.named)
		s.named = slices.Compact(s.named)
		saved := storedSize([]Part{{JSON: &value}}) - refBytes - len(s.named)*len(":sha256-") - len(s.named)*64
		if saved <= 0 {
			continue
		}
		if chosen, over = append(chosen, s), over-saved; over <= 0 {
			break
		}
	}
	return chosen, over <= 0
}

// cut moves the chosen values into one file, and quotes what stays.
func (p *Packer) cut(parts []Part, chosen []span) {
	slices.SortFunc(chosen, func(a, b span) int { return cmp.Or(cmp.Compare(a.part, b.part), cmp.Compare(a.start, b.start)) })
	ref := Ref{File: p.add(parts, chosen), At: len(p.Salt)}
	for i, part := range parts {
		var kept []byte
		json, done := *part.JSON, 0
		for ; len(chosen) > 0 && chosen[0].part == i; chosen = chosen[1:] {
			s := chosen[0]
			ref.Size, ref.sum = s.end-s.start, sumOf(json[s.start:s.end])
			kept = append(append(kept, Quote(json[done:s.start])...), ref.token(s.named)...)
			done, ref.At = s.end, ref.At+ref.Size
		}
		if *part.JSON = Quote(json[done:]); kept != nil {
			*part.JSON = append(kept, *part.JSON...)
		}
	}
}

// add notes the file that holds the chosen values, and returns its id.
func (p *Packer) add(parts []Part, chosen []span) string {
	if len(chosen) == 0 {
		return ""
	}
	content, hash := [][]byte{p.Salt}, sha256.New()
	for _, s := range chosen {
		content = append(content, (*parts[s.part].JSON)[s.start:s.end])
	}
	for _, b := range content {
		hash.Write(b)
	}
	id := "sha256-" + hex.EncodeToString(hash.Sum(nil))
	if p.Files == nil {
		p.Files = map[string][][]byte{}
	}
	p.Files[id] = content
	return id
}

// Value returns what a reference of this packer refers to.
func (p *Packer) Value(ref Ref) (value []byte, ok bool) {
	at := 0
	for _, part := range p.Files[ref.File] {
		if at == ref.At && len(part) == ref.Size {
			return part, true
		}
		at += len(part)
	}
	return nil, false
}

// walker finds values in valid JSON.
type walker struct {
	json []byte
	// whole reports whether a value is taken as one, by its first byte and by how many arrays and objects enclose it.
	whole func(first byte, depth int) bool
}

// walk calls found for the outermost strings, arrays and objects that are taken as one. Names of members are no values.
func (w walker) walk(found func(start, end int)) {
	depth, start, at := 0, -1, 0 // start and at: where and how deep the value began that is taken
	for i := 0; i < len(w.json); i++ {
		switch c := w.json[i]; c {
		case '"':
			end := rawjson.StringEnd(w.json, i)
			next := rawjson.SkipSpace(w.json, end)
			if name := next < len(w.json) && w.json[next] == ':'; start < 0 && !name && w.whole(c, depth) {
				found(i, end)
			}
			i = end - 1
		case '{', '[':
			if start < 0 && w.whole(c, depth) {
				start, at = i, depth
			}
			depth++
		case '}', ']':
			if depth--; start >= 0 && depth == at {
				found(start, i+1)
				start = -1
			}
		}
	}
}
