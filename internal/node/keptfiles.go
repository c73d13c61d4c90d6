package node

import (
	"bytes"

	"github.com/causeway-sync/causeway/internal/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// keptFiles gives the files of a session for a model. It implements [modelapi.Files].
type keptFiles struct {
	*fileKeeper
	space, session string
}

// headBytes is how much of a file is read to know what it is: photos begin with what the camera notes.
const headBytes = 128 << 10

// Find implements [modelapi.Files].
func (k keptFiles) Find(name string) *modelapi.Kept {
	if !protocol.ValidFileID(name) {
		return nil
	}
	f := protocol.File{Space: k.space, Session: k.session, ID: name}
	head, size, err := k.disk.ReadPart(f, 0, headBytes)
	if err != nil {
		return nil
	}
	media, err := service.MediaType(bytes.NewReader(head))
	if err != nil {
		return nil
	}
	return &modelapi.Kept{Type: media, Size: size, Head: head, Read: func() []byte {
		content, _, err := k.disk.ReadPart(f, 0, int(size))
		if err != nil {
			return nil
		}
		return content
	}}
}
