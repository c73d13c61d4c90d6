package largevalue

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// Writer puts the values of one client's write that are too large for ops into files; see package large.
//
// Only the commit tells which session an op goes to, and whether the write is refused or a repeat. So the commit runs
// once to find the files that it needs, is taken back, and runs again when these are on the disk. A refused write
// leaves no file, and no op is committed before its file is durable.
type Writer struct {
	files     *filekeeper.Keeper
	packer    large.Packer
	nonce     string                 // salts the files of commands without an idempotency key
	needed    map[protocol.File]bool // by the present run of the commit; true: its op is new
	written   map[protocol.File]bool
	unsettled map[protocol.File]*session.Command // attachments that are absent or about to be deleted, with a command that names them
	storing   func()                             // set between StoreFiles and SendFiles; ends [filekeeper.Keeper.Storing]

	kept keptFiles
}

// NewWriter returns the writer for one write of a client.
func NewWriter(files *filekeeper.Keeper) *Writer { return &Writer{files: files} }

// ErrFilesFirst takes a commit back whose files are not on the disk yet.
var ErrFilesFirst = errors.New("the files of the write have to be stored first")

// Pack returns a command that fits into ops. The command of the caller is not changed.
func (w *Writer) Pack(cmd session.Command) (_ session.Command, err error) {
	if rollout.Is(cmd.Session) {
		return cmd, nil // nodes read the versions of a rollout straight from the store
	}
	p := packing{Writer: w, request: cmd.Request}
	if cmd.Key != "" {
		p.key = max(cmd.Key, cmd.KeyToo)
	}
	switch do := cmd.Do.(type) {
	case session.OpenSession:
		p.patch("context", &do.Context)
		cmd.Do = do
	case session.PatchContext:
		p.patch("patch", &do.Patch)
		cmd.Do = do
	case session.AdjustContext:
		do.Changes = slices.Clone(do.Changes)
		for i := range do.Changes { // an element is found by its bytes, so it cannot lie in a file of its own
			do.Changes[i].Value = large.Quote(do.Changes[i].Value)
		}
		cmd.Do = do
	case session.Append:
		if !needPacking(do.Messages) {
			break
		}
		do.Messages = slices.Clone(do.Messages)
		for i := range do.Messages {
			p.draft(&do.Messages[i])
		}
		cmd.Do = do
	case session.EditMessage:
		p.fit("content", session.MaxMessageBytes, large.Part{JSON: &do.Content}, large.Part{JSON: &do.Metadata})
		cmd.Do = do
	case session.CompleteTool:
		p.fit("result", session.MaxMessageBytes, large.Part{JSON: &do.Result})
		cmd.Do = do
	case session.RecordApproval:
		p.fit("arguments", session.MaxApprovalBytes, large.Part{JSON: &do.Details, Object: true})
		cmd.Do = do
	case session.Import:
		do.Messages, do.Changes = slices.Clone(do.Messages), slices.Clone(do.Changes)
		for i := range do.Messages {
			p.draft(&do.Messages[i].Draft)
		}
		for i := range do.Changes {
			p.change(&do.Changes[i])
		}
		cmd.Do = do
	case session.Move, session.RedactMessage, session.EditText, session.ClaimTool, session.ExpireSession, session.SetExpiry,
		session.EraseSession, session.ClearLate, session.ClearSession, session.CarryLate, session.Checkpoint,
		session.PatchLabels, session.EraseLabel, session.EraseDue:
	}
	return cmd, p.err
}

// packing packs the parts of one command, and keeps the first error.
type packing struct {
	*Writer
	key     string // the idempotency key, in the same spelling at every node; may be empty
	request session.Digest
	err     error
}

// smallBytes of JSON fit into an op even if each string is quoted.
const smallBytes = session.MaxMessageBytes / 4

