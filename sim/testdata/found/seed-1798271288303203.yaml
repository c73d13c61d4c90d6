# Written by the simulator.
drawn: true
name: ""
shows: "An edge whose clock is behind uses a session, then gets an older op with a trusted time and restarts. It took that op for the last use and expired the session."
length: 1m29.723125853s
settle: 4m
required: 0
messages: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: 8.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -4.25ppm, compress: true, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -28.5ppm, clock: -15380h36m52.243588051s, site: shop}
links:
  default: {delay: 24.393711ms, jitter: 3.151082ms, loss: 9.660147970663463%, corrupt: 1.3818502479064942%}
time: {poll: 1.95201438s, servers: [{name: ntp-2, delay: 1.19582ms, jitter: 867.472µs, conduct: denying, from: 31.00138724s, for: 7.837498264s}, {name: ntp-5, delay: 1.255086ms, jitter: 1.072976ms, conduct: lying, by: 28.724556ms, from: 3.283662576s, for: 19.923914841s}, {name: ntp-1, delay: 20.169089ms, jitter: 3.445959ms}, {name: ntp-4, delay: 50.135784ms, jitter: 46.713701ms}, {name: ntp-3, delay: 11.84576ms, jitter: 5.385956ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 32.366155226s}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: default, keyed: true, order: turns, ttl: 32.366155226s}
  - {at: 4ms, client: opener, node: core-1, open: s3, space: default, keyed: true, order: turns, ttl: 32.366155226s}
  - {at: 4ms, client: opener, node: core-1, open: s3, space: store-42, keyed: true, order: turns, ttl: 32.366155226s}
  - {at: 2.467808963s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 2.728201908s, client: c3, node: edge-1, patch: s3, space: store-42, target: 1}
  - {at: 32.950659497s, client: c4, node: edge-2, patch: s1, space: default}
  - {at: 33.362044945s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 33.54836689s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 33.551418354s, client: c2, node: edge-1, move: s3, space: default, target: 2, keyed: true, to: active}
  - {at: 34.43123257s, client: c4, node: edge-2, append: s3, space: default, target: 7, keyed: true}
  - {at: 1m18.936989407s, client: c0, node: edge-2, patch: s3, space: default, target: 6, keyed: true}
faults:
  - {at: 35.254610045s, for: 44.860031948s, fsync_error: {nodes: [edge-1]}}
  - {at: 53.983566332s, for: 22.404938466s, crash: {nodes: [core-1]}}
  - {at: 1m1.465981166s, for: 36.02859372s, wipe: {nodes: [edge-2], ago: 59.485373536s, silent: true}}
  - {at: 1m9.439791678s, for: 629.726401ms, crash: {nodes: [edge-2]}}
  - {at: 1m21.242095659s, for: 4.396132975s, fsync_error: {nodes: [edge-2]}}
expect: {converge: true}
