package httpapi_test

import "testing"

func TestKeepAliveIsToldWhenAsked(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.closeTo(newTokens())
	for asked, want := range map[string]string{"keep-alive": "timeout=110", "close": "", "": ""} {
		if got := f.must(t, "GET", "/healthz", "", "Connection", asked).Header().Get("Keep-Alive"); got != want {
			t.Errorf("Connection: %s gives Keep-Alive: %q, want %q", asked, got, want)
		}
	}
}
