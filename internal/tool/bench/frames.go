package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// burstEdges write burstOps at once, each with one frame under way.
const burstEdges, burstOps = 512, 40

// measureFrames saturates core nodes that have certificates and encryption. Each op comes in a frame of its own, as
// from edges that chat. It measures with pack_frames, beside the same without.
func measureFrames(ctx context.Context, b *bench) error {
	for _, cores := range []int{1, 3} {
		single, err := b.burst(ctx, cores, false)
		if err != nil {
			return err
		}
		packed, err := b.burst(ctx, cores, true)
		if err != nil {
			return err
		}
		b.add(row{what: fmt.Sprintf("one op a frame, %d edges, %d core, packed", b.size(burstEdges), cores),
			measured: packed.String(), reference: "not packed " + single.String(), ratio: ratio(packed.rate, single.rate)})
	}
	return nil
}

// burstCost is what core nodes did with a burst of single frames.
type burstCost struct {
	rate      float64       // ops a second
	processor time.Duration // for an op, of all core nodes
}

func (c burstCost) String() string {
	return fmt.Sprintf("ops %s, %d us each", perSecond(c.rate), c.processor.Microseconds())
}

func burstSpace(i int) string { return fmt.Sprint("kiosk-", i) }

// burst measures a new cluster of n core nodes.
func (b *bench) burst(ctx context.Context, n int, packed bool) (cost burstCost, err error) {
	dir := filepath.Join(b.dir, fmt.Sprint("burst-", n, "-", packed))
	key := filepath.Join(dir, "store.key")
	edges, err := foundFleet(dir, n, b.size(burstEdges))
	if err := errors.Join(err, os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600)); err != nil {
		return cost, err
	}
	cores, err := b.cores(ctx, dir, n, "--store-key", key, fmt.Sprint("--pack-frames=", packed))
	if err != nil {
		return cost, err
	}
	defer stopAll(cores)
	if err := awaitQuorum(ctx, cores); err != nil {
		return cost, err
	}
	err = connectSharers(ctx, edges, burstSpace, func(ctx context.Context, cores []*process, all []*sharer) error {
		if err := eachSharer(all, func(_ int, s *sharer) error { return s.prepareBurst(ctx, packed) }); err != nil {
			return err
		}
		if _, err := saturate(ctx, cores, all, 1); err != nil { // opens the sessions
			return err
		}
		for _, core := range cores { // a new cluster still exchanges its trust records
			if _, err := (system{server: core}).rest(ctx); err != nil {
				return err
			}
		}
		cost, err = saturate(ctx, cores, all, burstOps)
		return err
	})(cores)
	return cost, err
}

// awaitQuorum waits until all core nodes take writes at level core.
func awaitQuorum(ctx context.Context, cores []*process) error {
	return inParallel(len(cores), func(i int) error {
		return until(ctx, sharedLimit, func() (bool, error) {
			res, err := http.Get(cores[i].url + "/readyz?durability=core")
			if err != nil {
				return false, err
			}
			return res.StatusCode == http.StatusOK, res.Body.Close()
		})
	})
}

// foundFleet founds a cluster of core nodes below dir. It returns the TLS settings of edges that may each write one space.
func foundFleet(dir string, cores, edges int) ([]*tls.Config, error) {
	first := filepath.Join(dir, "core-1")
	own, err := credentials.Found(first, "bench", "core-1", credentials.Settings{})
	for i := 2; i <= cores && err == nil; i++ {
		name := fmt.Sprint("core-", i)
		err = credentials.Enroll(first, filepath.Join(dir, name), trust.Identity{Role: peers.Core, Name: name})
	}
	secure, joined := make([]*tls.Config, edges), make([]trust.Record, edges)
	for i := 0; i < edges && err == nil; i++ {
		secure[i], joined[i], err = certifySharer(own, i)
	}
	for i := 1; i <= cores && err == nil; i++ { // else the core nodes would record unknown edges during the measurement
		err = addRecords(own, filepath.Join(dir, fmt.Sprint("core-", i)), joined)
	}
	return secure, err
}

// addRecords adds trust records to the data directory of a core node that does not run.
func addRecords(own *credentials.Set, data string, added []trust.Record) error {
	var damaged error
	records, err := own.OpenRecords(data, func(err error) { damaged = err })
	if err == nil {
		_, err = records.Add(added...)
	}
	return errors.Join(damaged, err)
}

// certifySharer issues an edge's certificate and the trust record of its join. [credentials.Enroll] would read all
// records again for each edge.
func certifySharer(core *credentials.Set, i int) (secure *tls.Config, joined trust.Record, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, joined, err
	}
	who := trust.Identity{Cluster: core.Who.Cluster, Region: core.Who.Region, Role: peers.Edge, Name: sharerName(i),
		Spaces: []trust.Grant{{Space: burstSpace(i), Write: true}}}
	certificate, err := trust.NewNode(rand.Reader, time.Now(), core.Issuer, who, key.Public())
	if err != nil {
		return nil, joined, err
	}
	secure = core.ToCore()
	secure.GetClientCertificate = nil
	secure.Certificates = []tls.Certificate{{PrivateKey: key, Certificate: [][]byte{certificate.Raw, core.Issuer.Certificate.Raw}}}
	joined, err = trust.SignJoined(rand.Reader, core.Issuer, fmt.Sprintf("%016x", i), trust.Joined{Node: certificate.Raw, Turn: 1, At: time.Now()})
	return secure, joined, err
}

// prepareBurst makes the ops of an edge, subscribes to its receipts and attaches it.
func (s *sharer) prepareBurst(ctx context.Context, packed bool) (err error) {
	s.packed = packed
	if s.ops, err = makeOps(s.feed, 1+burstOps); err != nil {
		return err
	}
	if _, err := s.nc.Subscribe(protocol.ReceiptSubject(s.name), s.take); err != nil {
		return err
	}
	return until(ctx, sharedLimit, func() (bool, error) { // a core node refuses edges until it has read the trust records
		try, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		return s.attach(try, nil) == nil, nil
	})
}

// saturate has each edge send its next ops as fast as they are acknowledged, and measures until all core nodes hold them.
func saturate(ctx context.Context, cores []*process, all []*sharer, each int) (burstCost, error) {
	before, err := costOf(cores)
	if err != nil {
		return burstCost{}, err
	}
	began, ops := time.Now(), len(all)*each
	err = eachSharer(all, func(_ int, s *sharer) error {
		js, err := jetstream.New(s.nc)
		for i := 0; i < each && err == nil; i++ {
			err = s.publish(ctx, js)
		}
		return err
	})
	for i := 0; i < len(cores) && err == nil; i++ {
		err = applied(ctx, cores[i], uint64(len(all))*uint64(all[0].head.Seq))
	}
	if err != nil {
		return burstCost{}, err
	}
	rate := float64(ops) / time.Since(began).Seconds()
	after, err := costOf(cores)
	return burstCost{rate, (after.processor - before.processor) / time.Duration(ops)}, err
}
