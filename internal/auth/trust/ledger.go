package trust

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// askAgain is how long a node whose answer was lost may ask again with its invitation.
const askAgain = 24 * time.Hour

// MaxUses is how many nodes may join with one invitation at most.
const MaxUses = 10000

// Names of records begin with what they are.
const (
	invitationRecord = "invitation."
	useRecord        = "use."
	grantRecord      = "grant."
	coreRecord       = "core."
	revokedRecord    = "revoked."
	retiredRecord    = "retired."
)

// SecuredRecord says that nodes without certificates are let in no more.
const SecuredRecord = "secured"

// Joined is what core nodes keep of a node that has a certificate.
type Joined struct {
	Node []byte    `json:"node"` // certificate
	Turn int       `json:"turn"` // see [Ledger.Turn]
	At   time.Time `json:"at"`   // for people
	// Supersedes has the hashes of the key's earlier certificates, if this one takes spaces away; see [Ledger.Withdraw].
	Supersedes []string `json:"supersedes,omitempty"`
	// Succeeds is the [KeyID] of the key that the same device had before; see [Ledger.Predecessor].
	Succeeds string `json:"succeeds,omitempty"`
}

// Coring is what a core node says of itself.
type Coring struct {
	Issuer []byte   `json:"issuer"` // certificate
	Node   []byte   `json:"node"`
	Cores  []string `json:"cores"` // HOST:PORT for edges
	Turn   int      `json:"turn"`  // see [Ledger.Turn]
	// Regional stands in the place of Cores outside the region main. Edges of earlier versions dial all that Cores has.
	Regional []string `json:"regional,omitempty"`
	API      string   `json:"api,omitempty"` // URL for clients that came to the wrong region
}

// Node is a node of the cluster, for people.
type Node struct {
	Identity
	Certificate *x509.Certificate
	Revoked     bool
	Retired     bool     // see [Ledger.Retired]
	Waiting     bool     // for approval; see [Ledger.Doubts]
	Erase       string   // see [Ledger.Erasure]
	Leaving     []string // those of Spaces that the edge has yet to give up; see [Ledger.Withdraw]
}

// Ledger is the state that the records of a cluster add up to. The order in which they
// are added does not matter. One goroutine at a time may use it, even to read.
type Ledger struct {
	root    *x509.Certificate
	records map[string]Record
	invited map[string]Invited // by id
	joined  map[string]joined  // by name of the record
	last    map[string]joined  // by name of the node: that which counts
	since   map[string]joined  // by hash of the certificate
	cores   map[string]Coring  // by name of the record
	revoked map[string]Revoked // by hash of the certificate
	retired map[string]Revoked // likewise
	asked   map[string]Asked   // by invitation and hash of the key

	shown   map[string]joined   // by hash of the certificate; see [Showing]
	shownBy map[string][]joined // the same by name of the node, oldest first

	revokedBefore map[string]time.Time // by name of the node; see [Revoked.Before]
	retiredBefore map[string]time.Time // likewise
	eraseOrders   map[string][]string  // likewise: keys of revoked
	revokedKeys   map[string][]string  // likewise; see [Revoked.Key]
	superseded    map[string][]string  // likewise; see [Joined.Supersedes]
	succeeded     map[Device]bool      // the keys that a device has changed for new ones

	order      []string // names of the records, as they were added
	news       nameList // those about nodes and tokens that edges may have
	erasures   nameList // the requests to erase in all spaces
	maps       region.History
	everywhere []Everywhere        // as they were added
	coreNames  []string            // of all nodes that were ever core nodes, sorted
	namedBy    map[string][]string // regions, by the names that they have given to nodes
	writers    map[string][]string // by space, the edges that have ever had the right to write it by name, sorted
	deciding   map[string]Deciding // by space, the last one

	signers map[protocol.SignerID]*x509.Certificate // nil until [Ledger.voucherSigners] is called
}

type joined struct {
	Node
	turn    int
	granted bool   // for a key that had joined
	issuer  []byte // certificate of its issuer
	// shownWith is that certificate too, if the record is a [Showing]; else nil.
	shownWith *x509.Certificate
}

