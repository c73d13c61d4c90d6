package httpapi

import (
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// routes are all calls, in the order of the API description.
func (a *api) routes() []route.Route {
	return slices.Concat(a.sessionRoutes(), a.messageRoutes(), a.memoryRoutes(), a.approvalRoutes(), a.changeRoutes(), a.fileRoutes(), a.rolloutRoutes(),
		a.erasureReportRoutes(), a.eraserRoutes(), a.exportRoutes(), a.spaceRoutes(), a.admin.Routes(), a.nodeRoutes())
}

func (a *api) sessionRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodPost, Path: route.SpacePath + "/sessions", Name: "open-session", Summary: "Open a session",
			Body: openSchema{}, Answer: documentAnswer{}, Status: 201, Scope: access.ToOpen, Write: true, Serve: a.openSession},
		{Method: http.MethodPost, Path: route.SpacePath + "/batch", Name: "write-together", Summary: "Write to several sessions in one commit, all or nothing",
			Body: togetherSchema{}, Answer: togetherAnswer{}, Status: 200, Scope: access.ToOpen, Write: true, Serve: a.writeTogether},
		{Method: http.MethodGet, Path: route.SpacePath + "/sessions", Name: "list-sessions", Summary: "List sessions, newest activity first",
			Query: []string{"state", "label", "sort", "limit", "after", "words", "from", "until", "conflicts", "pending", "preview", "away", "readable", "missing"}, Answer: sessionsPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listSessions)},
		{Method: http.MethodPost, Path: route.SpacePath + "/search", Name: "search-messages", Summary: "Find text in the messages that this node has",
			Body: searchSchema{}, Answer: searchAnswer{}, Status: 200, Scope: access.ToSearch, Serve: withTarget(a.searchMessages)},
		{Method: http.MethodGet, Path: route.SessionPath, Name: "get-session", Summary: "Show a session; the entity tag is its version",
			Query: []string{"readable", "missing"}, Answer: session.Document{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.getSession)},
		{Method: http.MethodDelete, Path: route.SessionPath, Name: "erase-session", Summary: "Erase a session for good, with the earlier sessions of its name",
			Query: route.PreviewQuery, Answer: eraseAnswer{}, Status: 200, Scope: access.ToErase, Write: true, Serve: a.eraseSession, Preview: a.erasing(a.previewSession)},
		{Method: http.MethodPost, Path: route.SpacePath + "/erasures", Name: "erase-by-label",
			Summary: "Erase all sessions with a label, also those that arrive later",
			Query:   route.PreviewQuery, Body: eraseLabelSchema{}, Answer: eraseLabelAnswer{}, Status: 200, Scope: access.ToErase, Write: true,
			Serve: a.eraseLabel, Preview: a.erasing(a.previewLabel)},
		{Method: http.MethodPost, Path: route.SessionPath + "/labels", Name: "add-labels",
			Summary: "Add those of the labels that the session has never had, and show the session",
			Body:    map[string]string{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, AdmitsItself: true, Serve: a.addLabels},
		{Method: http.MethodPatch, Path: route.SessionPath + "/labels", Name: "patch-labels",
			Summary: "Change labels by a merge patch: a string sets a label, null removes it",
			Body:    map[string]any{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Query: []string{"brief", "seen"}, Serve: a.patchLabels},
		{Method: http.MethodGet, Path: route.SessionPath + "/copy", Name: "copy-session",
			Summary: "Read a session part by part as it goes into a file; see docs/reference/export-format.md",
			Query:   []string{"limit", "after", "label", "origins", "missing"}, Answer: session.Copy{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.copySession)},
		{Method: http.MethodPost, Path: route.SessionPath + "/import", Name: "import-session",
			Summary: "Import the parts of an export that the session lacks, with their dates and authors",
			Body:    importSchema{}, Answer: importAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.importSession},
		{Method: http.MethodPost, Path: route.SessionPath + "/transitions", Name: "move-session", Summary: "Move a session to another state",
			Body: moveSchema{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Query: briefQuery, Serve: a.changing(plain(parse.Move))},
		{Method: http.MethodPost, Path: route.SessionPath + "/expiry", Name: "set-expiry", Summary: "Say when a session expires, whatever is written to it",
			Body: expirySchema{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Query: briefQuery, Serve: a.changing(plain(parse.Expiry))},
		{Method: http.MethodPost, Path: route.SessionPath + "/clear", Name: "clear-session",
			Summary: "Clear the content that this node has of the session; concurrent writes at other nodes stay",
			Answer:  documentAnswer{}, Status: 200, Scope: access.ToErase, Write: true, Query: briefQuery, Serve: a.changing(readClear)},
		{Method: http.MethodPost, Path: route.SessionPath + "/compact", Name: "compact-session",
			Summary: "Replace the messages that you have read, and the discarded branches beside them, for example by a summary",
			Body:    compactSchema{}, Answer: compactAnswer{}, Status: 200, Scope: access.ToErase, Write: true, Serve: a.compactSession},
		{Method: http.MethodPatch, Path: route.SessionPath + "/context", Name: "patch-context",
			Summary: "Change the context by a merge patch (RFC 7396)",
			Body:    map[string]any{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Query: briefQuery, Serve: a.changing(plain(parse.Patch))},
		{Method: http.MethodPost, Path: route.SessionPath + "/context/ops", Name: "adjust-context",
			Summary: "Add to counters, insert into and remove from sets",
			Body:    adjustSchema{}, Answer: documentAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Query: briefQuery, Serve: a.changing(plain(parse.Adjust))},
	}
}

func (a *api) messageRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodPost, Path: route.SessionPath + "/messages", Name: "append-messages",
			Summary: `Append a message, or all or none of {"messages":[…]}; with view=model also return the model view`,
			Body:    messageSchema{}, Answer: messageAnswer{}, Status: 201, Scope: access.ToWrite, Write: true, Query: appendQuery, Serve: a.appendMessages,
			BatchBody: batchSchema{}, BatchAnswer: batchAnswer{}},
		{Method: http.MethodGet, Path: route.SessionPath + "/messages", Name: "list-messages", Summary: "List messages in the session's order",
			Query:  []string{"limit", "before", "after", "tail", "view", "repair", "last", "tokens", "step", "explain", "for", "system", "files", "branch", "brief", "readable", "missing"},
			Answer: messagesPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listMessages)},
		{Method: http.MethodGet, Path: route.SessionPath + "/messages/{id}", Name: "get-message", Summary: "Show one message",
			Query: missingQuery, Answer: messageAnswer{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.getMessage)},
		{Method: http.MethodPatch, Path: route.SessionPath + "/messages/{id}", Name: "edit-message", Summary: "Replace a message's content, or pin the message",
			Body: editSchema{}, Answer: messageAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.editMessage},
		{Method: http.MethodDelete, Path: route.SessionPath + "/messages/{id}", Name: "redact-message",
			Summary: "Redact a message: remove its content, and keep its id and its place",
			Answer:  messageAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.redactMessage},
		{Method: http.MethodGet, Path: route.SessionPath + "/texts/{name}", Name: "get-text", Summary: "Show a text and the version of its session",
			Answer: session.Text{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.getText)},
		{Method: http.MethodPost, Path: route.SessionPath + "/texts/{name}/edits", Name: "edit-text", Summary: "Edit a text as it was at a version",
			Body: textEditsSchema{}, Answer: textAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.editText},
		{Method: http.MethodPost, Path: route.SessionPath + "/texts/{name}/undo", Name: "undo-text",
			Summary: "Undo the caller's latest edit that is not undone yet",
			Body:    textUndoSchema{}, Answer: textAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.undoText},
		{Method: http.MethodGet, Path: route.SessionPath + "/tools", Name: "list-open-tools",
			Summary: "List the tool calls that are to be run now, or are running",
			Query:   missingQuery, Answer: openTools{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listTools)},
		{Method: http.MethodGet, Path: route.SessionPath + "/tools/{call}", Name: "get-tool",
			Summary: "Show who carries out a tool call, or its result",
			Answer:  views.Tool{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.getTool)},
		{Method: http.MethodPost, Path: route.SessionPath + "/tools/{call}/claim", Name: "claim-tool",
			Summary: "Claim a tool call before its side effect",
			Body:    claimSchema{}, Answer: toolAnswer{}, Status: 201, Scope: access.ToWrite, Write: true, Serve: a.claimTool},
		{Method: http.MethodPost, Path: route.SessionPath + "/tools/{call}/complete", Name: "complete-tool",
			Summary: "Store the result of a claimed tool call",
			Body:    completeSchema{}, Answer: toolAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.completeTool},
		{Method: http.MethodPost, Path: route.SessionPath + "/signals", Name: "say-signal",
			Summary: "Send a signal to the session's current followers; it is not stored",
			Body:    signalSchema{}, Answer: signalAnswer{}, Status: 202, Scope: access.ToWrite, Serve: a.saySignal},
	}
}

