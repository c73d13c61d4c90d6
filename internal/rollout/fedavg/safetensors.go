package fedavg

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
)

// Bounds of a file.
const (
	MaxBytes   = 64 << 20
	maxHeader  = 1 << 20
	maxTensors = 4096
)

// ErrModel is wrapped by every error about a file.
var ErrModel = errors.New("no model that can be averaged")

// Model is a file of tensors.
type Model struct {
	Metadata map[string]string
	tensors  []tensor // in the order of their data
	data     []byte
}

type tensor struct {
	name string
	described
}

// described is a tensor in the header of a file.
type described struct {
	Type    string `json:"dtype"`
	Shape   []int  `json:"shape"`
	Offsets [2]int `json:"data_offsets"`
}

// sizes of a number, by type.
var sizes = map[string]int{"F32": 4, "F64": 8}

// Parse reads a file. The model shares its memory.
func Parse(b []byte) (*Model, error) {
	fail := func(format string, args ...any) (*Model, error) {
		return nil, fmt.Errorf("%w: %s", ErrModel, fmt.Sprintf(format, args...))
	}
	if len(b) > MaxBytes {
		return fail("%d bytes, want %d at most", len(b), MaxBytes)
	}
	if len(b) < 8 || binary.LittleEndian.Uint64(b) > uint64(min(len(b)-8, maxHeader)) {
		return fail("this is no safetensors file")
	}
	end := 8 + int(binary.LittleEndian.Uint64(b))
	m := &Model{data: b[end:]}
	var header map[string]json.RawMessage
	if err := json.Unmarshal(b[8:end], &header); err != nil {
		return fail("header: %v", err)
	}
	for name, text := range header {
		if name == "__metadata__" {
			if err := json.Unmarshal(text, &m.Metadata); err != nil {
				return fail("metadata: %v", err)
			}
			continue
		}
		t := tensor{name: name}
		if err := json.Unmarshal(text, &t.described); err != nil {
			return fail("tensor %.80q: %v", name, err)
		}
		m.tensors = append(m.tensors, t)
	}
	if len(m.tensors) == 0 || len(m.tensors) > maxTensors {
		return fail("%d tensors, want 1 to %d", len(m.tensors), maxTensors)
	}
	slices.SortFunc(m.tensors, func(a, b tensor) int {
		return cmp.Or(a.Offsets[0]-b.Offsets[0], a.Offsets[1]-b.Offsets[1], cmp.Compare(a.name, b.name))
	})
	at := 0
	for _, t := range m.tensors {
		size := sizes[t.Type]
		if size == 0 {
			return fail("tensor %.80q has type %.20q, want F32 or F64", t.name, t.Type)
		}
		for _, n := range t.Shape {
			if n < 0 || n > 0 && size > MaxBytes/n {
				return fail("tensor %.80q has shape %v", t.name, t.Shape)
			}
			size *= n
		}
		if t.Offsets != [2]int{at, at + size} {
			return fail("tensor %.80q stands at %v, want %d bytes from %d on", t.name, t.Offsets, size, at)
		}
		at += size
	}
	if at != len(m.data) {
		return fail("%d bytes of data, want %d", len(m.data), at)
	}
	return m, nil
}

// Append writes the model.
func (m *Model) Append(b []byte) ([]byte, error) {
	header := make(map[string]any, len(m.tensors)+1)
	for _, t := range m.tensors {
		header[t.name] = t.described
	}
	if len(m.Metadata) > 0 {
		header["__metadata__"] = m.Metadata
	}
	text, err := json.Marshal(header)
	if err != nil {
		return nil, fmt.Errorf("write model: %w", err)
	}
	text = append(text, bytes.Repeat([]byte(" "), -len(text)&7)...) // tensors begin at multiples of eight
	b = binary.LittleEndian.AppendUint64(b, uint64(len(text)))
	return append(append(b, text...), m.data...), nil
}

// numbers yields all numbers, in order.
func (m *Model) numbers(yield func(i int, x float64) bool) {
	i := 0
	for _, t := range m.tensors {
		for at := t.Offsets[0]; at < t.Offsets[1]; at += sizes[t.Type] {
			if !yield(i, m.number(t.Type, at)) {
				return
			}
			i++
		}
	}
}

func (m *Model) number(kind string, at int) float64 {
	if kind == "F32" {
		return float64(math.Float32frombits(binary.LittleEndian.Uint32(m.data[at:])))
	}
	return math.Float64frombits(binary.LittleEndian.Uint64(m.data[at:]))
}

// with gives a model with the same tensors and other numbers.
func (m *Model) with(numbers []float64) *Model {
	out := &Model{tensors: m.tensors, data: make([]byte, 0, len(m.data))}
	i := 0
	for _, t := range m.tensors {
		for at := t.Offsets[0]; at < t.Offsets[1]; at += sizes[t.Type] {
			if t.Type == "F32" {
				out.data = binary.LittleEndian.AppendUint32(out.data, math.Float32bits(float32(numbers[i])))
			} else {
				out.data = binary.LittleEndian.AppendUint64(out.data, math.Float64bits(numbers[i]))
			}
			i++
		}
	}
	return out
}

// Fits says why an update of the model has no effect; nil: it has.
func (m *Model) Fits(update *Model) error {
	if !slices.EqualFunc(m.tensors, update.tensors, func(a, b tensor) bool {
		return a.name == b.name && a.Type == b.Type && slices.Equal(a.Shape, b.Shape)
	}) {
		return fmt.Errorf("%w: it has other tensors than the version that it was trained from", ErrModel)
	}
	for _, x := range update.numbers {
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return fmt.Errorf("%w: it holds a number that is not finite", ErrModel)
		}
	}
	return nil
}
