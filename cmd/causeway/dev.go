package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/secret"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/tool/devcluster"
)

// devFlags are the flags of causeway dev.
type devFlags struct {
	devcluster.Options
	logLevel string
	asJSON   bool
}

func runDev(ctx context.Context, args []string, std streams) error {
	o, err := parseDevFlags(args)
	if err != nil {
		return err
	}
	o.Version = version()
	if o.Log, _, err = newLog(std.err, o.logLevel); err != nil {
		return err
	}
	err = devcluster.Run(ctx, o.Options, func(started devcluster.Started) error {
		if o.asJSON {
			return json.NewEncoder(std.out).Encode(started)
		}
		printDevGreeting(std.out, o.Options, started)
		return nil
	})
	if other, ok := errors.AsType[*devcluster.RegionCountError](err); ok {
		return usagef("%s was made with --regions %d; give that, or another --data", other.Data, other.Regions)
	}
	return err
}

func parseDevFlags(args []string) (o devFlags, _ error) {
	fs := newFlags("dev")
	fs.StringVar(&o.Data, "data", "data", "`DIR` directory for the data of all nodes; delete it to start over")
	fs.IntVar(&o.Cores, "cores", 1, "number of core nodes in each region: 1, 3 or 5")
	fs.IntVar(&o.Regions, "regions", 1, "number of regions: 1, or 2 with half of the edges in each and a link that you can cut")
	fs.IntVar(&o.Edges, "edges", 2, "number of edges")
	fs.IntVar(&o.BasePort, "base-port", 7000, "`PORT` port from which all ports of the cluster are counted; 0 takes free ports")
	fs.BoolVar(&o.asJSON, "json", false, "print the addresses as one line of JSON")
	fs.BoolVar(&o.Redis, "redis", false, "serve Redis clients at each edge")
	fs.BoolVar(&o.Secure, "secure", false, "give the nodes certificates, require tokens from clients, and print a token")
	fs.StringVar(&o.logLevel, "log", "warn", "`LEVEL` log level: debug, info, warn or error")
	fs.StringVar(&o.SiteModel.URL, "model-url", "",
		"`URL` Chat Completions server that no cut affects, such as http://127.0.0.1:8080/v1 (default: a scripted model)")
	fs.StringVar(&o.SiteModel.Name, "model", "", "`NAME` name of the model at --model-url; clients ask for it as "+devcluster.ModelName)
	fs.StringVar(&o.SiteModel.Key, "model-key", "", "`SECRET` reference to the API key for --model-url, such as env:OPENAI_API_KEY")
	fs.StringVar(&o.CloudModel.URL, "cloud-model-url", "",
		"`URL` Chat Completions server that edges ask first, over the link that you can cut")
	fs.StringVar(&o.CloudModel.Name, "cloud-model", "", "`NAME` name of the model at --cloud-model-url")
	fs.StringVar(&o.CloudModel.Key, "cloud-model-key", "", "`SECRET` reference to the API key for --cloud-model-url")
	if err := parseFlags(fs, args); err != nil {
		return o, err
	}
	if err := o.check(); err != nil {
		return o, usageError{err}
	}
	return o, nil
}

func (o devFlags) check() error {
	errs := []error{checkModelFlags("--model", o.SiteModel), checkModelFlags("--cloud-model", o.CloudModel)}
	if o.Cores != 1 && o.Cores != 3 && o.Cores != 5 {
		errs = append(errs, &config.FieldError{Path: "--cores", Got: fmt.Sprint(o.Cores), Rule: "1, 3 or 5"})
	}
	if o.Regions < 1 || o.Regions > devcluster.MaxRegions {
		errs = append(errs, &config.FieldError{Path: "--regions", Got: fmt.Sprint(o.Regions), Rule: "1 or 2"})
	}
	if o.Edges < 0 || o.Edges > 49 {
		errs = append(errs, &config.FieldError{Path: "--edges", Got: fmt.Sprint(o.Edges), Rule: "0 to 49"})
	}
	if o.BasePort != 0 && (o.BasePort < 1024 || o.BasePort > 65000) {
		errs = append(errs, &config.FieldError{Path: "--base-port", Got: fmt.Sprint(o.BasePort), Rule: "1024 to 65000, or 0 for free ports"})
	}
	return errors.Join(errs...)
}

