# The checker demanded an edit that was given up.
drawn: true
name: ""
shows: ""
length: 1m5.675081242s
settle: 4m
required: 0
messages: true
budget: 1
ahead_ops: 1
wide: 2
timing: {}
nodes:
  - {core: core-1, drift: -16.5ppm}
  - {core: core-3, drift: 16ppm}
  - {edge: edge-1, spaces: ["*"], drift: 33ppm, join: 23.828689632s}
  - {edge: edge-2, spaces: ["*"], drift: -18ppm, clock: -6887h26m14.859176269s, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 45.5ppm, join: 45.213995609s, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 30.25ppm, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 31.75ppm}
links:
  default: {delay: 7.091799ms, jitter: 6.968698ms, loss: 0.22956106265652476%, burst: {enter: 0.7052186103264788%, leave: 18.767458278230403%, bad: 71.5554757284129%, good: 0%}, duplicate: 11.468143399573644%, reorder: 2.5129635702374323%}
time: {poll: 1.087289906s, servers: [{name: ntp-1, delay: 71.199026ms, jitter: 49.416254ms, loss: 14.964934690102613%}, {name: ntp-2, delay: 1.520657ms, jitter: 1.418404ms}, {name: ntp-3, delay: 5.626502ms, jitter: 4.235242ms}]}
calls:
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 506.770895ms, client: c1, node: edge-2, append: s0, space: default, target: 1, batch: 1}
  - {at: 733.939291ms, client: c1, node: edge-2, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 10.405207952s, client: c1, node: edge-4, append: s1, space: default, target: 7, keyed: true}
  - {at: 14.200194545s, client: c1, node: edge-4, append: s3, space: default, batch: 1, keyed: true}
  - {at: 16.236236942s, client: c1, node: edge-4, patch: s0, space: default, keyed: true}
  - {at: 16.451956039s, client: c1, node: edge-4, patch: s0, space: default, target: 1}
  - {at: 22.236949394s, client: c1, node: edge-4, patch: s0, space: default, target: 3, keyed: true}
  - {at: 23.113520318s, client: c1, node: edge-5, patch: s1, space: default, target: 3, keyed: true}
  - {at: 33.09895236s, client: c1, node: edge-4, append: s0, space: default, target: 2, batch: 1}
  - {at: 37.176990483s, client: c1, node: edge-4, append: s0, space: default, target: 1, batch: 1, keyed: true}
  - {at: 37.443614062s, client: c1, node: edge-4, append: s0, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 4.456s, always: true}, {after: 13.271s, always: true}]}
  - {at: 38.688060502s, client: c1, node: edge-4, append: s3, space: default, keyed: true}
  - {at: 39.576375923s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 1}
  - {at: 41.521759554s, client: c0, node: edge-1, append: s0, space: default, target: 7, keyed: true}
  - {at: 42.017545313s, client: c1, node: edge-4, append: s2, space: default, target: 6, keyed: true}
  - {at: 42.54422243s, client: c1, node: edge-4, append: s0, space: default, target: 6, batch: 1}
  - {at: 43.030659664s, client: c1, node: edge-4, append: s0, space: default, target: 1, batch: 1, keyed: true}
  - {at: 43.192770219s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 1}
  - {at: 47.558488287s, client: c0, node: edge-5, append: s0, space: default, target: 4, keyed: true}
  - {at: 48.954836208s, client: c0, node: edge-5, append: o0, space: default, batch: 1}
  - {at: 52.180819583s, client: c1, node: edge-4, append: s0, space: default, target: 5, batch: 1}
  - {at: 52.759707147s, client: c1, node: edge-4, patch: s0, space: default, target: 1, keyed: true, if_match: true}
  - {at: 52.887274313s, client: c0, node: edge-5, edit: s1, space: default, target: 2, keyed: true}
  - {at: 54.978406031s, client: unlucky, node: edge-5, append: s0, space: default, keyed: true}
  - {at: 55.363609281s, client: c0, node: edge-5, append: s2, space: default, target: 3, keyed: true}
  - {at: 55.897729026s, client: c0, node: edge-5, append: s3, space: default, target: 5, batch: 1}
  - {at: 56.006310819s, client: c0, node: edge-5, append: s3, space: default, target: 2, keyed: true}
  - {at: 1m1.153096491s, client: c0, node: edge-5, edit: s1, space: default, target: 4, keyed: true}
faults:
  - {at: 35.687805149s, for: 16.494154566s, crash: {nodes: [edge-2]}}
  - {at: 1m1.980830353s, bit_flip: {nodes: [edge-5], class: unsent}}
expect: {converge: true}
