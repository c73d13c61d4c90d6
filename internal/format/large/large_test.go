package large_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/format/large"
)

func readFrom(p *large.Packer) func(large.Ref) ([]byte, error) {
	return func(ref large.Ref) ([]byte, error) {
		content, ok := p.Files[ref.File]
		if !ok {
			return nil, fmt.Errorf("no file %s", ref.File)
		}
		return slices.Concat(content...)[ref.At:][:ref.Size], nil
	}
}

// someRef is a reference to a file of another packer.
func someRef() string {
	value := []byte(`"` + strings.Repeat("secret", 500) + `"`)
	new(large.Packer).Fit(1000, large.Part{JSON: &value})
	return string(value)
}

func drawJSON(t *rapid.T, depth int) string {
	ref := someRef()
	texts := rapid.SampledFrom([]string{
		`"a"`, `"` + strings.Repeat("long ", 200) + `"`, ref, strings.Replace(ref, "causeway", `\u0063auseway`, 1),
		`"\u0010causeway:` + ref[1:], `"\"` + ref[1:], `"\\"`, `"\u0010"`, `"\u0010causeway:"`, `"]}:"`,
	})
	kind := rapid.IntRange(0, 3).Draw(t, "kind")
	if kind == 0 || depth == 0 {
		return rapid.OneOf(texts, rapid.Just("1310298475610293847"), rapid.Just("null")).Draw(t, "scalar")
	}
	var members []string
	for range rapid.IntRange(0, 5).Draw(t, "members") {
		member := drawJSON(t, depth-1)
		if kind > 1 {
			member = texts.Draw(t, "name") + ":" + member
		}
		members = append(members, member)
	}
	if kind > 1 {
		return "{" + strings.Join(members, ",") + "}"
	}
	return "[" + strings.Join(members, ",") + "]"
}

// Whatever a client writes fits, is JSON, refers only to its own file, and comes back byte for byte.
func TestPackedJSONComesBack(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		const room = 2000
		written := []string{drawJSON(t, 4), drawJSON(t, 2)}
		stored, p := [][]byte{[]byte(written[0]), []byte(written[1])}, large.Packer{Salt: []byte("salt")}
		if rapid.Bool().Draw(t, "patch") {
			p.FitPatch(room, &stored[0])
			p.FitPatch(room, &stored[1])
		} else if p.Fit(room, large.Part{JSON: &stored[0]}, large.Part{JSON: &stored[1]}); len(stored[0])+len(stored[1]) > room {
			t.Fatalf("%d and %d bytes are stored, want at most %d", len(stored[0]), len(stored[1]), room)
		}
		for i := range stored {
			back, err := large.Expand(stored[i], readFrom(&p))
			if err != nil || string(back) != written[i] || !json.Valid(stored[i]) {
				t.Fatalf("%s is stored as %s and comes back as %s, %v", written[i], stored[i], back, err)
			}
		}
	})
}

// A context is decoded and encoded again, which changes its escapes.
func TestNoSpellingMakesAReference(t *testing.T) {
	t.Parallel()
	var text string
	if err := json.Unmarshal(large.Quote([]byte(strings.Replace(someRef(), "causeway", `\u0063auseway`, 1))), &text); err != nil {
		t.Fatal(err)
	}
	stored, err := json.Marshal(text)
	if err != nil {
		t.Fatal(err)
	}
	if back, err := large.Expand(stored, readFrom(&large.Packer{})); err != nil || string(back) != someRef() {
		t.Errorf("Expand = %s, %v; want the string as data", back, err)
	}
}

func TestShapeAndNamedFilesStay(t *testing.T) {
	t.Parallel()
	photo := "sha256-" + strings.Repeat("ab", 32)
	calls := []byte(`[{"id":"c1","function":{"name":"plot","arguments":{"of":"` + photo + `","points":[` + strings.Repeat("1,", 5000) + `1]}}}]`)
	new(large.Packer).Fit(100+1000, large.Part{JSON: &calls})
	if !bytes.HasPrefix(calls, []byte(`[{"id":"c1","function":{"name":"plot","arguments":{"of"`)) || large.Size(calls) != 10003 {
		t.Errorf("stored as %s, want only the points cut out", calls)
	}
	text := []byte(`"` + strings.Repeat("see "+photo, 100) + `"`)
	new(large.Packer).Fit(1000, large.Part{JSON: &text})
	if bytes.Count(text, []byte(photo)) != 1 {
		t.Errorf("stored as %s, want the photo named once", text)
	}
}

func TestOtherBytesAreAnError(t *testing.T) {
	t.Parallel()
	_, err := large.Expand([]byte(someRef()), func(ref large.Ref) ([]byte, error) { return make([]byte, ref.Size), nil })
	if !errors.Is(err, large.ErrMismatch) {
		t.Errorf("Expand = %v, want ErrMismatch", err)
	}
}
