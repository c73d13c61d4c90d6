package edge

import (
	"errors"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
)

func TestFileNeedsTheNeighboursRight(t *testing.T) {
	t.Parallel()
	file := protocol.File{Space: "store-42", Session: "s", ID: "sha256-" + strings.Repeat("0", 64)}
	question, err := protocol.AppendMessage(nil, protocol.FileAsk{File: file, Most: 1})
	if err != nil {
		t.Fatal(err)
	}
	who := trust.Identity{Name: "till-8", Spaces: []trust.Grant{{Space: "store-43", Write: true}}}
	if _, err := new(near).answerFile(&who, question); !errors.Is(err, trust.ErrSpace) {
		t.Errorf("got %v, want %v", err, trust.ErrSpace)
	}
}
