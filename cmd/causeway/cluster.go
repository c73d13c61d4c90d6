package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	wire "github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// bindData adds the flag that names a node's data directory.
func bindData(fs *flag.FlagSet, usual string) *string {
	return fs.String("data", usual, "`DIR` data directory of the node on this machine")
}

// administerTimeout bounds a question to a core node.
const administerTimeout = 15 * time.Second

// joinTimeout bounds joining, which takes five round trips and may cross a slow link.
const joinTimeout = 40 * time.Second

func administer(ctx context.Context, data string, ask trust.AdminAsk) (trust.AdminTold, error) {
	ctx, cancel := context.WithTimeout(ctx, administerTimeout)
	defer cancel()
	ask.By = accountName()
	return wire.Administer(ctx, data, ask)
}

func clusterFound(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster found")
	data := bindData(fs, core.DefaultConfig().Data)
	name := fs.String("name", "", "`NAME` name of the core node (default: from the host name)")
	in := fs.String("region", "", "`NAME` name of the first region (default: main)")
	file := fs.String("config", "", "`FILE` configuration file with the core node's directory, name and root key; flags override it")
	names, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	cfg, err := founderConfig(fs, *file, data, name)
	if err != nil {
		return err
	}
	if *name == "" {
		*name = hostNode(thisHost(), "-core", core.DefaultConfig().Node)
	}
	if err := errors.Join(config.CheckNode("cluster", names[0]), config.CheckNode("name", *name)); err != nil {
		return usageError{err}
	}
	cfg.Data, cfg.Node = *data, *name
	settings := credentials.Settings{ClusterName: names[0], Begins: *in}
	if _, err := os.Stat(filepath.Join(*data, "store")); err == nil { // a cluster that runs goes on under its name
		if *in != "" {
			return usageError{errors.New("--region is for a new cluster; the core of one that has run is the region main")}
		}
		settings = credentials.Settings{Plain: true}
	}
	own, err := found(ctx, cfg, names[0], settings, std)
	if err != nil {
		return belongs(*data, err)
	}
	key := "Take its key away once all core nodes have joined: causeway cluster root move FILE --data " + *data
	if cfg.RootKey != "" {
		key = "Its key stays at " + cfg.RootKey
	}
	fmt.Fprintf(std.out, "founded %s, root %s. %s. You need the key to add core nodes, change regions and place spaces\n",
		names[0], trust.RootID(own.Root), key)
	if settings.Plain {
		_, err = fmt.Fprintln(std.out, "Nodes without a certificate are still let in, until causeway cluster secure")
	}
	return err
}

// belongs says which cluster a node is a member of already, and what to do then: a command may
// have been killed when it had done its work.
func belongs(data string, err error) error {
	if own, failed := credentials.Load(data); errors.Is(err, credentials.ErrHas) && failed == nil {
		return fmt.Errorf("%w: %s, root %s, as %s. Start it: causeway %s --data %s",
			err, own.Who.Cluster, trust.RootID(own.Root), own.Who.Name, own.Who.Role, data)
	}
	return err
}

// founderConfig reads the configuration of a core node, if one is named, and takes from it what
// no flag says.
func founderConfig(fs *flag.FlagSet, file string, data, name *string) (core.Config, error) {
	cfg := core.DefaultConfig()
	cfg.Node = ""
	if file == "" {
		return cfg, nil
	}
	if err := config.Load(file, &cfg); err != nil {
		return cfg, usageError{err}
	}
	if err := errors.Join(cfg.Vault.Validate(), secret.CheckKey(cfg.Vault.Address != "", cfg.RootKeyRef())); err != nil {
		return cfg, usageError{err}
	}
	if !given(fs, "data") {
		*data = cfg.Data
	}
	if !given(fs, "name") {
		*name = cfg.Node
	}
	return cfg, nil
}

// found makes the cluster, with a root key that lies elsewhere if the configuration says so.
func found(ctx context.Context, cfg core.Config, cluster string, settings credentials.Settings, std streams) (*credentials.Set, error) {
	if cfg.RootKey == "" {
		return credentials.Found(cfg.Data, cluster, cfg.Node, settings)
	}
	ctx, cancel := context.WithTimeout(ctx, administerTimeout)
	defer cancel()
	log := slog.New(slog.NewTextHandler(std.err, nil))
	secrets, err := secret.Open(cfg.Vault, cfg.Data, log)
	if err != nil {
		return nil, err
	}
	key, err := secrets.Key(ctx, cfg.RootKeyRef(), nil)
	if err != nil {
		return nil, err
	}
	return credentials.FoundWith(key, cfg.Data, cluster, cfg.Node, settings)
}

