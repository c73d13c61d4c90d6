// Package datatest gives tests files of conversations and of editing traces. The files are recordings if CAUSEWAY_DATA
// names a directory. Otherwise the files are generated from the seed of [need.Seed].
package datatest

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

const variable = "CAUSEWAY_DATA"

type object = map[string]any

// Recorded reports whether the tests use recordings.
func Recorded() bool { return os.Getenv(variable) != "" }

// Conversations returns the paths of gzipped files in the format of `causeway import`: the recordings whose names
// begin with prefix, or one generated file.
func Conversations(t testing.TB, prefix string) []string {
	t.Helper()
	if Recorded() {
		return recordings(t, "conversations", prefix+"*.jsonl.gz")
	}
	rng := need.Rand(t)
	lines := make([]object, 24)
	for i := range lines {
		lines[i] = conversation(rng, i)
	}
	return []string{write(t, "generated.jsonl.gz", lines...)}
}

// Trace is a gzipped editing trace in the format of `causeway text replay`.
type Trace struct {
	Name, Path string
	// Events is the number of inserted and deleted code points, and Chars the length of the final text. Only
	// [ConcurrentTrace] sets them.
	Events, Chars int
}

// SequentialTraces returns traces that have one author each. The first trace is the longest.
func SequentialTraces(t testing.TB) []Trace {
	t.Helper()
	if Recorded() {
		return []Trace{recordedTrace(t, "automerge-paper"), recordedTrace(t, "rustcode"), recordedTrace(t, "sveltecomponent")}
	}
	return []Trace{{Name: "generated-sequential", Path: write(t, "trace.json.gz", sequential(need.Rand(t)))}}
}

// ConcurrentTrace returns a trace whose authors type at the same time.
func ConcurrentTrace(t testing.TB) Trace {
	t.Helper()
	if Recorded() {
		trace := recordedTrace(t, "friendsforever")
		trace.Events, trace.Chars = 26078, 21362
		return trace
	}
	content, events, chars := concurrent(need.Rand(t))
	return Trace{Name: "generated-concurrent", Path: write(t, "trace.json.gz", content), Events: events, Chars: chars}
}

func recordedTrace(t testing.TB, name string) Trace {
	t.Helper()
	return Trace{Name: name, Path: recordings(t, "editing-traces", name+".json.gz")[0]}
}

// recordings returns the paths that match a pattern, and fails the test if there is none.
func recordings(t testing.TB, folder, pattern string) []string {
	t.Helper()
	pattern = filepath.Join(os.Getenv(variable), folder, pattern)
	paths, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	if len(paths) == 0 {
		t.Fatalf("%s is set, but no file matches %s", variable, pattern)
	}
	return paths
}

// write stores lines of JSON in a gzipped temporary file, and returns the path.
func write(t testing.TB, name string, lines ...object) string {
	t.Helper()
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	for _, line := range lines {
		if err := json.NewEncoder(z).Encode(line); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), name)
	if err := errors.Join(z.Close(), os.WriteFile(path, packed.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

const vocabulary = `the I you to a my please order flight refund change cancel booking baggage parcel kettle address tomorrow ` +
	`insurance economy don't O’Brien $129.50 HAT4711 ann@example.com "urgent" <b> R&D C:\tickets Café Straße Łódź чайник 北京 ガイド غلاية 👍🏽`

// prose returns between 1 and most words with punctuation. The first words of the vocabulary are the most frequent.
func prose(rng *rand.Rand, most int) string {
	words := strings.Fields(vocabulary)
	var text strings.Builder
	for range 1 + rng.IntN(most) {
		text.WriteString(words[min(rng.IntN(len(words)), rng.IntN(2*len(words)))])
		text.WriteString(pick(rng, " ", " ", " ", " ", " ", ", ", ". ", "?\n\n"))
	}
	return text.String()
}

func pick(rng *rand.Rand, choices ...string) string { return choices[rng.IntN(len(choices))] }
