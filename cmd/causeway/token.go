package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
)

func tokenCreate(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	body := struct {
		Subject string   `json:"subject"`
		Scope   string   `json:"scope"`
		Say     []string `json:"say,omitempty"`
		Actors  []string `json:"actors,omitempty"`
		For     string   `json:"for,omitempty"`
	}{}
	fs := newFlags("token create")
	node.bindOperator(fs)
	fs.StringVar(&body.Scope, "scope", "",
		"`RIGHT,...` what the token allows: read:, write: or erase: followed by SPACE or SPACE/SESSION; ask:MODEL; status; admin")
	say := fs.String("say", "", "`ROLE,...` message roles that the token may write (default: all)")
	actors := fs.String("actors", "", "`NAME,...` other actor names that the token may write as, such as agent-*")
	var life config.Duration
	fs.TextVar(&life, "for", life, "`DURATION` how long the token is valid, at most 90d (default: 12h, and no longer than your own token)")
	rest, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	body.Subject, body.Say, body.Actors = rest[0], listed(*say), listed(*actors)
	body.Scope = strings.Join(listed(body.Scope), " ")
	if body.Scope == "" {
		return usagef("token create: --scope is missing, like --scope write:store-42")
	}
	if life != 0 {
		body.For = time.Duration(life).String()
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	var made struct {
		Token, ID, Node string
		Expires         time.Time `json:"expires_at"`
	}
	if err := c.Do(ctx, client.Call{Method: http.MethodPost, Path: "/v1/tokens", Body: rawjson.MustMarshal(&body)}, &made); err != nil {
		return err
	}
	where := "in the whole cluster"
	if made.Node != "" {
		where = "at " + made.Node + " only"
	}
	fmt.Fprintf(std.err, "%s holds until %s, %s\n", plain(made.ID), printTime(made.Expires), plain(where))
	_, err = fmt.Fprintln(std.out, made.Token)
	return err
}

// listed gives the parts of a list with commas.
func listed(s string) []string {
	return strings.FieldsFunc(s, func(c rune) bool { return c == ',' || c == ' ' })
}

func tokenRevoke(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("token revoke")
	node.bindOperator(fs)
	subject := fs.String("subject", "", "`NAME` revoke all tokens that have been created for this subject so far")
	rest, err := parseArgs(fs, args, 0, 1)
	if err != nil {
		return err
	}
	if (len(rest) == 1) == (*subject != "") {
		return usagef("token revoke: want the id of a token, or --subject")
	}
	call, what := client.Call{Method: http.MethodDelete}, ""
	if *subject != "" {
		call.Path, what = "/v1/tokens?"+url.Values{"subject": {*subject}}.Encode(), "all tokens of "+*subject
	} else {
		call.Path, what = "/v1/tokens/"+url.PathEscape(rest[0]), rest[0]
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	var told struct{ Node string }
	if err := c.Do(ctx, call, &told); err != nil {
		return err
	}
	if told.Node == "" {
		_, err = fmt.Fprintf(std.out, "%s: revoked\n", plain(what))
		return err
	}
	fmt.Fprintf(std.out, "%s: revoked at %s only\n", plain(what), plain(told.Node))
	var st service.Status
	if err := apiGet(ctx, c, briefStatus, &st); err == nil && st.Link == nil { // an edge without a core has no other nodes
		return nil
	}
	return errors.New("not revoked at the other nodes: for the whole cluster, repeat the command at a core node")
}

func tokenShow(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("token show")
	node.bindOperator(fs)
	asJSON := fs.Bool("json", false, "print the node's answer as JSON")
	c, _, err := node.parse(fs, args, 0, 0)
	if err != nil {
		return err
	}
	var raw json.RawMessage
	if err := apiGet(ctx, c, "/v1/identity", &raw); err != nil {
		return err
	}
	if *asJSON {
		return printJSON(std.out, raw)
	}
	var who struct {
		Cluster, Node, Subject, Scope string
		Say, Actors                   []string
		Expires                       time.Time `json:"expires_at"`
	}
	if err := json.Unmarshal(raw, &who); err != nil {
		return fmt.Errorf("identity: %w", err)
	}
	if who.Subject == "" {
		_, err = fmt.Fprintf(std.out, "no token was shown to %s of %s\n", plain(who.Node), plain(who.Cluster))
		return err
	}
	rows := [][2]string{{"subject", who.Subject}, {"scope", who.Scope}, {"cluster", who.Cluster}, {"until", printTime(who.Expires)}}
	if who.Say != nil {
		rows = append(rows, [2]string{"say", strings.Join(who.Say, ", ")})
	}
	if len(who.Actors) > 0 {
		rows = append(rows, [2]string{"actors", strings.Join(who.Actors, ", ")})
	}
	for _, row := range rows {
		if _, err := fmt.Fprintf(std.out, "%-8s %s\n", row[0], plain(row[1])); err != nil {
			return err
		}
	}
	return nil
}
