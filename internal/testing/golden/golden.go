// Package golden holds the messages between nodes to the bytes in a package's testdata directory.
//
// A golden file has one message on each line: a name, a space, and the bytes. `UPDATE=1 go test` rewrites the files of
// today's messages, but never those of a release.
package golden

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// File fails the test unless the file at path has the text.
func File(t *testing.T, path, text string) {
	t.Helper()
	if os.Getenv("UPDATE") != "" {
		must(t, os.WriteFile(path, []byte(text), 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	if text != string(want) {
		t.Errorf("%s: other releases read these bytes, so they may only be added to. Got\n%s\nwant\n%s", path, text, want)
	}
}

// JSON checks the types of JSON messages, which are given as zero values by name.
//
// testdata/messages.golden has each message twice: empty, and with every field set. So a new field cannot go unnoticed.
// Each testdata/messages-RELEASE.golden is that file as a release wrote it. Today's types must decode its messages, and
// encode all their fields again with the same values. unread names the exceptions, each as MESSAGE.MEMBER: members
// that the release sends but does not read.
func JSON(t *testing.T, messages map[string]any, unread ...string) {
	t.Helper()
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(messages)) {
		full := reflect.New(reflect.TypeOf(messages[name]))
		fill(full.Elem(), name, nil)
		fmt.Fprintf(&text, "%s %s\n%[1]s %[3]s\n", name, encode(t, messages[name]), encode(t, full.Interface()))
	}
	File(t, "testdata/messages.golden", text.String())

	paths, err := filepath.Glob("testdata/messages*.golden")
	must(t, err)
	for _, path := range paths {
		lines, err := os.ReadFile(path)
		must(t, err)
		for line := range strings.Lines(string(lines)) {
			name, sent, _ := strings.Cut(line, " ")
			if messages[name] == nil {
				t.Fatalf("%s: the message %s has no type", path, name)
			}
			decoded := reflect.New(reflect.TypeOf(messages[name])).Interface()
			must(t, json.Unmarshal([]byte(sent), decoded))
			want := parse(t, sent)
			if members, isObject := want.(map[string]any); isObject {
				maps.DeleteFunc(members, func(member string, _ any) bool { return slices.Contains(unread, name+"."+member) })
			}
			if again := encode(t, decoded); !includes(parse(t, again), want) {
				t.Errorf("%s: %sis encoded again as %s", path, line, again)
			}
		}
	}
}

// includes reports whether the JSON value got equals want, except that its objects may have more members.
func includes(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, ok := got.(map[string]any)
		for key, value := range want {
			member, has := object[key]
			ok = ok && has && includes(member, value)
		}
		return ok
	case []any:
		array, ok := got.([]any)
		return ok && slices.EqualFunc(array, want, includes)
	}
	return got == want
}

func encode(t *testing.T, value any) string {
	t.Helper()
	data, err := json.Marshal(value)
	must(t, err)
	return string(data)
}

func parse(t *testing.T, text string) (value any) {
	t.Helper()
	must(t, json.Unmarshal([]byte(text), &value))
	return value
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
