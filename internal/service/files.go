package service

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/large"
)

// FileStore keeps the files of sessions. Refusals are those of package refusal, wrapped.
type FileStore interface {
	// Largest is how big a file may be.
	Largest() int64
	// PutFile stores what comes; want is its id, if the client told it.
	PutFile(ctx context.Context, space, session string, from io.Reader, want string) (File, error)
	// Files lists those that are here.
	Files(ctx context.Context, space, session string) ([]File, error)
	// OpenFile gives a file. It is fetched if it is not here.
	OpenFile(ctx context.Context, space, session, id string) (FileContent, error)

	// BeginUpload begins an upload in parts, and names it. A negative size is given later.
	BeginUpload(ctx context.Context, space, session string, size int64) (upload string, err error)
	// Upload goes on with one at a place, and says how much is there then, and which file it became.
	// If from has a method Verify() error, its bytes count only if all of them come and Verify returns nil.
	Upload(ctx context.Context, space, session, upload string, at int64, from io.Reader) (held int64, id string, err error)
	// DescribeUpload stores the size of an upload unless that is negative, and its metadata unless that is empty.
	DescribeUpload(ctx context.Context, space, session, upload string, size int64, metadata string) error
	UploadMetadata(ctx context.Context, space, session, upload string) (string, error)
	// Uploaded says how much of an upload is there. The size is -1 until it is known.
	Uploaded(ctx context.Context, space, session, upload string) (held, size int64, id string, err error)
	CancelUpload(ctx context.Context, space, session, upload string) error
}

// File is a file of a session.
type File struct {
	ID     string    `json:"id" doc:"sha256- and the hash of its content; messages name it so"`
	Size   int64     `json:"size"`
	Type   string    `json:"media_type,omitempty" doc:"as its content looks"`
	Since  time.Time `json:"stored_at" doc:"at this node"`
	AtCore bool      `json:"at_core" doc:"enough core nodes are known to have it"`
	Values bool      `json:"-"` // see [HoldsValues]
}

// FileContent reads a file. Damaged content is never given: it is an error.
type FileContent interface {
	io.ReadSeekCloser
	Size() int64
}

// MediaType tells by its beginning what a file is. Nothing that a browser would run is among it.
func MediaType(c io.ReadSeeker) (string, error) {
	begin, err := beginning(c)
	if err != nil {
		return "", err
	}
	media := http.DetectContentType(begin)
	// These types are told by a few letters, with which a text can begin too: BM, ID3 and OTTO. Their real headers have zeros.
	lookalike := (media == "image/bmp" || media == "audio/mpeg" || media == "font/otf") && !slices.Contains(begin, 0)
	if lookalike || strings.HasPrefix(media, "text/") {
		media = "text/plain; charset=utf-8"
	}
	return media, nil
}

// HoldsValues tells by its beginning whether a file holds large values, and so is no attachment.
func HoldsValues(c io.ReadSeeker) (bool, error) {
	begin, err := beginning(c)
	return large.IsFile(begin), err
}

// beginning returns the first 512 bytes of a file, and goes back to its start.
func beginning(c io.ReadSeeker) ([]byte, error) {
	begin := make([]byte, 512)
	n, err := io.ReadFull(c, begin)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, err
	}
	_, err = c.Seek(0, io.SeekStart)
	return begin[:n], err
}
