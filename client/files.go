package client

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// File is a file that a session keeps.
type File struct {
	ID     string `json:"id"` // sha256- and the hash of its content
	Size   int64  `json:"size"`
	Type   string `json:"media_type"`
	AtCore bool   `json:"at_core"` // enough core nodes are known to have it
}

// Part names the file in the content of a message, which is a list of parts. Views for models give
// the file in the form of their API.
func (f *File) Part(name string) json.RawMessage {
	return rawjson.MustMarshal(map[string]any{"type": "file", "file": map[string]any{
		"file_id": f.ID, "filename": name, "media_type": f.Type, "size": f.Size}})
}

// partBytes is how much of a file is sent at a time: what is lost with a connection.
const partBytes = 4 << 20

// PutFile stores a file. It is sent in parts: after a lost connection it goes on where it was, or at
// the next node. A file that the node has is sent too, so that removing an earlier message with that file spares the new upload.
func (s *Session) PutFile(ctx context.Context, content io.ReadSeeker) (File, error) {
	sum := sha256.New()
	size, err := io.Copy(sum, content)
	if err != nil {
		return File{}, fmt.Errorf("read file: %w", err)
	}
	up := upload{s: s, content: content, size: size, id: "sha256-" + hex.EncodeToString(sum.Sum(nil)),
		digest: "sha-256=:" + base64.StdEncoding.EncodeToString(sum.Sum(nil)) + ":"}
	var f File
	t := s.client.newTour(s.client.Tries)
	up.patience = func(call *Call) time.Duration { return t.patience(ctx, s.client, call) }
	last := ""
	err = t.run(ctx, s.client, func(node string) (err error) {
		if node != last {
			last, up.place, up.at = node, "", 0
		}
		before := up.at
		f, err = up.send(ctx, node)
		if up.at > before && len(s.client.nodes) == 1 { // the next attempt keeps the progress
			t.try = 0
		}
		return err
	})
	return f, err
}

// upload is a file on its way to a node.
type upload struct {
	s          *Session
	content    io.ReadSeeker
	size       int64
	id, digest string
	place      string // where it goes on; empty: it has not begun
	at         int64
	patience   func(*Call) time.Duration
}

func (u *upload) files() string { return u.s.path("/files") }

func (u *upload) send(ctx context.Context, node string) (File, error) {
	if u.size <= partBytes {
		body, err := u.part()
		if err != nil {
			return File{}, err
		}
		_, err = u.do(ctx, node, http.MethodPost, u.files(), body, "Repr-Digest", u.digest)
		if err != nil {
			return File{}, err
		}
	}
	for u.size > partBytes && u.at < u.size {
		if err := u.next(ctx, node); err != nil {
			return File{}, err
		}
	}
	f, there, err := u.known(ctx, node)
	if err == nil && !there {
		err = fmt.Errorf("%w: the file was not stored as %s", ErrUnreachable, u.id)
	}
	return f, err
}

// known gives the file if the node has it.
func (u *upload) known(ctx context.Context, node string) (_ File, there bool, _ error) {
	call := u.s.call(http.MethodGet, "/files")
	got, err := u.s.client.once(ctx, node, &call, u.patience(&call))
	if err != nil {
		return File{}, false, err
	}
	var list struct{ Files []File }
	if err := got.decode(&list); err != nil {
		return File{}, false, err
	}
	for _, f := range list.Files {
		if f.ID == u.id {
			return f, true, nil
		}
	}
	return File{}, false, nil
}

// next sends a part, after it has asked where to go on.
func (u *upload) next(ctx context.Context, node string) error {
	if u.place == "" {
		h, err := u.do(ctx, node, http.MethodPost, u.files(), nil, "Upload-Length", strconv.FormatInt(u.size, 10))
		if err != nil {
			return err
		}
		u.place = h.Get("Location")
	}
	h, err := u.do(ctx, node, http.MethodHead, u.place, nil)
	if p, ok := errors.AsType[*Problem](err); ok && p.Status == http.StatusNotFound {
		u.place, u.at = "", 0
		return nil // it begins anew
	}
	if err != nil {
		return err
	}
	if u.at, err = strconv.ParseInt(h.Get("Upload-Offset"), 10, 64); err != nil || u.at >= u.size {
		return err
	}
	body, err := u.part()
	if err != nil {
		return err
	}
	h, err = u.do(ctx, node, http.MethodPatch, u.place, body, "Upload-Offset", strconv.FormatInt(u.at, 10),
		"Content-Type", "application/offset+octet-stream")
	if err == nil {
		u.at, err = strconv.ParseInt(h.Get("Upload-Offset"), 10, 64)
	}
	return err
}

func (u *upload) part() ([]byte, error) {
	if _, err := u.content.Seek(u.at, io.SeekStart); err != nil {
		return nil, fmt.Errorf("read file: %w", err)
	}
	body := make([]byte, min(u.size-u.at, partBytes))
	if _, err := io.ReadFull(u.content, body); err != nil {
		return nil, fmt.Errorf("read file: %w", err)
	}
	return body, nil
}