// admits checks the size of what goes into one op, and chooses the salt if the op needs a file. With an idempotency
// key every node makes the same file, so a repeat at another node makes the same op.
func (p *packing) admits(what string, size int) bool {
	if size <= smallBytes {
		return true
	}
	if most := max(int(p.files.Largest()), session.MaxOpBytes); size > most && p.err == nil {
		p.err = &session.LimitError{Err: session.ErrTooBig, What: what, Got: size, Max: most}
	}
	if p.nonce == "" {
		p.nonce = rand.Text()
	}
	seed := p.nonce
	if p.key != "" {
		seed = p.key + string(p.request[:])
	}
	p.packer.Salt = large.Salt(seed)
	return p.err == nil
}

// refusePlaceholder stops a client that saves back what it has read from overwriting a value that it has never seen.
func (p *packing) refusePlaceholder(what string, text []byte) {
	if p.err == nil && large.HasPlaceholder(text) {
		p.err = fmt.Errorf("%w: the %s has the placeholder of a missing value; read the value again when it has arrived",
			session.ErrInvalid, what)
	}
}

func (p *packing) fit(what string, room int, parts ...large.Part) {
	size := 0
	for _, part := range parts {
		size += len(*part.JSON)
		p.refusePlaceholder(what, *part.JSON)
	}
	if p.admits(what, size) {
		p.packer.Fit(room, parts...)
	}
}

func (p *packing) patch(what string, patch *[]byte) {
	p.refusePlaceholder(what, *patch)
	if len(*patch) > session.MaxOpBytes && p.err == nil { // a file makes values shorter, but not fewer
		if _, values := large.Leaves(*patch); values > session.MaxLeaves {
			p.err = &session.LimitError{Err: session.ErrTooBig, What: "values of the " + what, Got: values, Max: session.MaxLeaves}
		}
	}
	if p.admits(what, len(*patch)) {
		p.packer.FitPatch(session.MaxMessageBytes, patch)
	}
}

// needPacking is false if all messages go into ops as they are: they are small, and have nothing to be quoted or refused.
func needPacking(drafts []session.Draft) bool {
	for i := range drafts {
		d := &drafts[i]
		size := len(d.Role) + len(d.Name) + len(d.ToolCallID) + len(d.Content) + len(d.ToolCalls) + len(d.Metadata) + len(d.More)
		if size > smallBytes || anyMarked(d.Content, d.ToolCalls, d.Metadata, d.More) ||
			large.HasPlaceholder(d.Content, d.ToolCalls, d.Metadata, d.More) {
			return true
		}
	}
	return false
}

func anyMarked(texts ...[]byte) bool { return slices.ContainsFunc(texts, large.Marked) }

func (p *packing) draft(d *session.Draft) {
	// The id counts at its longest, so that a message is cut in the same way when it is imported under another one.
	room := session.MaxMessageBytes - 2*session.MaxNameBytes - len(d.Role) - len(d.Name) - len(d.ToolCallID)
	p.fit("message", room, large.Part{JSON: &d.Content}, large.Part{JSON: &d.ToolCalls}, large.Part{JSON: &d.Metadata},
		large.Part{JSON: &d.More, Object: true})
}

func bytesOf(raw *json.RawMessage) *[]byte { return (*[]byte)(raw) }

// change packs a change of an import. It replaces what the change points to by copies.
func (p *packing) change(c *session.CopiedChange) {
	if c.Edit != nil {
		c.Edit = new(*c.Edit)
		p.fit("content", session.MaxMessageBytes, large.Part{JSON: bytesOf(&c.Edit.Content)}, large.Part{JSON: bytesOf(&c.Edit.Metadata)})
	}
	if c.Tool != nil {
		c.Tool = new(*c.Tool)
		p.fit("result", session.MaxMessageBytes, large.Part{JSON: bytesOf(&c.Tool.Result)})
	}
	if c.Again != nil {
		c.Again = new(*c.Again)
		m := &c.Again.Message
		d := session.Draft{Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID,
			Content: m.Content, ToolCalls: m.ToolCalls, Metadata: m.Metadata, More: m.More}
		p.draft(&d)
		m.Content, m.ToolCalls, m.Metadata, m.More = d.Content, d.ToolCalls, d.Metadata, d.More
	}
	if len(c.Set) > 0 {
		c.Set = p.values(c.Set)
	}
	if len(c.Insert) > 0 {
		quoted := map[string][]json.RawMessage{}
		for path, elements := range c.Insert {
			for _, element := range elements {
				quoted[path] = append(quoted[path], large.Quote(element))
			}
		}
		c.Insert = quoted
	}
}

