package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/tool/backups"
	"github.com/causeway-sync/causeway/vclock"
)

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
	compares := with.node != "" || with.data != ""
	chain := backups.NewChain(backups.ChainOptions{
		Full: rest[0], Increments: increments, StoreKey: ring, WithVersions: *asJSON || compares, OpenInput: std.openBackupInput,
	})
	var read *backups.Summary
	done := "checked"
	if len(rest) == 1 {
		read, err = chain.Check(ctx)
	} else {
		done = "restored"
		read, err = restoreAsOwner(ctx, chain, backups.RestoreOptions{Dir: rest[1], NewNode: *newNode, KeysFile: *keys})
	}
	if err != nil {
		return fmt.Errorf("restore %s: %w", rest[0], err)
	}
	summary := newBackupSummary(read, ring != nil)
	if !compares {
		return summary.print(std.out, done, *asJSON)
	}
	api, err := with.client()
	if err == nil {
		err = summary.compareWith(ctx, &side{c: api})
	}
	return errors.Join(summary.print(std.out, done, *asJSON), err)
}

// restoreAsOwner restores a chain. If root runs it, the new files belong to the owner of the directory.
func restoreAsOwner(ctx context.Context, chain *backups.Chain, o backups.RestoreOptions) (*backups.Summary, error) {
	if _, owner := otherOwner(o.Dir); owner != nil {
		o.AsOwner = func(write func() error) error { return asOwner(o.Dir, write) }
	}
	summary, err := chain.Restore(ctx, o)
	if mismatch, ok := errors.AsType[*backups.KeysError](err); ok {
		mismatch.Backup = plain(mismatch.Backup) // the text is from the file, and must not add lines to the error
	}
	return summary, err
}

// incrementFlags are the values of --increment: names of files, or patterns.
type incrementFlags []string

func (f *incrementFlags) bind(fs *flag.FlagSet) {
	fs.Func("increment", "`FILE` incremental backup, or a quoted pattern such as 'safe/*.inc'; may be repeated, in any order",
		func(pattern string) error { *f = append(*f, pattern); return nil })
}

// beyond is the difference between a node and a backup in one space.
type beyond struct {
	Space string `json:"space"`
	Node  string `json:"node"`
	More  []gap  `json:"more"`  // ops that the node has and the backup lacks
	Lacks []gap  `json:"lacks"` // ops that the backup has and the node lacks
}

// compareWith asks a node what it has beyond the backup.
func (b *backupSummary) compareWith(ctx context.Context, s *side) error {
	for _, space := range slices.Sorted(maps.Keys(b.versions)) {
		held, err := vclock.ParseRecord(b.versions[space])
		if err == nil {
			err = s.look(ctx, space)
		}
		if err != nil {
			return fmt.Errorf("space %s: %w", space, err)
		}
		copied := side{name: "backup", held: held}
		b.Beyond = append(b.Beyond, beyond{Space: space, Node: s.name, More: copied.gaps(s.held), Lacks: s.gaps(held)})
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
