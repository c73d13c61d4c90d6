# An edge that heals a fork has got later ops of its own from other nodes. They follow the other branch, and are not stored again.
drawn: true
name: ""
shows: ""
length: 18.880279137s
settle: 4m
required: 0
messages: true
small_limits: true
whole_spaces: true
retention: 3.914598964s
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: 26.75ppm}
  - {core: core-2, drift: -0.25ppm}
  - {core: core-3, drift: 48ppm}
  - {edge: edge-1, drift: 36.75ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -17.75ppm, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -13.75ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -38ppm, clock: 997.33428ms, join: 9.571889412s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 1.5ppm, join: 10.78695409s, compress: true, site: shop}
links:
  default: {delay: 1.093383ms, jitter: 916.122µs, corrupt: 1.5608449925685032%}
time: {poll: 1.323063646s, servers: [{name: ntp-2, delay: 11.03008ms, jitter: 10.819112ms, conduct: mute, from: 2.250026138s, for: 1.239561881s}, {name: ntp-1, delay: 58.509333ms, jitter: 28.780737ms}, {name: ntp-3, delay: 90.437353ms, jitter: 49.292702ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 271.486708ms, client: c6, node: edge-2, patch: s0, space: default, target: 5, keyed: true}
  - {at: 285.869988ms, client: c6, node: edge-2, append: s0, space: default, target: 5, batch: 3, core: true}
  - {at: 372.158844ms, client: c0, node: edge-2, append: s0, space: default, target: 3, batch: 1}
  - {at: 484.186444ms, client: c6, node: edge-2, patch: s0, space: default, target: 3, keyed: true}
  - {at: 1.119968334s, client: c5, node: edge-1, append: s0, space: default, target: 2, keyed: true}
  - {at: 1.269646902s, client: c6, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 1.804178772s, client: c2, node: edge-2, edit: s0, space: default, target: 2, keyed: true}
  - {at: 1.826022982s, client: c0, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 1.904513087s, client: c0, node: edge-2, append: s0, space: default, target: 2, keyed: true}
  - {at: 1.9319119s, client: c0, node: edge-2, patch: s0, space: default, keyed: true, if_match: true}
  - {at: 2.006913346s, client: c1, node: edge-2, open: o2, space: default, target: 6, keyed: true, order: chat}
  - {at: 4.299316772s, client: c0, node: edge-2, append: s0, space: default, target: 1, keyed: true}
  - {at: 7.716416979s, client: c2, node: edge-2, append: s0, space: default, keyed: true}
  - {at: 9.078286458s, client: c3, node: edge-4, open: s0, space: default, target: 2, keyed: true, order: turns, retries: [{after: 4.34s, node: edge-2, always: true}, {after: 5.987s}]}
  - {at: 11.395902717s, client: c0, node: edge-2, edit: s0, space: default, target: 4, keyed: true, retries: [{after: 6.442s}, {after: 14.399s}]}
  - {at: 13.093782433s, client: c3, node: edge-4, append: s0, space: default, target: 1, batch: 4, keyed: true, retries: [{after: 611ms, node: edge-2, always: true}, {after: 4.951s}]}
faults:
  - {at: 2.536342569s, for: 1.390865424s, stop: {nodes: [edge-2]}}
  - {at: 5.515167732s, for: 1.478444259s, stop: {nodes: [edge-2]}}
  - {at: 6.719204361s, for: 855.570666ms, crash: {nodes: [edge-3]}}
  - {at: 8.279188897s, for: 8.403423718s, partition: {nodes: [edge-2]}}
  - {at: 9.05130966s, for: 7.759543739s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 11.322997408s, for: 512.595928ms, restore: {nodes: [edge-2], ago: 14.4471516s, silent: true, memory: true, no_rtc: true}}
  - {at: 13.742518052s, for: 9.145905288s, crash: {nodes: [edge-2]}}
expect: {converge: true}
