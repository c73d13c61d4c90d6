package session

import "encoding/binary"

// compressor shortens texts that resemble the texts before them (LZ77): it
// writes new bytes as they are, and repeated ones as a distance and a length.
//
// Source: Ziv and Lempel, A Universal Algorithm for Sequential Data Compression,
// 1977. Differs: of the places where four bytes stood only the latest is known.
type compressor struct {
	said   []byte
	places [256]uint16 // by hash of four bytes: their latest position, plus one
}

// leastMatch is the shortest repetition that is worth encoding.
const leastMatch = 4

// maxDistance is the largest distance to a repeated stretch: places cannot hold a larger number.
const maxDistance = 1<<16 - 2

func placeOf(b []byte) uint32 { return binary.LittleEndian.Uint32(b) * 2654435761 >> 24 }

// compress appends text to b: its length, then alternately the number of new
// bytes, these bytes, the length of a repeated stretch, and its distance.
func (s *compressor) compress(b, text []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(text)))
	from := len(s.said)
	s.said = append(s.said, text...)
	fresh := from // the first byte that is not written yet
	for at := from; at < len(s.said); {
		n, before := s.match(at)
		if n == 0 {
			at++
			continue
		}
		b = binary.AppendUvarint(b, uint64(at-fresh))
		b = append(b, s.said[fresh:at]...)
		b = binary.AppendUvarint(b, uint64(n))
		b = binary.AppendUvarint(b, uint64(at-before))
		for next := at + 1; next < at+n; next++ {
			s.note(next)
		}
		at += n
		fresh = at
	}
	if fresh < len(s.said) {
		b = binary.AppendUvarint(b, uint64(len(s.said)-fresh))
		b = append(b, s.said[fresh:]...)
	}
	return b
}

// match finds the latest stretch that the bytes at a place repeat, and notes the place.
func (s *compressor) match(at int) (n, before int) {
	if at+leastMatch > len(s.said) {
		return 0, 0
	}
	before = int(s.places[placeOf(s.said[at:])]) - 1
	s.note(at)
	if before < 0 {
		return 0, 0
	}
	for at+n < len(s.said) && s.said[before+n] == s.said[at+n] {
		n++
	}
	if n < leastMatch {
		return 0, 0
	}
	return n, before
}

func (s *compressor) note(at int) {
	if at+leastMatch <= len(s.said) && at < maxDistance {
		s.places[placeOf(s.said[at:])] = uint16(at + 1)
	}
}

// decompress appends the next text to said, which holds the earlier texts.
func (p *Unpacker) decompress(said []byte) []byte {
	size := p.Uint()
	if size > MaxOpBytes {
		p.Fail()
		return said
	}
	end := len(said) + int(size)
	for len(said) < end && p.Err == nil {
		said = append(said, p.Take(min(p.Uint(), uint64(end-len(said))))...)
		if len(said) == end || p.Err != nil {
			break
		}
		n, back := p.Uint(), p.Uint()
		if n == 0 || n > uint64(end-len(said)) || back == 0 || back > uint64(len(said)) {
			p.Fail()
			break
		}
		for range n { // a match may overlap its own output
			said = append(said, said[len(said)-int(back)])
		}
	}
	return said
}
