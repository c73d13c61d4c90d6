package main

import (
	"context"
	"fmt"
	"io"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func clusterHandOver(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster handover")
	data := bindData(fs, peers.Core)
	from := fs.String("from", "", "`EDGE` that is away; the core takes over what it decides in the space, without asking it")
	to := fs.String("to", "", "`EDGE` that is to keep the space, even if other edges may write it")
	var care careFlags
	care.bind(fs)
	spaces, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	h := trust.HandingOver{Space: spaces[0], From: *from, To: *to}
	ask := trust.AdminAsk{HandOver: &h}
	proceed, err := care.proceed(ctx, std, administering(ctx, *data, ask))
	if !proceed {
		return err
	}
	told, err := administer(ctx, *data, ask)
	if err != nil {
		return err
	}
	if h.From != "" {
		fmt.Fprintf(std.out, "%s no longer holds up claims in %s. Beware: %s\n", h.From, h.Space, h.Risk())
	}
	if h.To != "" {
		fmt.Fprintf(std.out, "%s keeps %s\n", h.To, h.Space)
	} else if h.From == "" {
		fmt.Fprintf(std.out, "no edge keeps %s: it belongs to an edge only if no other may write it by name\n", h.Space)
	}
	if told.Waits != "" {
		fmt.Fprintf(std.out, "the space changes hands when %s is connected\n", told.Waits)
	}
	return nil
}

// printShared says who will decide in the spaces that get a second edge.
func printShared(out io.Writer, shared []trust.SharedSpace) {
	for _, s := range shared {
		if s.Kept {
			fmt.Fprintf(out, "%s keeps %s: other nodes get its locks and calls only while it is connected\n", s.Edge, s.Space)
			continue
		}
		fmt.Fprintf(out, "%[1]s is the only edge of %[2]s so far. With a second edge the core decides there, so in a cut %[1]s gets no locks,\n"+
			"and cannot run the calls that it wrote before the cut. To avoid that, run causeway cluster handover %[2]s --to %[1]s\n", s.Edge, s.Space)
	}
}
