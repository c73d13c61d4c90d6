package releases

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// foundedNodes prepares the cluster "founded": a core node and an edge with a file, a rollout, Redis keys and a revoked node.
func foundedNodes(t *testing.T, dir string) []*Node {
	nats := porttest.Exact(t, 22201)
	return []*Node{
		certifiedNode(t, dir, "core", "core-1", nats),
		certifiedNode(t, dir, "edge", "till-1", nats, "--redis.listen", porttest.Address(t)),
	}
}

func writeFounded(t *testing.T, binary string, nodes []*Node) (photo string) {
	hub, till := nodes[0], nodes[1]
	administer(t, binary, hub.Data, "cluster", "found", "acme", "--name", "core-1")
	hub.Start(binary)
	admit(t, binary, hub, till.Data, "--spaces", "default")
	admit(t, binary, hub, filepath.Join(t.TempDir(), "till-2"), "--spaces", "default")
	administer(t, binary, hub.Data, "cluster", "revoke", "till-2")
	awaitAttached(t, till.Start(binary).URL)
	open(t, till.URL+e2etest.Sessions, "ann", "ann")
	e2etest.Say(t, till.URL, "ann", "assistant", strings.Repeat("long ", 40000))
	redis(t, binary, nodes, "write", "SET city Oslo", "SET blob \x00\xff", "INCRBY visits 7", "HSET cart apples 3", "SADD tags a",
		"RPUSH parcels p1 p2 p3", "LPOP parcels", `LPUSH message_store:bo {"type":"human","data":{"content":"Hi"}}`)
	prompt := filepath.Join(t.TempDir(), "prompt.txt")
	writeFile(t, prompt, []byte("You are kind."))
	run(t, "", binary, "rollout", "start", "prompt", prompt, "--steps", "100:10m", "--node", hub.URL)
	e2etest.Await(t, "the rollout at the edge", func() bool { return hasPrompt(t, till) })
	return attachPhoto(t, nodes)
}

func showFounded(t *testing.T, binary string, nodes []*Node, photo string) object {
	hub, till := nodes[0], nodes[1]
	return object{
		"photo":    []string{photoHash(t, hub, photo), photoHash(t, till, photo)},
		"messages": contentHashes(t, till, "default", "ann"),
		"rollout":  hasPrompt(t, till),
		"revoked":  regexp.MustCompile(`till-2.*revoked`).MatchString(administer(t, binary, hub.Data, "cluster", "nodes")),
		"redis": redis(t, binary, nodes, "read", "GET city", "GET blob", "GET visits", "HGET cart apples", "SISMEMBER tags a",
			"LRANGE parcels 0 -1", "LRANGE message_store:bo 0 -1"),
	}
}

func hasPrompt(t *testing.T, n *Node) bool {
	return strings.Contains(e2etest.Page(t, n.URL+"/v1/spaces/default/rollouts/prompt/version"), "You are kind.")
}

// redis sends each command to the edge on a connection of its own, with a new token that has the given right.
// It returns the raw answers, read as Latin-1 so that JSON can hold them.
func redis(t *testing.T, binary string, nodes []*Node, right string, commands ...string) (answers []string) {
	t.Helper()
	hub, till := nodes[0], nodes[1]
	token := strings.Fields(administer(t, binary, hub.Data, "token", "create", right, "--scope", right+":default"))
	for _, command := range commands {
		var request []byte
		for _, words := range [][]string{{"AUTH", token[len(token)-1]}, strings.Split(command, " "), {"QUIT"}} {
			request = fmt.Appendf(request, "*%d\r\n", len(words))
			for _, word := range words {
				request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
			}
		}
		conn, err := net.Dial("tcp", till.Flags[slices.Index(till.Flags, "--redis.listen")+1])
		must(t, err)
		must(t, conn.SetDeadline(time.Now().Add(e2etest.Timeout)))
		_, writeErr := conn.Write(request)
		raw, readErr := io.ReadAll(conn)
		must(t, errors.Join(writeErr, readErr, conn.Close()))
		if bytes.Contains(raw, []byte("\r\n-")) {
			t.Fatalf("%q is answered with %q", command, raw)
		}
		var answer []rune
		for _, b := range raw {
			answer = append(answer, rune(b))
		}
		answers = append(answers, string(answer))
	}
	return answers
}