// do makes a request of an upload; see https://tus.io/protocols/resumable-upload.
func (u *upload) do(ctx context.Context, node, method, path string, body []byte, headers ...string) (http.Header, error) {
	call := &Call{Method: method, Path: path, Body: body, headers: map[string]string{"Content-Type": ""}}
	if len(headers) == 0 || headers[0] != "Repr-Digest" {
		call.headers["Tus-Resumable"] = "1.0.0"
	}
	for i := 0; i < len(headers); i += 2 {
		call.headers[headers[i]] = headers[i+1]
	}
	resp, err := u.s.client.send(ctx, node, call, u.patience(call))
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }() // everything wanted is read by then
	if resp.StatusCode >= 400 {
		return nil, readProblem(resp)
	}
	if method == http.MethodPost && resp.Header.Get("Location") == "" ||
		method != http.MethodPost && resp.Header.Get("Upload-Offset") == "" {
		return nil, noAnswer(resp)
	}
	return resp.Header, nil
}

// OpenFile reads a file; its node fetches it if it is not there. One that has not come from another
// site yet is asked for again, as long as the client tries. What is damaged ends with an error.
func (s *Session) OpenFile(ctx context.Context, id string) (io.ReadCloser, error) {
	return s.client.stream(ctx, s.call(http.MethodGet, "/files/"+url.PathEscape(id)))
}

// Backup reads a copy of everything that the node holds, as of one commit, in the form that the
// command causeway restore takes. It is for administrators.
func (c *Client) Backup(ctx context.Context) (io.ReadCloser, error) {
	return c.backup(ctx, http.MethodGet, "/v1/backup", nil)
}

// PartialBackup is [Client.Backup], also of a core node that has yet to get data from the other core nodes.
func (c *Client) PartialBackup(ctx context.Context) (io.ReadCloser, error) {
	return c.backup(ctx, http.MethodGet, "/v1/backup?partial=true", nil)
}

// IncrementalBackup reads what an earlier backup lacks; earlier is the head of that backup, as the command causeway backup
// --since sends it. partial is as for [Client.PartialBackup]. A node that cannot continue that backup answers with the
// code full_backup_needed.
func (c *Client) IncrementalBackup(ctx context.Context, earlier []byte, partial bool) (io.ReadCloser, error) {
	return c.backup(ctx, http.MethodPost, "/v1/backup/increment?partial="+strconv.FormatBool(partial), earlier)
}

// UnconfirmedBackup is [Client.IncrementalBackup], or a full backup if earlier is nil, that the node does not record as its
// last whole backup. The caller does that with POST /v1/backup/confirm, once it has stored the backup.
func (c *Client) UnconfirmedBackup(ctx context.Context, earlier []byte, partial bool) (io.ReadCloser, error) {
	query := "?unconfirmed=true&partial=" + strconv.FormatBool(partial)
	if earlier == nil {
		return c.backup(ctx, http.MethodGet, "/v1/backup"+query, nil)
	}
	return c.backup(ctx, http.MethodPost, "/v1/backup/increment"+query, earlier)
}

// StreamedIncrement is [Client.UnconfirmedBackup] for an earlier backup whose spaces do not fit into its head. earlier has
// the head and the spaces, as the command causeway backup --since sends them. It can be read only once, so the call is
// not repeated.
func (c *Client) StreamedIncrement(ctx context.Context, earlier io.Reader, partial bool) (io.ReadCloser, error) {
	path := "/v1/backup/increment?streamed=true&unconfirmed=true&partial=" + strconv.FormatBool(partial)
	return c.openStream(ctx, c.nodes[c.at.Load()], &Call{Method: http.MethodPost, Path: path, streamed: earlier}, unwatched)
}

// isFile reports whether an answer can be a file from a node: that has a media type, and never HTML.
func isFile(h http.Header) bool {
	media := h.Get("Content-Type")
	return media != "" && !strings.HasPrefix(media, "text/html")
}

func (c *Client) backup(ctx context.Context, method, path string, earlier []byte) (io.ReadCloser, error) {
	return c.stream(ctx, Call{Method: method, Path: path, Body: earlier, headers: map[string]string{"Content-Type": ""}})
}

// stream makes a call that changes nothing, and returns the answer while it comes.
func (c *Client) stream(ctx context.Context, call Call) (body io.ReadCloser, err error) {
	t := c.newTour(c.Tries)
	err = t.run(ctx, c, func(node string) error {
		patience := unwatched // a node may work on a backup for long without sending anything
		if call.seen != nil {
			patience = t.patience(ctx, c, &call)
		}
		body, err = c.openStream(ctx, node, &call, patience)
		return err
	})
	return body, err
}

// openStream is one attempt of [Client.stream].
func (c *Client) openStream(ctx context.Context, node string, call *Call, patience time.Duration) (io.ReadCloser, error) {
	resp, err := c.send(ctx, node, call, patience)
	switch {
	case err != nil:
		return nil, err
	case resp.StatusCode != http.StatusOK:
		return nil, errors.Join(call.problem(node, resp), resp.Body.Close())
	case !isFile(resp.Header):
		return nil, errors.Join(noAnswer(resp), resp.Body.Close())
	}
	return resp.Body, nil
}
