package edge

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

const (
	statementEvery = time.Second // between looks at the erasures
	statementRate  = 2 << 10     // bytes of statements in a second, in the long run
)

// statements has what the edge tells the core nodes about its erasures; see [erasure.Statement].
type statements struct {
	attachment atomic.Uint64  // the last one that was granted
	wanted     atomic.Bool    // a core node lacks the statement
	attached   lifecycle.Bell // has a value after an attach; closed by nobody
	due        lifecycle.Bell // has a value when a report is to go at once; closed by nobody

	mu     sync.Mutex // guards what follows
	note   erasure.Note
	unsent []byte // the statement, if the next report is to carry it
	region string // for which it was made
}

func newStatements(run string) *statements {
	return &statements{attached: lifecycle.NewBell(), due: lifecycle.NewBell(), note: erasure.Note{Run: run}}
}

func (s *statements) granted(attachment uint64) {
	s.attachment.Store(attachment)
	s.attached.Ring()
}

// want has a report sent, which a core node has asked for.
func (s *statements) want(withStatement bool) {
	if withStatement {
		s.wanted.Store(true)
	} else {
		s.due.Ring()
	}
}

// set has a report sent if the core nodes do not know all this. It returns how many bytes of the statement go with it.
func (s *statements) set(statement []byte, attachment uint64, region string) (sent int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sum := erasure.SumOf(statement)
	if s.wanted.Swap(false) || sum != s.note.Sum {
		s.unsent, s.region, sent = statement, region, len(statement)
	} else if attachment == s.note.Attachment {
		return 0
	}
	s.note.Sum, s.note.Attachment = sum, attachment
	s.due.Ring()
	return sent
}

// take returns the notes for the next report. A statement that was made for another region may name what this one must not hear.
func (s *statements) take(region string) []erasure.Note {
	s.mu.Lock()
	defer s.mu.Unlock()
	statement := s.unsent
	s.unsent = nil
	if region != s.region {
		statement = nil
	}
	s.note.Number++
	return s.note.With(statement)
}

// watchErasures keeps the statement up to date until ctx ends.
func (l *coreLink) watchErasures(ctx context.Context) error {
	w := erasureWatch{coreLink: l}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-l.statements.attached:
		case <-lifecycle.After(ctx, statementEvery):
		}
		if l.attachedTo() == "" || time.Now().Before(w.nextSend) {
			continue
		}
		if err := w.look(ctx); err != nil && ctx.Err() == nil {
			l.log.Warn("the core is not told which erasures this node has finished", slog.Any("error", err))
			w = erasureWatch{coreLink: l, nextSend: time.Now().Add(health.ReportEvery)}
			l.statements.set(nil, 0, "") // what it was told may no longer be true
		}
	}
}

// erasureWatch is the state of [coreLink.watchErasures].
type erasureWatch struct {
	*coreLink
	finished            map[string]erasure.Marks
	commits, attachment uint64 // at the last look
	nextRead, nextSend  time.Time
	pace                health.Pace
}

func (w *erasureWatch) look(ctx context.Context) (err error) {
	begun, commits, attachment, region := time.Now(), w.node.Commits(), w.statements.attachment.Load(), w.regionInUse()
	if w.finished == nil || commits != w.commits && begun.After(w.nextRead) {
		if w.finished, err = w.node.FinishedErasures(ctx); err != nil {
			return err
		}
		w.commits, w.nextRead = commits, begun.Add(min(w.pace.Pause(time.Since(begun)), health.ReportAnyway))
	} else if attachment == w.attachment && !w.statements.wanted.Load() {
		return nil
	}
	statement, err := w.node.Statement(w.finished)
	if err != nil {
		return err
	}
	sent := w.statements.set(statement, attachment, region)
	w.attachment, w.nextSend = attachment, begun.Add(time.Duration(sent/statementRate)*time.Second)
	return nil
}
