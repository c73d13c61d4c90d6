package filekeeper_test

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/service"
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
	f.write("POST", "/messages", fmt.Sprintf(`{"id":%q,"role":"user","content":%s}`, message, naming(content)))
}

// retell stores a message as an import or a resent history does, whether or not the node has its files.
func (f *fileNode) retell(message, content string) {
	f.t.Helper()
	do := session.Append{Messages: []session.Draft{{ID: message, Role: "user", Content: []byte(content)}}}
	if _, err := f.Write(f.t.Context(), session.Command{Space: "default", Session: "s", Do: do, Retold: true}, service.Local); err != nil {
		f.t.Fatal(err)
	}
}

func naming(content string) string {
	return fmt.Sprintf(`[{"type":"file","file":{"file_id":%q}}]`, idOf(content))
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

// redact redacts a message and empties its op, as the sweep does.
func (f *fileNode) redact(message string) {
	f.t.Helper()
	f.write("DELETE", "/messages/"+message, "")
	f.empty()
}

func (f *fileNode) empty() {
	f.t.Helper()
	f.Files().BeforeEmptying("default", "s")
	f.commit(func(tx session.Tx, version vclock.Vector) error {
		_, err := retention.Scrub(tx, "default", "s", version, 100)
		return err
	})
}

func (f *fileNode) say(message string) {
	f.t.Helper()
	f.write("POST", "/messages", fmt.Sprintf(`{"id":%q,"role":"user","content":"hello"}`, message))
}

// takeFrom applies the ops of another node, as they are there now.
func (f *fileNode) takeFrom(other *fileNode) {
	f.t.Helper()
	held, err := f.Held("default", "")
	if err != nil {
		f.t.Fatal(err)
	}
	other.commit(func(tx session.Tx, _ vclock.Vector) error {
		frames, _, _, err := replica.Missing(tx, "default", held, replica.Budget{Ops: 100, Bytes: 1 << 20})
		if err != nil {
			return err
		}
		_, refused, err := f.Ingest(f.t.Context(), frames, nil)
		return errors.Join(append(refused, err)...)
	})
}

// endDay dates the upload of a file back.
func (f *fileNode) endDay(content string) {
	f.t.Helper()
	f.commit(func(tx session.Tx, _ vclock.Vector) error {
		return session.ChangeFileRecords(tx, "default", "s", []string{idOf(content)}, func(rec *session.FileRecord) {
			rec.UploadedAt -= 2 * uint64(filekeeper.Grace.Milliseconds())
		})
	})
}

func (f *fileNode) serves(content string) bool {
	return f.call("GET", filesPath+"/"+idOf(content), "").Code == 200
}

func (f *fileNode) otherSite() *fileNode {
	f.t.Helper()
	return openFilesNamed(f.t, "edge-2", node.Standalone{}, f.t.TempDir())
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

// wantFile checks whether clients see a file, and whether the file is on the disk when a removed one would be gone.
func (f *fileNode) wantFile(content string, want bool) {
	f.t.Helper()
	listed := strings.Contains(f.call("GET", filesPath, "").Body.String(), idOf(content))
	served := f.serves(content)
	f.Files().EndStay("default", "s")
	if held := f.Files().Holds(fileOf(content)); listed != want || served != want || held != want {
		f.t.Errorf("%q: listed %v, served %v, on the disk %v; want %v", content, listed, served, held, want)
	}
}

func (f *fileNode) restart() *fileNode {
	f.stop()
	return openFilesIn(f.t, node.Standalone{}, f.dir)
}

// A node that restarts every few minutes must still delete a removed file.
func TestRestartDoesNotProlongTheStay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := openFiles(t)
		f.attach("m1", "redacted")
		f.attach("m2", "named again")
		f.redact("m1")
		f.redact("m2")
		f = f.restart()
		synctest.Wait()
		if !f.Files().Scanned() {
			t.Fatal("the start has not looked through the files")
		}
		f.name("m3", "named again")
		f.attach("m4", "redacted after the start")
		f.redact("m4")
		f.Files().LookAfter("default", "s", time.Minute)
		for content, want := range map[string]bool{"redacted": false, "named again": true, "redacted after the start": true} {
			if held := f.Files().Holds(fileOf(content)); held != want {
				t.Errorf("%q is on the disk a minute after the start: %v, want %v", content, held, want)
			}
		}
	})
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
	f.wantFile("scan", false)
	f.wantFile("shared", true)

	f.push("scan", nil) // from a restored edge
	f.wantFile("scan", false)

	region := func(_ string, _ []byte, _ time.Duration, then func([]byte, error)) {
		go then(nil, errors.New("the file was asked for"))
	}
	if _, err := f.Files().Import(t.Context(), region, []protocol.FileListed{{File: fileOf("scan"), Since: uint64(time.Now().UnixMilli())}}); err != nil {
		t.Errorf("another region lists the file: %v", err)
	}

	f.retell("m4", naming("scan"))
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

	f.retell("m4", naming("behind its message"))
	f.write("POST", "/files", "behind its message")
	f.redact("m4")
	f.wantFile("behind its message", false)

	f.attach("m5", "long ago")
	f.write("POST", "/files", "long ago")
	f.endDay("long ago")
	f.redact("m5")
	f.wantFile("long ago", false)
}

