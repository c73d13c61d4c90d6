package releases

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// Each release of the table has its files in testdata. With UPDATE=1, missing files are recorded from the release's own
// binary. An existing file is never recorded again.
func TestRecorded(t *testing.T) {
	t.Parallel()
	Each(t, All, func(t *testing.T, r Release) { r.checkRecorded(t, "shown.json", recordClusters) })
	Last.checkRecorded(t, "flags.json", func(t *testing.T, r Release) []byte { return marshal(t, commands(t, r.Binary(t))) })
	Last.checkRecorded(t, "openapi.json", func(t *testing.T, r Release) []byte {
		node := NewEdge(t, "edge-1").Start(r.Binary(t))
		return marshal(t, json.RawMessage(e2etest.Page(t, node.URL+"/openapi.json")))
	})
	Last.checkRecorded(t, "codes.txt", func(t *testing.T, r Release) []byte {
		node := NewEdge(t, "edge-1").Start(r.Binary(t))
		return []byte(strings.Join(problemCodes(t, node.URL), "\n") + "\n")
	})
}

// checkRecorded checks that the release has a file in testdata. With UPDATE=1, it records a missing file.
func (r Release) checkRecorded(t *testing.T, name string, record func(*testing.T, Release) []byte) {
	t.Helper()
	switch _, err := os.Stat(r.path(t, name)); {
	case errors.Is(err, os.ErrNotExist) && os.Getenv("UPDATE") != "":
		writeFile(t, r.path(t, name), record(t, r))
	case err != nil:
		t.Errorf("%v; README.md says how to record a release", err)
	}
}

// recordClusters writes an archive of each cluster, and returns what the clusters showed.
func recordClusters(t *testing.T, r Release) []byte {
	binary, dir := r.Binary(t), t.TempDir()
	shown := object{"sessions": writeDev(t, r, dir)}
	pack(t, dir, r.path(t, "dev.tar.gz"))
	for _, c := range certifiedClusters {
		if !r.atLeast(c.since) {
			continue
		}
		dir := t.TempDir()
		nodes := c.nodes(t, dir)
		photo := c.write(t, binary, nodes)
		shown[c.name] = object{"photo": photo, "shown": c.show(t, binary, nodes, photo)}
		stopAll(nodes...)
		pack(t, dir, r.path(t, c.name+".tar.gz"))
	}
	if r.atLeast(answeredSince) {
		dir := t.TempDir()
		shown["answered"] = writeAnswered(t, r, dir)
		pack(t, dir, r.path(t, "answered.tar.gz"))
	}
	if r.atLeast(rememberedSince) {
		dir := t.TempDir()
		shown["remembered"] = writeRemembered(t, r, dir)
		pack(t, dir, r.path(t, "remembered.tar.gz"))
	}
	if r.atLeast(askersSince) {
		dir := t.TempDir()
		shown["askers"] = writeAskers(t, r, dir)
		pack(t, dir, r.path(t, "askers.tar.gz"))
	}
	if r.atLeast(decidedSince) {
		dir := t.TempDir()
		shown["decided"] = writeDecided(t, r, dir)
		pack(t, dir, r.path(t, "decided.tar.gz"))
	}
	return marshal(t, shown)
}

func pack(t *testing.T, dir, path string) {
	t.Helper()
	var packed bytes.Buffer
	zipped := gzip.NewWriter(&packed)
	archive := tar.NewWriter(zipped)
	must(t, errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), zipped.Close()))
	writeFile(t, path, packed.Bytes())
}

func marshal(t *testing.T, v any) []byte {
	t.Helper()
	text, err := json.MarshalIndent(v, "", " ")
	must(t, err)
	return append(text, '\n')
}