// NewLedger begins without a record.
func NewLedger(root *x509.Certificate) *Ledger {
	return &Ledger{root: root, records: make(map[string]Record), invited: make(map[string]Invited),
		joined: make(map[string]joined), last: make(map[string]joined), since: make(map[string]joined),
		cores: make(map[string]Coring), revoked: make(map[string]Revoked),
		retired: make(map[string]Revoked), asked: make(map[string]Asked),
		shown: make(map[string]joined), shownBy: make(map[string][]joined), namedBy: make(map[string][]string),
		revokedBefore: make(map[string]time.Time), retiredBefore: make(map[string]time.Time), eraseOrders: make(map[string][]string),
		revokedKeys: make(map[string][]string), superseded: make(map[string][]string), succeeded: make(map[Device]bool),
		writers: make(map[string][]string), deciding: make(map[string]Deciding)}
}

// Add takes a record, and reports whether it is new. Of two with one name the first counts.
// It returns [ErrRecord] for what no core node of the cluster wrote.
func (l *Ledger) Add(r Record) (bool, error) {
	if _, ok := l.records[r.Name]; ok {
		return false, nil
	}
	core, err := r.Check(l.root)
	if err != nil {
		return false, err
	}
	kind, rest, _ := strings.Cut(r.Name, ".")
	switch kind + "." {
	case invitationRecord:
		err = take(l.invited, rest, r.Body)
	case useRecord, grantRecord:
		var j Joined
		if err = json.Unmarshal(r.Body, &j); err == nil {
			err = l.addNode(r, j)
		}
	case coreRecord:
		if !strings.HasPrefix(rest, core+".") {
			return false, fmt.Errorf("%s by %s: %w", r.Name, core, ErrRecord)
		}
		if err = take(l.cores, rest, r.Body); err == nil {
			err = l.addNode(r, Joined{Node: l.cores[rest].Node, Turn: l.cores[rest].Turn})
		}
	case revokedRecord:
		err = addOut(l.revoked, l.revokedBefore, rest, r.Body)
		out := l.revoked[rest]
		if out.Key != "" {
			l.revokedKeys[out.Node] = append(l.revokedKeys[out.Node], out.Key)
		}
		if out.Erase {
			l.eraseOrders[out.Node] = append(l.eraseOrders[out.Node], rest)
		}
	case retiredRecord:
		err = addOut(l.retired, l.retiredBefore, rest, r.Body)
	case shownRecord:
		err = l.addShown(r.Body)
	case mapRecord:
		err = l.addMap(r)
	case everywhereRecord:
		err = l.addEverywhere(r.Body)
	case deciderRecord:
		err = l.addDeciding(r.Body)
	case askedRecord:
		err = take(l.asked, rest, r.Body)
	} // what a later version writes is kept
	if err != nil {
		return false, fmt.Errorf("record %.80q: %w: %w", r.Name, ErrRecord, err)
	}
	l.records[r.Name], l.order = r, append(l.order, r.Name)
	if forEdges(r.Name) {
		l.list(r.IsEverywhere()).add(r.Name)
		l.signers = nil
	}
	return true, nil
}

func take[T any](into map[string]T, name string, body []byte) error {
	var v T
	if err := json.Unmarshal(body, &v); err != nil {
		return err
	}
	into[name] = v
	return nil
}

func (l *Ledger) addNode(r Record, j Joined) error {
	c, err := x509.ParseCertificate(j.Node)
	if err != nil {
		return err
	}
	issuer, err := x509.ParseCertificate(r.Issuer)
	if err != nil {
		return err
	}
	who, err := parseNames(namesOf(c))
	who.Region = RegionOf(issuer)
	if core, not := IssuerOf(l.root, c); not == nil { // a core node has joined, and makes its own certificate
		who, err = Identity{Role: peers.Core, Name: core, Region: RegionOf(c)}, nil
	}
	if err != nil {
		return err
	}
	n := joined{Identity: who, Certificate: c, turn: j.Turn, granted: strings.HasPrefix(r.Name, grantRecord), issuer: r.Issuer}
	l.joined[r.Name], l.since[hashOf(c)] = n, n
	l.noteName(who)
	l.noteWriter(who)
	if j.Succeeds != "" {
		l.succeeded[Device{Node: who.Name, Key: j.Succeeds}] = true
	}
	for _, hash := range j.Supersedes {
		if !slices.Contains(l.superseded[who.Name], hash) {
			l.superseded[who.Name] = append(l.superseded[who.Name], hash)
		}
	}
	if now, ok := l.last[who.Name]; !ok || now.before(n) {
		l.last[who.Name] = n
	}
	return nil
}

