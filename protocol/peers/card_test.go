package peers

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/protocol"
)

func coreCard(name string) Card {
	return Card{Cluster: "shops", Node: name, Role: Core, Protocol: protocol.LeastVersion, Edition: 1,
		Gossip: name + ":7401", API: name + ":7001", NATS: name + ":7201", Routes: name + ":7301"}
}

func edgeCard(name, site string) Card {
	return Card{Cluster: "shops", Node: name, Role: Edge, Site: site, Protocol: protocol.Version, Edition: 1,
		Gossip: name + ":7401", API: name + ":7101"}
}

// TestCardBytes holds what peers of other versions read.
func TestCardBytes(t *testing.T) {
	t.Parallel()
	c := coreCard("core-1")
	c.Edition, c.Load, c.Site = 0x0102030405060708, 9, "ham"
	const want = "0101020304050607080000000100000009" + // format, edition, protocol, load
		"0573686f7073" + "06636f72652d31" + "04636f7265" + "0368616d" + // shops core-1 core ham
		"0b636f72652d313a37343031" + "0b636f72652d313a37303031" + "0b636f72652d313a37323031" + "0b636f72652d313a37333031"
	b := c.Append(nil)
	if got := hex.EncodeToString(b); got != want {
		t.Errorf("card is\n%s, want\n%s", got, want)
	}
	if got, err := DecodeCard(append(b, 1, 2, 3)); err != nil || got != c {
		t.Errorf("DecodeCard of a longer, later card = %+v, %v, want %+v", got, err, c)
	}
}

// TestCardCheck: what is wrong with a card is said before it is sent, and
// whatever passes fits into the metadata of memberlist.
func TestCardCheck(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 120) + ":1"
	for name, c := range map[string]struct {
		change func(*Card)
		want   error
	}{
		"good":         {func(*Card) {}, nil},
		"IPv6":         {func(c *Card) { c.Gossip = "[2001:db8::1]:7401" }, nil},
		"too long":     {func(c *Card) { c.Gossip, c.API, c.NATS, c.Routes = long, long, long, long }, ErrTooLong},
		"no name":      {func(c *Card) { c.Node = "" }, ErrMalformed},
		"no cluster":   {func(c *Card) { c.Cluster = "" }, ErrMalformed},
		"other role":   {func(c *Card) { c.Role = "king" }, ErrMalformed},
		"terminal":     {func(c *Card) { c.Site = "\x1b[2J" }, ErrMalformed},
		"no port":      {func(c *Card) { c.NATS = "core-1" }, ErrMalformed},
		"no host":      {func(c *Card) { c.NATS = ":7201" }, ErrMalformed},
		"half a rune":  {func(c *Card) { c.Site = "\xc3" }, ErrMalformed},
		"300 in a row": {func(c *Card) { c.Site = strings.Repeat("x", 300) }, ErrMalformed},
	} {
		card := coreCard("core-1")
		c.change(&card)
		err := card.Check()
		if !errors.Is(err, c.want) {
			t.Errorf("%s: Check = %v, want %v", name, err, c.want)
		}
		if size := len(card.Append(nil)); err == nil && size > MaxCard {
			t.Errorf("%s: %d bytes pass, want at most %d", name, size, MaxCard)
		}
	}
}

func FuzzDecodeCard(f *testing.F) {
	f.Add(coreCard("core-1").Append(nil))
	f.Add(edgeCard("till-1", "ham").Append(nil))
	f.Add(make([]byte, 600))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := DecodeCard(b)
		if err != nil {
			return
		}
		if again, err := DecodeCard(c.Append(nil)); err != nil || again != c {
			t.Errorf("card %+v is read again as %+v, %v", c, again, err)
		}
	})
}

func FuzzTold(f *testing.F) {
	b := newBook(coreCard("core-2"))
	b.hear(coreCard("core-1"))
	f.Add(b.Tell(b.now))
	f.Fuzz(func(t *testing.T, data []byte) {
		b := newBook(coreCard("core-9"))
		_, _ = b.Told(b.now, data)
		if n := len(b.Members(b.now)); n > MaxPeers+1 {
			t.Errorf("book has %d members, want at most %d", n, MaxPeers+1)
		}
		for _, m := range b.Members(b.now) {
			if err := m.Check(); err != nil || m.Cluster != "shops" {
				t.Errorf("book has %+v: %v", m, err)
			}
		}
	})
}
