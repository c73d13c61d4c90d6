package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/erasure"
	"github.com/causeway-sync/causeway/internal/tool/aged"
	"github.com/causeway-sync/causeway/protocol"
)

// erasuresInARow is how many customers are erased, one after the other.
const erasuresInARow = 10

// measureAgedErasure measures the erasure of one customer in all spaces, and its report. Each shop has a space with one
// session, and an edge that has told the core of that space. An erasure's time ends when the node is idle again.
func measureAgedErasure(ctx context.Context, b *bench) error {
	return b.agedTenfold(func(shops int) ([]sample, error) {
		return b.onAgedCore(ctx, 0, 0, func(c *agedCore) ([]sample, error) {
			api, err := client.New(c.url)
			if err != nil {
				return nil, err
			}
			if err := openShops(ctx, c, api, shops); err != nil {
				return nil, err
			}
			var erasures, reports []time.Duration
			for customer := range erasuresInARow {
				erasure, report, err := eraseCustomer(ctx, c, api, shops, customer)
				if err != nil {
					return nil, err
				}
				erasures, reports = append(erasures, erasure), append(reports, report)
			}
			return []sample{duration("first erasure", erasures[0]), duration("tenth erasure", erasures[erasuresInARow-1]),
				duration("median erasure", median(erasures)), duration("median report", median(reports))}, nil
		})
	})
}

// openShops opens a session for customer N in the space of shop N, and sends the statement of each shop's edge.
func openShops(ctx context.Context, c *agedCore, api *client.Client, shops int) error {
	const clients = 32
	err := inParallel(clients, func(first int) (err error) {
		for shop := first; shop < shops && err == nil; shop += clients {
			body := fmt.Appendf(nil, `{"id": "visit", "labels": {"user": "customer-%d"}}`, shop)
			err = api.Do(ctx, client.Call{Method: http.MethodPost, Path: "/v1/spaces/" + aged.Space(shop) + "/sessions", Body: body}, nil)
		}
		return err
	})
	if err != nil {
		return err
	}
	nc, err := nats.Connect(c.nats)
	if err != nil {
		return err
	}
	defer nc.Close()
	for shop := range shops {
		name := fmt.Sprintf("till-%04d", shop)
		statement, err := json.Marshal(erasure.Statement{Spaces: map[string]erasure.Marks{"default": nil, aged.Space(shop): nil}})
		note, unwritten := json.Marshal(erasure.Note{Run: "1", Number: 1, Sum: erasure.SumOf(statement), Piece: statement})
		data, unencoded := protocol.AppendMessage(nil, protocol.NodeReport{Node: name, Core: c.node.Node, Erasures: note})
		if err := errors.Join(err, unwritten, unencoded, nc.Publish(protocol.ReportSubject(name), data)); err != nil {
			return err
		}
	}
	if err := nc.Flush(); err != nil {
		return err
	}
	_, err = (system{server: c.process}).rest(ctx)
	return err
}

// eraseCustomer returns the processor time of one erasure, and of its report. The report must name every shop.
func eraseCustomer(ctx context.Context, c *agedCore, api *client.Client, shops, customer int) (erasing, reporting time.Duration, err error) {
	label := fmt.Sprint("user=customer-", customer)
	erasing, err = c.spent(func() error {
		if _, err := api.EraseLabelEverywhere(ctx, label); err != nil {
			return err
		}
		_, err := (system{server: c.process}).rest(ctx)
		return err
	})
	if err != nil {
		return 0, 0, err
	}
	var report service.LabelReport
	reporting, err = c.spent(func() error { return fetch(c.url+"/v1/erasures?label="+label, &report) })
	if err == nil && (report.Sessions != 1 || report.Spaces < shops || len(report.Nodes) != shops+1) {
		err = fmt.Errorf("the report has %d sessions, %d spaces and %d nodes", report.Sessions, report.Spaces, len(report.Nodes))
	}
	return erasing, reporting, err
}
