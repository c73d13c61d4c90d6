package accounts

import (
	"errors"
	"os/user"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

func TestRule(t *testing.T) {
	daemon, err := user.Lookup("daemon")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		rule     Rule
		id, says string // says is empty for an admitted account
	}{
		"root":             {Rule{user: "4001", group: "4001"}, "0", ""},
		"own account":      {Rule{user: "4001", group: "4001"}, "4001", ""},
		"member":           {Rule{user: "4001", group: daemon.Gid}, daemon.Uid, ""},
		"listed by name":   {Rule{user: "4001", group: "4001", listed: []string{"absent", "daemon"}}, daemon.Uid, ""},
		"listed by number": {Rule{user: "4001", group: "4001", listed: []string{"4002"}}, "4002", ""},
		"other":            {Rule{user: "4001", group: "4001", listed: []string{"absent", "4002"}}, daemon.Uid, "'accounts: [daemon]'"},
		"without a name":   {Rule{user: "4001", group: "4002"}, "4002", "--accounts 4002"},
		"shared group":     {Rule{user: "4001", group: admittedGroup(daemon.Gid)}, daemon.Uid, "'accounts: [daemon]'"},
		"dynamic user":     {Rule{user: "4001"}, "61234", "Give its service a token"},
	} {
		err := c.rule.check(c.id)
		if c.says == "" && err != nil || c.says != "" && (!errors.Is(err, token.ErrNeeded) || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s: check(%s) = %v, want %q", name, c.id, err, c.says)
		}
	}
	rule := Rule{user: "4001", group: daemon.Gid, listed: []string{"4002", "absent"}}
	if got, err := rule.Describe(); err != nil || !strings.HasPrefix(got, "root, 4001, 4002, daemon, ") || strings.Contains(got, "nobody") {
		t.Errorf("Describe() = %q, %v; want root, 4001, 4002 and daemon", got, err)
	}
	if got := rule.UnknownNames(); !slices.Equal(got, []string{"absent"}) {
		t.Errorf("UnknownNames() = %q, want absent", got)
	}
}

func TestUnsupportedSystemAdmitsAllAndSaysSo(t *testing.T) {
	rule := Rule{unsupported: errors.New("it cannot")}
	got, err := rule.Describe()
	if refused := rule.IdentifyAt(nil, nil).Check(); refused != nil || rule.Unsupported() == nil || err != nil ||
		got != "every account of this machine, because it cannot" {
		t.Errorf("Check() = %v, Unsupported() = %v, Describe() = %q, %v", refused, rule.Unsupported(), got, err)
	}
}

func TestValidate(t *testing.T) {
	for entry, valid := range map[string]bool{"www-data": true, "1000": true, "": false, "*": false, "ann bob": false} {
		if err := Validate([]string{entry}); (err == nil) != valid {
			t.Errorf("Validate(%q) = %v, want valid = %v", entry, err, valid)
		}
	}
}
