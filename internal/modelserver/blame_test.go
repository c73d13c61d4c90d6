package modelserver

import (
	"net/http"
	"testing"
	"time"
)

func TestTurnGoesOnWhileTheProbeAfterItsFailureHangs(t *testing.T) {
	t.Parallel()
	answered := make(chan struct{})
	probe := func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-answered:
		case <-t.Context().Done():
		}
		w.WriteHeader(http.StatusInternalServerError)
	}
	p := open(t, Options{FirstProbe: time.Hour, HangLimit: time.Hour}, serve(t, "large", inTurn(says(500, ""), probe)), serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	if cloud := p.Status()[0]; cloud.DownSince != nil || cloud.Failures != 1 {
		t.Errorf("before the probe has failed: %+v", cloud)
	}
	close(answered)
	await(t, p, 0, false)
}

func TestServerIsDownIfTheProbeAfterItsFailureHangs(t *testing.T) {
	t.Parallel()
	cloud := serve(t, "large", inTurn(says(500, ""), hangsAfter("")))
	p := open(t, Options{FirstProbe: time.Hour, HangLimit: 30 * time.Millisecond}, cloud, serve(t, "small", works))
	wantAnswer(t, p, request(t, `{}`), "small", true)
	await(t, p, 0, false)
}
