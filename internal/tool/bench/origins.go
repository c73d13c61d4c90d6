package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// originsLine measures what may depend on how many nodes have written. A ratio of 1 is flat, 10 is linear.
func originsLine(ctx context.Context, b *bench) error {
	return errors.Join(b.originsOfSpace(ctx), b.originsOfSession(ctx))
}

// originsOfSpace has each origin write a short session of its own. Then a new edge fetches them all.
func (b *bench) originsOfSpace(ctx context.Context) error {
	const each = 10
	dir := filepath.Join(b.dir, "origins")
	return b.withCores(ctx, dir, 1, func(cores []*process) error {
		core := cores[0]
		return b.tenfold(fmt.Sprintf("origins of a space, %d ops each", each), 100, func(from, to int) ([]sample, error) {
			if err := writeAs(ctx, core, from, to, writer, func(f protocol.Feed) ([][]byte, error) { return makeOps(f, each) }); err != nil {
				return nil, err
			}
			held, err := core.status()
			if err != nil {
				return nil, err
			}
			began := time.Now()
			edge, err := b.edge(ctx, filepath.Join(dir, fmt.Sprint("edge-", to)), core.nats)
			defer edge.stop()
			if err == nil {
				err = applied(ctx, edge, held.ops())
			}
			if err != nil {
				return nil, err
			}
			joined := time.Since(began)
			busy, unknown := edge.processor()
			versions, err := versionFigures(ctx, edge)
			return append([]sample{duration("a new edge has all", joined), duration("its processor time", busy)}, versions...),
				errors.Join(unknown, err)
		})
	})
}

// versionFigures measures the version of the default space, in full and as clients get it after the next checkpoint.
func versionFigures(ctx context.Context, edge *process) ([]sample, error) {
	changes := edge.url + "/v1/spaces/default/changes?limit=50&wait=0s"
	var long string
	var latest changesPage
	if err := until(ctx, catchUpLimit, func() (done bool, err error) {
		if long, err = edge.version(); err == nil {
			err = fetch(changes+"&since="+url.QueryEscape(long), &latest)
		}
		return len(latest.Next) < len(long)/2, err
	}); err != nil {
		return nil, fmt.Errorf("a checkpoint shortens the version: %w", err)
	}
	page, _, unread := get(changes)
	_, news, refused := get(changes + "&since=" + url.QueryEscape(latest.Next))
	return []sample{{"version in full", float64(len(long)), "B"}, {"version for clients", float64(len(latest.Next)), "B"},
		duration("changes since that version", news), {"the first 50 changes", kilobytes(page), "KB"}}, errors.Join(unread, refused)
}

// originsOfSession has all origins answer in one session, none aware of the others. In the end they are more than
// the widest version that may go over the wire.
func (b *bench) originsOfSession(ctx context.Context) error {
	return b.withCores(ctx, filepath.Join(b.dir, "answers"), 1, func(cores []*process) error {
		core := cores[0]
		return b.tenfold("origins of a session", vclock.MaxWidth/10+10, func(from, to int) ([]sample, error) {
			began := time.Now()
			if err := writeAs(ctx, core, from, to, writer, answerNews); err != nil {
				return nil, err
			}
			each := time.Since(began) / time.Duration(to-from)
			_, show, unshown := get(core.url + sessionsPath + "/news")
			page, tail, unread := get(core.url + sessionsPath + "/news/messages?tail=true&limit=50")
			return []sample{duration("the core takes an answer", each), duration("show the session", show), duration("last 50", tail),
				{"their size", kilobytes(page), "KB"}}, errors.Join(unshown, unread)
		})
	})
}

// answerNews gives the one op of a writer in the session news: the first opens it, the others answer.
func answerNews(f protocol.Feed) ([][]byte, error) {
	opener := vclock.Dot{Origin: writer(0), Seq: 1}
	op := session.Op{Dot: vclock.Dot{Origin: f.Origin, Seq: 1}, Space: f.Space, Session: "news",
		Stamp: clocksync.Stamp{Wall: uint64(time.Now().UnixMilli())}, Body: session.Open{}}
	if op.Dot != opener {
		op.Deps, op.Body = vclock.Of(opener), session.Put{Role: "user", Content: []byte(`"yes"`)}
	}
	data, err := op.Append(nil)
	return [][]byte{data}, err
}

func writer(i int) vclock.Origin { return vclock.Origin(fmt.Sprintf("till-%d~%08d", i, i)) }

// writeAs sends one frame to the default space for each writer in [from, to), one after the other.
// It waits until the core node has applied them.
func writeAs(ctx context.Context, core *process, from, to int, writer func(int) vclock.Origin, opsOf func(protocol.Feed) ([][]byte, error)) error {
	nc, err := nats.Connect(core.nats)
	if err != nil {
		return err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return err
	}
	before, err := core.status()
	if err != nil {
		return err
	}
	want := before.ops()
	for i := from; i < to; i++ {
		feed := protocol.Feed{Space: "default", Origin: writer(i)}
		ops, err := opsOf(feed)
		if err != nil {
			return err
		}
		want += uint64(len(ops))
		data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: protocol.NewFrame(feed, protocol.Head{}, ops)})
		if err != nil {
			return err
		}
		if _, err := js.Publish(ctx, protocol.OpSubject(feed, partitions), data); err != nil {
			return fmt.Errorf("frame of %s: %w", feed.Origin, err)
		}
	}
	return until(ctx, catchUpLimit, func() (bool, error) {
		st, err := core.status()
		return st.ops() >= want, err // the core's checkpoints count too, but they are few
	})
}
