//go:build kubernetes

// Package kubernetes tests the manifests against a real control plane. There is no kubelet: the tests set the states of pods.
package kubernetes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

const (
	configs = "../../configs/"
	release = "dbc0990" // 0.3.0, whose manifests users have applied
)

func current(t *testing.T, file string) string {
	text, err := os.ReadFile(configs + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func released(t *testing.T, file string) string {
	text, err := exec.CommandContext(t.Context(), "git", "show", release+":configs/"+file).Output()
	if err != nil {
		t.Fatalf("%s of commit %s: %v", file, release, err)
	}
	return string(text)
}

func withNewImage(manifest string) string { return strings.ReplaceAll(manifest, ":VERSION", ":NEW") }

func TestManifests(t *testing.T) {
	flags := startPlane(t)
	for file, set := range map[string]string{"kubernetes.yaml": "causeway", "kubernetes-region.yaml": "causeway-us"} {
		t.Run(set+"/rollout with one pod down", func(t *testing.T) {
			n := newNamespace(t, flags, "restricted")
			n.startCore(current(t, file), set, "True", "False", "True")
			if set == "causeway" {
				nodetest.Await(t, "the edge's pod is admitted", func() bool { return len(n.pods("desk")) == 1 })
			}
			n.apply(withNewImage(current(t, file)))
			n.rollOut(set, 1)
		})
		for _, mode := range []string{"--server-side=false", "--server-side=true"} {
			t.Run(set+"/applied over the release with "+mode, func(t *testing.T) {
				n := newNamespace(t, flags, "baseline")
				n.apply(released(t, file), mode)
				n.setCore(set, "False", "True", "True")
				if mode == "--server-side=true" { // as docs/operate/install.md says
					n.kubectl("", "patch", "statefulset", set, "-p", `{"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}`)
				}
				n.apply(withNewImage(current(t, file)), mode)
				n.rollOut(set, 0)
			})
		}
		t.Run(set+"/drains", func(t *testing.T) {
			n := newNamespace(t, flags, "restricted")
			n.startCore(current(t, file), set, "False", "True", "True")
			if n.evictable(set + "-2") {
				t.Error("a drain can take the quorum away")
			}
			n.setCore(set, "False", "False", "False")
			if !n.evictable(set + "-2") {
				t.Error("a drain hangs while there is no quorum")
			}
		})
	}
	t.Run("the other files are accepted", func(t *testing.T) {
		n := newNamespace(t, flags, "restricted")
		n.apply(current(t, "kubernetes-outside.yaml")+current(t, "kubernetes-ingress.yaml"), "--validate=strict")
	})
	// The same steps must find the faults that the released manifest is known to have.
	t.Run("the released manifest fails", func(t *testing.T) {
		n, manifest := newNamespace(t, flags, "baseline"), released(t, "kubernetes.yaml")
		n.startCore(manifest, "causeway", "False", "False", "False")
		if n.evictable("causeway-2") {
			t.Error("a drain does not hang without a quorum")
		}
		n.setCore("causeway", "False", "True", "True")
		n.apply(withNewImage(manifest))
		if ready := n.ready(); ready != 1 {
			t.Errorf("%d pods are ready, want 1", ready)
		}
		n = newNamespace(t, flags, "restricted")
		n.kubectl(manifest, "apply", "-f", "-")
		nodetest.Await(t, "the pods are forbidden", func() bool { return strings.Contains(n.kubectl("", "get", "events"), "violates PodSecurity") })
	})
}

func (n *namespace) startCore(manifest, set string, ready ...string) {
	n.apply(manifest)
	n.setCore(set, ready...)
}

// setCore sets the readiness of each core pod. All must exist before any is ready, or a new cluster could not form.
func (n *namespace) setCore(set string, ready ...string) {
	nodetest.Await(n.t, "all core pods exist", func() bool { return len(n.pods("causeway")) == len(ready) })
	for i, state := range ready {
		n.setReady(fmt.Sprintf("%s-%d", set, i), state)
	}
	want := fmt.Sprintf("%d of %d", strings.Count(strings.Join(ready, ""), "True"), len(ready))
	nodetest.Await(n.t, "the disruption budget counts "+want, func() bool {
		return n.kubectl("", "get", "pdb", "causeway", "-o", "jsonpath={.status.currentHealthy} of {.status.expectedPods}") == want
	})
}

// rollOut runs the script of the manual while one pod is down. Each new pod gets ready only after the script has
// been seen to wait for it. Two pods must be ready all the time.
func (n *namespace) rollOut(set string, down int) {
	t := n.t
	keepsQuorum := func() {
		if ready := n.ready(); ready < 2 {
			t.Fatalf("the quorum is gone: %d of 3 pods are ready", ready)
		}
	}
	keepsQuorum()
	script, err := filepath.Abs(configs + "kubernetes-rollout.sh")
	if err != nil {
		t.Fatal(err)
	}
	// The shell stays, because the end of a program that nodetest has started fails the test.
	nodetest.Start(t, "rollout", exec.Command("bash", append([]string{"-c", `"$@"; echo "exit $?"; sleep 3600`, "bash", script}, n.args("statefulset/"+set)...)...))
	said := func() string {
		text, err := os.ReadFile(string(nodetest.File(t, "rollout")))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	for step := 1; step <= 3; step++ {
		var fresh string
		nodetest.Await(t, "the script waits for a new pod", func() bool {
			keepsQuorum()
			parts := strings.Split(said(), "replacing ")
			if len(parts) != step+1 || !strings.Contains(parts[step], "waiting") {
				return false
			}
			for _, p := range n.pods("causeway") {
				if p.Status.Phase == "Pending" {
					fresh = p.Metadata.Name
				}
			}
			return fresh != ""
		})
		if step == 1 && fresh != fmt.Sprintf("%s-%d", set, down) {
			t.Errorf("%s was replaced first, and not the pod that is down", fresh)
		}
		keepsQuorum()
		n.setReady(fresh, "True")
	}
	nodetest.Await(t, "the script succeeds", func() bool { return strings.Contains(said(), "exit 0") })
	for _, p := range n.pods("causeway") {
		if image := p.Spec.Containers[0].Image; !strings.HasSuffix(image, ":NEW") {
			t.Errorf("%s still has the image %s", p.Metadata.Name, image)
		}
	}
	t.Log(said())
}
