package session

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// ValidName reports whether s can name a space, a session or a message:
// [A-Za-z0-9][A-Za-z0-9._~:-]{0,127}.
func ValidName(s string) bool {
	if s == "" || len(s) > MaxNameBytes {
		return false
	}
	for i := range len(s) {
		if nameBytes[s[i]] == 0 {
			return false
		}
	}
	return nameBytes[s[0]] == anywhere
}

// Positions in a name at which a byte is allowed.
const (
	notFirst = 1
	anywhere = 2
)

// nameBytes has the allowed positions of each byte; 0 means none. It is a table because each step checks the five names of an op.
var nameBytes = func() (table [256]uint8) {
	for _, c := range "._~:-" {
		table[c] = notFirst
	}
	for _, c := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" {
		table[c] = anywhere
	}
	return table
}()

// ReservedID reports whether s looks like a message id that nodes make
// themselves: the id of a keyed message, or the dot of an op.
func ReservedID(s string) bool {
	if strings.HasPrefix(s, keyedPrefix) {
		return true
	}
	dot, err := vclock.ParseDot(s)
	return err == nil && strings.Contains(string(dot.Origin), "~")
}

// ValidateOp runs the checks that the encoder and the decoder share, beyond the wire format.
func ValidateOp(op *Op) error {
	switch {
	case !ValidName(string(op.Dot.Origin)) || len(op.Dot.Origin) > vclock.MaxOriginBytes:
		return fmt.Errorf("origin %.40q", op.Dot.Origin)
	case op.Dot.Seq == 0:
		return errors.New("op number zero")
	case !ValidName(op.Space):
		return fmt.Errorf("space %.40q", op.Space)
	case !ValidName(op.Session):
		return fmt.Errorf("session %.40q", op.Session)
	case op.Deps.Covers(op.Dot):
		return fmt.Errorf("op %v depends on itself", op.Dot)
	case op.Base > op.Deps.At(op.Dot.Origin):
		return fmt.Errorf("op %v does not depend on its base", op.Dot)
	case op.Stamp.Wall > clocksync.MaxWall || op.Stamp.Trust > clocksync.Synced:
		return fmt.Errorf("stamp %v", op.Stamp)
	case op.Clock.Wall > clocksync.MaxWall || op.Clock.Trust != clocksync.Unsynced:
		return fmt.Errorf("stamp %v of the clock", op.Clock)
	case !validText(op.Actor, MaxActorBytes) || !validText(op.Subject, MaxActorBytes):
		return errors.New("actor is too long or not UTF-8")
	case !validText(op.Key, MaxKeyBytes):
		return errors.New("key is too long or not UTF-8")
	case op.Key == "" && (op.KeyIndex != 0 || op.Request != Digest{}):
		return errors.New("key index or request without a key")
	}
	return validBody(op.Body)
}

func validText(s string, most int) bool { return len(s) <= most && utf8.ValidString(s) }

// validBody checks a body. It refuses pointers to bodies, which no other code handles.
func validBody(body Body) error {
	switch x := body.(type) {
	case Open:
		return x.validate()
	case Transition:
		if x.To > Ended {
			return fmt.Errorf("state %d", x.To)
		}
		return nil
	case Put:
		return x.validate()
	case Edit:
		if !ValidName(x.Message) || len(x.Content) == 0 || len(x.Content)+len(x.Metadata) > MaxMessageBytes {
			return errors.New("edit without message or content, or too big")
		}
		return nil
	case Redact:
		if !ValidName(x.Message) {
			return errors.New("redaction without message")
		}
		return nil
	case Remove:
		return x.validate()
	case Saw:
		return x.validate()
	case Set:
		return validLeaves(x.Leaves)
	case Adjust:
		return x.validate()
	case TextEdit:
		return x.validate()
	case Claim:
		return x.validate()
	case Complete:
		return x.validate()
	case Deadline:
		if x.After < 0 || x.After%time.Millisecond != 0 || x.Never && x.After != 0 {
			return fmt.Errorf("deadline after %v", x.After)
		}
		if x.Unused < 0 || x.Unused%time.Millisecond != 0 || x.Unused != 0 && !x.Never {
			return fmt.Errorf("deadline after %v without use", x.Unused)
		}
		return nil
	case Checkpoint:
		return x.validate()
	case Relabel:
		return x.validate()
	case LabelErasure:
		return x.validate()
	case Erase:
		if validDot(x.Cause, true) != nil {
			return errors.New("the cause of an erasure is no op")
		}
		return nil
	case Expire, Erased:
		return nil
	case Unknown:
		if x.Kind <= fieldLast || x.Kind > fieldBodyMax {
			return fmt.Errorf("unknown body of known kind %d", x.Kind)
		}
		return nil
	}
	return errors.New("op without body")
}

