package scenario

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// rule says what a kind of fault is made of.
type rule struct {
	word    string
	keys    []string // besides nodes
	need    []string // keys that must be there
	peers   string   // how the other side is called: "from", "to", or nothing
	instant bool     // it does not last, so it has no for
	nobody  bool     // it befalls no node in particular
	only    string   // "cores" or "edges"; empty: any node
	down    bool     // the node does not run meanwhile
	alone   bool     // two of the kind on one node at a time contradict each other
}

// rules are by kind of fault.
var rules = []rule{
	plan.Partition: {word: "partition", keys: []string{"direction"}, peers: "from"},
	plan.Degrade:   {word: "degrade", keys: append([]string{"direction"}, qualityKeys...), peers: "to"},
	plan.Clog:      {word: "clog", keys: []string{"direction"}, peers: "from"},
	plan.Flap: {
		word: "flap", keys: []string{"direction", "up", "down"}, need: []string{"up", "down"}, peers: "from",
	},
	plan.Crash:       {word: "crash", down: true},
	plan.Stop:        {word: "stop", down: true},
	plan.Pause:       {word: "pause", keys: []string{"suspend"}, down: true},
	plan.Wipe:        {word: "wipe", down: true},
	plan.WipeStreams: {word: "wipe_streams", only: coreNodes, down: true},
	plan.Restore:     {word: "restore", keys: []string{"ago", "silent", "memory", "no_rtc"}, down: true},
	plan.Clone:       {word: "clone", keys: []string{"ago", "silent", "memory", "no_rtc"}, only: edgeNodes, alone: true},
	plan.BitFlip:     {word: "bit_flip", keys: []string{"class"}, instant: true},
	plan.LoseSynced:  {word: "lose_synced", keys: []string{"ago"}, down: true},
	plan.DiskFull:    {word: "disk_full", alone: true},
	plan.DiskReserve: {word: "disk_reserve", alone: true},
	plan.SlowDisk:    {word: "slow_disk", keys: []string{"by"}, need: []string{"by"}, alone: true},
	plan.FsyncError:  {word: "fsync_error", down: true},
	plan.ClockStep:   {word: "clock_step", keys: []string{"by"}, need: []string{"by"}, instant: true},
	plan.ClockDrift:  {word: "clock_drift", keys: []string{"ppm"}, need: []string{"ppm"}, instant: true},
	plan.StreamLoss: {
		word: "stream_loss", keys: []string{"count", "cut"}, need: []string{"count"}, instant: true, only: coreNodes,
	},
	plan.StreamAway: {word: "stream_away", instant: true, nobody: true},
	plan.Leave:      {word: "leave", instant: true},
	plan.MoveLink:   {word: "move_link", need: []string{"to"}, peers: "to", instant: true, only: edgeNodes},
	plan.Upgrade:    {word: "upgrade", instant: true},
	plan.Revoke:     {word: "revoke", peers: "from", only: edgeNodes, alone: true},
	plan.Trespass:   {word: "trespass", instant: true, only: edgeNodes},
	plan.Retire:     {word: "retire", instant: true, only: edgeNodes},
}

// bodyKeys are all keys of all faults: what a drawn plan may use anywhere.
var bodyKeys = append([]string{
	"nodes", "from", "to", "direction", "up", "down", "by", "ago", "ppm", "count", "class", "suspend", "silent", "memory", "no_rtc", "cut",
}, qualityKeys...)

var classes = []string{"op", "run", "unsent", "hashes", "session", "feed", "stream", "any"}

// defaultAgo is how old a copy is that does not say.
const defaultAgo = 2 * time.Second

// chaosWord is the fault that a NetworkChaos document makes.
const chaosWord = "chaos"

func faultWords() []string {
	var list []string
	for _, r := range rules[plan.Partition:] {
		list = append(list, r.word)
	}
	return append(list, "split", chaosWord)
}

// placed is a fault of the plan with its place in a file.
type placed struct {
	plan.Fault
	at *value
}

// faultList reads what goes wrong.
func (b *builder) faultList(v *value) {
	for _, item := range b.list(v) {
		b.faultItem(item)
	}
}

