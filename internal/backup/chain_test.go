package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/store/migrate"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// source is the store of a node that makes backups.
type source struct {
	t    *testing.T
	db   *store.Store
	rep  *replica.Replica
	head Head
	keys *keyring.Ring
}

var now = replica.Now{Wall: 1_900_000_000_000}

func newSource(t *testing.T, name string, keys *keyring.Ring) *source {
	s := &source{t: t, keys: keys, head: Head{Node: name, Role: "core", Cluster: "acme", At: time.UnixMilli(int64(now.Wall))}}
	s.open(t.TempDir())
	s.do(func(tx session.Tx) (err error) { s.rep, err = replica.Open(tx, vclock.Origin(name+"~a")); return err })
	return s
}

func (s *source) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *source) open(dir string) {
	o := store.DefaultOptions(dir)
	o.Keys, o.ReserveBytes = s.keys, 0
	db, err := store.Open(o)
	s.must(err)
	s.db = db
	s.t.Cleanup(func() { s.must(db.Close()) })
}

func (s *source) do(fn func(session.Tx) error) { s.t.Helper(); s.must(s.db.Prepare(fn)) }

// write writes into a session of the space shop, or of the space before a slash, and purges what was erased.
func (s *source) write(name string, actions ...session.Action) {
	s.t.Helper()
	space, id, other := strings.Cut(name, "/")
	if !other {
		space, id = "shop", name
	}
	for _, do := range actions {
		s.do(func(tx session.Tx) error {
			_, err := s.rep.Write(tx, now, session.Command{Space: space, Session: id, Actor: "ann", Do: do})
			return err
		})
	}
	s.purge()
}

func (s *source) purge() {
	s.do(func(tx session.Tx) error {
		gone, err := replica.Unpurged(tx, 100, nil)
		for _, g := range gone {
			for more := true; more && err == nil; {
				more, err = replica.Purge(tx, g, 1000)
			}
		}
		return err
	})
}

func say(text string) session.Action {
	return session.Append{Messages: []session.Draft{{Role: "user", Content: fmt.Appendf(nil, "%q", text)}}}
}

// takes gives s all that another store has of the space shop.
func (s *source) takes(from *source) {
	s.must(from.db.View(func(r session.Reader) error {
		frames, _, _, err := replica.Missing(r, "shop", vclock.Vector{}, replica.Budget{Ops: 1000, Bytes: 1 << 20})
		for _, f := range frames {
			s.do(func(tx session.Tx) error { _, err := s.rep.Ingest(tx, now, f); return err })
		}
		return err
	}))
}

func (s *source) index(file []byte) *Index {
	s.t.Helper()
	x, err := OpenIndex(bytes.NewReader(file))
	s.must(err)
	return x
}

// forms are the values of [Head.MaxBytes] for both forms of a backup.
var forms = map[string]int{"narrow": 0, "wide": 1}

// try makes a backup: an increment of since, unless that is nil.
func (s *source) try(since []byte) ([]byte, error) {
	var b bytes.Buffer
	s.head.At = s.head.At.Add(time.Second)
	save := func(_ context.Context, to inventory.Backup) error { return s.db.View(to.Store) }
	if since == nil {
		err := Write(s.t.Context(), &b, s.head, s.keys, save)
		return b.Bytes(), err
	}
	err := WriteIncrement(s.t.Context(), &b, s.head, s.keys, s.request(since), save)
	return b.Bytes(), err
}

// request returns what the command sends for an increment of a backup.
func (s *source) request(since []byte) io.Reader {
	x := s.index(since)
	if x.Head.Wide() {
		stream, err := x.Stream()
		s.must(err)
		return stream
	}
	head, err := json.Marshal(x.Head)
	s.must(err)
	return bytes.NewReader(head)
}

func (s *source) backUp(since []byte) []byte {
	s.t.Helper()
	file, err := s.try(since)
	s.must(err)
	return file
}

func restoreChain(keys *keyring.Ring, dir string, chain ...[]byte) (err error) {
	r := NewRestorer(keys, dir, false)
	defer func() { err = errors.Join(err, r.Close()) }()
	for _, file := range chain {
		if _, _, err := r.Add(bytes.NewReader(file)); err != nil {
			return err
		}
	}
	return r.Finish()
}

// state returns the version and the digest of each space, and all values of the store.
func (s *source) state() (digests string, all []byte) {
	s.must(s.db.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		versions := make(map[string]string)
		for _, space := range spaces {
			version, unread := replica.Vector(r, space)
			sum, sessions, failed := views.SpaceDigest(r, space)
			versions[space], err = fmt.Sprintf("%s %x %d", version, sum, sessions), errors.Join(err, unread, failed)
		}
		for e, failed := range r.Scan(nil, nil, false) {
			all, err = append(all, e.Value...), errors.Join(err, failed)
		}
		digests = fmt.Sprint(versions)
		return err
	}))
	return digests, all
}

