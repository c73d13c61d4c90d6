package main

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// causewayPair is an edge and a core with certificates and default settings.
type causewayPair struct {
	edge, core *process
	dir        string
}

func (s *stage) startOneCore(ctx context.Context) (*pair, error)    { return s.startCauseway(ctx, 1) }
func (s *stage) startThreeCores(ctx context.Context) (*pair, error) { return s.startCauseway(ctx, 3) }

func (s *stage) startEncrypted(ctx context.Context) (*pair, error) {
	key := filepath.Join(s.dir, "store.key")
	if err := os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600); err != nil {
		return nil, err
	}
	return s.startCauseway(ctx, 1, "--store-key", key)
}

// startCauseway starts a core of n nodes, and an edge that has attached to the first of them.
func (s *stage) startCauseway(ctx context.Context, n int, flags ...string) (*pair, error) {
	flags = append(flags, "--clock.chrony", "off")
	core, err := s.foundCore(ctx, n, flags)
	if err != nil {
		return nil, err
	}
	link, err := s.linkTo(ctx, core.nats)
	if err != nil {
		return nil, err
	}
	data := filepath.Join(s.dir, "edge-1")
	if _, err := join(ctx, filepath.Join(s.dir, "core-1"), data, "edge-1"); err != nil {
		return nil, err
	}
	edge, err := s.edge(ctx, data, link.url(), flags...)
	s.stops = append(s.stops, edge.stop)
	if err != nil {
		return nil, err
	}
	c := causewayPair{edge, core, s.dir}
	return &pair{server: edge, core: core, dial: apiOf(edge).dial, edge: true, replication: c, link: link}, c.replicate(ctx)
}

// foundCore starts a core of n nodes with certificates, and returns the first node when it is ready.
func (s *stage) foundCore(ctx context.Context, n int, flags []string) (first *process, err error) {
	nodes, err := launch.Layout(&s.ports, s.dir, n, 0)
	if err != nil {
		return nil, err
	}
	if _, err := credentials.Found(nodes[0].Data, "bench", nodes[0].Node, credentials.Settings{}); err != nil {
		return nil, err
	}
	for i, node := range nodes {
		if i > 0 {
			if err := s.joinCore(ctx, nodes[0], node); err != nil {
				return nil, err
			}
		}
		node.Flags = flags
		p, err := s.startNode(ctx, node)
		if err != nil {
			return nil, err
		}
		s.stops = append(s.stops, p.stop)
		if i == 0 {
			first = p
		}
	}
	return first, first.ready(ctx)
}

func (s *stage) joinCore(ctx context.Context, founder, node launch.Node) error {
	invitation, err := output(exec.CommandContext(ctx, s.binary, "cluster", "invite", node.Node, "--core", "--data", founder.Data))
	if err != nil {
		return err
	}
	_, err = output(exec.CommandContext(ctx, s.binary, "cluster", "join", invitation, "--data", node.Data))
	return err
}

// replicate only waits, because an edge attaches by itself.
func (c causewayPair) replicate(ctx context.Context) error {
	return until(ctx, syncLimit, func() (bool, error) {
		time.Sleep(20 * time.Millisecond)
		return c.edge.attached()
	})
}

func (c causewayPair) count(_ context.Context, at *process) (uint64, error) {
	var st nodeStatus
	err := fetch(at.url+"/v1/status?brief=true", &st)
	return st.ops(), err
}

func (c causewayPair) fill(ctx context.Context, talks []talk, n int) error {
	err := callEach(c.edge.host(), 0, len(talks), func(i int) call { return call{method: "POST", body: `{"id":"` + talks[i].name + `"}`} })
	if err != nil {
		return err
	}
	return writeInTurns(ctx, apiOf(c.edge).dial, talks, n)
}

// diskBytes counts the tables and the values of both stores. It stops the nodes, which then write their last tables.
func (c causewayPair) diskBytes(context.Context) (edge, core int64, err error) {
	if err := errors.Join(c.edge.Stop(processLimit), c.core.Stop(processLimit)); err != nil {
		return 0, 0, err
	}
	isStored := func(name string) bool { return strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".vlog") }
	edge, err1 := allocatedBelow(filepath.Join(c.dir, "edge-1"), isStored)
	core, err2 := allocatedBelow(filepath.Join(c.dir, "core-1"), isStored)
	return edge, core, errors.Join(err1, err2)
}
