package trust

import (
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol"
)

// AdminAsk is what an administrator wants of a core node: one of the members, or, without
// any, a list of the nodes.
type AdminAsk struct {
	Invite  *Invited   `json:"invite,omitempty"`
	At      []string   `json:"at,omitempty"` // for Invite: HOST:PORT of core nodes, if not the usual ones
	Approve *Approving `json:"approve,omitempty"`
	Grant   *Granting  `json:"grant,omitempty"`
	Revoke  string     `json:"revoke,omitempty"`
	Erase   bool       `json:"erase,omitempty"` // for Revoke: the edge is to destroy its data
	// RevokeDevice is Revoke for one key.
	RevokeDevice *Device      `json:"revoke_device,omitempty"`
	Withdraw     *Withdrawing `json:"withdraw,omitempty"`
	HandOver     *HandingOver `json:"hand_over,omitempty"`
	// Keeper has Invite name the edge that keeps the spaces which it shares with the new node.
	Keeper string `json:"keeper,omitempty"`
	// Unknown has Revoke take out an edge of which the core has no record.
	Unknown      bool            `json:"unknown,omitempty"`
	Retire       string          `json:"retire,omitempty"` // revoke it when the core has what it wrote
	Secure       bool            `json:"secure,omitempty"` // let in no node without a certificate any more
	Place        *region.Placing `json:"place,omitempty"`
	Regions      bool            `json:"regions,omitempty"` // list them
	RemoveRegion string          `json:"remove_region,omitempty"`
	// Force has Invite take a name that a connected or retiring node has.
	Force bool `json:"force,omitempty"`
	// Preview asks what another act would affect.
	Preview *AdminAsk `json:"preview,omitempty"`
	// Unseen shortens the list to nodes that nobody has seen for so long.
	Unseen time.Duration `json:"unseen,omitempty"`
	// By is the account that ran the command, for the audit log. Nothing proves it.
	By string `json:"by,omitempty"`
}

// AdminTold answers an [AdminAsk].
type AdminTold struct {
	Error       string      `json:"error,omitempty"`
	Invitations []string    `json:"invitations,omitempty"`
	Nodes       []AdminNode `json:"nodes,omitempty"`
	Known       Known       `json:"known"`           // not of Invite
	Erase       bool        `json:"erase,omitempty"` // the order was taken; earlier versions only revoke
	// Lapsed has the devices whose order to erase must be given again. It is set after the revocation of a core node.
	Lapsed []Device `json:"lapsed,omitempty"`
	// Shared has the spaces that get a second edge by Invite or Grant.
	Shared     []SharedSpace `json:"shared,omitempty"`
	HandedOver bool          `json:"handed_over,omitempty"`

	Regions []region.Status `json:"regions,omitempty"`
	Map     *region.Map     `json:"map,omitempty"`
	Waits   string          `json:"waits,omitempty"` // what a placing or a hand-over waits for
	// Unserved are the edges for which no region serves all spaces under Map.
	Unserved []AdminNode `json:"unserved,omitempty"`
	Effect   *Effect     `json:"effect,omitempty"` // of a preview
}

// Effect is what an act would affect.
type Effect struct {
	Spaces   int      `json:"spaces" doc:"of this node that lose a copy"`
	Sessions uint64   `json:"sessions" doc:"in these spaces, or at the edge"`
	Copies   int      `json:"copies" doc:"of these spaces that are given up"`
	Unsent   uint64   `json:"unsent" doc:"ops and files that the edge or region had not passed on when it was last heard"`
	Edges    []string `json:"edges,omitempty" doc:"that are taken out, change their region, or lose spaces"`
	Cores    []string `json:"core_nodes,omitempty" doc:"that are revoked"`
	Losses   []string `json:"losses,omitempty" doc:"what cannot simply be taken back, for people"`
}

// Known says how many core nodes have heard of something.
type Known struct {
	By int `json:"by"`
	Of int `json:"of"`
}

// AdminNode is a node in the list for administrators.
type AdminNode struct {
	Name   string    `json:"node"`
	Role   string    `json:"role"`
	Key    string    `json:"key,omitempty"`
	Spaces string    `json:"spaces,omitempty"`
	Region string    `json:"region,omitempty" doc:"to which it belongs; absent in a cluster that never had a second region"`
	State  string    `json:"state,omitempty" doc:"connected, stalled, unknown, away, waiting (for approval), retired, revoked, elsewhere (of another region), or plain (no certificate)"`
	Erase  string    `json:"erase,omitempty" doc:"of an edge that was revoked with the order to erase its data: ordered, delivered once a core node has sent the order to the edge, or lapsed if the core node that took the order was revoked before that"`
	Joined time.Time `json:"joined_at,omitzero"`
	Seen   time.Time `json:"seen_at,omitzero" doc:"when it was connected last; absent: not known"`

	Leaving []string        `json:"leaving,omitempty" doc:"spaces that were withdrawn, and that the edge has not given up yet"`
	Earlier []EarlierDevice `json:"earlier_devices,omitempty" doc:"that had this name; only in the list of nodes"`
}

// Unseen reports whether nobody has seen the node since a time, and it has not joined since
// either. One that was revoked is no more to be looked for.
func (n AdminNode) Unseen(since time.Time) bool {
	return n.State != "revoked" && n.State != "waiting" && n.State != "elsewhere" && n.Seen.Before(since) && n.Joined.Before(since)
}

// AdminSubject is where a core node hears who administers it: whoever can show its own
// certificate, and so can read its data directory. AdminInbox is the prefix of the answers.
func AdminSubject(core string) string { return "cw.admin." + protocol.Token(core) }

// AdminInbox is described at [AdminSubject].
func AdminInbox(core string) string { return "_INBOX.admin." + protocol.Token(core) }
