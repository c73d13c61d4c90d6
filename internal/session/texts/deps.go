package texts

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// The parents of an edit are the latest events among those that its Deps cover. So an edit needs to list only the origins
// of the text's heads, and every release finds the same parents as with the whole list.

// listedTurns is the number of turns before an edit whose origins the edit lists besides the heads. If the op of a head
// is given up, the deletion of a clearing then still follows the text before that op, and not an empty text.
const listedTurns = 16

// needed returns an op of each origin that the next edit must list, in any order.
func (o *openedText) needed() ([]vclock.Dot, error) {
	if len(o.counts) <= session.ManyOrigins { // releases up to 0.2.0 need all of them to answer a retry
		return session.DotsOf(o.last), nil
	}
	recent, err := o.Doc.RecentAgents(listedTurns)
	if err != nil {
		return nil, fmt.Errorf("text %s: %w", o.key.Name, err)
	}
	agents := map[vclock.Origin]bool{}
	for _, head := range o.Doc.Version() {
		agents[head.Origin] = true
	}
	for _, agent := range recent {
		if len(agents) < vclock.MaxWidth/2 { // the precaution must not make the edit too wide
			agents[agent] = true
		}
	}
	var dots []vclock.Dot
	for agent := range agents {
		if !withdraws(agent) {
			dots = append(dots, vclock.Dot{Origin: agent, Seq: o.last.At(agent)})
		}
	}
	for _, g := range o.groups { // an edit follows a withdrawal by listing the ops that repeat each other
		if slices.ContainsFunc(g, func(dot vclock.Dot) bool { return agents[o.gone[dot].Origin] }) {
			dots = append(dots, g...)
		}
	}
	return dots, nil
}

// openTextAt returns a text with the ops that deps covers, and with the ops that precede those.
func openTextAt(r session.Reader, k textKey, deps vclock.Vector) (*openedText, error) {
	h, err := textHeadAt(r, k)
	if err != nil {
		return nil, err
	}
	o, err := loadText(r, k, h)
	if err != nil {
		return nil, err
	}
	list, deps, err := o.preceding(r, h, deps)
	if err == nil && !o.within(deps) {
		o = newOpenedText(k)
		list, _, err = o.preceding(r, h, deps)
	}
	if err != nil {
		return nil, err
	}
	return o, o.takeAll(r, list)
}

// preceding returns the entries that are not taken in yet and can be reached from deps, and deps with all that their ops list.
func (o *openedText) preceding(r session.Reader, h textHead, deps vclock.Vector) ([]textEntry, vclock.Vector, error) {
	if err := o.learnRepeats(r, h); err != nil {
		return nil, deps, err
	}
	list, err := listed(r, o.key, o.ops, h)
	if err != nil {
		return nil, deps, err
	}
	if deps.Includes(o.last) { // only ops behind an uncovered one can add something
		first := slices.IndexFunc(list, func(e textEntry) bool { return !deps.Covers(e.dot) })
		if first < 0 {
			return list, deps, nil
		}
		deps, err = reached(r, o.key.Space, list[first:], deps)
	} else {
		deps, err = reached(r, o.key.Space, list, deps)
	}
	return slices.DeleteFunc(list, func(e textEntry) bool { return !deps.Covers(e.dot) }), deps, err
}

// reached adds to deps what the covered ops of a list depend on. The list is in a causal order.
func reached(r session.Reader, space string, list []textEntry, deps vclock.Vector) (vclock.Vector, error) {
	for _, e := range slices.Backward(list) {
		if !deps.Covers(e.dot) {
			continue
		}
		op, _, err := session.OpAt(r, space, e.dot)
		if err != nil {
			return deps, err
		}
		deps = deps.Merge(op.Deps)
	}
	return deps, nil
}

// within reports whether an op with these Deps follows all events of the document.
func (o *openedText) within(deps vclock.Vector) bool {
	return o.at(deps).Includes(vclock.Of(o.Doc.Version()...))
}
