package modelapi

import "encoding/binary"

// The read cache keeps the usual steps as bytes, which take half the memory and cost the garbage collector nothing.
// The bytes never leave the process, so they are not checked.

func (p *Prepared) flags() [8]*bool {
	return [...]*bool{&p.changed, &p.unsure, &p.fleeting, &p.inPlace, &p.speaks, &p.reasons, &p.whole, &p.item}
}

// AppendPacked appends p to b, without its role. ok is false if p has something that is too rare to be packed.
func (p *Prepared) AppendPacked(b []byte) (_ []byte, ok bool) {
	if p.files != nil || p.instruction != "" || p.more != nil || p.marks != nil {
		return b, false
	}
	var flags byte
	for i, set := range p.flags() {
		if *set {
			flags |= 1 << i
		}
	}
	b = append(b, flags)
	for _, list := range [...][]block{p.said, p.results, p.loose} {
		b = binary.AppendUvarint(b, uint64(len(list)))
		for _, one := range list {
			b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(one.part)), one.sum)
			for _, text := range [...][]byte{[]byte(one.kind), one.json, one.cached} {
				b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
			}
		}
	}
	return b, true
}

// Unpacker undoes [Prepared.AppendPacked] for the steps of one page. The zero value is ready.
type Unpacker struct {
	rest  []byte
	room  []block // allocated for several steps at once
	first [4 * blocksAtOnce]block
}

const blocksAtOnce = 16

// Reset begins another page. The steps that were unpacked before must no longer be used.
func (u *Unpacker) Reset() { u.room = u.first[:] }

// Unpack fills p, which then shares memory with b.
func (u *Unpacker) Unpack(p *Prepared, role string, b []byte) {
	p.role, u.rest = role, b[1:]
	for i, set := range p.flags() {
		*set = b[0]&(1<<i) != 0
	}
	p.said, p.results, p.loose = u.blocks(), u.blocks(), u.blocks()
}

func (u *Unpacker) blocks() (list []block) {
	count := int(u.number())
	if count == 0 {
		return nil
	}
	if count > len(u.room) {
		u.room = make([]block, max(count, blocksAtOnce))
	}
	list, u.room = u.room[:count:count], u.room[count:]
	for i := range list {
		list[i] = block{part: int(u.number()), sum: u.number(), kind: string(u.bytes()), json: u.bytes(), cached: u.bytes()}
	}
	return list
}

func (u *Unpacker) number() uint64 {
	n, size := binary.Uvarint(u.rest)
	u.rest = u.rest[size:]
	return n
}

func (u *Unpacker) bytes() (b []byte) {
	if n := u.number(); n > 0 {
		b, u.rest = u.rest[:n:n], u.rest[n:]
	}
	return b
}
