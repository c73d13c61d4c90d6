package limits_test

import (
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/api/luascript"
	"github.com/causeway-sync/causeway/internal/api/redisapi"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/internal/rollout/fedavg"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/memories"
	"github.com/causeway-sync/causeway/internal/store/files"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

const tooLarge = "`too_large`"

func requestLimits() []limit {
	defaults := admission.DefaultLimitsConfig()
	return []limit{
		{"headers", size(httpapi.MaxHeaderBytes), "`headers_too_large`"},
		{"the address, beside the headers", size(httpapi.MaxAddressBytes), "status 431"},
		{"time for the headers", span(exchange.HeaderTimeout), "connection closed"},
		{"time for a whole request", span(exchange.BodyTimeout), "`too_slow`"},
		{"time to read an answer", span(exchange.AnswerTimeout), "connection closed"},
		{"members of one object", count(parse.MaxMembers), tooLarge},
		{"writes in one batch", count(httpapi.MaxTogether), tooLarge},
		{"an idempotency key; an actor", size(session.MaxKeyBytes) + "; " + size(session.MaxActorBytes), "`bad_header`"},
		{"origins that a version lists; those of which the node has no op", count(session.MaxVersionOrigins) + "; " + count(vclock.MaxWidth), "`bad_version`"},
		{"words of a search", count(httpapi.MaxSearchWords), "`bad_query`"},
		{"writes at a time; writes that wait (`limits.writes`, `limits.waiting`)",
			count(defaults.Writes) + "; " + count(defaults.Waiting), "`overloaded`"},
		{"writes a second (`limits.client_rate`, `space_rate`, `node_rate`)", "none unless set", "`rate_limited`"},
		{"model tokens an hour for a [customer](openai.md#rights) (`limits.customer_tokens`)", count(defaults.CustomerTokens), "`rate_limited`"},
	}
}

func http2Limits() []limit {
	return []limit{
		{"requests under way on one connection", count(httpapi.MaxStreams), "the client waits, or opens another connection"},
		{"of these, beyond the first " + count(httpapi.OwnStreams) + " of each connection",
			"for all connections together, twice the number of clients that may stay connected", "`overloaded`"},
		{"unread bytes of a body; of all bodies of a connection", size(httpapi.StreamWindow) + "; " + size(httpapi.ConnectionWindow), "the client waits"},
		{"a client that does not read its socket", span(exchange.AnswerTimeout), "connection closed"},
	}
}

func sessionLimits() []limit {
	return []limit{
		{"name of a space or message", size(session.MaxNameBytes), "`bad_name`"},
		{"labels", count(session.MaxLabels) + " of " + size(session.MaxLabelBytes), tooLarge},
		{"a message", "`limits.file_bytes`; above " + size(session.MaxMessageBytes) + " it lies in a file", "`message_too_large`"},
		{"the result of a tool call", "the same", tooLarge},
		{"the content of a session's [pinned messages](sessions.md#pinned-messages)", size(session.MaxPinnedBytes), tooLarge},
		{"one person's [memories](memories.md) in a space", count(memories.MaxMemories) + ", with " + size(memories.MaxBytes) + " of text", tooLarge},
		{"messages in one call", count(session.MaxAppendMessages) + "; " + size(session.MaxAppendBytes) + " beside what lies in files", "`batch_too_large`"},
		{"messages in one call of an import", count(session.MaxBatchMessages) + "; " + size(session.MaxBatchBytes) + " beside what lies in files",
			"`batch_too_large`; " + tooLarge},
		{"a patch of the context", "`limits.file_bytes`, " + count(session.MaxLeaves) + " values", tooLarge},
		{"an element of a set", size(session.MaxOpBytes) + ", less its op's names", tooLarge},
		{"a path in the context", size(session.MaxPathBytes), tooLarge},
		{"a whole context", size(session.MaxContextBytes) + "; a value counts with its path and " +
			size(session.ContextValueBytes) + " more, and one in a file with a sixteenth of its size", tooLarge + " for writes that add to it"},
		{"elements of a set; additions to a counter", count(session.MaxSetElements) + "; " + count(session.MaxAdditions), tooLarge},
		{"shared texts", count(session.MaxTexts), tooLarge},
		{"origins that edit a text without seeing each other", count(text.MaxParents), "`text_full`"},
		{"characters inserted and deleted in a text since its session was cleared", count(session.MaxTextEvents), "`text_full`"},
		{"characters ever inserted and deleted in a text", count(session.MaxTextHistory), "`text_full`"},
		{"a page of messages or sessions", count(service.MaxPage) + " items, about " + size(httpapi.MaxPageBytes),
			"[ends early](#pages), with `next`"},
		{"stored files in a view for a model", size(modelapi.MaxFileBytes) + " each, " + size(modelapi.MaxFilesBytes) + " together",
			"the model gets the name; the latest files come first"},
	}
}

func fileLimits() []limit {
	return []limit{
		{"a file (`limits.file_bytes`)", size(int(admission.DefaultLimitsConfig().FileBytes)), "`file_too_large`"},
		{"files of a session; its open uploads", count(files.MaxFiles) + "; " + count(files.MaxUploads), "`too_many_files`"},
		{"replaced files that [wait to be freed](../operate/sizing.md#offline-edges), at one node", size(filekeeper.MaxSpare), "the oldest are freed early"},
		{"slowest upload", size(exchange.SlowestBytes) + " in " + span(exchange.Patience), "`upload_broken`"},
		{"an update of a model", size(fedavg.MaxBytes), "`file_too_large`"},
	}
}

func liveLimits() []limit {
	return []limit{
		{"clients that stay connected", count(service.MaxConns) + ", [fewer with little memory](#memory)", "`overloaded`"},
		{"of these, for one subject of tokens", "three quarters of what others leave", "`overloaded`"},
		{"subscriptions of a WebSocket", count(push.MaxSubscriptions), "`overloaded`"},
		{"a message over a WebSocket", size(push.MaxMessageBytes), "closed with 1009"},
		{"its requests without an answer", count(live.MaxUnanswered) + ", " + size(live.MaxUnansweredBytes), "the node reads no further"},
		{"a client that does not read", span(live.DefaultTimes().Stall), "closed with 4008"},
		{"answers being said, in a session; at a node", count(live.MaxStreamsPerRoom) + "; " + count(live.MaxStreams), "`too_many_signals`"},
	}
}

func scriptLimits() []limit {
	return []limit{
		{"time of a script, or of all scripts of one `EXEC`", span(redisapi.ScriptTime), "`ERR script takes too long`"},
		{"memory that a script allocates", size(luascript.MaxMemory), "`ERR script uses too much memory`"},
		{"text of a script; its functions; fields of a table constructor",
			size(luascript.MaxSource) + "; " + count(luascript.MaxFunctions) + "; " + count(luascript.MaxFields), "`ERR script too large`"},
		{"nesting of a script's syntax, of its reply and of `cjson`", count(luascript.MaxNesting) + " levels", "an error"},
		{"nested calls; nested `pcall`; values on the stack",
			count(luascript.MaxCalls) + "; " + count(luascript.MaxProtected) + "; " + count(luascript.MaxStack), "an error in the script"},
		{"loaded scripts of all clients, compiled", size(redisapi.ScriptCacheBytes), "the client with the most loses one: `NOSCRIPT`"},
	}
}

func commandLimits() []limit {
	const refused = "an error with the line"
	return []limit{
		{"a conversation in an imported file", size(chatfile.MaxBytes) + ", " + count(chatfile.MaxDepth) + " levels", refused},
		{"a configuration file", size(config.MaxFileBytes), "an error"},
		{"YAML: nesting; keys that lead to a value", count(config.MaxDepth) + " levels; " + size(config.MaxPathBytes), refused},
		{"YAML: keys of a mapping; empty entries; documents",
			count(config.MaxKeys) + "; " + count(config.MaxEmpty) + "; " + count(config.MaxDocuments), refused},
		{"YAML: anchors, aliases, tags", "none", refused},
	}
}

func nodeLimits() []limit {
	return []limit{
		{"an op", size(protocol.MaxOpBytes), "not taken"},
		{"a frame", count(protocol.MaxFrameOps) + " ops, " + size(protocol.MaxFrameBytes) + ", " +
			size(protocol.MaxFrameRawBytes) + " unpacked", "not taken"},
	}
}
