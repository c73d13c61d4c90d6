# Found: the checker took a clone's retry, which a wrong clock had made the shown attempt, for its original's first try.
drawn: true
name: ""
shows: ""
length: 1m58.395624448s
settle: 4m
required: 0
messages: true
frame_ops: 2
ahead_ops: 1
mixed: 69
labels: 28
timing: {}
nodes:
  - {core: core-1, drift: -14ppm}
  - {core: core-2, drift: -3.25ppm}
  - {core: core-3, drift: 49.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 25.75ppm}
  - {edge: edge-2, spaces: ["*"], drift: 15.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -33ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -27ppm, ntp: true}
  - {edge: edge-5, drift: -6.5ppm, ntp: true}
links:
  default: {delay: 2.149502ms, jitter: 2.014819ms, loss: 9.843337355336738%}
  between:
    - {nodes: [edge-4], direction: to, delay: 127.728189ms, jitter: 4.272202ms, loss: 14.778376751768646%}
    - {nodes: [edge-3], direction: to, delay: 27.855373ms, jitter: 24.516759ms, loss: 12.558200922089055%}
time: {poll: 10.857308359s, servers: [{name: ntp-1, delay: 4.059139ms, jitter: 1.435185ms, loss: 28.96413808392054%, conduct: lying, by: -7h54m30.830578862s, for: 22.704520281s}, {name: ntp-3, delay: 7.138408ms, jitter: 5.96461ms, conduct: lying, by: -7h54m30.830578862s, for: 22.704520281s}, {name: ntp-4, delay: 92.167996ms, jitter: 32.178813ms, conduct: lying, by: -7h54m30.830578862s, for: 22.704520281s}, {name: ntp-2, delay: 73.82036ms, jitter: 2.253751ms, loss: 17.325147539495536%, conduct: lying, by: -7h54m30.830578862s, for: 22.704520281s}, {name: ntp-5, delay: 7.092488ms, jitter: 6.318907ms, loss: 29.54239996953428%, conduct: lying, by: -7h54m30.830578862s, for: 22.704520281s}]}
workload: {clients: 4, sessions: 1, every: 871.541646ms, batch: 1, spaces: [default, store-42], roam: 5.9694484957563826%, same: 63.67990971018843%, keyed: 69.31932881791617%, if_match: 22.164982934373767%, core: 29.564598568151507%, after: 100%, mix: {open: 3, append: 50, edit: 5, erase: 1, read: 12, changes: 1}, nodes: [edge-1]}
faults:
  - {at: 13.117910277s, for: 46.2710257s, clone: {nodes: [edge-1], ago: 1.2534214s}}
  - {at: 13.117910277s, for: 1m6.2710257s, slow_disk: {nodes: [edge-1], by: 1.607112084s}}
  - {at: 22.704520281s, for: 1m35.691104167s, partition: {nodes: [edge-3]}}
  - {at: 23.412668909s, for: 32.425606618s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 33.439052863s, for: 35.642395539s, clone: {nodes: [edge-1], ago: 1.927642755s}}
  - {at: 33.439052863s, for: 55.642395539s, slow_disk: {nodes: [edge-1], by: 3.425615306s}}
  - {at: 36.893388922s, for: 47.14698617s, wipe: {nodes: [edge-5], ago: 29.615969131s}}
  - {at: 42.470763998s, for: 25.436039694s, partition: {nodes: [core-3, edge-4, edge-5], direction: to}}
  - {at: 1m12.647818001s, permanent: true, revoke: {nodes: [edge-2], from: [core-1]}}
  - {at: 1m25.836389053s, for: 8.397158365s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 1m34.159671433s, for: 5.228808918s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 1m54.276305798s, for: 33.777946531s, clog: {nodes: [core-3, edge-3, edge-4, edge-5], from: [edge-5], direction: from}}
expect: {converge: true}
