package core

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/protocol"
)

// TestNeighboursNeedRights: where neighbours ask, nobody gets round what the API asks of clients.
func TestNeighboursNeedRights(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	question, err := protocol.AppendMessage(nil, protocol.Attach{Request: 1, Node: "till-9", Instance: "i", Cluster: "acme", Everything: true})
	if err != nil {
		t.Fatal(err)
	}
	for name, require := range map[string]string{"till-7": "beyond", "till-8": "always"} {
		data, _ := f.join(t, name)
		cfg := edge.DefaultConfig()
		cfg.Node, cfg.Data, cfg.API, cfg.Reserve, cfg.Tokens.Require = name, data, "127.0.0.1:0", 0, require
		cfg.Site, cfg.Neighbours, cfg.Gossip = "shop", true, "127.0.0.1:0"
		e, err := edge.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
		if err != nil {
			t.Fatal(err)
		}
		nodetest.Run(t, e.Run)
		for _, c := range []struct {
			what, header, value string
			want                int // where only clients beyond loopback need a token
		}{
			{"from this machine", "X-None", "", http.StatusNoContent},
			{"through a proxy", "X-Forwarded-For", "192.0.2.1", http.StatusForbidden},
			{"under a foreign name", "Host", "evil.example", http.StatusForbidden},
			{"for a page of another site", "Sec-Fetch-Site", "cross-site", http.StatusForbidden},
		} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+e.Addr()+"/v1/sync/pull?alone=true", bytes.NewReader(question))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Content-Type", "application/x-causeway")
			if r.Header.Set(c.header, c.value); c.header == "Host" {
				r.Host = c.value
			}
			resp, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			text, err := io.ReadAll(resp.Body)
			resp.Body.Close()
			want := c.want
			if require == "always" {
				want = http.StatusForbidden
			}
			if err != nil || resp.StatusCode != want {
				t.Errorf("tokens %s, %s: got %s %s, %v; want %d", require, c.what, resp.Status, strings.TrimSpace(string(text)), err, want)
			}
		}
	}
}
