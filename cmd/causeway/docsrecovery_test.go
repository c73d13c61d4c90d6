package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

const recoveryPage = "operate/backup"

// TestRecoveryOfDocs does what docs/operate/backup.md says, with a process for each node. A core of three is lost and restored
// from a backup. Then it loses two nodes, goes on with one, and grows back to three.
//
//test:norace tests pages, with the same nodes as other tests
func TestRecoveryOfDocs(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.addEdge("till-1", "core-1")
	f.join("stolen-1", "core-1")
	f.join("stolen-2", "core-2")
	f.write("till-1")
	f.does("core-1$ causeway cluster revoke stolen-1 --data data")
	f.count("core-1")
	f.follow("cluster keys safe/core-1.keys", 4)

	f.addEdge("till-2", "core-2")
	f.join("till-9", "core-3")
	f.write("till-1", "till-2")
	f.does("core-3$ causeway cluster revoke stolen-2 --data data")
	f.knows(2, "till-2")
	f.lose("core-1", "core-2", "core-3")
	f.write("till-2")

	f.follow("--keys safe/core-3.keys", 8)
	f.follow("--unknown", 1)
	f.knows(3, "core-1", "core-2", "core-3")
	f.staysOut("stolen-1", "stolen-2", "till-9")
	f.write("till-1", "till-2")
	f.count("core-1", "core-2", "core-3")
	f.await("the list of nodes", func() error {
		if got := f.states("core-1"); got["till-1"] != "connected" || got["till-2"] != "connected" {
			return fmt.Errorf("got %v", got)
		}
		return nil
	})

	f.lose("core-1", "core-3")
	f.write("till-1")
	if out, err := f.try("core-2", "causeway cluster recover --data data"); err == nil || !strings.Contains(out, "stop the core node first") {
		t.Fatalf("recover of a running node: %v, %s", err, out)
	}
	f.stop("core-2")
	f.follow("--nodes 1", 5)
	f.write("till-2")
	f.count("core-2")

	f.stop("core-2")
	f.follow("trust/root.key", 11)
	f.write("till-1")
	f.count("core-2", "core-4", "core-5")
}

// TestRegionRecoveryOfDocs follows the same page for a cluster with regions. The region of a pinned space is lost with its edge.
//
//test:norace tests pages, with the same nodes as other tests
func TestRegionRecoveryOfDocs(t *testing.T) {
	t.Parallel()
	f := newRegionFleet(t)
	for _, step := range []string{
		"eu-1$ causeway cluster place patients us --pin --data data",
		"eu-1$ causeway cluster place '*' eu,us --data data",
		"us-1$ causeway cluster invite clinic --spaces patients,default --data data",
		"clinic$ causeway cluster join cwi_… --data data",
		"clinic$ causeway edge --config edge.yaml",
	} {
		f.does(step)
	}
	node := func(host string) *regionNode { return &regionNode{t: t, url: f.url(host)} }
	f.ready("clinic")
	const diagnosis = "a rare diagnosis"
	visit := node("clinic").open("patients", "visit", diagnosis)
	scan := node("clinic").attach(visit, "a scan")
	node("us-1").shows(visit+"/files", scan)
	node("us-1").shows(visit+"/messages", scan)
	var said strings.Builder
	for _, step := range stepsOf(t, recoveryPage, "safe/us-1.keys --data", 4) {
		said.WriteString(f.does(step))
	}
	if strings.Count(said.String(), "NOT COVERED") != 1 || !strings.Contains(said.String(), "NOT COVERED: patients, which is pinned to us") {
		t.Errorf("the backups say:\n%s", said.String())
	}
	later := node("clinic").open("default", "later", "In no backup")
	node("eu-1").shows(later+"/messages", "In no backup")

	f.lose("us-1", "clinic")
	f.follow("--keys safe/us-1.keys", 7)
	for _, host := range []string{"us-1", "clinic"} {
		f.ready(host)
		node(host).shows(later+"/messages", "In no backup")
		node(host).shows(visit+"/messages", diagnosis)
		node(host).shows(visit+"/files/"+scan, "a scan")
	}
	node("eu-1").get(visit).is(421)
	if got := f.does("us-1$ causeway cluster regions --data data"); !strings.Contains(got, "patients is pinned to us") {
		t.Errorf("after the restore:\n%s", got)
	}
	f.does("eu-1$ causeway backup plain.backup --partial --data data")
	if all, err := os.ReadFile(filepath.Join(f.host("eu-1").dir, "plain.backup")); err != nil || bytes.Contains(all, []byte(diagnosis)) {
		t.Errorf("the pinned text is in eu, or: %v", err)
	}
}

