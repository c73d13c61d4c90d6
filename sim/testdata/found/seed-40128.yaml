# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 11.358353111s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: 1ppm}
  - {core: core-2, drift: -12.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: 34.25ppm, clock: 7.748132287s, compress: true}
links:
  default: {delay: 72.644184ms, jitter: 29.268582ms, loss: 16.30799613030329%, burst: {enter: 1.450576952543441%, leave: 11.391275656758908%, bad: 50.00774085815737%, good: 0%}, duplicate: 19.271036521628201%, reorder: 17.45893141871365%}
time: {poll: 1.792804266s, servers: [{name: ntp-1, delay: 79.247919ms, jitter: 60.296398ms}, {name: ntp-2, delay: 45.472822ms, jitter: 4.761106ms}]}
calls:
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns, ttl: 10.709885481s}
  - {at: 7.014006757s, client: c0, node: edge-5, open: s0, space: default, target: 5, order: turns, ttl: 10.709885481s}
faults:
  - {at: 4.493271083s, for: 45.149972665s, disk_full: {nodes: [edge-5]}}
expect: {converge: true}
