package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/store/keyring"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func runBackup(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("backup")
	node.bindOperator(fs)
	var gaps gapFlags
	gaps.bind(fs, "succeed even if the backup is PARTIAL or has something LEFT OUT, and back up a core node that is incomplete or has no quorum")
	since := fs.String("since", "", "`FILE` earlier backup, full or incremental, or - for standard input; copy only what it lacks")
	keep := fs.Uint("keep", 0, "`N` keep this many replaced backups as FILE"+earlierSuffix+"NUMBER; also keep any with writes that the new one lacks, and then fail")
	var wait config.Duration
	fs.TextVar(&wait, "wait", wait, "`DURATION` how long to wait for a node that is not ready, such as one that starts")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	rest, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	if wait > 0 && *since != "" { // the earlier backup can be sent only once
		return usagef("backup: --wait does not go with --since")
	}
	target := backupTarget{name: rest[0], acceptsGaps: gaps.accepted(), std: std}
	target.earlier = earlierBackups{name: target.name, rotates: given(fs, "keep"), keep: *keep}
	if target.name == standardStream && isTerminal(std.out) {
		return usagef("backup: standard output is a terminal; redirect it, or name a file")
	}
	if given(fs, "keep") && (*since != "" || target.name == standardStream) {
		return usagef("backup: --keep needs a file, and does not go with --since")
	}
	var earlier *baseBackup
	if *since != "" {
		if earlier, err = openBase(*since, std.in); err != nil {
			return err
		}
		defer earlier.close()
		if err := target.mayFollow(earlier.index.Head); err != nil {
			return err
		}
	}
	var api *client.Client
	var stream io.ReadCloser
	err = whileNotReady(ctx, time.Duration(wait), std.err, func() (err error) {
		if api, err = node.client(); err == nil { // each time, because a token made from the directory expires
			stream, err = openBackup(ctx, api, earlier, gaps.partial)
		}
		return err
	})
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }() // everything wanted is read by then
	look, err := target.write(stream, *asJSON)
	if err != nil {
		return fmt.Errorf("backup: %w", err)
	}
	if earlier != nil {
		if err := earlier.drain(); err != nil {
			return err
		}
	}
	if err := target.removeNeedless(look.gaps()); err != nil { // unconfirmed, so that the alert for missing backups fires
		return errors.Join(target.report(look, *asJSON), err)
	}
	if backup.Whole(look.Head, look.End) {
		if err := confirmBackup(ctx, &node, api, look.At); err != nil {
			fmt.Fprintln(std.err, "causeway: warning: the backup is whole, but the node has not recorded it:", plain(err.Error()))
		}
	}
	return target.report(look, *asJSON)
}

