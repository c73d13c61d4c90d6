package releases

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// certified describes a stored cluster whose nodes have certificates. Its core nodes listen on fixed ports, because
// signed records name their addresses.
type certified struct {
	name  string
	since string // the first release that can write it
	// nodes prepares the nodes in dir, core nodes first.
	nodes func(t *testing.T, dir string) []*Node
	// write founds the cluster, starts the nodes and stores the data. It returns the id of a stored file.
	write func(t *testing.T, binary string, nodes []*Node) (photo string)
	// show reads the data back.
	show func(t *testing.T, binary string, nodes []*Node, photo string) object
}

var certifiedClusters = []certified{
	{"founded", "0.2.0", foundedNodes, writeFounded, showFounded},
	{"federated", "0.3.0", federatedNodes, writeFederated, showFederated},
}

// Today's nodes open each stored cluster with certificates, show what the release showed, and exchange new writes.
func TestStoredClustersWithCertificates(t *testing.T) {
	t.Parallel()
	for _, c := range certifiedClusters {
		for _, r := range Since(c.since) {
			t.Run(r.Version+"/"+c.name, func(t *testing.T) { // in turn, because the clusters share ports
				nodes := c.nodes(t, r.Unpack(t, c.name))
				startAll(today(t), nodes...)
				c.check(t, r, nodes)
				exchange(t, "ann", nodes...)
			})
		}
	}
}

// check compares what today's running nodes show with what the release showed.
func (c certified) check(t *testing.T, r Release, nodes []*Node) {
	t.Helper()
	awaitAttached(t, nodes[len(nodes)-1].URL)
	was := r.shown(t, c.name)
	is := c.show(t, today(t), nodes, was["photo"].(string))
	for _, fault := range lost(c.name, was["shown"], value(t, marshal(t, is))) {
		t.Error(fault)
	}
}

func awaitAttached(t *testing.T, edge string) {
	t.Helper()
	e2etest.Await(t, "the edge to attach", func() bool { return e2etest.StatusOf(t, edge).Link.State == "attached" })
}

// certifiedNode prepares a node whose data directory is in dir. A core node listens at nats, and an edge connects to it.
func certifiedNode(t *testing.T, dir, role, name, nats string, flags ...string) *Node {
	return newNode(t, launch.Node{Role: role, Node: name, Data: filepath.Join(dir, name), API: porttest.Address(t),
		NATS: nats, Core: []string{"nats://" + nats}, Flags: flags})
}

// administer runs a command as the administrator of the node with that data directory, and returns the output.
func administer(t *testing.T, binary, data string, args ...string) string {
	t.Helper()
	return string(run(t, "", binary, append(args, "--data", data)...))
}

var invitationText = regexp.MustCompile(`cwi_\S+`)

// admit invites a node that is named as its data directory, and has it join.
func admit(t *testing.T, binary string, by *Node, data string, flags ...string) {
	t.Helper()
	invitation := administer(t, binary, by.Data, append([]string{"cluster", "invite", filepath.Base(data)}, flags...)...)
	administer(t, binary, data, "cluster", "join", invitationText.FindString(invitation))
}

// attachPhoto stores a file in the session ann at the last node, and waits until all nodes serve it.
func attachPhoto(t *testing.T, nodes []*Node) (id string) {
	t.Helper()
	content := strings.Repeat("\xff\xd8 a photo ", 9000)
	id = e2etest.Attach(t, nodes[len(nodes)-1].URL, "ann", content)
	converge(t, nodes...)
	for _, n := range nodes {
		e2etest.Await(t, "the photo at "+n.URL, func() bool { return photoHash(t, n, id) == hash(content) })
	}
	return id
}

func photoHash(t *testing.T, n *Node, id string) string {
	t.Helper()
	return hash(e2etest.Page(t, n.URL+e2etest.Sessions+"/ann/files/"+id))
}

// contentHashes returns a hash of the content of each message. The hashed form is JSON with sorted keys and a space
// after each colon and comma. The stored texts contain neither character.
func contentHashes(t *testing.T, n *Node, space, session string) (hashes []string) {
	t.Helper()
	for _, m := range e2etest.Messages(t, n.URL, space, session) {
		sorted, err := json.Marshal(value(t, m.Content))
		must(t, err)
		hashes = append(hashes, hash(strings.NewReplacer(":", ": ", ",", ", ").Replace(string(sorted))))
	}
	return hashes
}

func hash(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
