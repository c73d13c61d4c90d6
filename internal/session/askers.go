package session

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
)

// Several people may ask in one session, such as a team in its conversation. The OpenAI endpoint marks each turn with
// its asker, and keeps each asker's names in the labels. An erasure of one name then takes only that person's turns, as
// long as another asker is left. This file decides that, and package erase carries it out.
//
//	user=ann                              the first asker, whose further names are aliases
//	user.asker.81b637d8fcd2=bob           a later asker; her messages have the metadata {"asker": "81b637d8fcd2"}
//	user.asker.81b637d8fcd2.4f2a9c01=b17  a further name of hers

const (
	// AskerPrefix begins the keys of the names in a session where several people ask. A search by "user=NAME" finds them.
	AskerPrefix = UserLabel + ".asker."
	// SharedLabel says that a session also belongs to people whom no label names.
	SharedLabel = UserLabel + ".shared"
	// AskerMember is the member of a message's metadata that has the [AskerTag] of its turn.
	AskerMember = "asker"
	// InferredKey begins the idempotency key of a write that gives a session the label "user" because that person has
	// asked. If any other write sets that label, the application has named the owner of the whole session.
	InferredKey = "asker-"
)

// AskerTag stands for the person with this first name.
func AskerTag(name string) string {
	hash := LabelHash(name)
	return hex.EncodeToString(hash[:6])
}

// AskerKey returns the key for one name of an asker. The key follows from the name, so two sites never replace each
// other's names.
func AskerKey(tag, name string) string {
	own := AskerTag(name)
	if own == tag {
		return AskerPrefix + tag
	}
	return AskerPrefix + tag + "." + own[:8]
}

// InferredLabels returns the patch that names the first asker of a session. Its command has an [InferredKey].
func InferredLabels(labels map[string]string) PatchLabels {
	return PatchLabels{Set: labels, infers: true}
}

// LabelsToSet returns what a patch sets in the session.
//
// Two people may ask at the same moment, and both find a session without a name. The second [InferredLabels] must not replace
// the first name, or no erasure would find that person's turns. So its names become those of a later asker.
func (m *Head) LabelsToSet(do PatchLabels) map[string]string {
	name := do.Set[UserLabel]
	if !do.infers || name == "" {
		return do.Set
	}
	values := m.labelValues()
	if !slices.ContainsFunc(values, func(v LabelValue) bool { return v.Key == UserLabel && v.Value != name }) {
		return do.Set
	}
	tag := AskerTag(name)
	if known := askersNamed(values, LabelHash(UserLabel+"="+name)); len(known) == 1 { // it may be a further name of an asker
		tag = known[0]
	}
	set := map[string]string{}
	for key, value := range do.Set {
		if NamesPerson(key) {
			key = AskerKey(tag, value)
		}
		if len(key)+len(value) <= MaxLabelBytes {
			set[key] = value
		}
	}
	return set
}

// NamesAsker reports whether a key begins with [AskerPrefix].
func NamesAsker(key string) bool { return strings.HasPrefix(key, AskerPrefix) }

// IsShared reports whether labels say that several people have asked in a session.
func IsShared(labels map[string]string) bool {
	return labels[SharedLabel] != "" || slices.ContainsFunc(SortedKeys(labels), NamesAsker)
}

// AskersIn returns the names under [AskerPrefix].
func AskersIn(labels map[string]string) (names []string) {
	for _, key := range SortedKeys(labels) {
		if NamesAsker(key) {
			names = append(names, labels[key])
		}
	}
	return names
}

// AskerHashes returns the hashes by which a search for "user=NAME" finds the labels under [AskerPrefix].
func (m *Head) AskerHashes() (hashes []Digest) {
	for _, v := range m.labelValues() {
		if NamesAsker(v.Key) {
			hashes = append(hashes, LabelHash(UserLabel+"="+v.Value))
		}
	}
	return hashes
}