// fleet is a cluster with certificates. Each machine is a directory, and each node a process.
type fleet struct {
	t          *testing.T
	root, bin  string
	hosts      map[string]*machine
	invitation string

	mu      sync.Mutex // guards written
	written []photo
}

type machine struct {
	dir, api, cluster string
	env               []string
	node              *launch.Process // nil: it does not run
}

// photo is a message and the file that it names, both acknowledged by an edge.
type photo struct {
	session, message, file string
	content                []byte
}

// fleetPatience is how long one step may take.
const fleetPatience = 3 * time.Minute

// noMachines returns a fleet in which nothing runs yet.
func noMachines(t *testing.T) *fleet {
	t.Helper()
	f := &fleet{t: t, root: t.TempDir(), hosts: map[string]*machine{}}
	f.bin = filepath.Dir(commandHere(t, filepath.Join(f.root, "bin")))
	f.must(os.Mkdir(filepath.Join(f.root, "safe"), 0o700))
	return f
}

// newFleet starts a core of three.
func newFleet(t *testing.T) *fleet {
	t.Helper()
	f := noMachines(t)
	f.does("core-1$ causeway cluster found acme --config core.yaml")
	f.does("core-1$ causeway core --config core.yaml")
	for _, name := range []string{"core-2", "core-3"} {
		f.does("core-1$ causeway cluster invite " + name + " --core --data data")
		f.does(name + "$ causeway cluster join cwi_… --data data")
		f.does(name + "$ causeway core --config core.yaml")
	}
	f.ready("core-1", "core-2", "core-3")
	return f
}

// newRegionFleet starts the regions eu and us, with the core nodes eu-1 and us-1.
func newRegionFleet(t *testing.T) *fleet {
	t.Helper()
	f := noMachines(t)
	f.does("eu-1$ causeway cluster found acme --region eu --config core.yaml")
	f.does("eu-1$ causeway core --config core.yaml")
	f.does("eu-1$ causeway cluster invite us-1 --core --region us --data data")
	f.does("us-1$ causeway cluster join cwi_… --data data")
	f.does("us-1$ causeway core --config core.yaml")
	return f
}

func (f *fleet) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// host returns a machine, which gets its directory and configuration when it is first named.
func (f *fleet) host(name string) *machine {
	f.t.Helper()
	if m, ok := f.hosts[name]; ok {
		return m
	}
	m := &machine{dir: filepath.Join(f.root, name), api: porttest.Address(f.t)}
	f.hosts[name] = m
	file, text := "edge.yaml", fmt.Sprintf("node: %s\ndata: data\napi: %s\nreserve: 0\n", name, m.api)
	if strings.HasPrefix(name, "core-") {
		m.cluster = porttest.Address(f.t)
		peer := "core-1"
		if name == peer {
			peer = "core-2"
		}
		file = "core.yaml"
		text += fmt.Sprintf("nats: %s\ncluster: %s\nnodes: 3\npeers: [%q]\n", porttest.Address(f.t), m.cluster, f.host(peer).cluster)
	}
	if strings.HasPrefix(name, "eu-") || strings.HasPrefix(name, "us-") {
		file, text = "core.yaml", text+"nats: "+porttest.Address(f.t)+"\n"
	}
	f.must(os.Mkdir(m.dir, 0o700))
	f.must(os.Symlink("../safe", filepath.Join(m.dir, "safe")))
	f.must(os.WriteFile(filepath.Join(m.dir, file), []byte(text), 0o600))
	return m
}

var clusterAddress = regexp.MustCompile(`core-\d:7301`)

func (f *fleet) command(ctx context.Context, host, line string) *exec.Cmd {
	line = clusterAddress.ReplaceAllStringFunc(line, func(addr string) string { return f.host(strings.TrimSuffix(addr, ":7301")).cluster })
	cmd := exec.CommandContext(ctx, "bash", "-c", "exec "+strings.ReplaceAll(line, "cwi_…", f.invitation))
	cmd.Dir = f.host(host).dir
	cmd.Env = slices.Concat(os.Environ(), f.host(host).env, []string{"PATH=" + f.bin + string(os.PathListSeparator) + os.Getenv("PATH")})
	return cmd
}

