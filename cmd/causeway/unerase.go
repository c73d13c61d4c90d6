package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/tool/backups"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
	"github.com/causeway-sync/causeway/internal/tool/importer"
)

func runUnerase(ctx context.Context, args []string, std streams) (err error) {
	var u unerasing
	var node nodeFlags
	var storeKey storeKeyFlags
	fs := newFlags("unerase")
	node.bindSpace(fs)
	storeKey.bind(fs)
	var increments incrementFlags
	increments.bind(fs)
	fs.BoolVar(&u.merge, "merge", false, "if a session's name is in use again, add the restored messages to the new session")
	fs.BoolVar(&u.repeated, "repeated", false, "restore even if the same label was erased again later, by the same mistake")
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	ring, err := storeKey.read(ctx, fs, std)
	if err != nil {
		return err
	}
	if u.api, err = node.client(); err != nil {
		return err
	}
	chain := backups.NewChain(backups.ChainOptions{Full: rest[1], Increments: increments, StoreKey: ring, OpenInput: std.openBackupInput})
	if err := u.checkCluster(ctx, chain); err != nil {
		return fmt.Errorf("%s: %w", rest[1], err)
	}
	found, err := u.ask(ctx, node.space, rest[0])
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "causeway-unerase-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	old, stop, err := chain.Serve(ctx, filepath.Join(dir, "data"))
	if err != nil {
		return fmt.Errorf("%s: %w", rest[1], err)
	}
	defer func() { err = errors.Join(err, stop()) }()
	u.std = std
	u.backupAPI = old
	u.filesDir = filepath.Join(dir, "files")
	u.backupReader = exporter.NewReader(old, u.filesDir)
	for _, space := range slices.Sorted(maps.Keys(found)) {
		if err := u.inSpace(ctx, space, found[space]); err != nil {
			return err
		}
		u.turns += u.importer.Counts().Turns
	}
	fmt.Fprintf(std.out, "restored %s, %s\n", plural(u.restored, "session"), plural(int(u.turns), "message"))
	if u.failed > 0 {
		return fmt.Errorf("not restored, or not as a whole: %s", plural(u.failed, "session"))
	}
	return nil
}

// unerasing copies sessions from a backup into the cluster.
type unerasing struct {
	api              *client.Client     // of the cluster
	space            string             // the space that is being restored
	importer         *importer.Importer // writes into that space
	turns            int64              // restored in the spaces that are done
	backupAPI        *client.Client     // reads the restored backup
	backupReader     *exporter.Reader
	filesDir         string // has the files that backupReader has saved
	std              streams
	merge, repeated  bool
	restored, failed int
	erasedAgain      map[string]bool // the sessions of the space that only a repetition of the mistake has erased
}

// checkCluster returns an error for a backup of another cluster. Its sessions may have the same names.
func (u *unerasing) checkCluster(ctx context.Context, chain *backups.Chain) error {
	head, err := chain.Head()
	if err != nil {
		return err
	}
	var st service.Status
	if err := apiGet(ctx, u.api, briefStatus, &st); err != nil {
		return err
	}
	if head.Cluster != st.Cluster || head.Root != "" && st.Trust != nil && head.Root != st.Trust.Root {
		return fmt.Errorf("the backup is of %s in another cluster than that of %s", plain(head.Node), plain(st.Node))
	}
	return nil
}

