package backup

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

type record struct {
	kind       kind
	key, value []byte
}

func (s *source) split(file []byte) (list []record) {
	for r := (reader{from: bytes.NewReader(file)}); len(list) == 0 || list[len(list)-1].kind != anEnd; {
		k, key, value, err := r.next()
		s.must(err)
		list = append(list, record{k, key, value})
	}
	return list
}

func (s *source) join(records []record) []byte {
	var b bytes.Buffer
	w := recorder{to: bufio.NewWriter(&b)}
	for _, r := range records {
		s.must(w.put(r.kind, r.key, r.value))
	}
	s.must(w.to.Flush())
	return b.Bytes()
}

func (s *source) includes(file, other []byte) bool {
	s.t.Helper()
	includes, err := s.index(file).Includes(s.index(other))
	s.must(err)
	return includes
}

// restart has the node write under another origin.
func (s *source) restart(origin vclock.Origin) {
	s.do(func(tx session.Tx) (err error) {
		s.rep, err = replica.Open(tx, origin)
		return err
	})
}

// TestNoRecordGrowsWithTheFeeds shrinks the limit of a head. One space alone has more feeds than fit into a record.
func TestNoRecordGrowsWithTheFeeds(t *testing.T) {
	t.Parallel()
	const maxHead, shops, maxRecord = 4096, 20, partSize + 100
	for name, keys := range map[string]*keyring.Ring{"plain": nil, "encrypted": ring(t, "a", "")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSource(t, "core-1", keys)
			s.head.MaxBytes = maxHead
			s.write("s", session.OpenSession{}, say("a"))
			s.do(func(tx session.Tx) error {
				err := aged.PutShop(tx, shops, 15_000)
				for shop := range shops {
					err = errors.Join(err, aged.PutShop(tx, shop, 100))
				}
				return err
			})
			full := s.backUp(nil)
			s.write("s", say("the same origin"))
			for _, origin := range []vclock.Origin{"a~first", "till-0007~m", "z~last"} {
				s.restart(origin)
				s.write(aged.Space(7)+"/"+string(origin[:1]), session.OpenSession{}, say("a new origin"))
			}
			increment := s.backUp(full)
			for _, file := range [][]byte{full, increment} {
				records := s.split(file)
				if len(records[0].value) > maxHead || s.index(file).Head.SpaceCount() != shops+2 {
					t.Errorf("the head is %.200s", records[0].value)
				}
				if i := slices.IndexFunc(records, func(r record) bool { return len(r.value) > maxRecord }); i >= 0 {
					t.Errorf("a record of kind %q has %d bytes", records[i].kind, len(records[i].value))
				}
				if _, err := Read(bytes.NewReader(file), new(values)); err != nil {
					t.Errorf("a check without keys: %v", err)
				}
			}
			s.comesBack(full, increment)

			b, err := baseOf(s.request(full), s.head, keys)
			s.must(err)
			s.must(s.db.View(b.compare))
			kept := 0
			for _, lags := range b.lags {
				kept += len(lags)
			}
			if kept != 4 {
				t.Errorf("the node keeps %d feeds of the base, want the 4 that have new ops", kept)
			}
		})
	}
}

// TestBackupIsWideOnlyIfItMustBe: earlier releases read a backup whose head fits, and know no magic of another one.
func TestBackupIsWideOnlyIfItMustBe(t *testing.T) {
	t.Parallel()
	released := []string{"causeway backup 1", "causeway increment 1", "causeway backup 1, encrypted"}
	for _, keys := range []*keyring.Ring{nil, ring(t, "a", "")} {
		s := newSource(t, "core-1", keys)
		s.do(func(tx session.Tx) error { return errors.Join(aged.PutShop(tx, 0, 100), aged.PutShop(tx, 1, 100)) })
		for _, since := range [][]byte{nil, s.backUp(nil)} {
			s.head.MaxBytes = 0
			size := len(s.split(s.backUp(since))[0].value)
			const slack = 20 // times have more or fewer digits
			for maxBytes, fits := range map[int]bool{size + serialBytes + slack: true, size - slack: false} {
				s.head.MaxBytes = maxBytes
				head := s.split(s.backUp(since))[0]
				if slices.Contains(released, string(head.key)) != fits || len(head.value) > maxBytes {
					t.Errorf("a head of %d bytes with a limit of %d is %q with %d bytes", size, maxBytes, head.key, len(head.value))
				}
			}
		}
	}
}

func TestIncludes(t *testing.T) { eachForm(t, testIncludes) }

func testIncludes(t *testing.T, s *source) {
	empty := s.backUp(nil)
	s.write("m/s", session.OpenSession{})
	files := [][]byte{empty, s.backUp(nil)}
	for _, name := range []string{"a/s", "z/s", "m/t"} {
		s.write(name, session.OpenSession{})
		files = append(files, s.backUp(nil))
	}
	s.head.MaxBytes = 1 - s.head.MaxBytes // the other form
	s.write("z/t", session.OpenSession{})
	files = append(files, s.backUp(nil))
	for i := range files {
		for j := range files {
			if got := s.includes(files[i], files[j]); got != (i >= j) {
				t.Errorf("backup %d includes backup %d: %v", i, j, got)
			}
		}
	}
}

// TestDamagedSpacesAreRefused: neither a reader nor the node of an increment takes a list of spaces that is cut or changed.
func TestDamagedSpacesAreRefused(t *testing.T) {
	t.Parallel()
	for _, keys := range []*keyring.Ring{nil, ring(t, "a", "")} {
		s := newSource(t, "core-1", keys)
		s.head.MaxBytes = 1
		s.write("a/s", session.OpenSession{})
		s.write("b/s", session.OpenSession{})
		file := s.backUp(nil)
		request, err := io.ReadAll(s.request(file))
		s.must(err)
		save := func(_ context.Context, to inventory.Backup) error { return s.db.View(to.Store) }
		refused := func(request []byte) bool {
			var out bytes.Buffer
			err := WriteIncrement(t.Context(), &out, s.head, keys, bytes.NewReader(request), save)
			return errors.Is(err, refusal.ErrFullBackupNeeded) && out.Len() == 0
		}
		for size := range len(request) + 1 {
			if refused(request[:size]) != (size < len(request)) {
				t.Errorf("the answer to %d bytes of a request of %d is wrong", size, len(request))
			}
		}

		own := s.split(file) // the head, and three records for each space
		changed := record{aPart, nil, bytes.Replace(own[2].value, []byte(`"version":"`), []byte(`"version":"","x":"`), 1)}
		cases := map[string][]record{
			"a space is missing": slices.Concat(own[:1], own[4:]),
			"spaces are swapped": slices.Concat(own[:1], own[4:7], own[1:4], own[7:]),
			"a space is twice":   slices.Concat(own[:4], own[1:4], own[7:]),
		}
		if keys != nil {
			cases["a version is changed"] = slices.Concat(own[:2], []record{changed}, own[3:])
		}
		for what, records := range cases {
			if _, err := ReadWith(keys, bytes.NewReader(s.join(records)), new(values)); !errors.Is(err, ErrDamaged) {
				t.Errorf("keys %v, %s: %v", keys.IDs(), what, err)
			}
			if !refused(s.join(records)) {
				t.Errorf("keys %v, %s: the node makes an increment", keys.IDs(), what)
			}
		}
	}
}
