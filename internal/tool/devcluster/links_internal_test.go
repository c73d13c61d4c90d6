package devcluster

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

func TestLinkSettings(t *testing.T) {
	t.Parallel()
	n, proxy := newNetwork(), linkproxy.New("", "", 0)
	n.links["edge-1"], n.proxies = proxy.State(), []linkProxy{{link: "edge-1", proxy: proxy}}
	silent, slow := linkproxy.State{Up: true, Hold: linkproxy.Both}, linkproxy.State{Up: true, Latency: time.Second, BytesPerSecond: 2048}
	for _, step := range []struct {
		body, answer string
		want         linkproxy.State
	}{
		{`{"up":false,"silent":true}`, `"up": false`, silent},
		{`{}`, `"silent": true`, silent},
		{`{"up":false}`, `"up": false`, linkproxy.State{}},
		{`{"up":true,"latency":"1s","bandwidth":"2KiB"}`, `"bandwidth": "2KiB"`, slow},
		{`{"silent":true}`, "only a cut", slow},
		{`{"up":true,"silent":true}`, "only a cut", slow},
		{`{"bandwidth":"-1"}`, "malformed_json", slow},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("PUT", "/", strings.NewReader(step.body))
		r.SetPathValue("link", "edge-1")
		n.setLink(w, r)
		if got := proxy.State(); got != step.want || !strings.Contains(w.Body.String(), step.answer) {
			t.Errorf("%s gives %+v and %s, want %+v and %s", step.body, got, w.Body, step.want, step.answer)
		}
	}
	n.restore()
	if got := proxy.State(); got != (linkproxy.State{Up: true}) {
		t.Errorf("the restored link is %+v", got)
	}
}
