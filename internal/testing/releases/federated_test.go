package releases

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

const (
	storeKeyFile   = "throwaway-store-key"
	backupFile     = "eu-1.backup"
	pinnedSessions = "/v1/spaces/patients/sessions"
)

// Today's binary decrypts and verifies the backup that a release made of a region.
func TestStoredBackup(t *testing.T) {
	t.Parallel()
	Each(t, Since("0.3.0"), func(t *testing.T, r Release) {
		dir := r.Unpack(t, "federated")
		summary := run(t, dir, today(t), "restore", "--store-key", filepath.Join(dir, storeKeyFile), backupFile)
		if !bytes.Contains(summary, []byte("2 spaces")) {
			t.Errorf("the backup lacks the default space or the pinned space:\n%s", summary)
		}
	})
}

// federatedNodes prepares the cluster "federated": two regions and an edge, all encrypted. They hold a pinned space,
// large values, a file and an erasure by label.
func federatedNodes(t *testing.T, dir string) []*Node {
	eu, us, key := porttest.Exact(t, 19201), porttest.Exact(t, 19202), filepath.Join(dir, storeKeyFile)
	return []*Node{
		certifiedNode(t, dir, "core", "eu-1", eu, "--store-key", key),
		certifiedNode(t, dir, "core", "us-1", us, "--store-key", key),
		certifiedNode(t, dir, "edge", "till-1", eu, "--store-key", key),
	}
}

func writeFederated(t *testing.T, binary string, nodes []*Node) (photo string) {
	eu, us, till, dir := nodes[0], nodes[1], nodes[2], filepath.Dir(nodes[0].Data)
	writeFile(t, filepath.Join(dir, storeKeyFile), []byte(hash(dir)))
	administer(t, binary, eu.Data, "cluster", "found", "acme", "--name", "eu-1", "--region", "eu")
	admit(t, binary, eu.Start(binary), us.Data, "--core", "--region", "us")
	us.Start(binary)
	administer(t, binary, eu.Data, "cluster", "place", "patients", "eu", "--pin")
	administer(t, binary, eu.Data, "cluster", "place", "*", "eu,us")
	admit(t, binary, eu, till.Data, "--spaces", "default,patients")
	awaitAttached(t, till.Start(binary).URL)
	for name, sessions := range map[string]string{
		"ann": till.URL + e2etest.Sessions, "gone": till.URL + e2etest.Sessions, "bo": us.URL + e2etest.Sessions, "cy": till.URL + pinnedSessions,
	} {
		open(t, sessions, name, name)
		send(t, "POST", sessions+"/"+name+"/messages", `{"role": "user", "content": "I am %s"}`, name)
	}
	// Only one value is large, because its encrypted copies do not compress in the archive.
	e2etest.Say(t, till.URL, "ann", "assistant", strings.Repeat("large ", 45000), "Causeway-Durability", "core")
	send(t, "POST", till.URL+"/v1/spaces/default/erasures", `{"label": "user=gone"}`)
	photo = attachPhoto(t, nodes)
	e2etest.Converge(t, "patients", eu.URL, till.URL)
	administer(t, binary, eu.Data, "backup", filepath.Join(dir, backupFile))
	return photo
}

func showFederated(t *testing.T, _ string, nodes []*Node, photo string) object {
	var each []object
	for _, n := range nodes {
		erased, _ := e2etest.Do(t, "GET", n.URL+e2etest.Sessions+"/gone", nil, nil)
		each = append(each, object{
			"talk":     [][]string{contentHashes(t, n, "default", "ann"), contentHashes(t, n, "default", "bo")},
			"erased":   erased,
			"labelled": sessionsOf(t, n.URL, "label=user=bo"),
			"photo":    photoHash(t, n, photo),
		})
	}
	elsewhere, _ := e2etest.Do(t, "GET", nodes[1].URL+pinnedSessions+"/cy", nil, nil)
	return object{"nodes": each, "pinned": contentHashes(t, nodes[0], "patients", "cy"), "pinned elsewhere": elsewhere}
}