// Contested reports whether several core nodes may write different records of this name at
// the same time.
func (r Record) Contested() bool {
	return strings.HasPrefix(r.Name, useRecord) || strings.HasPrefix(r.Name, grantRecord)
}

// Records gives all records by name.
func (l *Ledger) Records() []Record { return l.RecordsBut(nil) }

// RecordsBut is [Ledger.Records] without the records whose names are in a set.
func (l *Ledger) RecordsBut(names map[string]bool) []Record {
	wanted := slices.DeleteFunc(slices.Clone(l.order), func(name string) bool { return names[name] })
	slices.Sort(wanted)
	var list []Record
	for _, name := range wanted {
		list = append(list, l.records[name])
	}
	return list
}

// ForBackup gives the records that belong in a backup, by name. Invitations do not: they hold secrets, and one that was used
// after the backup could be used again after a restore.
func (l *Ledger) ForBackup() []Record {
	return slices.DeleteFunc(l.Records(), func(r Record) bool { return staysInRegion(r.Name) })
}

// Has reports whether there is a record of this name.
func (l *Ledger) Has(name string) bool {
	_, ok := l.records[name]
	return ok
}

// hashOf names a certificate in records.
func hashOf(c *x509.Certificate) string { return hashOfDER(c.Raw) }

func hashOfDER(der []byte) string {
	sum := sha256.Sum256(der)
	return hex.EncodeToString(sum[:16])
}

// InForce reports whether a certificate still counts. Of two edges of one name the one that
// joined last does: that is how a node is replaced.
func (l *Ledger) InForce(who Identity, c *x509.Certificate) error {
	if l.isRevoked(c) {
		return fmt.Errorf("%s, key %s: %w", who.Name, KeyID(c), ErrRevoked)
	}
	last, ok := l.current(who.Name)
	if !ok || who.Role != peers.Edge || sameKey(last.Certificate, c) {
		return nil
	}
	// A later key without a record is in force: its record is on the way, or was lost.
	if _, known := l.certificate(hashOf(c)); known || c.NotBefore.Before(last.Certificate.NotBefore) {
		return fmt.Errorf("%s has joined again with another key: %w", who.Name, ErrRevoked)
	}
	return nil
}

func (j joined) before(other joined) bool {
	if j.turn != other.turn {
		return j.turn < other.turn
	}
	if j.granted != other.granted { // a new key counts more than a new right of the old one
		return j.granted
	}
	return hashOf(j.Certificate) < hashOf(other.Certificate)
}

// Turn is the number for the next certificate of a name. The highest one counts: the clocks of
// those who make certificates may be wrong.
func (l *Ledger) Turn(name string) int { return l.last[name].turn + 1 }

// Nodes lists the nodes of the cluster by name, revoked ones too: of each name the last. It hashes every certificate.
func (l *Ledger) Nodes() []Node {
	names := slices.AppendSeq(slices.Collect(maps.Keys(l.last)), maps.Keys(l.shownBy))
	slices.Sort(names)
	return l.NodesNamed(slices.Compact(names)...)
}

// NodesNamed is [Ledger.Nodes] for some names. It leaves out those that no node has.
func (l *Ledger) NodesNamed(names ...string) []Node {
	var list []Node
	for _, name := range names {
		last, ok := l.current(name)
		if !ok {
			continue
		}
		n := l.withLeaving(last)
		n.Revoked, n.Waiting = l.isRevoked(n.Certificate), l.inDoubt(last)
		n.Retired, n.Erase = l.Retired(n.Certificate), l.Erasure(hashOf(n.Certificate))
		list = append(list, n)
	}
	return list
}

// Replaced lists the certificates of the earlier devices of edges: those for another key than the one that the name has now.
func (l *Ledger) Replaced() (list []Node) {
	for _, records := range []map[string]joined{l.since, l.shown} {
		for _, hash := range slices.Sorted(maps.Keys(records)) {
			j := records[hash]
			if last, _ := l.current(j.Name); j.Role == peers.Edge && !sameKey(last.Certificate, j.Certificate) {
				list = append(list, j.Node)
			}
		}
	}
	return list
}

