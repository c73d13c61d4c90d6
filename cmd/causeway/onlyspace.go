package main

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

// nameSpaces ends the error of a command that cannot tell which spaces are meant.
const nameSpaces = "Name one space with --space, or all with --all-spaces"

// checkOnlySpace is for a command that was given a label and no space. It fails unless the node knows that no other space
// has the label, because the command would succeed for a part of a person.
func checkOnlySpace(ctx context.Context, api *client.Client, command, space, label string) error {
	query := url.Values{"label": {label}}
	if command == "erasures" { // an erasure in another space may be unfinished
		query.Set("erased", "true")
	}
	var found service.LabelSpaces
	if err := apiGet(ctx, api, "/v1/spaces?"+query.Encode(), &found); err != nil {
		return err
	}
	var lines []string
	if others := slices.DeleteFunc(found.Spaces, func(name string) bool { return name == space }); len(others) > 0 {
		lines = append(lines, "other spaces with the label: "+strings.Join(others, ", "))
	}
	for _, unchecked := range found.NotCovered {
		lines = append(lines, "not checked: "+unchecked)
	}
	if len(lines) == 0 {
		return nil
	}
	return usagef("%s: --label without --space would cover only the space %s, so nothing was done\n%s\n%s",
		command, space, strings.Join(lines, "\n"), nameSpaces)
}
