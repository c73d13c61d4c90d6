package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// TestNodes: calls about the cluster's nodes ask for what they say, and give what was answered.
func TestNodes(t *testing.T) {
	t.Parallel()
	k, till := newTokens(), trust.AdminNode{Name: "till-7", Role: "edge", State: "away"}
	var got trust.AdminAsk
	administer := func(_ context.Context, ask trust.AdminAsk) (trust.AdminTold, error) {
		got = ask
		switch {
		case ask.Grant != nil && ask.Grant.Node == "till-8":
			return trust.AdminTold{}, fmt.Errorf("till-8: %w", trust.ErrRevoked)
		case ask.Grant != nil && ask.Grant.Node == "till-9":
			return trust.AdminTold{}, fmt.Errorf("till-9: %w", trust.ErrUnknownNode)
		}
		return trust.AdminTold{Invitations: []string{"cwi_x"}, Nodes: []trust.AdminNode{till}, Known: trust.Known{By: 2, Of: 3}}, nil
	}
	f := &fixture{svc: &httpapitest.Service{}}
	f.h = httpapi.NewServer(f.svc, httpapi.Options{Tokens: k, Administer: administer}).HTTP.Handler
	admin := "Bearer " + k.of("admin")
	for _, c := range []struct{ method, path, body, ask, answer string }{
		{"GET", "", "", `{}`, `{"nodes":[{"node":"till-7","role":"edge","state":"away"}]}`},
		{"GET", "?unseen=90d", "", `{"unseen":7776000000000000}`, `{"nodes":[{"node":"till-7","role":"edge","state":"away"}]}`},
		{"PATCH", "/till-7", `{"spaces":"store-42, customers-eu:read"}`,
			`{"grant":{"node":"till-7","spaces":[{"Space":"customers-eu","Write":false},{"Space":"store-42","Write":true}]}}`,
			`{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
		{"POST", "/till-7/approve", `{"key":"3F7K-QD2M"}`, `{"approve":{"node":"till-7","key":"3F7K-QD2M"}}`,
			`{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
		{"POST", "/till-7/revoke", "", `{"revoke":"till-7"}`, `{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
		{"POST", "/till-7/revoke?device=3F7K-QD2M", "", `{"revoke_device":{"node":"till-7","key":"3F7K-QD2M"}}`,
			`{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
		{"POST", "/till-7/withdraw", `{"spaces":"a, b"}`, `{"withdraw":{"node":"till-7","spaces":["a","b"]}}`,
			`{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
		{"POST", "/till-7/retire", "", `{"retire":"till-7"}`, `{"node":"till-7","role":"edge","state":"away","known":{"by":2,"of":3}}`},
	} {
		w := f.must(t, c.method, "/v1/cluster/nodes"+c.path, c.body, "Authorization", admin)
		ask, err := json.Marshal(got)
		if err != nil || string(ask) != c.ask || strings.TrimSpace(w.Body.String()) != c.answer {
			t.Errorf("%s %s asks for %s, answers %s", c.method, c.path, ask, w.Body)
		}
	}
	for _, c := range []struct {
		method, path, body, code string
	}{
		{"GET", "?unseen=soon", "", "bad_query"},
		{"GET", "?unseen=-1h", "", "bad_query"},
		{"PATCH", "/till-7", `{"spaces":"a b"}`, "invalid_body"},
		{"PATCH", "/till-7", `{}`, "invalid_body"},
		{"PATCH", "/till-7", `{"space":"a"}`, "unknown_field"},
		{"PATCH", "/till-8", `{"spaces":"a"}`, "node_revoked"},
		{"PATCH", "/till-9", `{"spaces":"a"}`, "node_not_found"},
	} {
		if w := f.do(request(c.method, "/v1/cluster/nodes"+c.path, c.body, "Authorization", admin)); !strings.Contains(w.Body.String(), `"`+c.code+`"`) {
			t.Errorf("%s %s %s = %d %s, want %s", c.method, c.path, c.body, w.Code, w.Body, c.code)
		}
	}
	w := f.must(t, "POST", "/v1/cluster/invitations", `{"node":"desk-*","uses":50,"for":"90d","spaces":"store-42","approve":true}`, "Authorization", admin)
	made := decode[struct {
		Invitation string
		Expires    time.Time `json:"expires_at"`
	}](t, w)
	if i := got.Invite; w.Code != 201 || made.Invitation != "cwi_x" || !made.Expires.Equal(i.Until) || time.Until(i.Until) < 89*24*time.Hour ||
		i.Node != "desk-*" || i.Uses != 50 || !i.Approve || trust.FormatGrants(i.Spaces) != "store-42" || i.Role != "edge" {
		t.Errorf("invitation = %d %s, asks for %+v", w.Code, w.Body, i)
	}
	for _, body := range []string{`{"node":"a","for":"soon"}`, `{"node":"a","for":"-1h"}`, `{"node":"a","spaces":"a b"}`, `{"node":"a","uses":"1"}`} {
		if w := f.do(request("POST", "/v1/cluster/invitations", body, "Authorization", admin)); w.Code != 422 {
			t.Errorf("invitation %s = %d %s, want 422", body, w.Code, w.Body)
		}
	}
	if w := newFixture(t).do(request("GET", "/v1/cluster/nodes", "")); w.Code != 404 {
		t.Errorf("at a node that does not answer for the others = %d %s", w.Code, w.Body)
	}
}