func (x *Open) validate() error {
	switch {
	case x.After > AfterExpiry || x.Knew.Inherited > clocksync.MaxWall:
		return errors.New("opening of no known kind, or with a wrong time")
	case x.Order > Chat:
		return fmt.Errorf("order %d", x.Order)
	case x.TTL < 0 || x.TTL%time.Millisecond != 0:
		return fmt.Errorf("idle time %v is not whole milliseconds", x.TTL)
	case len(x.Labels) > MaxLabels:
		return fmt.Errorf("%d labels", len(x.Labels))
	}
	for k, v := range x.Labels {
		if k == "" || len(k)+len(v) > MaxLabelBytes || !utf8.ValidString(k) || !utf8.ValidString(v) {
			return errors.New("a label is empty, too long or not UTF-8")
		}
	}
	return cmp.Or(x.Knew.validate(), validLeaves(x.Context))
}

func (x *Put) validate() error {
	switch {
	case x.ID != "" && (!ValidName(x.ID) || ReservedID(x.ID)):
		return fmt.Errorf("message id %.40q", x.ID)
	case x.Parent != "" && !ValidName(x.Parent):
		return fmt.Errorf("parent id %.40q", x.Parent)
	case x.Role == "" || !validText(x.Role, MaxRoleBytes):
		return errors.New("role is empty, too long or not UTF-8")
	case !utf8.ValidString(x.Name) || !utf8.ValidString(x.ToolCallID):
		return errors.New("name or tool call id is not UTF-8")
	case x.CallOf != "" && !ValidName(x.CallOf) || x.CallOf == "" && x.CallIndex != 0 || x.CallIndex >= MaxCalls:
		return fmt.Errorf("call %d of message %.40q", x.CallIndex, x.CallOf)
	case x.Epoch > maxEpoch:
		return fmt.Errorf("epoch %d of the owner", x.Epoch)
	case PutSize(x) > MaxMessageBytes:
		return fmt.Errorf("message of %d bytes", PutSize(x))
	}
	return nil
}

// PutSize returns the bytes of a message that count against [MaxMessageBytes].
func PutSize(x *Put) int {
	return len(x.ID) + len(x.Parent) + len(x.Role) + len(x.Name) + len(x.ToolCallID) +
		len(x.Content) + len(x.ToolCalls) + len(x.Metadata) + len(x.More)
}

func validLeaves(leaves []Leaf) error {
	if len(leaves) > MaxLeaves {
		return fmt.Errorf("%d leaves", len(leaves))
	}
	seen := make(map[string]struct{}, len(leaves))
	for i := range leaves {
		l := &leaves[i]
		if !validPath(l.Path) {
			return fmt.Errorf("leaf path %.40q", l.Path)
		}
		if _, twice := seen[l.Path]; twice {
			return fmt.Errorf("leaf %.40q twice", l.Path)
		}
		seen[l.Path] = struct{}{}
		if l.Deleted != (len(l.Value) == 0) || !l.Deleted && !validLeaf(l.Value) {
			return fmt.Errorf("value of leaf %.40q", l.Path)
		}
	}
	return nil
}

func (x *Adjust) validate() error {
	if len(x.Changes) > MaxLeaves {
		return fmt.Errorf("%d adjustments", len(x.Changes))
	}
	for i := range x.Changes {
		c := &x.Changes[i]
		switch {
		case !validPath(c.Path):
			return fmt.Errorf("path %.40q", c.Path)
		case c.Kind == CounterAdd && len(c.Value) == 0:
		case (c.Kind == SetInsert || c.Kind == SetRemove) && c.By == 0 && validValue(c.Value):
		default:
			return fmt.Errorf("adjustment of kind %d at %.40q", c.Kind, c.Path)
		}
	}
	return nil
}

// validPath reports whether p is a JSON pointer (RFC 6901) of a member.
func validPath(p string) bool {
	if p == "" || p[0] != '/' || !validText(p, MaxPathBytes) || strings.Count(p, "/") > MaxJSONDepth {
		return false
	}
	for i := strings.IndexByte(p, '~'); i >= 0; {
		if i+1 >= len(p) || p[i+1] != '0' && p[i+1] != '1' {
			return false
		}
		n := strings.IndexByte(p[i+1:], '~')
		if n < 0 {
			break
		}
		i += 1 + n
	}
	return true
}

// validLeaf reports whether b can be the value of a leaf: an object with
// members is no leaf.
func validLeaf(b []byte) bool { return validValue(b) && (b[0] != '{' || string(b) == "{}") }

// validValue reports whether b is JSON that we store: well formed, UTF-8, not
// too deep.
func validValue(b []byte) bool { return checkJSON(b) == nil }

// WholeMillis rounds an idle time up to whole milliseconds, the unit in ops.
func WholeMillis(d time.Duration) (time.Duration, error) {
	if d < 0 || d > math.MaxInt64-time.Millisecond {
		return 0, fmt.Errorf("idle time %v: %w", d, ErrInvalid)
	}
	return (d + time.Millisecond - 1).Truncate(time.Millisecond), nil
}

func validDot(d vclock.Dot, optional bool) error {
	if optional && d == (vclock.Dot{}) {
		return nil
	}
	if !ValidName(string(d.Origin)) || len(d.Origin) > vclock.MaxOriginBytes || d.Seq == 0 {
		return fmt.Errorf("dot %.40q %d", d.Origin, d.Seq)
	}
	return nil
}
