# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m41.45866892s
settle: 4m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 46ppm}
  - {core: core-2, drift: 37.25ppm}
  - {core: core-3, drift: -24ppm}
  - {edge: edge-1, drift: -6.75ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -14.25ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 13.75ppm, ntp: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -13.5ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -27.5ppm, site: shop}
links:
  default: {delay: 10.657348ms, jitter: 6.206055ms, loss: 6.358053308496674%, burst: {enter: 0.7674320906649965%, leave: 32.493184011432974%, bad: 99.21168339234538%, good: 0%}, duplicate: 3.871991896462319%}
time: {poll: 1.491442044s, servers: [{name: ntp-1, delay: 6.535936ms, jitter: 482.077µs}, {name: ntp-2, delay: 96.359113ms, jitter: 29.006825ms}, {name: ntp-3, delay: 2.491227ms, jitter: 19.729µs}]}
workload: {clients: 5, sessions: 2, every: 4.01180418s, batch: 3, spaces: [default, store-42], roam: 8.907776347234414%, same: 46.76923334916454%, keyed: 70.46435784397826%, reuse: 15.107383227713625%, core: 42.81399597065413%, mix: {append: 50, edit: 5, add: 6, remove: 2, move: 3, erase: 0, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 5.484197339s, for: 29.842807738s, bit_flip: {nodes: [core-1], class: session}}
  - {at: 8.057822382s, for: 1.414179s, stop: {nodes: [edge-2]}}
  - {at: 26.626512544s, for: 6.417061384s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 30.896085109s, for: 2.17901262s, stop: {nodes: [edge-2]}}
  - {at: 31.950136533s, for: 1.50793669s, stop: {nodes: [edge-2]}}
  - {at: 41.184101285s, for: 4.254887232s, stream_away: {}}
  - {at: 59.916869495s, for: 1.064375299s, stop: {nodes: [edge-2]}}
  - {at: 1m3.039430106s, for: 23.630622305s, partition: {nodes: [core-1, core-2, edge-1, edge-5], direction: from}}
  - {at: 1m10.485934958s, for: 25.286790287s, partition: {nodes: [edge-1, edge-2, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m11.105925702s, trespass: {nodes: [edge-1]}}
  - {at: 1m23.568166279s, for: 3.368902506s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m24.368001978s, for: 13.802321554s, clog: {nodes: [core-1, core-2, edge-2, edge-3, edge-4, edge-5], from: [edge-2]}}
  - {at: 1m26.155077434s, for: 23.663310955s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 1m27.179050745s, for: 7.955288419s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-5], direction: to}}
  - {at: 1m38.621423541s, for: 16.549438295s, disk_reserve: {nodes: [edge-3]}}
  - {at: 1m39.257137951s, for: 108.247296ms, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4]}}
expect: {converge: true}