func TestUploadKeepsItsDayWhenOtherWritesAreRemoved(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*fileNode){
		"redacted":  func(f *fileNode) { f.write("DELETE", "/messages/later", "") },
		"compacted": func(f *fileNode) { f.write("POST", "/compact", `{"replaces":["later"],"messages":[]}`) },
		"cleared":   func(f *fileNode) { f.write("POST", "/clear", "") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := openFiles(t)
			f.push("from an old release", nil)
			f.say("earlier")
			f.redact("earlier")
			f.write("POST", "/files", "waiting")
			f.attach("later", "another")
			remove(f)
			f.wantFile("waiting", true)
			f.empty()
			f = f.restart()
			f.wantFile("waiting", true)
			f.wantFile("from an old release", true)
			f.wantFile("another", false)

			f.endDay("waiting") // an offline edge may still name it
			f.wantFile("waiting", true)
			f.name("own", "waiting")
			f.redact("own")
			f.wantFile("waiting", false)
		})
	}
}

// The other site's message arrives emptied, so the node cannot tell which files it named.
func TestUploadThatMayBeRemovedIsKeptOrRefused(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.write("POST", "/files", "soon")
	f.write("POST", "/files", "late")
	other := f.otherSite()
	other.attach("m1", "soon")
	other.redact("m1")
	f.takeFrom(other)
	f.Files().Look(t.Context(), "default", "s")
	if f.serves("soon") || f.serves("late") {
		t.Error("a file is served that a redacted message may have named")
	}
	f.name("m2", "soon")
	f.wantFile("soon", true)
	f.wantFile("late", false)

	content := naming("late")
	for _, r := range [][3]string{{"POST", "", `{"id":"m3","role":"user","content":` + content + `}`}, {"PATCH", "/m2", `{"content":` + content + `}`}} {
		w := f.call(r[0], "/v1/spaces/default/sessions/s/messages"+r[1], r[2])
		if w.Code != 422 || !strings.Contains(w.Body.String(), "upload it again") {
			t.Errorf("%s that names the deleted file: %d %s", r[0], w.Code, w.Body)
		}
	}
	if page := f.call("GET", "/v1/spaces/default/sessions/s/messages", "").Body.String(); strings.Contains(page, idOf("late")) {
		t.Errorf("a refused message is stored: %s", page)
	}
	f.attach("m3", "late")
	f.wantFile("late", true)
}

