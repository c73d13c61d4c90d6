package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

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
	Force   bool   `json:"force,omitempty" doc:"also if a connected node has the name; that node is out when the new one joins"`
}

// invitationAnswer is a line that lets nodes join.
type invitationAnswer struct {
	Invitation string    `json:"invitation" doc:"whoever has it can join"`
	Expires    time.Time `json:"expires_at"`
}

// administrator gives what carries out the acts of administrators.
func (a *api) administrator() (Administer, error) {
	if a.administer == nil {
		return nil, problem("not_found", "core nodes answer this, once the cluster was founded")
	}
	return func(ctx context.Context, ask trust.AdminAsk) (trust.AdminTold, error) {
		_, detailsOf(ctx).target = audit.Administration(&ask)
		return a.administer(ctx, ask)
	}, nil
}

func (a *api) listNodes(w http.ResponseWriter, r *http.Request) error {
	do, err := a.administrator()
	if err != nil {
		return err
	}
	q := newQuery(r)
	ask := trust.AdminAsk{Unseen: time.Duration(q.days("unseen"))}
	if q.err != nil {
		return q.err
	}
	told, err := do(r.Context(), ask)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &nodesAnswer{list(told.Nodes)})
}

// days gives a length of time that may be one of days.
func (q *query) days(name string) (d config.Duration) {
	if text := q.values.Get(name); text != "" {
		if err := d.UnmarshalText([]byte(text)); err != nil || d < 0 {
			q.fail(name, `a duration like "90d"`)
		}
	}
	return d
}

// changeNode carries out an act of an administrator, and answers with the node.
func (a *api) changeNode(w http.ResponseWriter, r *http.Request, ask trust.AdminAsk) error {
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
	return reply(w, http.StatusOK, &nodeAnswer{told.Nodes[0], told.Known})
}

func (a *api) grantNode(w http.ResponseWriter, r *http.Request) error {
	spaces, err := readMember(w, r, "spaces")
	if err != nil {
		return err
	}
	grants, err := trust.ParseGrants(spaces)
	if err != nil {
		return problem("invalid_body", "%v", err).at("spaces")
	}
	return a.changeNode(w, r, trust.AdminAsk{Grant: &trust.Granting{Node: r.PathValue("name"), Spaces: grants}})
}

func (a *api) approveNode(w http.ResponseWriter, r *http.Request) error {
	key, err := readMember(w, r, "key")
	if err != nil {
		return err
	}
	return a.changeNode(w, r, trust.AdminAsk{Approve: &trust.Approving{Node: r.PathValue("name"), Key: key}})
}

// readMember reads a body that has one member, which is a text.
func readMember(w http.ResponseWriter, r *http.Request, want string) (text string, err error) {
	body, err := readBody(w, r)
	if err != nil {
		return "", err
	}
	rd, err := newReader(body)
	if err != nil {
		return "", err
	}
	err = rd.members(body, "", func(name string, v []byte) (err error) {
		if name != want {
			return unknownField(name)
		}
		text, err = rd.str(v, name)
		return err
	})
	return text, err
}

func revocation(name string) trust.AdminAsk { return trust.AdminAsk{Revoke: name} }

func retirement(name string) trust.AdminAsk { return trust.AdminAsk{Retire: name} }

// changingNode serves an act that needs only the name of a node.
func (a *api) changingNode(act func(name string) trust.AdminAsk) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		return a.changeNode(w, r, act(r.PathValue("name")))
	}
}

// previewingNode serves the preview of such an act.
func (a *api) previewingNode(act func(name string) trust.AdminAsk) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		do, err := a.administrator()
		if err != nil {
			return err
		}
		told, err := do(r.Context(), trust.AdminAsk{Preview: new(act(r.PathValue("name")))})
		if err != nil {
			return err
		}
		return reply(w, http.StatusOK, told.Effect)
	}
}

// invitationLife is how long an invitation holds that names no end.
const invitationLife = time.Hour

func (a *api) invite(w http.ResponseWriter, r *http.Request) error {
	do, err := a.administrator()
	if err != nil {
		return err
	}
	body, err := readBody(w, r)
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
	return reply(w, http.StatusCreated, &invitationAnswer{told.Invitations[0], ask.Invite.Until.UTC()})
}

func readInvitation(body []byte) (*trust.AdminAsk, error) {
	rd, err := newReader(body)
	if err != nil {
		return nil, err
	}
	i := &trust.Invited{Role: peers.Edge, Uses: 1}
	ask := &trust.AdminAsk{Invite: i}
	spaces, life := "default", config.Duration(invitationLife)
	err = rd.members(body, "", func(name string, v []byte) (err error) {
		switch name {
		case "node":
			i.Node, err = rd.str(v, name)
		case "spaces":
			spaces, err = rd.str(v, name)
		case "uses":
			if i.Uses, err = strconv.Atoi(string(v)); err != nil {
				err = wrongType(name, "a number")
			}
		case "for":
			var text string
			if text, err = rd.str(v, name); err == nil && (life.UnmarshalText([]byte(text)) != nil || life <= 0) {
				err = problem("invalid_body", `for is %.40q, want a duration like "30m" or "90d"`, text).at(name)
			}
		case "force":
			ask.Force, err = rd.boolean(v, name)
		case "approve":
			i.Approve, err = rd.boolean(v, name)
		default:
			err = unknownField(name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if i.Spaces, err = trust.ParseGrants(spaces); err != nil {
		return nil, problem("invalid_body", "%v", err).at("spaces")
	}
	i.Until = time.Now().Add(time.Duration(life))
	return ask, nil
}
