package parse

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
)

// Opening is the body of a call that opens a session.
type Opening struct {
	ID   string
	Open session.OpenSession
}

// Open reads the body that opens a session, which may be empty.
func Open(b []byte) (Opening, error) {
	var o Opening
	if len(bytes.TrimSpace(b)) == 0 {
		return o, nil
	}
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "id":
			if o.ID, err = rd.String(v, name); err == nil {
				err = CheckSession(o.ID, name)
			}
		case "order":
			o.Open.Order, err = rd.order(v)
		case "ttl":
			o.Open.TTL, err = rd.ttl(v, name)
		case "labels":
			o.Open.Labels, err = rd.labels(v)
		case "context":
			if v[0] != '{' {
				return WrongType(name, "an object")
			}
			if err = rd.checkUnique(v, name); err == nil {
				o.Open.Context, err = rd.Value(v, name)
			}
		default:
			err = UnknownField(name)
		}
		return err
	})
	return o, err
}

func (rd Reader) order(v []byte) (session.Order, error) {
	s, err := rd.String(v, "order")
	if err != nil {
		return 0, err
	}
	switch s {
	case "turns":
		return session.Turns, nil
	case "chat":
		return session.Chat, nil
	}
	return 0, problem.New("invalid_body", `order is %.40q, want "turns" or "chat"`, s).At("order")
}

func (rd Reader) ttl(v []byte, at string) (time.Duration, error) {
	s, err := rd.String(v, at)
	if err != nil {
		return 0, err
	}
	d, err := time.ParseDuration(s)
	if err != nil || d < 0 {
		return 0, problem.New("invalid_body", `%s is %.40q, want a duration like "30m"`, at, s).At(at)
	}
	return d, nil
}

func (rd Reader) labels(v []byte) (map[string]string, error) {
	labels := map[string]string{}
	err := rd.Members(v, "labels", func(name string, v []byte) error {
		path := "labels." + name
		if name == "" {
			return problem.New("invalid_body", "a label has no name").At("labels")
		}
		if err := checkText(name, "labels"); err != nil {
			return err
		}
		s, err := rd.String(v, path)
		if err != nil {
			return err
		}
		if n := len(name) + len(s); n > session.MaxLabelBytes {
			return problem.New("too_large", "%.80s is %d bytes", path, n).At("labels").WithLimit(session.MaxLabelBytes)
		}
		labels[name] = s
		if len(labels) > session.MaxLabels {
			return problem.New("too_large", "too many labels").At("labels").WithLimit(session.MaxLabels)
		}
		return nil
	})
	return labels, err
}

