package session

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Import writes the items of a [Copy] that the session lacks, with their original dates and authors, in any state of the session.
// Existing messages stay unchanged, so an import can be repeated. It writes ordinary ops: concurrent values become concurrent ops.
//
// HAZARD: the caller chooses the author of each item. Allow it only to clients that migrate whole conversations.
type Import struct {
	// Open opens the session if there is none. A session with a different opening gives ErrSessionExists.
	Open     *ImportedOpening
	Messages []ImportedMessage
	// Changes with the same target, such as two values of one path, must be in the same Import.
	Changes []CopiedChange
	// Updated is the time of the last write that the session should show.
	Updated time.Time
}

func (Import) isAction() {}

// ImportedOpening is the deciding opening of an imported session.
type ImportedOpening struct {
	Said
	Order  Order
	TTL    time.Duration
	Timed  bool // TTL was given, even if it is zero (never)
	Labels map[string]string

	RemovedLabels []string // see [RemovedLabels]
}

// ImportedMessage is a message to import. Its ID may be a generated one. A nil Parent means the root.
type ImportedMessage struct {
	Draft
	Record MessageRecord
	Edited bool // the copy has an edit, so other content under this id is not an error
}

// Imported counts what an [Import] wrote.
type Imported struct {
	Opened   bool `json:"opened"`
	Messages int  `json:"messages"`
	Changes  int  `json:"changes"`
	// Removed is a pointer, so that the type stays comparable.
	Removed *[]string `json:"removed,omitempty" doc:"ids of the messages that were skipped because they are redacted, compacted or cleared"`
}