// whileNotReady repeats a call for as long as the node answers not_ready, but not beyond wait.
func whileNotReady(ctx context.Context, wait time.Duration, out io.Writer, call func() error) error {
	end := time.Now().Add(wait)
	for told := false; ; told = true {
		err := call()
		if !client.IsCode(err, "not_ready") || !time.Now().Before(end) {
			return err
		}
		if !told {
			fmt.Fprintf(out, "causeway: waiting up to %v: %s\n", wait, plain(err.Error()))
		}
		if lifecycle.Sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

// confirmBackup tells the node that a whole backup is stored.
func confirmBackup(ctx context.Context, node *nodeFlags, api *client.Client, at time.Time) (err error) {
	if node.data != "" { // the token made from the directory may have expired during a long backup
		if api, err = node.client(); err != nil {
			return err
		}
	}
	return api.Do(ctx, client.Call{Method: http.MethodPost, Path: "/v1/backup/confirm?backup_at=" + at.UTC().Format(time.RFC3339Nano)}, nil)
}

// openBackup asks a node for an increment, or for a full backup if earlier is nil.
func openBackup(ctx context.Context, api *client.Client, earlier *baseBackup, partial bool) (io.ReadCloser, error) {
	if earlier == nil {
		return api.UnconfirmedBackup(ctx, nil, partial)
	}
	return earlier.openIncrement(ctx, api, partial)
}

// looking reads a backup for what it says of itself; its checksums are compared on the way.
type looking struct {
	backup.Head
	backup.End
	Beyond []beyond `json:"beyond,omitempty"`
	// Increments is how many followed the full backup in a restore.
	Increments int `json:"increments,omitempty"`

	withKey bool // the command was given a store_key
	// versions collects the version of each space. It is nil unless they are shown or compared, because they grow with the feeds.
	versions map[string]string
}

// newLooking returns a [looking] that collects the versions of the spaces if withVersions is set.
func newLooking(withVersions bool) *looking {
	if !withVersions {
		return &looking{}
	}
	return &looking{versions: make(map[string]string)}
}

// Begin implements [backup.Target].
func (l *looking) Begin(h backup.Head) error { l.Head = h; return nil }

// Space implements [backup.SpaceTarget].
func (l *looking) Space(s backup.Space) error {
	if l.versions != nil {
		l.versions[s.Name] = s.Version
	}
	return nil
}

// Entry implements [backup.Target].
func (l *looking) Entry(_, _ []byte) error { return nil }

// File implements [backup.Target].
func (l *looking) File(protocol.File, io.Reader) error { return nil }

func (l *looking) print(out io.Writer, done string, asJSON bool) error {
	if asJSON {
		l.Position = nil // it means something only to a node
		l.Spaces, l.SpaceRecords = l.versions, 0
		return printJSON(out, l)
	}
	_, err := fmt.Fprintf(out, "%s %s %s of %s as of %s: %s, %s, %s\n", done, l.Role, plain(l.Node), plain(l.Cluster),
		printTime(l.At), plural(l.SpaceCount(), "space"), plural(int(l.Entries), "record"), plural(int(l.Files), "file"))
	var notes []string
	if l.Since != nil {
		notes = append(notes, "an increment since the backup of "+printTime(l.Since.At))
	}
	if l.Increments > 0 {
		notes = append(notes, "a full backup and "+plural(l.Increments, "increment"))
	}
	switch {
	case l.Key != "" && l.withKey:
		notes = append(notes, "decrypted with the key "+l.Key)
	case l.Key != "":
		notes = append(notes, "encrypted with the key "+l.Key+"; only the checksums were compared")
	case l.withKey:
		notes = append(notes, "NOT ENCRYPTED: the backup was made without a key, so nothing proves that it is unchanged")
	}
	if l.Partial != "" {
		notes = append(notes, "PARTIAL: "+l.Partial)
	}
	for _, what := range l.NotCovered {
		notes = append(notes, "NOT COVERED: "+what)
	}
	for _, what := range l.LeftOut {
		notes = append(notes, "LEFT OUT: "+what)
	}
	for _, b := range l.Beyond {
		notes = append(notes, b.describe(l.Node))
	}
	for _, note := range notes {
		if err == nil {
			_, err = fmt.Fprintln(out, plain(note))
		}
	}
	return err
}

func runRestore(ctx context.Context, args []string, std streams) error {
	var with nodeFlags
	fs := newFlags("restore")
	with.credentialFlags.bind(fs)
	var storeKey storeKeyFlags
	storeKey.bind(fs)
	fs.StringVar(&with.node, "with", "", "`URL` API address of a core node; report what it has that the backup lacks")
	newNode := fs.Bool("new-node", false, "restore the data for a new node of the same role, not for the node that was backed up")
	var increments incrementFlags
	increments.bind(fs)
	keys := fs.String("keys", "", "`FILE` restore for the node whose keys 'causeway cluster keys' saved in this file")
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	rest, err := parseArgs(fs, args, 1, 2)
	if err != nil {
		return err
	}
	if *keys != "" && len(rest) == 1 {
		return usagef("restore: --keys needs a directory")
	}
	ring, err := storeKey.read(ctx, fs, std)
	if err != nil {
		return err
	}
	var look *looking
	done := "restored"
	files, err := increments.chainOf(&backupSource{stdin: std.in}, rest[0], ring)
	compares := with.node != "" || with.data != ""
	files.withVersions = *asJSON || compares
	switch {
	case err != nil:
	case len(rest) == 1:
		done = "checked"
		look, err = files.check(ctx, ring)
	case *keys != "":
		look, err = restoreWithKeys(ctx, files, rest[1], *keys, ring, *newNode)
	default:
		err = files.source.asOwner(rest[1], files.names, func() (err error) {
			look, err = files.restore(ctx, rest[1], ring, *newNode, nil)
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("restore %s: %w", rest[0], err)
	}
	if !compares {
		return look.print(std.out, done, *asJSON)
	}
	api, err := with.client()
	if err == nil {
		err = look.compare(ctx, &side{c: api})
	}
	return errors.Join(look.print(std.out, done, *asJSON), err)
}

// restoreWithKeys restores a backup for the node whose keys are in a file. That may be another node of the same kind and cluster.
// The directory gets the keys only if the backup is whole.
func restoreWithKeys(ctx context.Context, files backupChain, dir, keysFile string, ring *keyring.Ring, newNode bool) (look *looking, err error) {
	head, err := files.source.head(files.names[0], ring)
	if err == nil {
		err = head.CheckKey(ring)
	}
	if err != nil {
		return nil, err
	}
	archive, file, err := openPacked(keysFile)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	err = files.source.asOwner(dir, files.names, func() (err error) {
		keys, err := credentials.UnpackKeys(dir, archive)
		if err != nil {
			return fmt.Errorf("%s: %w", keysFile, err)
		}
		defer func() { err = errors.Join(err, keys.Close()) }()
		if root := trust.RootID(keys.Root); head.Root != "" && head.Root != root { // earlier versions do not name the root
			return fmt.Errorf("the backup is of the cluster with root %s, and the keys are of the one with root %s", plain(head.Root), root)
		}
		if head.Role != keys.Who.Role {
			return fmt.Errorf("the backup is of %s %s, and the keys are of %s %s", plain(head.Role), plain(head.Node), keys.Who.Role, keys.Who.Name)
		}
		look, err = files.restore(ctx, dir, ring, newNode || head.Node != keys.Who.Name, keys)
		return err
	})
	return look, err
}

// beyond is how a node and a backup stand to each other in a space.
type beyond struct {
	Space string `json:"space"`
	Node  string `json:"node"`
	More  []gap  `json:"more"`  // that the node has and the backup lacks
	Lacks []gap  `json:"lacks"` // the other way round
}

// compare asks a node what it has beyond the backup.
func (l *looking) compare(ctx context.Context, s *side) error {
	for _, space := range slices.Sorted(maps.Keys(l.versions)) {
		held, err := vclock.ParseRecord(l.versions[space])
		if err == nil {
			err = s.look(ctx, space)
		}
		if err != nil {
			return fmt.Errorf("space %s: %w", space, err)
		}
		copied := side{name: "backup", held: held}
		l.Beyond = append(l.Beyond, beyond{Space: space, Node: s.name, More: copied.gaps(s.held), Lacks: s.gaps(held)})
	}
	return nil
}

// describe tells what becomes of the differences when the node called own is started.
func (b beyond) describe(own string) string {
	count := func(list []gap, of string) (n int) {
		for _, g := range list {
			if of == "" || g.Origin.Node() == of {
				n += int(g.To - g.From + 1)
			}
		}
		return n
	}
	if len(b.More)+len(b.Lacks) == 0 {
		return fmt.Sprintf("%s: %s has what the backup has", b.Space, b.Node)
	}
	return fmt.Sprintf("%s: %s has %s beyond the backup, %d of them by %s, which the node fetches; "+
		"it lacks %d, which the node sends",
		b.Space, b.Node, plural(count(b.More, ""), "op"), count(b.More, own), own, count(b.Lacks, ""))
}
