package edge

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/protocol"
)

// regions keeps the link of an edge with a certificate in the region that a [region.Chooser] picks. It implements [node.Regions].
type regions struct {
	id    *identity
	use   atomic.Pointer[regionInUse]
	moved chan struct{} // has a value when the records or the edge's rights have changed; closed by nobody

	// strayed says that the link has met a core node of another region than the one in use.
	strayed atomic.Bool
	found   sync.Map // the regions of the addresses that the edge was given, by URL

	surveyed time.Time
	chooser  region.Chooser // owned by Run, as is the rest
	told     *region.Map    // to the sync
	grants   []trust.Grant  // likewise
}

type regionInUse struct {
	name       string // the link takes core nodes of no other region; empty while the edge changes regions
	failedOver bool
	since      time.Time
}

// refreshEvery is the longest pause between two visits to the region of a space that the usual region does not serve.
const refreshEvery = time.Minute

func newRegions(id *identity) *regions {
	r := &regions{id: id, moved: make(chan struct{}, 1)}
	r.chooser.At, r.chooser.Refresh = r.usual(), min(id.cfg.Privacy.Within()/4, refreshEvery)
	r.use.Store(&regionInUse{name: r.chooser.At})
	return r
}

// at returns the region in use.
func (r *regions) at() string { return r.use.Load().name }

// takes is how the link checks the region of a core node.
func (r *regions) takes(is string) error {
	wanted := r.at()
	if is != wanted && wanted != "" && !r.strayed.Swap(true) {
		r.changed()
	}
	return credentials.InRegion(wanted)(is)
}

func (r *regions) issuer() string { return r.id.own.Rights().Region }

// named lists the spaces that the edge has by name, and that it serves wherever they are placed.
func (r *regions) named() []string {
	who := r.id.own.Rights()
	if !who.Everything() {
		return who.Named()
	}
	return slices.DeleteFunc(slices.Concat(who.Named(), r.id.cfg.Spaces), func(s string) bool { return !session.ValidName(s) })
}

func (r *regions) usual() string {
	usual, _ := r.id.own.Map().Usual(r.issuer(), r.named())
	return usual
}

func (r *regions) Serves(space string) error {
	placed := r.id.own.Map()
	if placed == nil || placed.ServedByEdge(r.issuer(), r.named(), space) {
		return nil
	}
	return r.id.own.Elsewhere(r.usual(), space)
}

func (r *regions) Reaches(space string) bool { return r.id.own.Map().Admits(r.at(), r.issuer(), space) }

// Partners is for core nodes.
func (r *regions) Partners(string) completeness.Partners { return completeness.Partners{} }

// Unserved is for core nodes too: nobody expects an edge to have all spaces.
func (r *regions) Unserved() []string { return nil }

// Lacking is for core nodes too.
func (r *regions) Lacking(_, _ string) []string { return nil }

func (r *regions) Remote(ctx context.Context, ask writes.RemoteAsk) (fallback string) {
	if len(r.id.own.Map().Partners("", ask.Space)) < 2 {
		return writes.OneRegion
	}
	var told writes.RemoteTold
	data, err := json.Marshal(ask)
	if err == nil {
		data, err = r.id.link.conn.Request(ctx, trust.RemoteSubject, data)
	}
	if err == nil {
		err = json.Unmarshal(data, &told)
	}
	if err != nil || !told.Held {
		r.id.log.Debug("no second region has confirmed a write", slog.Any("error", err))
		return cmp.Or(told.Fallback, writes.RemoteTimeout)
	}
	return ""
}

// Forgettable picks none: an edge that has a core leaves forgetting to it.
func (r *regions) Forgettable(context.Context, []session.Over) []session.Over { return nil }

// FetchOp asks nobody. An edge asks its core nodes, and they repair their own copies from other regions.
func (r *regions) FetchOp(context.Context, protocol.OpAsk) []byte { return nil }

// changed has the map and the rights looked at again. It does not wait.
func (r *regions) changed() {
	select {
	case r.moved <- struct{}{}:
	default:
	}
}

// follow tells the link and the sync what the edge may use in its region.
func (r *regions) follow(ctx context.Context) {
	placed, rights := r.id.own.Map(), r.id.own.Rights()
	changed := !slices.Equal(rights.Spaces, r.grants)
	r.grants = rights.Spaces
	in := protocol.InRegion{Admits: func(string) bool { return true }}
	if placed != nil {
		r.id.link.conn.Confine(r.id.own.Rights().In(placed, r.chooser.At))
		changed = changed || placed != r.told || r.chooser.Issuer != r.issuer()
		r.told, r.chooser.Issuer = placed, r.issuer()
		in = uplink.InRegion(placed, r.chooser.At, r.issuer())
	}
	if changed { // the store may have other spaces: withdrawn ones, and those of a trial
		admits := func(space string) bool { return in.Admits(space) && rights.Reads(space) }
		r.id.link.sync.Input(ctx, protocol.InRegion{Name: in.Name, Admits: admits})
	}
}

// Run chooses the region until ctx ends.
func (r *regions) Run(ctx context.Context) error {
	for {
		var tick <-chan time.Time
		if r.told != nil || r.strayed.Load() {
			tick = lifecycle.After(ctx, region.ChooseEvery)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.moved:
			r.follow(ctx)
		case <-tick:
		}
		r.survey(ctx)
		if r.told == nil {
			continue
		}
		if asked := r.chooser.Probes(r.situation()); len(asked) > 0 {
			if ready, restored := r.probe(ctx, asked); r.chooser.Choose(r.situation(), ready, restored) {
				if err := r.change(ctx); err != nil && ctx.Err() == nil {
					return fmt.Errorf("leave a region: %w", err)
				}
			}
		}
		if use := *r.use.Load(); use.failedOver != r.chooser.FailedOver() {
			use.failedOver = !use.failedOver
			r.use.Store(&use)
		}
	}
}