// comesBack restores a chain, and compares the result with s. No record may have the word "secret" after the purge.
func (s *source) comesBack(chain ...[]byte) *source {
	s.t.Helper()
	dir, restored := s.t.TempDir(), &source{t: s.t, keys: s.keys}
	s.must(restoreChain(s.keys, dir, chain...))
	restored.open(dir + "/" + inventory.CoreStore)
	restored.purge()
	want, _ := s.state()
	if got, all := restored.state(); got != want || bytes.Contains(all, []byte("secret")) {
		s.t.Errorf("restored %s, want %s; erased text is there: %v", got, want, bytes.Contains(all, []byte("secret")))
	}
	return restored
}

// TestChain: between the backups ops are emptied and folded, also across the end of a backup, a space is new, and another
// core node takes over.
func TestChain(t *testing.T) {
	t.Parallel()
	key := ring(t, "a", "")
	for name, c := range map[string]struct {
		keys     *keyring.Ring
		one, two string // the forms in which the nodes write
	}{
		"plain": {nil, "narrow", "narrow"}, "encrypted": {key, "narrow", "narrow"},
		"becomes wide": {nil, "narrow", "wide"}, "encrypted, becomes wide": {key, "narrow", "wide"},
		"was wide": {nil, "wide", "narrow"}, "encrypted, was wide": {key, "wide", "narrow"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			keys := c.keys
			one, two := newSource(t, "core-1", keys), newSource(t, "core-2", keys)
			one.head.MaxBytes, two.head.MaxBytes = forms[c.one], forms[c.two]
			one.write("stays", session.OpenSession{}, say("from before"))
			one.write("erased", session.OpenSession{}, say("secret"))
			one.write("forgotten", session.OpenSession{}, say("secret"))
			full := one.backUp(nil)

			one.write("forgotten", say("secret"), session.EraseSession{Forget: true})
			one.write("short", session.OpenSession{}, say("secret"), session.EraseSession{})
			one.write("erased", session.EraseSession{})
			one.write("stays", say("first day"))
			first := one.backUp(full)
			if bytes.Contains(first, []byte("from before")) || bytes.Contains(first, []byte("first day")) != (keys == nil) {
				t.Errorf("the increment has old messages, lacks new ones, or is not encrypted: %q", first)
			}
			one.comesBack(full, first)

			two.takes(one)
			two.write("new/s", session.OpenSession{}, say("in a new space"))
			two.write("stays", say("second day"))
			request := erase.Everywhere{ID: "all~1", Label: session.LabelHash("user=ann")}
			two.do(func(tx session.Tx) error { return request.Store(tx, nil, false) })
			two.do(func(tx session.Tx) error {
				return replica.KeepEvidence(tx, protocol.Feed{Space: "shop", Origin: "clone~a"}, 1, []byte("frame"))
			})
			second := two.backUp(first)
			restored := two.comesBack(full, first, second, two.backUp(second))
			restored.do(func(tx session.Tx) error {
				got, err := erase.EverywhereFor(tx, request.Label)
				if got == nil {
					t.Error("the request to erase in all spaces is lost")
				}
				fenced, unread := replica.Fenced(tx)
				if len(fenced) != 1 {
					t.Errorf("the fenced origins are %q, want the one that has forked", fenced)
				}
				return errors.Join(err, unread)
			})

			for name, chain := range map[string][][]byte{"gap": {full, second}, "no full backup": {first}, "twice": {full, first, first},
				"two full backups": {full, full}, "another full backup": {one.backUp(nil), first}} {
				dir := t.TempDir()
				if err := restoreChain(keys, dir, chain...); !errors.Is(err, ErrChain) {
					t.Errorf("%s: %v", name, err)
				}
				if left, _ := os.ReadDir(dir + "/" + inventory.CoreStore); len(left) > 0 {
					t.Errorf("%s leaves %v", name, left)
				}
			}
			if err := restoreChain(keys, t.TempDir(), full, first[:len(first)-1]); !errors.Is(err, ErrDamaged) {
				t.Errorf("an increment that is cut short: %v", err)
			}
		})
	}
}

// TestFoundOp: the full backup has a stand-in for an op that was lost. The node has found the op since.
func TestFoundOp(t *testing.T) { eachForm(t, testFoundOp) }

