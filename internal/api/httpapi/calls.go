package httpapi

import (
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// routes are all calls, in the order of the API description.
func (a *api) routes() []route {
	return slices.Concat(a.sessionRoutes(), a.messageRoutes(), a.changeRoutes(), a.fileRoutes(), a.rolloutRoutes(), a.erasureReportRoutes(),
		a.eraserRoutes(), a.clusterRoutes(), a.nodeRoutes())
}

func (a *api) sessionRoutes() []route {
	return []route{
		{method: http.MethodPost, path: spacePath + "/sessions", name: "open-session", summary: "Open a session",
			body: openSchema{}, answer: documentAnswer{}, status: 201, scope: toOpen, write: true, serve: a.openSession},
		{method: http.MethodPost, path: spacePath + "/batch", name: "write-together", summary: "Write to several sessions in one commit, all or nothing",
			body: togetherSchema{}, answer: togetherAnswer{}, status: 200, scope: toOpen, write: true, serve: a.writeTogether},
		{method: http.MethodGet, path: spacePath + "/sessions", name: "list-sessions", summary: "List sessions, newest activity first",
			query: []string{"state", "label", "sort", "limit", "after", "words", "from", "until", "conflicts", "pending", "preview", "missing"}, answer: sessionsPage{}, status: 200, scope: toRead, serve: a.listSessions},
		{method: http.MethodPost, path: spacePath + "/search", name: "search-messages", summary: "Find text in the messages that this node has",
			body: searchSchema{}, answer: searchAnswer{}, status: 200, scope: toSearch, serve: a.searchMessages},
		{method: http.MethodGet, path: sessionPath, name: "get-session", summary: "Show a session; the entity tag is its version",
			query: missingQuery, answer: session.Document{}, status: 200, scope: toRead, serve: a.getSession},
		{method: http.MethodDelete, path: sessionPath, name: "erase-session", summary: "Erase a session for good, with the earlier sessions of its name",
			query: previewQuery, answer: eraseAnswer{}, status: 200, scope: toErase, write: true, serve: a.eraseSession, preview: a.erasing(a.previewSession)},
		{method: http.MethodPost, path: spacePath + "/erasures", name: "erase-by-label",
			summary: "Erase all sessions with a label, also those that arrive later",
			query:   previewQuery, body: eraseLabelSchema{}, answer: eraseLabelAnswer{}, status: 200, scope: toErase, write: true,
			serve: a.eraseLabel, preview: a.erasing(a.previewLabel)},
		{method: http.MethodPatch, path: sessionPath + "/labels", name: "patch-labels",
			summary: "Change labels by a merge patch: a string sets a label, null removes it",
			body:    map[string]any{}, answer: documentAnswer{}, status: 200, scope: toWrite, write: true, query: briefQuery, serve: a.changing(plain(readLabels))},
		{method: http.MethodGet, path: sessionPath + "/copy", name: "copy-session",
			summary: "Read a session part by part as it goes into a file; see docs/develop/import-export.md",
			query:   []string{"limit", "after", "missing"}, answer: session.Copy{}, status: 200, scope: toRead, serve: a.copySession},
		{method: http.MethodPost, path: sessionPath + "/import", name: "import-session",
			summary: "Write what a copy says and the session lacks, with the dates and speakers of the copy",
			body:    importSchema{}, answer: importAnswer{}, status: 200, scope: toWrite, write: true, serve: a.importSession},
		{method: http.MethodPost, path: sessionPath + "/transitions", name: "move-session", summary: "Move a session to another state",
			body: moveSchema{}, answer: documentAnswer{}, status: 200, scope: toWrite, write: true, query: briefQuery, serve: a.changing(plain(readMove))},
		{method: http.MethodPost, path: sessionPath + "/expiry", name: "set-expiry", summary: "Say when a session expires, whatever is written to it",
			body: expirySchema{}, answer: documentAnswer{}, status: 200, scope: toWrite, write: true, query: briefQuery, serve: a.changing(plain(readExpiry))},
		{method: http.MethodPost, path: sessionPath + "/clear", name: "clear-session",
			summary: "Take everything away that the session has here; what others write at the same time stays",
			answer:  documentAnswer{}, status: 200, scope: toErase, write: true, query: briefQuery, serve: a.changing(readClear)},
		{method: http.MethodPatch, path: sessionPath + "/context", name: "patch-context",
			summary: "Change the context by a merge patch (RFC 7396)",
			body:    map[string]any{}, answer: documentAnswer{}, status: 200, scope: toWrite, write: true, query: briefQuery, serve: a.changing(plain(readPatch))},
		{method: http.MethodPost, path: sessionPath + "/context/ops", name: "adjust-context",
			summary: "Add to counters, insert into and remove from sets",
			body:    adjustSchema{}, answer: documentAnswer{}, status: 200, scope: toWrite, write: true, query: briefQuery, serve: a.changing(plain(readAdjust))},
	}
}

func (a *api) messageRoutes() []route {
	return []route{
		{method: http.MethodPost, path: sessionPath + "/messages", name: "append-messages",
			summary: `Append a message, or all or none of {"messages":[…]}; with view=model also return the model view`,
			body:    messageSchema{}, answer: messageAnswer{}, status: 201, scope: toWrite, write: true, query: appendQuery, serve: a.appendMessages},
		{method: http.MethodGet, path: sessionPath + "/messages", name: "list-messages", summary: "List messages in the session's order",
			query:  []string{"limit", "before", "after", "tail", "view", "repair", "last", "tokens", "step", "explain", "for", "system", "files", "branch", "brief", "missing"},
			answer: messagesPage{}, status: 200, scope: toRead, serve: a.listMessages},
		{method: http.MethodGet, path: sessionPath + "/messages/{id}", name: "get-message", summary: "Show one message",
			query: missingQuery, answer: messageAnswer{}, status: 200, scope: toRead, serve: a.getMessage},
		{method: http.MethodPatch, path: sessionPath + "/messages/{id}", name: "edit-message", summary: "Replace a message's content",
			body: editSchema{}, answer: messageAnswer{}, status: 200, scope: toWrite, write: true, serve: a.editMessage},
		{method: http.MethodDelete, path: sessionPath + "/messages/{id}", name: "redact-message",
			summary: "Take a message's content away for good",
			answer:  messageAnswer{}, status: 200, scope: toWrite, write: true, serve: a.redactMessage},
		{method: http.MethodGet, path: sessionPath + "/texts/{name}", name: "get-text", summary: "Show a text and the version of its session",
			answer: session.Text{}, status: 200, scope: toRead, serve: a.getText},
		{method: http.MethodPost, path: sessionPath + "/texts/{name}/edits", name: "edit-text", summary: "Edit a text as it was at a version",
			body: textEditsSchema{}, answer: textAnswer{}, status: 200, scope: toWrite, write: true, serve: a.editText},
		{method: http.MethodPost, path: sessionPath + "/texts/{name}/undo", name: "undo-text",
			summary: "Take back the last edit that the caller made and did not take back",
			body:    textUndoSchema{}, answer: textAnswer{}, status: 200, scope: toWrite, write: true, serve: a.undoText},
		{method: http.MethodGet, path: sessionPath + "/tools", name: "list-open-tools",
			summary: "List the tool calls that are to be run now, or are running",
			query:   missingQuery, answer: openTools{}, status: 200, scope: toRead, serve: a.listTools},
		{method: http.MethodGet, path: sessionPath + "/tools/{call}", name: "get-tool",
			summary: "Show who carries out a tool call, or its result",
			answer:  session.Tool{}, status: 200, scope: toRead, serve: a.getTool},
		{method: http.MethodPost, path: sessionPath + "/tools/{call}/claim", name: "claim-tool",
			summary: "Claim a tool call before its side effect",
			body:    claimSchema{}, answer: toolAnswer{}, status: 201, scope: toWrite, write: true, serve: a.claimTool},
		{method: http.MethodPost, path: sessionPath + "/tools/{call}/complete", name: "complete-tool",
			summary: "Store the result of a claimed tool call",
			body:    completeSchema{}, answer: toolAnswer{}, status: 200, scope: toWrite, write: true, serve: a.completeTool},
		{method: http.MethodPost, path: sessionPath + "/signals", name: "say-signal",
			summary: "Say something to those who follow the session now; it is not kept",
			body:    signalSchema{}, answer: signalAnswer{}, status: 202, scope: toWrite, serve: a.saySignal},
	}
}

func (a *api) changeRoutes() []route {
	return []route{
		{method: http.MethodGet, path: sessionPath + "/changes", name: "list-session-changes",
			summary: "List what a version does not cover, or wait for it",
			query:   sinceQuery, answer: changesPage{}, status: 200, scope: toRead, serve: a.listChanges},
		{method: http.MethodGet, path: spacePath + "/changes", name: "list-space-changes",
			summary: "List what a version of the space does not cover, or wait for it",
			query:   sinceQuery, answer: changesPage{}, status: 200, scope: toRead, serve: a.listChanges},
		{method: http.MethodGet, path: sessionPath + "/events", name: "follow-session",
			summary: "Follow a session as Server-Sent Events; the id of an event is a version",
			query:   []string{"since", "wait", "signals"}, status: 200, scope: toRead, plain: true, serve: a.events},
		{method: http.MethodGet, path: spacePath + "/events", name: "follow-space",
			summary: "Follow a space as Server-Sent Events; the id of an event is a version",
			query:   []string{"since", "wait", "signals"}, status: 200, scope: toRead, plain: true, serve: a.events},
		{method: http.MethodPost, path: sessionPath + "/changes", name: "list-session-changes-since",
			summary: "The same with since in a body: that of a large space is too long for an address",
			query:   sinceQuery, body: sinceSchema{}, answer: changesPage{}, status: 200, scope: toRead, serve: a.listChanges},
		{method: http.MethodPost, path: spacePath + "/changes", name: "list-space-changes-since",
			summary: "The same with since in a body: that of a large space is too long for an address",
			query:   sinceQuery, body: sinceSchema{}, answer: changesPage{}, status: 200, scope: toRead, serve: a.listChanges},
		{method: http.MethodPost, path: sessionPath + "/events", name: "follow-session-since",
			summary: "The same with since in a body",
			query:   []string{"since", "wait", "signals"}, body: sinceSchema{}, status: 200, scope: toRead, plain: true, serve: a.events},
		{method: http.MethodPost, path: spacePath + "/events", name: "follow-space-since",
			summary: "The same with since in a body",
			query:   []string{"since", "wait", "signals"}, body: sinceSchema{}, status: 200, scope: toRead, plain: true, serve: a.events},
		{method: http.MethodGet, path: "/v1/stream", name: "stream", summary: "Become a WebSocket: follow, write, signal; see docs/develop/live.md",
			status: 101, scope: toEnter, plain: true, serve: a.openStream},
		{method: http.MethodGet, path: sessionPath + "/digest", name: "digest-session", summary: "Hash a session's state",
			query: []string{"at"}, answer: service.Digest{}, status: 200, scope: toRead, serve: a.digest},
		{method: http.MethodGet, path: spacePath + "/digest", name: "digest-space",
			summary: "Hash the state of a whole space, or of a run of its sessions by name",
			query:   []string{"at", "after", "through", "limit", "each", "brief"}, answer: service.Digest{}, status: 200, scope: toRead, serve: a.digest},
		{method: http.MethodPost, path: sessionPath + "/repair", name: "repair-session",
			summary: "Build a session again from its ops if another node's digest gives reason to",
			body:    repairSchema{}, answer: service.Digest{}, status: 200, scope: toWrite, serve: a.repair},
		{method: http.MethodPost, path: sessionPath + "/release", name: "release-session",
			summary: "Show the writes that wait for a lost write",
			answer:  service.Released{}, status: 200, scope: toAdmin, serve: a.release},
		{method: http.MethodPost, path: sessionPath + "/prefetch", name: "prefetch-session",
			summary: "Have a session fetched for somebody who is about to come",
			answer:  prefetchAnswer{}, status: 202, scope: toRead, serve: a.prefetch},
		{method: http.MethodGet, path: sessionPath + "/status", name: "session-status",
			summary: "Show what was written here in a session and is not at the core yet",
			answer:  service.SessionStatus{}, status: 200, scope: toRead, serve: a.sessionStatus},
		{method: http.MethodGet, path: sessionPath + "/late", name: "late-writes",
			summary: "List what was written to a session and came after that had been forgotten",
			query:   []string{"limit", "after", "missing"}, answer: latePage{}, status: 200, scope: toRead, serve: a.late},
		{method: http.MethodDelete, path: sessionPath + "/late", name: "clear-late-writes",
			summary: "Take away what came to a forgotten session; what comes after that is kept again",
			answer:  clearAnswer{}, status: 200, scope: toErase, write: true, serve: a.clearLate},
	}
}

func (a *api) fileRoutes() []route {
	return []route{
		{method: http.MethodPost, path: sessionPath + "/files", name: "put-file",
			summary: "Store a file, which messages can name then; or begin an upload in parts (tus 1.0.0)",
			file:    true, answer: service.File{}, status: 201, scope: toWrite, serve: a.putFile},
		{method: http.MethodGet, path: sessionPath + "/files", name: "list-files", summary: "List the files of a session that are at this node",
			answer: filesAnswer{}, status: 200, scope: toRead, serve: a.listFiles},
		{method: http.MethodGet, path: sessionPath + "/files/{file}", name: "get-file", summary: "Read a file, or a range of it; it is fetched if it is not here",
			status: 200, scope: toRead, plain: true, serve: a.getFile},
		{method: http.MethodHead, path: sessionPath + "/uploads/{upload}", name: "show-upload", summary: "Show how much of an upload is here (tus 1.0.0)",
			status: 200, scope: toWrite, plain: true, serve: a.showUpload},
		{method: http.MethodPatch, path: sessionPath + "/uploads/{upload}", name: "go-on-upload", summary: "Go on with an upload (tus 1.0.0)",
			file: true, status: 204, scope: toWrite, plain: true, serve: a.goOnUpload},
		{method: http.MethodDelete, path: sessionPath + "/uploads/{upload}", name: "cancel-upload", summary: "Drop an upload (tus 1.0.0)",
			status: 204, scope: toWrite, plain: true, serve: a.cancelUpload},
	}
}

func (a *api) clusterRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/v1/spaces", name: "list-spaces", summary: "List the spaces that this node carries",
			answer: spacesPage{}, status: 200, scope: toEnter, serve: a.spaces},
		{method: http.MethodGet, path: "/v1/status", name: "status", summary: "Show the node's state",
			answer: service.Status{}, status: 200, scope: toStatus, serve: a.status},
		{method: http.MethodGet, path: "/v1/cluster", name: "cluster", summary: "Show the cluster as this node sees it",
			query: []string{"past"}, answer: clusterAnswer{}, status: 200, scope: toStatus, serve: a.cluster},
		{method: http.MethodGet, path: "/v1/cluster/nodes", name: "list-nodes", summary: "List the nodes of a founded cluster; asked of a core node",
			query: []string{"unseen"}, answer: nodesAnswer{}, status: 200, scope: toAdmin, serve: a.listNodes},
		{method: http.MethodPatch, path: "/v1/cluster/nodes/{name}", name: "grant-node", summary: "Give a node more spaces; asked of a core node",
			body: rightsSchema{}, answer: nodeAnswer{}, status: 200, scope: toAdmin, serve: a.grantNode},
		{method: http.MethodPost, path: "/v1/cluster/invitations", name: "invite-node", summary: "Make a line that lets an edge join; asked of a core node",
			body: invitationSchema{}, answer: invitationAnswer{}, status: 201, scope: toAdmin, serve: a.invite},
		{method: http.MethodPost, path: "/v1/cluster/nodes/{name}/approve", name: "approve-node", summary: "Let a node in that waits with a key; asked of a core node",
			body: keySchema{}, answer: nodeAnswer{}, status: 200, scope: toAdmin, serve: a.approveNode},
		{method: http.MethodPost, path: "/v1/cluster/nodes/{name}/revoke", name: "revoke-node", summary: "Take a node out of the cluster at once; asked of a core node",
			query: previewQuery, answer: nodeAnswer{}, status: 200, scope: toAdmin, serve: a.changingNode(revocation), preview: a.previewingNode(revocation)},
		{method: http.MethodPost, path: "/v1/cluster/nodes/{name}/retire", name: "retire-node",
			summary: "Take a node out of the cluster when the core has all that the node holds; asked of a core node",
			query:   previewQuery, answer: nodeAnswer{}, status: 200, scope: toAdmin, serve: a.changingNode(retirement), preview: a.previewingNode(retirement)},
		{method: http.MethodDelete, path: "/v1/cluster/nodes/{name}", name: "remove-core-node",
			summary: "Take a core node out of the cluster that is gone for good; asked of another core node",
			answer:  removedAnswer{}, status: 200, scope: toAdmin, serve: a.removeNode},
		{method: http.MethodGet, path: identityPath, name: "identity",
			summary: "Show which node this is, and whose the token is that came with the request",
			answer:  identityAnswer{}, status: 200, scope: toAll, serve: a.showIdentity},
		{method: http.MethodPost, path: "/v1/tokens", name: "make-token", summary: "Make a token that allows no more than yours",
			body: tokenSchema{}, answer: tokenAnswer{}, status: 201, scope: toEnter, serve: a.makeToken},
		{method: http.MethodPost, path: "/v1/tokens/exchange", name: "exchange-token",
			summary: "Make a token for one of an identity provider, which holds longer and at all nodes",
			body:    exchangeSchema{}, answer: tokenAnswer{}, status: 201, scope: toEnter, serve: a.exchangeToken},
		{method: http.MethodDelete, path: "/v1/tokens/{id}", name: "revoke-token", summary: "Revoke a token",
			answer: revokedAnswer{}, status: 200, scope: toAdmin, serve: a.revokeToken},
		{method: http.MethodDelete, path: "/v1/tokens", name: "revoke-tokens", summary: "Revoke all tokens that a subject has",
			query: []string{"subject"}, answer: revokedAnswer{}, status: 200, scope: toAdmin, serve: a.revokeTokens},
	}
}