// AskerOf returns the tag in the metadata of a message, or "" if the message has none.
func AskerOf(metadata []byte) string {
	var members map[string]json.RawMessage
	var tag string
	if json.Unmarshal(metadata, &members) != nil || json.Unmarshal(members[AskerMember], &tag) != nil {
		return ""
	}
	return tag
}

// Departure is what an erasure by label takes from a session that other askers keep.
type Departure struct {
	Leaving []string // the tags of the askers whom the label names
	// First says that one of them is the first asker. The messages without a tag before anybody else's turn are hers too.
	First bool
	Keys  []string // of the labels to remove
	// Kept gives other keys to the names of those who stay, where these lie under the same Keys. That happens if two
	// sites had different first askers.
	Kept []Relabel
}

// Departure returns what an erasure by a label takes from the session, or nil if the erasure takes the whole session. It does
// so if no other asker is left, if the label is no asker's name, or if the application has named that person the owner.
// An expired session counts like any other, because a write of another asker can revive it.
func (m *Head) Departure(r Reader, space string, label Digest) (*Departure, error) {
	if m == nil || !m.Opened() || m.Gone() {
		return nil, nil
	}
	d, values := &Departure{Leaving: m.AskersAmongOthers(label)}, m.labelValues()
	if d.Leaving == nil {
		return nil, nil
	}
	tags := make([]string, len(values))
	for i, v := range values {
		tags[i] = tagOf(v, values)
	}
	stays := func(tag string) bool { return tag != "" && !slices.Contains(d.Leaving, tag) }
	for i, v := range values {
		if v.Key != UserLabel || stays(tags[i]) {
			continue
		}
		write, _, err := OutlineAt(r, space, v.Dot)
		if err != nil || !strings.HasPrefix(write.Key, InferredKey) {
			return nil, err
		}
		d.First = true
	}
	for i, v := range values {
		if !slices.Contains(d.Leaving, tags[i]) && (!d.First || !NamesPerson(v.Key)) {
			continue
		}
		d.Keys = append(d.Keys, v.Key)
		if stays(tags[i]) {
			write, _, err := OutlineAt(r, space, v.Dot)
			if err != nil {
				return nil, err
			}
			d.Kept = append(d.Kept, nameAgain(&write, tags[i], v.Value))
		}
	}
	slices.Sort(d.Keys)
	d.Keys = slices.Compact(d.Keys)
	return d, nil
}

// AskersAmongOthers returns the tags of the askers whom a label names. It returns nil if the label is no asker's name, or
// if nobody else has asked in the session.
func (m *Head) AskersAmongOthers(label Digest) []string {
	values := m.labelValues()
	named := askersNamed(values, label)
	namesOther := func(v LabelValue) bool {
		tag := tagOf(v, values)
		return tag != "" && !slices.Contains(named, tag)
	}
	if named == nil || !slices.ContainsFunc(values, namesOther) && m.AllLabels()[SharedLabel] == "" {
		return nil
	}
	return named
}

// AskersNamed returns the tags of the askers whom a label names, whether or not others have asked.
func (m *Head) AskersNamed(label Digest) []string { return askersNamed(m.labelValues(), label) }

// askersNamed returns the tags of the askers whom a label names among a session's values, or nil if it is no asker's name.
func askersNamed(values []LabelValue, label Digest) (named []string) {
	for _, v := range values {
		if !slices.Contains(v.hashes(), label) {
			continue
		}
		tag := tagOf(v, values)
		if tag == "" {
			return nil
		}
		if !slices.Contains(named, tag) {
			named = append(named, tag)
		}
	}
	return named
}

// NamesOther reports whether labels name an asker who is not leaving.
func (d *Departure) NamesOther(labels map[string]string) bool {
	other := func(key string) bool { return NamesAsker(key) && !slices.Contains(d.Leaving, tagInKey(key)) }
	return slices.ContainsFunc(SortedKeys(labels), other)
}

