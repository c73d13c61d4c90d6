package audit

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/refusal"
)

// Made describes a new token. local says that it holds at this node only.
func Made(id string, c *token.Claims, local bool) *Token {
	t := &Token{ID: id, Subject: c.Subject, Scope: c.Scope.String(), Say: c.Say, Actors: c.Actors, Expires: c.Expires.UTC(), Local: local}
	if len(c.Lineage) > 0 {
		t.Parent = c.Lineage[len(c.Lineage)-1].ID
	}
	return t
}

// Administration returns the name of the call for what an administrator asks of a core node, and the node that the call
// concerns. The names are those of the routes of the API.
func Administration(ask *trust.AdminAsk) (call string, target *Target) {
	switch {
	case ask.Preview != nil:
		call, target = Administration(ask.Preview)
		return "preview-" + call, target
	case ask.Invite != nil:
		i := ask.Invite
		return "invite-node", &Target{Name: i.Node, Role: i.Role, Spaces: trust.FormatGrants(i.Spaces), Uses: i.Uses,
			Approve: i.Approve, Regions: i.Region, Expires: i.Until.UTC(), Force: ask.Force, Keeper: ask.Keeper}
	case ask.Approve != nil:
		return "approve-node", &Target{Name: ask.Approve.Node, Key: ask.Approve.Key}
	case ask.Grant != nil:
		return "grant-node", &Target{Name: ask.Grant.Node, Spaces: trust.FormatGrants(ask.Grant.Spaces)}
	case ask.Withdraw != nil:
		return "withdraw-spaces", &Target{Name: ask.Withdraw.Node, Spaces: strings.Join(ask.Withdraw.Spaces, ",")}
	case ask.HandOver != nil:
		return "hand-over", &Target{Name: ask.HandOver.From, Spaces: ask.HandOver.Space, Keeper: ask.HandOver.To}
	case ask.RevokeDevice != nil:
		return "revoke-node", &Target{Name: ask.RevokeDevice.Node, Key: ask.RevokeDevice.Key, Erase: ask.Erase}
	case ask.Revoke != "":
		return "revoke-node", &Target{Name: ask.Revoke, Erase: ask.Erase}
	case ask.Retire != "":
		return "retire-node", &Target{Name: ask.Retire}
	case ask.Place != nil:
		p := ask.Place
		return "place-spaces", &Target{Spaces: p.Pattern, Regions: strings.Join(p.Regions, ","), Pin: p.Pin, Unpin: p.Unpin, Force: p.Force}
	case ask.RemoveRegion != "":
		return "remove-region", &Target{Regions: ask.RemoveRegion}
	case ask.Regions:
		return "list-regions", nil
	case ask.Secure:
		return "secure-cluster", nil
	}
	return "list-nodes", nil
}

// Answer returns the answer of a line for the outcome of an act: "ok", or the code of the error.
func Answer(err error) string {
	if err == nil {
		return "ok"
	}
	code, _ := refusal.Code(err)
	return code
}
