package node

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// exportLister lists the sessions of an export, and says what the export may lack.
type exportLister struct {
	reads  *storeReads
	labels *labelSearch
	away   *awayNodes
	node   interface {
		carried(space string) error
		Behind(space string) bool
	}
}

// ListExport implements [service.Eraser]. A page ends after it has looked at q.Limit sessions.
func (e *exportLister) ListExport(ctx context.Context, q service.ExportQuery) (service.ExportList, error) {
	list := service.ExportList{Sessions: []excerpt.Entry{}}
	afterSpace, afterID, valid := strings.Cut(q.After, "/")
	if q.After != "" && (!valid || !session.ValidName(afterSpace)) {
		return list, fmt.Errorf("after is not the next of a page: %w", session.ErrInvalid)
	}
	spaces, err := e.spacesToExport(ctx, q, &list.ExportGaps)
	if err != nil {
		return list, err
	}
	first, _ := slices.BinarySearch(spaces, afterSpace)
	for _, space := range spaces[first:] {
		find := excerpt.Query{Label: q.Label, From: q.From, Limit: q.Limit}
		if space == afterSpace {
			find.After = afterID
		}
		var found excerpt.Found
		err := e.reads.read(ctx, func(r session.Reader) (err error) {
			found, err = excerpt.Find(r, space, find)
			return err
		})
		if err != nil {
			return list, fmt.Errorf("space %s: %w", space, err)
		}
		list.Sessions, list.Expired = append(list.Sessions, found.Entries...), list.Expired+found.Expired
		list.Withheld = append(list.Withheld, found.Withheld...)
		q.Limit -= found.Looked
		if q.Limit <= 0 {
			list.Next = space + "/" + found.Last
			break
		}
	}
	return list, nil
}

// spacesToExport returns the sorted spaces of a query, and fills in what the export may lack.
func (e *exportLister) spacesToExport(ctx context.Context, q service.ExportQuery, gaps *service.ExportGaps) ([]string, error) {
	gaps.Behind = e.node.Behind(q.Space)
	if q.Space != "" {
		gaps.Away = e.away.sitesOf([]string{q.Space})
		return []string{q.Space}, e.node.carried(q.Space)
	}
	spaces, notCovered, err := e.labels.spacesToSearch(ctx, q.Readable)
	if err != nil {
		return nil, err
	}
	slices.Sort(spaces)
	gaps.NotCovered = notCovered
	switch {
	case q.Readable("*"): // an edge may have a space that no other node knows yet
		gaps.Away = e.away.sitesOf(nil)
	case len(spaces) > 0:
		gaps.Away = e.away.sitesOf(spaces)
	}
	return spaces, nil
}
