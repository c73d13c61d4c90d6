package session_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// sampleOps has one op of each kind with every field set.
func sampleOps() []session.Op {
	bodies := []session.Body{
		session.Open{
			Order: session.Chat, TTL: 90 * time.Second, Labels: map[string]string{"b": "2", "a": ""},
			Context: []session.Leaf{{Path: "/a", Value: []byte(`[1]`)}, {Path: "/b~1c", Deleted: true}},
		},
		session.Transition{To: session.Ended, Epoch: 300},
		session.Put{
			ID: "m1", Parent: "edge-1~k3x9a0qz.4", Role: "assistant", Name: "bot", ToolCallID: "t-1",
			Content: []byte(`"héllo"`), ToolCalls: []byte(`[{"id":1}]`), Metadata: []byte(`{"x":null}`),
		},
		session.Put{Role: "user"},
		session.Edit{Message: "m1", Content: []byte(`"other"`), Metadata: []byte(`{}`)},
		session.Redact{Message: "m1"},
		session.Set{Leaves: []session.Leaf{{Path: "/n", Value: []byte(`1e400`)}}},
		session.Adjust{Changes: []session.Adjustment{
			{Kind: session.CounterAdd, Path: "/n", By: -5}, {Kind: session.SetInsert, Path: "/s", Value: []byte(`"x"`)},
			{Kind: session.SetRemove, Path: "/s", Value: []byte(`{"a":1}`)},
		}},
		session.Expire{}, session.Erase{}, session.Erased{}, session.Unknown{Kind: 99, Raw: []byte{0xff, 0, 1}}, session.Deadline{},
		session.TextEdit{Name: "notes", Edits: []text.Edit{{Pos: 300, Del: 2, Ins: "é😀"}, {Del: 1}, {Ins: "x"}}}, session.TextEdit{Name: "n"},
		session.Put{Role: "tool", Content: []byte(`1`), CallOf: "m1", CallIndex: 3},
		session.Claim{Key: "m1:3", By: "agent 7", Call: "c1", Tool: "pay", Over: vclock.Dot{Origin: "edge-2~aaaaaaaa", Seq: 9}, Arbitrated: true},
		session.Claim{Key: "m1:0", By: "x"},
		session.Complete{Claim: vclock.Dot{Origin: "edge-2~aaaaaaaa", Seq: 300}, Result: []byte(`{"ok":true}`), Failed: true},
		session.TextEdit{Name: "n", Edits: []text.Edit{{Del: 1}}, Undone: vclock.Dot{Origin: "edge-2~aaaaaaaa", Seq: 300}},
		session.Put{Role: "user", Content: []byte(`1`), Epoch: 300},
	}
	var ops []session.Op
	for i, body := range bodies {
		op := session.Op{
			Dot: vclock.Dot{Origin: "edge-1~k3x9a0qz", Seq: vclock.Seq(i + 1)}, Space: "default", Session: "s-81",
			Stamp: clocksync.Stamp{Wall: 1_760_000_000_000 + uint64(i), Logical: uint16(i), Trust: clocksync.Synced},
			Body:  body,
		}
		if i%2 == 0 {
			op.Deps = vclock.Of(vclock.Dot{Origin: "edge-2~aaaaaaaa", Seq: 7}, vclock.Dot{Origin: "core-1~bbbbbbbb", Seq: 1 << 40})
			op.Actor, op.Key, op.KeyIndex, op.Request = "ann", "key 1", 3, session.Digest{1, 2, 15: 9}
		}
		ops = append(ops, op)
	}
	behind := ops[6] // a Set that ranks by another stamp than its clock gave
	behind.Dot.Seq, behind.Clock = vclock.Seq(len(ops)+1), clocksync.Stamp{Wall: 1_760_000_100_000, Logical: 7}
	ops = append(ops, behind)
	for _, body := range []session.Body{session.Erase{Forget: true, Cleared: true}, session.Deadline{After: time.Minute}, session.Deadline{Never: true},
		session.Checkpoint{Of: 1<<63 | 1, Held: ops[0].Deps}} {
		op := ops[1]
		op.Dot.Seq, op.Body = vclock.Seq(len(ops)+1), body
		ops = append(ops, op)
	}
	short := ops[3] // a Put
	short.Dot.Seq = vclock.Seq(len(ops) + 1)
	short.Deps, short.Base = vclock.Of(ops[4].Dot), 2
	dated := ops[1]
	dated.Dot.Seq, dated.Body = short.Dot.Seq+1, session.Checkpoint{Of: 1, Held: ops[0].Deps, At: 1_760_000_000_000}
	based := ops[1]
	based.Dot.Seq, based.Body = dated.Dot.Seq+1,
		session.Checkpoint{Held: ops[0].Deps, Base: session.CheckpointID{1, 7: 2}, Total: 1 << 41, Chains: [][32]byte{{1}, {31: 2}}}
	ops = append(ops, short, dated, based)
	knew := session.KnownErasures{Listed: true, IDs: []session.ErasureID{{1, 15: 2}, {3}}}
	for _, body := range []session.Body{
		session.Open{Labels: map[string]string{"user": "ann"}, Knew: knew},
		session.Relabel{Set: map[string]string{"user": "ann", "a": ""}, Remove: []string{"guest", "z"}, Knew: knew},
		session.LabelErasure{
			ID: session.ErasureID{1, 15: 9}, Key: "user", Label: session.Digest{1, 15: 7}, Sessions: 3, Follows: knew.IDs, Held: ops[0].Deps,
			At: clocksync.Stamp{Wall: 1_760_000_000_000, Logical: 2, Trust: clocksync.Synced},
		},
		session.Erase{Cause: ops[0].Dot, Earlier: true, Implied: true},
		session.Remove{Scope: session.AllReplaced, Messages: []string{"a", "b"}, Keep: []string{"c"}, Order: []string{"d", "c"}},
		session.Open{After: session.AfterExpiry, Labels: map[string]string{"user": "ann"}, Knew: session.KnownErasures{Listed: true, Inherited: 7}},
		session.Put{Role: "user", Content: []byte(`"a"`), Beside: true, Stays: true},
		session.Deadline{Never: true, Lifts: true}, session.Deadline{After: time.Second, OfKeys: true},
		session.Remove{Scope: session.AllCleared, Partial: true},
		session.Saw{Version: vclock.Of(vclock.Dot{Origin: "edge-3~cccccccc", Seq: 4}), Earlier: true, Of: vclock.Dot{Origin: "edge-2~aaaaaaaa", Seq: 9}},
		session.Erase{Cause: ops[0].Dot, Askers: session.AskerTag("ann")},
	} {
		op := ops[1]
		op.Dot.Seq, op.Body = vclock.Seq(len(ops)+1), body
		ops = append(ops, op)
	}
	return ops
}

