package node

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// latestRequests has the latest request for each label.
type latestRequests map[session.Digest]service.ErasedLabel

// ListErasedLabels implements [service.Eraser]. In each space it reads only the requests that arrived last.
func (s *labelSearch) ListErasedLabels(ctx context.Context, extent service.Extent, limit int) (service.ErasedLabels, error) {
	list := service.ErasedLabels{Labels: []service.ErasedLabel{}}
	spaces, err := s.node.Spaces(ctx)
	if err != nil {
		return list, err
	}
	latest := latestRequests{}
	if extent.IsAll() {
		if err := s.reads.read(ctx, latest.addClusterRequests); err != nil {
			return list, err
		}
	}
	for _, space := range servedSpaces(s.role, spaces) {
		if !extent.Has(space) {
			continue
		}
		if err := s.reads.read(ctx, func(r session.Reader) error { return latest.addSpace(r, space, limit+1) }); err != nil {
			return list, err
		}
	}
	all := slices.SortedFunc(maps.Values(latest), func(a, b service.ErasedLabel) int {
		return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.LabelHash, b.LabelHash))
	})
	list.Labels, list.More = append(list.Labels, all[:min(limit, len(all))]...), len(all) > limit
	return list, nil
}

func (l latestRequests) add(label session.Digest, request service.ErasedLabel) {
	if known, has := l[label]; !has || request.At.After(known.At) {
		request.LabelHash = hex.EncodeToString(label[:])
		l[label] = request
	}
}

// addClusterRequests adds the requests for all spaces. A core node stores them even if no space has them yet.
func (l latestRequests) addClusterRequests(r session.Reader) error {
	var none session.Digest
	prefix := bytes.TrimSuffix(session.EverywhereKey(none), none[:])
	var labels []session.Digest
	for entry, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return err
		}
		var label session.Digest
		copy(label[:], entry.Key[len(prefix):])
		labels = append(labels, label)
	}
	for _, label := range labels {
		q, err := erase.EverywhereFor(r, label)
		if err != nil {
			return err
		}
		if q != nil {
			l.add(label, service.ErasedLabel{LabelKey: q.Key, Actor: q.Actor, At: q.At.Time().UTC()})
		}
	}
	return nil
}

// addSpace adds the last requests of a space, until they are for so many labels.
func (l latestRequests) addSpace(r session.Reader, space string, most int) error {
	seen := map[session.Digest]bool{}
	for op, err := range erase.LabelErasures(r, space) {
		if err != nil {
			return err
		}
		request := op.Body.(session.LabelErasure)
		l.add(request.Label, service.ErasedLabel{LabelKey: request.Key, Actor: op.Actor, At: request.At.Time().UTC()})
		seen[request.Label] = true
		if len(seen) == most {
			break
		}
	}
	return nil
}
