package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	wire "github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// joinTimeout bounds joining, which takes five round trips and may cross a slow link.
const joinTimeout = 40 * time.Second

// joiner is a node that is about to join.
type joiner struct {
	data, name string // an empty name is taken from the invitation
	needs      trust.Needs
	insecure   bool
}

func clusterJoin(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster join")
	data := bindData(fs, peers.Edge)
	name := fs.String("name", "", "`NAME` name of this node, if the invitation is for several nodes")
	file := fs.String("config", "", "`FILE` configuration file of the node, which the invitation must fit (default: the package's)")
	lines, err := parseArgs(fs, args, 1, -1) // a line that was broken in two comes as several
	if err != nil {
		return err
	}
	line := strings.Join(lines, "")
	role, err := invitedRole(line)
	if err != nil {
		return err
	}
	if !given(fs, "data") && *file == "" {
		if *data, err = newData(localData(peers.Edge), role, std); err != nil {
			return err
		}
	}
	j, err := readJoiner(role, cmp.Or(*file, configOf(role, *data)))
	if err != nil {
		return usageError{err}
	}
	if given(fs, "data") || *file == "" {
		j.data = *data
	}
	if *name != "" && j.name != "" && *name != j.name {
		return usagef("--name is %s, and the node's configuration says node: %s", *name, j.name)
	}
	j.name = cmp.Or(*name, j.name)
	trial := role == peers.Edge && hasStore(role, j.data) && !credentials.Exist(j.data)
	var own *credentials.Set
	err = asOwner(j.data, func() (err error) {
		own, err = j.join(ctx, line, std.err)
		return err
	})
	if errors.Is(err, trust.ErrName) && j.name != *name {
		return fmt.Errorf("%w. The configuration says node: %s. Remove that setting, or invite that name", err, j.name)
	}
	if err != nil {
		return belongs(j.data, err)
	}
	return j.report(own, trial, std)
}

func invitedRole(line string) (string, error) {
	i, err := trust.DecodeInvitation(line)
	if i.Core {
		return peers.Core, err
	}
	return peers.Edge, err
}

// readJoiner takes from a configuration file what matters for joining. file may be empty.
func readJoiner(role, file string) (j joiner, err error) {
	if file == "" {
		return j, nil
	}
	if role == peers.Core {
		cfg := core.DefaultConfig()
		cfg.Node = ""
		err = config.Load(file, &cfg)
		return joiner{dataOf(role, file, cfg.Data), cfg.Node, needsOf(cfg), cfg.Insecure}, err
	}
	cfg := edge.DefaultConfig()
	cfg.Node = ""
	if err := config.Load(file, &cfg); err != nil {
		return j, err
	}
	if len(cfg.Core) == 0 && len(cfg.Join) == 0 && cfg.Gossip == "" {
		return j, fmt.Errorf("%s has an empty list for core, so the edge would never sync. Remove that setting, and join again", file)
	}
	return joiner{dataOf(role, file, cfg.Data), cfg.Node, needsOf(cfg), cfg.Insecure}, nil
}

// needsOf returns the settings of a node's configuration that an invitation does not replace, because they are no defaults.
func needsOf(cfg any) (needs trust.Needs) {
	usual := edge.DefaultConfig()
	switch cfg := cfg.(type) {
	case core.Config:
		needs.ClusterName = cfg.ClusterName
	case edge.Config:
		needs.ClusterName = cfg.ClusterName
		if !slices.Equal(cfg.Spaces, usual.Spaces) {
			needs.Spaces = cfg.Spaces
		}
	}
	if needs.ClusterName == usual.ClusterName {
		needs.ClusterName = ""
	}
	return needs
}

// checkJoinable returns an error for a data directory on which a node of the role could not start after joining.
func checkJoinable(role, data string) error {
	if err := checkRole(role, data); err != nil {
		return err
	}
	if inventory.Ordered(data) {
		return fmt.Errorf("%w: it does not start while %s is there", inventory.ErrOrdered, filepath.Join(data, inventory.OrderFile))
	}
	streams := filepath.Join(data, "streams")
	if !credentials.Exist(data) && !absent(filepath.Join(streams, "jetstream")) && !bus.RanInCluster(streams) {
		return fmt.Errorf("%s has run as a core of its own, which cannot join another. Stop the node, move that directory away, and join again", data)
	}
	return nil
}

// fitStore returns the joiner with what its store demands of an invitation, if the store has synced before. The node
// would refuse other names at its start, and the invitation would be spent by then. demands says them in a sentence.
func (j joiner) fitStore(role, invitation string) (_ joiner, demands string, err error) {
	if credentials.Exist(j.data) || !hasStore(role, j.data) { // credentials demand the same
		return j, "", nil
	}
	was, err := credentials.ReadMembership(j.data)
	if err != nil || was.Node == "" {
		return j, "", err
	}
	i, err := trust.DecodeInvitation(invitation)
	if err == nil {
		err = was.CheckRoot(j.data, i.By)
	}
	if err != nil {
		return j, "", err
	}
	demands = fmt.Sprintf("%s has synced as %s with cluster_name %s, and may have unsent writes. To begin empty, move that directory away",
		j.data, was.Node, was.ClusterName)
	j.needs.ClusterName = cmp.Or(j.needs.ClusterName, was.ClusterName)
	mayRename := role == peers.Edge && was.ClusterName == edge.DefaultConfig().ClusterName // as the start allows
	if !mayRename {
		j.name = cmp.Or(j.name, was.Node)
	}
	if j.needs.ClusterName != was.ClusterName || !mayRename && j.name != was.Node {
		return j, "", errors.New(demands)
	}
	return j, demands, nil
}

