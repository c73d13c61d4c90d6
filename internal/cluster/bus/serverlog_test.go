package bus

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// TestStrangersAreToldRarely: who knocks at the NATS port again and again does not fill the
// log, and hides nothing else.
func TestStrangersAreToldRarely(t *testing.T) {
	t.Parallel()
	var lines bytes.Buffer
	l := newServerLog(slog.New(slog.NewTextHandler(&lines, nil)))
	for i := range 100 {
		l.Errorf("127.0.0.1:%d - cid:%d - authentication error", 1000+i, i)
	}
	l.Warnf("filestore is slow")
	l.Warnf("Metalayer blocking snapshot starting")
	l.Warnf("Metalayer blocking snapshot took 0.006s (streams: 5)")
	l.Warnf("Metalayer blocking snapshot took 7.106s (streams: 5)")
	if got := lines.String(); strings.Count(got, "snapshot") != 1 || !strings.Contains(got, "7.106s") {
		t.Errorf("want the long snapshot only, got\n%s", got)
	}
	if got := lines.String(); strings.Count(got, "authentication error") != 1 || !strings.Contains(got, "filestore is slow") {
		t.Errorf("got\n%s", got)
	}
}

// TestPeerThatIsAwayIsToldRarely: the NATS server tries again several times a second.
func TestPeerThatIsAwayIsToldRarely(t *testing.T) {
	t.Parallel()
	var lines bytes.Buffer
	l := newServerLog(slog.New(slog.NewTextHandler(&lines, nil)))
	for i := range 1000 {
		for _, peer := range []string{"core-2", "core-3"} {
			l.Errorf("Error trying to connect to route (attempt %d): dial tcp %s:7301: connection refused", i, peer)
		}
	}
	for _, peer := range []string{"core-2", "core-3"} {
		if n := strings.Count(lines.String(), peer); n != 1 {
			t.Errorf("%d lines about %s, want one", n, peer)
		}
	}
	now := time.Now().Add(time.Hour)
	if !l.due("Error trying to connect to route (attempt 1): dial tcp core-2:7301: connection refused", now) {
		t.Error("a peer that goes away again is not told of")
	}
}