// Core is what a core node said last of itself; zero if it said nothing.
func (l *Ledger) Core(name string) Coring { return l.cores[l.lastOfCore(name)] }

// lastOfCore returns the key in l.cores of a core node's last record. The key cannot be computed from the content: earlier
// versions wrote it without a hash.
func (l *Ledger) lastOfCore(name string) (last string) {
	for _, record := range slices.Sorted(maps.Keys(l.cores)) {
		if core, _, _ := strings.Cut(record, "."); core == name && l.cores[record].Turn > l.cores[last].Turn {
			last = record
		}
	}
	return last
}

// Introduced reports whether me is what counts of a core node, whatever its turn. If not, the node has to tell of itself again:
// it has moved, or it was restored and has learned of records that it wrote after the backup.
func (l *Ledger) Introduced(name string, me Coring) bool {
	last := l.Core(name).Turn
	for record, c := range l.cores {
		core, _, _ := strings.Cut(record, ".")
		if core == name && c.Turn == last && !bytes.Equal(c.content(), me.content()) {
			return false
		}
	}
	return last > 0
}

// Cores gives the addresses of the core nodes in the region main, and the issuers' certificates of all regions.
func (l *Ledger) Cores() (addrs []string, issuers [][]byte) {
	for _, n := range l.NodesNamed(l.coreNames...) {
		if c := l.Core(n.Name); n.Role == peers.Core && !n.Revoked && c.Turn > 0 {
			addrs, issuers = append(addrs, c.Cores...), append(issuers, c.Issuer)
		}
	}
	return addrs, issuers
}

// Join says what becomes of a question with an invitation: under which name of a record the
// node's certificate is to be kept, or the certificate that it has got already. With
// [ErrWaiting] the record is for [Asked], and empty if there is one.
func (l *Ledger) Join(now time.Time, id string, a JoinAsk) (who Identity, record string, have *x509.Certificate, err error) {
	i, ok := l.invited[id]
	if !ok {
		return who, "", nil, ErrUnknownInvitation
	}
	name, key, err := i.Admit(a)
	if err != nil {
		return who, "", nil, err
	}
	cluster, err := ClusterOf(l.root)
	if err != nil {
		return who, "", nil, err
	}
	who = i.Identity(cluster, name)
	public, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return who, "", nil, fmt.Errorf("key of %s: %w: %w", name, ErrInvalid, err)
	}
	free := ""
	for n := range i.Uses {
		record := useRecord + id + "." + strconv.Itoa(n)
		j, used := l.joined[record]
		switch {
		case !used && free == "":
			free = record
		case used && string(j.Certificate.RawSubjectPublicKeyInfo) == string(public) && j.Name == name && now.Before(i.Until.Add(askAgain)):
			return who, record, j.Certificate, nil
		}
	}
	switch _, taken := l.current(name); {
	case free == "":
		return who, "", nil, ErrUsed
	case !i.Approve && now.After(i.Until):
		return who, "", nil, ErrExpired
	case taken && i.pattern(): // only who is invited by name takes the place of another
		return who, "", nil, fmt.Errorf("there is a node %s already: %w", name, ErrName)
	case i.Approve:
		if record, err := l.waits(now, id, i, name, public); err != nil {
			return who, record, nil, err
		}
	}
	return who, free, nil, nil
}

// Invite gives the name of the record of an invitation, and checks it.
func (i Invited) Invite(id string) (record string, err error) {
	if i.Uses < 1 || i.Uses > MaxUses || i.Uses > 1 && !i.pattern() {
		return "", fmt.Errorf("%d uses for %s: %w", i.Uses, i.Node, ErrInvalid)
	}
	return invitationRecord + id, i.Check()
}

// CoreRecord gives the name of the record in which a core node tells of itself. The name ends with a hash of the content,
// because a restored core node uses a turn again that edges may know with other addresses.
func CoreRecord(core string, c Coring) string {
	return coreRecord + core + "." + strconv.Itoa(c.Turn) + "." + hashOfDER(c.content())[:8]
}

func (c Coring) content() []byte {
	return slices.Concat(c.Node, []byte(strings.Join(slices.Concat(c.Cores, c.Regional), ",")+c.API))
}
