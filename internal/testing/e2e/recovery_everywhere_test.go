package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The edge does not carry the space office. The restored core erases there before it serves a client, and spares the person's
// later session.
func TestErasureInAllSpacesReachesARestoredCore(t *testing.T) {
	e2etest.Virtual(t, testErasureInAllSpacesReachesARestoredCore)
}

func testErasureInAllSpacesReachesARestoredCore(t *testing.T) {
	c := e2etest.NewFounded(t, 1)
	s, office := c.Sites[0], c.CoreURL+"/v1/spaces/office/sessions"
	for _, user := range []string{"ann", "bob"} {
		e2etest.Call(t, "POST", office, map[string]any{"id": user, "labels": map[string]string{"user": user}}, 201, nil)
	}
	confideAs(t, c.CoreURL, "a", "ann")
	admin := e2etest.Admin(t, c.CoreURL, c.CoreConfig.Data)
	copied := e2etest.Backup(t, admin.Backup)
	done, err := admin.EraseLabelEverywhere(e2etest.Context(t), "user=ann")
	if err != nil {
		t.Fatal(err)
	}
	e2etest.AwaitErased(t, s.URL+shopSpace+"/sessions/a/messages", time.Time{})
	e2etest.Await(t, "the edge to keep the request", func() bool { return strings.Contains(trustRecords(t, s.Config.Data), done.ID) })
	if strings.Contains(trustRecords(t, s.Config.Data), "user=ann") {
		t.Error("the edge has the label in clear")
	}
	confideAs(t, s.URL, "back", "ann")

	c.Core.End(t)
	e2etest.Remove(t, recordsFile(c.CoreConfig.Data))
	restoreOver(t, c.CoreConfig.Data, copied)
	opens := time.Now().Add(completeness.EdgesWait)
	c.StartCore()
	e2etest.AwaitErased(t, office+"/ann/messages", opens)
	e2etest.Await(t, "the edge to be heard", func() bool { return !e2etest.StatusOf(t, c.CoreURL).InMode("edges_unheard") })
	c.Converge("shop", c.URLs()...)
	e2etest.Call(t, "GET", office+"/bob/messages", nil, 200, nil)
	e2etest.Call(t, "GET", c.CoreURL+shopSpace+"/sessions/back/messages", nil, 200, nil)
}

func recordsFile(data string) string { return filepath.Join(data, "trust", "records") }

func trustRecords(t *testing.T, data string) string {
	t.Helper()
	text, err := os.ReadFile(recordsFile(data))
	if err != nil && !os.IsNotExist(err) { // the first record makes the file
		t.Fatal(err)
	}
	return string(text)
}
