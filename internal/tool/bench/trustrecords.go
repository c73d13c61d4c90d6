package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// measureTrust measures, in this process, the ledger in which each core node has a record for every edge of every region.
func measureTrust(_ context.Context, b *bench) error {
	own, err := credentials.Found(filepath.Join(b.dir, "trust"), "bench", "eu-1", credentials.Settings{Begins: "eu"})
	if err != nil {
		return err
	}
	var lines [][]byte
	return b.tenfold("edges in the trust records", b.size(1000), func(from, to int) ([]sample, error) {
		for i := from; i < to; i++ {
			line, err := joinedRecord(own, i)
			if err != nil {
				return nil, err
			}
			lines = append(lines, line)
		}
		return ledgerFigures(trust.NewLedger(own.Root), lines)
	})
}

// joinedRecord encodes the record of an edge with one space.
func joinedRecord(own *credentials.Set, i int) ([]byte, error) {
	who := trust.Identity{Cluster: "bench", Role: peers.Edge, Name: fmt.Sprint("edge-", i),
		Spaces: []trust.Grant{{Space: fmt.Sprint("shop-", i), Write: true}}}
	certificate, err := trust.NewNode(rand.Reader, time.Now(), own.Issuer, who, own.Key.Public())
	if err != nil {
		return nil, err
	}
	record, err := trust.SignJoined(rand.Reader, own.Issuer, fmt.Sprintf("%016x", i), trust.Joined{Node: certificate.Raw, Turn: 1, At: time.Now()})
	if err != nil {
		return nil, err
	}
	return json.Marshal(record)
}

// ledgerFigures reads records as a node does at its start.
func ledgerFigures(book *trust.Ledger, lines [][]byte) ([]sample, error) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	began := time.Now()
	for _, line := range lines {
		var record trust.Record
		if err := json.Unmarshal(line, &record); err != nil {
			return nil, err
		}
		if _, err := book.Add(record); err != nil {
			return nil, err
		}
	}
	read := time.Since(began)
	runtime.GC()
	runtime.ReadMemStats(&after)
	ask, answers := book.Ask(), make([]time.Duration, 21)
	for i := range answers {
		began := time.Now()
		if len(book.News(1, ask).All()) > 0 {
			return nil, errors.New("the ledger has news for an edge that knows everything")
		}
		answers[i] = time.Since(began)
	}
	return []sample{{"one record", float64(len(lines[len(lines)-1])), "B"}, megabytes("memory", int64(after.HeapAlloc)-int64(before.HeapAlloc)),
		duration("read at a start", read), {"answer an edge that asks for news", median(answers).Seconds() * 1e6, "µs"}}, nil
}