func clusterInvite(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster invite")
	data := bindData(fs, core.DefaultConfig().Data)
	spaces := fs.String("spaces", "default",
		"`SPACE,...` spaces that the node may write; SPACE:read allows only reading, * means all spaces")
	isCore := fs.Bool("core", false, "invite a core node, not an edge")
	in := fs.String("region", "", "`NAME` with --core: region of the invited node, which may be new (default: this node's region)")
	uses := fs.Int("uses", 1, "number of nodes that may use the invitation; above 1, NAME is a pattern such as desk-*")
	within := config.Duration(time.Hour)
	fs.TextVar(&within, "for", within, "`DURATION` how long the invitation is valid")
	approve := fs.Bool("approve", false, "admit each node only after 'causeway cluster approve'")
	at := fs.String("at", "",
		"`ADDRESS,...` where the new node reaches the core: HOST:PORT or wss://HOST/PATH (default: the core's listeners)")
	force := fs.Bool("force", false, "invite a name that a connected or retiring node has; that node loses access when the new one joins")
	names, err := parseArgs(fs, args, 1, -1)
	if err != nil {
		return err
	}
	i := trust.Invited{Role: peers.Edge, Uses: *uses, Until: time.Now().Add(time.Duration(within)), Approve: *approve, Region: *in}
	if *isCore {
		i.Role = peers.Core
	} else if i.Spaces, err = trust.ParseGrants(*spaces); err != nil {
		return usageError{err}
	}
	var addrs []string
	if *at != "" {
		addrs = strings.Split(*at, ",")
	}
	if err := checkKnowsRegions(ctx, *data, i); err != nil {
		return err
	}
	for _, name := range names {
		i.Node = name
		told, err := administer(ctx, *data, trust.AdminAsk{Invite: &i, At: addrs, Force: *force})
		if err != nil {
			return err
		}
		for _, line := range told.Invitations {
			fmt.Fprintln(std.out, line)
		}
	}
	_, err = fmt.Fprintf(std.err, "for %s, until %s. Whoever has the line can join: hand it over in private\n",
		strings.Join(names, ", "), i.Until.Local().Format("2006-01-02 15:04"))
	return err
}

