package modelview

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// page sorts the kept units and assembles the result.
func (v *modelView) page(toEnd bool) (p session.ModelPage, err error) {
	slices.Reverse(v.kept) // now nearly all are in order
	v.recount()
	units := slices.Insert(v.kept, 0, slices.Concat(v.system, v.pinsLeftOut())...)
	slices.SortStableFunc(units, func(a, b unit) int { return a.place.Compare(b.place) })
	p = session.ModelPage{Tokens: v.taken.tokens, Next: cmp.Or(v.next, v.gap), Left: v.left, MissingFiles: missingIn(units)}
	p.LacksMedia, p.CutsInput = v.media.leftOut, v.shortened || v.lacksUnsaved(units)
	p.Needed, p.Shortened = v.needed, v.shortened
	running := map[*readyMessage]bool{}
	for _, t := range v.lastSaid(units) {
		p.Last = cmp.Or(p.Last, t.role)
		if t.calls == nil {
			continue
		}
		p.Last = modelapi.Tool
		if toEnd {
			p.Open, running[t] = slices.Concat(t.calls.open, p.Open), true
		}
	}
	units = v.withMemories(units)
	if v.q.For == "" {
		p.Messages = v.messagesOf(units, running)
		return p, nil
	}
	if p.Next != "" || v.q.SkipAway {
		p.KeptIDs = idsIn(units)
	}
	steps, err := v.relate(units)
	if err == nil {
		err = v.fill(units, steps)
	}
	if err != nil {
		return session.ModelPage{}, err
	}
	wire := modelapi.Join(modelapi.API(v.q.For), steps)
	p.Wire, p.System, p.Prompt = wire.Messages, wire.System, uint64(wire.Prompt)
	return p, nil
}

// idsIn returns the ids of the messages in units, with those of their tool results.
func idsIn(units []unit) []string {
	ids := make([]string, 0, sum(units).count)
	for _, u := range units {
		for i := range u.list {
			ids = append(append(ids, u.list[i].id), u.list[i].closedBy()...)
		}
	}
	return ids
}

// missingIn returns the files of the large values that the units lack. A unit with large values is never kept for
// other pages, so it still has its source.
func missingIn(units []unit) (files []string) {
	for _, u := range units {
		for i := range u.source {
			t := &u.source[i]
			files = append(files, t.head.MissingFiles...)
			for j := range t.closed {
				files = append(files, t.closed[j].MissingFiles...)
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// messagesOf returns the page of a view that is for no API. The calls of the running messages are open if they have no result.
func (v *modelView) messagesOf(units []unit, running map[*readyMessage]bool) (page []session.Message) {
	page = slices.Grow(page, sum(units).count)
	for _, u := range units {
		for i := range u.list {
			for _, m := range u.list[i].messages {
				m.Open = (m.Synthetic == views.SyntheticInterrupted || m.Synthetic == views.SyntheticInProgress) && running[&u.list[i]]
				if v.q.Repair || m.Synthetic == "" || m.Synthetic == views.SyntheticPart || m.Synthetic == views.SyntheticMemories {
					page = append(page, m)
				}
			}
		}
	}
	return page
}

// fill prepares the steps that name kept files, or whose own files exceed the limits of the request. If not all files
// fit, the latest are shown.
func (v *modelView) fill(units []unit, steps []modelapi.Placed) error {
	first := len(steps)
	for _, u := range slices.Backward(units) {
		first -= len(u.list)
		for i := range slices.Backward(u.list) {
			hasSource := i < len(u.source) && u.source[i].Role != ""
			if !(hasSource && u.source[i].NamesFiles()) && v.files.Fits(&u.list[i].form) {
				continue
			}
			if !hasSource {
				return errNeedsSource
			}
			form, err := v.files.Prepare(u.source[i].Step)
			if err != nil {
				return err
			}
			steps[first+i].Prepared = &form
		}
	}
	return nil
}

// step drops up to [session.Query].Step tokens from the beginning of a page that lacks earlier turns.
//
// Of the turns within that range, the page begins with the one before which the clock passed the roundest time, in
// binary. That turn stays the best one until it leaves the range, or a rounder time enters it. The choice needs no state
// and no earlier message, and all nodes make the same one.
func (v *modelView) step() {
	if v.q.Step == 0 || v.next == "" || v.gap != "" {
		return
	}
	var best uint64
	keep, dropped, began := len(v.kept), 0, v.kept[len(v.kept)-1].at
	for i := len(v.kept) - 2; i >= 0; i-- {
		u, before := v.kept[i], v.kept[i+1]
		dropped += before.tokens
		if dropped > v.q.Step {
			break
		}
		if !u.speaks || before.speaks || u.id == "" {
			continue
		}
		// The hash decides among imported messages that have one time.
		if rank := uint64(bits.Len64(uint64(u.at^began)))<<56 | xxhash.Sum64String(u.id)>>8; rank > best {
			best, keep = rank, i+1
		}
		began = u.at
	}
	if keep < len(v.kept) {
		v.kept = v.kept[:keep]
		v.next = v.oldest()
	}
}
