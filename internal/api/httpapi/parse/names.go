package parse

import (
	"errors"
	"net/http"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// CheckSession refuses what clients cannot call a session.
func CheckSession(s, field string) error {
	if err := checkText(s, field); err != nil {
		return err
	}
	err := session.CheckSessionName(s)
	if err == nil {
		return nil
	}
	p := problem.New("bad_name", "%v", err).At(field)
	if e, ok := errors.AsType[*session.LimitError](err); ok {
		p = p.WithLimit(e.Max)
	}
	return p
}

// CheckName refuses what cannot name a space, a session or a message.
func CheckName(s, field string) error {
	if err := checkText(s, field); err != nil {
		return err
	}
	if len(s) > session.MaxNameBytes {
		return problem.New("bad_name", "%s is %d bytes", field, len(s)).At(field).WithLimit(session.MaxNameBytes)
	}
	if !session.ValidName(s) {
		return problem.New("bad_name", "%s is %.60q, want [A-Za-z0-9][A-Za-z0-9._~:-]{0,127}", field, s).At(field)
	}
	return nil
}

func checkText(s, field string) error {
	if strings.IndexByte(s, 0) >= 0 {
		return problem.New("nul_in_name", "%s holds a NUL character", field).At(field)
	}
	if !utf8.ValidString(s) {
		return problem.New("invalid_utf8", "%s is not UTF-8", field).At(field)
	}
	return nil
}

// Target reads and checks the names in the path; absent ones stay empty.
func Target(r *http.Request) (space, id string, err error) {
	space = r.PathValue("space")
	if err := CheckName(space, "space"); err != nil {
		return "", "", err
	}
	if id = r.PathValue("session"); id != "" || strings.Contains(r.Pattern, "{session}") {
		err = CheckName(id, "session")
	}
	return space, id, err
}

// noCall stands in the path for a claim by tool and arguments alone.
const noCall = "-"

// ToolCall reads the name of the call in the path.
func ToolCall(r *http.Request) (string, error) {
	call := r.PathValue("call")
	if err := checkText(call, "call"); err != nil {
		return "", err
	}
	if len(call) > session.MaxToolBytes {
		return "", problem.New("bad_name", "call is %d bytes", len(call)).At("call").WithLimit(session.MaxToolBytes)
	}
	if call == noCall {
		return "", nil
	}
	return call, nil
}

// Version reads a token of a client.
func Version(token, field string) (session.Version, error) {
	v, err := session.ParseVersion(token)
	if err != nil {
		return v, problem.New("bad_version", "%s: %v", field, err).At(field)
	}
	return v, nil
}

// Expander returns all that a version of a client covers, or [session.ErrNoCheckpoint].
type Expander func(session.Version) (vclock.Vector, error)
