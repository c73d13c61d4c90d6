package protocol

import (
	"cmp"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// File names a file of a session: its content, by its hash.
type File struct {
	Space, Session string
	ID             string // see [ValidFileID]
}

// FilePart brings a part of a file to a core node, which answers with a [FileHeld]; without Data
// it only asks. It is the answer to a [FileAsk], too: without Data the file is not here.
type FilePart struct {
	File
	Size uint64 // of the whole file
	At   uint64 // where the part begins
	Data []byte // at most MaxFilePart
	// Uploaded is set for a day after a client has uploaded the file: a version of the session, as a binary vector.
	// The receiver keeps the file when ops of that version are removed.
	Uploaded []byte
}

// FileHeld says how much of a file a core node holds from its beginning on. A core node also sends it
// unasked, with Held 0, to edges that may have a file which it has lost.
type FileHeld struct {
	File
	Held  uint64
	Cores int  // core nodes that are known to hold all of it
	Full  bool // there is no room for more
	Frees bool // the answer to a [FileAsk] with Ops
}

// FileAsk asks a core node for a part of a file.
type FileAsk struct {
	File
	At   uint64
	Most int // bytes, at least 1
	// With Ops the question is instead whether the edge may free what was replaced in the file's session so long Ago.
	// Ops is how many ops of that session the edge has.
	Ops uint64
	Ago time.Duration
	// Pruning, unless zero, is the op that has pruned checkpoints. It must be settled at each edge; see [NodeReport.Settled].
	Pruning vclock.Dot
}

// FileListAsk asks another core node which files it has. The answer is a [FileList].
type FileListAsk struct {
	After string // [FileList.Next] of the page before; empty for the first
}

// FileList is a page of the files that a core node has.
type FileList struct {
	Files []FileListed // at most MaxFilesListed
	Next  string       // where the next page begins; empty: this is the last
}

// FileListed is a file in a [FileList].
type FileListed struct {
	File
	Since uint64 // when the core node stored it, in milliseconds since 1970
	Waits bool   // the core node is still bringing it to others
}

const fileIDPrefix = "sha256-"

// FileIDBytes is how long the name of a file is.
const FileIDBytes = len(fileIDPrefix) + 64

// ValidFileID reports whether s names a file: "sha256-" and the hash of its content in lower-case
// hexadecimal.
func ValidFileID(s string) bool {
	digits, ok := strings.CutPrefix(s, fileIDPrefix)
	return ok && len(s) == FileIDBytes && strings.Trim(digits, "0123456789abcdef") == ""
}

func checkFile(f *File) error {
	return cmp.Or(name(f.Space, "space"), name(f.Session, "session"), need(ValidFileID(f.ID), "file"))
}

func checkFilePart(m FilePart) error {
	return cmp.Or(checkFile(&m.File), need(m.Size <= MaxFileBytes, "size of the file"), most(len(m.Data), MaxFilePart, "bytes of a file"),
		need(m.At <= m.Size && uint64(len(m.Data)) <= m.Size-m.At, "place in the file"),
		most(len(m.Uploaded), MaxFileVersion, "bytes of an upload's version"))
}

func checkFileAsk(m FileAsk) error {
	return cmp.Or(checkFile(&m.File), need(m.At <= MaxFileBytes, "place in the file"),
		need(m.Most >= 1, "bytes of a file"), most(m.Most, MaxFilePart, "bytes of a file"))
}

func checkFileList(m FileList) error {
	err := cmp.Or(most(len(m.Files), MaxFilesListed, "files"), most(len(m.Next), MaxNameBytes, "bytes of the next page's name"))
	for i := range m.Files {
		err = cmp.Or(err, checkFile(&m.Files[i].File))
	}
	return err
}