func (do *Import) check() error {
	if do.Open != nil {
		open := OpenSession{Order: do.Open.Order, TTL: do.Open.TTL, Labels: do.Open.Labels}
		if err := errors.Join(open.check(), do.Open.check("session")); err != nil {
			return err
		}
		for keys := range slices.Chunk(do.Open.RemovedLabels, MaxLabels) {
			if err := (Relabel{Set: do.Open.Labels, Remove: keys}).validate(); err != nil {
				return fmt.Errorf("session.removed_labels: %w", err)
			}
		}
	}
	if n := len(do.Messages); n > MaxBatchMessages {
		return &LimitError{Err: ErrTooBig, What: "messages", Got: n, Max: MaxBatchMessages}
	}
	total := 0
	for i := range do.Messages {
		msg, what := &do.Messages[i], fmt.Sprintf("messages[%d]", i)
		if err := CheckImportedMessage(msg, what); err != nil {
			return err
		}
		put := PutOfDraft(&msg.Draft, "")
		total += PutSize(&put)
	}
	if total > MaxBatchBytes {
		return &LimitError{Err: ErrTooBig, What: "messages together", Got: total, Max: MaxBatchBytes}
	}
	if n := len(do.Changes); n > MaxLeaves {
		return &LimitError{Err: ErrTooBig, What: "changes", Got: n, Max: MaxLeaves}
	}
	for i := range do.Changes {
		if err := do.Changes[i].check(fmt.Sprintf("changes[%d]", i)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Said) check(what string) error {
	if _, ok := SaidStamp(s); !ok {
		return fmt.Errorf("%s: at or clock is none that can be: %w", what, ErrInvalid)
	}
	if !validText(s.Actor, MaxActorBytes) || !validText(s.Subject, MaxActorBytes) || !validText(s.Op, MaxKeyBytes-len(ImportedPrefix)) {
		return fmt.Errorf("%s: actor, subject or op is too long or not UTF-8: %w", what, ErrInvalid)
	}
	return nil
}

// CheckImportedMessage validates a message. what names it in errors.
func CheckImportedMessage(msg *ImportedMessage, what string) error {
	draft := msg.Draft
	if ReservedID(draft.ID) {
		draft.ID = ""
	}
	if !ValidName(msg.ID) || len(msg.ID) > MaxNameBytes-len(ImportedID("")) {
		return fmt.Errorf("%s.id is %.140q: %w", what, msg.ID, ErrInvalid)
	}
	if !validText(msg.Record.Key, MaxKeyBytes) {
		return fmt.Errorf("%s: key is too long or not UTF-8: %w", what, ErrInvalid)
	}
	return errors.Join(draft.check(what), msg.Record.check(what))
}

func (c *CopiedChange) check(what string) error {
	if c.State != "" {
		if _, ok := StateOf(c.State); !ok {
			return fmt.Errorf("%s.state is %.40q: %w", what, c.State, ErrInvalid)
		}
	}
	if _, err := CopiedLeaves(c); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if _, err := CopiedDeadline(c); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if adjust := (&Adjust{CopiedAdjustments(c)}); adjust.validate() != nil {
		return fmt.Errorf("%s: %w: %w", what, adjust.validate(), ErrInvalid)
	}
	if c.Open != nil {
		if _, err := CopiedOpen(c.Open); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
	if err := (Relabel{Set: c.Labels}).validate(); err != nil {
		return fmt.Errorf("%s.labels: %w", what, err)
	}
	if e := c.Edit; e != nil {
		if err := checkParts(what, part{"content", e.Content}, part{"metadata", e.Metadata}); err != nil {
			return err
		}
	}
	return c.Said.check(what)
}

// CopiedLeaves returns what the change writes into the context.
func CopiedLeaves(c *CopiedChange) ([]Leaf, error) {
	var list []Leaf
	for _, path := range slices.Sorted(maps.Keys(c.Set)) {
		if err := checkJSON(c.Set[path]); err != nil {
			return nil, fmt.Errorf("%.80s: %w", path, err)
		}
		value, err := CanonicalJSON(c.Set[path])
		if err != nil {
			return nil, err
		}
		list = append(list, Leaf{Path: path, Value: value})
	}
	for _, path := range c.Unset {
		list = append(list, Leaf{Path: path, Deleted: true})
	}
	if err := validLeaves(list); err != nil {
		return nil, fmt.Errorf("%w: %w", err, ErrInvalid)
	}
	return list, nil
}

// CopiedAdjustments returns what the change adds to counters and sets.
func CopiedAdjustments(c *CopiedChange) []Adjustment {
	var list []Adjustment
	for _, path := range slices.Sorted(maps.Keys(c.Add)) {
		list = append(list, Adjustment{Kind: CounterAdd, Path: path, By: c.Add[path]})
	}
	for _, path := range slices.Sorted(maps.Keys(c.Insert)) {
		for _, value := range c.Insert[path] {
			if text, err := CanonicalJSON(value); err == nil {
				value = text
			}
			list = append(list, Adjustment{Kind: SetInsert, Path: path, Value: value})
		}
	}
	return list
}

// CopiedOpen converts an exported opening to the body of an op.
func CopiedOpen(o *CopiedOpening) (Open, error) {
	x := Open{Labels: o.Labels}
	if o.Order == Chat.String() {
		x.Order = Chat
	}
	if o.TTL != "" {
		ttl, err := time.ParseDuration(o.TTL)
		if err != nil {
			return x, fmt.Errorf("ttl is %.40q: %w", o.TTL, ErrInvalid)
		}
		if x.TTL, err = WholeMillis(ttl); err != nil {
			return x, err
		}
	}
	if err := x.validate(); err != nil {
		return x, fmt.Errorf("%w: %w", err, ErrInvalid)
	}
	return x, nil
}

// Prefixes of the targets that [CopiedChange.Things] returns.
const (
	ThingPath    = "p"
	ThingMessage = "m"
	ThingState   = "s"
	ThingLabel   = "l"
)

// Things returns the targets of a change: paths of the context, labels, the content of a message, or the state. Changes of a copy that
// share a target must be in the same [Import].
func (c *CopiedChange) Things() []string {
	var list []string
	for path := range c.Set {
		list = append(list, ThingPath+path)
	}
	for _, path := range c.Unset {
		list = append(list, ThingPath+path)
	}
	for key := range c.Labels {
		list = append(list, ThingLabel+key)
	}
	if c.Edit != nil {
		list = append(list, ThingMessage+c.Edit.Message)
	}
	if c.State != "" {
		list = append(list, ThingState)
	}
	return list
}
