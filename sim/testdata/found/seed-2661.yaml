# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m21.888330739s
settle: 4m
required: 0
messages: true
budget: 2
timing: {}
nodes:
  - {core: core-1, drift: -7.25ppm}
  - {core: core-2, drift: 49ppm}
  - {core: core-3, drift: -11.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -12ppm, ntp: true, join: 37.697391173s}
  - {edge: edge-3, drift: 15ppm, join: 24.396379027s}
  - {edge: edge-4, spaces: ["*"], drift: 34.5ppm}
  - {edge: edge-5, spaces: ["*"], drift: -45.25ppm, clock: -145.162373ms}
links:
  default: {delay: 73.289053ms, jitter: 31.894707ms, loss: 4.280136770392426%}
time: {poll: 11.991607408s, servers: [{name: ntp-1, delay: 1.142617ms, jitter: 1.019915ms, loss: 13.004414530518654%}, {name: ntp-2, delay: 99.947411ms, jitter: 95.427924ms, loss: 29.363834427390856%}, {name: ntp-3, delay: 89.8513ms, jitter: 27.364632ms}, {name: ntp-4, delay: 26.115357ms, jitter: 22.507955ms}, {name: ntp-5, delay: 85.977759ms, jitter: 15.075371ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 7.947558902s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 7.947558902s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns, ttl: 7.947558902s}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns, ttl: 7.947558902s}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat, ttl: 7.947558902s}
  - {at: 6ms, client: opener, node: edge-4, open: s5, space: store-42, keyed: true, order: chat, ttl: 7.947558902s}
  - {at: 342.651734ms, client: c3, node: core-2, append: o0, space: store-42, target: 1, batch: 1}
  - {at: 1.74458329s, client: c5, node: core-3, insert: s0, space: store-42, target: 1}
  - {at: 4.401311341s, client: c5, node: core-3, patch: o1, space: store-42, target: 4, keyed: true}
  - {at: 5.043131316s, client: c2, node: core-2, read: s0, space: default, target: 2}
  - {at: 7.88655883s, client: c0, node: core-1, append: s0, space: default, target: 3, batch: 2}
  - {at: 9.355831278s, client: c5, node: core-3, patch: s0, space: store-42, target: 2}
  - {at: 12.821937455s, client: c2, node: core-2, patch: s0, space: default, target: 1, if_match: true}
  - {at: 16.689424742s, client: c5, node: core-3, append: s0, space: store-42, target: 6, batch: 1}
  - {at: 23.342299532s, client: c3, node: core-2, append: o0, space: store-42, target: 3, batch: 1}
  - {at: 23.519965846s, client: c0, node: core-3, append: s0, space: default, target: 5, batch: 1}
  - {at: 24.701612423s, client: c1, node: core-1, append: s0, space: store-42, batch: 3}
  - {at: 24.800752292s, client: c0, node: core-3, append: s0, space: default, target: 3}
  - {at: 24.88755888s, client: c2, node: core-1, append: o1, space: default, target: 4, batch: 1}
  - {at: 25.105541422s, client: c5, node: core-2, append: s3, space: store-42, target: 7, batch: 1}
  - {at: 25.902868046s, client: c2, node: core-1, append: s0, space: default, target: 3}
  - {at: 26.622148211s, client: c0, node: core-3, patch: s0, space: default, target: 7}
  - {at: 26.861334147s, client: c1, node: edge-4, patch: s0, space: store-42, target: 4, keyed: true, if_match: true}
  - {at: 27.109934211s, client: c0, node: core-3, patch: s0, space: default}
  - {at: 32.787236218s, client: c0, node: core-3, patch: o2, space: default}
  - {at: 33.159829567s, client: c4, node: core-1, append: o2, space: default, target: 1}
  - {at: 33.478104607s, client: c1, node: edge-4, append: s0, space: store-42, target: 4}
  - {at: 35.401017673s, client: c1, node: edge-4, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 35.462003349s, client: c5, node: core-2, read: s0, space: store-42, target: 6}
  - {at: 37.902806274s, client: c0, node: core-3, append: s0, space: default, target: 1, batch: 1}
  - {at: 40.061322192s, client: c5, node: core-2, append: o2, space: store-42, target: 2, batch: 1}
  - {at: 41.822425976s, client: c1, node: edge-1, insert: s0, space: store-42, target: 2}
  - {at: 44.456264879s, client: c5, node: core-2, append: s0, space: store-42}
  - {at: 45.480401476s, client: c2, node: core-1, append: s0, space: default, target: 6}
  - {at: 45.603883145s, client: c1, node: edge-1, open: o2, space: store-42, keyed: true, order: chat, ttl: 7.947558902s, retries: [{after: 12.721s, always: true}]}
  - {at: 46.381967558s, client: c4, node: edge-1, patch: s0, space: default, target: 2, if_match: true}
  - {at: 47.426999265s, client: c5, node: core-2, append: s0, space: store-42}
  - {at: 49.091064217s, client: c1, node: edge-1, remove: s0, space: store-42, target: 6}
  - {at: 51.433459013s, client: c4, node: edge-1, insert: s0, space: default, keyed: true}
  - {at: 52.224099108s, client: c3, node: edge-1, append: s0, space: store-42, keyed: true}
  - {at: 52.863409906s, client: c5, node: edge-1, insert: o0, space: store-42, target: 3, keyed: true}
  - {at: 53.261756791s, client: c0, node: core-2, append: s0, space: default, batch: 1}
  - {at: 54.869332037s, client: c3, node: edge-1, append: s0, space: store-42, target: 6}
  - {at: 55.045621515s, client: c2, node: core-1, append: s0, space: default, target: 1}
  - {at: 55.492730239s, client: c3, node: edge-1, append: s0, space: store-42, target: 1}
  - {at: 55.675060101s, client: c4, node: edge-1, append: s0, space: default, target: 6}
  - {at: 57.194091518s, client: c3, node: edge-1, erase: s0, space: store-42, target: 6}
  - {at: 59.7899674s, client: c3, node: edge-4, patch: s0, space: store-42}
  - {at: 1m1.126644084s, client: c3, node: edge-4, append: s2, space: store-42, target: 4}
  - {at: 1m2.221314301s, client: c3, node: edge-4, append: s0, space: store-42, target: 7, keyed: true}
  - {at: 1m2.830606045s, client: c1, node: edge-1, move: s0, space: store-42, target: 3, to: reopened}
  - {at: 1m3.999033339s, client: c3, node: edge-4, append: s0, space: store-42, target: 6}
  - {at: 1m7.3842558s, client: c1, node: edge-1, append: s0, space: store-42, target: 7}
  - {at: 1m7.770549516s, client: c1, node: edge-1, patch: s0, space: store-42, target: 2}
  - {at: 1m9.972298764s, client: c1, node: edge-1, append: s0, space: store-42, target: 2}
  - {at: 1m21.459332981s, client: c1, node: core-3, read: s0, space: store-42, target: 6}
faults:
  - {at: 14.121883976s, for: 916.149529ms, crash: {nodes: [edge-5]}}
  - {at: 47.109152349s, for: 41.099937063s, partition: {nodes: [core-1, core-3, edge-3, edge-4, edge-5], from: [edge-5], direction: from}}
  - {at: 47.676866055s, for: 4.256093984s, disk_full: {nodes: [core-1]}}
  - {at: 51.030569923s, for: 1.763249078s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-4, edge-5], from: [edge-1]}}
  - {at: 58.158380987s, for: 8.503729754s, crash: {nodes: [core-1]}}
  - {at: 1m2.237560319s, for: 1s, stream_away: {}}
  - {at: 1m2.237560319s, for: 1.431437504s, wipe: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
