package core

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
)

// Tills without the core pass files and large values, and a neighbour brings them to the core when their writer is gone.
func TestNeighboursPassFiles(t *testing.T) {
	t.Parallel()
	ctx, f, must := t.Context(), startFounded(t), mustIn(t)
	nowhere, seed := []string{"nats://" + porttest.Address(t)}, porttest.Address(t)
	oneData, _ := f.join(t, "till-1")
	twoData, _ := f.join(t, "till-2")
	one := runTill(t, oneData, "till-1", func(c *edge.Config) { c.Core, c.Site, c.Neighbours, c.Gossip = nowhere, "shop", true, seed })
	beside := func(c *edge.Config) {
		c.Site, c.Neighbours, c.Gossip, c.Join = "shop", true, porttest.Address(t), []string{seed}
	}
	two := runTill(t, twoData, "till-2", func(c *edge.Config) { beside(c); c.Core = nowhere })

	s, large := one.Session("store-42", "s"), strings.Repeat("word ", 100_000)
	photo := bytes.Repeat([]byte("abc"), protocol.MaxFilePart)
	must(s.Open(ctx, client.Opening{}))
	shown, err := s.PutFile(ctx, bytes.NewReader(photo))
	must(shown, err)
	other, err := s.PutFile(ctx, strings.NewReader("no message names this"))
	must(other, err)
	must(s.Append(ctx, client.Draft{Role: "user", Content: json.RawMessage("[" + string(shown.Part("photo")) + "]")}))
	must(s.Append(ctx, client.Draft{Role: "user", Text: large}))
	holdsAll := func(at *client.Client) bool {
		s := at.Session("store-42", "s")
		m, err := s.Tail(ctx, 1)
		return err == nil && len(m) == 1 && string(m[0].Content) == `"`+large+`"` && servesFile(t, s, shown.ID, photo) &&
			servesFile(t, s, other.ID, []byte("no message names this"))
	}
	await(t, "the attachment is fetched ahead", func() bool { return fileOnDisk(t, twoData, shown.ID) })
	await(t, "the neighbour serves everything", func() bool { return holdsAll(two.Client) })

	gone := one.Session("store-42", "gone")
	must(gone.Open(ctx, client.Opening{}))
	secret, err := gone.PutFile(ctx, strings.NewReader("secret"))
	must(secret, err)
	question, err := protocol.AppendMessage(nil, protocol.FileAsk{Space: "store-42", Session: "gone", ID: secret.ID, Most: 10})
	must(question, err)
	answers := func(question []byte, want int) {
		t.Helper()
		res, err := http.Post(one.url+"/v1/sync/file", "application/x-causeway", bytes.NewReader(question))
		must(res, err)
		if res.Body.Close(); res.StatusCode != want {
			t.Errorf("got %s, want %d", res.Status, want)
		}
	}
	answers(question, http.StatusOK)
	answers([]byte("nonsense"), http.StatusBadRequest)
	erase, err := http.NewRequestWithContext(ctx, http.MethodDelete, one.url+"/v1/spaces/store-42/sessions/gone", nil)
	must(erase, err)
	res, err := http.DefaultClient.Do(erase)
	must(res, err)
	res.Body.Close()
	answers(question, http.StatusNoContent)

	one.stop()
	two.stop()
	runTill(t, twoData, "till-2", beside)
	atCore, err := client.New("http://" + f.Addr())
	must(atCore, err)
	atCore.Tries = 1
	await(t, "the core serves everything", func() bool { return holdsAll(atCore) })
}
