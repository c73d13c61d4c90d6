package session_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

func TestOnlyLabelsThatASessionNeverHadAreAdded(t *testing.T) {
	t.Parallel()
	type labels = map[string]string
	guest := labels{"guest": "yes"}
	open, set, remove := session.OpenSession{}, session.PatchLabels{Set: guest}, session.PatchLabels{Remove: []string{"guest"}}
	say := session.Append{Messages: []session.Draft{{Role: "user", Content: []byte(`"hello"`)}}}
	for name, test := range map[string]struct {
		before []session.Action
		guest  string
	}{
		"never set":                {[]session.Action{open, say}, "again"},
		"another key removed":      {[]session.Action{open, session.PatchLabels{Remove: []string{"desk"}}}, "again"},
		"has a value":              {[]session.Action{open, set}, "yes"},
		"removed from the opening": {[]session.Action{session.OpenSession{Labels: guest}, remove}, ""},
		"set, and removed":         {[]session.Action{open, set, say, remove, say}, ""},
		"removed before it came":   {[]session.Action{open, remove}, ""},
		"removed, and cleared":     {[]session.Action{open, set, say, remove, session.ClearSession{}}, ""},
		"removed in an earlier use of the name": {
			[]session.Action{open, set, remove, session.ExpireSession{}, session.OpenSession{Renew: true}}, "again"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b, _ := enginetest.Indexed(t)
			for _, do := range test.before {
				a.Do("s", do)
			}
			enginetest.SyncAll(a, b)
			b.Do("s", session.AddingLabels(labels{"guest": "again", "shop": "1"}))
			want := labels{"shop": "1"}
			if test.guest != "" {
				want["guest"] = test.guest
			}
			b.WantLabels("s", want)
		})
	}
}