// values packs the values of a context that one op sets.
func (p *packing) values(byPath map[string]json.RawMessage) map[string]json.RawMessage {
	paths, room := session.SortedKeys(byPath), session.MaxMessageBytes
	parts := make([]large.Part, len(paths))
	for i, path := range paths {
		parts[i].JSON = new([]byte(byPath[path]))
		room -= len(path) + leafBytes
	}
	p.fit("context", room, parts...)
	packed := make(map[string]json.RawMessage, len(paths))
	for i, path := range paths {
		packed[path] = *parts[i].JSON
	}
	return packed
}

// leafBytes is the most that a value of a context takes in an op beside its path and itself.
const leafBytes = 12

// packedWriting packs each command of a commit, and reads large values.
type packedWriting struct {
	writes.Writing
	large.Expander
	writer *Writer
}

// Packing returns tx with each command packed by w. The result is a [large.Expander] too: it reads through x, and
// finds the values that w has not stored yet.
func (w *Writer) Packing(tx writes.Writing, x *Reader) writes.Writing {
	x.pending = w
	return packedWriting{tx, x, w}
}

func (p packedWriting) Write(cmd session.Command) (writes.Answer, error) {
	cmd, err := p.writer.Pack(cmd)
	if err != nil {
		return writes.Answer{}, err
	}
	return p.Writing.Write(cmd)
}

// filesOf yields the files that hold values of an op.
func filesOf(op *session.Op) iter.Seq[protocol.File] {
	return func(yield func(protocol.File) bool) {
		for _, text := range op.JSON() {
			for ref := range large.Refs(text) {
				if !yield(protocol.File{Space: op.Space, Session: op.Session, ID: ref.File}) {
					return
				}
			}
		}
	}
}

// Reset forgets what [Writer.Note] was told. Each run of the commit begins with it.
func (w *Writer) Reset() {
	clear(w.needed)
	clear(w.unsettled)
}

// Note takes the files of a command that was carried out in the commit.
func (w *Writer) Note(cmd *session.Command, a *writes.Answer) {
	w.noteKept(cmd, a)
	w.noteAttachments(cmd, a)
	for i := range a.Ops {
		if put, ok := a.Ops[i].Body.(session.Put); ok && !anyMarked(put.Content, put.ToolCalls, put.Metadata, put.More) {
			continue
		}
		for f := range filesOf(&a.Ops[i]) {
			// The first try may have gone to another node, whose file has not reached the core. A retry has the same bytes.
			_, packed := w.packer.Files[f.ID]
			put(&w.needed, f, w.needed[f] || !a.Replayed || packed && a.Ops[i].Dot.Origin != a.Grown.Origin)
		}
	}
}

// noteAttachments finds the attachments of new messages that the node lacks, or is about to delete.
func (w *Writer) noteAttachments(cmd *session.Command, a *writes.Answer) {
	if _, late := cmd.Do.(session.CarryLate); late || a.Replayed { // those are stored already
		return
	}
	for i := range a.Ops {
		op := &a.Ops[i]
		message, _ := op.Body.(session.Put)
		content := message.Content
		if edit, edits := op.Body.(session.Edit); edits {
			content = edit.Content
		}
		if !session.MayNameFile(content) {
			continue
		}
		for _, id := range modelapi.FilesIn(content) {
			if f := (protocol.File{Space: op.Space, Session: op.Session, ID: id}); protocol.ValidFileID(id) && !w.files.Settled(f) {
				if earlier := w.unsettled[f]; earlier == nil || isRetold(earlier) {
					put(&w.unsettled, f, new(*cmd))
				}
			}
		}
	}
}

