package memories

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// Writer is a commit in the making. Reads see what was written in it before.
type Writer struct {
	session.Reader
	// Write carries out a command, and returns the stored session that got it.
	Write func(session.Command) (id string, _ session.Written, _ error)
}

// Choice selects the message to remember. One of the fields is set.
type Choice struct {
	Message string `json:"message,omitempty" doc:"the id of a message of the user or the assistant"`
	Words   string `json:"words,omitempty" doc:"in place of message: the latest message of the user that has these words, among the last 100"`
}

// SearchedMessages is how many of the last messages [Choice].Words looks at.
const SearchedMessages = 100

// ErrNotHers says that a client may not use the memories of a message's person.
var ErrNotHers = errors.New("the token may not use this person's memories")

// Remember pins a message of the session of cmd for its person. A message that is remembered already stays as it is.
// cmd gives the author and the idempotency key.
func Remember(w Writer, cmd session.Command, choice Choice, by Caller) (Memory, error) {
	head, err := session.ShownHead(w, cmd.Space, cmd.Session)
	if err != nil {
		return Memory{}, err
	}
	src := &session.Source{Reader: w.Reader, Space: cmd.Space, Session: cmd.Session, Head: head}
	made, put, err := memoryOf(src, choice)
	if err != nil {
		return Memory{}, err
	}
	names, err := askerOf(src, &put, by)
	if err != nil {
		return Memory{}, err
	}
	if !by.MayUse(names[0]) {
		return Memory{}, ErrNotHers
	}
	list, err := Read(w, cmd.Space, names[0])
	if err != nil {
		return Memory{}, err
	}
	if at := slices.IndexFunc(list.Memories, made.hasSameSource); at >= 0 {
		return list.Memories[at], nil
	}
	if n := len(list.Memories) + 1; n > MaxMemories {
		return Memory{}, &session.LimitError{Err: session.ErrTooBig, What: "memories of one person", Got: n, Max: MaxMemories}
	}
	if n := list.Bytes + len(made.Text); n > MaxBytes {
		return Memory{}, &session.LimitError{Err: session.ErrTooBig, What: "text of one person's memories", Got: n, Max: MaxBytes}
	}
	made.ID, err = store(w, cmd, names, &made)
	return made, err
}

// memoryOf returns the memory of a chosen message without an id, and the op that has put the message.
func memoryOf(src *session.Source, choice Choice) (m Memory, put session.Op, err error) {
	id := choice.Message
	if id == "" {
		if id, err = latestWith(src, choice.Words); err != nil {
			return m, put, err
		}
	}
	shown, err := readSource(src, id)
	switch {
	case err != nil:
		return m, put, err
	case shown == nil:
		return m, put, fmt.Errorf("message %.140q: %w", id, session.ErrNoMessage)
	case shown.redacted:
		return m, put, session.ErrMessageRedacted
	case shown.isLarge:
		return m, put, &session.LimitError{Err: session.ErrTooBig, What: "text of one person's memories", Got: MaxBytes + 1, Max: MaxBytes}
	case shown.text == "" || shown.role != modelapi.User && shown.role != modelapi.Assistant:
		return m, put, fmt.Errorf("a memory needs a message of the user or the assistant, with text: %w", session.ErrInvalid)
	}
	source := Source{Session: src.Session, Message: shown.id, Role: shown.role, At: shown.puts[0].Stamp.Time().UTC()}
	m = Memory{Text: shown.text, Source: source, stored: record{Pinned: true, Source: source, Edited: shown.edited}}
	m.Source.Session, _ = session.NameOf(src.Session)
	return m, shown.puts[0], nil
}

// latestWith returns the id of the user's latest message that has some words.
func latestWith(src *session.Source, words string) (string, error) {
	last, _, err := views.Messages(src.Reader, src.Space, src.Session, session.Query{Tail: true, Limit: SearchedMessages})
	if err != nil {
		return "", err
	}
	plain := func(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }
	for i := range slices.Backward(last) {
		role, text := textOf(&last[i])
		if role == modelapi.User && plain(words) != "" && strings.Contains(plain(text), plain(words)) {
			return last[i].ID, nil
		}
	}
	return "", fmt.Errorf("no recent message of the user has these words: %w", session.ErrNoMessage)
}

func textOf(msg *session.Message) (role, text string) {
	read := modelapi.Read(session.StoredMessage(msg))
	var texts []string
	for _, part := range read.Parts {
		if part.Kind == modelapi.Text {
			texts = append(texts, part.Text)
		}
	}
	return read.Role, strings.Join(texts, "\n")
}

// sourceMessage is a message as its memories need it.
type sourceMessage struct {
	id, role, text    string
	puts              []session.Op // a retry at another node puts a message twice
	edited            uint64       // see [editTime]
	redacted, isLarge bool
}