// try runs a command once. It returns the output, and the error output too if the command fails.
func (f *fleet) try(host, line string) (string, error) {
	ctx, cancel := context.WithTimeout(f.t.Context(), fleetPatience)
	defer cancel()
	var errs strings.Builder
	cmd := f.command(ctx, host, line)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		return string(out) + errs.String(), err
	}
	return string(out), nil
}

// await repeats try until it returns no error.
func (f *fleet) await(what string, try func() error) {
	f.t.Helper()
	for deadline := time.Now().Add(fleetPatience); ; <-time.After(200 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			f.t.Fatalf("%s: %v", what, err)
		}
	}
}

// does carries out a line of the page. A node is started and left running. A command that asks a node is repeated until
// the node answers. All other commands have to succeed at once.
func (f *fleet) does(step string) (out string) {
	f.t.Helper()
	f.t.Log(time.Now().Format(time.TimeOnly), strings.TrimSpace(step))
	host, line, _ := strings.Cut(strings.TrimSpace(step), "$ ")
	if strings.HasPrefix(line, "causeway core ") || strings.HasPrefix(line, "causeway edge ") {
		f.host(host).node = nodetest.Start(f.t, host, f.command(f.t.Context(), host, line))
		return ""
	}
	try := func() (err error) {
		if out, err = f.try(host, line); err != nil {
			return fmt.Errorf("%s: %w: %s", step, err, out)
		}
		return nil
	}
	if f.host(host).node == nil {
		f.must(try())
	} else {
		f.await("a command", try)
	}
	if strings.Contains(line, "cluster invite") {
		f.invitation = strings.TrimSpace(out)
	}
	return out
}

// follow carries out the example of the page that has the text.
func (f *fleet) follow(text string, lines int) {
	f.t.Helper()
	for _, step := range stepsOf(f.t, recoveryPage, text, lines) {
		f.does(step)
	}
}

func (f *fleet) ready(hosts ...string) {
	f.t.Helper()
	for _, host := range hosts {
		f.does(host + "$ causeway status --ready --data data")
	}
}

func (f *fleet) stop(host string) {
	f.t.Helper()
	f.must(f.hosts[host].node.Stop(fleetPatience))
	f.hosts[host].node = nil
}

func (f *fleet) kill(host string) {
	f.t.Helper()
	f.must(f.hosts[host].node.Kill())
	f.hosts[host].node = nil
}

// lose kills nodes, all before any is wiped, and deletes their data.
func (f *fleet) lose(hosts ...string) {
	f.t.Helper()
	for _, host := range hosts {
		f.kill(host)
	}
	for _, host := range hosts {
		f.must(os.RemoveAll(filepath.Join(f.hosts[host].dir, "data")))
	}
}

func (f *fleet) join(edge, core string) {
	f.t.Helper()
	f.does(core + "$ causeway cluster invite " + edge + " --data data")
	f.await("join of "+edge, func() error { _, err := f.try(edge, "causeway cluster join cwi_… --data data"); return err })
}

// addEdge has an edge join and run, with a session of its own name.
func (f *fleet) addEdge(edge, core string) {
	f.t.Helper()
	f.join(edge, core)
	f.does(edge + "$ causeway edge --config edge.yaml")
	f.does(edge + "$ causeway session create " + edge + " --data data")
}

func (f *fleet) url(host string) string { return "http://" + f.hosts[host].api }

// write stores a photo and a message at each of the edges.
func (f *fleet) write(edges ...string) {
	f.t.Helper()
	for _, edge := range edges {
		f.must(f.writeAt(edge, f.url(edge)))
	}
}

func (f *fleet) writeAt(session, url string) error {
	api, err := client.New(url)
	if err != nil {
		return err
	}
	f.mu.Lock()
	p := photo{session: session, content: bytes.Repeat(fmt.Appendf(nil, "photo %d of %s\n", len(f.written), session), 1000)}
	f.mu.Unlock()
	s := api.Session("default", session)
	file, err := s.PutFile(f.t.Context(), bytes.NewReader(p.content))
	if err != nil {
		return err
	}
	p.file, p.message = file.ID, "m-"+file.ID[len(file.ID)-16:]
	if _, err := s.Append(f.t.Context(), client.Draft{ID: p.message, Role: "user", Content: fmt.Appendf(nil, "[%s]", file.Part("photo"))}); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.written = append(f.written, p)
	return nil
}