func TestDecodeReadsWhatAppendWrote(t *testing.T) {
	t.Parallel()
	for _, op := range sampleOps() {
		b := enginetest.Encode(t, &op)
		got, err := session.DecodeOp(b)
		if err != nil {
			t.Errorf("DecodeOp(%x) of %T: %v", b, op.Body, err)
		} else if !reflect.DeepEqual(got, op) {
			t.Errorf("DecodeOp(Append(%+v)) = %+v", op, got)
		}
	}
}

func TestGoldenBytes(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	for _, op := range sampleOps() {
		fmt.Fprintf(&out, "%T\n%s\n", op.Body, hex.EncodeToString(enginetest.Encode(t, &op)))
	}
	path := filepath.Join("testdata", "ops.golden")
	if os.Getenv("UPDATE") == "1" {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if out.String() != string(want) {
		t.Errorf("bytes of ops changed; got\n%swant\n%s", out.String(), want)
	}
}

// descriptor compiles op.proto.
func descriptor(tb testing.TB) protoreflect.MessageDescriptor {
	tb.Helper()
	c := protocompile.Compiler{Resolver: &protocompile.SourceResolver{}}
	files, err := c.Compile(context.Background(), "op.proto")
	if err != nil {
		tb.Fatalf("compile op.proto: %v", err)
	}
	return files[0].Messages().ByName("Op")
}

// op.proto is the specification: a protobuf library that was given it reads
// our bytes without anything unknown, and we read what it writes.
func TestBytesAreThoseOfTheProtoFile(t *testing.T) {
	t.Parallel()
	desc := descriptor(t)
	for _, op := range sampleOps() {
		if _, unknown := op.Body.(session.Unknown); unknown {
			continue
		}
		b := enginetest.Encode(t, &op)
		m := dynamicpb.NewMessage(desc)
		if err := proto.Unmarshal(b, m); err != nil {
			t.Fatalf("protobuf cannot read %T: %v", op.Body, err)
		}
		if rest := unknownFields(m); rest != "" {
			t.Errorf("%T has fields that op.proto does not know: %s", op.Body, rest)
		}
		field := func(name protoreflect.Name) protoreflect.Value { return m.Get(desc.Fields().ByName(name)) }
		if got := field("session").String(); got != op.Session {
			t.Errorf("session = %q", got)
		}
		if got := field("seq").Uint(); got != uint64(op.Dot.Seq) {
			t.Errorf("seq = %d", got)
		}
		if set := m.WhichOneof(desc.Oneofs().ByName("body")); set == nil || !strings.EqualFold(strings.ReplaceAll(string(set.Name()), "_", ""), bodyName(op.Body)) {
			t.Errorf("body of %T is %v", op.Body, set)
		}
		for range 5 { // the library may write fields in another order
			theirs, err := proto.MarshalOptions{Deterministic: false}.Marshal(m)
			if err != nil {
				t.Fatal(err)
			}
			got, err := session.DecodeOp(theirs)
			if err != nil || !reflect.DeepEqual(got, op) {
				t.Errorf("DecodeOp of protobuf's bytes = %+v, %v, want %+v", got, err, op)
			}
		}
	}
}

func bodyName(b session.Body) string { return strings.TrimPrefix(fmt.Sprintf("%T", b), "session.") }

func unknownFields(m protoreflect.Message) string {
	var found strings.Builder
	found.WriteString(string(m.GetUnknown()))
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				found.WriteString(unknownFields(v.List().Get(i).Message()))
			}
		default:
			found.WriteString(unknownFields(v.Message()))
		}
		return true
	})
	return found.String()
}