// readSource returns nil if the session has no such message.
func readSource(src *session.Source, id string) (*sourceMessage, error) {
	if !session.ValidName(id) {
		return nil, nil
	}
	id, err := src.Survivor(id)
	if err != nil {
		return nil, err
	}
	at, live, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id)
	if !live || err != nil {
		return nil, err
	}
	shown := &sourceMessage{id: id}
	for _, dot := range at.Puts {
		op, _, err := session.OpAt(src.Reader, src.Space, dot)
		if err != nil {
			return nil, err
		}
		shown.puts = append(shown.puts, op)
	}
	edits, err := session.EditsAt(src.Reader, src.Space, src.Session, id)
	if err != nil {
		return nil, err
	}
	msg, err := views.MessageByID(src.Reader, src.Space, src.Session, id)
	if err != nil {
		return nil, err
	}
	shown.redacted, shown.edited = edits.Redacted || msg.Redacted, editTime(&edits)
	shown.role, shown.text = textOf(&msg)
	for line := range strings.Lines(shown.text) {
		for range large.Refs(session.MustEncode(strings.TrimSuffix(line, "\n"))) {
			shown.isLarge = true
		}
	}
	return shown, nil
}

// editTime returns a number that grows with each later edit of a message, and is 0 without one.
func editTime(edits *session.StoredEdits) uint64 {
	content, _ := edits.Content.Shown()
	return content.Stamp.Wall<<8 | uint64(min(content.Stamp.Logical, 255))
}

// store writes a memory into the session of its person, and returns its id.
func store(w Writer, by session.Command, names []string, m *Memory) (id string, err error) {
	cmd := session.Command{Space: by.Space, Actor: by.Actor, Subject: by.Subject}
	if cmd.Session, err = session.Locate(w, cmd.Space, session.MemorySession(names[0])); err != nil {
		return "", err
	}
	head, err := session.HeadAt(w, cmd.Space, cmd.Session)
	if err != nil {
		return "", err
	}
	if head == nil || !head.Visible() { // all sites open it alike, so that concurrent openings are no conflict
		cmd.Do = session.OpenSession{Renew: true, Labels: map[string]string{session.UserLabel: names[0], "kind": "memories"}}
		if cmd.Session, _, err = w.Write(cmd); err != nil {
			return "", err
		}
	}
	put := cmd
	put.Key, put.KeyToo, put.Request = by.Key, by.KeyToo, by.Request
	put.Do = session.Append{Messages: []session.Draft{{Role: role, Parent: new(""), Content: session.MustEncode(m.Text), Metadata: session.MustEncode(m.stored)}}}
	_, written, err := w.Write(put)
	if err != nil {
		return "", err
	}
	if written.Replayed { // the session lacks the memory of the first try, so somebody has removed it since
		return "", fmt.Errorf("the memory was removed: %w", session.ErrMessageRedacted)
	}

	// The label comes second, so that no node takes it for a leftover. Her further names let each erasure of her find the session.
	labels := map[string]string{session.SourceKey(m.stored.Source.Session): session.SourceValue}
	for _, name := range names[1:] {
		if name != names[0] {
			labels[session.AliasPrefix+session.AskerTag(name)] = name
		}
	}
	cmd.Do = session.PatchLabels{Set: labels}
	_, _, err = w.Write(cmd)
	return session.MessageID(&written.Ops[len(written.Ops)-1]), err
}

// Forget removes one memory of a person. cmd gives the space and the author. Removing a memory twice is no error.
func Forget(w Writer, by session.Command, person, id string) error {
	holder, err := session.Locate(w, by.Space, session.MemorySession(person))
	if err != nil {
		return err
	}
	stored, head, err := readStored(w, by.Space, holder)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(stored, func(m Memory) bool { return m.ID == id })
	if at < 0 {
		if head != nil && session.ValidName(id) {
			src := session.Source{Reader: w.Reader, Space: by.Space, Session: holder, Head: head}
			if removal, err := src.SettlingRemoval(id); removal != nil || err != nil {
				return err
			}
		}
		return fmt.Errorf("memory %.140q among those of %.80q: %w", id, person, session.ErrNoMessage)
	}
	cmd := session.Command{Space: by.Space, Session: holder, Actor: by.Actor, Subject: by.Subject}
	for _, cmd := range removing(cmd, head, stored, stored[at].hasSameSource) {
		if _, _, err := w.Write(cmd); err != nil {
			return err
		}
	}
	return nil
}

// removing returns the commands that remove some memories, and the labels of the sources from which none is left.
func removing(cmd session.Command, head *session.Head, stored []Memory, goes func(Memory) bool) (cmds []session.Command) {
	var ids []string
	needed := map[string]bool{}
	for _, m := range stored {
		if goes(m) {
			ids = append(ids, m.ID)
		} else {
			needed[session.SourceKey(m.stored.Source.Session)] = true
		}
	}
	if len(ids) > 0 {
		removal := cmd
		removal.Do = session.ClearSession{}
		removal.Rewrite = &session.Rewrite{Compacts: true, Settles: true, Replaces: ids, Survivors: make([]string, len(ids))}
		cmds = append(cmds, removal)
	}
	unused := slices.DeleteFunc(session.SortedKeys(head.AllLabels()), func(key string) bool { return !session.IsSourceKey(key) || needed[key] })
	if len(unused) > 0 {
		cmd.Do = session.PatchLabels{Remove: unused[:min(len(unused), session.MaxLabels)]}
		cmds = append(cmds, cmd)
	}
	return cmds
}