func (a *api) changeRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: route.SessionPath + "/changes", Name: "list-session-changes",
			Summary: "List what a version does not cover, or wait for it",
			Query:   lastQuery, Answer: changesPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listChanges)},
		{Method: http.MethodGet, Path: route.SpacePath + "/changes", Name: "list-space-changes",
			Summary: "List what a version of the space does not cover, or wait for it",
			Query:   sinceQuery, Answer: changesPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listChanges)},
		{Method: http.MethodGet, Path: route.SessionPath + "/events", Name: "follow-session",
			Summary: "Follow a session as Server-Sent Events; the id of an event is a version",
			Query:   []string{"since", "wait", "signals"}, Status: 200, Scope: access.ToRead, Plain: true, Serve: withTarget(a.events)},
		{Method: http.MethodGet, Path: route.SpacePath + "/events", Name: "follow-space",
			Summary: "Follow a space as Server-Sent Events; the id of an event is a version",
			Query:   []string{"since", "wait", "signals"}, Status: 200, Scope: access.ToRead, Plain: true, Serve: withTarget(a.events)},
		{Method: http.MethodPost, Path: route.SessionPath + "/changes", Name: "list-session-changes-since",
			Summary: "The same with since in a body: that of a large space is too long for an address",
			Query:   lastQuery, Body: sinceSchema{}, Answer: changesPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listChanges)},
		{Method: http.MethodPost, Path: route.SpacePath + "/changes", Name: "list-space-changes-since",
			Summary: "The same with since in a body: that of a large space is too long for an address",
			Query:   sinceQuery, Body: sinceSchema{}, Answer: changesPage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listChanges)},
		{Method: http.MethodPost, Path: route.SessionPath + "/events", Name: "follow-session-since",
			Summary: "The same with since in a body",
			Query:   []string{"since", "wait", "signals"}, Body: sinceSchema{}, Status: 200, Scope: access.ToRead, Plain: true, Serve: withTarget(a.events)},
		{Method: http.MethodPost, Path: route.SpacePath + "/events", Name: "follow-space-since",
			Summary: "The same with since in a body",
			Query:   []string{"since", "wait", "signals"}, Body: sinceSchema{}, Status: 200, Scope: access.ToRead, Plain: true, Serve: withTarget(a.events)},
		{Method: http.MethodGet, Path: "/v1/stream", Name: "stream", Summary: "Upgrade to a WebSocket: follow, write, signal; see docs/reference/changes.md",
			Status: 101, Scope: access.ToEnter, Plain: true, Serve: a.openStream},
		{Method: http.MethodGet, Path: route.SessionPath + "/digest", Name: "digest-session", Summary: "Hash a session's state",
			Query: []string{"at"}, Answer: service.Digest{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.digest)},
		{Method: http.MethodGet, Path: route.SpacePath + "/digest", Name: "digest-space",
			Summary: "Hash the state of a whole space, or of a run of its sessions by name",
			Query:   []string{"at", "after", "through", "limit", "each", "brief"}, Answer: service.Digest{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.digest)},
		{Method: http.MethodPost, Path: route.SessionPath + "/repair", Name: "repair-session",
			Summary: "Rebuild a session from its ops if another node's digest differs",
			Body:    repairSchema{}, Answer: service.Digest{}, Status: 200, Scope: access.ToWrite, Serve: withTarget(a.repair)},
		{Method: http.MethodPost, Path: route.SessionPath + "/release", Name: "release-session",
			Summary: "Show the writes that wait for a lost write",
			Answer:  service.Released{}, Status: 200, Scope: access.ToAdmin, Serve: withTarget(a.release)},
		{Method: http.MethodPost, Path: route.SessionPath + "/prefetch", Name: "prefetch-session",
			Summary: "Fetch a session before its user arrives",
			Answer:  prefetchAnswer{}, Status: 202, Scope: access.ToRead, Serve: withTarget(a.prefetch)},
		{Method: http.MethodGet, Path: route.SessionPath + "/status", Name: "session-status",
			Summary: "Show what of a session is not at the core yet; at a core node, show or wait until the edges have it",
			Query:   []string{"version", "site", "wait"}, Answer: service.SessionStatus{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.sessionStatus)},
		{Method: http.MethodGet, Path: route.SessionPath + "/late", Name: "late-writes",
			Summary: "List the writes that arrived after their session was forgotten",
			Query:   []string{"limit", "after", "missing"}, Answer: latePage{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.late)},
		{Method: http.MethodDelete, Path: route.SessionPath + "/late", Name: "clear-late-writes",
			Summary: "Delete the late writes of a forgotten session; writes that arrive afterwards are kept",
			Answer:  clearAnswer{}, Status: 200, Scope: access.ToErase, Write: true, Serve: a.clearLate},
	}
}

