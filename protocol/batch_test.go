package protocol

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/vclock"
)

// backlogRun is an attached edge whose feeds have long backlogs, and the publications that wait for an answer.
type backlogRun struct {
	t    *testing.T
	e    *Edge
	at   Instant
	open map[Feed]Publish
}

func backlogHead(n vclock.Seq) Head { return Head{n, Chain{byte(n), byte(n >> 8), byte(n >> 16), 1}} }

// startBacklog begins on a link that has shown that it is quick.
func startBacklog(t *testing.T, batches bool, spaces ...string) *backlogRun {
	t.Helper()
	r := &backlogRun{t: t, e: testEdge(t), at: 1, open: map[Feed]Publish{}}
	r.e.cfg.HeartbeatLost = time.Hour
	r.attach("core-1", batches)
	for _, space := range spaces {
		r.step(Persisted{Feed: r.feed(space), Head: backlogHead(1 << 20)})
	}
	return r
}

func (r *backlogRun) feed(space string) Feed { return Feed{space, r.e.cfg.Origin} }

func (r *backlogRun) attach(core string, batches bool) {
	r.t.Helper()
	request := sent[Attach](r.t, r.step(LinkUp{Core: core}).Send).Request
	r.e.frame = FrameBytesBudget
	r.step(Received{Message: Attached{Part: Part{N: 1}, Request: request, Attachment: request, Store: core, Incarnation: "i",
		Stores: 1, StoresRequired: 1, Partitions: 4, Batches: batches}})
}

// step answers questions to the stream and to the store at once, and notes publications.
func (r *backlogRun) step(in EdgeInput) EdgeOutput {
	r.t.Helper()
	out := stepE(r.t, r.e, r.at, in)
	for _, p := range out.Publish {
		r.open[p.Feed] = p
	}
	for _, a := range out.Ask {
		r.step(SubjectHead{Feed: a.Feed, Attempt: a.Attempt})
	}
	for _, l := range out.Lookup {
		r.step(ChainAt{Feed: l.Feed, Head: backlogHead(l.Seq), OK: true})
	}
	return out
}

func (r *backlogRun) receipt(f Feed, n vclock.Seq) {
	r.t.Helper()
	r.step(Received{Message: Receipts{[]Receipt{{f, backlogHead(n), "core-1", "i"}}}})
}

// lastOf returns the last op of a publication whose frames are full.
func lastOf(p Publish) vclock.Seq { return p.From + vclock.Seq(p.MaxFrames*p.MaxOps) - 1 }

// answer acknowledges a feed's publication after took, and returns how many frames the publication had.
func (r *backlogRun) answer(f Feed, took time.Duration) int {
	r.t.Helper()
	p := r.open[f]
	r.at = r.at.Later(took)
	r.step(Published{Feed: f, Attempt: p.Attempt, Head: backlogHead(lastOf(p)), StreamSeq: p.Attempt})
	return p.MaxFrames
}

// upload answers n publications on a line. The store's receipt for each comes right behind the answer.
func (r *backlogRun) upload(f Feed, n int, trip, perFrame time.Duration) (frames []int) {
	r.t.Helper()
	for range n {
		p := r.open[f]
		frames = append(frames, r.answer(f, trip+time.Duration(p.MaxFrames)*perFrame))
		r.receipt(f, lastOf(p))
	}
	return frames
}

func TestBatchesFollowTheLine(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		announced      bool
		trip, perFrame time.Duration
		want           []int
	}{
		"a wide line":                {true, 80 * ms, ms, []int{1, 2, 4, 8, 16, 16, 16}},
		"a far line":                 {true, 600 * ms, ms, []int{1, 2, 4, 7, 12, 16, 16}},
		"a narrow line":              {true, 80 * ms, 350 * ms, []int{1, 2, 3, 3, 3, 3, 3}},
		"a thin line":                {true, 80 * ms, 1200 * ms, []int{1, 1, 1, 1, 1, 1, 1}},
		"a core that announces none": {false, 80 * ms, ms, []int{1, 1, 1, 1, 1, 1, 1}},
	} {
		r := startBacklog(t, c.announced, "s1")
		if got := r.upload(r.feed("s1"), len(c.want), c.trip, c.perFrame); !slices.Equal(got, c.want) {
			t.Errorf("%s: publications of %v frames, want %v", name, got, c.want)
		}
	}
}

