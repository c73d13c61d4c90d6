package admin

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Administer carries out what an administrator wants of the cluster's nodes. Core nodes of a
// founded cluster do it.
type Administer func(context.Context, trust.AdminAsk) (trust.AdminTold, error)

// nodesAnswer lists the nodes of the cluster.
type nodesAnswer struct {
	Nodes []trust.AdminNode `json:"nodes"`
}

// nodeAnswer is a node after a change, and who knows of it.
type nodeAnswer struct {
	trust.AdminNode
	Known trust.Known `json:"known"`
}

// rightsSchema only describes the body.
type rightsSchema struct {
	Spaces string `json:"spaces" doc:"what the node gets beside the spaces that it has, like store-43,customers-eu:read"`
}

// withdrawalSchema only describes the body.
type withdrawalSchema struct {
	Spaces string `json:"spaces" doc:"that the edge is to give up, like store-43,customers-eu"`
}

// keySchema only describes the body.
type keySchema struct {
	Key string `json:"key" doc:"as the node shows it that waits, like 3F7K-QD2M"`
}

// invitationSchema only describes the body.
type invitationSchema struct {
	Node    string `json:"node" doc:"name of the node, or with uses a pattern such as desk-*"`
	Spaces  string `json:"spaces,omitempty" doc:"like store-42,customers-eu:read; absent: default"`
	Uses    int    `json:"uses,omitempty" doc:"how many nodes may join; absent: 1"`
	For     string `json:"for,omitempty" doc:"how long it holds, like 30m or 90d; absent: 1h"`
	Approve bool   `json:"approve,omitempty" doc:"let each node in only after its key was approved"`
	Force   bool   `json:"force,omitempty" doc:"also if a connected or retiring node has the name; that node is out when the new one joins"`
	KeptBy  string `json:"kept_by,omitempty" doc:"the edge that goes on deciding claims and locks in the spaces that it shares with the new node"`
}

// invitationAnswer is a line that lets nodes join.
type invitationAnswer struct {
	Invitation string              `json:"invitation" doc:"whoever has it can join"`
	Expires    time.Time           `json:"expires_at"`
	Shared     []trust.SharedSpace `json:"shared,omitempty" doc:"the spaces that get a second edge"`
}

// administrator returns the function that changes the cluster's nodes, and notes its target for the audit log.
func (a *Handlers) administrator() (Administer, error) {
	if a.administer == nil {
		return nil, problem.New("not_found", "core nodes answer this, once the cluster was founded")
	}
	return func(ctx context.Context, ask trust.AdminAsk) (trust.AdminTold, error) {
		_, access.DetailsOf(ctx).Target = audit.Administration(&ask)
		return a.administer(ctx, ask)
	}, nil
}

func (a *Handlers) listNodes(w http.ResponseWriter, r *http.Request) error {
	do, err := a.administrator()
	if err != nil {
		return err
	}
	q := parse.NewQuery(r)
	ask := trust.AdminAsk{Unseen: time.Duration(q.Days("unseen"))}
	if q.Err != nil {
		return q.Err
	}
	told, err := do(r.Context(), ask)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &nodesAnswer{exchange.List(told.Nodes)})
}

// changeNode carries out an act of an administrator, and answers with the node.
func (a *Handlers) changeNode(w http.ResponseWriter, r *http.Request, ask trust.AdminAsk) error {
	do, err := a.administrator()
	if err != nil {
		return err
	}
	told, err := do(r.Context(), ask)
	if err != nil {
		return err
	}
	if len(told.Nodes) != 1 {
		return fmt.Errorf("want one node in the answer, have %d", len(told.Nodes))
	}
	return exchange.Reply(w, http.StatusOK, &nodeAnswer{told.Nodes[0], told.Known})
}

func (a *Handlers) grantNode(w http.ResponseWriter, r *http.Request) error {
	spaces, err := readMember(w, r, "spaces")
	if err != nil {
		return err
	}
	grants, err := trust.ParseGrants(spaces)
	if err != nil {
		return problem.New("invalid_body", "%v", err).At("spaces")
	}
	return a.changeNode(w, r, trust.AdminAsk{Grant: &trust.Granting{Node: r.PathValue("name"), Spaces: grants}})
}