func (a *api) fileRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodPost, Path: route.SessionPath + "/files", Name: "put-file",
			Summary: "Store a file, which messages can name then; or begin an upload in parts (tus 1.0.0)",
			File:    true, Answer: service.File{}, Status: 201, Scope: access.ToWrite, Serve: a.putFile},
		{Method: http.MethodGet, Path: route.SessionPath + "/files", Name: "list-files", Summary: "List the files of a session that are at this node",
			Answer: filesAnswer{}, Status: 200, Scope: access.ToRead, Serve: withTarget(a.listFiles)},
		{Method: http.MethodGet, Path: route.SessionPath + "/files/{file}", Name: "get-file", Summary: "Read a file, or a range of it; it is fetched if it is not here",
			Query: []string{"for", "filename"}, Status: 200, Scope: access.ToRead, Plain: true, Serve: withTarget(a.getFile)},
		{Method: http.MethodHead, Path: route.SessionPath + "/uploads/{upload}", Name: "show-upload", Summary: "Show how much of an upload is here (tus 1.0.0)",
			Status: 200, Scope: access.ToWrite, Plain: true, Serve: a.showUpload},
		{Method: http.MethodPatch, Path: route.SessionPath + "/uploads/{upload}", Name: "go-on-upload", Summary: "Continue an upload (tus 1.0.0)",
			File: true, Status: 204, Scope: access.ToWrite, Plain: true, Serve: a.goOnUpload},
		{Method: http.MethodDelete, Path: route.SessionPath + "/uploads/{upload}", Name: "cancel-upload", Summary: "Drop an upload (tus 1.0.0)",
			Status: 204, Scope: access.ToWrite, Plain: true, Serve: withTarget(a.cancelUpload)},
	}
}

