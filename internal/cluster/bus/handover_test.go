package bus

import (
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

func TestSuccessor(t *testing.T) {
	t.Parallel()
	unfit := []*server.PeerInfo{
		{Name: "behind", Active: time.Millisecond},
		{Name: "stopped", Current: true, Offline: true, Active: time.Millisecond},
		{Name: "silent", Current: true, Active: successorSilence},
		{Name: "never heard", Current: true},
	}
	if name, ok := successor(unfit); ok {
		t.Errorf("successor is %q, want none", name)
	}
	if name, _ := successor(append(unfit, &server.PeerInfo{Name: "fit", Current: true, Active: time.Second})); name != "fit" {
		t.Errorf("successor is %q, want fit", name)
	}
}
