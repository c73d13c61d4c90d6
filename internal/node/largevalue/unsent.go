package largevalue

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// OpsWith lists the ops of a session that have a large value in a file for which pick is true.
func OpsWith(r session.Reader, space, id string, pick func(protocol.File) bool) (list []vclock.Dot, _ error) {
	for e, err := range r.Scan(session.FileEntriesOf(space, id), nil, false) {
		if err != nil {
			return nil, err
		}
		_, _, dot := session.ParseFileKey(e.Key)
		rec, _, err := session.RecordAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if rec.Bytes == nil { // the entry has outlived its op
			continue
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil {
			return nil, err
		}
		for f := range filesOf(&op) {
			if f.Session == id && pick(f) {
				list = append(list, dot)
				break
			}
		}
	}
	return list, nil
}
