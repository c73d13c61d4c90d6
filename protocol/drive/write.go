package drive

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Answer is what a write did and what its client is shown.
type Answer struct {
	session.Written
	Session  string            // that was written to: of a name that is used again the new one
	Grown    protocol.FeedHead // our feed now; note it with [Moved.Note] after the commit unless Replayed
	Document *session.Document // the session, for commands whose answer shows it; else nil
	Large    bool              // the session is too large to be shown here: call Show after the commit
	Tool     *session.Tool     // as it stands now, for claims of tool calls and their outcomes
}

// WriteIn is [replica.Replica.Write] and [Answer.Fill].
func WriteIn(tx session.Tx, rep *replica.Replica, now replica.Now, cmd session.Command) (a Answer, err error) {
	if a.Written, err = rep.Write(tx, now, cmd); err == nil {
		err = a.Fill(tx, cmd, rep.Origin())
	}
	return a, err
}

// Fill renders what the client of cmd is shown of what was written, in the same transaction.
// With a key the session is kept as it is shown, so that a retry gets the first answer again,
// not a later state; at another node a retry gets the present state.
func (a *Answer) Fill(tx session.Tx, cmd session.Command, origin vclock.Origin) (err error) {
	if err := a.Place(tx, cmd, origin); err != nil {
		return err
	}
	cmd.Session = a.Session
	if a.Document, a.Large, err = answerDocument(tx, cmd, a.Written); err != nil {
		return err
	}
	a.Tool, err = answerTool(tx, cmd, a.Written)
	return err
}

// Place says only where the command has written.
func (a *Answer) Place(r session.Reader, cmd session.Command, origin vclock.Origin) (err error) {
	a.Session = cmd.Session
	if len(a.Ops) > 0 { // of a name that is used again it is the new session
		a.Session = cmp.Or(a.Ops[len(a.Ops)-1].Session, cmd.Session)
	}
	a.Grown.Feed = protocol.Feed{Space: cmd.Space, Origin: origin}
	a.Grown.Head, err = replica.HeadOf(r, a.Grown.Feed)
	return err
}

// answerTool shows a tool call. A retry is shown how it stands now: who repeats
// a claim must learn that it is done.
func answerTool(r session.Reader, cmd session.Command, w session.Written) (*session.Tool, error) {
	if _, tool := shown(cmd.Do); !tool {
		return nil, nil
	}
	t, err := session.ToolOfOp(r, &w.Ops[0])
	return &t, err
}

// shown tells whether the answer to a write shows the session, or a tool call.
func shown(do session.Action) (document, tool bool) {
	switch do.(type) {
	case session.OpenSession, session.Move, session.PatchContext, session.AdjustContext, session.ClearSession,
		session.SetExpiry:
		return true, false
	case session.ClaimTool, session.CompleteTool:
		return false, true
	case session.Append, session.EditText, session.EditMessage, session.RedactMessage, session.EraseSession,
		session.ClearLate, session.CarryLate, session.ExpireSession, session.Import, session.Checkpoint:
	}
	return false, false
}

// Show puts the document of a large session into the answer, after the commit. Both may
// have more than the write: what others wrote since.
func (a *Answer) Show(r session.Reader, space string) error {
	doc, err := session.View(r, space, a.Session)
	if err != nil {
		return fmt.Errorf("the write is stored; view session %s: %w", a.Session, err)
	}
	a.Document = &doc
	a.Version, err = vclock.ParseRecord(doc.Version)
	return err
}

// answerDocument gives the session if the answer shows it, or reports that it is too
// large to be read now.
func answerDocument(tx session.Tx, cmd session.Command, w session.Written) (_ *session.Document, large bool, _ error) {
	if document, _ := shown(cmd.Do); !document {
		return nil, false, nil
	}
	if w.Replayed {
		kept, err := tx.Get(answerKey(cmd.Space, cmd.Session, cmd.Key))
		if err != nil {
			return nil, false, err
		}
		if kept != nil {
			var doc session.Document
			if err := json.Unmarshal(kept, &doc); err != nil {
				return nil, false, fmt.Errorf("kept answer of session %s: %w", cmd.Session, err)
			}
			return &doc, false, nil
		}
	}
	doc, err := session.ViewWithin(tx, cmd.Space, cmd.Session, MaxAnswerRecords)
	if err != nil {
		return nil, false, fmt.Errorf("view session %s: %w", cmd.Session, err)
	}
	if doc == nil || cmd.Key == "" || w.Replayed {
		return doc, doc == nil, nil
	}
	b, err := json.Marshal(doc)
	if err != nil {
		return nil, false, fmt.Errorf("keep answer of session %s: %w", cmd.Session, err)
	}
	if len(b) > MaxAnswerBytes {
		return doc, false, nil
	}
	return doc, false, tx.Put(answerKey(cmd.Space, cmd.Session, cmd.Key), b)
}

func answerPrefix(space, id string) []byte {
	return append(append(append(append([]byte("y/"), space...), 0), id...), 0)
}

func answerKey(space, id, key string) []byte { return append(answerPrefix(space, id), key...) }

// dropAnswers removes answers kept for retries in an erased session, at most
// PurgeBatch of them.
func dropAnswers(tx session.Tx, g replica.Gone) error {
	var keys [][]byte
	for e, err := range tx.Scan(answerPrefix(g.Space, g.Session), nil, false) {
		if err != nil {
			return err
		}
		if keys = append(keys, e.Key); len(keys) == PurgeBatch {
			break
		}
	}
	for _, k := range keys {
		if err := tx.Delete(k); err != nil {
			return err
		}
	}
	return nil
}