func (a *api) spaceRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: "/v1/spaces", Name: "list-spaces", Summary: "List the spaces that this node carries",
			Query: []string{"label", "erased", "changed", "matching", "wait"}, Answer: spacesPage{}, Status: 200, Scope: access.ToEnter, Serve: a.spaces},
		{Method: http.MethodDelete, Path: route.SpacePath + "/visit", Name: "end-visit",
			Summary: "End the visit of a space: the edge deletes its copy once the core has all of it; 202 until then",
			Query:   []string{"wait"}, Answer: service.VisitState{}, Status: 200, Scope: access.ToWrite, Serve: withTarget(a.endVisit)},
		{Method: http.MethodPost, Path: "/v1/search", Name: "find-spaces", Summary: "Find the spaces that have words in a message, a name or a label",
			Body: spaceSearch{}, Answer: spaceMatches{}, Status: 200, Scope: access.ToEnter, Serve: a.findSpaces},
		{Method: http.MethodGet, Path: "/v1/waiting", Name: "list-waiting", Summary: "List the sessions that wait for a person, in all spaces, the oldest first",
			Query: []string{"limit", "preview", "space", "session"}, Answer: waitingPage{}, Status: 200, Scope: access.ToEnter, Serve: a.listWaiting},
	}
}

func (a *api) nodeRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: "/healthz", Name: "health", Summary: "Answer while the process serves",
			Answer: healthAnswer{}, Status: 200, Scope: access.ToAll, Plain: true, Serve: a.health},
		{Method: http.MethodGet, Path: "/readyz", Name: "ready", Summary: "Answer 200 when the node takes writes; a core node must also have a quorum and be complete",
			Query: []string{"durability"}, Answer: healthAnswer{}, Status: 200, Scope: access.ToAll, Plain: true, Serve: a.ready},
		{Method: http.MethodGet, Path: "/metrics", Name: "metrics", Summary: "Counters in the Prometheus text format",
			Status: 200, Scope: access.ToScrape, Plain: true, Serve: a.serveMetrics},
		{Method: http.MethodGet, Path: "/openapi.json", Name: "openapi", Summary: "This description (OpenAPI 3.1)",
			Status: 200, Scope: access.ToAll, Plain: true, Serve: a.serveOpenAPI},
		{Method: http.MethodGet, Path: "/docs", Name: "docs", Summary: "This description, for people",
			Status: 200, Scope: access.ToAll, Plain: true, Serve: a.serveDocs},
	}
}

var (
	sinceQuery   = []string{"since", "limit", "wait", "brief", "missing", "feed", "all_spaces", "held", "op"} // of calls that list changes
	lastQuery    = append(slices.Clip(sinceQuery), "last")                                                    // of those that list the changes of a session
	missingQuery = []string{"missing"}                                                                        // of reads that take no other parameter
	briefQuery   = []string{"brief"}                                                                          // of writes that show the session
)
