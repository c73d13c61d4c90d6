package modelview

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
)

// groupPacker packs the usual groups of a view for an API: one message, with the results of its calls. It serves one read.
type groupPacker struct {
	forms modelapi.Unpacker
	room  []unpackedGroup // allocated for several groups at once
	next  string          // the parent of the last group; a page is read backwards, so that is usually the next id
	ids   strings.Builder // holds the ids of one read, so that each needs no allocation
	first [usualGroups]unpackedGroup
}

// packerFor returns the packer for a read, with the memory of an earlier read. Without a table none is needed.
func packerFor(table session.MemoTable) *groupPacker {
	if table == nil {
		return nil
	}
	k, ok := (*table.Scratch()).(*groupPacker)
	if !ok {
		k = new(groupPacker)
		*table.Scratch() = k
	}
	k.room, k.next = k.first[:], ""
	k.forms.Reset()
	k.ids.Reset()
	return k
}

// unpackedGroup is all the memory of a usual group.
type unpackedGroup struct {
	group  modelGroup
	counts [1]toolCount
	body   unitBody
	list   [1]readyMessage
}

const usualGroups, groupsAtOnce = 64, 8

// Flags of a packed group.
const (
	packedHeads = 1 << iota
	packedSpeaks
	packedItem
	packedCalls
	packedEdited
)

func packedRoles() []string { return []string{modelapi.User, modelapi.Assistant} }

func (*groupPacker) Pack(b []byte, g *modelGroup) (_ []byte, ok bool) {
	if !g.heads {
		return append(b, 0), true
	}
	if g.instruction != nil || g.body == nil || len(g.counts) != 1 || len(g.body.list) != 1 {
		return b, false
	}
	u, t := g.body, &g.body.list[0]
	role := slices.Index(packedRoles(), t.role)
	if role < 0 || u.id != t.id || t.messages != nil || t.calls != nil && t.calls.open != nil {
		return b, false
	}
	flags := packedHeads | session.BoolNumber(u.speaks)*packedSpeaks | session.BoolNumber(t.item)*packedItem
	if t.calls != nil {
		flags |= packedCalls | session.BoolNumber(t.calls.edited)*packedEdited
	}
	for _, n := range [...]uint64{flags, uint64(g.counts[0].calls), uint64(g.counts[0].results), uint64(u.count), uint64(u.tokens),
		uint64(u.fileTokens), uint64(u.at), uint64(role), uint64(t.prompt)} {
		b = binary.AppendUvarint(b, n)
	}
	b = session.PackText(session.PackText(b, t.id), t.parent)
	if t.item {
		b = session.PackText(session.PackDot(b, t.dot), t.version)
	}
	if t.calls != nil {
		b = binary.AppendUvarint(b, uint64(len(t.calls.closedBy)))
		for _, id := range t.calls.closedBy {
			b = session.PackText(b, id)
		}
	}
	return t.form.AppendPacked(b)
}

func (k *groupPacker) Unpack(b []byte) *modelGroup {
	p := session.Unpacker{Rest: b}
	flags := p.Uint()
	if flags&packedHeads == 0 {
		return &modelGroup{}
	}
	if len(k.room) == 0 {
		k.room = make([]unpackedGroup, groupsAtOnce)
	}
	all := &k.room[0]
	*all, k.room = unpackedGroup{}, k.room[1:]
	u, t := &all.body, &all.list[0]
	all.group, all.counts[0] = modelGroup{heads: true, counts: all.counts[:], body: u}, toolCount{int(p.Uint()), int(p.Uint())}
	u.count, u.tokens, u.fileTokens = int(p.Uint()), int(p.Uint()), int(p.Uint())
	u.at, u.speaks = int64(p.Uint()), flags&packedSpeaks != 0
	t.role, t.prompt, t.id = packedRoles()[p.Uint()], modelapi.Prompt(p.Uint()), k.next
	if id := p.Bytes(); string(id) != t.id {
		t.id = k.id(id)
	}
	t.parent = k.id(p.Bytes())
	u.id, u.list, k.next = t.id, all.list[:], t.parent
	t.item = flags&packedItem != 0
	if t.item {
		t.dot, t.version = p.Dot(), p.Text()
	}
	if flags&packedCalls != 0 {
		t.calls = &readyCalls{edited: flags&packedEdited != 0, closedBy: make([]string, p.Uint())}
		for i := range t.calls.closedBy {
			t.calls.closedBy[i] = k.id(p.Bytes())
		}
	}
	k.forms.Unpack(&t.form, t.role, p.Rest)
	return &all.group
}

// id returns b as a string.
func (k *groupPacker) id(b []byte) string {
	const idsBytes = 1024
	if k.ids.Cap()-k.ids.Len() < len(b) {
		k.ids.Reset()
		k.ids.Grow(idsBytes)
	}
	k.ids.Write(b)
	return k.ids.String()[k.ids.Len()-len(b):]
}
