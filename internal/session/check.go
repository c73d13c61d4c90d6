package session

import (
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// CheckCommand runs the checks that do not need the session. For a [PatchContext] it returns the parsed patch.
func CheckCommand(cmd *Command) (patch *ParsedPatch, err error) {
	if err := cmd.checkNames(); err != nil {
		return nil, err
	}
	do, patches := cmd.Do.(PatchContext)
	switch {
	case !patches:
		return nil, checkAction(cmd.Do)
	case cmd.Parsed.of(do.Patch):
		return cmd.Parsed, nil
	}
	return ParsePatch(do.Patch)
}

func (cmd *Command) checkNames() error {
	_, checkpoint := cmd.Do.(Checkpoint)
	_, request := cmd.Do.(EraseLabel)
	_, due := cmd.Do.(EraseDue)
	switch {
	case !ValidName(cmd.Space):
		return fmt.Errorf("space %.140q: %w", cmd.Space, ErrInvalid)
	case !ValidName(cmd.Session):
		return fmt.Errorf("session %.140q: %w", cmd.Session, ErrInvalid)
	case checkpoint != (cmd.Session == CheckpointSession):
		return fmt.Errorf("the name %s is for checkpoints, and no other is: %w", CheckpointSession, ErrInvalid)
	case (request || due) != (cmd.Session == ErasureSession):
		return fmt.Errorf("the name %s is for erasures by label, and no other is: %w", ErasureSession, ErrInvalid)
	case len(cmd.Actor) > MaxActorBytes || len(cmd.Subject) > MaxActorBytes:
		return &LimitError{Err: ErrTooBig, What: "actor", Got: max(len(cmd.Actor), len(cmd.Subject)), Max: MaxActorBytes}
	case len(cmd.Key) > MaxKeyBytes:
		return &LimitError{Err: ErrTooBig, What: "idempotency key", Got: len(cmd.Key), Max: MaxKeyBytes}
	case !utf8.ValidString(cmd.Actor) || !utf8.ValidString(cmd.Subject) || !utf8.ValidString(cmd.Key):
		return fmt.Errorf("actor or idempotency key is not UTF-8: %w", ErrInvalid)
	case cmd.Key == "" && cmd.Request != Digest{}:
		return fmt.Errorf("request digest without a key: %w", ErrInvalid)
	}
	return nil
}

func checkAction(do Action) error {
	switch do := do.(type) {
	case OpenSession:
		return do.check()
	case Append:
		return do.check()
	case EditMessage:
		return do.check()
	case AdjustContext:
		return do.check()
	case EditText:
		return do.check()
	case ClaimTool:
		return do.check()
	case CompleteTool:
		return do.check()
	case RecordApproval:
		return do.check()
	case Import:
		return do.check()
	case SetExpiry:
		return do.check()
	case PatchLabels:
		return Relabel{Set: do.Set, Remove: do.Remove}.validate()
	case EraseLabel:
		return do.check()
	case PatchContext, Move, RedactMessage, ExpireSession, EraseSession, ClearLate, ClearSession, CarryLate, Checkpoint, EraseDue:
		return nil
	}
	return fmt.Errorf("no action: %w", ErrInvalid)
}

func (do *OpenSession) check() error {
	switch {
	case do.Order > Chat:
		return fmt.Errorf("order %d: %w", do.Order, ErrInvalid)
	case do.TTL < 0 || do.TTL > maxTTL:
		return fmt.Errorf("idle time %v is not between 0 and %v: %w", do.TTL, maxTTL, ErrInvalid)
	case len(do.Labels) > MaxLabels:
		return &LimitError{Err: ErrTooBig, What: "labels", Got: len(do.Labels), Max: MaxLabels}
	case len(do.Context) > MaxOpBytes:
		return &LimitError{Err: ErrTooBig, What: "context", Got: len(do.Context), Max: MaxOpBytes}
	}
	for k, v := range do.Labels {
		switch {
		case len(k)+len(v) > MaxLabelBytes:
			return &LimitError{Err: ErrTooBig, What: "label", Got: len(k) + len(v), Max: MaxLabelBytes}
		case k == "" || !utf8.ValidString(k) || !utf8.ValidString(v):
			return fmt.Errorf("label without a name or not UTF-8: %w", ErrInvalid)
		}
	}
	return nil
}

// maxTTL is the longest idle time, about a hundred years.
const maxTTL = 100 * 366 * 24 * time.Hour

func (do *Append) check() error {
	switch n := len(do.Messages); {
	case n == 0:
		return fmt.Errorf("no messages: %w", ErrInvalid)
	case n > MaxAppendMessages:
		return &LimitError{Err: ErrBatchTooBig, What: "messages", Got: n, Max: MaxAppendMessages}
	}
	total := 0
	for i := range do.Messages {
		d := &do.Messages[i]
		if err := d.check("messages[" + strconv.Itoa(i) + "]"); err != nil {
			return err
		}
		put := PutOfDraft(d, "")
		total += PutSize(&put)
	}
	if total > MaxAppendBytes {
		return &LimitError{Err: ErrBatchTooBig, What: "messages together", Got: total, Max: MaxAppendBytes}
	}
	return nil
}

func (d *Draft) check(what string) error {
	put := PutOfDraft(d, "")
	switch n := PutSize(&put); {
	case n > MaxMessageBytes-MaxNameBytes: // the parent is not known yet
		return &LimitError{Err: ErrTooBig, What: what, Got: n, Max: MaxMessageBytes - MaxNameBytes}
	case len(d.Role) > MaxRoleBytes:
		return &LimitError{Err: ErrTooBig, What: what + ".role", Got: len(d.Role), Max: MaxRoleBytes}
	case d.Role == "" || !utf8.ValidString(d.Role):
		return fmt.Errorf("%s.role is empty or not UTF-8: %w", what, ErrInvalid)
	case d.ID != "" && (!ValidName(d.ID) || ReservedID(d.ID)):
		return fmt.Errorf("%s.id %.140q: %w", what, d.ID, ErrInvalid)
	case !utf8.ValidString(d.Name) || !utf8.ValidString(d.ToolCallID):
		return fmt.Errorf("%s.name or tool_call_id is not UTF-8: %w", what, ErrInvalid)
	}
	if len(d.More) > 0 && d.More[0] != '{' {
		return fmt.Errorf("%s.more is no object: %w", what, ErrInvalid)
	}
	return checkWritten(what, part{"content", d.Content}, part{"tool_calls", d.ToolCalls}, part{"metadata", d.Metadata},
		part{"more", d.More})
}

type part struct {
	name  string
	value []byte
}

// checkWritten is checkParts for new writes. It also refuses unpaired surrogates, which ops of earlier releases may have.
func checkWritten(what string, parts ...part) error {
	for _, p := range parts {
		if modelapi.Half(p.value) >= 0 {
			return fmt.Errorf("%s.%s has half of a surrogate pair: %w", what, p.name, ErrInvalid)
		}
	}
	return checkParts(what, parts...)
}

// checkParts checks the JSON members of a message, and skips absent ones.
func checkParts(what string, parts ...part) error {
	for _, p := range parts {
		if len(p.value) == 0 {
			continue
		}
		if err := checkJSON(p.value); err != nil {
			return fmt.Errorf("%s.%s: %w", what, p.name, err)
		}
	}
	return nil
}

func (do *EditMessage) check() error {
	switch n := len(do.Content) + len(do.Metadata); {
	case do.Pin != nil && n > 0:
		return fmt.Errorf("a pin beside content or metadata: %w", ErrInvalid)
	case do.Pin == nil && len(do.Content) == 0:
		return fmt.Errorf("no content: %w", ErrInvalid)
	case n > MaxMessageBytes:
		return &LimitError{Err: ErrTooBig, What: "content", Got: n, Max: MaxMessageBytes}
	}
	return checkWritten("message", part{"content", do.Content}, part{"metadata", do.Metadata})
}

func (do *AdjustContext) check() error {
	switch n := len(do.Changes); {
	case n == 0:
		return fmt.Errorf("no changes: %w", ErrInvalid)
	case n > MaxLeaves:
		return &LimitError{Err: ErrTooBig, What: "changes", Got: n, Max: MaxLeaves}
	}
	for i := range do.Changes {
		c := &do.Changes[i]
		switch {
		case len(c.Path) > MaxPathBytes:
			return &LimitError{Err: ErrTooBig, What: fmt.Sprintf("ops[%d].path", i), Got: len(c.Path), Max: MaxPathBytes}
		case !validPath(c.Path):
			return fmt.Errorf("ops[%d].path %.80q is no JSON pointer of a member: %w", i, c.Path, ErrInvalid)
		case c.Kind > SetRemove:
			return fmt.Errorf("ops[%d] of kind %d: %w", i, c.Kind, ErrInvalid)
		case c.Kind == CounterAdd && len(c.Value) == 0:
			continue
		case c.Kind == CounterAdd || c.By != 0:
			return fmt.Errorf("ops[%d] has both an amount and a value: %w", i, ErrInvalid)
		case len(c.Value) > MaxOpBytes:
			return &LimitError{Err: ErrTooBig, What: fmt.Sprintf("ops[%d].value", i), Got: len(c.Value), Max: MaxOpBytes}
		}
		if err := checkJSON(c.Value); err != nil {
			return fmt.Errorf("ops[%d].value: %w", i, err)
		}
	}
	return nil
}
