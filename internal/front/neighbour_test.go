package front

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// TestNeighbourByCertificate: where the API speaks HTTPS, another edge is known by its certificate,
// and nobody else passes for one.
func TestNeighbourByCertificate(t *testing.T) {
	t.Parallel()
	data, own := founded(t)
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	till := trust.Identity{Cluster: "acme", Role: peers.Edge, Name: "till-7", Spaces: []trust.Grant{{Space: "store-42", Write: true}}}
	leaf, err := trust.NewNode(rand.Reader, time.Now(), own.Issuer, till, public)
	if err != nil {
		t.Fatal(err)
	}
	s := serveAccess(t, AccessConfig{API: beyond, Data: data})
	s.stop()
	served := &Access{cfg: s.access.cfg, node: s.node, own: s.access.own, tokens: s.access.tokens, web: s.access.web}
	l, err := Listen(t.Context(), "api", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served.cfg.Listener = l
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		done <- served.Serve(ctx, func(http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				who, err := served.FromNeighbour(r)
				if err != nil {
					http.Error(w, err.Error(), http.StatusForbidden)
					return
				}
				_, _ = io.WriteString(w, who.Name)
			})
		})
	}()
	defer func() { stop(); <-done }()
	shown := tls.Certificate{Certificate: [][]byte{leaf.Raw, own.Issuer.Certificate.Raw}, PrivateKey: key}
	for name, c := range map[string]struct {
		protocols []string
		shows     []tls.Certificate
		want      int
	}{
		"edge":                {[]string{credentials.Protocol, "http/1.1"}, []tls.Certificate{shown}, http.StatusOK},
		"without certificate": {[]string{credentials.Protocol, "http/1.1"}, nil, http.StatusForbidden},
		"client with its own": {[]string{"http/1.1"}, []tls.Certificate{shown}, http.StatusForbidden},
	} {
		client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true,
			TLSClientConfig: &tls.Config{InsecureSkipVerify: true, NextProtos: c.protocols, Certificates: c.shows}}}
		resp, err := client.Get("https://" + l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(resp.Body)
		if resp.Body.Close(); err != nil || resp.StatusCode != c.want {
			t.Errorf("%s: got %d %s, %v; want %d", name, resp.StatusCode, text, err, c.want)
		}
	}

	renewed, err := trust.NewNode(rand.Reader, time.Now(), own.Issuer, own.Who, own.Key.Public())
	if err == nil {
		err = served.own.Renew(data, renewed.Raw, own.Issuer.Certificate.Raw)
	}
	if err != nil {
		t.Fatal(err)
	}
	conn, err := tls.Dial("tcp", l.Addr().String(), &tls.Config{InsecureSkipVerify: true, NextProtos: []string{credentials.Protocol, "http/1.1"}})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if !conn.ConnectionState().PeerCertificates[0].Equal(renewed) {
		t.Error("neighbours are shown the certificate of the start, not the renewed one")
	}
}
