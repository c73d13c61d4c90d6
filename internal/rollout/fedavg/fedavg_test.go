package fedavg

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
)

// file writes safetensors as their description says, with one tensor w of the type F32.
func file(t *testing.T, header string, numbers ...float32) []byte {
	t.Helper()
	b := binary.LittleEndian.AppendUint64(nil, uint64(len(header)))
	b = append(b, header...)
	for _, x := range numbers {
		b = binary.LittleEndian.AppendUint32(b, math.Float32bits(x))
	}
	return b
}

func vector(t *testing.T, numbers ...float32) *Model {
	t.Helper()
	m, err := Parse(file(t, fmt.Sprintf(`{"w":{"dtype":"F32","shape":[%d],"data_offsets":[0,%d]}}`, len(numbers), 4*len(numbers)), numbers...))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func update(node string, examples uint64, m *Model) Update {
	return Update{node, examples, func() (*Model, error) { return m, nil }}
}

func values(m *Model) (all []float64) {
	for _, x := range m.numbers {
		all = append(all, x)
	}
	return all
}

func TestBadFiles(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]string{
		`{}`: "0 tensors",
		`{"w":{"dtype":"F16","shape":[1],"data_offsets":[0,4]}}`:                                                      "F16",
		`{"w":{"dtype":"F32","shape":[2],"data_offsets":[0,4]}}`:                                                      "want 8 bytes",
		`{"w":{"dtype":"F32","shape":[-1],"data_offsets":[0,4]}}`:                                                     "shape",
		`{"w":{"dtype":"F32","shape":[4294967296,4294967296],"data_offsets":[0,4]}}`:                                  "shape",
		`{"w":{"dtype":"F32","shape":[1],"data_offsets":[4,8]}}`:                                                      "from 0 on",
		`{"a":{"dtype":"F32","shape":[1],"data_offsets":[0,4]},"b":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}`: "from 4 on",
		`{"w":{"dtype":"F32","shape":[0],"data_offsets":[0,0]}}`:                                                      "4 bytes of data",
		`{"w":`: "header",
		`{"__metadata__":7,"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}`: "metadata",
	} {
		if _, err := Parse(file(t, header, 1)); !errors.Is(err, ErrModel) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", header, err, want)
		}
	}
	if _, err := Parse([]byte("\xff\xff\xff\xff\xff\xff\xff\xffx")); !errors.Is(err, ErrModel) {
		t.Errorf("a header of 2^64 bytes: %v", err)
	}
}

// The mean is weighted by examples. What cannot count is named, and one that is far off moves the mean by little.
func TestAverage(t *testing.T) {
	t.Parallel()
	base := vector(t, 0, 0)
	nan := float32(math.NaN())
	updates := []Update{
		update("a", 1, vector(t, 1, 0)), update("b", 3, vector(t, 0, 1)), update("nan", 9, vector(t, nan, 0)),
		update("inf", 9, vector(t, float32(math.Inf(1)), 0)), update("shape", 9, vector(t, 1, 2, 3)), update("none", 0, vector(t, 5, 5)),
	}
	got, left, err := Average(base, updates)
	if err != nil || values(got)[0] != 0.25 || values(got)[1] != 0.75 {
		t.Errorf("%v, %v, want 0.25 and 0.75", values(got), err)
	}
	var names []string
	for _, l := range left {
		names = append(names, l.Node)
	}
	if strings.Join(names, " ") != "nan inf shape none" {
		t.Errorf("left out are %+v", left)
	}
	if _, _, err := Average(base, updates[2:]); !errors.Is(err, ErrModel) {
		t.Errorf("an average of nothing: %v", err)
	}
	for name, others := range map[string][]Update{"two": updates[:2], "one": updates[:1], "that has learned nothing": {update("same", 1, base), updates[0]}} {
		got, _, err = Average(base, append(slices.Clone(others), update("far", 1<<39, vector(t, 1e6, 0))))
		if err != nil || values(got)[0] > MostNorm {
			t.Errorf("beside %s one update moves the mean to %v, %v", name, values(got), err)
		}
	}
	if b, err := got.Append(nil); err != nil {
		t.Error(err)
	} else if again, err := Parse(b); err != nil || fmt.Sprint(values(again)) != fmt.Sprint(values(got)) {
		t.Errorf("written and read again: %v, %v", values(again), err)
	}
}

// FuzzParse: whatever comes is refused or can be averaged with itself.
func FuzzParse(f *testing.F) {
	header := `{"__metadata__":{"a":"b"},"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}`
	f.Add(append(binary.LittleEndian.AppendUint64(nil, uint64(len(header))), header+"\x00\x00\x80\x3f"...))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Parse(b)
		if err != nil {
			return
		}
		out, _, err := Average(m, []Update{update("a", 1, m)})
		if m.Fits(m) == nil && (err != nil || m.Fits(out) != nil) {
			t.Errorf("%q: %v", b, err)
		}
	})
}
