package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// kubectl stands in for the command of that name: pods are nodes on this machine, each in a directory that has the
// script names, which puts files and ports of this machine in place of those of the pod.
const kubectl = `#!/usr/bin/env bash
set -euo pipefail
inside() {
  pod=$1
  shift
  words=()
  for word in "$@"; do words+=("$(sed -f "$pod/names" <<<"$word")"); done
  "${words[@]}"
}
case "$1 $2" in
  "exec "*)
    pod=$2
    until [ "$1" = -- ]; do shift; done
    shift
    inside "$pod" "$@"
    ;;
  "delete pod")
    old=$(cat "$3/pid")
    kill "$old"
    until [ "$(cat "$3/pid")" != "$old" ]; do sleep 0.1; done
    ;;
  "wait statefulset/causeway")
    for pod in causeway-*; do
      until inside "$pod" causeway status --ready --node http://127.0.0.1:7001 >/dev/null 2>&1; do sleep 0.2; done
    done
    ;;
  "apply -f") test -f "$3" ;;
  "get service") ;;
  *) echo "there is no kubectl $*" >&2; exit 1 ;;
esac
`

// container restarts a node whenever it ends, as the kubelet does.
const container = `while :; do "$@" & echo $! >pid.new; mv pid.new pid; wait $!; done`

// TestKubernetesOfDocs does what docs/operate/install.md says about Kubernetes with the nodes of configs/kubernetes.yaml, but
// without Kubernetes: a cluster that has no certificates gets them while it runs.
func TestKubernetesOfDocs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	bin := filepath.Join(dir, "bin")
	command := commandHere(t, bin)
	if err := os.WriteFile(filepath.Join(bin, "kubectl"), []byte(kubectl), 0o700); err != nil {
		t.Fatal(err)
	}
	configs, err := filepath.Abs("../../configs")
	if err = errors.Join(err, os.Symlink(configs, filepath.Join(dir, "configs"))); err != nil {
		t.Fatal(err)
	}
	var everywhere strings.Builder // names that all pods know
	pods := map[string][]string{}
	for _, set := range statefulSets(t, "kubernetes.yaml", 2) {
		for i := range set.replicas {
			pod := fmt.Sprintf("%s-%d", set.name, i)
			pods[pod] = set.node.words()
			for _, port := range []string{"7201", "7301"} {
				fmt.Fprintf(&everywhere, "s/%s[.]%s:%s/%s/g\n", pod, set.name, port, porttest.Address(t))
			}
		}
	}
	for pod, words := range pods {
		here := filepath.Join(dir, pod)
		own := regexp.MustCompile(`s/` + pod + `\S+:7201/(\S+)/g`).FindStringSubmatch(everywhere.String())[1]
		names := fmt.Sprintf("%ss/0.0.0.0:7201/%s/g\ns/[0-9.]*:7501/127.0.0.1:0/g\ns/127.0.0.1:7.01/%s/g\ns#^/data#%s/data#\ns#=/data#=%[4]s/data#\ns#^/causeway$#%s#\n",
			&everywhere, own, porttest.Address(t), here, command)
		if err := errors.Join(os.Mkdir(here, 0o700), os.WriteFile(filepath.Join(here, "names"), []byte(names), 0o600)); err != nil {
			t.Fatal(err)
		}
		args := []string{"-c", container, "container"}
		for _, word := range words {
			cmd := exec.CommandContext(t.Context(), "sed", "-f", filepath.Join(here, "names"))
			cmd.Stdin = strings.NewReader(strings.ReplaceAll(word, "$(POD_NAME)", pod))
			out, err := cmd.Output()
			if err != nil {
				t.Fatal(err)
			}
			args = append(args, strings.TrimSpace(string(out)))
		}
		runContainer(t, here, args)
	}
	var steps string
	for _, e := range examplesOf(t, "../../docs/operate/install.md") {
		if strings.Contains(e.text, "found acme") {
			steps = e.text
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), exampleMax)
	defer cancel()
	script := "set -euo pipefail\nkubectl wait statefulset/causeway\n" + strings.ReplaceAll(steps, "ADDRESS", "10.0.0.5") +
		"until kubectl exec desk-0 -- /causeway status --node http://127.0.0.1:7101 | grep 'attached to causeway'; do sleep 0.2; done"
	cmd := exec.CommandContext(ctx, "bash", "-c", script)
	cmd.Dir, cmd.WaitDelay = dir, time.Second
	cmd.Env = append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}

// TestKubernetesRegion: the nodes of configs/kubernetes-region.yaml join with one invitation, form a region and are filled.
func TestKubernetesRegion(t *testing.T) {
	t.Parallel()
	data, at := t.TempDir(), devPorts(freeBase(t))
	defer dev(t, int(at), data, "--secure")()
	founder, token := filepath.Join(data, "core-1"), filepath.Join(data, "token")
	e2etest.AwaitReady(t, at.url(1))
	ok(t, "session", "create", "--node", at.url(1), "--token-file", token, "hello")
	line := ok(t, "cluster", "invite", "causeway-us-*", "--uses", "3", "--core", "--region", "us", "--data", founder)
	set, command := statefulSets(t, "kubernetes-region.yaml", 1)[0], commandHere(t, filepath.Join(t.TempDir(), "bin"))
	names := []string{"/causeway", command, "us.causeway.example", devHost, "/data/", "", "0.0.0.0:7501", "127.0.0.1:0"}
	for i := range set.replicas {
		names = append(names, fmt.Sprintf("%s-%d.causeway:7301", set.name, i), porttest.Address(t))
	}
	var apis []string
	for i := range set.replicas {
		apis = append(apis, porttest.Address(t))
		own := strings.NewReplacer("$(POD_NAME)", fmt.Sprintf("%s-%d", set.name, i), "127.0.0.1:7001", apis[i], "0.0.0.0:7201", porttest.Address(t))
		args := []string{"-c", container, "container", "env", envInvitation + "=" + line}
		for _, word := range set.node.words() {
			args = append(args, strings.NewReplacer(names...).Replace(own.Replace(word)))
		}
		runContainer(t, t.TempDir(), args)
	}
	at.prints(t, 1, `\nus +3 .* now\n`, "status", "--token-file", token)
	ok(t, "cluster", "place", "*", "main,us", "--data", founder)
	for _, api := range apis {
		within(t, api+" has the session", func() bool {
			code, _, _ := cli(t, "", "session", "get", "--node", "http://"+api, "hello")
			return code == 0
		})
	}
}

// runContainer runs a node until the test ends.
func runContainer(t *testing.T, dir string, args []string) {
	t.Helper()
	cmd := exec.Command("bash", args...)
	cmd.Dir = dir
	nodetest.Start(t, filepath.Base(dir), cmd)
}