func (a *Handlers) withdrawSpaces(w http.ResponseWriter, r *http.Request) error {
	spaces, err := readMember(w, r, "spaces")
	if err != nil {
		return err
	}
	return a.changeNode(w, r, trust.Withdrawal(r.PathValue("name"), spaces))
}

func (a *Handlers) approveNode(w http.ResponseWriter, r *http.Request) error {
	key, err := readMember(w, r, "key")
	if err != nil {
		return err
	}
	return a.changeNode(w, r, trust.AdminAsk{Approve: &trust.Approving{Node: r.PathValue("name"), Key: key}})
}

// readMember reads a body that has one member, which is a text.
func readMember(w http.ResponseWriter, r *http.Request, want string) (text string, err error) {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return "", err
	}
	err = parse.OnlyString(body, want, &text)
	return text, err
}

func revocation(r *http.Request) trust.AdminAsk {
	return trust.Revocation(r.PathValue("name"), r.URL.Query().Get("device"))
}

func retirement(r *http.Request) trust.AdminAsk { return trust.AdminAsk{Retire: r.PathValue("name")} }

// changingNode serves an act that has no body.
func (a *Handlers) changingNode(act func(*http.Request) trust.AdminAsk) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		return a.changeNode(w, r, act(r))
	}
}

// previewingNode serves the preview of such an act.
func (a *Handlers) previewingNode(act func(*http.Request) trust.AdminAsk) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		do, err := a.administrator()
		if err != nil {
			return err
		}
		told, err := do(r.Context(), trust.AdminAsk{Preview: new(act(r))})
		if err != nil {
			return err
		}
		return exchange.Reply(w, http.StatusOK, told.Effect)
	}
}

// invitationLife is how long an invitation holds that names no end.
const invitationLife = time.Hour

func (a *Handlers) invite(w http.ResponseWriter, r *http.Request) error {
	do, err := a.administrator()
	if err != nil {
		return err
	}
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	ask, err := readInvitation(body)
	if err != nil {
		return err
	}
	told, err := do(r.Context(), *ask)
	if err != nil {
		return err
	}
	if len(told.Invitations) != 1 {
		return fmt.Errorf("want one invitation, have %d", len(told.Invitations))
	}
	w.Header().Set("Cache-Control", "no-store")
	return exchange.Reply(w, http.StatusCreated, &invitationAnswer{told.Invitations[0], ask.Invite.Until.UTC(), told.Shared})
}

func readInvitation(body []byte) (*trust.AdminAsk, error) {
	i := &trust.Invited{Role: peers.Edge, Uses: 1}
	ask := &trust.AdminAsk{Invite: i}
	spaces, life := "default", config.Duration(invitationLife)
	err := parse.Object(body, func(rd parse.Reader, name string, v []byte) (err error) {
		switch name {
		case "node":
			i.Node, err = rd.String(v, name)
		case "spaces":
			spaces, err = rd.String(v, name)
		case "uses":
			if i.Uses, err = strconv.Atoi(string(v)); err != nil {
				err = parse.WrongType(name, "a number")
			}
		case "for":
			var text string
			if text, err = rd.String(v, name); err == nil && (life.UnmarshalText([]byte(text)) != nil || life <= 0) {
				err = problem.New("invalid_body", `for is %.40q, want a duration like "30m" or "90d"`, text).At(name)
			}
		case "kept_by":
			ask.Keeper, err = rd.String(v, name)
		case "force":
			ask.Force, err = rd.Bool(v, name)
		case "approve":
			i.Approve, err = rd.Bool(v, name)
		default:
			err = parse.UnknownField(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if i.Spaces, err = trust.ParseGrants(spaces); err != nil {
		return nil, problem.New("invalid_body", "%v", err).At("spaces")
	}
	i.Until = time.Now().Add(time.Duration(life))
	return ask, nil
}

func (a *Handlers) removeNode(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	access.DetailsOf(r.Context()).Target = &audit.Target{Name: name}
	if err := a.svc.RemoveNode(r.Context(), name); err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &removedAnswer{name})
}

// removedAnswer names a core node that was removed from the cluster.
type removedAnswer struct {
	Removed string `json:"removed"`
}