func (a *api) nodeRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/v1/clock", name: "clock", summary: "Show the node's clock",
			answer: service.ClockStatus{}, status: 200, scope: toStatus, serve: a.clock},
		{method: http.MethodGet, path: "/v1/backup", name: "backup", summary: "Copy the whole node, as of one commit; causeway backup reads it",
			query: []string{"partial"}, status: 200, scope: toAdmin, plain: true, serve: a.backup},
		{method: http.MethodPost, path: "/v1/backup/increment", name: "backup-increment",
			summary: "Copy what an earlier backup lacks; the body is the head of that backup, as causeway backup --since sends it",
			query:   []string{"partial"}, status: 200, scope: toAdmin, plain: true, file: true, serve: a.increment},
		{method: http.MethodPost, path: "/v1/inventory/{kind}/verify", name: "verify-inventory",
			summary: "Check a part of the node's stored data of one kind, and repair it; causeway verify calls it",
			query:   []string{"after", "dry_run"}, answer: service.Checked{}, status: 200, scope: toAdmin, serve: a.verify},
		{method: http.MethodPost, path: "/v1/store/compact", name: "compact-store",
			summary: "Remove the bytes of erased sessions from this node's disk now; causeway store compact calls it",
			query:   []string{"compaction"}, answer: service.Compacted{}, status: 200, scope: toAdmin, serve: a.compact},
		{method: http.MethodGet, path: "/healthz", name: "health", summary: "Answer while the process serves",
			answer: healthAnswer{}, status: 200, scope: toAll, plain: true, serve: a.health},
		{method: http.MethodGet, path: "/readyz", name: "ready", summary: "Answer 200 when the node takes writes; a core node must also have a quorum and be complete",
			query: []string{"durability"}, answer: healthAnswer{}, status: 200, scope: toAll, plain: true, serve: a.ready},
		{method: http.MethodGet, path: "/metrics", name: "metrics", summary: "Counters in the Prometheus text format",
			status: 200, scope: toStatus, plain: true, serve: a.serveMetrics},
		{method: http.MethodGet, path: "/openapi.json", name: "openapi", summary: "This description (OpenAPI 3.1)",
			status: 200, scope: toAll, plain: true, serve: a.serveOpenAPI},
		{method: http.MethodGet, path: "/docs", name: "docs", summary: "This description, for people",
			status: 200, scope: toAll, plain: true, serve: a.serveDocs},
	}
}

var (
	sinceQuery   = []string{"since", "limit", "wait", "brief", "missing"} // of calls that list changes
	missingQuery = []string{"missing"}                                    // of reads that take no other parameter
	briefQuery   = []string{"brief"}                                      // of writes that show the session
)
