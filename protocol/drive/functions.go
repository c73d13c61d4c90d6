package drive

import (
	"math/rand/v2"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/migrate/legacy"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/delivery"
	"github.com/causeway-sync/causeway/internal/sync/digests"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/ingest"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/streams"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/sync/wiremsg"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func Adopt(tx session.Tx, id Identity, renew bool) (vclock.Origin, error) {
	return origins.Adopt(tx, id, renew)
}

func AnswerNear(ask protocol.Attach, frames []*protocol.Frame) ([]byte, error) {
	return neighbours.AnswerNear(ask, frames)
}

func AnswerOp(r session.Reader, ask protocol.OpAsk) ([]byte, error) {
	return repair.AnswerOp(r, ask)
}

func AnswerSession(r session.Reader, question []byte) ([]byte, error) {
	return delivery.AnswerSession(r, question)
}

func Applied(tx session.Tx) error {
	return legacy.Applied(tx)
}

func AskTime(node string, r *clocksync.Report) protocol.ClockAsk {
	return timesync.AskTime(node, r)
}

func AttachAsked(r session.Reader, ask protocol.Attach, ready bool) (protocol.AttachAsked, error, error) {
	return delivery.AttachAsked(r, ask, ready)
}

func BeginAudit(r session.Reader) (*Audit, error) {
	return legacy.BeginAudit(r)
}

func Chains(r session.Reader, l protocol.LookupChains) (protocol.ChainsFound, error, error) {
	return delivery.Chains(r, l)
}

func Changes(r session.Reader, space, id string, since vclock.Vector, b session.Bounds) ([]session.Change, vclock.Vector, bool, error) {
	return changelog.List(r, space, id, since, b)
}

func CheckAnswer(ask protocol.OpAsk, answer []byte) (*protocol.Frame, error) {
	return repair.CheckAnswer(ask, answer)
}

func Checkpoints(r session.Reader, node string, changed Changed, wide int, now uint64) ([]session.Command, error) {
	return sweep.Checkpoints(r, node, changed, wide, now)
}

func ClaimSlot(ask protocol.ClaimAsk) string {
	return arbiter.ClaimSlot(ask)
}

func ClockDoubtful(f clocksync.Fact) bool {
	return timesync.ClockDoubtful(f)
}

func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (protocol.Contents, error) {
	return repair.ContentsOf(r, ask)
}

func ContentsQuestion(r session.Reader, key []byte) (protocol.ContentsAsk, error) {
	return repair.ContentsQuestion(r, key)
}

func CoreExcuses(in protocol.CoreInput, err error) bool {
	return delivery.Tolerates(in, err)
}

func CoreStart(r session.Reader) ([]protocol.CoreInput, error) {
	return delivery.CoreStart(r)
}

func Crowded(r session.Reader, most int) (Problem, error) {
	return neighbours.Crowded(r, most)
}

func DecodeFrame(subject string, data []byte, partitions int) (*protocol.Frame, error) {
	return streams.DecodeFrame(subject, data, partitions)
}

func DecodeFrames(subject string, data []byte, partitions int) ([]*protocol.Frame, error) {
	return streams.DecodeFrames(subject, data, partitions)
}

func DecodeUpload(data []byte) (*protocol.Frame, error) {
	return wiremsg.DecodeUpload(data)
}

func DeliverOf(to protocol.Delivery, frames []*protocol.Frame) protocol.Deliver {
	return wiremsg.DeliverOf(to, frames)
}

func Digest(r session.Reader, ask protocol.DigestAsk) (protocol.Digest, error, error) {
	return digests.Of(r, ask)
}

func DropReports(tx session.Tx, nodes []string) error {
	return health.DropReports(tx, nodes)
}

func EdgeExcuses(in protocol.EdgeInput) bool {
	return uplink.Tolerates(in)
}

func EdgeHeads(r session.Reader, feeds []protocol.Feed) ([]protocol.Persisted, []protocol.Feed, error, error) {
	return feedheads.EdgeHeads(r, feeds)
}

func EdgeStart(r session.Reader) ([]protocol.Persisted, error) {
	return feedheads.EdgeStart(r)
}

func EdgeStartOf(r session.Reader, node string) ([]protocol.Persisted, error) {
	return feedheads.EdgeStartOf(r, node)
}

func ExpandAttached(r session.Reader, m protocol.Attached) (protocol.Attached, bool, error, error) {
	return feedheads.ExpandAttached(r, m)
}