func TestDecodeToleratesExtraFields(t *testing.T) {
	t.Parallel()
	for _, op := range sampleOps() {
		b := enginetest.Encode(t, &op)
		for _, extra := range [][]byte{{0xc8, 0x3e, 5}, {0xc2, 0x3e, 2, 'h', 'i'}} { // fields 1001 and 1000
			got, err := session.DecodeOp(slices.Concat(extra, b))
			if err != nil || !reflect.DeepEqual(got, op) {
				t.Errorf("DecodeOp with an extra field = %+v, %v", got, err)
			}
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	t.Parallel()
	good := sampleOps()[3]
	alter := func(f func(op *session.Op)) []byte { // encodes without looking
		op := good
		f(&op)
		return op.AppendUnchecked(nil)
	}
	expiry := session.Op{Dot: good.Dot, Space: good.Space, Session: good.Session, Body: session.Expire{}}
	withEmptyBody := expiry.AppendUnchecked(nil)
	plain := alter(func(*session.Op) {})
	if _, err := session.DecodeOp(plain); err != nil {
		t.Fatalf("DecodeOp of the good one: %v", err)
	}
	deep := strings.Repeat("[", session.MaxJSONDepth+1) + strings.Repeat("]", session.MaxJSONDepth+1)
	cases := map[string][]byte{
		"empty":            {},
		"cut":              plain[:len(plain)-1],
		"too long":         append(bytes.Clone(plain), make([]byte, session.MaxOpBytes)...),
		"two bodies":       append(bytes.Clone(plain), 0xca, 1, 0),
		"no body":          withEmptyBody[:len(withEmptyBody)-3], // without the number of its kind, and its length
		"no origin":        alter(func(op *session.Op) { op.Dot.Origin = "" }),
		"zero in origin":   alter(func(op *session.Op) { op.Dot.Origin = "a\x00b" }),
		"seq 0":            alter(func(op *session.Op) { op.Dot.Seq = 0 }),
		"bad space":        alter(func(op *session.Op) { op.Space = "a/b" }),
		"bad session":      alter(func(op *session.Op) { op.Session = "" }),
		"depends on self":  alter(func(op *session.Op) { op.Deps = vclock.Of(op.Dot) }),
		"stamp":            alter(func(op *session.Op) { op.Stamp.Wall = clocksync.MaxWall + 1 }),
		"actor not UTF-8":  alter(func(op *session.Op) { op.Actor = "\xff" }),
		"long key":         alter(func(op *session.Op) { op.Key = strings.Repeat("k", session.MaxKeyBytes+1) }),
		"index, no key":    alter(func(op *session.Op) { op.KeyIndex = 1 }),
		"no role":          alter(func(op *session.Op) { op.Body = session.Put{} }),
		"reserved id":      alter(func(op *session.Op) { op.Body = session.Put{Role: "user", ID: "edge-1~k3x9a0qz.4"} }),
		"keyed id":         alter(func(op *session.Op) { op.Body = session.Put{Role: "user", ID: "k~abc"} }),
		"content not JSON": alter(func(op *session.Op) { op.Body = session.Put{Role: "user", Content: []byte("hi")} }),
		"content too deep": alter(func(op *session.Op) { op.Body = session.Put{Role: "user", Content: []byte(deep)} }),
		"content too big": alter(func(op *session.Op) {
			op.Body = session.Put{Role: "user", Content: []byte(`"` + strings.Repeat("x", session.MaxMessageBytes) + `"`)}
		}),
		"edit nothing": alter(func(op *session.Op) { op.Body = session.Edit{Message: "m"} }),
		"state":        alter(func(op *session.Op) { op.Body = session.Transition{To: 4} }),
		"order":        alter(func(op *session.Op) { op.Body = session.Open{Order: 2} }),
		"root leaf":    alter(func(op *session.Op) { op.Body = session.Set{Leaves: []session.Leaf{{Path: "", Value: []byte("1")}}} }),
		"bad pointer": alter(func(op *session.Op) {
			op.Body = session.Set{Leaves: []session.Leaf{{Path: "/a~2", Value: []byte("1")}}}
		}),
		"leaf twice": alter(func(op *session.Op) {
			op.Body = session.Set{Leaves: []session.Leaf{{Path: "/a", Deleted: true}, {Path: "/a", Deleted: true}}}
		}),
		"leaf without": alter(func(op *session.Op) { op.Body = session.Set{Leaves: []session.Leaf{{Path: "/a"}}} }),
		"leaf is object": alter(func(op *session.Op) {
			op.Body = session.Set{Leaves: []session.Leaf{{Path: "/a", Value: []byte(`{"b":1}`)}}}
		}),
		"adjust kind": alter(func(op *session.Op) { op.Body = session.Adjust{Changes: []session.Adjustment{{Kind: 3, Path: "/a"}}} }),
	}
	for name, b := range cases {
		if op, err := session.DecodeOp(b); !errors.Is(err, session.ErrMalformed) || op.Body != nil {
			t.Errorf("%s: DecodeOp = %+v, %v, want ErrMalformed", name, op, err)
		}
	}
}

func FuzzDecodeOp(f *testing.F) {
	for _, op := range sampleOps() {
		f.Add(enginetest.Encode(f, &op))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		op, err := session.DecodeOp(b)
		if err != nil {
			if !errors.Is(err, session.ErrMalformed) {
				t.Fatalf("DecodeOp(%x): %v is not ErrMalformed", b, err)
			}
			return
		}
		again, err := op.Append(nil)
		if err != nil {
			t.Fatalf("Append of what DecodeOp gave for %x: %v", b, err)
		}
		second, err := session.DecodeOp(again)
		if err != nil || !reflect.DeepEqual(op, second) {
			t.Fatalf("DecodeOp(%x) = %+v, encoded and decoded: %+v, %v", b, op, second, err)
		}
		r := enginetest.NewReplica(t, "a") // whatever decodes can be applied and shown
		if !op.Deps.IsEmpty() {
			return
		}
		if err := r.Apply(op, b); err != nil {
			t.Fatalf("Apply(%+v): %v", op, err)
		}
		session.ChangeOf(&op)
		if doc, err := views.View(r.Tx, op.Space, op.Session); err == nil {
			enginetest.Marshal(t, doc)
		}
		if _, err := views.StateDigest(r.Tx, op.Space, op.Session); err != nil { // it reads texts too
			t.Fatalf("StateDigest after %+v: %v", op, err)
		}
	})
}

func FuzzStoredRecords(f *testing.F) {
	m := session.Head{Vector: vclock.Of(vclock.Dot{Origin: "a", Seq: 1}), Firsts: []uint64{1}, Slots: 1}
	f.Add(m.Append(nil))
	e := session.LogEntry{Message: true, Dot: vclock.Dot{Origin: "a", Seq: 1}, Shown: vclock.Dot{Origin: "b", Seq: 1}}
	f.Add(e.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := session.DecodeHead(nil, b); err == nil {
			if again, err := session.DecodeHead(nil, m.Append(nil)); err != nil || !bytes.Equal(again.Append(nil), m.Append(nil)) {
				t.Fatalf("decodeMeta(%x) = %+v, again %v", b, m, err)
			}
		}
		_, _ = session.DecodeLogEntry(nil, b)
		_, _ = session.DecodeEdits(nil, b)
		_, _ = session.DecodeDots(nil, b)
		_, _ = session.ParseRecord(nil, b)
		_, _ = session.ParseTimedKey(session.ExpiryPrefix, b)
		_, _ = listing.ParsePlace(enginetest.NewStore(), enginetest.Space, string(b))
	})
}

