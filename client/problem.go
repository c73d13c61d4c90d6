package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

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
	// Docs is the place in the manual that explains the code.
	Docs string `json:"docs"`

	wait time.Duration // from Retry-After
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
	p := parseProblem(resp.StatusCode, b)
	p.wait = retryAfter(resp.Header, time.Now())
	return p
}

// askedWait returns the Retry-After of an error answer, or 0.
func askedWait(err error) time.Duration {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.wait
	}
	return 0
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

// action says what the client does after an error. The table is in actions.go.
type action string

const (
	retry     action = "retry"      // the same node takes the call later
	failover  action = "failover"   // the node does not answer, or not now
	askOthers action = "ask_others" // the node may be behind, or has a fault of its own
	newToken  action = "token"      // another token or another node may help
	giveUp    action = "give_up"    // every node would answer the same
)

// clearer returns the refusal that tells more, or else the later one. A node that serves the space knows most.
func clearer(earlier, later error) error {
	notServing := IsCode(later, "space_not_found", spaceElsewhere) || refusedWith(later, http.StatusForbidden) && !IsCode(later, notCauseway)
	if earlier != nil && !IsCode(earlier, "space_not_found") && notServing {
		return earlier
	}
	return later
}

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

// judge returns the action for the error of one attempt.
func judge(err error) action {
	p, answered := errors.AsType[*Problem](err)
	switch {
	case answered:
		return cmp.Or(actions[p.Code], actionsByStatus[p.Status], askOthers)
	case errors.Is(err, ErrUnreachable):
		return failover
	case errors.Is(err, errToken) && errors.Is(err, errSilent):
		return retry
	}
	return giveUp
}

// blames reports whether the error of a call refuses that very write or its session.
func blames(err error) bool {
	p, answered := errors.AsType[*Problem](err)
	if !answered || errors.Is(err, errToken) {
		return false
	}
	return slices.Contains(blamesWrite, p.Code) || p.Code == notCauseway && p.Status == http.StatusRequestEntityTooLarge
}

// passes reports whether it is worth going on after an error that ends a single
// call, if there is time: a node has a fault of its own, something else answers in
// its place, or a node that is away may know what the others have not heard of.
func passes(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return errors.Is(err, ErrUnreachable) || ok && (p.Status >= http.StatusInternalServerError || p.Code == notCauseway)
}