func (b *builder) faultItem(v *value) {
	o := b.object(v, append([]string{"at", "for", "permanent"}, faultWords()...)...)
	if v.form != mapping {
		return
	}
	word, ok := b.theOne(o, faultWords(), "a fault")
	if !ok {
		return
	}
	f := plan.Fault{Line: v.line}
	b.when(o, "at", &f.At)
	b.lasting(o, &f)
	b.boolean(o.at("permanent"), &f.Permanent)
	if f.Permanent && f.For > 0 && !b.drawn {
		b.fail(o.at("permanent"), "permanent with an end", "permanent or for, not both")
	}
	body := o.at(word)
	if body == nil {
		body = &value{file: v.file, line: v.line, path: join(v.path, word)}
	}
	switch word {
	case chaosWord:
		b.chaosEntry(o, body, f)
	case "split":
		b.split(body, f)
	default:
		f.Kind = plan.FaultKind(slices.IndexFunc(rules, func(r rule) bool { return r.word == word }))
		b.body(body, &f)
		if r := rules[f.Kind]; r.instant && !b.drawn && (o.has("for") || o.has("permanent")) {
			b.fail(o.near("for"), word+" with for or permanent", "neither: it does not end")
		}
		b.faultsAt = append(b.faultsAt, placed{f, v})
	}
}

// lasting reads how long a fault goes on: not beyond the length.
func (b *builder) lasting(o object, f *plan.Fault) {
	v := o.at("for")
	if !b.duration(v, &f.For) || b.drawn {
		return
	}
	switch {
	case f.For == 0:
		b.fail(v, "0s", "how long it lasts; without for it lasts to the healing")
	case f.At <= b.plan.Length && f.For > b.plan.Length-f.At:
		b.fail(v, show(f.For)+" from "+show(f.At)+" on", "an end within the length of "+show(b.plan.Length)+
			"; without for it lasts to the healing")
	}
}

// body reads what stands behind the word: nodes, or nodes and more.
func (b *builder) body(v *value, f *plan.Fault) {
	r := rules[f.Kind]
	o, ok := b.bodyObject(v, r)
	if !ok {
		return
	}
	if r.peers != "" || b.drawn {
		b.sides(o, cmp.Or(r.peers, "from"), &f.Nodes, &f.Peers, &f.Direction)
	} else {
		b.refs(o.at("nodes"), &f.Nodes)
		if o.at("nodes") == nil && !r.nobody {
			b.fail(v, r.word+" without nodes", "whom it befalls")
		}
	}
	b.particulars(o, f)
	b.fits(v, o, r, f)
}

// bodyObject reads the forms that a body may have as one.
func (b *builder) bodyObject(v *value, r rule) (object, bool) {
	switch {
	case v.form == absent && r.nobody:
		return object{}, false
	case v.form == absent && !b.drawn:
		b.fail(v, r.word+" without nodes", "whom it befalls")
		return object{}, false
	case b.drawn:
		return b.object(v, bodyKeys...), v.form == mapping
	case r.nobody && v.form != mapping:
		b.fail(v, r.word+" of "+v.describe(), "nothing behind it: it befalls everybody")
		return object{}, false
	case v.form == scalar || v.form == list:
		for _, key := range r.need {
			b.fail(v, r.word+" without "+key, "keys and values: nodes and "+key)
		}
		bare := &value{file: v.file, line: v.line, path: v.path}
		return object{bare, map[string]*value{"nodes": v}, map[string]int{"nodes": v.line}}, len(r.need) == 0
	}
	known := r.keys
	if !r.nobody {
		known = slices.Concat([]string{"nodes"}, known)
	}
	if r.peers != "" {
		known = append(known, r.peers)
	}
	o := b.object(v, known...)
	for _, key := range r.need {
		if v.form == mapping && o.at(key) == nil {
			b.fail(v, r.word+" without "+key, "nodes and "+key)
		}
	}
	return o, v.form == mapping
}

// particulars reads all that is neither nodes nor time.
func (b *builder) particulars(o object, f *plan.Fault) {
	b.quality(o, &f.Quality)
	b.duration(o.at("up"), &f.Up)
	b.duration(o.at("down"), &f.Down)
	b.shift(o.at("by"), &f.Delay)
	b.duration(o.at("ago"), &f.Ago)
	b.ppm(o.at("ppm"), &f.PPM)
	b.count(o.at("count"), 0, &f.Count)
	if b.drawn {
		b.text(o.at("class"), &f.Class)
	} else {
		b.choice(o.at("class"), classes, &f.Class)
	}
	b.boolean(o.at("suspend"), &f.Suspend)
	b.boolean(o.at("silent"), &f.Silent)
	b.boolean(o.at("memory"), &f.Memory)
	b.boolean(o.at("no_rtc"), &f.NoRTC)
	b.boolean(o.at("cut"), &f.Cut)
}