func clusterJoin(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster join")
	data := bindData(fs, edge.DefaultConfig().Data)
	name := fs.String("name", "", "`NAME` name of this node, if the invitation is for several nodes")
	lines, err := parseArgs(fs, args, 1, -1) // a line that was broken in two comes as several
	if err != nil {
		return err
	}
	own, err := join(ctx, *data, strings.Join(lines, ""), *name, std.err)
	if err != nil {
		return belongs(*data, err)
	}
	key, more := own.Chain[0], ""
	if own.Who.Role == peers.Core { // what was let in is its issuer
		key, more = own.Chain[1], ", with --nodes and --peers (or --join) like the others"
	}
	if own.Settings.Begins != "" {
		more = ". It begins region " + own.Who.Region + "; add --nodes and --peers if that is to have more nodes"
	}
	_, err = fmt.Fprintf(std.out, "joined %s as %s, key %s. %sStart it: causeway %s --data %s%s\n",
		own.Who.Cluster, own.Who.Name, trust.KeyID(key), uses(own.Who), own.Who.Role, *data, more)
	return err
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
func join(ctx context.Context, data, invitation, name string, out io.Writer) (*credentials.Set, error) {
	for told := false; ; told = true {
		limited, cancel := context.WithTimeout(ctx, joinTimeout)
		own, err := wire.Join(limited, data, invitation, name)
		cancel()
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

// joinAtStart joins if that is due. The node's name is needed only for an invitation for several.
func joinAtStart(ctx context.Context, data, name string, std io.Writer) error {
	line := os.Getenv(envInvitation)
	if line == "" || credentials.Exist(data) || inventory.Ordered(data) { // a stolen edge must not come back with an invitation for several
		return nil
	}
	own, err := join(ctx, data, line, "", std)
	if errors.Is(err, trust.ErrName) {
		own, err = join(ctx, data, line, name, std)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", envInvitation, err)
	}
	_, err = fmt.Fprintf(std, "joined %s as %s\n", own.Who.Cluster, own.Who.Name)
	return err
}

func clusterNodes(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster nodes")
	data := bindData(fs, core.DefaultConfig().Data)
	var unseen config.Duration
	fs.TextVar(&unseen, "unseen", unseen, "`DURATION` list only nodes that have not connected for this long, such as 90d")
	asJSON := fs.Bool("json", false, "print the result as JSON")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	told, err := administer(ctx, *data, trust.AdminAsk{Unseen: time.Duration(unseen)})
	if err != nil {
		return err
	}
	if *asJSON {
		return printJSON(std.out, told.Nodes)
	}
	w := tabwriter.NewWriter(std.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "NODE\tROLE\tKEY\tSPACES\tSEEN\tSTATE")
	for _, n := range told.Nodes {
		seen := "-"
		if !n.Seen.IsZero() {
			seen = howLong(time.Since(n.Seen))
		}
		if n.Erase != "" {
			n.State += ", erase " + n.Erase
		}
		if len(n.Leaving) > 0 {
			n.State += ", leaving " + strings.Join(n.Leaving, ",")
		}
		if n.Region != "" {
			n.Role += " of " + n.Region
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", n.Name, n.Role, n.Key, n.Spaces, seen, n.State)
	}
	printEarlierDevices(w, told.Nodes)
	return w.Flush()
}

func printEarlierDevices(w io.Writer, nodes []trust.AdminNode) {
	for _, n := range nodes {
		for _, d := range n.Earlier {
			state := "replaced"
			if d.Revoked {
				state = "revoked"
			}
			if d.Erase != "" {
				state += ", erase " + d.Erase
			}
			fmt.Fprintf(w, "earlier device of %s: key %s, joined %s, %s\n", n.Name, d.Key, d.Joined.Format(time.DateOnly), state)
		}
	}
}

func clusterApprove(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster approve")
	data := bindData(fs, core.DefaultConfig().Data)
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	if _, err := administer(ctx, *data, trust.AdminAsk{Approve: &trust.Approving{Node: rest[0], Key: rest[1]}}); err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "%s is let in with key %s\n", rest[0], rest[1])
	return err
}

func clusterGrant(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster grant")
	data := bindData(fs, core.DefaultConfig().Data)
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	spaces, err := trust.ParseGrants(rest[1])
	if err != nil {
		return usageError{err}
	}
	told, err := administer(ctx, *data, trust.AdminAsk{Grant: &trust.Granting{Node: rest[0], Spaces: spaces}})
	if err != nil {
		return err
	}
	for _, n := range told.Nodes {
		fmt.Fprintf(std.out, "%s may use %s, %d of %d core nodes know\n", n.Name, n.Spaces, told.Known.By, told.Known.Of)
		if len(n.Leaving) > 0 {
			fmt.Fprintf(std.out, "%s gets new spaces only when it has given up %s\n", n.Name, strings.Join(n.Leaving, ","))
		}
	}
	return nil
}

func clusterRevoke(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster revoke")
	data := bindData(fs, core.DefaultConfig().Data)
	erase := fs.Bool("erase", false, "order the edge to destroy its data, including unsent writes, when it next connects")
	key := fs.String("key", "", "`KEY` of the one device to revoke; without it, a replacement of the same name is revoked too")
	unknown := fs.Bool("unknown", false, "revoke an edge that is not listed, because it joined after the backup from which the core was restored")
	var care careFlags
	care.bind(fs)
	names, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	var told trust.AdminTold
	ask := trust.Revocation(names[0], *key)
	ask.Unknown, ask.Erase = *unknown, *erase
	proceed, err := care.proceed(ctx, std, administering(ctx, *data, ask))
	if proceed {
		told, err = administer(ctx, *data, ask)
	}
	if err != nil && !*unknown && ask.RevokeDevice == nil && strings.HasSuffix(err.Error(), trust.ErrUnknownNode.Error()) { // it comes as text
		return fmt.Errorf("%w. If the core was restored from a backup that is older than this edge, add --unknown", err)
	}
	if err != nil || !proceed {
		return err
	}
	what := names[0]
	if ask.RevokeDevice != nil {
		if what = "device " + *key + " of " + what; told.Known.Of == 0 {
			return errEarlierCore
		}
	}
	for _, n := range told.Nodes {
		if n.State == "waiting" {
			fmt.Fprintf(std.out, "%s is not let in: only a revoked core node vouches for it. If the key is that of your edge: causeway cluster approve %s %s\n",
				n.Name, n.Name, n.Key)
		}
	}
	_, err = fmt.Fprintf(std.out, "%s is out, %d of %d core nodes know. What it sent before stays\n", what, told.Known.By, told.Known.Of)
	if err != nil || !*erase {
		return err
	}
	if !told.Erase {
		return errors.New("the order to erase was not given, because this core node runs an earlier version. Upgrade the node, and repeat the command")
	}
	_, err = fmt.Fprintf(std.out, "%s destroys its data when it is next heard from. causeway cluster nodes shows whether it got the order\n", what)
	return err
}

func clusterRetire(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster retire")
	data := bindData(fs, core.DefaultConfig().Data)
	var care careFlags
	care.bind(fs)
	names, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	ask := trust.AdminAsk{Retire: names[0]}
	if proceed, err := care.proceed(ctx, std, administering(ctx, *data, ask)); !proceed {
		return err
	}
	told, err := administer(ctx, *data, ask)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "%s takes no more writes, %d of %d core nodes know. It is revoked when it has sent what it has\n",
		names[0], told.Known.By, told.Known.Of)
	return err
}

func clusterSecure(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster secure")
	data := bindData(fs, core.DefaultConfig().Data)
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	told, err := administer(ctx, *data, trust.AdminAsk{Secure: true})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "only nodes with a certificate are let in, %d of %d core nodes know\n", told.Known.By, told.Known.Of)
	return err
}

func clusterRemove(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("cluster remove")
	node.bind(fs)
	c, names, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	call := client.Call{Method: http.MethodDelete, Path: "/v1/cluster/nodes/" + url.PathEscape(names[0])}
	if err := c.Do(ctx, call, nil); err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "%s belongs to the cluster no more; never start it again on its old directory\n", names[0])
	return err
}
