package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// Titles, rows and columns of the part sync.
const (
	uploadTitle     = "Catching up"
	syncedTurnTitle = "Processor time for a turn, with its sync"
	idleLinkTitle   = "An idle link"
	diskTitle       = "Disk for a message"

	oneCore    = "causeway"
	threeCores = "causeway, three core nodes"
	couchPeer  = "CouchDB"
	natsPeer   = "NATS leaf node"

	fullSpeedColumn = "at full speed"
	pacedColumn     = "at 10 turns a second"
	idleColumn      = "bytes a minute"
	coreDiskColumn  = "core"
)

const (
	backlogMessages = 50_000
	backlogEach     = 50 // messages in a session
	shopTrip        = 80 * time.Millisecond
	satelliteTrip   = 600 * time.Millisecond
	flowingBytes    = 16_000 // more than any handshake takes

	pacedGap   = 100 * time.Millisecond // between the starts of two turns
	pacedThink = 250 * time.Millisecond // between a question and its answer
	pacedTurns = 40                     // in a round

	idleLinkSettle = 35 * time.Second
	idleLinkSpan   = 2 * time.Minute // NATS pings once in this time
)

func tripColumn(trip time.Duration) string {
	return fmt.Sprintf("round trip of %d ms", trip.Milliseconds())
}

// syncPart measures an edge and its core beside two CouchDBs, and beside a leaf node of NATS and its hub.
func syncPart(ctx context.Context, s *stage) error {
	if _, err := s.couchDefaults(); err != nil {
		return fmt.Errorf("the part sync needs CouchDB 3: install it, and put it into the path or name it with -couchdb: %w", err)
	}
	if _, err := exec.LookPath(s.nats); err != nil {
		return fmt.Errorf("the part sync needs nats-server: `make bench` builds it, or name it with -nats-server: %w", err)
	}
	machine, err := s.describeMachine()
	if err != nil {
		return err
	}
	text, source, err := loadCorpus()
	if err != nil {
		return err
	}
	compared := []pairKind{{oneCore, text, (*stage).startOneCore}, {couchPeer, text, (*stage).startCouchPair}, {natsPeer, text, (*stage).startNATSPair}}
	idle, err := s.startPairs(ctx, compared...)
	if err != nil {
		return err
	}
	versions, err := s.peerVersions(ctx, idle[1])
	if err != nil {
		return err
	}

	// Idle links are measured beside the uploads: their servers do next to nothing, and a load does not change their bytes.
	var idleLinks section
	var filled []*pair
	if err := together(
		func() (err error) { idleLinks, err = s.measureIdleLinks(ctx, idle); return err },
		func() (err error) { filled, err = s.measureUploads(ctx, compared); return err },
	); err != nil {
		return err
	}
	if err := s.measureSyncedTurns(ctx, compared); err != nil {
		return err
	}
	s.show(idleLinks)
	if err := s.measureDisks(ctx, filled); err != nil {
		return err
	}
	s.note("%s %s. The messages are cut from %s.", machine, versions, source)
	return nil
}

func (s *stage) peerVersions(ctx context.Context, couch *pair) (string, error) {
	var welcome struct{ Version string }
	nats, err := versionsOf(ctx, []string{"nats-server", s.nats, "--version"})
	err = errors.Join(err, fetch(couch.core.url, &welcome))
	return "CouchDB " + welcome.Version + ", " + nats, err
}

// measureUploads measures catching up, once for each system and round trip. It returns paused pairs that have synced a
// backlog, for [stage.measureDisks].
func (s *stage) measureUploads(ctx context.Context, compared []pairKind) (filled []*pair, err error) {
	text := compared[0].text
	timed := slices.Insert(slices.Clone(compared), 1, pairKind{threeCores, text, (*stage).startThreeCores})
	sec := section{title: uploadTitle, results: make([]result, len(timed))}
	for _, trip := range []time.Duration{shopTrip, satelliteTrip} {
		pairs, err := s.startWithBacklogs(ctx, timed...)
		if err != nil {
			return nil, err
		}
		for i, p := range pairs { // causeway comes first, before its search records are due
			took, bytes, err := p.upload(ctx, trip)
			if err != nil {
				return nil, fmt.Errorf("%s, %s: %w", p.name, tripColumn(trip), err)
			}
			progress("%s, %s: caught up in %.1f s", p.name, tripColumn(trip), took.Seconds())
			row := &sec.results[i]
			row.name = p.name
			row.more = append(row.more, cell{tripColumn(trip), fmt.Sprintf("%.1f s", took.Seconds())})
			if trip == satelliteTrip {
				row.more = append(row.more, cell{"on the link", decimalMB(bytes)})
			}
			if trip != shopTrip || p.name == threeCores {
				p.stage.discard()
				continue
			}
			filled = append(filled, p)
			if err := p.pause(); err != nil {
				return nil, err
			}
		}
		if trip == shopTrip {
			variants, err := s.fillVariants(ctx, text)
			if err != nil {
				return nil, err
			}
			filled = slices.Insert(filled, 1, variants...)
		}
	}
	s.show(sec)
	return filled, nil
}