// fits checks that a fault of its kind can be meant.
func (b *builder) fits(v *value, o object, r rule, f *plan.Fault) {
	if b.drawn {
		return
	}
	if f.NoRTC && !f.Memory {
		b.fail(o.near("no_rtc"), "no_rtc for a copy of the disk alone", "it only with memory: true")
	}
	for _, name := range f.Nodes {
		n, _ := b.node(name)
		if (r.only == coreNodes && !n.Core) || (r.only == edgeNodes && n.Core) {
			b.fail(o.near("nodes"), r.word+" of "+name, "it only at "+r.only)
		}
		if f.Memory && n.Core && r.only == "" {
			b.fail(o.near("memory"), "a memory snapshot of "+name, "it only at "+edgeNodes)
		}
		if n.Join > f.At && r.peers != "from" && r.peers != "to" {
			b.fail(o.near("nodes"), r.word+" of "+name+" at "+show(f.At), "a time from "+show(n.Join)+" on, when it joins")
		}
	}
	switch f.Kind {
	case plan.Degrade:
		if f.Quality == (plan.Quality{}) && !b.unknownKey(o) {
			b.fail(v, "degrade without anything worse", "delay, loss, bandwidth, …")
		}
	case plan.Flap:
		if o.has("up") && o.has("down") && (f.Up <= 0 || f.Down <= 0) {
			b.fail(v, "up "+show(f.Up)+", down "+show(f.Down), "both longer than 0s")
		}
	case plan.SlowDisk:
		if o.has("by") && f.Delay <= 0 {
			b.fail(o.near("by"), show(f.Delay), "how long an fsync takes, like 5s")
		}
	case plan.Restore, plan.Clone, plan.LoseSynced:
		if ago := cmp.Or(f.Ago, defaultAgo); ago > f.At {
			b.fail(o.near("ago"), show(ago)+" before "+show(f.At), "a time since the beginning of the run")
		}
	case plan.StreamLoss:
		if o.has("count") && f.Count == 0 {
			b.fail(o.near("count"), "0", "a whole number from 1")
		}
	case plan.MoveLink:
		if to, _ := b.node(first(f.Peers)); o.has("to") && (len(f.Peers) != 1 || !to.Core) {
			b.fail(o.near("to"), "move_link to "+strconv.Quote(first(f.Peers)), "one core node")
		}
	case plan.Revoke:
		if at, _ := b.node(first(f.Peers)); o.has("from") && (len(f.Peers) != 1 || !at.Core) {
			b.fail(o.near("from"), "revoke from "+strconv.Quote(first(f.Peers)), "one core node")
		}
	}
}

func first(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[0]
}

// split cuts groups of nodes off from each other.
func (b *builder) split(v *value, f plan.Fault) {
	if v.form != list || len(v.items) < 2 {
		b.expect(v, "two or more lists of nodes")
		return
	}
	groups := make([][]string, len(v.items))
	home := map[string]int{}
	for i, item := range v.items {
		b.refs(item, &groups[i])
		for _, name := range groups[i] {
			if other, twice := home[name]; twice && other != i {
				b.fail(item, name+" in two groups", "it in one")
			}
			home[name] = i
		}
	}
	f.Kind = plan.Partition
	for i, group := range groups[:len(groups)-1] {
		f.Nodes, f.Peers = group, slices.Concat(groups[i+1:]...)
		if len(f.Nodes) > 0 && len(f.Peers) > 0 {
			b.faultsAt = append(b.faultsAt, placed{f, v})
		}
	}
}

// finish puts the faults into the plan, ordered by time, once they are known
// not to contradict each other.
func (b *builder) finish() {
	slices.SortStableFunc(b.faultsAt, func(a, b placed) int { return cmp.Compare(a.At, b.At) })
	if !b.drawn && len(b.faults) == 0 {
		b.contradictions()
	}
	for _, f := range b.faultsAt {
		b.plan.Faults = append(b.plan.Faults, f.Fault)
	}
}

// ends gives the moment at which a fault is over.
func (b *builder) ends(f placed) time.Duration {
	switch {
	case rules[f.Kind].instant:
		return f.At
	case f.For == 0:
		return b.plan.Length
	}
	return f.At + f.For
}
