package erasure

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// Edge is what a core node keeps of one edge.
type Edge struct {
	Heard  int64  `json:"heard"`         // in milliseconds since 1970
	Run    string `json:"run,omitempty"` // of its last [Note]
	Number uint64 `json:"number,omitempty"`
	// Sum names Statement, which is empty unless the last note has named it.
	Sum       uint64 `json:"sum,omitempty"`
	Statement []byte `json:"statement,omitempty"`
	// Attachment is one that this core node has granted after the statement was made; zero: none. An edge gets a further
	// space only by attaching. So without one, the edge does not have a space that its statement leaves out.
	Attachment uint64 `json:"attachment,omitempty"`

	pieces []byte // of a statement that is on its way
}

// Hear takes the note of a report; here says that the edge is attached to this core node. It reports whether the edge is
// to be asked for its statement. After an error the edge has no statement.
func (e *Edge) Hear(note []byte, here bool) (ask bool, err error) {
	var n Note
	if err := json.Unmarshal(note, &n); err != nil {
		*e = Edge{Heard: e.Heard}
		return false, err
	}
	if n.Run == e.Run && n.Number < e.Number { // overtaken on its way through another core node
		return false, nil
	}
	e.Run, e.Number = n.Run, n.Number
	if n.Attachment == e.Attachment || !here {
		e.Attachment = 0
	}
	if n.Sum == e.Sum {
		return false, nil
	}
	e.Sum, e.Statement = 0, nil
	if n.At != len(e.pieces) || n.At > MaxStatementBytes {
		e.pieces = nil
	}
	e.pieces = append(e.pieces, n.Piece...)
	if n.More {
		return false, nil
	}
	if SumOf(e.pieces) == n.Sum {
		e.Sum, e.Statement = n.Sum, e.pieces
	}
	e.pieces = nil
	return e.Sum != n.Sum, nil
}

// Same reports whether two records say the same about erasures.
func (e *Edge) Same(o *Edge) bool {
	return e.Run == o.Run && e.Sum == o.Sum && e.Attachment == o.Attachment
}

const edgePrefix = "n/erased/"

// KeepEdge stores the record of an edge; nil deletes it.
func KeepEdge(tx session.Tx, name string, e *Edge) error {
	if e == nil {
		return tx.Delete([]byte(edgePrefix + name))
	}
	value, err := json.Marshal(e)
	if err != nil {
		return err
	}
	return tx.Put([]byte(edgePrefix+name), value)
}

// EdgesKept reads the records of edges. An edge whose record is damaged has said nothing, and was heard at now.
func EdgesKept(r session.Reader, now int64) (map[string]Edge, error) {
	edges := map[string]Edge{}
	for from := []byte(edgePrefix); from != nil; {
		records := r.Scan([]byte(edgePrefix), from, false)
		from = nil
		for record, err := range records {
			if bad, ok := errors.AsType[*session.CorruptError](err); ok && bytes.HasPrefix(bad.Key, []byte(edgePrefix)) {
				record, from = session.Entry{Key: bad.Key}, append(bytes.Clone(bad.Key), 0)
			} else if err != nil {
				return nil, fmt.Errorf("read what edges have erased: %w", err)
			}
			var e Edge
			if json.Unmarshal(record.Value, &e) != nil {
				e = Edge{Heard: now}
			}
			edges[string(record.Key[len(edgePrefix):])] = e
		}
	}
	return edges, nil
}
