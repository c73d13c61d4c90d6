package rollout

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
)

func completeVersion(id string) Version {
	return Version{ID: id, Plan: plan(100), Begun: 2, Below: everybody}
}

// ask does what a node does when an application asks for its version. Then the node restarts, and the application
// stays silent for long. It gives the version, and whether the node refuses it for that silence.
func ask(t *testing.T, o *Own, list []Version) (id string, overdue bool) {
	t.Helper()
	o.Review(list)
	v := Using(name, "edge-1", list, o.Has)
	o.Give(v)
	stored, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	*o = Own{}
	if err := json.Unmarshal(stored, o); err != nil {
		t.Fatal(err)
	}
	o.Waited = MaxHold
	return v.ID, o.Overdue(v)
}

// However many versions an edge tries and approves in between, it can return to the last complete one.
func TestReturnToApprovedVersion(t *testing.T) {
	t.Parallel()
	var o Own
	var list []Version
	for _, id := range []string{"one", "two"} {
		list = append(list, completeVersion(id))
		if got, overdue := ask(t, &o, list); got != id || !overdue {
			t.Fatalf("uses %s, overdue %t; want %s, which needs an approval", got, overdue, id)
		}
		o.Judge(id, true, "")
	}
	for i := range 3 * maxJudged {
		list = append(list, Version{ID: fmt.Sprint("try", i), Plan: plan(50, 100), Begun: 1, Below: everybody})
		id, _ := ask(t, &o, list)
		o.Judge(id, true, "")
	}
	list[len(list)-1].Back = "no"
	if got, overdue := ask(t, &o, list); got != "two" || overdue || !o.Good {
		t.Errorf("uses %s, overdue %t, good %t; want two kept", got, overdue, o.Good)
	}
	o.Judge("two", false, "worse")
	if got, overdue := ask(t, &o, list); got != "one" || overdue || slices.Contains(o.Approved, "two") {
		t.Errorf("uses %s, overdue %t, approved %v; want a refusal to end the approval", got, overdue, o.Approved)
	}
}

func TestReturnWithStoredState(t *testing.T) {
	t.Parallel()
	list := []Version{completeVersion("one"), completeVersion("two"), completeVersion("three")}
	for _, c := range []struct {
		name, stored, want string
		overdue            bool
	}{
		{"released, just refused", `{"version":"three","refused":["three"]}`, "two", false},
		{"released, has gone back", `{"version":"two","waited":1,"refused":["three"]}`, "two", false},
		{"released, refused two", `{"version":"three","refused":["two","three"]}`, "one", false},
		{"released, tries the newest", `{"version":"three"}`, "three", true},
		{"released, approved the newest", `{"version":"three","good":true}`, "three", false},
		{"released, was away for two", `{"version":"one","good":true,"refused":["three"]}`, "two", true},
		{"never approved two", `{"version":"three","refused":["three"],"approved":[]}`, "two", true},
	} {
		var o Own
		if err := json.Unmarshal([]byte(c.stored), &o); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if got, overdue := ask(t, &o, list); got != c.want || overdue != c.overdue {
				t.Errorf("%s: uses %s, overdue %t; want %s, %t", c.name, got, overdue, c.want, c.overdue)
			}
		}
	}
}

func TestBehind(t *testing.T) {
	t.Parallel()
	list := []Version{completeVersion("one"), completeVersion("two"), {ID: "three", Plan: plan(50, 100), Begun: 1}}
	edges := []Edge{{Node: "old", Version: "one"}, {Node: "right", Version: "two", Refused: "three"},
		{Node: "tries", Version: "three"}, {Node: "unwilling", Version: "two", Refused: "two"}}
	if v, got := Behind(list, edges); v.ID != "two" || !slices.Equal(got, []string{"old", "unwilling"}) {
		t.Errorf("%v are behind %s", got, v.ID)
	}
	list[2].Back = "no"
	if v, got := Behind(list, edges); v.ID != "two" || !slices.Equal(got, []string{"old", "tries", "unwilling"}) {
		t.Errorf("after three was taken back, %v are behind %s", got, v.ID)
	}
	if v, got := Behind(list[2:], edges); v != nil || got != nil {
		t.Errorf("%v are behind %v, want no complete version", got, v)
	}
}