// fillVariants returns paused pairs of causeway that have synced a backlog, and of which only the disk is measured.
func (s *stage) fillVariants(ctx context.Context, text *corpus) ([]*pair, error) {
	pairs, err := s.startWithBacklogs(ctx, pairKind{"causeway, Chinese characters", text.inChinese(), (*stage).startOneCore},
		pairKind{"causeway with `store_key`", text, (*stage).startEncrypted})
	if err != nil {
		return nil, err
	}
	return pairs, inParallel(len(pairs), func(i int) error {
		if _, _, err := pairs[i].upload(ctx, 0); err != nil {
			return fmt.Errorf("%s: %w", pairs[i].name, err)
		}
		return pairs[i].pause()
	})
}

// startWithBacklogs starts pairs, cuts their links and fills their edges. It returns when all of them are at rest.
func (s *stage) startWithBacklogs(ctx context.Context, kinds ...pairKind) ([]*pair, error) {
	pairs, err := s.startPairs(ctx, kinds...)
	if err != nil {
		return nil, err
	}
	return pairs, inParallel(len(pairs), func(i int) error {
		p := pairs[i]
		p.link.set(false)
		err := p.fill(ctx, p.newTalks(s.size(backlogMessages)/backlogEach), backlogEach)
		if err == nil {
			_, err = system{server: p.server, core: p.core}.rest(ctx)
		}
		if err != nil {
			return fmt.Errorf("fill %s: %w", p.name, err)
		}
		return nil
	})
}

