package filekeeper_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/protocol"
)

// fakeNeighbours answer each question with their own names.
type fakeNeighbours []string

func (n fakeNeighbours) FileSources() []string { return n }

func (fakeNeighbours) AskFile(_ context.Context, name string, ask protocol.FileAsk) (protocol.FilePart, error) {
	return protocol.FilePart{File: ask.File, Size: 5, Data: []byte(name)}, nil
}

// cutOffRole is the role of an edge that reaches its neighbours and no core node.
type cutOffRole struct {
	node.Standalone
	near fakeNeighbours
}

func (r cutOffRole) FileLinks() filekeeper.Links {
	return filekeeper.Links{Way: &filekeeper.Way{}, Cores: func() []string { return nil }, Near: r.near}
}

// A neighbour that gives nothing, or other content, is passed over.
func TestFileOfNeighbourIsChecked(t *testing.T) {
	t.Parallel()
	f := openFilesAs(t, cutOffRole{near: fakeNeighbours{"", "wrong", "right"}})
	if w := f.call("GET", filesPath+"/"+idOf("other"), ""); w.Code != http.StatusServiceUnavailable {
		t.Errorf("a file that no neighbour has: %d %s", w.Code, w.Body)
	}
	if w := f.call("GET", filesPath+"/"+idOf("right"), ""); w.Body.String() != "right" {
		t.Errorf("a file that the last neighbour has: %d %s", w.Code, w.Body)
	}
}
