package reports

import (
	"encoding/binary"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
)

// This file covers the edges of which this node has no report, for example because its store was refilled or restored.

const (
	awaitedPrefix = "n/awaited/" // + the edge's name: since when its report is missing, in milliseconds since 1970
	writersFresh  = time.Second  // how long an answer of [Config.Writers] is used, because a sweep asks for each session
)

// writersOf returns the answer of [Config.Writers].
func (r *Reports) writersOf(space string, now time.Time) ([]string, error) {
	r.writersMu.Lock()
	defer r.writersMu.Unlock()
	if now.Sub(r.writersAt) > writersFresh {
		r.writers, r.writersAt = nil, now
	}
	if names, known := r.writers[space]; known {
		return names, nil
	}
	names, err := r.cfg.Writers(space)
	if err == nil {
		session.Assign(&r.writers, space, names)
	}
	return names, err
}

// writersWithoutReport lists those writers of a space whose report has been missing for less than [health.ReportKept].
func (r *Reports) writersWithoutReport(space string, writers []string, now time.Time) (names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range writers {
		_, reported := r.heard[name]
		_, isCore := r.rosters[name]
		if reported || isCore {
			continue
		}
		if _, awaited := r.awaited[name]; !awaited {
			r.noteMissingReport(name, now)
		}
		if missing := now.Sub(r.awaited[name]); missing <= health.ReportKept {
			names = append(names, name)
			r.warnOfLag(name, space, missing, now)
		}
	}
	return names
}

// noteMissingReport notes since when an edge's report is missing; r.mu is held.
func (r *Reports) noteMissingReport(name string, since time.Time) {
	session.Assign(&r.awaited, name, since)
	session.Assign(&r.unkeptAwaited, name, since)
}

// loadAwaited reads the stored times. After a restore, or if a record is damaged, the wait begins again.
func (r *Reports) loadAwaited(v session.Reader) {
	for e, err := range v.Scan([]byte(awaitedPrefix), nil, false) {
		if err != nil {
			r.cfg.Log.Warn("the wait for edges without a report begins again", slog.Any("error", err))
			return
		}
		name := string(e.Key[len(awaitedPrefix):])
		if r.cfg.Restored || len(e.Value) != 8 {
			r.noteMissingReport(name, r.started)
		} else {
			session.Assign(&r.awaited, name, moment(binary.BigEndian.Uint64(e.Value)))
		}
	}
}

func storeAwaited(tx session.Tx, awaited map[string]time.Time) error {
	for name, since := range awaited {
		if err := tx.Put([]byte(awaitedPrefix+name), binary.BigEndian.AppendUint64(nil, uint64(since.UnixMilli()))); err != nil {
			return fmt.Errorf("keep since when %s is awaited: %w", name, err)
		}
	}
	return nil
}
