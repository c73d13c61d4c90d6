package kv

import (
	"encoding/binary"
	"math/bits"
	"strconv"
)

// codeLengths has a hexadecimal digit for each byte: its bits in a fixed Huffman code. The lengths come from ops with English
// talk, in Snappy's format. They are a format on disk, and judge/stored.py has a copy.
//
// The libraries store a code with each value instead. For a short message that takes more bytes, and building the code
// takes longer than the rest of a read.
const codeLengths = "" +
	"66a886a8887b989b899999bb988998bb397a99989a9b776b77787888898baba8" +
	"a9999a8a979a999a9ba98aa989bbabbba47664676597665579555677869bbb9b" +
	"abbbabbbabbbabb9bb9babbbabb9bbbbbb9bbbbbbbbbbb9bbbbbbbbbbbbbbbbb" +
	"bbbbbbbbbbbb9bbbbbbbbabbbbabb9bbbbbbbbbbbbbbbbbb8bbbbbbbbbbbbbbb"

const codeBitsMax = 12

type huffmanCode struct {
	bits   uint16 // the first bit is the lowest
	length uint8
	symbol byte
}

var codeOfSymbol, codeOfBits = buildHuffmanCodes()

// buildHuffmanCodes assigns the codes as RFC 1951, 3.2.2 does. Every sequence of bits begins with a code.
func buildHuffmanCodes() (ofSymbol [256]huffmanCode, ofBits [1 << codeBitsMax]huffmanCode) {
	next := uint16(0)
	for length := 1; length <= codeBitsMax; length++ {
		next <<= 1
		digit := strconv.FormatInt(int64(length), 16)[0]
		for symbol := range ofSymbol {
			if codeLengths[symbol] != digit {
				continue
			}
			code := huffmanCode{bits.Reverse16(next) >> (16 - length), uint8(length), byte(symbol)}
			next++
			ofSymbol[symbol] = code
			for i := int(code.bits); i < len(ofBits); i += 1 << length {
				ofBits[i] = code
			}
		}
	}
	return ofSymbol, ofBits
}

// AppendHuffman appends plain to b in the fixed code. That takes up to one and a half times the length of plain.
func AppendHuffman(b, plain []byte) []byte {
	var pending uint64
	var count uint8
	for _, symbol := range plain {
		code := codeOfSymbol[symbol]
		pending |= uint64(code.bits) << count
		count += code.length
		if count >= 32 {
			b = binary.LittleEndian.AppendUint32(b, uint32(pending))
			pending >>= 32
			count -= 32
		}
	}
	for range (count + 7) / 8 {
		b = append(b, byte(pending))
		pending >>= 8
	}
	return b
}

// ReadHuffman fills plain from what [AppendHuffman] wrote. It returns how many bytes it filled, which are fewer if coded ends early.
func ReadHuffman(plain, coded []byte) int {
	var pending uint64
	var count uint8
	for i := range plain {
		if count < 32 && len(coded) >= 4 {
			pending |= uint64(binary.LittleEndian.Uint32(coded)) << count
			coded, count = coded[4:], count+32
		}
		for count < codeBitsMax && len(coded) > 0 {
			pending |= uint64(coded[0]) << count
			coded, count = coded[1:], count+8
		}
		code := codeOfBits[pending%(1<<codeBitsMax)]
		if code.length > count {
			return i
		}
		plain[i] = code.symbol
		pending >>= code.length % 64
		count -= code.length
	}
	return len(plain)
}