// TestBatchesEnd has something happen while a batch of the largest size is on its way.
func TestBatchesEnd(t *testing.T) {
	t.Parallel()
	const trip = 80 * time.Millisecond
	for name, c := range map[string]struct {
		event func(*backlogRun, Feed)
		want  []int
	}{
		"the line gets slower": {func(r *backlogRun, f Feed) { r.upload(f, 1, 1900*time.Millisecond, 0) }, []int{9, 16}},
		"the line gets thin":   {func(r *backlogRun, f Feed) { r.upload(f, 1, 3*time.Second, 0) }, []int{1, 1, 1, 2, 4}},
		"another node publishes first": {func(r *backlogRun, f Feed) {
			r.step(PublishFailed{Feed: f, Attempt: r.open[f].Attempt, Kind: WrongSequence})
		}, []int{1, 2, 4}},
		"the edge comes to an older core node": {func(r *backlogRun, _ Feed) {
			r.step(LinkDown{})
			r.attach("core-2", false)
		}, []int{1, 1, 1, 1}},
	} {
		r := startBacklog(t, true, "s1")
		f := r.feed("s1")
		r.upload(f, 5, trip, 0)
		c.event(r, f)
		if got := r.upload(f, len(c.want), trip, 0); !slices.Equal(got, c.want) {
			t.Errorf("%s: publications of %v frames, want %v", name, got, c.want)
		}
	}
}

func TestRefusedBatchFallsBackAtOnce(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	r.upload(f, 3, time.Millisecond, 0)
	batch := r.open[f]
	out := r.step(PublishFailed{Feed: f, Attempt: batch.Attempt, Kind: BatchRefused})
	if p := r.open[f]; len(out.Publish) != 1 || len(out.Facts) > 0 || p.MaxFrames != 1 || p.From != batch.From || p.Expect != batch.Expect {
		t.Fatalf("after the refusal of %+v: %+v, want its first frame again and no fact", batch, out)
	}
	got := r.upload(f, 12, batchPause/10, 0)
	if want := append(slices.Repeat([]int{1}, 10), 2, 4); !slices.Equal(got, want) {
		t.Errorf("publications of %v frames, want %v", got, want)
	}
}

func TestBatchesWaitForTheStores(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	r.upload(f, 5, time.Millisecond, 0)
	first := r.open[f]
	r.answer(f, time.Millisecond)
	second := r.open[f]
	r.answer(f, time.Millisecond)
	if second.From != lastOf(first)+1 || r.open[f].Attempt != second.Attempt {
		t.Fatalf("without receipts %+v, %+v and %+v go up, want two batches", first, second, r.open[f])
	}
	r.receipt(f, lastOf(first))
	if p := r.open[f]; p.From != lastOf(second)+1 || p.MaxFrames != MaxBatchFrames {
		t.Errorf("after the receipt %+v goes up, want the next batch", p)
	}
}

// While the stores are far behind the stream, as when hundreds of edges return, a backlog waits and its frames shrink.
func TestBacklogFollowsTheStores(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	var sizes []int
	for _, lag := range []time.Duration{2 * time.Second, 8 * time.Second, time.Second, 0, 0, 0, 0, 0, 0} {
		p := r.open[f]
		r.answer(f, time.Millisecond)
		if next := r.open[f]; p.MaxFrames == 1 && next.Attempt != p.Attempt {
			t.Fatalf("%+v goes up before a store has %+v", next, p)
		}
		r.at = r.at.Later(lag)
		r.receipt(f, lastOf(p))
		sizes = append(sizes, r.open[f].MaxFrames*r.open[f].MaxOps)
	}
	if want := []int{64, 16, 16, 32, 64, 128, 512, 1024, 2048}; !slices.Equal(sizes, want) {
		t.Errorf("publications of %v ops, want %v", sizes, want)
	}
}

