package network

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// lan is a switch with machines that know each other by name. Each machine runs one node.
type lan struct {
	*testing.T
	causeway    string
	hosts       map[string]*host
	names       string   // the lines of /etc/hosts
	invitations []string // of the latest invite; each is used once, and the last one stays
	written     int      // messages
}

type host struct {
	*machine
	name, address string
	args          []string // of its node
	node          *server
}

// newLAN makes a machine for each name. The machine also has that name within the domain.
func newLAN(t *testing.T, domain string, names ...string) *lan {
	t.Helper()
	hub := newMachine(t, "")
	hub.ip("link add hub type bridge", "link set hub up")
	l := &lan{T: t, causeway: nodetest.Binary(t), hosts: map[string]*host{}}
	for i, name := range names {
		h := &host{machine: newMachine(t, ""), name: name, address: fmt.Sprint("10.0.0.", i+1)}
		h.cable(fmt.Sprint("eth", i), h.address+"/24", hub)
		hub.ip(fmt.Sprintf("link set eth%d master hub", i))
		l.hosts[name] = h
	}
	for _, name := range names {
		l.addName(name, name)
		l.addName(name+"."+domain, name)
	}
	return l
}

// addName makes a name resolve to a machine, at all machines.
func (l *lan) addName(name, machine string) {
	l.names += l.hosts[machine].address + " " + name + "\n"
	for _, h := range l.hosts {
		h.write("hosts", "127.0.0.1 localhost\n"+l.names)
	}
}

// enter runs lines in the form that the manual has: "MACHINE$ causeway ARGUMENTS # comment". Nodes keep running.
func (l *lan) enter(lines ...string) {
	l.Helper()
	for _, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		name, command, _ := strings.Cut(withoutPackage(line), "$ causeway ")
		h := l.hosts[name]
		if strings.Contains(command, "cwi_…") {
			command = strings.ReplaceAll(command, "cwi_…", l.invitations[0])
			if len(l.invitations) > 1 {
				l.invitations = l.invitations[1:]
			}
		}
		args := append([]string{l.causeway}, strings.Fields(command)...)
		if args[1] == "core" || args[1] == "edge" {
			h.args = args
			h.startNode()
		} else if out := h.must(nil, args...); strings.HasPrefix(out, "cwi_") {
			l.invitations = regexp.MustCompile(`cwi_\S+`).FindAllString(out, -1)
		}
	}
}

// withoutPackage rewrites a line of the manual for a machine that has core.yaml and data in place of the package's paths.
func withoutPackage(line string) string {
	if !strings.Contains(line, "$ sudo ") {
		return line
	}
	return strings.NewReplacer(
		"sudo systemctl enable --now causeway-core", "causeway core --config core.yaml",
		"sudo systemctl enable --now causeway-edge", "causeway edge",
		"sudo causeway cluster found", "causeway cluster found --config core.yaml",
		"sudo ", "",
	).Replace(line) + " --data data"
}

func (h *host) startNode() {
	h.t.Helper()
	h.node = h.startAs(h.name, nil, h.args...)
	if err := h.node.AwaitOpen(h.t.Context()); err != nil {
		h.t.Fatalf("start %s: %v", h.name, err)
	}
}

func (l *lan) awaitReady(cores ...string) {
	l.Helper()
	for _, name := range cores {
		nodetest.Await(l.T, name+" is ready", func() bool {
			status, _ := l.hosts[name].call("GET", coreAPI+"/readyz", "", nil)
			return status == http.StatusOK
		})
	}
}

// detail returns the detail of a core node's degraded mode, or "" if the mode is not in force.
func (l *lan) detail(core, mode string) string {
	l.Helper()
	var status struct{ Degraded []service.Degradation }
	if code, answer := l.hosts[core].call("GET", coreAPI+"/v1/status", "", nil); code != http.StatusOK || json.Unmarshal(answer, &status) != nil {
		l.Fatalf("status of %s: %d %s", core, code, answer)
	}
	for _, d := range status.Degraded {
		if d.Name == mode {
			return d.Detail
		}
	}
	return ""
}

// writeThrough writes a message at an edge. It waits until the message has level core, and until the core nodes show
// each message so far once.
func (l *lan) writeThrough(edge string, cores ...string) {
	l.Helper()
	l.written++
	post := func(path, body, key string) {
		l.Helper()
		nodetest.Await(l.T, fmt.Sprintf("%s has level core with %v running", key, cores), func() bool {
			_, answer := l.hosts[edge].call("POST", edgeAPI+path, "application/json", []byte(body), "Causeway-Durability: core", "Idempotency-Key: "+key)
			return bytes.Contains(answer, []byte(`"durability":"core"`))
		})
	}
	if l.written == 1 {
		post("/v1/spaces/default/sessions", `{"id":"talk"}`, "opening")
	}
	post(talk+"/messages", `{"role":"user","content":"Hello"}`, fmt.Sprint("message-", l.written))
	for _, name := range cores {
		nodetest.Await(l.T, name+" has all messages", func() bool {
			_, messages := l.hosts[name].call("GET", coreAPI+talk+"/messages", "", nil)
			return bytes.Count(messages, []byte("Hello")) == l.written
		})
	}
}

// killEach kills each core node in turn. The others must go on confirming the edge's writes.
func (l *lan) killEach(edge string, cores ...string) {
	l.Helper()
	l.awaitReady(cores...)
	l.writeThrough(edge, cores...)
	for i, name := range cores {
		l.hosts[name].node.kill()
		l.writeThrough(edge, slices.Concat(cores[:i], cores[i+1:])...)
		l.hosts[name].startNode()
		l.awaitReady(cores...)
	}
	l.writeThrough(edge, cores...)
}
