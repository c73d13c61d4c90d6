# Who was asked for the last op of a feed sent up all of it, and kept its author from writing on.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 21.676878716s
settle: 4m
required: 0
messages: true
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 17ppm}
  - {core: core-2, drift: 20ppm}
  - {core: core-3, drift: 33.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 17.5ppm, ntp: true, compress: true, site: yard}
  - {edge: edge-2, drift: -23ppm, site: yard}
  - {edge: edge-3, spaces: ["*"], drift: 17.5ppm, clock: -59.739348594s, site: yard}
  - {edge: edge-4, spaces: ["*"], drift: 47.75ppm, ntp: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -21.25ppm, ntp: true, join: 17.823347397s, site: shop}
links:
  default: {delay: 134.404423ms, jitter: 45.564641ms, reorder: 8.571418925632919%}
time: {poll: 1.124644702s, servers: [{name: ntp-1, delay: 22.12731ms, jitter: 2.523849ms, conduct: lying, by: -38.500804ms}, {name: ntp-3, delay: 25.340825ms, jitter: 3.336051ms}, {name: ntp-2, delay: 27.907828ms, jitter: 27.907828ms, loss: 21.008515847691273%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns}
  - {at: 8.430686467s, client: c0, node: edge-4, append: s3, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 4.597s, node: edge-4, always: true}]}
  - {at: 10.398032691s, client: c0, node: edge-4, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 12.259052629s, client: c1, node: edge-2, append: s1, space: default, target: 4, batch: 1, keyed: true, retries: [{after: 8.853s}, {after: 12.512s, always: true}]}
  - {at: 17.101518505s, client: c1, node: edge-2, append: s2, space: default, target: 3, batch: 6, keyed: true, retries: [{after: 234ms}]}
  - {at: 20.405249548s, client: c1, node: edge-2, append: s0, space: default, target: 3, batch: 6, keyed: true}
  - {at: 21.046553513s, client: c0, node: edge-4, append: s4, space: default, target: 7, batch: 4, keyed: true}
faults:
  - {at: 538.479351ms, for: 2.438352492s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 582.131982ms, for: 3.579275542s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 3.45947683s, for: 1.652958336s, crash: {nodes: [edge-3]}}
  - {at: 6.693829422s, for: 10.253838914s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 8.429506156s, for: 5.763867451s, partition: {nodes: [core-2, core-3]}}
  - {at: 10.896341055s, for: 907.376385ms, partition: {nodes: [core-2, edge-1, edge-2, edge-5]}}
  - {at: 12.582803422s, for: 838.625096ms, crash: {nodes: [core-3]}}
  - {at: 16.617145404s, for: 15.465142979s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 16.878062984s, for: 965.245768ms, crash: {nodes: [edge-4]}}
  - {at: 17.486777511s, clock_step: {nodes: [core-3], by: -604h31m35.482721183s}}
  - {at: 19.642177162s, for: 5.70136055s, partition: {nodes: [core-1, edge-1, edge-3], direction: to}}
expect: {converge: true}
