package devcluster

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

// MaxRegions is the largest number of regions.
const MaxRegions = 2

// regionNames are the regions of a cluster with two regions.
var regionNames = []string{"eu", "us"}

// regionLinkName names the link between the regions.
const regionLinkName = "eu-us"

// coreSpec has the name, the region and the addresses of a core node.
type coreSpec struct {
	name, region               string // the region is empty if there is only one
	api, nats, cluster, gossip string
}

// regionOf returns the region of the edge, or of the group of core nodes, with an index.
func (o Options) regionOf(i int) string {
	if o.Regions == 1 {
		return ""
	}
	return regionNames[i%o.Regions]
}

// allCores lists the core nodes, region by region. The first one founds the cluster.
func (o Options) allCores() (list []coreSpec) {
	for i := range o.Regions * o.Cores {
		regionName := o.regionOf(i / o.Cores)
		list = append(list, coreSpec{name: fmt.Sprintf("%s-%d", cmp.Or(regionName, "core"), i%o.Cores+1), region: regionName,
			api: o.addr(coreAPIOffset + i + 1), nats: o.addr(coreNATSOffset + i + 1),
			cluster: o.addr(coreClusterOffset + i + 1), gossip: o.addr(coreGossipOffset + i + 1)})
	}
	return list
}

func (o Options) coresIn(name string) []coreSpec {
	return slices.DeleteFunc(o.allCores(), func(c coreSpec) bool { return c.region != name })
}

func (o Options) dir(node string) string { return filepath.Join(o.Data, node) }

// RegionCountError says that a data directory was made for another number of regions.
type RegionCountError struct {
	Data    string
	Regions int // the number that the directory was made for
}

func (e *RegionCountError) Error() string {
	return fmt.Sprintf("%s was made for %d region(s)", e.Data, e.Regions)
}

// checkData refuses a directory that was made for another number of regions. Its edges belong to another cluster.
func (o Options) checkData() error {
	for regions := 1; regions <= MaxRegions; regions++ {
		founder := Options{Regions: regions, Cores: 1}.allCores()[0]
		if _, err := os.Stat(o.dir(founder.name)); err == nil && regions != o.Regions {
			return &RegionCountError{Data: o.Data, Regions: regions}
		}
	}
	return nil
}

// placeSpacesInAllRegions gives the founder the records that core nodes of the second region need when they join: a map with all
// spaces in both regions, and the founder's address. An existing map stays.
func (o Options) placeSpacesInAllRegions(founder coreSpec) error {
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
		&region.Map{Number: 1, Regions: regionNames, Rules: []region.Rule{{Pattern: "*", Regions: regionNames}}})
	if err != nil {
		return err
	}
	coring := trust.Coring{Issuer: own.Issuer.Certificate.Raw, Node: own.Chain[0].Raw, Regional: []string{founder.nats}}
	records.Read(func(b *trust.Ledger) { coring.Turn = b.Turn(founder.name) })
	body, err := json.Marshal(coring)
	if err != nil {
		return err
	}
	address, err := trust.Sign(rand.Reader, own.Issuer, trust.CoreRecord(founder.name, coring), body)
	if err == nil {
		_, err = records.Add(address, placed)
	}
	return err
}

// linkRegions makes the core nodes reach those of the other region over the link that can be cut.
func (cl *cluster) linkRegions(ctx context.Context) (err error) {
	through := make(map[string]string)
	for i, c := range cl.opts.allCores() {
		through[c.nats], err = cl.openProxy(ctx, regionLinkName, c.nats, regionNames...)
		if err != nil {
			return err
		}
		cl.cores[i].Through(cl.opts.route(c.region, through))
	}
	return nil
}

// route returns the function by which a node of a region finds the proxy for the address of a core node. Trust records may
// still have the addresses of a run with another base port. These lead to the first node of the other region.
func (o Options) route(from string, through map[string]string) func(string) string {
	cores, abroad := o.allCores(), ""
	if i := slices.IndexFunc(cores, func(c coreSpec) bool { return c.region != from }); i >= 0 {
		abroad = cores[i].nats
	}
	return func(addr string) string { return cmp.Or(through[addr], through[abroad]) }
}
