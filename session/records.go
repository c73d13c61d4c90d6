package session

import (
	"iter"
	"time"

	engine "github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// CallName names a tool call that has no id of its own, as MESSAGE:INDEX. The name can be used as tool_call_id.
func CallName(message string, index uint32) string { return engine.CallName(message, index) }

// ParseCallName is the inverse of [CallName]; ok is false for any other string.
func ParseCallName(name string) (message string, index uint32, ok bool) {
	return engine.ParseCallName(name)
}

// ChangeOf describes an op as its author wrote it.
func ChangeOf(op *Op) Change { return engine.ChangeOf(op) }

// CheckpointOf returns [Checkpoint.Of] for a session, or for the space if id is empty.
func CheckpointOf(id string) uint64 { return engine.CheckpointOf(id) }

// CheckpointsOf returns a reader of the checkpoints of a space, which loads them on demand.
func CheckpointsOf(r Reader, space string) *Checkpoints { return engine.CheckpointsOf(r, space) }

// DecodeOp decodes b as exactly one op.
func DecodeOp(b []byte) (Op, error) { return engine.DecodeOp(b) }

// KeyedID returns the id of the message at an index of an append with an idempotency key.
func KeyedID(session, key string, index uint32) string { return engine.KeyedID(session, key, index) }

// ExpiryOf returns when a session expires, or nil for never, without reading its context.
func ExpiryOf(r Reader, space, session string) (at *time.Time, idle bool, err error) {
	return engine.ExpiryOf(r, space, session)
}

// Widen adds the Deps of an op's Base to the op, unless the base was forgotten.
func Widen(r Reader, op *Op) error { return engine.Widen(r, op) }

// SessionNames lists up to limit sessions of a space (0 or less: all) by name, starting after the given one. It includes erased and
// expired sessions.
func SessionNames(r Reader, space, after string, limit int) ([]string, error) {
	return engine.SessionNames(r, space, after, limit)
}

// ErasedAt reports whether a session is erased, and if so the time of its last op, in milliseconds since 1970.
func ErasedAt(r Reader, space, session string) (at uint64, erased, forgotten bool, err error) {
	return engine.ErasedAt(r, space, session)
}

// Unerased reports whether a request for a label covers a session that is here and not erased yet.
func Unerased(r Reader, space string, label Digest) (bool, error) {
	return engine.Unerased(r, space, label)
}

// FoldsPrefix begins the keys of all folds of a space.
func FoldsPrefix(space string) []byte { return engine.FoldsPrefix(space) }

// ParseFold reads a stored fold; key is that of its record.
func ParseFold(key, value []byte) (Fold, error) { return engine.ParseFold(key, value) }

// FoldAt returns the fold that an op is in, false if there is none.
func FoldAt(r Reader, space string, dot vclock.Dot) (Fold, bool, error) {
	return engine.FoldAt(r, space, dot)
}

// PutFold stores a fold in place of a range of ops, and joins it with adjacent folds.
func PutFold(tx Tx, space string, origin vclock.Origin, f Fold) error {
	return engine.PutFold(tx, space, origin, f)
}

// FoldOp replaces the record of an op of a forgotten session by a fold.
func FoldOp(tx Tx, space string, dot vclock.Dot, rec Record) error {
	return engine.FoldOp(tx, space, dot, rec)
}

// DropFolds deletes the folds of a feed after a number.
func DropFolds(tx Tx, space string, origin vclock.Origin, after vclock.Seq) error {
	return engine.DropFolds(tx, space, origin, after)
}

// LastFolded is the highest number of a feed that is in a fold, 0 if there is none.
func LastFolded(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	return engine.LastFolded(r, space, origin)
}

// ParseFoldKey returns the space and the first op of a fold.
func ParseFoldKey(key []byte) (space string, first vclock.Dot, err error) {
	return engine.ParseFoldKey(key)
}

// RemakeFold rebuilds a damaged fold.
func RemakeFold(tx Tx, key []byte, end vclock.Seq, chain [32]byte) error {
	return engine.RemakeFold(tx, key, end, chain)
}

// HasMessage reports whether the session has a message of that id here.
func HasMessage(r Reader, space, session, id string) (bool, error) {
	return engine.HasMessage(r, space, session, id)
}

// ExpiredBefore lists up to limit sessions that are due for an expiry check at now, in milliseconds since 1970, earliest first.
func ExpiredBefore(r Reader, now uint64, limit int) ([]Due, error) {
	return engine.ExpiredBefore(r, now, limit)
}

// ExpiredAfter continues [ExpiredBefore] after one of its results.
func ExpiredAfter(r Reader, after Due, now uint64, limit int) ([]Due, error) {
	return engine.ExpiredAfter(r, after, now, limit)
}

// LastTrusted reports whether the time of the last write to a session is from a synchronised clock.
func LastTrusted(r Reader, space, session string) (bool, error) {
	return engine.LastTrusted(r, space, session)
}

// Postpone moves the index entry of an active session to its earliest possible expiry, or deletes the entry if there is none.
func Postpone(tx Tx, due Due) error { return engine.Postpone(tx, due) }

// OpKey is the key of the record of an op.
func OpKey(space string, origin vclock.Origin, seq vclock.Seq) []byte {
	return engine.OpKey(space, origin, seq)
}

// OpPrefix begins the keys of all op records of one feed, in the order of seq.
func OpPrefix(space string, origin vclock.Origin) []byte { return engine.OpPrefix(space, origin) }

// OpsPrefix begins the keys of all op records of a space.
func OpsPrefix(space string) []byte { return engine.OpsPrefix(space) }

// ParseOpKey reads the dot back from an op record's key.
func ParseOpKey(space string, key []byte) (vclock.Dot, error) { return engine.ParseOpKey(space, key) }

// WaitKey is the key of the note that an op waits for its dependencies. Erasures sort first, because they are ready sooner; see [Ready].
func WaitKey(op *Op) []byte { return engine.WaitKey(op) }

// WaitErasures begins the keys of the erasures that wait in a session.
func WaitErasures(space, session string) []byte { return engine.WaitErasures(space, session) }

// ParseWaitKey reads the dot back from the key of a note below [WaitPrefix].
func ParseWaitKey(space, session string, key []byte) (vclock.Dot, error) {
	return engine.ParseWaitKey(space, session, key)
}

// WaitPrefix begins the keys of all waiting ops of a session.
func WaitPrefix(space, session string) []byte { return engine.WaitPrefix(space, session) }

// WaitsPrefix begins the keys of all waiting ops of a space.
func WaitsPrefix(space string) []byte { return engine.WaitsPrefix(space) }

// Prefix begins the keys of everything that belongs to one session, apart from its op records and its entries in the indexes of the
// space.
func Prefix(space, session string) []byte { return engine.Prefix(space, session) }

// ValuesPrefix returns the prefix of all values of a context, given the key of one of them.
func ValuesPrefix(key string) string { return engine.ValuesPrefix(key) }

// LabelHash hashes a label, "key=value", for the index and for a [LabelErasure].
func LabelHash(label string) Digest { return engine.LabelHash(label) }

// NoteLabels adds a session that an earlier release wrote to the label index, and returns the number of its labels.
func NoteLabels(tx Tx, space, session string) (labels int, err error) {
	return engine.NoteLabels(tx, space, session)
}

// LabelsNoted marks the label index as complete.
func LabelsNoted(tx Tx) error { return engine.LabelsNoted(tx) }

// ForgetLabels marks the label index as incomplete, because an earlier release has written to the store.
func ForgetLabels(tx Tx) error { return engine.ForgetLabels(tx) }

// ClearLabels deletes up to limit records of the label index, and returns their number.
func ClearLabels(tx Tx, limit int) (int, error) { return engine.ClearLabels(tx, limit) }

// HasLabels reports whether the label index is complete.
func HasLabels(r Reader) (bool, error) { return engine.HasLabels(r) }

// Forgotten reports whether the session was erased only because it had been over for a long time.
func Forgotten(r Reader, space, session string) (bool, error) {
	return engine.Forgotten(r, space, session)
}

// Late lists the ops that arrived after their session was forgotten, by origin. Nobody asked to delete them, so they stay until an
// erasure or a [ClearLate].
func Late(r Reader, space, session string, after vclock.Dot, b Bounds) (list []Change, next vclock.Dot, err error) {
	return engine.Late(r, space, session, after, b)
}

// Whole returns a record as other nodes get it.
func Whole(r Reader, space string, rec Record) (Record, error) { return engine.Whole(r, space, rec) }

// LateDots names up to limit ops that came late to any session, with their spaces and sessions.
func LateDots(r Reader, limit int) ([]LateDot, error) { return engine.LateDots(r, limit) }

// AppendMessageJSON appends what [Message.MarshalJSON] gives to b.
func AppendMessageJSON(b []byte, m *Message) (_ []byte, err error) {
	return engine.AppendMessageJSON(b, m)
}

// Vector returns the session's vector: the ops that are applied to it here.
func Vector(r Reader, space, session string) (vclock.Vector, error) {
	return engine.Vector(r, space, session)
}

// ShownVector is [Vector], but empty for a session that clients do not see.
func ShownVector(r Reader, space, session string) (vclock.Vector, error) {
	return engine.ShownVector(r, space, session)
}

// ReservedMember reports whether name is a standard member of messages, which [Draft].More cannot use.
func ReservedMember(name string) bool { return engine.ReservedMember(name) }

// CheckSessionName returns an error unless s is valid UTF-8 without control characters, neither "." nor "..", and short enough to be stored.
func CheckSessionName(s string) error { return engine.CheckSessionName(s) }

// SessionOf returns the stored name of one generation of a name.
func SessionOf(name string, generation uint64) string { return engine.SessionOf(name, generation) }

// NameOf returns the name and the generation of a stored session.
func NameOf(session string) (name string, generation uint64) { return engine.NameOf(session) }

// NoteNames records the latest generation of each name in a space that an earlier release wrote.
func NoteNames(tx Tx, space string) error { return engine.NoteNames(tx, space) }

// RemakeNewest rebuilds the damaged record of a name's latest generation.
func RemakeNewest(tx Tx, key []byte) error { return engine.RemakeNewest(tx, key) }

// Locate returns the stored name of the latest session that was opened under a name.
func Locate(r Reader, space, name string) (string, error) { return engine.Locate(r, space, name) }

// ExactName returns a name that selects this session even after its name is reused.
func ExactName(session string) string { return engine.ExactName(session) }

// IsExact reports whether a client's name is one of [ExactName].
func IsExact(name string) bool { return engine.IsExact(name) }

// ShownName returns the name that clients see: the session's name, or its [ExactName] if the name has a later session.
func ShownName(r Reader, space, session string) (string, error) {
	return engine.ShownName(r, space, session)
}

// ListOver lists up to limit sessions that were noticed to be over between from and by, earliest first.
func ListOver(r Reader, from, by uint64, limit int) ([]Over, error) {
	return engine.ListOver(r, from, by, limit)
}

// NoticeOver records the time, above 0, at which a session was found to be over.
func NoticeOver(tx Tx, o Over, at uint64) error { return engine.NoticeOver(tx, o, at) }

// LatestNotice is the last moment at which any session was noticed to be over, 0 if there is none.
func LatestNotice(r Reader) (uint64, error) { return engine.LatestNotice(r) }

// OwnID returns the id that a node generates for a message: the op's dot and a checksum of its time and content.
func OwnID(op *Op) string { return engine.OwnID(op) }

// KeyAgain returns an idempotency key for an op without one that is written again under another dot. All nodes derive the same key, so
// the op counts once.
func KeyAgain(op *Op) (string, error) { return engine.KeyAgain(op) }

// DropRecord deletes the record of an op.
func DropRecord(tx Tx, space string, dot vclock.Dot) error { return engine.DropRecord(tx, space, dot) }

// Records yields the op records of a feed in order, starting at from. It ends at a missing op, or with an error at a damaged one.
func Records(r Reader, space string, origin vclock.Origin, from vclock.Seq) iter.Seq2[Record, error] {
	return engine.Records(r, space, origin, from)
}

// PacksPrefix begins the keys of all packs of a space.
func PacksPrefix(space string) []byte { return engine.PacksPrefix(space) }

// ParsePackKey returns the feed that a pack belongs to.
func ParsePackKey(key []byte) (space string, origin vclock.Origin, err error) {
	return engine.ParsePackKey(key)
}

// LastPacked is the highest number of a feed that is in a pack, 0 if there is none.
func LastPacked(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	return engine.LastPacked(r, space, origin)
}

// Arrivals calls visit with the arrival number of each op in a stored pack, or with an error for a lost op.
func Arrivals(key, value []byte, visit func(arrival uint64, err error)) {
	engine.Arrivals(key, value, visit)
}

// LostOps returns an error for each op of a pack that must be fetched, in order.
func LostOps(r Reader, key []byte) ([]error, error) { return engine.LostOps(r, key) }

// LosePack replaces a damaged pack: its ops are marked as lost, and fetched when somebody reads them.
func LosePack(tx Tx, key []byte, head vclock.Seq) error { return engine.LosePack(tx, key, head) }

// ParsePatch parses a merge patch, or returns the error with which [Author] would refuse it.
func ParsePatch(patch []byte) (*ParsedPatch, error) { return engine.ParsePatch(patch) }

// MessageID returns the id of the message that op puts, or "" for other ops. That is the explicit id, else the [KeyedID], else the op's dot.
func MessageID(op *Op) string { return engine.MessageID(op) }

// Recall searches the heads, and then the logs, of all sessions of a space for an applied op.
func Recall(r Reader, space string, dot vclock.Dot) (Recalled, error) {
	return engine.Recall(r, space, dot)
}

// PutRecord stores rec for the op of dot.
func PutRecord(tx Tx, space string, dot vclock.Dot, rec Record) error {
	return engine.PutRecord(tx, space, dot, rec)
}

// PutAlone is [PutRecord] for an op of a session that is here without the other sessions of its space.
func PutAlone(tx Tx, space, session string, dot vclock.Dot, rec Record) error {
	return engine.PutAlone(tx, space, session, dot, rec)
}

// RecordAt reads the record of dot, false if there is none.
func RecordAt(r Reader, space string, dot vclock.Dot) (Record, bool, error) {
	return engine.RecordAt(r, space, dot)
}

// ParseRecord reads a stored op record.
func ParseRecord(key, b []byte) (Record, error) { return engine.ParseRecord(key, b) }

// SlotOf finds the slot of an applied op in its session's log; 0 if the log does not hold it.
func SlotOf(r Reader, space, session string, dot vclock.Dot) (uint64, error) {
	return engine.SlotOf(r, space, session, dot)
}

// StandsInAt reports whether there is a note that a stand-in was applied at a dot.
func StandsInAt(r Reader, space string, dot vclock.Dot) (bool, error) {
	return engine.StandsInAt(r, space, dot)
}

// NextStandIn returns the first note of a stand-in after the given space and dot.
func NextStandIn(r Reader, space string, after vclock.Dot) (string, vclock.Dot, error) {
	return engine.NextStandIn(r, space, after)
}

// DropStandIn deletes the note of a stand-in.
func DropStandIn(tx Tx, space string, dot vclock.Dot) error {
	return engine.DropStandIn(tx, space, dot)
}

// SealOf returns the seal of a version of a session.
func SealOf(r Reader, space string, at vclock.Vector) (Seal, error) {
	return engine.SealOf(r, space, at)
}

// SealedVersion writes a version with its seal, if there is one.
func SealedVersion(at vclock.Vector, s Seal) string { return engine.SealedVersion(at, s) }

// ParseSealed reads what SealedVersion wrote.
func ParseSealed(token string) (vclock.Vector, Seal, error) { return engine.ParseSealed(token) }

// ArgumentsKey returns the key for claiming any call of a tool with these arguments. Arguments are compared as JSON, ignoring the order of members.
func ArgumentsKey(tool string, arguments []byte) (string, error) {
	return engine.ArgumentsKey(tool, arguments)
}

// ValidName reports whether s can name a space, a session or a message: [A-Za-z0-9][A-Za-z0-9._~:-]{0,127}.
func ValidName(s string) bool { return engine.ValidName(s) }

// ReservedID reports whether s looks like a message id that nodes make themselves: the id of a keyed message, or the dot of an op.
func ReservedID(s string) bool { return engine.ReservedID(s) }

// ParseVersion reads a token of either form.
func ParseVersion(token string) (v Version, err error) { return engine.ParseVersion(token) }
