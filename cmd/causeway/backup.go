package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/tool/backups"
)

func runBackup(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("backup")
	node.bindOperator(fs)
	var gaps gapFlags
	gaps.bind(fs, "succeed even if the backup is PARTIAL or has something LEFT OUT, and back up a core node that is incomplete or has no quorum")
	since := fs.String("since", "", "`FILE` earlier backup, full or incremental, or - for standard input; copy only what it lacks")
	keep := fs.Uint("keep", 0, "`N` keep this many replaced backups as FILE"+backups.EarlierSuffix+"NUMBER; also keep any with writes that the new one lacks, and then fail")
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
	o := backups.Options{
		Name: rest[0], Since: *since, Partial: gaps.partial, AcceptGaps: gaps.accepted(), Rotate: given(fs, "keep"), Keep: *keep,
		WithVersions: *asJSON, Wait: time.Duration(wait), Connect: node.client, OpenInput: std.openBackupInput, Output: std.out,
	}
	if o.Name == backups.Stream && isTerminal(std.out) {
		return usagef("backup: standard output is a terminal; redirect it, or name a file")
	}
	if o.Rotate && (o.Since != "" || o.Name == backups.Stream) {
		return usagef("backup: --keep needs a file, and does not go with --since")
	}
	o.OnWait = func(notReady error) {
		fmt.Fprintf(std.err, "causeway: waiting up to %v: %s\n", o.Wait, plain(notReady.Error()))
	}
	o.Reconnect = func(used *client.Client) (*client.Client, error) {
		if node.data != "" { // the token made from the directory may have expired during a long backup
			return node.client()
		}
		return used, nil
	}
	result, err := backups.Take(ctx, o)
	if result == nil {
		return explainBackupError(err)
	}
	return errors.Join(reportBackup(std, o, result, *asJSON), err)
}

// openBackupInput returns standard input for reading a backup. It refuses a terminal.
func (std streams) openBackupInput() (io.Reader, error) {
	if isTerminal(std.in) {
		return nil, usagef("standard input is a terminal; redirect it, or name a file")
	}
	return std.in, nil
}

// explainBackupError words an error of [backups.Take] in terms of the command's flags.
func explainBackupError(err error) error {
	if base, ok := errors.AsType[*backups.BaseError](err); ok {
		return fmt.Errorf("backup --since %s: %w", base.Name, base.Err)
	}
	if needed, ok := errors.AsType[*backups.NeededError](err); ok {
		return usagef("backup: %w; name another file", needed)
	}
	return err
}

// reportBackup prints the warnings and the summary. It fails if the backup has gaps that were not accepted.
func reportBackup(std streams, o backups.Options, result *backups.Result, asJSON bool) error {
	for _, kept := range result.Kept {
		fmt.Fprintf(std.err, "causeway: %s is kept, because it may have what the new backup lacks: %s\n", kept.Path, plain(firstOf(kept.Fills)))
	}
	if result.ConfirmErr != nil {
		fmt.Fprintln(std.err, "causeway: warning: the backup is whole, but the node has not recorded it:", plain(result.ConfirmErr.Error()))
	}
	out := std.out
	if o.Name == backups.Stream {
		out = std.err
	}
	if err := newBackupSummary(&result.Summary, false).print(out, "backed up", asJSON); err != nil {
		return err
	}
	if result.IsWhole() {
		return nil
	}
	lack := "PARTIAL: " + result.Partial
	if result.Partial == "" {
		lack = "LEFT OUT: " + result.LeftOut[0]
	}
	if len(result.LeftOut) > 1 {
		lack += "; the summary has more"
	}
	problem := fmt.Sprintf("the backup is not whole (%s)", lack)
	if o.Name != backups.Stream {
		problem += "; it was written to " + result.Path
	}
	if o.AcceptGaps {
		fmt.Fprintln(std.err, "causeway: warning:", plain(problem))
		return nil
	}
	return fmt.Errorf("%s. --partial accepts gaps", problem)
}

// firstOf returns the first entry of a list that is not empty, and counts the others.
func firstOf(list []string) string {
	if len(list) == 1 {
		return list[0]
	}
	return fmt.Sprintf("%s, and %d more", list[0], len(list)-1)
}

// backupSummary is what causeway backup and causeway restore print.
type backupSummary struct {
	backup.Head
	backup.End
	Beyond     []beyond `json:"beyond,omitempty"`
	Increments int      `json:"increments,omitempty"`

	withKey  bool              // the command was given a store_key
	versions map[string]string // see [backups.Summary.Versions]
}

func newBackupSummary(s *backups.Summary, withKey bool) *backupSummary {
	return &backupSummary{Head: s.Head, End: s.End, Increments: s.Increments, withKey: withKey, versions: s.Versions}
}

func (s *backupSummary) print(out io.Writer, done string, asJSON bool) error {
	if asJSON {
		s.Position = nil // the position means something only to a node
		s.Spaces, s.SpaceRecords = s.versions, 0
		return printJSON(out, s)
	}
	_, err := fmt.Fprintf(out, "%s %s %s of %s as of %s: %s, %s, %s\n", done, s.Role, plain(s.Node), plain(s.Cluster),
		printTime(s.At), plural(s.SpaceCount(), "space"), plural(int(s.Entries), "record"), plural(int(s.Files), "file"))
	var notes []string
	if s.Since != nil {
		notes = append(notes, "an increment since the backup of "+printTime(s.Since.At))
	}
	if s.Increments > 0 {
		notes = append(notes, "a full backup and "+plural(s.Increments, "increment"))
	}
	switch {
	case s.Key != "" && s.withKey:
		notes = append(notes, "decrypted with the key "+s.Key)
	case s.Key != "":
		notes = append(notes, "encrypted with the key "+s.Key+"; only the checksums were compared")
	case s.withKey:
		notes = append(notes, "NOT ENCRYPTED: the backup was made without a key, so nothing proves that it is unchanged")
	}
	if s.Partial != "" {
		notes = append(notes, "PARTIAL: "+s.Partial)
	}
	for _, what := range s.NotCovered {
		notes = append(notes, "NOT COVERED: "+what)
	}
	for _, what := range s.LeftOut {
		notes = append(notes, "LEFT OUT: "+what)
	}
	for _, b := range s.Beyond {
		notes = append(notes, b.describe(s.Node))
	}
	for _, note := range notes {
		if err == nil {
			_, err = fmt.Fprintln(out, plain(note))
		}
	}
	return err
}
