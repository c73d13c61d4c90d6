package admin

import (
	"context"
	"log/slog"
	"net/http"
	"reflect"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
)

// Options are the parts of a node that the handlers use. A function is nil if the node does not offer it.
type Options struct {
	Auth       *access.Authenticator
	Log        *slog.Logger
	Identity   Identity
	Administer Administer
	Examine    service.Examine
	Adopt      service.Adopt
	Backup     service.Backup
	Increment  service.Increment
	Confirm    service.ConfirmBackup
	Verify     func(context.Context, service.CheckAsk) (service.Checked, error)
	Compact    func(context.Context, string) (service.Compacted, error)
}

// Handlers serves the calls of [Handlers.Routes].
type Handlers struct {
	svc        *service.Guard
	auth       *access.Authenticator
	log        *slog.Logger
	identity   Identity
	administer Administer
	examines   service.Examine
	adopts     service.Adopt
	copies     service.Backup
	increments service.Increment
	confirms   service.ConfirmBackup
	verifies   func(context.Context, service.CheckAsk) (service.Checked, error)
	compacts   func(context.Context, string) (service.Compacted, error)
}

// New puts each function of o behind its permission check.
func New(svc *service.Guard, o Options) *Handlers {
	return &Handlers{
		svc: svc, auth: o.Auth, log: o.Log, identity: o.Identity, administer: service.ForAdministrators(o.Administer),
		copies: service.GuardBackup(o.Backup), increments: service.GuardIncrement(o.Increment), confirms: service.ForAdministrators(o.Confirm),
		verifies: service.ForAdministrators(o.Verify), compacts: service.ForAdministrators(o.Compact), examines: service.ForAdministrators(o.Examine),
		adopts: service.ForAdministrators(o.Adopt),
	}
}

