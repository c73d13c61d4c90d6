package session

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// page puts everything into its order.
func (v *modelView) page(toEnd bool) (p ModelPage, err error) {
	slices.Reverse(v.kept) // now nearly all are in order
	units := slices.Insert(v.kept, 0, v.system...)
	slices.SortStableFunc(units, func(a, b unit) int { return a.place.compare(b.place) })
	p = ModelPage{Tokens: sum(units).tokens, Next: cmp.Or(v.next, v.gap), Left: v.left, MissingFiles: missingIn(units)}
	running := map[*readyMessage]bool{}
	for _, t := range v.lastSaid(units) {
		if p.Last = cmp.Or(p.Last, t.role); t.calls == nil {
			continue
		}
		if p.Last = modelapi.Tool; toEnd {
			p.Open, running[t] = slices.Concat(t.calls.open, p.Open), true
		}
	}
	if v.q.For == "" {
		p.Messages = v.messagesOf(units, running)
		return p, nil
	}
	steps, err := v.relate(units)
	if err == nil {
		err = v.fill(units, steps)
	}
	if err != nil {
		return ModelPage{}, err
	}
	wire := modelapi.Join(modelapi.API(v.q.For), steps)
	p.Wire, p.System, p.Prompt = wire.Messages, wire.System, uint64(wire.Prompt)
	return p, nil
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
func (v *modelView) messagesOf(units []unit, running map[*readyMessage]bool) (page []Message) {
	page = slices.Grow(page, sum(units).count)
	for _, u := range units {
		for i := range u.list {
			for _, m := range u.list[i].messages {
				m.Open = (m.Synthetic == SyntheticInterrupted || m.Synthetic == SyntheticInProgress) && running[&u.list[i]]
				if v.q.Repair || m.Synthetic == "" || m.Synthetic == SyntheticPart {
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
