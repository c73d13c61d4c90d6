package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// showLostPhoto opens a session whose message m shows a file that no node has, and returns the file's id.
func showLostPhoto(t *testing.T, node, id string) string {
	t.Helper()
	file := fmt.Sprintf("sha256-%064d", 1)
	say(t, "POST", node+e2etest.Sessions, "", fmt.Sprintf(`{"id": %q}`, id))
	say(t, "POST", node+e2etest.Sessions+"/"+id+"/messages", "", `{"id": "first", "role": "user", "content": "Hello"}`)
	say(t, "POST", node+e2etest.Sessions+"/"+id+"/compact", "", // a plain message with an absent file would be refused
		fmt.Sprintf(`{"replaces": ["first"], "messages": [{"id": "m", "role": "user", "content": [{"type": "file", "file": {"file_id": %q}}]}]}`, file))
	return file
}

func TestIncompleteSessionsAreNamed(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	file := showLostPhoto(t, c.CoreURL, "ann")
	showLostPhoto(t, c.CoreURL, "bob")
	statusOf := func(node string) (st service.Status) {
		e2etest.Await(t, "the ops to arrive", func() bool { return e2etest.VersionOf(t, node) == e2etest.VersionOf(t, c.CoreURL) })
		e2etest.Call(t, "GET", node+"/v1/status", nil, 200, &st)
		return st
	}
	for _, node := range c.URLs() {
		var out strings.Builder
		st := statusOf(node)
		if err := printStatus(&out, &st, brevity{}); err != nil || !regexp.MustCompile(`(?s)to come +2 files.*default +ann +1 +0\n`).MatchString(out.String()) {
			t.Errorf("the status is %s, %v", &out, err)
		}
		if st.InSync != nil && *st.InSync {
			t.Errorf("%s says that it is in sync", st.Node)
		}
		if want := `causeway_session_missing_files{session="bob",space="default"} 1`; !strings.Contains(e2etest.Page(t, node+"/metrics"), want) {
			t.Errorf("the metrics of %s lack %s", st.Node, want)
		}
	}
	e2etest.AwaitReady(t, c.CoreURL)
	saved, err := os.ReadFile(e2etest.Backup(t, e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data).Backup))
	if want := file + " of session ann in space default, which has not reached"; err != nil || !strings.Contains(string(saved), want) {
		t.Errorf("the backup does not name %s: %v", want, err)
	}

	say(t, "DELETE", c.CoreURL+e2etest.Sessions+"/ann/messages/m", "", "")
	say(t, "DELETE", c.CoreURL+e2etest.Sessions+"/bob", "", "")
	for _, node := range c.URLs() {
		e2etest.Await(t, "redaction and erasure to clear the list", func() bool { return statusOf(node).Incomplete.Sessions == 0 })
	}
}

func TestConsoleNamesIncompleteSessions(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	c := e2etest.NewCluster(t, 0)
	showLostPhoto(t, c.CoreURL, "ann")
	o := openConsole(t, c.CoreURL+"/")
	o.sees("1 incomplete conversation", "ann in default: 1 missing file, 0 waiting changes")
	o.looksRight("incomplete")
}