// ask returns the sessions of an erasure by space. It looks in the named space, or for a request for all spaces in each
// space of the node.
func (u *unerasing) ask(ctx context.Context, named, id string) (map[string]*service.Undoing, error) {
	spaces, everywhere := []string{named}, strings.HasPrefix(id, erasure.EverywherePrefix)
	if everywhere {
		var err error
		if spaces, err = spacesOf(ctx, u.api); err != nil {
			return nil, err
		}
	}
	found := map[string]*service.Undoing{}
	for _, space := range spaces {
		undoing, err := u.undoing(ctx, space, id)
		if err == nil {
			found[space] = &undoing
		} else if !everywhere || !client.IsCode(err, "not_found") {
			return nil, err
		}
		if len(undoing.Again) > 0 && !u.repeated {
			return nil, fmt.Errorf("nothing is restored, because the later request %s in %s erases the same label; "+
				"if that was the same mistake, add --repeated", plain(strings.Join(undoing.Again, ", ")), space)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("the node knows of no erasure %s", id)
	}
	return found, nil
}

func (u *unerasing) undoing(ctx context.Context, space, id string) (undoing service.Undoing, _ error) {
	call := client.Call{Method: http.MethodPost, Path: client.Path(space, "", "/erasures/"+url.PathEscape(id)+"/undo")}
	err := u.api.Do(ctx, call, &undoing)
	return undoing, err
}

// errOtherRequest says that a session rightly stays erased.
var errOtherRequest = errors.New("stays erased, because another request covers it")

func (u *unerasing) inSpace(ctx context.Context, space string, undoing *service.Undoing) error {
	u.space = space
	u.importer = importer.New(importer.Options{Client: u.api, Space: space})
	u.erasedAgain = map[string]bool{}
	for _, id := range undoing.Again {
		again, err := u.undoing(ctx, space, id)
		if err != nil {
			return err
		}
		for _, exact := range again.Sessions {
			u.erasedAgain[exact] = true
		}
	}
	for _, name := range undoing.Kept {
		fmt.Fprintf(u.std.out, "%s/%s: %v\n", space, plain(name), errOtherRequest)
	}
	for _, name := range undoing.Shared {
		u.failed++
		fmt.Fprintf(u.std.err, "%s/%s: the session goes on, and the turns that were redacted in it cannot be restored\n", space, plain(name))
	}
	for _, exact := range undoing.Sessions {
		name, _ := session.NameOf(exact)
		switch err := u.restore(ctx, exact, undoing.Labels); {
		case err == nil:
			u.restored++
		case errors.Is(err, errOtherRequest):
			fmt.Fprintf(u.std.out, "%s/%s: %v\n", space, plain(name), err)
		case !importer.IsConversationError(err):
			return fmt.Errorf("%s/%s: %w; run the same command again", space, name, err)
		default:
			u.failed++
			fmt.Fprintf(u.std.err, "%s/%s: %s\n", space, plain(name), plain(err.Error()))
		}
	}
	return nil
}

// restore writes an erased session as the next session of its name.
func (u *unerasing) restore(ctx context.Context, exact string, erasedLabels map[string]time.Time) error {
	doc, err := u.backupAPI.Session(u.space, exact).Document(ctx)
	if exporter.IsGone(err) {
		return errors.New("the backup does not have the session")
	} else if err != nil {
		return err
	}
	for _, hash := range session.LabelHashesOf(&session.Op{Body: session.Open{Labels: doc.Labels}}) {
		if erasedLabels[hex.EncodeToString(hash[:])].After(doc.CreatedAt.Add(-time.Minute)) { // clocks differ
			return errOtherRequest
		}
	}
	c, err := u.backupReader.Read(ctx, u.space, exact)
	if err != nil {
		return err
	}
	name, generation := session.NameOf(exact)
	for u.erasedAgain[session.SessionOf(name, generation+1)] {
		generation++
	}
	c.ID = session.SessionOf(name, generation+1)
	if err := restartDeadlines(c); err != nil {
		return err
	}
	switch err = u.importer.Write(ctx, c); {
	case client.IsCode(err, "session_erased"):
		return errors.New("the name was opened again, and erased or cleared since")
	case client.IsCode(err, "session_exists") && !u.merge:
		return errors.New("the name was opened again; if that is the same conversation, repeat the command with --merge")
	case client.IsCode(err, "session_exists"):
		c.ID = name
		err = u.mergeInto(ctx, c, doc.Labels)
	}
	if err != nil {
		return err
	}
	err = u.importer.UploadFiles(ctx, c, u.filesDir)
	if err == nil && len(c.Lacks) > 0 {
		err = fmt.Errorf("restored without %s that the backup lacks", plural(len(c.Lacks), "file"))
	}
	return err
}

// restartDeadlines has the deadlines that have passed count from now. The session was there until the erasure, so its application
// has usually extended them after the backup.
func restartDeadlines(c *chatfile.Conversation) error {
	for i := range c.Changes {
		change := &c.Changes[i]
		if change.Expiry == "" || change.Expiry == session.NeverExpires {
			continue
		}
		deadline, err := session.CopiedDeadline(&change.CopiedChange)
		if err != nil {
			return err
		}
		if time.Since(change.At) >= deadline.After {
			change.Said = session.Said{Op: change.Op, Actor: change.Actor, Subject: change.Subject}
		}
	}
	return nil
}

// mergeInto adds a conversation to the open session of its name. That session gets the labels first, so that a later erasure
// finds the messages. It keeps its own state and expiry.
func (u *unerasing) mergeInto(ctx context.Context, c *chatfile.Conversation, labels map[string]string) error {
	now, err := u.api.Session(u.space, c.ID).Document(ctx)
	if err != nil {
		return err
	}
	for key, value := range labels {
		if other, has := now.Labels[key]; has && other != value {
			return fmt.Errorf("not merged: the open session has another value of the label %s", key)
		}
	}
	if len(labels) > 0 {
		call := client.Call{Method: http.MethodPatch, Path: client.Path(u.space, c.ID, "/labels"), Body: rawjson.MustMarshal(labels)}
		if err := u.api.Do(ctx, call, nil); err != nil {
			return err
		}
	}
	c.Changes = slices.DeleteFunc(c.Changes, func(x chatfile.Change) bool {
		return x.State != "" || x.Expiry != "" || x.Open != nil || len(x.Labels) > 0
	})
	return u.importer.Merge(ctx, c)
}
