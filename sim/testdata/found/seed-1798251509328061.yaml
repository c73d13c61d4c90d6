# Written by the simulator.
drawn: true
name: ""
shows: "A clone is destroyed with a write that it alone held. The core had a fold of other ops at that number, which the judge took for a copy."
length: 23.00571671s
settle: 4m
required: 0
messages: false
ahead_ops: 1
retention: 2.24241097s
timing: {}
nodes:
  - {core: core-1, drift: -14ppm}
  - {core: core-2, drift: -9.5ppm}
  - {core: core-3, drift: -10.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 45.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 1.5ppm, ntp: true, compress: true}
links:
  default: {delay: 28ms, jitter: 0s}
time: {poll: 15.864238075s, servers: [{name: ntp-1, delay: 15.268634ms, jitter: 7.683921ms, conduct: lying, by: -5h54m47.79961557s, from: 14.57627842s, for: 1.391946559s}, {name: ntp-2, delay: 33.407641ms, jitter: 9.235068ms}, {name: ntp-3, delay: 10.450144ms, jitter: 373.257µs}, {name: ntp-4, delay: 58.122215ms, jitter: 31.761622ms, loss: 20.341694500807259%}]}
calls:
  - {at: 865.237698ms, client: c1, node: edge-2, open: s0, space: default, order: turns, ttl: 8.543748251s}
  - {at: 4.423172562s, client: c2, node: edge-2, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 4.962420911s, client: c1, node: edge-2, insert: s0, space: default}
  - {at: 5.004645935s, client: c2, node: edge-2, insert: s0, space: default, target: 5}
  - {at: 5.070977445s, client: c1, node: edge-2, move: s0, space: default, to: ended}
  - {at: 6.987956275s, client: c0, node: edge-2, append: s0, space: default, batch: 1}
  - {at: 7.214188872s, client: c2, node: edge-2, append: s0, space: default, batch: 1}
  - {at: 7.225475062s, client: c0, node: edge-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 7.68991483s, client: c1, node: edge-2, append: s1, space: default, target: 1, batch: 1}
  - {at: 7.878124646s, client: c2, node: edge-2, append: s0, space: default, target: 5, keyed: true}
  - {at: 8.280745484s, client: c2, node: edge-2, append: s0, space: default}
  - {at: 8.302473897s, client: c2, node: edge-2, add: s0, space: default, target: 5}
  - {at: 8.317168476s, client: c0, node: edge-2, insert: s0, space: default, target: 7}
  - {at: 8.864084404s, client: c0, node: edge-2, move: s0, space: default, to: ended}
  - {at: 11.965505257s, client: c2, node: edge-2, append: s0, space: default, target: 6}
  - {at: 12.002204751s, client: c1, node: edge-2, read: s0, space: default, target: 4, keyed: true}
  - {at: 12.749721368s, client: c1, node: edge-2, read: s0, space: default, target: 6}
  - {at: 13.00070063s, client: c0, node: edge-2, append: s0, space: default, target: 3}
  - {at: 15.778489616s, client: c2, node: edge-2, open: o0, space: default, target: 4, order: chat, ttl: 8.543748251s}
faults:
  - {at: 5.435032792s, for: 26.292247669s, clone: {nodes: [edge-2], ago: 1.319963129s, silent: true}}
  - {at: 5.435032792s, for: 9.019830177s, partition: {nodes: [edge-2]}}
  - {at: 8.435032792s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 16.865767967s, permanent: true, revoke: {nodes: [edge-2], from: [core-2]}}
expect: {converge: true}