func TestAppendDecodeProperty(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.StringMatching(`[A-Za-z0-9][A-Za-z0-9._~:-]{0,20}`)
		words := rapid.String()
		op := session.Op{
			Dot:   vclock.Dot{Origin: vclock.Origin(name.Draw(t, "origin")), Seq: vclock.Seq(rapid.Uint64Min(1).Draw(t, "seq"))},
			Space: name.Draw(t, "space"), Session: name.Draw(t, "session"),
			Stamp: clocksync.Stamp{Wall: rapid.Uint64Max(clocksync.MaxWall).Draw(t, "wall"), Logical: rapid.Uint16().Draw(t, "logical")},
			Actor: rapid.StringN(0, 20, 80).Draw(t, "actor"), Subject: rapid.StringN(0, 20, 80).Draw(t, "subject"),
			Body: session.Put{Role: "user", Name: words.Draw(t, "name"), Content: session.MustEncode(words.Draw(t, "content"))},
		}
		for i := range rapid.IntRange(0, 40).Draw(t, "width") {
			op.Deps = op.Deps.With(vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("%%%d", i)), Seq: 9})
		}
		b, err := op.Append(nil)
		if err != nil {
			t.Fatalf("Append(%+v): %v", op, err)
		}
		if got, err := session.DecodeOp(b); err != nil || !reflect.DeepEqual(got, op) {
			t.Fatalf("DecodeOp = %+v, %v, want %+v", got, err, op)
		}
	})
}

