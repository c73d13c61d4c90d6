package drive

import (
	"math/rand/v2"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func Adopt(tx session.Tx, id Identity, renew bool) (vclock.Origin, error) {
	return loop.Adopt(tx, id, renew)
}

func AnswerNear(ask protocol.Attach, frames []*protocol.Frame) ([]byte, error) {
	return loop.AnswerNear(ask, frames)
}

func AnswerOp(r session.Reader, ask protocol.OpAsk) ([]byte, error) {
	return loop.AnswerOp(r, ask)
}

func AnswerSession(r session.Reader, question []byte) ([]byte, error) {
	return loop.AnswerSession(r, question)
}

func Applied(tx session.Tx) error {
	return loop.Applied(tx)
}

func AskTime(node string, r *clocksync.Report) protocol.ClockAsk {
	return loop.AskTime(node, r)
}

func AttachAsked(r session.Reader, ask protocol.Attach, ready bool) (protocol.AttachAsked, error, error) {
	return loop.AttachAsked(r, ask, ready)
}

func BeginAudit(r session.Reader) (*Audit, error) {
	return loop.BeginAudit(r)
}

func Chains(r session.Reader, l protocol.LookupChains) (protocol.ChainsFound, error, error) {
	return loop.Chains(r, l)
}

func Changes(r session.Reader, space, id string, since vclock.Vector, b session.Bounds) ([]session.Change, vclock.Vector, bool, error) {
	return loop.Changes(r, space, id, since, b)
}

func CheckAnswer(ask protocol.OpAsk, answer []byte) (*protocol.Frame, error) {
	return loop.CheckAnswer(ask, answer)
}

func Checkpoints(r session.Reader, node string, changed Changed, wide int, now uint64) ([]session.Command, error) {
	return loop.Checkpoints(r, node, changed, wide, now)
}

func ClaimSlot(ask protocol.ClaimAsk) string {
	return loop.ClaimSlot(ask)
}

func ClockDoubtful(f clocksync.Fact) bool {
	return loop.ClockDoubtful(f)
}

func ContentsOf(r session.Reader, ask protocol.ContentsAsk) (protocol.Contents, error) {
	return loop.ContentsOf(r, ask)
}

func ContentsQuestion(r session.Reader, key []byte) (protocol.ContentsAsk, error) {
	return loop.ContentsQuestion(r, key)
}

func CoreExcuses(in protocol.CoreInput, err error) bool {
	return loop.CoreExcuses(in, err)
}

func CoreStart(r session.Reader) ([]protocol.CoreInput, error) {
	return loop.CoreStart(r)
}

func Crowded(r session.Reader, most int) (Problem, error) {
	return loop.Crowded(r, most)
}

func DecodeFrame(subject string, data []byte, partitions int) (*protocol.Frame, error) {
	return loop.DecodeFrame(subject, data, partitions)
}

func DecodeFrames(subject string, data []byte, partitions int) ([]*protocol.Frame, error) {
	return loop.DecodeFrames(subject, data, partitions)
}

func DecodeUpload(data []byte) (*protocol.Frame, error) {
	return loop.DecodeUpload(data)
}

func DeliverOf(to protocol.Delivery, frames []*protocol.Frame) protocol.Deliver {
	return loop.DeliverOf(to, frames)
}

func Digest(r session.Reader, ask protocol.DigestAsk) (protocol.Digest, error, error) {
	return loop.Digest(r, ask)
}

func DropReports(tx session.Tx, nodes []string) error {
	return loop.DropReports(tx, nodes)
}

func EdgeExcuses(in protocol.EdgeInput) bool {
	return loop.EdgeExcuses(in)
}

func EdgeHeads(r session.Reader, feeds []protocol.Feed) ([]protocol.Persisted, []protocol.Feed, error, error) {
	return loop.EdgeHeads(r, feeds)
}

func EdgeStart(r session.Reader) ([]protocol.Persisted, error) {
	return loop.EdgeStart(r)
}

func EdgeStartOf(r session.Reader, node string) ([]protocol.Persisted, error) {
	return loop.EdgeStartOf(r, node)
}

func ExpandAttached(r session.Reader, m protocol.Attached) (protocol.Attached, bool, error, error) {
	return loop.ExpandAttached(r, m)
}

func Expiry(d session.Due, node string) (session.Command, bool) {
	return loop.Expiry(d, node)
}

func Failed(f protocol.Feed, attempt uint64, kind protocol.FailureKind) protocol.PublishFailed {
	return loop.Failed(f, attempt, kind)
}

func FeedsOf(r session.Reader, space string) ([]protocol.FeedHead, error) {
	return replica.Heads(r, space)
}

func FillIn(tx session.Tx, space string, answer []byte, now uint64) error {
	return loop.FillIn(tx, space, answer, now)
}

func ForkProblem(refused error) *Problem {
	return loop.ForkProblem(refused)
}

// Deprecated: use [replica.Replica.GiveUp], which keeps the chain.
func GiveUp(tx session.Tx, rep *replica.Replica, id Identity, ask protocol.OpAsk) (GivingUp, error) {
	return loop.GiveUp(tx, rep, id, ask)
}

func GiveWay(tx session.Tx, f protocol.Feed, after vclock.Seq) (protocol.FeedHead, error) {
	return loop.GiveWay(tx, f, after)
}

func GuestSeen(r session.Reader, space string) (uint64, error, error) {
	return loop.GuestSeen(r, space)
}

func GuestsKept(r session.Reader) ([]GuestRecord, error) {
	return loop.GuestsKept(r)
}

func HeadsOf(ins []protocol.Persisted) []protocol.FeedHead {
	return loop.HeadsOf(ins)
}

func Ingest(tx session.Tx, rep *replica.Replica, now replica.Now, frames []*protocol.Frame) ([]replica.Ingested, []error, error) {
	return loop.IngestIn(tx, rep, now, frames)
}

func JudgeClaim(r session.Reader, ask protocol.ClaimAsk) (*protocol.ClaimTold, string, error) {
	return loop.JudgeClaim(r, ask)
}

func JudgeSlot(ask protocol.ClaimAsk, held *protocol.ClaimAsk, over string) (bool, *protocol.ClaimTold) {
	return loop.JudgeSlot(ask, held, over)
}

func JudgeTold(do session.ClaimTool, key string, told *protocol.ClaimTold, coreOnly bool) ClaimVerdict {
	return loop.JudgeTold(do, key, told, coreOnly)
}

func KeepCursors(tx session.Tx, list []protocol.FeedSeq) error {
	return loop.KeepCursors(tx, list)
}

func KeepEvidence(tx session.Tx, f *protocol.Frame) error {
	return loop.KeepEvidence(tx, f)
}

func KeepGuests(tx session.Tx, list []GuestRecord) error {
	return loop.KeepGuests(tx, list)
}

func KeepPosition(tx session.Tx, partition int, p Position) error {
	return loop.KeepPosition(tx, partition, p)
}

func KeepReports(tx session.Tx, list []Heard) error {
	return loop.KeepReports(tx, list)
}

func LeftLost(r session.Reader, key []byte) ([]error, error) {
	return loop.LeftLost(r, key)
}

func LookAgain(tx session.Tx) error {
	return loop.LookAgain(tx)
}

func Lookup(r session.Reader, l protocol.LookupChain) (protocol.ChainAt, error, error) {
	return loop.Lookup(r, l)
}

func MendStart(tx session.Tx) ([]byte, error) {
	return loop.MendStart(tx)
}

func MissingBefore(next, first, seq uint64) (uint64, uint64) {
	return loop.MissingBefore(next, first, seq)
}

func NameChanges(r session.Reader, space string, changes []session.Change) error {
	return loop.NameChanges(r, space, changes)
}

func NewGuests(at protocol.Instant, node string, idle time.Duration, own []string, kept []GuestRecord) *Guests {
	return loop.NewGuests(at, node, idle, own, kept)
}

func NewRefill(rng *rand.Rand) *Refill {
	return loop.NewRefill(rng)
}

func NotPublished(p protocol.Publish, err error) (protocol.EdgeInput, bool) {
	return loop.NotPublished(p, err)
}

func Number(changes []session.Change, since vclock.Vector) error {
	return loop.Number(changes, since)
}

func OnFact(f protocol.Fact, ours vclock.Origin, uploadOnly bool) Reaction {
	return loop.OnFact(f, ours, uploadOnly)
}

func OpsIn(in protocol.Ingest) int {
	return loop.OpsIn(in)
}

func Outcome(refused error) error {
	return loop.IngestOutcome(refused)
}

func Outdated(r session.Reader, ask protocol.OpAsk) (bool, error) {
	return loop.Outdated(r, ask)
}

func Outlined(r session.Reader, node string, got Missed, before uint64) (Missed, error) {
	return loop.Outlined(r, node, got, before)
}

// Deprecated: take a new origin at each start, with [Adopt].
func Overtakes(r session.Reader) (bool, error) {
	return loop.Overtakes(r)
}

func PositionAt(r session.Reader, partition int) (Position, error) {
	return loop.PositionAt(r, partition)
}

// Deprecated: use [replica.PublishFrame].
func PublishFrame(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	return replica.PublishFrame(r, p)
}

func PublishedOf(p protocol.Publish, f *protocol.Frame, streamSeq uint64) protocol.Published {
	return loop.PublishedOf(p, f, streamSeq)
}

func Purge(tx session.Tx, g replica.Gone) (bool, error) {
	return loop.Purge(tx, g)
}

func Purgeable(r session.Reader, holds func(space string, d vclock.Dot) bool) ([]replica.Gone, error) {
	return loop.Purgeable(r, holds)
}

func Question(r session.Reader, ask protocol.OpAsk) (protocol.OpAsk, error) {
	return loop.Question(r, ask)
}

func ReadMissing(r session.Reader, m protocol.ReadMissing) (Missed, error) {
	return loop.ReadMissing(r, m)
}

func Reanchor(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity) (Reanchored, error) {
	return loop.Reanchor(tx, rep, now, id)
}

func RebuildSession(tx session.Tx, space, id string) error {
	return loop.RebuildSession(tx, space, id)
}

func Reconcile(tx session.Tx, id string, other protocol.Digest) (bool, error) {
	return loop.Reconcile(tx, id, other)
}

func RefusedFrame(r session.Reader, f *protocol.Frame) (protocol.FrameSeen, error) {
	return loop.RefusedFrame(r, f)
}

func Reissue(tx session.Tx, rep *replica.Replica, now replica.Now, id Identity, f protocol.Feed, after vclock.Seq, known func(protocol.Feed) vclock.Seq) (Reissued, error) {
	return loop.Reissue(tx, rep, now, id, f, after, known)
}

func Remake(tx session.Tx, rep *replica.Replica, id Identity, key []byte, told func(protocol.Feed) protocol.Head) (string, error) {
	return loop.Remake(tx, rep, id, key, told)
}

func Renew(tx session.Tx, rep *replica.Replica, id Identity) (vclock.Origin, error) {
	return loop.Renew(tx, rep, id)
}

func RepairOf(key []byte) (Repair, error) {
	return loop.RepairOf(key)
}

func ReportsKept(r session.Reader) ([]Heard, error) {
	return loop.ReportsKept(r)
}

func RestoreOp(tx session.Tx, node string, ask protocol.OpAsk, answer []byte) error {
	return loop.RestoreOp(tx, node, ask, answer)
}

// Deprecated: take a new origin at each start, with [Adopt].
func Resume(tx session.Tx, rep *replica.Replica, present, earlier vclock.Origin) (vclock.Origin, error) {
	return loop.Resume(tx, rep, present, earlier)
}

func RunsAhead(rep *replica.Replica, now replica.Now) bool {
	return loop.RunsAhead(rep, now)
}

func SessionOps(r session.Reader, ask protocol.SessionAsk) (protocol.SessionOps, error) {
	return ahead.SessionOps(r, ask)
}

func Settled(err error) bool {
	return loop.Settled(err)
}

// Deprecated: take a new origin at each start, with [Adopt].
func Shares(tx session.Tx, near bool) (bool, error) {
	return loop.Shares(tx, near)
}

func SpaceChanges(r session.Reader, space string, since vclock.Vector, b session.Bounds, shown func(*session.Op) (session.Change, error)) ([]session.Change, vclock.Vector, bool, error) {
	return loop.SpaceChanges(r, space, since, b, shown)
}

func Stranded(r session.Reader, from []byte) ([]Repair, []byte, error) {
	return loop.Stranded(r, from)
}

func SubjectHead(a protocol.AskSubject, streamSeq uint64, data []byte) (protocol.SubjectHead, error) {
	return loop.SubjectHead(a, streamSeq, data)
}

// Deprecated: take a new origin at each start, with [Adopt].
func Suspend(tx session.Tx, rep *replica.Replica, id Identity, present vclock.Origin, t Ticket) (vclock.Origin, error) {
	return loop.Suspend(tx, rep, id, present, t)
}

func SweepCutoff(now uint64, grace time.Duration) uint64 {
	return loop.SweepCutoff(now, grace)
}

// Deprecated: take a new origin at each start, with [Adopt].
func TakeTicket(tx session.Tx) (Ticket, error) {
	return loop.TakeTicket(tx)
}

func TakeTogether(batch []protocol.Ingest) *Deliveries {
	return loop.TakeTogether(batch)
}

func TellTime(core string, received, sent clocksync.Reading, now clocksync.Moment) protocol.ClockTold {
	return loop.TellTime(core, received, sent, now)
}

func TimeTold(begin, end clocksync.Reading, told protocol.ClockTold) (clocksync.Sample, error) {
	return loop.TimeTold(begin, end, told)
}

func Unapplied(r session.Reader) ([]Repair, bool, error) {
	return loop.Unapplied(r)
}

func Upgrade(tx session.Tx) error {
	return loop.Upgrade(tx)
}

func Upgraded(r session.Reader) (bool, error) {
	return loop.Upgraded(r)
}

// Deprecated: take a new origin at each start, with [Adopt].
func Vote(tx session.Tx, store protocol.CoreConfig, ask protocol.ResumeAsk) (protocol.ResumeTold, error) {
	return loop.Vote(tx, store, ask)
}

func Write(tx session.Tx, rep *replica.Replica, now replica.Now, cmd session.Command) (Answer, error) {
	return loop.WriteIn(tx, rep, now, cmd)
}
