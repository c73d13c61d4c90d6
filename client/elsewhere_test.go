package client

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// wrongRegion answers that the space is at a server which no client is to ask.
func wrongRegion(t *testing.T) http.Handler {
	named := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the client went to an address that it was not given")
	}))
	t.Cleanup(named.Close)
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusMisdirectedRequest)
		fmt.Fprintf(w, `{"code": "space_elsewhere", "regions": [{"region": "us", "urls": [%q]}]}`, named.URL)
	})
}

func TestElsewhereAtAllNodes(t *testing.T) {
	t.Parallel()
	c, pauses := dial(t, wrongRegion(t), asksToWait(1, "404 space_not_found"))
	_, err := c.Session("default", "s").Append(t.Context(), Draft{Role: "user", Text: "hello"})
	if p, ok := errors.AsType[*Problem](err); !ok || len(p.Regions) != 1 || p.Regions[0].Name != "us" || len(p.Regions[0].URLs) != 1 {
		t.Errorf("error %#v, want one that says where us is", err)
	}
	if !slices.Equal(pauses.list, []time.Duration{0}) {
		t.Errorf("pauses %v, want the second node asked at once", pauses.list)
	}
}

func TestElsewhereInOutbox(t *testing.T) {
	t.Parallel()
	for name, nodes := range map[string][]http.Handler{
		"the second node has the space": {wrongRegion(t), fake(&httpapitest.Service{})},
		"the first node has the space":  {fake(&httpapitest.Service{}), wrongRegion(t)},
		"the space comes later":         {wrongRegion(t), asksToWait(10, "421 space_elsewhere")},
	} {
		c, _ := dial(t, nodes...)
		o := openOutbox(t, c, "")
		if _, err := o.Append(c.Session("default", "new"), Draft{Role: "user", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
		if sent := runOutbox(t, o, 1); sent[0].Err != nil {
			t.Errorf("%s: the message was dropped: %v", name, sent[0].Err)
		}
	}
}
