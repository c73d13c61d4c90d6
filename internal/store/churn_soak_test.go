//go:build soak

package store_test

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// churn writes, overwrites, deletes and writes again at random, and knows what the store must hold.
type churn struct {
	random *rand.Rand
	want   map[uint64]uint64 // number of the last write, by key
	writes uint64
}

const churnKeys = 400_000

// step makes 300 changes. A small record beside each new one lets Badger's tree grow several levels.
func (c *churn) step() func(session.Tx) error {
	changes := map[uint64]uint64{} // 0: deleted
	for range 300 {
		k := c.random.Uint64N(churnKeys)
		c.writes++
		if _, there := c.want[k]; there && c.random.IntN(4) > 0 {
			changes[k] = 0
			delete(c.want, k)
		} else {
			changes[k], c.want[k] = c.writes, c.writes
		}
	}
	return func(tx session.Tx) (err error) {
		for k, n := range changes {
			key := binary.BigEndian.AppendUint64([]byte("o/"), k)
			if n == 0 {
				err = tx.Delete(key)
			} else if err = tx.Put(key, binary.BigEndian.AppendUint64(make([]byte, 600), n)); err == nil {
				err = tx.Put(binary.BigEndian.AppendUint64(key, n), make([]byte, 200))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

func (c *churn) compare(t *testing.T, r session.Reader) error {
	right, wrong := 0, 0
	for e, err := range r.Scan([]byte("o/"), nil, false) {
		switch {
		case err != nil:
			return err
		case len(e.Key) > 10:
		case c.want[binary.BigEndian.Uint64(e.Key[2:])] == binary.BigEndian.Uint64(e.Value[600:]):
			right++
		default:
			wrong++
		}
	}
	if wrong > 0 || right != len(c.want) {
		t.Errorf("%d of %d records are right; %d are deleted or overwritten ones", right, len(c.want), wrong)
	}
	return nil
}

// The store holds what was written last, while Badger compacts and the collector runs without a pause.
func TestSoakChurn(t *testing.T) {
	c := &churn{random: rand.New(rand.NewPCG(need.Seed(t), 1)), want: map[uint64]uint64{}}
	o := options(t)
	o.CollectEvery = 100 * time.Millisecond
	r := start(t, o)
	collected := uint64(0)
	for range 4 {
		for range 2000 {
			if err := r.Update(c.step()); err != nil {
				t.Fatal(err)
			}
		}
		collected += r.Stats().Collected
		r.Reopen(t)
		if err := r.View(func(v session.Reader) error { return c.compare(t, v) }); err != nil {
			t.Fatal(err)
		}
	}
	if t.Logf("%d changes, %d files collected", c.writes, collected); collected == 0 {
		t.Error("no file was collected")
	}
}
