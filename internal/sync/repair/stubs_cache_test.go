package repair_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// coldCache is a reader with a read cache that keeps nothing.
type coldCache struct{ session.Reader }

func (c coldCache) Memo(session.MemoScope) session.MemoTable { return c }
func (coldCache) Find(session.MemoKey) (any, []byte)         { return nil, nil }
func (coldCache) Begin()                                     {}
func (coldCache) Empty() bool                                { return true }
func (coldCache) Use([]byte)                                 {}
func (coldCache) Scratch() *any                              { return new(any) }
func (coldCache) End(session.MemoKey, any, int)              {}
func (coldCache) EndPacked(session.MemoKey, []byte)          {}

// A Redis list remembers the ids of its messages, and reads them through the cache after the edge has dropped them.
func TestCachedReadFindsAMessageInAStub(t *testing.T) {
	t.Parallel()
	core := longTalk(t, 200)
	thin := downloaded(core, future)
	idOf := func(_ string, m *session.Message) (string, int) { return m.ID, len(m.ID) }
	var got string
	withCore(thin, core, func(tx session.Tx) error {
		for id, err := range views.MapMessages(coldCache{tx}, syncfixture.Space, "s", []string{"m5"}, "ids", idOf) {
			if err != nil {
				return err
			}
			got = *id
		}
		return nil
	})
	if got != "m5" {
		t.Errorf("got the message %q; want m5", got)
	}
}
