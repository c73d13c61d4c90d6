package filekeeper_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func fileOf(content string) protocol.File {
	return protocol.File{Space: "default", Session: "s", ID: idOf(content)}
}

// write sends a request about the session, which must succeed.
func (f *fileNode) write(method, path, body string) {
	f.t.Helper()
	if w := f.call(method, "/v1/spaces/default/sessions/s"+path, body); w.Code >= 300 {
		f.t.Fatalf("%s %s: %d %s", method, path, w.Code, w.Body)
	}
}

func (f *fileNode) name(message, content string) {
	f.t.Helper()
	f.write("POST", "/messages", fmt.Sprintf(`{"id":%q,"role":"user","content":[{"type":"file","file":{"file_id":%q}}]}`, message, idOf(content)))
}

func (f *fileNode) attach(message, content string) {
	f.t.Helper()
	f.write("POST", "/files", content)
	f.name(message, content)
}

func (f *fileNode) commit(do func(tx session.Tx, version vclock.Vector) error) {
	f.t.Helper()
	err := f.Update(f.t.Context(), func(tx session.Tx) error {
		version, err := session.Vector(tx, "default", "s")
		return errors.Join(err, do(tx, version))
	})
	if err != nil {
		f.t.Fatal(err)
	}
}

// redact redacts a message and empties its op, without telling the keeper of the second step.
func (f *fileNode) redact(message string) {
	f.t.Helper()
	f.write("DELETE", "/messages/"+message, "")
	f.commit(func(tx session.Tx, version vclock.Vector) error {
		_, err := retention.Scrub(tx, "default", "s", version, 100)
		return err
	})
}

// push brings a file as an edge does.
func (f *fileNode) push(content string, uploaded []byte) {
	f.t.Helper()
	data, err := protocol.AppendMessage(nil, protocol.FilePart{File: fileOf(content), Size: uint64(len(content)), Data: []byte(content), Uploaded: uploaded})
	if err != nil {
		f.t.Fatal(err)
	}
	answered := make(chan struct{})
	f.Files().Answer(data, "reply", func(string, []byte) error { close(answered); return nil })
	<-answered
}

// wantFile checks whether clients see a file, and whether the file is on the disk after a look.
func (f *fileNode) wantFile(content string, want bool) {
	f.t.Helper()
	listed := strings.Contains(f.call("GET", filesPath, "").Body.String(), idOf(content))
	served := f.call("GET", filesPath+"/"+idOf(content), "").Code == 200
	f.Files().Tidy("default", "s")
	if held := f.Files().Holds(fileOf(content)); listed != want || served != want || held != want {
		f.t.Errorf("%q: listed %v, served %v, on the disk %v; want %v", content, listed, served, held, want)
	}
}

func (f *fileNode) restart() *fileNode {
	f.stop()
	return openFilesIn(f.t, node.Standalone{}, f.dir)
}

func TestCopiesOfARemovedFileStayAway(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.attach("m1", "scan")
	f.attach("m2", "shared")
	f.name("m3", "shared")
	f.redact("m1")
	f.redact("m3")
	f.commit(func(tx session.Tx, _ vclock.Vector) error { return merge.Rebuild(tx, "default", "s") })
	f = f.restart()
	for deadline := time.Now().Add(time.Minute); f.Files().Holds(fileOf("scan")); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the start has not deleted the file")
		}
	}
	f.wantFile("shared", true)

	f.push("scan", nil) // from a restored edge
	f.wantFile("scan", false)

	region := func(_ string, _ []byte, _ time.Duration, then func([]byte, error)) {
		go then(nil, errors.New("the file was asked for"))
	}
	if _, err := f.Files().Import(t.Context(), region, []protocol.FileListed{{File: fileOf("scan"), Since: uint64(time.Now().UnixMilli())}}); err != nil {
		t.Errorf("another region lists the file: %v", err)
	}

	f.name("m4", "scan")
	f.push("scan", nil)
	f.wantFile("scan", true)

	f.write("DELETE", "", "")
	f.push("scan", vclock.Of(vclock.Dot{Origin: "edge-2~a", Seq: 1}).AppendBinary(nil))
	f.commit(func(tx session.Tx, _ vclock.Vector) error {
		_, err := merge.Purge(tx, "default", "s", 1000)
		left, unread := session.SoundFileRecords(tx, "default", "s")
		if len(left) > 0 {
			t.Errorf("the erasure has left %q", left)
		}
		return errors.Join(err, unread)
	})
}

