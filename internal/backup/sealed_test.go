package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
)

// values is a [Target] that keeps the values of the entries.
type values struct{ all []byte }

func (*values) Begin(Head) error                    { return nil }
func (v *values) Entry(_, value []byte) error       { v.all = append(v.all, value...); return nil }
func (*values) File(protocol.File, io.Reader) error { return nil }

func ring(t *testing.T, first, second string) *keyring.Ring {
	keys, err := keyring.Parse([]byte(strings.Repeat(first, 32) + "\n" + strings.Repeat(second, 32)))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

const private = "passport-of-ann-"

// sealed writes a backup with several pieces, which ends with this failure.
func sealed(t *testing.T, failure error) []byte {
	var b bytes.Buffer
	s := &source{t: t}
	s.open(t.TempDir())
	err := Write(t.Context(), &b, Head{Node: "till-7", Role: "edge"}, ring(t, "a", ""), func(_ context.Context, to inventory.Backup) error {
		return errors.Join(s.db.View(to.Store), to.Entry([]byte("x/"+private), bytes.Repeat([]byte(private), partSize/4)), failure)
	})
	if !errors.Is(err, failure) {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestEncrypted(t *testing.T) {
	t.Parallel()
	whole, id := sealed(t, nil), ring(t, "a", "").IDs()[0]
	if bytes.Contains(whole, []byte(private)) {
		t.Error("the backup can be read")
	}
	for keys, want := range map[*keyring.Ring]string{nil: "", ring(t, "b", "a"): strings.Repeat(private, partSize/4)} {
		var got values
		if end, err := ReadWith(keys, bytes.NewReader(whole), &got); err != nil || end.Entries != 1 || string(got.all) != want {
			t.Errorf("keys %v: %d bytes, %+v, %v", keys.IDs(), len(got.all), end, err)
		}
		for _, size := range []int{5, len(whole) / 2, len(whole) - 1} {
			if _, err := ReadWith(keys, bytes.NewReader(whole[:size]), &got); !errors.Is(err, ErrDamaged) {
				t.Errorf("keys %v, cut at %d: %v", keys.IDs(), size, err)
			}
		}
		if _, err := ReadWith(keys, bytes.NewReader(sealed(t, errors.New("no disk"))), &got); err == nil || !strings.Contains(err.Error(), "no disk") {
			t.Errorf("keys %v, the node has failed: %v", keys.IDs(), err)
		}
	}
	for _, keys := range []*keyring.Ring{nil, ring(t, "b", "")} {
		dir := filepath.Join(t.TempDir(), "restored")
		r := NewRestorer(keys, dir, false)
		_, _, err := r.Add(bytes.NewReader(whole))
		if err := errors.Join(err, r.Close()); !errors.Is(err, ErrKey) || !strings.Contains(err.Error(), id) {
			t.Errorf("keys %v: %v", keys.IDs(), err)
		}
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("keys %v: the directory was made: %v", keys.IDs(), err)
		}
	}
}

// A change is noticed even if the checksums are right.
func TestEncryptedIsAuthenticated(t *testing.T) {
	t.Parallel()
	s := &source{t: t}
	own, other := s.split(sealed(t, nil)), s.split(sealed(t, nil))
	renamed := record{aHead, own[0].key, bytes.ReplaceAll(own[0].value, []byte("till-7"), []byte("till-8"))}
	for what, records := range map[string][]record{
		"unchanged":               own,
		"another head":            slices.Concat([]record{renamed}, own[1:]),
		"pieces swapped":          slices.Concat(own[:2], own[3:4], own[2:3], own[4:]),
		"piece of another backup": slices.Concat(own[:2], other[2:3], own[3:]),
		"last piece left out":     slices.Concat(own[:len(own)-2], own[len(own)-1:]),
	} {
		if _, err := ReadWith(ring(t, "a", ""), bytes.NewReader(s.join(records)), new(values)); errors.Is(err, ErrDamaged) == (what == "unchanged") {
			t.Errorf("%s: %v", what, err)
		}
	}
}