// A cluster that was marked as upgraded after its full backup still keeps its expired content after a restore.
func TestIncrementHasUpgradeMark(t *testing.T) {
	eachForm(t, func(t *testing.T, s *source) {
		s.must(migrate.AtStart(s.db.Prepare, false))
		s.write("s", session.OpenSession{})
		chain := [][]byte{s.backUp(nil)}
		for _, want := range []bool{false, true} {
			if want {
				s.do(sweep.MarkUpgraded)
			}
			chain = append(chain, s.backUp(chain[len(chain)-1]))
			s.comesBack(chain...).do(func(tx session.Tx) error {
				upgraded, err := sweep.Upgraded(tx)
				if upgraded != want {
					t.Errorf("the restored store is marked: %v, want %v", upgraded, want)
				}
				return err
			})
		}
	})
}

// eachForm runs a test with a node that writes narrow backups, and with one that writes wide ones.
func eachForm(t *testing.T, test func(*testing.T, *source)) {
	t.Parallel()
	for name, maxBytes := range forms {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSource(t, "core-1", nil)
			s.head.MaxBytes = maxBytes
			test(t, s)
		})
	}
}

func testFoundOp(t *testing.T, s *source) {
	s.write("s", session.OpenSession{}, say("a"), say("was lost"), say("c"))
	lost := protocol.FeedSeq{Space: "shop", Origin: s.rep.Origin(), Seq: 3}
	var op *protocol.Frame
	s.do(func(tx session.Tx) (err error) {
		op, err = replica.FrameAt(tx, lost.Feed, lost.Seq, replica.Budget{Ops: 1})
		return errors.Join(err, tx.Put(session.OpKey(lost.Space, lost.Origin, lost.Seq), []byte("no record")))
	})
	s.do(func(tx session.Tx) error {
		_, err := s.rep.GiveUp(tx, now, lost, func(protocol.Feed) vclock.Seq { return 0 })
		return err
	})
	full := s.backUp(nil)
	first := s.backUp(full)
	s.comesBack(full, first)
	s.do(func(tx session.Tx) error { _, err := replica.Recover(tx, op); return err })
	second := s.backUp(first)
	if s.includes(first, second) || !s.includes(second, first) {
		t.Error("a stand-in counts as the op that was lost")
	}
	_, all := s.comesBack(full, first, second).state()
	if bytes.Contains(full, []byte("was lost")) || !bytes.Contains(all, []byte("was lost")) {
		t.Error("the op was not lost, or has not come back")
	}
}

// TestFullBackupNeeded: a node writes nothing if its increment would not add up with the earlier backup.
func TestFullBackupNeeded(t *testing.T) { eachForm(t, testFullBackupNeeded) }

func testFullBackupNeeded(t *testing.T, s *source) {
	forked, empty := newSource(t, "core-1", nil), newSource(t, "core-2", nil)
	s.write("s", session.OpenSession{}, say("a"))
	forked.write("s", session.OpenSession{}, say("b"), say("c"))
	full := s.backUp(nil)
	like := func(change func(*source)) *source { other := *s; change(&other); return &other }
	for why, node := range map[string]*source{
		"fork": forked, "moved away": empty,
		"another cluster": like(func(s *source) { s.head.Root = "other" }),
		"this is edge":    like(func(s *source) { s.head.Role = "edge" }),
		"store_key":       like(func(s *source) { s.keys = ring(t, "a", "") }),
	} {
		if file, err := node.try(full); !errors.Is(err, refusal.ErrFullBackupNeeded) || !strings.Contains(err.Error(), why) || len(file) > 0 {
			t.Errorf("%s: %d bytes, %v", why, len(file), err)
		}
	}
	for _, earlier := range []string{"", "null", `{"node":"core-1","role":"core","cluster":"acme"}`, `{"id":"x","role":"core","cluster":"acme"}`,
		`{"id":"x","role":"core","cluster":"acme","space_records":1}`, "h"} {
		if err := WriteIncrement(t.Context(), io.Discard, s.head, nil, strings.NewReader(earlier), nil); !errors.Is(err, refusal.ErrFullBackupNeeded) {
			t.Errorf("head %q: %v", earlier, err)
		}
	}
}

func TestOrder(t *testing.T) {
	t.Parallel()
	after := func(since, id string) Head { return Head{ID: id, Since: &Link{ID: since}} }
	got, err := Order(Head{ID: "0"}, map[string]Head{"a": after("2", "3"), "b": after("0", "1"), "c": after("1", "2")})
	if err != nil || !slices.Equal(got, []string{"b", "c", "a"}) {
		t.Errorf("%v, %v", got, err)
	}
	for want, increments := range map[string]map[string]Head{
		"which is missing":       {"a": after("0", "1"), "c": after("2", "3")},
		"follow the same backup": {"a": after("0", "1"), "b": after("0", "2")},
		"is a full backup":       {"a": {ID: "1"}},
	} {
		if _, err := Order(Head{ID: "0"}, increments); !errors.Is(err, ErrChain) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, have %v", want, err)
		}
	}
}