// upload restores the link, and returns the time and the bytes that the backlog takes to reach the core. The time counts
// from when data flows, and so leaves out handshakes and the pauses between attempts to connect.
func (p *pair) upload(ctx context.Context, trip time.Duration) (took time.Duration, bytes int64, err error) {
	want, err1 := p.count(ctx, p.server)
	early, err2 := p.count(ctx, p.core)
	if err := errors.Join(err1, err2); err != nil {
		return 0, 0, err
	}
	if early > 0 {
		return 0, 0, fmt.Errorf("%d writes reached the core while the link was cut", early)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before := p.carried()
	err = together(func() error {
		err := p.connect(ctx, trip)
		if err != nil {
			cancel()
		}
		return err
	}, func() error {
		for limit := time.Now().Add(syncLimit); p.carried().since(before).payload < flowingBytes; {
			if err := lifecycle.Sleep(ctx, 2*time.Millisecond); err != nil || time.Now().After(limit) {
				return errors.Join(err, errors.New("no data flows on the link"))
			}
		}
		began := time.Now()
		err := p.awaitCore(ctx, want)
		took = time.Since(began)
		return err
	})
	return took, int64(p.carried().since(before).payload), err
}

// pause freezes both servers, so that work which becomes due later does not disturb other measurements.
func (p *pair) pause() error {
	p.paused = time.Now()
	p.stage.stops = append(p.stage.stops, func() {
		if err := p.signal(syscall.SIGCONT); err != nil {
			progress("resume %s: %v", p.name, err)
		}
	})
	return p.signal(syscall.SIGSTOP)
}

// measureDisks resumes the pairs, lets causeway write its search records, and measures what a message takes.
func (s *stage) measureDisks(ctx context.Context, pairs []*pair) error {
	sec := section{title: diskTitle, results: make([]result, len(pairs))}
	err := inParallel(len(pairs), func(i int) error {
		p := pairs[i]
		defer p.stage.discard()
		if err := p.signal(syscall.SIGCONT); err != nil {
			return err
		}
		if p.edge {
			if _, err := p.awaitRecords(ctx, max(0, time.Until(p.paused.Add(recordsDue)))); err != nil {
				return err
			}
		}
		edge, core, err := p.diskBytes(ctx)
		if err != nil {
			return fmt.Errorf("disk of %s: %w", p.name, err)
		}
		each := func(bytes int64) string { return grouped(float64(bytes)/float64(s.size(backlogMessages))) + " B" }
		sec.results[i] = result{name: p.name, more: []cell{{"edge", each(edge)}, {coreDiskColumn, each(core)}}}
		return nil
	})
	if err == nil {
		s.show(sec)
	}
	return err
}

// measureIdleLinks counts the bytes on links over which some messages have gone, and then none.
func (s *stage) measureIdleLinks(ctx context.Context, pairs []*pair) (section, error) {
	sec := section{title: idleLinkTitle, results: make([]result, len(pairs))}
	return sec, inParallel(len(pairs), func(i int) error {
		p := pairs[i]
		defer p.stage.discard()
		if err := errors.Join(p.connect(ctx, shopTrip), p.fill(ctx, p.newTalks(10), 10)); err != nil {
			return fmt.Errorf("idle %s: %w", p.name, err)
		}
		if _, err := p.rest(ctx); err != nil {
			return err
		}
		if err := lifecycle.Sleep(ctx, idleLinkSettle); err != nil {
			return err
		}
		before := p.carried()
		err := lifecycle.Sleep(ctx, idleLinkSpan)
		idle, minutes := p.carried().since(before), idleLinkSpan.Minutes()
		sec.results[i] = result{name: p.name, more: []cell{{idleColumn, grouped(idle.bytes() / minutes)},
			{"without packet headers", grouped(float64(idle.payload) / minutes)}}}
		return err
	})
}

// measureSyncedTurns measures the processor time of edge and core together, in alternating rounds.
func (s *stage) measureSyncedTurns(ctx context.Context, kinds []pairKind) error {
	pairs, err := s.startPairs(ctx, kinds...)
	if err != nil {
		return err
	}
	trials := make([]*trial, len(pairs))
	for i, p := range pairs {
		defer p.stage.discard()
		if err := p.connect(ctx, 0); err != nil {
			return err
		}
		trials[i] = s.trial(p.system, "s", takeTurn)
		trials[i].talks = p.newTalks(activeSessions)
	}
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	paced := make([][]time.Duration, len(trials))
	for range s.rounds {
		for i, t := range trials {
			cost, err := pacedRound(ctx, t)
			if err != nil {
				return err
			}
			paced[i] = append(paced[i], cost)
		}
	}
	sec := section{title: syncedTurnTitle}
	for i, t := range trials {
		full := medianRound(t.rounds, func(o outcome) time.Duration { return o.cost.server + o.cost.core })
		sec.results = append(sec.results, result{name: t.name, more: []cell{{fullSpeedColumn, millis(full)}, {pacedColumn, millis(median(paced[i]))}}})
	}
	s.show(sec)
	return nil
}

// pacedRound returns the processor time of edge and core for a turn, if turns come at a human pace.
func pacedRound(ctx context.Context, of *trial) (cost time.Duration, err error) {
	t := trial{system: of.system, talks: of.talks, clients: 8, step: func(c talker, session *talk) error {
		if err := errors.Join(c.write(session, 1), c.read(session)); err != nil {
			return err
		}
		time.Sleep(pacedThink)
		return c.write(session, 1)
	}}
	err = t.connected(ctx, func(conns []talker) error {
		before, err := t.rest(ctx)
		if err != nil {
			return err
		}
		var started atomic.Int64
		began := time.Now()
		_, err = t.drive(conns, func(int) (time.Time, bool) {
			n := started.Add(1) - 1
			if n >= pacedTurns {
				return time.Time{}, false
			}
			due := began.Add(time.Duration(n) * pacedGap)
			time.Sleep(time.Until(due))
			return due, true
		})
		if err != nil {
			return err
		}
		after, err := t.rest(ctx)
		cost = (after.server + after.core - before.server - before.core) / pacedTurns
		return err
	})
	return cost, err
}
