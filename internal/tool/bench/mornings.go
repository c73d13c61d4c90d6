package main

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// journal is the session in which all mornings write.
const journal = "journal"

// mornings makes the ops of a site's past as its nodes would have, in a store of its own.
type mornings struct{ store *memstore.Mem }

// write gives the ops of one morning: it opens a session and says something there, and then in the journal. It also has the
// checkpoint of the journal, if a core node would have written one that day.
func (m mornings) write(f protocol.Feed) (ops [][]byte, err error) {
	now := replica.Now{Wall: uint64(time.Now().Add(-time.Hour).UnixMilli())}
	say := session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(strconv.Quote(words(50)))}}}
	err = m.store.Update(func(tx session.Tx) error {
		r, err := replica.Open(tx, f.Origin)
		if err != nil {
			return err
		}
		do := func(id string, action session.Action) error {
			_, err := r.Write(tx, now, session.Command{Space: f.Space, Session: id, Do: action})
			return err
		}
		if err := do(journal, session.OpenSession{}); err != nil && !errors.Is(err, session.ErrSessionExists) {
			return err
		}
		if err := errors.Join(do(string(f.Origin), session.OpenSession{}), do(string(f.Origin), say), do(journal, say)); err != nil {
			return err
		}
		held, err := session.Vector(tx, f.Space, journal)
		if err == nil && held.Len()%session.WideVersion == 0 {
			var x session.Checkpoint
			x, _, err = session.CheckpointsOf(tx, f.Space).Due(journal, held, session.WideVersion, now.Wall)
			err = errors.Join(err, do(session.CheckpointSession, x))
		}
		for rec, bad := range session.Records(tx, f.Space, f.Origin, 1) {
			ops, err = append(ops, rec.Bytes), errors.Join(err, bad)
		}
		return err
	})
	return ops, err
}

// journalFigures measures calls on the journal, and on the node as a whole. They are in processor time, for which a busy
// machine matters little.
func journalFigures(edge *process) (figures []sample, err error) {
	const times = 100
	at := edge.url + sessionsPath + "/" + journal
	var doc session.Document
	if err := fetch(at, &doc); err != nil {
		return nil, err
	}
	figures = append(figures, sample{"ETag of the journal", float64(len(doc.Version)), "B"})
	timed := func(what string, run func() error) {
		before, unread := edge.processor()
		failed := run()
		after, unknown := edge.processor()
		figures, err = append(figures, duration(what+", processor time", (after-before)/times)), errors.Join(err, unread, failed, unknown)
	}
	timed("append to it", func() error {
		return callEach(edge.host(), 0, times, func(int) call {
			return call{"append", "POST", "/" + journal + "/messages", `{"role":"user","content":"hello"}`}
		})
	})
	for _, read := range [][2]string{
		{"show it", at}, {"its last 50", at + "/messages?tail=true&limit=50"}, {"its next 50 changes", at + "/changes?limit=50&since=" + doc.Version},
		{"status", edge.url + "/v1/status"}, {"metrics", edge.url + "/metrics"},
	} {
		var size int64
		timed(read[0], func() (err error) {
			for i := 0; i < times && err == nil; i++ {
				size, _, err = get(read[1])
			}
			return err
		})
		figures = append(figures, sample{fmt.Sprint(read[0], ", size"), kilobytes(size), "KB"})
	}
	return figures, err
}
