package session

import (
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// This file finds the writes of a label that only their date spares from a request; see erase/future.go.

// DatedAfter reports whether the date of an op lies well after a time, in milliseconds since 1970.
func DatedAfter(op *Op, now uint64) bool {
	return op.Made().Wall > now+uint64(surelyLater.Milliseconds())
}

// undated returns the request as it would be if no date could spare a write.
func (q *ErasureRequest) undated() ErasureRequest {
	undated := *q
	undated.Body.At = clocksync.Stamp{Wall: clocksync.MaxWall}
	return undated
}

// Undated returns requests as they would be if no date could spare a write.
func Undated(requests []ErasureRequest) []ErasureRequest {
	undated := make([]ErasureRequest, len(requests))
	for i := range requests {
		undated[i] = requests[i].undated()
	}
	return undated
}

// SparedByFuture returns a request that spares one of the writes only because that write is dated after now, or nil. held is the
// [LabelErasure.Held] with which the request would cover all such writes. A request of an earlier release may lack a key, and is
// then left out, because it cannot be repeated.
func SparedByFuture(r Reader, requests []ErasureRequest, writes []Op, now uint64) (_ *ErasureRequest, held vclock.Vector, _ error) {
	writes = slices.DeleteFunc(slices.Clone(writes), func(op Op) bool { return !DatedAfter(&op, now) })
	for i := range requests {
		q, undated, spared := &requests[i], requests[i].undated(), false
		held = q.Body.Held
		for j := range writes {
			covered, err := undated.coversAll(r, writes[j:j+1])
			if err != nil {
				return nil, held, err
			}
			dated, err := q.coversAll(r, writes[j:j+1])
			if err != nil {
				return nil, held, err
			}
			if covered && !dated {
				held = held.Merge(vclock.Of(writes[j].Dot))
				spared = spared || !slices.ContainsFunc(requests, func(other ErasureRequest) bool { return other.Body.Held.Covers(writes[j].Dot) })
			}
		}
		if spared && q.Op.Key != "" {
			return q, held, nil
		}
	}
	return nil, held, nil
}

// untilDatesChecked returns the requests for a label as a report must take them. While sessions with the label wait for their
// check, no date spares them yet.
func untilDatesChecked(r Reader, space string, label Digest, requests []ErasureRequest) ([]ErasureRequest, error) {
	for _, err := range r.Scan(DueKey(space, DueArrived, label, ""), nil, false) {
		return Undated(requests), err
	}
	return requests, nil
}
