package parse

import (
	"cmp"
	"strconv"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
)

// Compact reads the body of a compaction.
func Compact(b []byte) (rw session.Rewrite, a session.Append, err error) {
	rw.Compacts = true
	given := map[string]bool{}
	err = Object(b, func(rd Reader, name string, v []byte) error {
		if given[name] = true; name != "replaces" && name != "messages" {
			return UnknownField(name)
		}
		return rd.Elements(v, name, func(i int, v []byte) error {
			at := name + "[" + strconv.Itoa(i) + "]"
			if i == session.MaxCleared || name == "messages" && i == session.MaxAppendMessages {
				return problem.New("batch_too_large", "more messages than one call takes").At(name).WithLimit(i)
			}
			if name == "messages" {
				return rd.compacted(v, at, &rw, &a)
			}
			id, err := rd.String(v, at)
			rw.Replaces = append(rw.Replaces, id)
			return cmp.Or(err, CheckName(id, at))
		})
	})
	if err == nil && !given["replaces"] {
		err = problem.New("invalid_body", "replaces is missing").At("replaces")
	} else if err == nil && !given["messages"] {
		err = problem.New("invalid_body", "messages is missing; send [] to remove messages without a replacement").At("messages")
	}
	return rw, a, err
}

// compacted adds one element of a new history.
func (rd Reader) compacted(b []byte, at string, rw *session.Rewrite, a *session.Append) error {
	var keep []byte
	members := 0
	err := rd.Members(b, at, func(name string, v []byte) error {
		if members++; name == "keep" {
			keep = v
		}
		return nil
	})
	if err != nil {
		return err
	}
	if keep != nil && members == 1 {
		id, err := rd.String(keep, at+".keep")
		rw.Keep = append(rw.Keep, session.Kept{ID: id, Before: len(a.Messages)})
		return cmp.Or(err, CheckName(id, at+".keep"))
	}
	d, err := rd.draft(b, at)
	if a.Messages = append(a.Messages, d); err == nil && d.Parent != nil {
		err = problem.New("invalid_body", "each message of a compaction follows the one before, and takes no parent").At(at + ".parent")
	}
	return err
}
