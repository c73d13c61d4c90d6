# A store sends a receipt, and then deletes the space because another region has it. The checker did not count that receipt.
drawn: true
name: ""
shows: ""
length: 1m6.707629495s
settle: 8m
required: 0
messages: true
identities: true
spread_leaders: true
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-2, region: us}
links:
  default: {delay: 134.749322ms, jitter: 99.40856ms}
time: {poll: 2.811171557s, servers: [{name: ntp-3, delay: 3.387259ms, jitter: 103.613µs, loss: 20.657128582202453%, conduct: denying, from: 23.599950634s, for: 9.232945361s}, {name: ntp-1, delay: 70.934962ms, jitter: 27.117414ms}, {name: ntp-2, delay: 4.643736ms, jitter: 3.736154ms, loss: 21.63514511911596%}]}
place:
  - {spaces: "*", in: [eu, us]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 28.230443193s, spaces: store-42, in: [us]}
  - {at: 57.341821751s, spaces: store-42, in: [us]}
calls:
  - {at: 1ms, client: opener, node: eu-1, open: s0, space: patients, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: eu-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: eu-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: eu-2, open: s1, space: patients, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: eu-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: eu-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: eu-3, open: s2, space: patients, keyed: true, order: chat}
  - {at: 694.890765ms, client: c2, node: eu-1, append: s0, space: patients, target: 7, keyed: true}
faults:
  - {at: 37.652597939s, for: 10.56785757s, partition: {nodes: [eu-1, eu-2, eu-3], direction: from}}
  - {at: 48.736372836s, for: 11.633527056s, partition: {nodes: [eu-1]}}
expect: {converge: true}
