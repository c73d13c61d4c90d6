package session

import (
	"bytes"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/fileindex"
	"github.com/causeway-sync/causeway/internal/format/large"
)

// GraphMember is the member of a context in which the LangGraph adapters keep the latest checkpoints. Its earlier values are
// the earlier checkpoints. So they are not replaced values, and stay as long as the session.
const GraphMember = "langgraph"

// keptPaths begins the paths of the checkpoints whose files stay too. Adapters of release 0.3.0 use other keys. Nodes have
// removed files of those, so no node may wait for them.
const keptPaths = "/" + GraphMember + "/k"

// KeptFiles gives the files of the checkpoints in an op. They stay when the context no longer shows them.
func (op *Op) KeptFiles() (ids []string) {
	set, _ := op.Body.(Set)
	for _, l := range set.Leaves {
		if strings.HasPrefix(l.Path, keptPaths) {
			for ref := range large.Refs(l.Value) {
				ids = append(ids, ref.File)
			}
		}
	}
	return ids
}

// keptFiles adds the files of all checkpoints of a session with this context.
func keptFiles(r Reader, space, session string, context []byte, named map[string]bool) error {
	if !bytes.Contains(context, []byte(`"`+GraphMember+`"`)) {
		return nil
	}
	for e, err := range r.Scan(fileindex.EntriesOf(space, session), nil, false) {
		if err != nil {
			return err
		}
		_, _, dot := fileindex.Parse(e.Key)
		rec, held, err := RecordAt(r, space, dot)
		if err != nil {
			return err
		}
		if !held || rec.Bytes == nil {
			continue
		}
		op, err := DecodeOp(rec.Bytes)
		if err != nil {
			return err
		}
		for _, id := range op.KeptFiles() {
			named[id] = true
		}
	}
	return nil
}
