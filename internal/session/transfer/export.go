package transfer

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/vclock"
)

// OriginalID is the inverse of [session.ImportedID]. It leaves other ids unchanged.
func OriginalID(id string) string {
	inner, ok := strings.CutPrefix(id, session.ImportedIDPrefix)
	if inner, end := strings.CutSuffix(inner, ":"); ok && end && session.ReservedID(inner) {
		return inner
	}
	return id
}

// copyBytes bounds a part of a copy: the part ends behind the message that
// exceeds it.
const copyBytes = 4 << 20

// CopyOf exports up to limit messages of a session, starting after the named message. An empty after gives the first part.
func CopyOf(r session.Reader, space, sessionID, after string, limit int) (session.Copy, error) {
	m, err := session.ShownHead(r, space, sessionID)
	if err != nil {
		return session.Copy{}, err
	}
	c := copying{Reading: views.Read(r, space, sessionID, m), forks: map[uint64]concurrency{}, intact: map[string]bool{}}
	if c.ranked, err = c.ranks(); err != nil {
		return session.Copy{}, err
	}
	if c.ties, err = c.swappedTies(); err != nil {
		return session.Copy{}, err
	}
	var part session.Copy
	if after == "" {
		if part.Session, err = c.head(); err != nil {
			return session.Copy{}, err
		}
		if part.Changes, err = c.changes(); err != nil {
			return session.Copy{}, err
		}
	}
	slot, err := c.Marked(after)
	if err != nil {
		return session.Copy{}, err
	}
	// Use the tree order. In the usual order a tool result may precede its parent.
	c.Allowance = &session.Allowance{Bytes: 2 * copyBytes} // more than is kept below
	page, next, err := c.Page(slot, session.Query{Limit: limit, Tree: true}, false)
	if err != nil {
		return session.Copy{}, err
	}
	part.Next, part.Messages = next, make([]session.CopiedMessage, 0, len(page))
	size := 0
	for i := range page {
		one, err := c.message(page[i])
		if err != nil {
			return session.Copy{}, err
		}
		part.Messages = append(part.Messages, one)
		draft := DraftOf(&one.Message)
		put := session.PutOfDraft(&draft, "")
		size += session.PutSize(&put)
		if size > copyBytes && i < len(page)-1 {
			part.Next = page[i].ID
			break
		}
	}
	return part, nil
}

// copying collects the changes of a session other than its messages, by op.
type copying struct {
	views.Reading
	said   map[vclock.Dot]*saying
	forks  map[uint64]concurrency     // by slot
	ranked map[uint64]clocksync.Stamp // see [copying.ranks]
	ties   []tie                      // see [copying.swappedTies]
	intact map[string]bool            // by idempotency key; see [copying.isKeyIntact]

	positions *conflict.Positions    // see [copying.listed]
	shown     func(slot uint64) bool // see [modelview.ShownSlots]; nil until it is needed
}

type saying struct {
	op     session.Op
	change session.CopiedChange
}

func (c *copying) head() (*session.CopiedSession, error) {
	doc, err := views.ViewOf(c.Reader, c.Space, c.Session, c.Head)
	if err != nil {
		return nil, err
	}
	first := &c.Head.Opens[0]
	op, _, err := session.OpAt(c.Reader, c.Space, first.Rank.Dot)
	if err != nil {
		return nil, err
	}
	opening := c.opening(first)
	if c.Head.Relabelled() {
		opening.Labels = c.Head.ShownLabels()
	}
	removed, err := c.removedLabels()
	if err != nil {
		return nil, err
	}
	return &session.CopiedSession{
		ID: c.Session, Said: session.SaidBy(c.untied(&op)), CopiedOpening: opening, State: doc.State, Context: doc.Context,
		UpdatedAt: doc.UpdatedAt, Texts: doc.Texts, RemovedLabels: removed,
	}, nil
}

// removedLabels lists the keys that an opening must not add again. It leaves out the keys that nodes set themselves.
func (c *copying) removedLabels() ([]string, error) {
	removed, err := session.RemovedLabels(c.Reader, c.Space, c.Session)
	labels := c.Head.AllLabels()
	return slices.DeleteFunc(removed, func(key string) bool {
		_, has := labels[key]
		return has || session.NamesAsker(key) || session.IsFallbackKey(key) || waiting.IsKey(key)
	}), err
}

func (c *copying) opening(o *session.Opening) session.CopiedOpening {
	copied := session.CopiedOpening{Order: o.Order.String(), TTL: views.FormatTTL(o.TTL), Labels: o.Labels}
	if len(o.Labels) > 0 {
		copied.Labels = c.Head.LabelsOfOpening(o)
	}
	return copied
}

