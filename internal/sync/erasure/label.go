package erasure

import (
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/vclock"
)

// ReadFor is [Read] for a report on the requests for one label, and on what they have caused. Each erasure in all spaces adds
// a request to each space, and ReadFor reads none of the others. With the zero label it reads all.
func ReadFor(r session.Reader, space string, label session.Digest) (*Log, error) {
	indexed, err := migrate.PartsIndexed(r)
	if err != nil {
		return nil, err
	}
	if !indexed || label == (session.Digest{}) {
		return Read(r, space)
	}
	for _, err := range r.Scan(session.WaitPrefix(space, session.ErasureSession), nil, false) {
		if err != nil {
			return nil, err
		}
		return Read(r, space) // a request that waits is not in force yet
	}
	l := newLog(r, space)
	inForce, err := session.InForceAt(r, space, label)
	if err != nil {
		return nil, err
	}
	for _, request := range inForce {
		if _, err := l.add(request.Dot); err != nil {
			return nil, err
		}
	}
	parts, err := session.ErasureParts(r, space)
	if err != nil {
		return nil, err
	}
	for _, dot := range parts {
		part, err := l.add(dot)
		if err != nil {
			return nil, err
		}
		if part == nil {
			continue
		}
		caused, err := l.isFor(part, label)
		if err != nil {
			return nil, err
		}
		if caused {
			l.caused[label] = append(l.caused[label], part)
		}
	}
	return l, nil
}

// isFor reports whether a request for a label has caused an erasure.
func (l *Log) isFor(part *Entry, label session.Digest) (bool, error) {
	if part.Shared {
		return session.RequestIsFor(part.request, label), nil
	}
	cause, err := l.add(part.Cause)
	return cause != nil && cause.Label == label, err
}

// add returns the erasure at a dot, or nil if there is none. It reads the erasure if the log lacks it.
func (l *Log) add(dot vclock.Dot) (*Entry, error) {
	if e := l.byDot[dot]; e != nil || dot.IsZero() {
		return e, nil
	}
	e, err := entryAt(l.r, l.space, dot)
	if err != nil {
		return nil, fmt.Errorf("erasure %v of %s: %w", dot, l.space, err)
	}
	if e != nil {
		l.entries, l.byDot[dot] = append(l.entries, e), e
	}
	return e, nil
}