func Expiry(d session.Due, node string) (session.Command, bool) {
	return sweep.Expiry(d, node)
}

func Failed(f protocol.Feed, attempt uint64, kind protocol.FailureKind) protocol.PublishFailed {
	return uplink.Failed(f, attempt, kind)
}

func FeedsOf(r session.Reader, space string) ([]protocol.FeedHead, error) {
	return replica.Heads(r, space)
}

func FillIn(tx session.Tx, space string, answer []byte, now uint64) error {
	return repair.FillIn(tx, space, answer, now)
}

func ForkProblem(refused error) *Problem {
	return ingest.ForkProblem(refused)
}

func GiveWay(tx session.Tx, f protocol.Feed, after vclock.Seq) (protocol.FeedHead, error) {
	return origins.GiveWay(tx, f, after)
}

func GuestSeen(r session.Reader, space string) (uint64, error, error) {
	return guests.GuestSeen(r, space)
}

func GuestsKept(r session.Reader) ([]GuestRecord, error) {
	return guests.GuestsKept(r)
}

func HeadsOf(ins []protocol.Persisted) []protocol.FeedHead {
	return feedheads.HeadsOf(ins)
}

func Ingest(tx session.Tx, rep *replica.Replica, now replica.Now, frames []*protocol.Frame) ([]replica.Ingested, []error, error) {
	return ingest.InTx(tx, rep, now, frames)
}

func JudgeClaim(r session.Reader, ask protocol.ClaimAsk) (*protocol.ClaimTold, string, error) {
	return arbiter.JudgeClaim(r, ask)
}

func JudgeSlot(ask protocol.ClaimAsk, held *protocol.ClaimAsk, over string) (bool, *protocol.ClaimTold) {
	return arbiter.JudgeSlot(ask, held, over)
}

func JudgeTold(do session.ClaimTool, key string, told *protocol.ClaimTold, coreOnly bool) ClaimVerdict {
	return arbiter.JudgeTold(do, key, told, coreOnly)
}

func KeepCursors(tx session.Tx, list []protocol.FeedSeq) error {
	return uplink.KeepCursors(tx, list)
}

func KeepEvidence(tx session.Tx, f *protocol.Frame) error {
	return origins.KeepEvidence(tx, f)
}

func KeepGuests(tx session.Tx, list []GuestRecord) error {
	return guests.KeepGuests(tx, list)
}

func KeepPosition(tx session.Tx, partition int, p Position) error {
	return streams.KeepPosition(tx, partition, p)
}

func KeepReports(tx session.Tx, list []Heard) error {
	return health.KeepReports(tx, list)
}

func LeftLost(r session.Reader, key []byte) ([]error, error) {
	return repair.LeftLost(r, key)
}

func LookAgain(tx session.Tx) error {
	return legacy.LookAgain(tx)
}

func Lookup(r session.Reader, l protocol.LookupChain) (protocol.ChainAt, error, error) {
	return uplink.Lookup(r, l)
}

func MendStart(tx session.Tx) ([]byte, error) {
	return repair.MendStart(tx)
}

func MissingBefore(next, first, seq uint64) (uint64, uint64) {
	return streams.MissingBefore(next, first, seq)
}

func NameChanges(r session.Reader, space string, changes []session.Change) error {
	return changelog.NameChanges(r, space, changes)
}

func NewGuests(at protocol.Instant, node string, idle time.Duration, own []string, kept []GuestRecord) *Guests {
	return guests.NewGuests(at, node, idle, own, kept)
}

func NewRefill(rng *rand.Rand) *Refill {
	return refill.New(rng)
}

func NotPublished(p protocol.Publish, err error) (protocol.EdgeInput, bool) {
	return uplink.NotPublished(p, err)
}

func Number(changes []session.Change, since vclock.Vector) error {
	return changelog.Number(changes, since)
}

func OnFact(f protocol.Fact, ours vclock.Origin, uploadOnly bool) Reaction {
	return origins.OnFact(f, ours, uploadOnly)
}

func OpsIn(in protocol.Ingest) int {
	return ingest.OpsIn(in)
}

func Outcome(refused error) error {
	return ingest.Outcome(refused)
}

func Outdated(r session.Reader, ask protocol.OpAsk) (bool, error) {
	return repair.Outdated(r, ask)
}

func Outlined(r session.Reader, node string, got Missed, before uint64) (Missed, error) {
	return delivery.Outlined(r, node, got, before)
}

