package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// countOf counts items of a kind of stored data for people.
func countOf(kind string, n uint64) string {
	item := map[string]string{inventory.Ops: "op", inventory.Files: "file", inventory.Trust: "trust record"}[kind]
	return plural(int(n), cmp.Or(item, kind+" item"))
}

// describeInventory says in one line what a node holds, and what takes its disk.
func describeInventory(s *service.Status) string {
	var held, sizes []string
	for _, stock := range s.Inventory {
		held = append(held, countOf(stock.Kind, stock.Items))
	}
	for _, kind := range slices.Sorted(maps.Keys(s.Disk)) {
		if megabytes := float64(s.Disk[kind]) / 1e6; megabytes >= 0.1 {
			sizes = append(sizes, fmt.Sprintf("%s %.1f MB", kind, megabytes))
		}
	}
	return strings.Join(held, ", ") + "; on disk: " + orDash(strings.Join(sizes, ", "))
}

// checkInventory has the node check each kind of data that it holds. That takes an administrator.
func (v *verified) checkInventory(ctx context.Context, api *client.Client, dry bool) error {
	var s service.Status
	err := apiGet(ctx, api, briefStatus, &s)
	for i := 0; i < len(s.Inventory) && err == nil; i++ {
		var checked service.Checked
		if checked, err = checkKind(ctx, api, s.Inventory[i].Kind, dry); err == nil {
			v.Inventory = append(v.Inventory, checked)
			v.Equal = v.Equal && !slices.ContainsFunc(checked.Findings, func(f service.Finding) bool { return !f.Repaired })
		}
	}
	if client.IsCode(err, "scope_missing", "token_needed") {
		v.Unchecked, err = "that takes an administrator", nil
	}
	return err
}

// checkKind adds up the parts of a check.
func checkKind(ctx context.Context, api *client.Client, kind string, dry bool) (service.Checked, error) {
	all := service.Checked{Kind: kind, Findings: []service.Finding{}}
	for query := (url.Values{"dry_run": {fmt.Sprint(dry)}}); ; {
		var part service.Checked
		call := client.Call{Method: http.MethodPost, Path: "/v1/inventory/" + url.PathEscape(kind) + "/verify?" + query.Encode()}
		if err := api.Do(ctx, call, &part); err != nil {
			return all, fmt.Errorf("check of %s: %w", kind, err)
		}
		all.Items += part.Items
		all.Findings, all.Skipped = append(all.Findings, part.Findings...), cmp.Or(all.Skipped, part.Skipped)
		if part.Next == "" {
			return all, nil
		}
		query.Set("after", part.Next)
	}
}

func (v *verified) printInventory(out io.Writer) {
	line := func(format string, args ...any) { fmt.Fprintln(out, plain(fmt.Sprintf(format, args...))) }
	if v.Unchecked != "" {
		line("the stored data of the node was not checked: %s", v.Unchecked)
	}
	for _, checked := range v.Inventory {
		for _, f := range checked.Findings {
			outcome := "NOT REPAIRED"
			if f.Repaired {
				outcome = "repaired"
			}
			line("%s: %s: %s", checked.Kind, f.What, outcome)
		}
		if checked.Skipped != "" {
			line("%s: %s", checked.Kind, checked.Skipped)
		}
		line("%s: %d checked, %s", checked.Kind, checked.Items, plural(len(checked.Findings), "fault"))
	}
}
