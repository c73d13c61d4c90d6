package releases

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Uploads at an old and a new edge outlast the redaction of another message. They also outlast the core's upgrade, and its way back.
func TestUploadsWaitBesideARelease(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, []Release{Numbered("0.5.0"), Numbered("0.6.0")}, func(t *testing.T, r Release) {
		nodes := cluster(t, t.TempDir(), 1, 2)
		hub, old, current := nodes[0].Start(r.Binary(t)), nodes[1].Start(r.Binary(t)), nodes[2].Start(today(t))
		const path = e2etest.Sessions + "/s"
		redacted := e2etest.Attach(t, current.URL, "s", "redacted")
		converge(t, nodes...)
		uploads := map[string]string{} // contents by id
		for _, n := range []*Node{old, current} {
			f, err := e2etest.Admin(t, n.URL, t.TempDir()).Session("default", "s").PutFile(t.Context(), strings.NewReader(n.URL))
			must(t, err)
			uploads[f.ID] = n.URL
		}
		e2etest.Await(t, "the core to have the files", func() bool { return len(e2etest.FilesAt(t, hub.URL, "s")) == 3 })
		hub.Stop()
		hub.Start(today(t))
		other := e2etest.Say(t, current.URL, "s", "user", "hello")
		for _, id := range []string{other.ID, e2etest.Messages(t, current.URL, "default", "s")[0].ID} {
			e2etest.Call(t, "DELETE", current.URL+path+"/messages/"+id, nil, 200, nil)
		}
		converge(t, nodes...)
		if have := e2etest.FilesAt(t, hub.URL, "s"); len(have) != 2 || slices.Contains(have, redacted) {
			t.Errorf("the upgraded core lists %v, want the two uploads", have)
		}

		for _, n := range []*Node{hub, current} {
			n.Stop()
			n.Start(r.Binary(t))
		}
		for id := range uploads {
			e2etest.Call(t, "POST", old.URL+path+"/messages", object{"role": "user", "content": []object{{"type": "file", "file": object{"file_id": id}}}}, 201, nil)
		}
		converge(t, nodes...)
		for _, n := range nodes {
			for id, want := range uploads {
				if got := e2etest.Page(t, n.URL+path+"/files/"+id); got != want {
					t.Errorf("%s serves %q, want %q", n.URL, got, want)
				}
			}
		}
	})
}

// Earlier releases keep no record of an upload. The upgrade must not take the upload for the file of a redacted message,
// nor bring that file back.
func TestUploadOutlastsAnUpgradeAfterARedaction(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, []Release{Numbered("0.6.0")}, func(t *testing.T, r Release) {
		nodes := cluster(t, t.TempDir(), 1, 1)
		for _, n := range nodes {
			n.Start(r.Binary(t))
		}
		hub, site := nodes[0], nodes[1]
		e2etest.AwaitClearing(t, true, hub.URL, site.URL)
		e2etest.Attach(t, site.URL, "s", "redacted")
		e2etest.Await(t, "the core to have the file", func() bool { return len(e2etest.FilesAt(t, hub.URL, "s")) == 1 })
		if !storesFile(t, hub) || !storesFile(t, site) {
			t.Fatal("the file is not where the test looks for it")
		}
		e2etest.Call(t, "DELETE", site.URL+e2etest.Sessions+"/s/messages/"+e2etest.Messages(t, site.URL, "default", "s")[0].ID, nil, 200, nil)
		for _, n := range nodes {
			e2etest.Await(t, "the redacted file to leave the disk", func() bool { return !storesFile(t, n) })
		}
		upload, err := e2etest.Admin(t, site.URL, t.TempDir()).Session("default", "s").PutFile(t.Context(), strings.NewReader("waits"))
		must(t, err)
		e2etest.Await(t, "the core to have the upload", func() bool { return len(e2etest.FilesAt(t, hub.URL, "s")) == 1 })

		for _, n := range nodes {
			n.Stop()
		}
		for _, n := range nodes {
			n.Start(today(t))
			e2etest.Await(t, "only the upload to be listed", func() bool { return slices.Equal(e2etest.FilesAt(t, n.URL, "s"), []string{upload.ID}) })
		}
	})
}

// storesFile reports whether any file of a session is on a node's disk.
func storesFile(t *testing.T, n *Node) bool {
	t.Helper()
	atEdge, err := filepath.Glob(filepath.Join(n.Data, "files", "*", "sha256-*"))
	must(t, err)
	atCore, err := filepath.Glob(filepath.Join(n.Data, "store", "files", "*", "sha256-*"))
	must(t, err)
	return len(atEdge)+len(atCore) > 0
}
