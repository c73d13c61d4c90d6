package network

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

var threeCores = []string{"core-1", "core-2", "core-3"}

// shipped returns a file of the repository.
func shipped(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(need.Repository(t), name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// excerpt returns the text between the first from and the next to in a file of the repository.
func excerpt(t *testing.T, name, from, to string) string {
	t.Helper()
	_, rest, _ := strings.Cut(shipped(t, name), from)
	text, _, found := strings.Cut(rest, to)
	if !found {
		t.Fatalf("%s has no %q with %q after it", name, from, to)
	}
	return text
}

// manualCore sets up a core with the file and the commands of the manual, and a shop with configs/edge.yaml. A node that
// is in peers gets that list in place of the manual's.
func manualCore(t *testing.T, peers map[string]string) *lan {
	t.Helper()
	const page = "docs/operate/cluster.md"
	l := newLAN(t, "example.net", "core-1", "core-2", "core-3", "shop")
	for _, name := range threeCores {
		file := strings.ReplaceAll(excerpt(t, page, "```yaml\n", "```"), ": core-1", ": "+name)
		if list, ok := peers[name]; ok {
			file = regexp.MustCompile(`peers: .*`).ReplaceAllString(file, "peers: "+list)
		}
		l.hosts[name].write("core.yaml", file)
	}
	l.enter(strings.Split(excerpt(t, page, "```console\n", "\n```"), "\n")...)
	l.awaitReady(threeCores...)
	l.addShop("core-1")
	return l
}

// addShop has a core node invite an edge, which runs with configs/edge.yaml.
func (l *lan) addShop(core string) {
	l.Helper()
	l.hosts["shop"].write("edge.yaml", shipped(l.T, "configs/edge.yaml"))
	l.enter(core+"$ causeway cluster invite till-7 --data data",
		"shop$ causeway cluster join cwi_… --data data/edge-1",
		"shop$ causeway edge --config edge.yaml")
}

func TestManualCoreSurvivesEachFailure(t *testing.T) {
	t.Parallel()
	need.Full(t)
	l := manualCore(t, nil)
	l.killEach("shop", threeCores...)

	// After a power cut, the node that founded the cluster stays off.
	for _, name := range threeCores {
		l.hosts[name].node.kill()
	}
	for _, name := range threeCores[1:] {
		l.hosts[name].startNode()
	}
	l.writeThrough("shop", threeCores[1:]...)
}

// All nodes listen on the same wildcard address, and core-2 and core-3 learn of each other only through core-1.
func TestCoreWithOnePeerSurvivesEachFailure(t *testing.T) {
	t.Parallel()
	need.Full(t)
	peers := map[string]string{"core-1": "[core-2:7301]", "core-2": "[core-1:7301]", "core-3": "[core-1:7301]"}
	manualCore(t, peers).killEach("shop", threeCores...)
}

func TestAllCoreNodesReportASplit(t *testing.T) {
	t.Parallel()
	need.Full(t)
	l := manualCore(t, nil)
	for _, step := range []struct{ route, detail string }{{"add", "core-2 and core-3 cannot reach each other"}, {"del", ""}} {
		l.hosts["core-2"].ip("route " + step.route + " blackhole " + l.hosts["core-3"].address)
		for _, name := range threeCores {
			nodetest.Await(t, name+" reports: "+step.detail, func() bool { return l.detail(name, "core_nodes_split") == step.detail })
		}
	}
	l.writeThrough("shop", threeCores...)
}

// The two files have the defaults: one core node and an edge on the same machine.
func TestDefaultFilesSurviveRestarts(t *testing.T) {
	t.Parallel()
	need.Full(t)
	l := newLAN(t, "example.net", "core")
	l.hosts["edge"] = &host{machine: l.hosts["core"].machine, name: "edge"}
	roles := []string{"core", "edge"}
	for _, role := range roles {
		l.hosts[role].write(role+".yaml", shipped(t, "configs/"+role+".yaml"))
		l.enter(role + "$ causeway " + role + " --config " + role + ".yaml")
	}
	l.writeThrough("edge", "core")
	for _, role := range roles {
		l.hosts[role].node.kill()
		l.hosts[role].startNode()
		l.writeThrough("edge", "core")
	}
}

// startPod starts a node with the arguments that a manifest gives its role. The folder data stands in for the pod's volume.
func (l *lan) startPod(manifest, role, pod string) {
	l.Helper()
	container := excerpt(l.T, manifest, `command: ["/causeway", "`+role+`"]`, "Probe:")
	args := strings.Join(regexp.MustCompile(`(?m)--\S+$`).FindAllString(container, -1), " ")
	l.enter(pod + "$ causeway " + role + " " + strings.NewReplacer("$(POD_NAME)", pod, "=/data/"+role, "=data").Replace(args))
}

func TestKubernetesCoreSurvivesEachFailure(t *testing.T) {
	t.Parallel()
	need.Full(t)
	pods := []string{"causeway-0", "causeway-1", "causeway-2"}
	l := newLAN(t, "causeway", append(pods, "shop")...)
	for _, pod := range pods {
		l.startPod("configs/kubernetes.yaml", "core", pod)
	}
	l.startPod("configs/kubernetes.yaml", "edge", "shop")
	l.killEach("shop", pods...)
}

func TestKubernetesRegionSurvivesEachFailure(t *testing.T) {
	t.Parallel()
	need.Full(t)
	pods := []string{"causeway-us-0", "causeway-us-1", "causeway-us-2"}
	l := newLAN(t, "causeway", append(pods, "eu-1", "shop")...)
	for _, pod := range pods {
		l.addName("us.causeway.example", pod) // in place of the load balancer
	}
	l.enter("eu-1$ causeway cluster found acme --region eu --data data --name eu-1",
		"eu-1$ causeway core --data data --nats 0.0.0.0:7201 --advertise eu-1")
	l.awaitReady("eu-1")
	for _, pod := range pods {
		l.enter("eu-1$ causeway cluster invite "+pod+" --core --region us --data data", pod+"$ causeway cluster join cwi_… --data data")
		l.startPod("configs/kubernetes-region.yaml", "core", pod)
	}
	l.awaitReady(pods...)
	l.enter("eu-1$ causeway cluster place * eu,us --data data")
	l.addShop(pods[0])
	l.hosts["eu-1"].node.kill() // so that the edge cannot fail over
	l.killEach("shop", pods...)
}
