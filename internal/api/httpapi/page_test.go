package httpapi_test

import (
	"net/http/httptest"
	"testing"

	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
)

// TestPageInBrowser opens /docs as on a phone: it fits, the search leaves what was looked for, and links open what they lead to.
//
//test:system runs Chromium
func TestPageInBrowser(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(httpapi.Handler(&httpapitest.Service{}, nil))
	defer s.Close()
	page := browsertest.Open(t, s.URL+"/docs", 390, 844)
	page.Until("document.querySelectorAll('details').length > 100")
	page.RefusesMarkup()
	page.KeepPicture("-phone")
	page.Eval("document.querySelectorAll('details').forEach((d) => { d.open = true })")
	if wide := page.Eval("String(document.documentElement.scrollWidth)"); wide != "390" {
		t.Errorf("with everything open the page is %s pixels wide, want 390", wide)
	}
	page.KeepPicture("-phone-open")
	page.Eval("document.querySelectorAll('details').forEach((d) => { d.open = false })")
	page.Eval("document.getElementById('q').focus()")
	page.Type("tool claim")
	page.Until("document.getElementById('list-sessions').hidden && !document.getElementById('claim-tool').hidden")
	page.KeepPicture("-phone-search")
	page.Eval("location.hash = '#NewMessage'")
	page.Until("document.getElementById('NewMessage').open")
}
