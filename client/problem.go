package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/session"
)

// ErrUnreachable says that a node gave no answer: whether a write was carried
// out is unknown then, and to be found out by trying it again under its key.
var ErrUnreachable = errors.New("no answer from the node")

// Problem is an error answer of a node. Go by Code; docs/reference/errors.md lists them.
type Problem struct {
	Status int      `json:"status"`
	Code   string   `json:"code"`
	Title  string   `json:"title"`
	Detail string   `json:"detail"`
	Legal  []string `json:"legal"`
	Hint   string   `json:"hint"`
	// Tool is the call that another executor has claimed.
	Tool *session.Tool `json:"tool"`
	// Regions serve the space, if the code is space_elsewhere. The client does not go there by itself.
	Regions []Region `json:"regions"`
	// Docs is the place in the manual that explains the code. It is empty if the node is older than 0.5.0.
	Docs string `json:"docs"`
}

// Region says where the core nodes of a region answer.
type Region struct {
	Name string   `json:"region"`
	URLs []string `json:"urls"`
}

func (p *Problem) Error() string {
	s := fmt.Sprintf("%s (%d %s)", p.Title, p.Status, p.Code)
	if p.Detail != "" {
		s += ": " + p.Detail
	}
	if len(p.Legal) > 0 {
		s += "; legal moves: " + strings.Join(p.Legal, ", ")
	}
	if p.Hint != "" {
		s += "; " + p.Hint
	}
	return s
}

// notCauseway is the code of an error answer that is none of causeway's.
const notCauseway = "not_causeway"

// spaceElsewhere is the code of a node whose region does not serve the space.
const spaceElsewhere = "space_elsewhere"

// IsCode reports whether err is a [Problem] with one of the codes.
func IsCode(err error, codes ...string) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && slices.Contains(codes, p.Code)
}

func readProblem(resp *http.Response) error {
	b, err := io.ReadAll(io.LimitReader(resp.Body, problemBytes))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	return parseProblem(resp.StatusCode, b)
}

func parseProblem(status int, b []byte) *Problem {
	p := &Problem{Title: http.StatusText(status)}
	if json.Unmarshal(b, p) != nil || p.Code == "" {
		p.Code, p.Detail = notCauseway, fmt.Sprintf("%.200q", b)
	}
	if status != 0 {
		p.Status = status
	}
	return p
}

// verdict says what an error means for the same call at another time or node.
type verdict uint8

const (
	refused verdict = iota // by every node, at any time
	tooMany                // the same node takes it later
	away                   // the node does not answer, or not now
	unheard                // the node may not have heard yet of what the call is about, or cannot do it by itself
)

// unheardCodes are refusals that another node may not share: what the call is
// about was written elsewhere and is on its way, or the node has a fault of its own.
var unheardCodes = []string{
	"space_not_found", "session_not_found", "file_not_found", "message_not_found", "text_not_found", "unknown_parent",
	"tool_call_unknown", "tool_claim_unknown", "base_unknown", "record_damaged", "internal", "disk_reserve",
	"version_away", spaceElsewhere, notCauseway,
}

// clearer returns the refusal that tells more, or else the later one. A node that serves the space knows most.
func clearer(earlier, later error) error {
	if earlier != nil && !IsCode(earlier, "space_not_found") && IsCode(later, "space_not_found", spaceElsewhere) {
		return earlier
	}
	return later
}

// awayStatuses are answers of a node that takes nothing now, or of a proxy before
// a dead one.
var awayStatuses = []int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}

// badRequests are answers of a proxy that finds fault with the request: it will get the same
// again. Others may come from a network that wants a login, or from a proxy that knows no node yet.
var badRequests = []int{http.StatusBadRequest, http.StatusMethodNotAllowed, http.StatusNotAcceptable,
	http.StatusRequestEntityTooLarge, http.StatusRequestURITooLong, http.StatusUnsupportedMediaType,
	http.StatusRequestHeaderFieldsTooLarge}

// onTheWay reports whether something refused the request that stands before the node.
func (p *Problem) onTheWay() bool {
	return p.Code == notCauseway && http.StatusBadRequest <= p.Status && p.Status < http.StatusInternalServerError &&
		p.Status != http.StatusRequestTimeout && p.Status != http.StatusTooManyRequests
}

func judge(err error) verdict {
	p, ok := errors.AsType[*Problem](err)
	switch {
	case !ok && errors.Is(err, ErrUnreachable):
		return away
	case !ok:
		return refused
	case p.Status == http.StatusTooManyRequests:
		return tooMany
	case slices.Contains(awayStatuses, p.Status) && p.Code != "version_away":
		return away
	case slices.Contains(unheardCodes, p.Code):
		return unheard
	}
	return refused
}

// passes reports whether it is worth going on after an error that ends a single
// call, if there is time: a node has a fault of its own, something else answers in
// its place, or a node that is away may know what the others have not heard of.
func passes(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return errors.Is(err, ErrUnreachable) || ok && (p.Status >= http.StatusInternalServerError || p.Code == notCauseway)
}

// action says what the client does after an error.
type action string