func TestRepeatedUploadWaitsForItsMessage(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.attach("m1", "before")
	f.attach("m2", "after")
	f.write("POST", "/files", "before")
	f.redact("m1")
	f.redact("m2")
	f.wantFile("after", false)
	f.write("POST", "/files", "after")
	f = f.restart()
	f.wantFile("before", true)
	f.wantFile("after", true)

	f.name("m3", "after")
	f.redact("m3")
	f.wantFile("after", false)

	f.name("m4", "behind its message")
	f.write("POST", "/files", "behind its message")
	f.redact("m4")
	f.wantFile("behind its message", false)

	f.commit(func(tx session.Tx, _ vclock.Vector) error {
		return session.ChangeFileRecords(tx, "default", "s", []string{idOf("before")}, func(rec *session.FileRecord) {
			rec.UploadedAt -= 2 * uint64(filekeeper.Grace.Milliseconds())
		})
	})
	f.wantFile("before", false)
}

// The first upload was at another node, and this node has never fetched the file.
func TestUploadThatRepeatsAnotherNodesWaitsForItsMessage(t *testing.T) {
	t.Parallel()
	f, other := openFiles(t), openFilesNamed(t, "edge-2", node.Standalone{}, t.TempDir())
	other.attach("m1", "scan")
	other.commit(func(tx session.Tx, _ vclock.Vector) error {
		frames, _, _, err := replica.Missing(tx, "default", vclock.Vector{}, replica.Budget{Ops: 100, Bytes: 1 << 20})
		if err != nil {
			return err
		}
		_, refused, err := f.Ingest(t.Context(), frames, nil)
		return errors.Join(append(refused, err)...)
	})
	f.write("POST", "/files", "scan")
	f.redact("m1")
	f.wantFile("scan", true)
	f.name("m2", "scan")
	f.redact("m2")
	f.wantFile("scan", false)
}

func TestFileGoesWithAMessageThatWasLeftAtTheCore(t *testing.T) {
	t.Parallel()
	t.Run("outlines", func(t *testing.T) { redactLeftOut(t, retention.LeaveOut) })
	t.Run("stubs", func(t *testing.T) { redactLeftOut(t, retention.Shed) })
}

func redactLeftOut(t *testing.T, leaveOut func(session.Tx, string, string, vclock.Vector, uint64, int) (bool, error)) {
	f := openFiles(t)
	f.attach("first", "another")
	f.attach("m1", "scan")
	f.attach("m2", "shared")
	f.name("m3", "shared")
	f.attach("m4", "unsent")
	f.name("last", "another")
	if err := errors.Join(f.Files().Disk().Settle(fileOf("scan")), f.Files().Disk().Settle(fileOf("shared"))); err != nil {
		t.Fatal(err)
	}
	f.commit(func(tx session.Tx, version vclock.Vector) error {
		_, err := leaveOut(tx, "default", "s", version, math.MaxUint64, 100)
		return err
	})
	for _, message := range []string{"m1", "m3", "m4"} {
		f.redact(message)
	}
	f.wantFile("shared", true)
	if f.Files().Holds(fileOf("scan")) || !f.Files().Holds(fileOf("unsent")) {
		t.Error("want the redacted file deleted, and the one kept that the core may need")
	}
	if list := f.call("GET", filesPath, "").Body.String(); strings.Contains(list, idOf("unsent")) {
		t.Errorf("a redacted file is listed: %s", list)
	}
}