// message adds the data of a message's put that the view does not show.
func (c *copying) message(msg session.Message) (session.CopiedMessage, error) {
	op, _, err := session.OpAt(c.Reader, c.Space, msg.Dot)
	if err != nil {
		return session.CopiedMessage{}, err
	}
	copied, err := c.copied(&op, msg)
	if err != nil {
		return copied, err
	}
	reordered := c.Head.HasRemovals() || len(c.ties) > 0
	if epoch := copied.Record.Epoch; reordered && msg.Role != session.RoleUser && !msg.Overtaken && epoch != nil && *epoch < c.Head.Owner.Epoch {
		*epoch = 0 // in an import, the next epoch may begin with another message
	}
	if put, _ := op.Body.(session.Put); put.CallOf != "" && c.Head.HasRemovals() {
		at, _, err := c.Find(put.CallOf)
		if err != nil {
			return copied, err
		}
		if !slices.ContainsFunc(at.Puts, op.Deps.Covers) { // the call was removed, and another message may have its id
			copied.Record.Call = "-"
		}
	}
	if err := c.LoadLine(); err != nil || len(c.Head.Line.Runs) < 2 && len(c.ranked) == 0 {
		return copied, err
	}
	slot, err := c.Marked(msg.ID)
	if err != nil {
		return copied, err
	}
	if stamp, differs := c.ranked[slot]; differs {
		copied.Record.Rank, copied.Record.Logical = stamp.Time(), 0
		if epoch := copied.Record.Epoch; epoch != nil {
			*epoch = min(*epoch, 1) // no move of the user is dated back
		}
	}
	among, err := c.concurrencyOf(slot)
	copied.Record.Beside, copied.Record.Stays = among.beside, among.stays
	return copied, err
}

func (c *copying) copied(op *session.Op, msg session.Message) (session.CopiedMessage, error) {
	put, _ := op.Body.(session.Put)
	rec := session.MessageRecord{Said: session.SaidBy(c.untied(op))}
	rec.Op = ""
	if put.ID == "" && op.Key != "" {
		request, err := c.requestDigest(op)
		if err != nil {
			return session.CopiedMessage{}, err
		}
		rec.Key, rec.KeyIndex, rec.Request = op.Key, op.KeyIndex, hex.EncodeToString(request[:])
	}
	if c.Head.Owner.Epoch > 1 || put.Epoch != 1 {
		rec.Epoch = &put.Epoch
	}
	if put.Role == session.RoleTool {
		rec.Call = "-"
		if put.CallOf != "" {
			rec.Call = session.CallName(OriginalID(put.CallOf), put.CallIndex)
		}
	}
	msg.ID, msg.Parent = OriginalID(msg.ID), OriginalID(msg.Parent)
	msg.Origin, msg.Version = "", "" // they are valid only in this cluster
	return session.CopiedMessage{Message: msg, Record: rec}, nil
}

// requestDigest returns the digest of the request that made an op with a key. It returns zero if a removal has taken
// anything that was written under the key, because the digest would confirm a guess of that content.
func (c *copying) requestDigest(op *session.Op) (session.Digest, error) {
	if !c.Head.HasEdits && !c.Head.HasRemovals() {
		return op.Request, nil
	}
	intact, known := c.intact[op.Key]
	if !known {
		var err error
		if intact, err = c.isKeyIntact(op.Key); err != nil {
			return session.Digest{}, err
		}
		c.intact[op.Key] = intact
	}
	if !intact {
		return session.Digest{}, nil
	}
	return op.Request, nil
}

// isKeyIntact reports whether no removal has reached an op under an idempotency key.
func (c *copying) isKeyIntact(key string) (bool, error) {
	commands, err := c.Head.CommandsAt(c.Reader, c.Space, c.Session, key)
	if err != nil {
		return false, err
	}
	for _, command := range commands {
		for i := range command.Count {
			op, _, err := session.OutlineAt(c.Reader, c.Space, command.DotAt(i))
			if err != nil {
				return false, err
			}
			if fate, err := c.FateOf(&op); fate != session.Intact || err != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// changes lists the changes that still have an effect, by date.
func (c *copying) changes() ([]session.CopiedChange, error) {
	c.said = map[vclock.Dot]*saying{}
	for _, gather := range []func() error{
		c.openings, c.labelConflicts, c.moves, c.deadlines, c.registers, c.counters, c.sets, c.edits, c.puts, c.tools, c.texts,
	} {
		if err := gather(); err != nil {
			return nil, err
		}
	}
	list := slices.SortedFunc(maps.Values(c.said), func(a, b *saying) int {
		return session.RankOf(&a.op).Compare(session.RankOf(&b.op))
	})
	changes := make([]session.CopiedChange, len(list))
	for i, s := range list {
		changes[i] = s.change
	}
	return changes, nil
}

// of returns the change that an op made.
func (c *copying) of(dot vclock.Dot) (*saying, error) {
	if s, ok := c.said[dot]; ok {
		return s, nil
	}
	op, _, err := session.OpAt(c.Reader, c.Space, dot)
	if err == nil {
		op, err = c.Remains(op)
	}
	if err != nil {
		return nil, err
	}
	op = *c.untied(&op)
	s := &saying{op: op, change: session.CopiedChange{Said: session.SaidBy(&op)}}
	c.said[dot] = s
	return s, nil
}
