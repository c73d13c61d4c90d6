package audit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func newLog(t *testing.T) (*Log, string) {
	name := filepath.Join(t.TempDir(), "audit")
	return New(Options{File: name, Node: "core-1", Written: func(line []byte, err error) {
		if err != nil {
			t.Errorf("write %s: %v", line, err)
		}
	}}), name
}

// linesOf reads the files that exist, in the given order.
func linesOf(t *testing.T, names ...string) (lines []Line) {
	t.Helper()
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		for one := range bytes.Lines(text) {
			var l Line
			if err := json.Unmarshal(one, &l); err != nil {
				t.Fatalf("%s: %v", one, err)
			}
			lines = append(lines, l)
		}
	}
	return lines
}

func TestClip(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := string(rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")) + rapid.String().Draw(t, "text")
		limit := rapid.IntRange(4, 40).Draw(t, "limit")
		if got := clip(s, limit); len(got) > limit || !utf8.ValidString(got) || len(s) > limit && !strings.HasSuffix(got, "…") {
			t.Fatalf("clip(%q, %d) = %q", s, limit, got)
		}
	})
}

func TestFieldsAreBounded(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("\x00<\xff", 20_000)
	list := slices.Repeat([]string{long}, 1000)
	text, err := Line{By: long, ByToken: long, From: long, Call: long, Space: long, Session: long, Message: long, Answer: long,
		Token:  &Token{ID: long, Subject: long, Scope: long, Say: list, Actors: list, Parent: long},
		Target: &Target{Name: long, Role: long, Spaces: long, Key: long}}.encode()
	if most := (14+2*MaxListItems)*(MaxFieldBytes+3) + 2*MaxScopeBytes + 300; err != nil || len(text) > most {
		t.Errorf("the line has %d bytes, error %v; want at most %d", len(text), err, most)
	}
	if list[0] != long {
		t.Error("the caller's list was changed")
	}
}

func TestFloodOfRefusalsIsCounted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, name := newLog(t)
		for range 1000 {
			l.Refusal(Line{From: "a"}, "token_needed")
		}
		l.Refusal(Line{From: "b"}, "scope_missing")
		for i := range 1000 {
			l.Refusal(Line{From: fmt.Sprint(i)}, "token_needed")
		}
		l.Act(Line{From: "a", Call: "erase"})
		time.Sleep(RefusalWindow + time.Second)
		l.Refusal(Line{From: "a"}, "token_needed")
		l.Flush()
		lines := linesOf(t, name)
		if len(lines) != MaxRefusals+3 || lines[MaxClientRefusals].From != "b" {
			t.Fatalf("%d lines, want %d with the other client's among them", len(lines), MaxRefusals+3)
		}
		if last := lines[MaxRefusals:]; last[0].Call != "erase" || last[1].Count != 2001-MaxRefusals || last[2].Kind != KindRefusal {
			t.Errorf("the last lines are %+v", last)
		}
		if got := l.Refused(); got["token_needed"] != 2001 || got["scope_missing"] != 1 {
			t.Errorf("Refused() = %v", got)
		}
	})
}

func TestReaderGetsOneLineInTenMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, name := newLog(t)
		for range 15 {
			l.Read(Line{By: "ann", Space: "shop", Session: "a"})
			time.Sleep(time.Minute)
		}
		l.Read(Line{By: "ann", Space: "shop", Session: "b"})
		if lines := linesOf(t, name); len(lines) != 3 {
			t.Errorf("lines are %+v, want 3", lines)
		}
	})
}

func TestRotationKeepsActs(t *testing.T) {
	t.Parallel()
	l, name := newLog(t)
	l.file.limit = 2000
	var want, got []string
	for i := range 500 {
		if i%50 == 0 {
			want = append(want, fmt.Sprint(i))
			l.Act(Line{Call: "erase", Session: fmt.Sprint(i)})
		}
		l.Token(Line{Call: "make-token"})
		l.Read(Line{Session: fmt.Sprint(`"kind":"act"`, i)})
	}
	for _, line := range linesOf(t, name+".acts.1", name+".acts", name+".1", name) {
		if line.Kind == KindAct {
			got = append(got, line.Session)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("acts are %v, want %v", got, want)
	}
	files, err := filepath.Glob(name + "*")
	if err != nil || len(files) != 5 {
		t.Fatalf("files are %v, %v; want the log and the tokens with their older files, and the acts", files, err)
	}
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		if info.Size() > l.file.limit || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("%s has %d bytes and mode %v", file, info.Size(), info.Mode())
		}
	}
}

func TestLargeFileOfEarlierVersionIsKept(t *testing.T) {
	t.Parallel()
	l, name := newLog(t)
	l.file.limit = 500
	if err := os.WriteFile(name, bytes.Repeat([]byte(`{"call":"old"}`+"\n"), 100), 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		l.Read(Line{Session: fmt.Sprint(i)})
	}
	kept, err := filepath.Glob(name + ".*Z")
	if err != nil || len(linesOf(t, kept...)) != 100 {
		t.Errorf("the earlier lines are in %v, %v", kept, err)
	}
}

func TestFailedRotationIsReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, name := newLog(t)
		var last error
		l.file.limit, l.o.Written = 200, func(_ []byte, err error) { last = err }
		if err := os.Mkdir(name+".1", 0o700); err != nil {
			t.Fatal(err)
		}
		for range 3 {
			l.Act(Line{Call: "erase"})
		}
		if last == nil {
			t.Fatal("a full file that cannot be rotated took a line")
		}
		if err := os.Remove(name + ".1"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(rotateAgain)
		if l.Act(Line{Call: "erase"}); last != nil {
			t.Errorf("after the repair: %v", last)
		}
	})
}