func TestCopyStaysAwayFromANodeThatNeverSawItsMessage(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	other := f.otherSite()
	other.attach("m1", "scan")
	other.redact("m1")
	f.takeFrom(other)
	f.push("scan", nil)
	f.wantFile("scan", false)

	version, err := f.Held("default", "s")
	if err != nil {
		t.Fatal(err)
	}
	f.push("scan", nil)
	f.Files().Tidy("default", "s")
	f.push("scan", version.AppendBinary(nil)) // a client has uploaded it again
	f.Files().Look(t.Context(), "default", "s")
	f.Files().Look(t.Context(), "default", "s")
	f.wantFile("scan", true)
}

// The node has lost what it knew of the file in a restart, and no op names the file.
func TestValueWithoutAnOpWaitsForNoMessage(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	value := "causeway values " + strings.Repeat("0", 64) + "\n"
	f.push(value+"1", nil)
	f.write("POST", "/files", value+"2")
	f.Files().Look(t.Context(), "default", "s")
	if stray, uploaded := f.Files().Holds(fileOf(value+"1")), f.Files().Holds(fileOf(value+"2")); stray || !uploaded {
		t.Errorf("on the disk: the value %v, the upload %v; want only the upload", stray, uploaded)
	}

	f.push(value+"3", nil)
	f.say("m1")
	f.redact("m1")
	f.wantFile(value+"3", false) // also while the rule for spare files waits for an edge
}

func TestBackupLeavesOutARemovedFile(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.attach("m1", "redacted scan")
	f.attach("m2", "scan that is named again")
	f.redact("m1")
	f.redact("m2")
	f.name("m3", "scan that is named again")
	var saved bytes.Buffer
	if err := f.Backup(t.Context(), &saved, false); err != nil {
		t.Fatal(err)
	}
	if has := saved.String(); strings.Contains(has, "redacted scan") || !strings.Contains(has, "scan that is named again") {
		t.Error("want only the named file in the backup")
	}
}

// countingReader counts the records that are read.
type countingReader struct {
	session.Reader
	records *int
}

func (r countingReader) Get(key []byte) ([]byte, error) {
	*r.records++
	return r.Reader.Get(key)
}

func (r countingReader) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range r.Reader.Scan(prefix, from, reverse) {
			*r.records++
			if !yield(e, err) {
				return
			}
		}
	}
}

func TestReadOfAFileDoesNotScanTheSession(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.write("POST", "/files", "waiting")
	f.attach("m1", "named")
	f.attach("m2", "redacted")
	message := fmt.Sprintf(`{"role":"user","content":%q}`, idOf("mentioned"))
	for range 10 {
		f.write("POST", "/messages", `{"messages":[`+strings.Repeat(message+",", 99)+message+`]}`)
	}
	f.redact("m2")
	for content, want := range map[string]bool{"waiting": false, "named": false, "redacted": true, "unknown": true} {
		f.serves(content)
		f.say("after-" + content)
		records := 0
		err := f.View(func(r session.Reader) error {
			removed, err := f.Files().IsRemoved(countingReader{r, &records}, fileOf(content))
			if removed != want {
				t.Errorf("%s: removed %v, want %v", content, removed, want)
			}
			return err
		})
		t.Logf("%s: %d records", content, records)
		if err != nil || records > 12 {
			t.Errorf("%s: the second read took %d records of a session with 1,000 messages, %v", content, records, err)
		}
	}
	f.write("DELETE", "/messages/m1", "")
	f.name("m3", "redacted")
	if f.serves("named") || !f.serves("redacted") {
		t.Error("a read has missed a redaction or a new message")
	}
}

// The first upload was at another node, and this node has never fetched the file.
func TestUploadThatRepeatsAnotherNodesWaitsForItsMessage(t *testing.T) {
	t.Parallel()
	f, other := openFiles(t), openFilesNamed(t, "edge-2", node.Standalone{}, t.TempDir())
	other.attach("m1", "scan")
	f.takeFrom(other)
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