// survey asks the addresses that the edge was given for the placement, while the edge has no core. An operator may have given it
// the address of a region that it has never heard of.
func (r *regions) survey(ctx context.Context) {
	if r.id.link.attachedTo() != "" {
		r.strayed.Store(false)
		return
	}
	if time.Since(r.surveyed) < region.ProbeEvery || !r.strayed.Swap(false) && r.at() == r.issuer() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, region.ProbeWait)
	defer cancel()
	var asking sync.WaitGroup
	for _, url := range r.id.cfg.Core {
		asking.Go(func() {
			note := func(is string) error { r.found.Store(url, is); return nil }
			if _, err := r.askReady(ctx, note, url); err != nil {
				r.id.log.Debug("a core node does not tell the placement", slog.String("address", url), slog.Any("error", err))
			}
		})
	}
	asking.Wait()
	r.surveyed = time.Now()
	r.id.followCores()
}

func (r *regions) situation() region.Situation {
	rights := r.id.own.Rights()
	s := region.Situation{Map: r.id.own.Map(), Now: time.Since(r.id.started), Spaces: r.named(), Roams: rights.Everything(), Writes: rights.Writes}
	r.id.link.sync.Situation(&s)
	s.Unsent = append(s.Unsent, r.id.node.Files().SpacesWaiting()...)
	return s
}

// change moves the link to the chosen region. No connection exists while the spaces that the link may name are changed.
func (r *regions) change(ctx context.Context) error {
	r.id.log.Warn("the edge changes its region", slog.String("from", r.at()), slog.String("to", r.chooser.At),
		slog.Bool("failover", r.chooser.FailedOver()))
	r.use.Store(&regionInUse{})
	if err := r.id.link.conn.Reconnect(r.id.own.Rights().In(r.id.own.Map(), r.chooser.At)); err != nil {
		return err
	}
	r.told = nil
	r.follow(ctx)
	r.use.Store(&regionInUse{r.chooser.At, r.chooser.FailedOver(), time.Now().UTC()})
	r.id.link.conn.SetServers(r.id.coresOf(r.chooser.At))
	r.id.followCores()
	r.id.link.conn.Hurry()
	r.id.node.Inventory().Refill() // the region may lack files and trust records that the edge has
	return nil
}

// probe asks regions, and returns the arguments for [region.Chooser.Choose].
func (r *regions) probe(ctx context.Context, names []string) (ready, restored []string) {
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, name := range names {
		ctx, enough := context.WithTimeout(ctx, region.ProbeWait)
		defer enough()
		for _, url := range r.id.coresOf(name) {
			asking.Go(func() {
				told, err := r.askReady(ctx, credentials.InRegion(name), url)
				if err != nil || !told.Ready {
					r.id.log.Debug("a core node is not ready", slog.String("region", name), slog.Any("error", err))
					return
				}
				enough()
				mu.Lock()
				defer mu.Unlock()
				ready = append(ready, name)
				if told.Restored {
					restored = append(restored, name)
				}
			})
		}
	}
	asking.Wait()
	return ready, restored
}

func (r *regions) askReady(ctx context.Context, takes func(region string) error, url string) (told trust.ReadyTold, err error) {
	id := r.id
	var ask trust.NewsAsk
	id.news.records.Read(func(b *trust.Ledger) { ask = b.Ask() })
	data, err := json.Marshal(ask)
	if err != nil {
		return told, err
	}
	data, err = link.Ask(ctx, link.Question{Addr: url, TLS: id.own.ToRegion(takes), Proxy: id.link.proxy,
		Token: trust.RegionsToken, Inbox: trust.Inbox(id.cfg.Node), Data: data,
		Subject: func(core string) string { return trust.ViaSubject(core, id.cfg.Node, trust.ReadySubject) }})
	id.link.conn.Asked(url, err) // a revoked edge may reach no other region than this one
	if err == nil {
		err = json.Unmarshal(data, &told)
	}
	if err == nil && told.Map != nil {
		_, err = id.news.records.Add(told.Maps()...)
		id.recordsMoved()
	}
	return told, err
}

// report adds the region to the edge's status.
func (r *regions) report(st *service.Status) {
	placed, use := r.id.own.Map(), r.use.Load()
	if placed == nil {
		return
	}
	st.Region = use.name
	if use.failedOver {
		st.Degraded = append(st.Degraded, service.Degradation{Name: "failed_over", Since: use.since,
			Detail: fmt.Sprintf("the edge uses region %s until %s has been ready for a minute", use.name, r.usual())})
	}
	if moved := slices.DeleteFunc(r.named(), func(space string) bool { return placed.Admits(r.usual(), r.issuer(), space) }); len(moved) > 0 {
		st.Degraded = append(st.Degraded, service.Degradation{Name: "space_moved", Since: r.id.started.UTC(),
			Detail: fmt.Sprintf("region %s does not serve %s to this edge; such a space syncs only during visits to its region, if there is one",
				r.usual(), strings.Join(moved, ", "))})
	}
	for _, s := range st.Spaces {
		if s.Backlog > 0 && s.BacklogSince != nil && !r.Reaches(s.Space) {
			st.Degraded = append(st.Degraded, service.Degradation{Name: "writes_held_back", Since: *s.BacklogSince,
				Detail: fmt.Sprintf("region %s does not take space %s from this edge; its writes are kept here", use.name, s.Space)})
			return
		}
	}
}