// stock is how much a node holds.
type stock struct{ messages, files, revocations int }

// stockOf reads a node's status.
func (f *fleet) stockOf(host string) (s stock, err error) {
	var st struct {
		Trust     struct{ Revocations int }
		Inventory []struct {
			Kind  string
			Items int
		}
	}
	if status, code := e2etest.Do(f.t, http.MethodGet, f.url(host)+"/v1/status", nil, &st); status != http.StatusOK {
		return s, fmt.Errorf("status of %s: %d %s", host, status, code)
	}
	for _, kind := range st.Inventory {
		if kind.Kind == "files" {
			s.files = kind.Items
		}
	}
	s.revocations = st.Trust.Revocations
	return s, nil
}

// knows waits until the nodes know of so many revoked certificates.
func (f *fleet) knows(revocations int, hosts ...string) {
	f.t.Helper()
	for _, host := range hosts {
		f.await("revocations at "+host, func() error {
			s, err := f.stockOf(host)
			if err == nil && s.revocations != revocations {
				err = fmt.Errorf("got %d, want %d", s.revocations, revocations)
			}
			return err
		})
	}
}

// count waits until each of the nodes has all messages and files that were acknowledged, and nothing else. It counts the files
// before it reads them, because a node that lacks a file fetches it for the reader.
func (f *fleet) count(hosts ...string) (s stock) {
	f.t.Helper()
	f.mu.Lock()
	written := slices.Clone(f.written)
	f.mu.Unlock()
	for _, host := range hosts {
		f.await("the files of "+host, func() (err error) {
			if s, err = f.stockOf(host); err == nil && s.files != len(written) {
				err = fmt.Errorf("got %d, want %d", s.files, len(written))
			}
			return err
		})
		api, err := client.New(f.url(host))
		f.must(err)
		f.await("the messages of "+host, func() (err error) { s.messages, err = f.messagesAt(api, written); return err })
		for _, p := range written {
			file, err := api.Session("default", p.session).OpenFile(f.t.Context(), p.file)
			f.must(err)
			content, err := io.ReadAll(file)
			f.must(err)
			f.must(file.Close())
			if !bytes.Equal(content, p.content) {
				f.t.Fatalf("%s has other bytes for the file %s", host, p.file)
			}
		}
	}
	return s
}

func (f *fleet) messagesAt(api *client.Client, written []photo) (count int, err error) {
	want := map[string][]string{}
	for _, p := range written {
		want[p.session] = append(want[p.session], p.message)
	}
	for session, ids := range want {
		var got []string
		for m, err := range api.Session("default", session).Messages(f.t.Context()) {
			if err != nil {
				return 0, err
			}
			got = append(got, m.ID)
		}
		if !slices.Equal(got, ids) {
			return 0, fmt.Errorf("%s has %d messages, want these %d: %v", session, len(got), len(ids), ids)
		}
		count += len(got)
	}
	return count, nil
}

// staysOut starts revoked edges, and waits until the core has told each that it is revoked.
func (f *fleet) staysOut(edges ...string) {
	f.t.Helper()
	for _, edge := range edges {
		f.does(edge + "$ causeway edge --config edge.yaml")
	}
	for _, edge := range edges {
		f.await(edge+" is refused", func() error {
			said := map[string]string{"role": "user", "content": "hello"}
			if status, code := e2etest.Try(f.t, f.url(edge)+e2etest.Sessions+"/none/messages", said, nil); code != "node_revoked" {
				return fmt.Errorf("a write gets %d %s", status, code)
			}
			return nil
		})
		if got := e2etest.SessionIDs(f.t, f.url(edge)); len(got) > 0 {
			f.t.Errorf("%s has read %v", edge, got)
		}
		f.kill(edge)
	}
}

// states returns what a core node lists, by node.
func (f *fleet) states(core string) map[string]string {
	f.t.Helper()
	var nodes []trust.AdminNode
	f.must(json.Unmarshal([]byte(f.does(core+"$ causeway cluster nodes --json --data data")), &nodes))
	states := map[string]string{}
	for _, n := range nodes {
		states[n.Name] = n.State
	}
	return states
}
