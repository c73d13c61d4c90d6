package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
)

// devRegions are the regions of causeway dev --regions 2.
var devRegions = []string{"eu", "us"}

// devRegionLink names the link between them.
const devRegionLink = "eu-us"

// devCore is the place of a core node in causeway dev.
type devCore struct {
	name, region               string // the region is empty if there is only one
	api, nats, cluster, gossip string
}

// regionOf returns the region of the edge, or of the group of core nodes, with an index.
func (o devOptions) regionOf(i int) string {
	if o.regions == 1 {
		return ""
	}
	return devRegions[i%o.regions]
}

// allCores lists the core nodes, region by region. The first one founds the cluster.
func (o devOptions) allCores() (list []devCore) {
	for i := range o.regions * o.cores {
		in := o.regionOf(i / o.cores)
		list = append(list, devCore{name: fmt.Sprintf("%s-%d", cmp.Or(in, "core"), i%o.cores+1), region: in,
			api: o.addr(devCoreAPI + i + 1), nats: o.addr(devCoreNATS + i + 1),
			cluster: o.addr(devCoreCluster + i + 1), gossip: o.addr(devCoreGossip + i + 1)})
	}
	return list
}

func (o devOptions) coresIn(name string) []devCore {
	return slices.DeleteFunc(o.allCores(), func(c devCore) bool { return c.region != name })
}

func (o devOptions) dir(node string) string { return filepath.Join(o.data, node) }

// checkData refuses a directory that was made for another number of regions. Its edges belong to another cluster.
func (o devOptions) checkData() error {
	for regions := 1; regions <= len(devRegions); regions++ {
		founder := devOptions{regions: regions, cores: 1}.allCores()[0]
		if _, err := os.Stat(o.dir(founder.name)); err == nil && regions != o.regions {
			return fmt.Errorf("%s was made with --regions %d; give that, or another --data", o.data, regions)
		}
	}
	return nil
}

// placeEverywhere gives the founder the records that core nodes of the second region need when they join: a map with all
// spaces in both regions, and the founder's address. A map that is there stays.
func (o devOptions) placeEverywhere(founder devCore) error {
	data := o.dir(founder.name)
	own, err := credentials.Load(data)
	if err != nil {
		return err
	}
	var damage error
	records, err := own.OpenRecords(data, func(err error) { damage = errors.Join(damage, err) })
	if err != nil || own.Map() != nil { // the node reports damaged records when it opens
		return err
	}
	root, err := credentials.RootKey(data)
	if err = errors.Join(err, damage); err != nil {
		return err
	}
	placed, err := trust.SignMap(rand.Reader, root,
		&region.Map{Number: 1, Regions: devRegions, Rules: []region.Rule{{Pattern: "*", Regions: devRegions}}})
	if err != nil {
		return err
	}
	me := trust.Coring{Issuer: own.Issuer.Certificate.Raw, Node: own.Chain[0].Raw, Regional: []string{founder.nats}}
	records.Read(func(b *trust.Ledger) { me.Turn = b.Turn(founder.name) })
	body, err := json.Marshal(me)
	if err != nil {
		return err
	}
	address, err := trust.Sign(rand.Reader, own.Issuer, trust.CoreRecord(founder.name, me), body)
	if err == nil {
		_, err = records.Add(address, placed)
	}
	return err
}

// linkRegions makes the core nodes reach those of the other region over the link that can be cut.
func (d *devCluster) linkRegions(ctx context.Context) (err error) {
	through := make(map[string]string)
	for i, c := range d.opts.allCores() {
		if through[c.nats], err = d.openWay(ctx, devRegionLink, c.nats, devRegions...); err != nil {
			return err
		}
		d.cores[i].Through(d.opts.route(c.region, through))
	}
	return nil
}

// route returns the function by which a node of a region finds the proxy for the address of a core node. Trust records may
// still have the addresses of a run with another base port. These lead to the first node of the other region.
func (o devOptions) route(from string, through map[string]string) func(string) string {
	cores, abroad := o.allCores(), ""
	if i := slices.IndexFunc(cores, func(c devCore) bool { return c.region != from }); i >= 0 {
		abroad = cores[i].nats
	}
	return func(addr string) string { return cmp.Or(through[addr], through[abroad]) }
}

// devRegionsTour is [devTour] for two regions.
const devRegionsTour = `All spaces are in both regions. Try, in another terminal:
  PROGRAM session create --node ONE hello
  PROGRAM session append --node ONE --durability remote hello user "Is my parcel here?"
  PROGRAM session get    --node TWO hello
  curl -X PUT CONTROL/links/eu-us -d '{"up":false}'    # cut the regions apart
  PROGRAM session append --node ONE hello assistant "I am looking."
  PROGRAM status         --node CORE    # how far us is behind; also at CORE/console/
  curl -X PUT CONTROL/links/eu-us -d '{"up":true,"latency":"40ms"}'
  curl -X PUT CONTROL/regions/eu -d '{"up":false}'     # take eu away: edge-1 goes to us after 30 s
  curl -X PUT CONTROL/regions/eu -d '{"up":true}'      # edge-1 returns after a minute
Stop with Ctrl-C.
`