// checkModelFlags checks the three flags of a model. The names of the other two flags begin with nameFlag.
func checkModelFlags(nameFlag string, m devcluster.Model) error {
	if m == (devcluster.Model{}) {
		return nil
	}
	key := secret.Ref{Key: nameFlag + "-key", From: m.Key}
	return errors.Join(modelserver.CheckURL(nameFlag+"-url", m.URL), modelserver.CheckKey(key, false))
}

// printDevGreeting says what runs and what to try.
func printDevGreeting(w io.Writer, o devcluster.Options, started devcluster.Started) {
	cores, edges := started.Nodes[:o.Regions*o.Cores], started.Nodes[o.Regions*o.Cores:]
	fmt.Fprintf(w, "causeway %s: %d core node(s), %d edge(s), data in %s\n\n", o.Version, len(cores), len(edges), o.Data)
	for _, n := range started.Nodes {
		where := n.API
		if n.Redis != "" {
			where += "  " + n.Redis
		}
		if n.Region != "" {
			where += "  in region " + n.Region
		}
		fmt.Fprintf(w, "  %-8s %s\n", n.Name, where)
	}
	fmt.Fprintf(w, "  %-8s %s\n", "control", started.Control)
	if o.Secure {
		fmt.Fprintf(w, "  %-8s %s/chat/#token=%s\n\n", "chat", started.Control, started.Token)
		fmt.Fprintf(w, "Clients need a token:\n  export %s=%s\n\n", envToken, started.TokenFile)
	} else {
		fmt.Fprintf(w, "  %-8s %s/chat/\n\n", "chat", started.Control)
	}
	baseURL := cores[0].OpenAI
	if len(edges) > 0 {
		baseURL = edges[0].OpenAI
	}
	servers := cmp.Or(o.SiteModel.URL, "scripted; --model-url names a real server")
	if o.CloudModel.URL != "" {
		servers = o.CloudModel.URL + "; during a cut: " + servers
	}
	fmt.Fprintf(w, "For OpenAI SDKs:\n  base URL %s\n  model    %s (%s)\n\n", baseURL, devcluster.ModelName, servers)
	if len(edges) < 2 {
		return
	}
	tour := devTour
	if o.Regions > 1 {
		tour = devRegionsTour
	}
	fmt.Fprint(w, strings.NewReplacer("PROGRAM", os.Args[0], "CONTROL", started.Control, "CORE", cores[0].API,
		"ONE", edges[0].API, "TWO", edges[1].API).Replace(tour))
}

// devTour says what to try. The greeting fills in the words in capitals.
const devTour = `Try, in another terminal:
  PROGRAM session create --node ONE hello
  PROGRAM session append --node ONE hello user "Is my parcel here?"
  PROGRAM session get    --node TWO hello
  curl -X PUT CONTROL/links/edge-1 -d '{"up":false}'      # cut the link of edge-1
  PROGRAM session append --node ONE hello assistant "I am looking."
  PROGRAM session append --node TWO hello user "Anybody there?"
  curl -X PUT CONTROL/links/edge-1 -d '{"up":true}'       # heal it: both sides agree again
  PROGRAM session get    --node TWO hello
Stop with Ctrl-C.
`

// devRegionsTour is [devTour] for two regions.
const devRegionsTour = `All spaces are in both regions. Try, in another terminal:
  PROGRAM session create --node ONE hello
  PROGRAM session append --node ONE --durability remote hello user "Is my parcel here?"
  PROGRAM session get    --node TWO hello
  curl -X PUT CONTROL/links/eu-us -d '{"up":false}'    # cut the regions apart
  PROGRAM session append --node ONE hello assistant "I am looking."
  PROGRAM status         --node CORE    # how far us is behind; also at CORE/console/
  curl -X PUT CONTROL/links/eu-us -d '{"up":true,"latency":"40ms"}'
  curl -X PUT CONTROL/regions/eu -d '{"up":false}'     # take eu away: edge-1 goes to us after 30 s
  curl -X PUT CONTROL/regions/eu -d '{"up":true}'      # edge-1 returns after a minute
Stop with Ctrl-C.
`