func tagInKey(key string) string {
	tag, _, _ := strings.Cut(strings.TrimPrefix(key, AskerPrefix), ".")
	return tag
}

// tagOf returns the tag of the person whom one of a session's values names, or "" if the value names nobody.
func tagOf(v LabelValue, values []LabelValue) string {
	if NamesAsker(v.Key) {
		return tagInKey(v.Key)
	}
	if !NamesPerson(v.Key) {
		return ""
	}
	users := slices.DeleteFunc(slices.Clone(values), func(other LabelValue) bool { return other.Key != UserLabel })
	if len(users) == 0 {
		return ""
	}
	user := slices.MaxFunc(users, LabelValue.Compare)
	if at := slices.IndexFunc(users, func(u LabelValue) bool { return u.Dot.Origin == v.Dot.Origin }); at >= 0 {
		user = users[at] // each site may have had its own first asker
	}
	return AskerTag(user.Value)
}

// NamesOf returns the names that the labels have for an asker.
func (m *Head) NamesOf(tag string) (names []string) {
	values := m.labelValues()
	for _, v := range values {
		if tagOf(v, values) == tag {
			names = append(names, v.Value)
		}
	}
	return names
}

// NamesWritten returns the names that an op gives an asker, who was erased by these requests.
func NamesWritten(op *Op, tag string, requests []ErasureRequest) (names []string) {
	labels, _, _ := LabelsOf(op.Body)
	var values []LabelValue
	for _, key := range SortedKeys(labels) {
		values = append(values, LabelValue{Label: Label{key, labels[key]}, Dot: op.Dot})
	}
	for _, v := range values {
		erased := func(q ErasureRequest) bool { return slices.Contains(v.hashes(), q.Body.Label) }
		if tagOf(v, values) == tag || slices.ContainsFunc(requests, erased) {
			names = append(names, v.Value)
		}
	}
	return names
}

// NamedSince returns the [KnownErasures.Inherited] of a change that only writes names of askers again, and otherwise 0. Each turn
// does that. Dated anew, the name would take her earlier turns away from an erasure that the node has not heard of.
func (m *Head) NamedSince(r Reader, space string, change Relabel) (since uint64, _ error) {
	if slices.ContainsFunc(RelabelledKeys(change), func(key string) bool { return !NamesAsker(key) }) {
		return 0, nil
	}
	for _, v := range m.labelValues() {
		if name, set := change.Set[v.Key]; !set || name != v.Value {
			continue
		}
		write, _, err := OutlineAt(r, space, v.Dot)
		if err != nil {
			return 0, err
		}
		if at := LabelledAt(&write); since == 0 || at < since {
			since = at
		}
	}
	return since, nil
}

// nameAgain returns the change that writes an asker's name again. The same erasures cover that change as the write that it repeats.
func nameAgain(write *Op, tag, name string) Relabel {
	_, knew, _ := LabelsOf(write.Body)
	knew.Listed, knew.Inherited = true, LabelledAt(write)
	return Relabel{Set: map[string]string{AskerKey(tag, name): name}, Knew: knew}
}

// EscapesErasure reports whether a change of labels would take the session, or an asker's turns, away from an erasure that
// the node knows of and has not carried out yet.
func (m *Head) EscapesErasure(r Reader, space, session string, change Relabel) (bool, error) {
	for _, label := range m.LabelHashes() {
		due, err := dueFor(r, space, session, label)
		if err != nil {
			return false, err
		}
		if due == nil {
			continue
		}
		d, err := m.Departure(r, space, label)
		if err != nil || d == nil {
			return err == nil, err
		}
		hers := func(key string) bool { return slices.Contains(d.Keys, key) }
		if slices.ContainsFunc(RelabelledKeys(change), hers) || slices.Contains(hashesOf(change.Set), label) {
			return true, nil
		}
	}
	return false, nil
}