func benchOp() session.Op {
	op := sampleOps()[2]
	op.Body = session.Put{Parent: "edge-1~k3x9a0qz.4", Role: "user", Content: []byte(`"` + strings.Repeat("word ", 85) + `"`)}
	return op
}

func BenchmarkAppendOp(b *testing.B) {
	op := benchOp()
	buf := make([]byte, 0, 1024)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := op.Append(buf); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkDecodeOp(b *testing.B) {
	op := benchOp()
	enc := enginetest.Encode(b, &op)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := session.DecodeOp(enc); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkAuthorMessage(b *testing.B) {
	var r *enginetest.Replica
	draft := enginetest.Say(strings.Repeat("word ", 85))
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		if n%512 == 0 {
			r = enginetest.NewReplica(b, "edge-1")
			r.Do("s", session.OpenSession{})
		}
		r.Do("s", session.Append{Messages: []session.Draft{draft}})
	}
}

func TestDecodeRefusesEdits(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]session.TextEdit{
		"no name":       {},
		"empty edit":    {Name: "n", Edits: []text.Edit{{Pos: 1}}},
		"far off":       {Name: "n", Edits: []text.Edit{{Pos: text.MaxPos + 1, Del: 1}}},
		"long delete":   {Name: "n", Edits: []text.Edit{{Del: session.MaxTextDelete + 1}}},
		"ins not UTF-8": {Name: "n", Edits: []text.Edit{{Ins: "\xed\xa0\x80"}}},
		"long insert":   {Name: "n", Edits: []text.Edit{{Ins: strings.Repeat("x", session.MaxTextInsert)}, {Ins: "y"}}},
		"many edits":    {Name: "n", Edits: slices.Repeat([]text.Edit{{Ins: "x"}}, session.MaxTextEdits+1)},
	} {
		op := session.Op{Dot: vclock.Dot{Origin: "a~b", Seq: 1}, Space: enginetest.Space, Session: "s", Body: session.TextEdit{Name: "n"}}
		if _, err := op.Append(nil); err != nil {
			t.Fatal(err)
		}
		op.Body = x
		if got, err := session.DecodeOp(op.AppendUnchecked(nil)); !errors.Is(err, session.ErrMalformed) || got.Body != nil {
			t.Errorf("%s: DecodeOp = %+v, %v, want ErrMalformed", name, got.Body, err)
		}
		if _, err := op.Append(nil); !errors.Is(err, session.ErrInvalid) {
			t.Errorf("%s: Append = %v, want ErrInvalid", name, err)
		}
	}
}
