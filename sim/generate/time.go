package generate

import (
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// time adds time servers. Usually a minority of them misbehaves for a while, and sometimes half of them. Some plans
// have no servers.
func (d *generator) time() {
	t := &d.plan.Time
	count := 3 + d.rng.IntN(3)
	switch {
	case d.oneIn(10):
		return
	case d.oneIn(6):
		count = 1 + d.rng.IntN(2)
	}
	t.Poll = d.between(time.Second, plan.CorePoll)
	for i := range count {
		s := plan.TimeServer{Name: fmt.Sprintf("ntp-%d", i+1), Delay: d.between(time.Millisecond, 100*time.Millisecond)}
		s.Jitter = d.upTo(s.Delay)
		if d.oneIn(4) {
			s.Loss = d.rng.Float64() * 0.3
		}
		t.Servers = append(t.Servers, s)
	}
	for i := range d.plan.Nodes {
		d.plan.Nodes[i].NTP = !d.plan.Nodes[i].Core && d.oneIn(2)
	}
	switch {
	case d.oneIn(2):
		d.badTime((count - 1) / 2)
	case d.oneIn(4):
		d.badTime(count / 2)
	}
	if d.oneIn(4) {
		d.doubtfulTime()
	}
}

// badTime makes the given number of servers misbehave.
func (d *generator) badTime(most int) {
	list := d.plan.Time.Servers
	d.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	lie := d.lie()
	for i := range list[:most] {
		s := &list[i]
		s.Conduct = [...]plan.Conduct{plan.Lying, plan.Lying, plan.Lying, plan.Mute, plan.Denying, plan.Slowing}[d.rng.IntN(6)]
		s.From, s.For = d.upTo(d.plan.Length/2), d.between(time.Second, d.plan.Length)
		if s.Conduct == plan.Lying {
			s.Lie = lie
			if d.oneIn(2) {
				s.Lie = d.lie()
			}
		}
	}
}

// lie draws how wrong a time server is: so little that it is hard to see, or a lot.
func (d *generator) lie() time.Duration {
	if d.oneIn(2) {
		return d.clockError()
	}
	return d.upTo(600*time.Millisecond) - 300*time.Millisecond
}

// doubtfulTime polls the time servers often, over links with much jitter. Some servers are slightly wrong, and some
// correct ones are silent.
func (d *generator) doubtfulTime() {
	t := &d.plan.Time
	if len(t.Servers) == 0 {
		return
	}
	t.Poll = d.between(time.Second, 3*time.Second)
	wrong := 0
	for i := range t.Servers {
		s := &t.Servers[i]
		s.Delay = d.between(10*time.Millisecond, 150*time.Millisecond)
		if d.oneIn(2) {
			s.Jitter = s.Delay
		}
		if s.Conduct == plan.Lying {
			s.Lie = (d.upTo(4*s.Delay) - 2*s.Delay)
			wrong++
		}
	}
	for i := range t.Servers {
		s := &t.Servers[i]
		if s.Conduct != plan.Lying && 2*(wrong+1) < len(t.Servers) && d.oneIn(2) {
			s.Conduct, s.Lie = plan.Lying, d.upTo(4*s.Delay)-2*s.Delay
			s.From, s.For = 0, 0
			wrong++
			continue
		}
		if s.Conduct != plan.Lying && d.oneIn(3) {
			s.Conduct, s.From, s.For = plan.Mute, d.upTo(d.plan.Length/2), d.between(10*time.Second, d.plan.Length)
		}
	}
}
