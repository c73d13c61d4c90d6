package trust

import (
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// mapRecord begins the names of the records that hold a [region.Map]. The root key signs them, so the administrator of one
// region cannot place a space.
const mapRecord = "map."

// RegionsToken is what an edge shows that knows about regions. Other edges are let in only where they were invited.
const RegionsToken = "regions"

// Subjects at which an edge asks its core node about regions.
const (
	RemoteSubject = "cw.remote" // for a write at level remote
	ReadySubject  = "cw.ready"  // answered with a [ReadyTold]
)

// ReadyTold says whether a region can take an edge.
type ReadyTold struct {
	Ready bool `json:"ready"`
	// Restored says that the region has come from a backup, and waits for what its edges can give back.
	Restored bool `json:"restored,omitempty"`
	Placed        // the question is a [NewsAsk]
}

// Placed has the maps of the placement in force that an edge lacks.
type Placed struct {
	Map *Record `json:"map,omitempty"`
	// Concurrent are the further ones, of which release 0.3.0 takes no notice.
	Concurrent []Record `json:"concurrent_maps,omitempty"`
}

// Maps returns the records.
func (p Placed) Maps() []Record {
	if p.Map == nil {
		return nil
	}
	return append([]Record{*p.Map}, p.Concurrent...)
}

// RegionOf returns the region of a core node's issuer. It stands in the subject, which earlier versions do not read.
func RegionOf(issuer *x509.Certificate) string {
	if units := issuer.Subject.OrganizationalUnit; len(units) > 0 {
		return units[0]
	}
	return region.Main
}

// In returns the identity of an edge with only the rights that it has in a region.
func (i Identity) In(placed *region.Map, at string) Identity {
	i.placed, i.at = placed, at
	return i
}

// Outdated reports whether an edge must connect again under a new map, because it may hear other spaces than before. What an
// edge hears is fixed when it connects and attaches.
func (i Identity) Outdated(placed *region.Map) bool {
	if i.placed == placed || i.Role == peers.Core {
		return false
	}
	now := i.In(placed, i.at)
	return slices.ContainsFunc(i.Spaces, func(g Grant) bool {
		return i.admitted(g.Space) != now.admitted(g.Space) || !g.IsName()
	})
}

// Named lists the spaces that the certificate names, without [Every] and prefixes.
func (i Identity) Named() (spaces []string) {
	for _, g := range i.Spaces {
		if g.IsName() {
			spaces = append(spaces, g.Space)
		}
	}
	return spaces
}

// admitted reports whether the placement lets the node use a space, or all spaces of a pattern, where it is.
func (i Identity) admitted(space string) bool {
	if space == Every || session.IsSpacePrefix(space) {
		return !i.placed.Guards(i.at, i.Region)
	}
	return i.placed.Admits(i.at, i.Region, space)
}

// SignMap makes the record of a map. Two holders of the root key may give out the same number, so the name has a hash too.
func SignMap(rand io.Reader, root Signer, m *region.Map) (Record, error) {
	body, err := json.Marshal(m)
	if err != nil {
		return Record{}, fmt.Errorf("record of the placement: %w", err)
	}
	return Sign(rand, root, mapRecord+strconv.Itoa(m.Number)+"."+hashOfDER(body)[:8], body)
}

func (r Record) isMap() bool { return strings.HasPrefix(r.Name, mapRecord) }

func (l *Ledger) addMap(r Record) error {
	var m region.Map
	if err := json.Unmarshal(r.Body, &m); err != nil {
		return err
	}
	if err := m.Check(); err != nil {
		return err
	}
	l.maps.Add(r.Name, &m)
	return nil
}

// Map returns the placement in force; nil if the cluster never had a second region.
func (l *Ledger) Map() *region.Map { return l.maps.Map() }

// Placed returns the maps in force that the asker has not named.
func (l *Ledger) Placed(ask NewsAsk) Placed {
	var lacks []Record
	for _, name := range l.maps.Latest() {
		if !slices.Contains(ask.maps(), name) {
			lacks = append(lacks, l.records[name])
		}
	}
	if len(lacks) == 0 {
		return Placed{}
	}
	return Placed{&lacks[0], lacks[1:]}
}

// CoresIn lists what the core nodes of a region have said of themselves, without those that were revoked.
func (l *Ledger) CoresIn(name string) (list []Coring) {
	for _, node := range l.CoreNodes(name) {
		if c := l.Core(node); c.Turn > 0 {
			list = append(list, c)
		}
	}
	return list
}

// CoreNodes names the core nodes of a region that were not revoked, in order.
func (l *Ledger) CoreNodes(in string) []string {
	return slices.DeleteFunc(slices.Clone(l.coreNames), func(name string) bool {
		n := l.last[name]
		return n.Role != peers.Core || n.Region != in || l.isRevoked(n.Certificate)
	})
}

// CoreNames names all nodes that were ever core nodes.
func (l *Ledger) CoreNames() []string { return l.coreNames }

// Addresses lists where the core nodes of a region take edges and other regions.
func (l *Ledger) Addresses(in string) (addrs []string) {
	for _, c := range l.CoresIn(in) {
		addrs = slices.Concat(addrs, c.Cores, c.Regional)
	}
	return addrs
}

// noteName notes which region has given a node its name.
func (l *Ledger) noteName(who Identity) {
	if !slices.Contains(l.namedBy[who.Name], who.Region) {
		l.namedBy[who.Name] = append(l.namedBy[who.Name], who.Region)
	}
	if i, known := slices.BinarySearch(l.coreNames, who.Name); who.Role == peers.Core && !known {
		l.coreNames = slices.Insert(l.coreNames, i, who.Name)
	}
}

// Visits reports whether a node of another region may connect to a core node of the region at.
//
// A node hears what is sent to its name. So an edge is kept out of a region that guards spaces from it, if another region
// has given a node the same name.
func (l *Ledger) Visits(who Identity, at string) bool {
	if who.Role == peers.Core {
		return l.Map().Has(who.Region)
	}
	other := func(by string) bool { return by != who.Region }
	return l.Map() != nil && (!l.Map().Guards(at, who.Region) || !slices.ContainsFunc(l.namedBy[who.Name], other))
}

// Welcome adds to the answer for a node that has joined, in the region here, what the node needs to find the other regions.
func (l *Ledger) Welcome(told *JoinTold, who Identity, here string) {
	if l.Map() == nil {
		return
	}
	told.First = who.Role == peers.Core && who.Region != here && slices.Equal(l.CoreNodes(who.Region), []string{who.Name})
	told.Records = l.Placed(NewsAsk{}).Maps()
	for _, name := range l.coreNames {
		told.Records = append(told.Records, l.Introduction(name)...)
	}
}

// Introduction returns the record in which a core node told of itself last.
func (l *Ledger) Introduction(core string) []Record {
	return l.Pick([]string{coreRecord + l.lastOfCore(core)})
}

// Crosses reports whether a record may come from another region. An invitation from there would let a stranger in here.
func (r Record) Crosses() bool { return !staysInRegion(r.Name) }

// staysInRegion reports whether a record is about an invitation.
func staysInRegion(name string) bool {
	kind, _, _ := strings.Cut(name, ".")
	return slices.Contains([]string{invitationRecord, askedRecord, approvedRecord}, kind+".")
}

// Stranded returns an error that names the edges which have a region for all their spaces now, and would have none under a map.
func (l *Ledger) Stranded(next *region.Map) error {
	const most = 10
	var errs []error
	for _, n := range l.Nodes() {
		if _, has := l.Map().Usual(n.Region, n.Named()); has && n.Role == peers.Edge && !n.Revoked {
			if err := next.CheckEdge(n.Name, n.Region, n.Named()); err != nil {
				if next.Removed(n.Region) {
					err = fmt.Errorf("%w. Its region was removed: renew its certificate first, with cluster grant %s %s", err, n.Name, FormatGrants(n.Spaces))
				}
				errs = append(errs, err)
			}
		}
	}
	if len(errs) > most {
		errs = append(errs[:most], fmt.Errorf("and %d more edges", len(errs)-most))
	}
	return errors.Join(errs...)
}
