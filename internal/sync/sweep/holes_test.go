package sweep

import (
	"testing"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/vclock"
)

// missingQuestion returns three nodes with the session "s". The asker has written a question, which only the editor has got.
func missingQuestion(t *testing.T) (core, asker, editor *syncfixture.Peer, asked vclock.Vector) {
	t.Helper()
	core, asker, editor = syncfixture.NewPeer(t, "core"), syncfixture.NewPeer(t, "asker"), syncfixture.NewPeer(t, "editor")
	core.Must("s", session.OpenSession{})
	asker.TakeAll(core)
	question := syncfixture.Say("question")
	question.Messages[0].ID = "q"
	asked = asker.Must("s", question).Version
	editor.TakeAll(asker)
	return core, asker, editor, asked
}

// A clearing has seen an edit, but not its message. The message stays, and so does the edit.
func TestClearingKeepsTheEditOfAMissingMessage(t *testing.T) {
	t.Parallel()
	core, asker, editor, _ := missingQuestion(t)
	editor.Must("s", session.EditMessage{ID: "q", Content: []byte(`"corrected"`)})
	core.MustIngest(editor.All(editor.Feed())...)
	release(core, "s")
	core.Must("s", session.ClearSession{})
	runFor(core, 0, true)
	wantShown(core, "", 1, 0)

	core.TakeAll(asker)
	editor.TakeAll(core)
	for _, p := range []*syncfixture.Peer{core, editor} {
		runFor(p, 0, true)
		wantShown(p, "corrected", 0, 0)
	}
}

func TestTextEditIsRetriedInASessionWithAGap(t *testing.T) {
	t.Parallel()
	for _, withBase := range []bool{false, true} {
		core, _, editor, asked := missingQuestion(t)
		do := session.EditText{Name: "notes", Edits: []text.Edit{{Ins: "shelf 3"}}}
		if withBase {
			do.Base = &asked
			editor.MustView(func(r session.Reader) (err error) {
				do.Seal, err = session.SealOf(r, syncfixture.Space, asked)
				return err
			})
		}
		edit := session.Command{Session: "s", Key: "k", Do: do}
		if first, err := editor.Write(edit); err != nil || first.Seal == "" {
			t.Fatalf("with base %v: the first try has the seal %q, %v", withBase, first.Seal, err)
		}
		core.MustIngest(editor.All(editor.Feed())...)
		release(core, "s")
		if again, err := core.Write(edit); err != nil || !again.Replayed || again.Seal != "" {
			t.Errorf("with base %v: the retry gives %+v, %v; want the first answer without a seal", withBase, again, err)
		}
	}
}

// A node has a message, and catches up with a node that has emptied the message's edit. The redaction comes last.
func TestEmptiedEditHidesTheTextThatItReplaced(t *testing.T) {
	t.Parallel()
	core, asker, editor, _ := missingQuestion(t)
	editor.Must("s", session.EditMessage{ID: "q", Content: []byte(`"corrected"`)})
	core.TakeAll(editor)
	core.Must("s", session.RedactMessage{ID: "q"})
	runFor(core, 0, true)

	shown := func() (msg session.Message) {
		asker.MustView(func(r session.Reader) (err error) {
			msg, err = views.MessageByID(r, syncfixture.Space, "s", "q")
			return err
		})
		return msg
	}
	asker.MustIngest(core.All(editor.Feed())...)
	if msg := shown(); msg.Content != nil || !msg.Redacted || msg.EditedAt != nil {
		t.Errorf("before the redaction the message is %+v, want no text and no time of a redaction", msg)
	}
	asker.TakeAll(core)
	if msg := shown(); !msg.Redacted || msg.EditedAt == nil || asker.Digest().Sum != core.Digest().Sum {
		t.Errorf("after the redaction the message is %+v, want the time of the redaction, and equal digests", msg)
	}
}