// isRetold reports whether the messages of a command were said before: they are imported, kept by a rewrite, or resent.
// An absent file does not refuse such a message.
func isRetold(cmd *session.Command) bool {
	_, imports := cmd.Do.(session.Import)
	return imports || cmd.Rewrite != nil || cmd.Retold
}

// put sets an entry of a map that may be nil. Most writes have no files, and make no map.
func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// lacking lists the files that the new ops need and that this write has not stored.
func (w *Writer) lacking() (list []protocol.File) {
	for f, fresh := range w.needed {
		if fresh && !w.written[f] {
			list = append(list, f)
		}
	}
	return list
}

// Ready is the last step of each run of the transaction. It returns [ErrFilesFirst] if the new ops need files that are
// not on the disk: the caller then calls [Writer.StoreFiles] and runs the transaction again. from is the session that
// the write was addressed to.
func (w *Writer) Ready(ctx context.Context, from string) error {
	if w.storing == nil && len(w.lacking())+len(w.unsettled) > 0 {
		return ErrFilesFirst
	}
	// Other values than in the first run are rare: they come from a Redis command that builds on what another client has
	// just changed. Storing them here holds up other writes, but a third run could meet the same again.
	return w.store(ctx, from, false)
}

// StoreFiles writes the files that the first run needed, and checks its attachments.
// [Writer.SendFiles] must follow, also after an error.
func (w *Writer) StoreFiles(ctx context.Context, from string) error {
	w.storing = w.files.Storing()
	for f, cmd := range w.unsettled {
		w.pin(f)
		if isRetold(cmd) {
			continue
		}
		if err := w.files.Claim(ctx, f, cmd.Waited.Age); err != nil {
			return err
		}
	}
	return w.store(ctx, from, true)
}

// pin keeps a file on the disk until [Writer.SendFiles].
func (w *Writer) pin(f protocol.File) {
	done, unpin := w.storing, w.files.Pin(f)
	w.storing = func() {
		unpin()
		done()
	}
}

// store writes the lacking files to the disk.
func (w *Writer) store(ctx context.Context, from string, mayWait bool) error {
	for _, f := range w.lacking() {
		w.pin(f) // the file may be that of a replaced value, which is about to be freed
		if _, kept := w.kept.sources[f]; kept {
			if err := w.copyKept(ctx, f, mayWait); err != nil {
				return err
			}
			continue
		}
		content, err := w.content(ctx, f, from, mayWait)
		if err != nil {
			return err
		}
		size, readers := 0, make([]io.Reader, len(content))
		for i, part := range content {
			size, readers[i] = size+len(part), bytes.NewReader(part)
		}
		if err := w.files.Store(f, io.MultiReader(readers...), int64(size)); err != nil {
			return err
		}
		put(&w.written, f, true)
	}
	return nil
}

// content gives the bytes of a file. One that this write has not packed belongs to a late write, which is carried over
// from a cleared session to the next one.
func (w *Writer) content(ctx context.Context, f protocol.File, from string, mayWait bool) ([][]byte, error) {
	if content, ok := w.packer.Files[f.ID]; ok {
		return content, nil
	}
	f.Session = from
	content, err := w.files.ReadAll(ctx, f, mayWait)
	return [][]byte{content}, err
}

// SendFiles queues the stored files for the core. It is called after the commit, so that they follow their ops.
func (w *Writer) SendFiles() {
	for f := range w.written {
		w.files.Send(f)
	}
	w.storing()
	w.storing = nil
}

// AwaitCore waits until the core's quorum has the files of the write. It reports false if that takes too long.
func (w *Writer) AwaitCore(ctx context.Context, timeout time.Duration) bool {
	if len(w.needed) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for f := range w.needed {
		if !w.files.AwaitCore(ctx, f) {
			return false
		}
	}
	return true
}

// Needed lists the files of the write's large values.
func (w *Writer) Needed() []protocol.File { return slices.Collect(maps.Keys(w.needed)) }
