package inventory

import (
	"path"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// Fate says what a backup does with a kind of data.
type Fate uint8

const (
	// Restored data is in a backup, and comes back with it.
	Restored Fate = iota + 1
	// Personal data is about the node itself. It comes back when that node is restored, but not for a new node.
	Personal
	// Remade data does not come back: the node makes it again, or gets it from the cluster.
	Remade
	// Secret data is never in a backup.
	Secret
)

// Kind is one kind of data that a node stores.
type Kind struct {
	Name string
	Fate Fate
	// Paths are patterns, as for [path.Match], of the files and directories of this kind. They are relative to the data
	// directory. A core node has its store in the subdirectory [CoreStore], which the patterns leave out.
	Paths []string
	// Keys are prefixes of the records of this kind in the store. Records that no kind names belong to [Ops].
	Keys []string
}

// Names of the kinds that other nodes hold too. A running node has a [Holding] for each.
const (
	// Ops are the ops, and all that is built from them. Rollouts and the positions of change feeds are sessions, so
	// they are ops too.
	Ops = "ops"
	// Files are the files of sessions.
	Files = "files"
	// Trust are the signed records of which nodes and tokens count. Only a cluster with certificates has them.
	Trust = "trust"
)

// CoreStore is the subdirectory in which a core node has its store.
const CoreStore = "store"

// NodeKeys begins the keys of all records that are about the node and not about a space. Each must be listed in [Kinds].
const NodeKeys = "n/"

const searchKey = "n/search"

// Kinds lists everything that a node stores. A path or a key belongs to the first kind that names it.
var Kinds = []Kind{
	{Name: Ops, Fate: Restored, Paths: []string{"db", "db-gen-?", "db-chosen", "journal-*", "highwater"},
		Keys: []string{"n/age", "n/alone", "n/audit", "n/clock", "n/cluster", "n/core/", "n/decider/", "n/everywhere/", "n/foreign", "n/ids", "n/kinds", "n/labels", "n/migrations", "n/names",
			"n/awaited/", "n/inplace", "n/keeps", "n/part", "n/relabel/", "n/replaced", "n/report/", "n/rules", "n/ticket", "n/upgraded", "n/vote/"}},
	{Name: Files, Fate: Restored, Paths: []string{"files"}},
	{Name: Trust, Fate: Restored, Paths: []string{"trust/records", "trust/tokens.json", "trust.restored-*"}},
	// What the node has written under, which neighbours and guests it has, and what its applications said of rollouts.
	{Name: "own", Fate: Personal, Keys: []string{"n/origin", "n/near", "n/contests", "n/guest/", "n/rollout/"}},
	// JetStream, and how far the store has read it. The other core nodes have the streams; new ones begin empty.
	{Name: "streams", Fate: Remade, Paths: []string{"streams"}, Keys: []string{"n/stream/"}},
	// Which spaces an edge owns, and which claims it has left to the core. The edge asks the core again.
	{Name: "ownership", Fate: Remade, Keys: []string{"n/owned/", "n/consent/", "n/handed/", "n/lent/"}},
	// The questions that slow models are answering. A backup is no power cut, so their turns end by themselves.
	{Name: "questions", Fate: Remade, Keys: []string{"n/asked/"}},
	// The folded text of messages. Its other keys are among those of the sessions; see [session.IsSearchKey].
	{Name: "search", Fate: Remade, Keys: []string{searchKey}},
	{Name: "keys", Fate: Secret, Paths: []string{"trust/*.key", "trust/*.crt", "trust/settings.json", "joining.key", "vault-secret-id*"}},
	// What describes this copy of the store, and what the node has heard of addresses, of other nodes and of providers.
	{Name: "notes", Fate: Remade, Keys: []string{"n/commit", "n/journal", "n/padding", "n/hidden/", "n/restored/", "n/unheard", "n/erased/", "n/filled", "n/backup"},
		Paths: []string{"encryption", "encryption.new", "identity", "lock", "membership", "membership.new", "peers", "trust/api", "trust/nats", "trust/seen", "trust/dismissal", "trust/provider-*.json",
			"restoring-*", "verify-*", OrderFile}},
}

// OfKey returns the kind of a record of the store. It reports false for a record under [NodeKeys] that no kind lists;
// such a record is treated like [Ops].
func OfKey(key string) (kind Kind, listed bool) {
	if session.IsSearchKey([]byte(key)) {
		key = searchKey
	}
	if !strings.HasPrefix(key, NodeKeys) {
		return Kinds[0], true
	}
	for _, k := range Kinds {
		if slices.ContainsFunc(k.Keys, func(prefix string) bool { return strings.HasPrefix(key, prefix) }) {
			return k, true
		}
	}
	return Kinds[0], false
}

// OfPath returns the kind of a file or directory, which is named with slashes and relative to the data directory.
func OfPath(name string) (kind Kind, listed bool) {
	name = strings.TrimPrefix(name, CoreStore+"/")
	for _, k := range Kinds {
		for _, pattern := range k.Paths {
			if within(pattern, name) {
				return k, true
			}
		}
	}
	return Kind{}, false
}

// within reports whether name, or a directory above it, matches the pattern.
func within(pattern, name string) bool {
	for ; name != "." && name != "/"; name = path.Dir(name) {
		if matches, err := path.Match(pattern, name); err == nil && matches {
			return true
		}
	}
	return false
}
