package session

import (
	"regexp"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Incomplete reports whether a placeholder stands for a large value of the message, because the node lacked the file
// of that value. A missing attachment is in MissingFiles too, but leaves the message itself complete.
func (m *Message) Incomplete() bool {
	return len(m.MissingFiles) > 0 && large.HasPlaceholder(m.Content, m.ToolCalls, m.Metadata, m.More)
}

// Incomplete reports whether a placeholder stands for a large value of the change; see [views.ChangeArrived].
func (c *Change) Incomplete() bool {
	if len(c.MissingFiles) == 0 {
		return false
	}
	return large.HasPlaceholder(c.Context) || c.Message != nil && c.Message.Incomplete() ||
		c.Tool != nil && large.HasPlaceholder(c.Tool.Result)
}

// JSON lists the JSON texts that a client wrote in an op.
func (op *Op) JSON() (texts [][]byte) {
	var leaves []Leaf
	switch x := op.Body.(type) {
	case Put:
		return [][]byte{x.Content, x.ToolCalls, x.Metadata, x.More}
	case Edit:
		return [][]byte{x.Content, x.Metadata}
	case Complete:
		return [][]byte{x.Result}
	case Adjust:
		for _, c := range x.Changes {
			texts = append(texts, c.Value)
		}
	case Open:
		leaves = x.Context
	case Set:
		leaves = x.Leaves
	case Transition, Redact, Remove, TextEdit, Claim, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	for _, l := range leaves {
		texts = append(texts, l.Value)
	}
	return texts
}

// FileNamesIn finds the names of files in JSON; see [protocol.ValidFileID].
var FileNamesIn = regexp.MustCompile(`sha256-[0-9a-f]{64}`)

// FilesIn returns the files that a message names, each once.
func (m *Message) FilesIn() (ids []string) {
	seen := map[string]bool{}
	for _, part := range [][]byte{m.Content, m.Metadata, m.ToolCalls, m.More} {
		for _, id := range FileNamesIn.FindAll(part, -1) {
			if !seen[string(id)] {
				seen[string(id)] = true
				ids = append(ids, string(id))
			}
		}
	}
	return ids
}

// FilesShown returns the files that parts of a message's content show, each once.
func (m *Message) FilesShown() []string { return modelapi.FilesIn(m.Content) }

// GraphMember is the member of a context in which the LangGraph adapters keep the latest checkpoints. Its earlier values are
// the earlier checkpoints. So they are not replaced values, and stay until they are pruned.
const GraphMember = "langgraph"

// keptPaths begins the paths of the checkpoints whose files stay too. Adapters of release 0.3.0 use other keys. Nodes have
// removed files of those, so no node may wait for them.
const keptPaths = "/" + GraphMember + "/k"

// PrunesFor reports whether a leaf prunes checkpoints. That is the key "prune-WRITER" of [GraphMember]. The adapter has then
// written all that it still needs again, at the paths that begin with kept.
func PrunesFor(l Leaf) (kept string, prunes bool) {
	writer, prunes := strings.CutPrefix(l.Path, "/"+GraphMember+"/prune-")
	if !prunes || l.Deleted {
		return "", false
	}
	return "/" + GraphMember + "/" + writer, true
}

// KeptFiles returns the files of the checkpoints in an op. They stay when the context no longer shows them.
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

// StaysWhenReplaced reports whether clients can read a value after another one has replaced it; see [GraphMember].
func StaysWhenReplaced(l Leaf) bool {
	return strings.HasPrefix(l.Path, keptPaths) || strings.HasPrefix(l.Path, "/"+GraphMember+"/") && !large.Marked(l.Value)
}

// FilesOfOp returns the ids of the attachments and large values that an op names.
func FilesOfOp(op *Op) (ids []string) {
	texts := op.JSON()
	if x, edits := op.Body.(TextEdit); edits {
		for _, e := range x.Edits {
			texts = append(texts, []byte(e.Ins))
		}
	}
	for _, text := range texts {
		for _, id := range FileNamesIn.FindAll(text, -1) {
			ids = append(ids, string(id))
		}
	}
	return ids
}