func PositionAt(r session.Reader, partition int) (Position, error) {
	return streams.PositionAt(r, partition)
}

// Deprecated: use [replica.PublishFrame].
func PublishFrame(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	return replica.PublishFrame(r, p)
}

func PublishedOf(p protocol.Publish, f *protocol.Frame, streamSeq uint64) protocol.Published {
	return uplink.PublishedOf(p, f, streamSeq)
}

func Purge(tx session.Tx, g replica.Gone) (bool, error) {
	return purge.Step(tx, g)
}

func Purgeable(r session.Reader, holds func(space string, d vclock.Dot) bool) ([]replica.Gone, error) {
	return sweep.Purgeable(r, holds)
}

func Question(r session.Reader, ask protocol.OpAsk) (protocol.OpAsk, error) {
	return repair.Question(r, ask)
}

func ReadMissing(r session.Reader, m protocol.ReadMissing) (Missed, error) {
	return delivery.ReadMissing(r, m)
}

func Reanchor(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity) (Reanchored, error) {
	return timesync.Reanchor(tx, rep, now, id)
}

func RebuildSession(tx session.Tx, space, id string) error {
	return repair.RebuildSession(tx, space, id)
}

func Reconcile(tx session.Tx, id string, other protocol.Digest) (bool, error) {
	return repair.Reconcile(tx, id, other)
}

func RefusedFrame(r session.Reader, f *protocol.Frame) (protocol.FrameSeen, error) {
	return streams.RefusedFrame(r, f)
}

func Reissue(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity, f protocol.Feed, after vclock.Seq, known func(protocol.Feed) vclock.Seq) (Reissued, error) {
	return origins.Reissue(tx, rep, now, id, f, after, known)
}

func Remake(tx session.Tx, rep *replica.Replica, id Identity, key []byte, told func(protocol.Feed) protocol.Head) (string, error) {
	return repair.Remake(tx, rep, id, key, told)
}

func Renew(tx session.Tx, rep *replica.Replica, id Identity) (vclock.Origin, error) {
	return origins.Renew(tx, rep, id)
}

func RepairOf(key []byte) (Repair, error) {
	return repair.PlanFor(key)
}

func ReportsKept(r session.Reader) ([]Heard, error) {
	return health.ReportsKept(r)
}

func RestoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte) error {
	return repair.RestoreOp(tx, node, ask, answer)
}

func RunsAhead(rep *replica.Replica, now replica.Now) bool {
	return timesync.RunsAhead(rep, now)
}

func SessionOps(r session.Reader, ask protocol.SessionAsk) (protocol.SessionOps, error) {
	return ahead.SessionOps(r, ask)
}

func Settled(err error) bool {
	return sweep.Settled(err)
}

func SpaceChanges(r session.Reader, space string, since vclock.Vector, b session.Bounds, shown func(*session.Op) (session.Change, error)) ([]session.Change, vclock.Vector, bool, error) {
	return changelog.SpaceChanges(r, space, since, b, shown)
}

func Stranded(r session.Reader, from []byte) ([]Repair, []byte, error) {
	return sweep.Stranded(r, from)
}

func SubjectHead(a protocol.AskSubject, streamSeq uint64, data []byte) (protocol.SubjectHead, error) {
	return uplink.SubjectHead(a, streamSeq, data)
}

func SweepCutoff(now uint64, grace time.Duration) uint64 {
	return sweep.SweepCutoff(now, grace)
}

func TakeTogether(batch []protocol.Ingest) *Deliveries {
	return ingest.NewDeliveries(batch)
}

func TellTime(core string, received, sent clocksync.Reading, now clocksync.Moment) protocol.ClockTold {
	return timesync.TellTime(core, received, sent, now)
}

func TimeTold(begin, end clocksync.Reading, told protocol.ClockTold) (clocksync.Sample, error) {
	return timesync.TimeTold(begin, end, told)
}

func Unapplied(r session.Reader) ([]Repair, bool, error) {
	return legacy.Unapplied(r)
}

func Upgrade(tx session.Tx) error {
	return legacy.Upgrade(tx)
}

func Upgraded(r session.Reader) (bool, error) {
	return legacy.Upgraded(r)
}

func Write(tx session.Tx, rep *replica.Replica, now replica.Now, cmd session.Command) (Answer, error) {
	return writes.WriteIn(tx, rep, now, cmd)
}
