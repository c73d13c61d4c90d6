package devcluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
)

func TestCheckRecoveredSaysWhatHasNotRecovered(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*service.Status){
		"<nil>":                          func(st *service.Status) { st.Spaces = append(st.Spaces, service.SpaceStatus{Space: "empty"}) },
		"a is not ready":                 func(st *service.Status) { st.Core = &service.CoreStatus{} },
		"a is not in sync":               func(st *service.Status) { st.InSync = new(false) },
		"a has files to send":            func(st *service.Status) { st.Files.Waiting = 1 },
		"a has a backlog in the space s": func(st *service.Status) { st.Spaces[0].Backlog = 1 },
		"a and b differ in the space s":  func(st *service.Status) { st.Spaces[0].Version = "other" },
		"b and a differ in the space s":  func(st *service.Status) { st.Spaces = nil },
		"the model m is down at a: status 401": func(st *service.Status) {
			st.Models = []service.ModelServer{{Serves: "m", DownSince: &time.Time{}, Reason: "status 401"}}
		},
	} {
		space := service.SpaceStatus{Space: "s", Version: "v", Ops: 1}
		all := []service.Status{{Node: "a", Spaces: []service.SpaceStatus{space}}, {Node: "b", Spaces: []service.SpaceStatus{space}}}
		change(&all[0])
		if got := fmt.Sprint(checkRecovered(all)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