// Routes returns the calls in the order of the API description.
func (a *Handlers) Routes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: "/v1/status", Name: "status", Summary: "Show the node's state",
			Query: []string{"brief"}, Answer: service.Status{}, Status: 200, Scope: access.ToStatus, Serve: a.status},
		{Method: http.MethodGet, Path: "/v1/cluster", Name: "cluster", Summary: "Show the cluster as this node sees it",
			Query: []string{"past"}, Answer: clusterAnswer{}, Status: 200, Scope: access.ToStatus, Serve: a.cluster},
		{Method: http.MethodGet, Path: "/v1/cluster/overview", Name: "cluster-overview",
			Summary: "Count the edges by condition, release and model, and list the worst or a selection",
			Query:   append([]string{"past"}, overviewQuery...), Answer: overviewAnswer{}, Status: 200, Scope: access.ToStatus, Serve: a.overview},
		{Method: http.MethodGet, Path: "/v1/cluster/nodes", Name: "list-nodes", Summary: "List the nodes of a founded cluster; only at a core node",
			Query: []string{"unseen"}, Answer: nodesAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.listNodes},
		{Method: http.MethodGet, Path: "/v1/cluster/nodes/{name}/status", Name: "examine-edge",
			Summary: "Ask an edge for its status and its recent log; only at a core node",
			Answer:  service.Examination{}, Status: 200, Scope: access.ToAdmin, Serve: a.examine},
		{Method: http.MethodPatch, Path: "/v1/cluster/nodes/{name}", Name: "grant-node", Summary: "Give a node more spaces; only at a core node",
			Body: rightsSchema{}, Answer: nodeAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.grantNode},
		{Method: http.MethodPost, Path: "/v1/cluster/nodes/{name}/withdraw", Name: "withdraw-spaces",
			Summary: "Take spaces from an edge when it has sent its writes; only at a core node",
			Body:    withdrawalSchema{}, Answer: nodeAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.withdrawSpaces},
		{Method: http.MethodPost, Path: "/v1/cluster/invitations", Name: "invite-node", Summary: "Create an invitation for an edge; only at a core node",
			Body: invitationSchema{}, Answer: invitationAnswer{}, Status: 201, Scope: access.ToAdmin, Serve: a.invite},
		{Method: http.MethodPost, Path: "/v1/cluster/nodes/{name}/approve", Name: "approve-node", Summary: "Approve a node that waits to join; only at a core node",
			Body: keySchema{}, Answer: nodeAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.approveNode},
		{Method: http.MethodPost, Path: "/v1/cluster/nodes/{name}/revoke", Name: "revoke-node", Summary: "Take a node out of the cluster at once; only at a core node",
			Query: []string{route.DryRun, "device"}, Answer: nodeAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.changingNode(revocation), Preview: a.previewingNode(revocation)},
		{Method: http.MethodPost, Path: "/v1/cluster/nodes/{name}/retire", Name: "retire-node",
			Summary: "Take a node out of the cluster when the core has all that the node holds; only at a core node",
			Query:   route.PreviewQuery, Answer: nodeAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.changingNode(retirement), Preview: a.previewingNode(retirement)},
		{Method: http.MethodDelete, Path: "/v1/cluster/nodes/{name}", Name: "remove-core-node",
			Summary: "Remove a permanently lost core node; only at another core node",
			Answer:  removedAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.removeNode},
		{Method: http.MethodPut, Path: "/v1/cluster/ids/{id}", Name: "adopt-cluster-id",
			Summary: "Give a rebuilt core the id of its old cluster; only at a core node",
			Answer:  service.ClusterIDs{}, Status: 200, Scope: access.ToAdmin, Serve: a.adopt},
		{Method: http.MethodGet, Path: route.IdentityPath, Name: "identity",
			Summary: "Show which node this is, and whose the token is that came with the request",
			Answer:  identityAnswer{}, Status: 200, Scope: access.ToAll, Serve: a.showIdentity},
		{Method: http.MethodPost, Path: "/v1/tokens", Name: "make-token", Summary: "Make a token that allows no more than yours",
			Body: tokenSchema{}, Answer: tokenAnswer{}, Status: 201, Scope: access.ToEnter, Serve: a.makeToken},
		{Method: http.MethodPost, Path: "/v1/tokens/exchange", Name: "exchange-token",
			Summary: "Exchange an identity provider's token for a longer-lived one that all nodes accept",
			Body:    exchangeSchema{}, Answer: tokenAnswer{}, Status: 201, Scope: access.ToEnter, Serve: a.exchangeToken},
		{Method: http.MethodDelete, Path: "/v1/tokens/{id}", Name: "revoke-token", Summary: "Revoke a token",
			Answer: revokedAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.revokeToken},
		{Method: http.MethodDelete, Path: "/v1/tokens", Name: "revoke-tokens", Summary: "Revoke all tokens that a subject has",
			Query: []string{"subject"}, Answer: revokedAnswer{}, Status: 200, Scope: access.ToAdmin, Serve: a.revokeTokens},
		{Method: http.MethodGet, Path: "/v1/clock", Name: "clock", Summary: "Show the node's clock",
			Answer: service.ClockStatus{}, Status: 200, Scope: access.ToStatus, Serve: a.clock},
		{Method: http.MethodGet, Path: "/v1/backup", Name: "backup", Summary: "Copy the whole node, as of one commit; causeway backup reads it",
			Query: []string{"partial", "unconfirmed"}, Status: 200, Scope: access.ToAdmin, Plain: true, Serve: a.backup},
		{Method: http.MethodPost, Path: "/v1/backup/increment", Name: "backup-increment",
			Summary: "Copy what an earlier backup lacks; the body is the head of that backup, as causeway backup --since sends it",
			Query:   []string{"partial", "unconfirmed", "streamed"}, Status: 200, Scope: access.ToAdmin, Plain: true, File: true, Serve: a.increment},
		{Method: http.MethodPost, Path: "/v1/backup/confirm", Name: "confirm-backup",
			Summary: "Record that a whole backup is stored; causeway backup calls it",
			Query:   []string{"backup_at"}, Answer: service.StoredBackup{}, Status: 200, Scope: access.ToAdmin, Serve: a.confirmBackup},
		{Method: http.MethodPost, Path: "/v1/inventory/{kind}/verify", Name: "verify-inventory",
			Summary: "Check a part of the node's stored data of one kind, and repair it; causeway verify calls it",
			Query:   []string{"after", "dry_run"}, Answer: service.Checked{}, Status: 200, Scope: access.ToAdmin, Serve: a.verify},
		{Method: http.MethodPost, Path: "/v1/store/compact", Name: "compact-store",
			Summary: "Remove the bytes of erased sessions from this node's disk now; causeway store compact calls it",
			Query:   []string{"compaction"}, Answer: service.Compacted{}, Status: 200, Scope: access.ToAdmin, Serve: a.compact},
	}
}

// SchemaNames are the names of this package's types in the API description.
var SchemaNames = map[reflect.Type]string{
	reflect.TypeFor[clusterAnswer]():    "Cluster",
	reflect.TypeFor[overviewAnswer]():   "ClusterOverview",
	reflect.TypeFor[fleetview.View]():   "Fleet",
	reflect.TypeFor[fleetview.Count]():  "EdgeCount",
	reflect.TypeFor[removedAnswer]():    "Removed",
	reflect.TypeFor[nodesAnswer]():      "ClusterNodes",
	reflect.TypeFor[nodeAnswer]():       "ChangedNode",
	reflect.TypeFor[rightsSchema]():     "NewRights",
	reflect.TypeFor[keySchema]():        "NodeKey",
	reflect.TypeFor[invitationSchema](): "NewInvitation",
	reflect.TypeFor[invitationAnswer](): "Invitation",
	reflect.TypeFor[trust.AdminNode]():  "ClusterNode",
	reflect.TypeFor[identityAnswer]():   "Identity",
	reflect.TypeFor[tokenSchema]():      "NewToken",
	reflect.TypeFor[tokenAnswer]():      "Token",
	reflect.TypeFor[exchangeSchema]():   "TokenExchange",
	reflect.TypeFor[revokedAnswer]():    "Revoked",
}