func TestBacklogBeginsSmallOnANewLink(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true)
	r.e.frame = FirstFrameBytes
	long, short := r.feed("long"), r.feed("short")
	r.step(Persisted{Feed: long, Head: backlogHead(1 << 20)})
	r.step(Persisted{Feed: short, Head: backlogHead(MaxFrameOps)})
	if got := r.open[short].MaxOps; got != MaxFrameOps {
		t.Errorf("a backlog that fits into a frame begins with %d ops, want all", got)
	}
	var sizes []int
	for range 5 {
		sizes = append(sizes, r.open[long].MaxFrames*r.open[long].MaxOps)
		r.upload(long, 1, time.Millisecond, 0)
	}
	if want := []int{32, 64, 128, 512, 1024}; !slices.Equal(sizes, want) {
		t.Errorf("publications of %v ops, want %v", sizes, want)
	}
}

func TestBacklogGoesOnWithoutReceipts(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	first := r.open[f]
	r.answer(f, time.Millisecond)
	r.at = r.at.Later(storePatience)
	r.step(Wake{})
	if p := r.open[f]; p.From != lastOf(first)+1 {
		t.Errorf("%+v is the last publication, want the one after %+v", p, first)
	}
}

func TestOneBatchInFlight(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1", "s2")
	for range 5 {
		r.upload(r.feed("s1"), 1, time.Millisecond, 0)
		r.upload(r.feed("s2"), 1, time.Millisecond, 0)
	}
	if a, b := r.open[r.feed("s1")].MaxFrames, r.open[r.feed("s2")].MaxFrames; a != MaxBatchFrames || b != 1 {
		t.Errorf("publications of %d and %d frames, want one batch and one frame", a, b)
	}
}

func TestReceiptForAPartOfABatch(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	r.upload(f, 3, time.Millisecond, 0)
	batch := r.open[f]
	r.receipt(f, batch.From+MaxFrameOps-1)
	frames := r.answer(f, time.Millisecond)
	if got, want := r.open[f].From, batch.From+vclock.Seq(frames*MaxFrameOps); frames < 2 || got != want {
		t.Errorf("after %d frames the feed goes on at %d, want %d", frames, got, want)
	}
}

// A power cut of a single core node can leave the last frames of an unanswered batch in the stream, behind a hole.
func TestLastFrameAtASingleCoreNodeIsNoProofOfEarlierFrames(t *testing.T) {
	t.Parallel()
	r := startBacklog(t, true, "s1")
	f := r.feed("s1")
	r.upload(f, 3, time.Millisecond, 0)
	batch := r.open[f]
	r.step(PublishFailed{Feed: f, Attempt: batch.Attempt, Kind: Unknown})
	r.at = r.at.Later(5 * time.Second)
	ask := stepE(t, r.e, r.at, Wake{}).Ask[0]

	var acked []FeedSeq
	step := func(in EdgeInput) {
		out := stepE(t, r.e, r.at, in)
		for _, l := range out.Lookup {
			in = ChainAt{Feed: f, Head: backlogHead(l.Seq), OK: true}
			more := stepE(t, r.e, r.at, in)
			out.Acked, out.Publish = append(out.Acked, more.Acked...), append(out.Publish, more.Publish...)
		}
		acked = append(acked, out.Acked...)
		for _, p := range out.Publish {
			r.open[f] = p
		}
	}
	answer := func() vclock.Seq {
		p := r.open[f]
		step(Published{Feed: f, Attempt: p.Attempt, Head: backlogHead(lastOf(p)), StreamSeq: p.Attempt})
		return lastOf(p)
	}
	step(SubjectHead{Feed: f, Attempt: ask.Attempt, Head: backlogHead(lastOf(batch)), StreamSeq: 99})
	later := answer()
	if len(acked) > 0 || later <= lastOf(batch) {
		t.Fatalf("without a receipt, %v are at level core and the upload is at %d; want none, and more than %d", acked, later, lastOf(batch))
	}
	for _, seq := range []vclock.Seq{lastOf(batch), later} {
		step(Received{Message: Receipts{[]Receipt{{f, backlogHead(seq), "core-1", "i"}}}})
	}
	if want := []FeedSeq{{f, lastOf(batch)}, {f, later}, {f, answer()}}; !slices.Equal(acked, want) {
		t.Errorf("after two receipts and the next answer, %v are at level core, want %v", acked, want)
	}
}