// report says what the node has joined, and what comes next.
func (j joiner) report(own *credentials.Set, trial bool, std streams) error {
	key, more := own.Chain[0], ""
	if own.Who.Role == peers.Core { // what was let in is its issuer
		key, more = own.Chain[1], "Its configuration needs nodes and peers (or join), like the others. "
	}
	if own.Settings.Begins != "" {
		more = "It begins region " + own.Who.Region + "; set nodes and peers if that is to have more nodes. "
	}
	if trial {
		more = "Its conversations will sync in the spaces that it writes; any others stay on its disk until causeway cluster grant. "
	}
	warnOfInsecure(j.insecure, std)
	_, err := fmt.Fprintf(std.out, "joined %s as %s, key %s. %s%s%s\n",
		own.Who.Cluster, own.Who.Name, trust.KeyID(key), uses(own.Who), more, startAdvice(own.Who.Role, j.data))
	return err
}

func warnOfInsecure(insecure bool, std streams) {
	if insecure {
		fmt.Fprintln(std.err, "causeway: warning: while the configuration says insecure: true, clients need no token. Remove it when all nodes have joined")
	}
}

// uses says in a sentence which spaces a node may use.
func uses(who trust.Identity) string {
	var reads, writes []string
	for _, g := range who.Spaces {
		if g.Write {
			writes = append(writes, g.Space)
		} else {
			reads = append(reads, g.Space)
		}
	}
	switch {
	case len(reads) > 0 && len(writes) > 0:
		return fmt.Sprintf("It writes %s and reads %s. ", strings.Join(writes, ", "), strings.Join(reads, ", "))
	case len(reads) > 0:
		return fmt.Sprintf("It reads %s. ", strings.Join(reads, ", "))
	case len(writes) > 0:
		return fmt.Sprintf("It writes %s. ", strings.Join(writes, ", "))
	}
	return ""
}

// approvalEvery is the pause between questions whether the node was approved.
const approvalEvery = 2 * time.Second

// join makes the node a member; if that needs an approval, it says so to out and waits.
func (j joiner) join(ctx context.Context, invitation string, out io.Writer) (*credentials.Set, error) {
	role, err := invitedRole(invitation)
	if err == nil {
		err = checkJoinable(role, j.data)
	}
	if err != nil {
		return nil, err
	}
	j, demands, err := j.fitStore(role, invitation)
	if err != nil {
		return nil, err
	}
	keepsStore, err := store.IsOriginal(j.data)
	if err != nil {
		return nil, err
	}
	for told := false; ; told = true {
		limited, cancel := context.WithTimeout(ctx, joinTimeout)
		own, err := wire.JoinWith(limited, j.data, invitation, j.name, j.needs, keepsStore)
		cancel()
		if demands != "" && (errors.Is(err, trust.ErrUnfit) || errors.Is(err, trust.ErrName)) {
			return nil, fmt.Errorf("%w. %s", err, demands)
		}
		w, waits := errors.AsType[*credentials.WaitingError](err)
		if !waits {
			return own, err
		}
		if !told {
			fmt.Fprintf(out, "key %s is to be approved. At a core node: causeway cluster approve %s %s\n", w.Key, w.Node, w.Key)
		}
		if lifecycle.Sleep(ctx, approvalEvery) != nil {
			return nil, err
		}
	}
}

// envInvitation holds an invitation with which a node joins when it starts without credentials.
const envInvitation = "CAUSEWAY_INVITATION"

// joinsAtStart reports whether a node has an invitation to use. A stolen edge must not come back with one for several nodes.
func joinsAtStart(data string) bool {
	return os.Getenv(envInvitation) != "" && !credentials.Exist(data) && !inventory.Ordered(data)
}

// asJoined returns a configuration for checks only. If the node joins at its start, the copy allows the listeners that
// its certificate will protect. Opening the node validates the real configuration.
func asJoined[T any](cfg T) T {
	switch c := any(&cfg).(type) {
	case *edge.Config:
		c.Insecure = c.Insecure || joinsAtStart(c.Data)
	case *core.Config:
		c.Insecure = c.Insecure || joinsAtStart(c.Data)
	}
	return cfg
}

// joinAtStart joins if that is due. A name that the node was not given counts only with an invitation for several.
func joinAtStart(ctx context.Context, role string, j joiner, named bool, std io.Writer) error {
	line := os.Getenv(envInvitation)
	if !joinsAtStart(j.data) {
		return nil
	}
	if invited, err := invitedRole(line); err == nil && invited != role {
		return usagef("%s is for causeway %s", envInvitation, invited)
	}
	first := j
	if !named {
		first.name = ""
	}
	own, err := first.join(ctx, line, std)
	if errors.Is(err, trust.ErrName) && !named {
		own, err = j.join(ctx, line, std)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", envInvitation, err)
	}
	_, err = fmt.Fprintf(std, "joined %s as %s\n", own.Who.Cluster, own.Who.Name)
	return err
}
