# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "Two copies of an edge write different ops under one number, and the core has forgotten the first one."
length: 26.610340279s
settle: 4m
required: 0
messages: false
budget: 1
spread_leaders: true
retention: 5.320599255s
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: -35.25ppm}
  - {edge: edge-1, drift: -23.75ppm, ntp: true}
links:
  default: {delay: 2ms, jitter: 0s}
  between:
    - {nodes: [edge-1], direction: to, delay: 389.392152ms, jitter: 347.490733ms, loss: 10.270360987992595%, burst: {enter: 0.9348684298965083%, leave: 15.036922372938535%, bad: 77.47090086728792%, good: 0%}, duplicate: 0.8614806369516193%, corrupt: 1.8259543236951562%}
    - {nodes: [edge-1], direction: from, delay: 55.108041ms, jitter: 17.464634ms, loss: 5.069959098405261%, burst: {enter: 0.9348684298965083%, leave: 15.036922372938535%, bad: 77.47090086728792%, good: 0%}, duplicate: 0.8614806369516193%, corrupt: 1.8259543236951562%, bandwidth: 85590B/s}
time: {poll: 1.120951201s, servers: [{name: ntp-1, delay: 53.446285ms, jitter: 53.446285ms}, {name: ntp-2, delay: 18.404729ms, jitter: 18.404729ms, conduct: mute, from: 3.091225585s, for: 10.717842741s}, {name: ntp-3, delay: 41.6668ms, jitter: 6.152893ms, conduct: lying, by: -1.21219ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 7.318650724s}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: default, keyed: true, order: turns, ttl: 7.318650724s}
  - {at: 12.869261403s, client: c6, node: edge-1, open: o0, space: default, target: 6, order: turns, ttl: 7.318650724s}
faults:
  - {at: 10.336416575s, for: 9.469390294s, partition: {nodes: [edge-1]}}
  - {at: 10.375419198s, for: 262.925322ms, restore: {nodes: [edge-1], ago: 34.878346212s, silent: true}}
  - {at: 24.40914637s, for: 245.816639ms, restore: {nodes: [edge-1], ago: 58.945976914s, silent: true}}
expect: {converge: true}