// Expiry reads when a session expires.
func Expiry(b []byte) (session.SetExpiry, error) {
	var x session.SetExpiry
	said := 0
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		said++
		switch name {
		case "in":
			x.In, err = rd.ttl(v, name)
		case "never":
			if x.Never, err = rd.Bool(v, name); err == nil && !x.Never {
				err = problem.New("invalid_body", "never is false: leave it out").At(name)
			}
		case "at":
			s := ""
			if s, err = rd.String(v, name); err != nil {
				break
			}
			if x.At, err = time.Parse(time.RFC3339, s); err != nil {
				err = problem.New("invalid_body", "at is %.40q, want a time like 2030-01-31T12:00:00Z", s).At(name)
			}
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err == nil && said != 1 {
		err = problem.New("invalid_body", "want one of in, at and never")
	}
	return x, err
}

// Move reads the state that a session moves to.
func Move(b []byte) (session.Move, error) {
	var m session.Move
	if err := OnlyString(b, "to", &m.To); err != nil {
		return m, err
	}
	switch m.To {
	case "active", "paused", "ended", "reopened":
		return m, nil
	}
	return m, problem.New("invalid_body", "to is %.40q, want active, paused, ended or reopened", m.To).At("to")
}

// Patch reads a merge patch of the context.
func Patch(b []byte) (session.PatchContext, error) {
	rd, err := newReader(b)
	if err != nil {
		return session.PatchContext{}, err
	}
	i := rawjson.SkipSpace(b, 0)
	if b[i] != '{' {
		return session.PatchContext{}, WrongType("", "a JSON object (a merge patch)")
	}
	patch, err := rd.Value(b[i:valueEnd(b, i)], "the body")
	if err == nil {
		err = rd.checkUnique(patch, "")
	}
	return session.PatchContext{Patch: patch}, err
}

// Adjust reads {"ops":[…]}.
func Adjust(b []byte) (session.AdjustContext, error) {
	var a session.AdjustContext
	err := Object(b, func(rd Reader, name string, v []byte) error {
		if name != "ops" {
			return UnknownField(name)
		}
		return rd.Elements(v, name, func(i int, v []byte) error {
			if i == session.MaxLeaves {
				return problem.New("batch_too_large", "more ops than one call takes").At(name).WithLimit(i)
			}
			c, err := rd.adjustment(v, fmt.Sprintf("ops[%d]", i))
			a.Changes = append(a.Changes, c)
			return err
		})
	})
	if err == nil && len(a.Changes) == 0 {
		err = problem.New("invalid_body", "ops is missing or empty").At("ops")
	}
	return a, err
}

func (rd Reader) adjustment(b []byte, path string) (session.Adjustment, error) {
	var c session.Adjustment
	var op string
	var by []byte
	var hasPath bool
	err := rd.Members(b, path, func(name string, v []byte) (err error) {
		at := join(path, name)
		switch name {
		case "op":
			op, err = rd.String(v, at)
		case "path":
			hasPath = true
			c.Path, err = rd.String(v, at)
		case "by":
			by = v
		case "value":
			if c.Value, err = rd.Value(v, at); err == nil {
				err = rd.checkUnique(v, at)
			}
		default:
			err = UnknownField(at)
		}
		return err
	})
	if err != nil {
		return c, err
	}
	if !hasPath || c.Path == "" || c.Path[0] != '/' || len(c.Path) > session.MaxPathBytes {
		return c, problem.New("invalid_body", "%s.path must be a JSON pointer like /visits", path).At(path + ".path")
	}
	err = finishAdjustment(&c, op, by, path)
	return c, err
}

// finishAdjustment sets kind and step, and refuses members of the other kinds.
func finishAdjustment(c *session.Adjustment, op string, by []byte, path string) error {
	switch op {
	case "add":
		c.Kind = session.CounterAdd
		n, err := strconv.ParseInt(string(by), 10, 64)
		if err != nil {
			return problem.New("invalid_body", "%s.by must be a whole number of 64 bits", path).At(path + ".by")
		}
		if c.Value != nil {
			return problem.New("invalid_body", "%s.value does not go with add", path).At(path + ".value")
		}
		c.By = n
		return nil
	case "insert":
		c.Kind = session.SetInsert
	case "remove":
		c.Kind = session.SetRemove
	default:
		return problem.New("invalid_body", "%s.op is %.40q, want add, insert or remove", path, op).At(path + ".op")
	}
	if c.Value == nil {
		return problem.New("invalid_body", "%s.value is missing", path).At(path + ".value")
	}
	if by != nil {
		return problem.New("invalid_body", "%s.by goes with add only", path).At(path + ".by")
	}
	return nil
}

// Labels reads a merge patch of labels: a string sets a label, and null removes it.
func Labels(b []byte) (session.PatchLabels, error) {
	do := session.PatchLabels{Set: map[string]string{}}
	err := Object(b, func(rd Reader, key string, v []byte) (err error) {
		value := ""
		if string(v) == "null" {
			do.Remove = append(do.Remove, key)
		} else if value, err = rd.String(v, key); err != nil {
			return err
		} else {
			do.Set[key] = value
		}
		if max(len(do.Set), len(do.Remove)) > session.MaxLabels {
			return problem.New("too_large", "too many labels").At("labels").WithLimit(session.MaxLabels)
		}
		return checkLabel(key, value, "labels")
	})
	return do, err
}

// LabelsToAdd reads labels as an opening has them.
func LabelsToAdd(b []byte) (map[string]string, error) {
	do, err := Labels(b)
	if err == nil && len(do.Remove) > 0 {
		return nil, WrongType(do.Remove[0], "a string")
	}
	return do.Set, err
}

func checkLabel(key, value, field string) error {
	if key == "" {
		return problem.New("invalid_body", "a label has no name").At(field)
	}
	if n := len(key) + len(value); n > session.MaxLabelBytes {
		return problem.New("too_large", "label %.80q is %d bytes", key, n).At(field).WithLimit(session.MaxLabelBytes)
	}
	return checkText(key, field)
}

// EraseLabel reads the label to erase, and addresses cmd to the session that records erasures.
func EraseLabel(b []byte, cmd *session.Command) (session.Action, error) {
	var do session.EraseLabel
	err := Object(b, func(rd Reader, name string, v []byte) (err error) {
		switch name {
		case "label":
			do.Label, err = rd.String(v, name)
		case "max_sessions":
			do.AtMost = new(uint64)
			if *do.AtMost, err = strconv.ParseUint(string(v), 10, 64); err != nil {
				err = WrongType(name, "a whole number from 0")
			}
		default:
			err = UnknownField(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	key, value, ok := strings.Cut(do.Label, "=")
	if !ok {
		return nil, problem.New("invalid_body", `want a label like "user=ann"`).At("label")
	}
	cmd.Session = session.ErasureSession
	return do, checkLabel(key, value, "label")
}

// Action reads the body of one write in a batch. message is the id for the kinds edit and redact.
func Action(kind, message string, body []byte) (session.Action, error) {
	switch kind {
	case "open":
		o, err := Open(body)
		if err == nil && o.ID != "" {
			err = problem.New("invalid_body", "the id of the session stands beside body").At("body.id")
		}
		return o.Open, err
	case "append":
		do, _, err := Append(body)
		return do, err
	case "edit":
		return Edit(body, message)
	case "redact":
		return session.RedactMessage{ID: message}, NoMembers(body)
	case "move":
		return Move(body)
	case "patch":
		return Patch(body)
	case "adjust":
		return Adjust(body)
	case "labels":
		return Labels(body)
	case "expiry":
		return Expiry(body)
	case "clear":
		return session.ClearSession{}, NoMembers(body)
	case "erase":
		return session.EraseSession{}, NoMembers(body)
	}
	return nil, problem.New("invalid_body", "type is %.40q, want one of open, append, edit, redact, move, patch, adjust, labels, expiry, clear and erase", kind).At("type")
}
