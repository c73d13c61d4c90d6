# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 28.388458424s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -7.5ppm}
  - {core: core-2, drift: 36.25ppm}
  - {core: core-3, drift: 16.75ppm}
  - {edge: edge-1, drift: 42.25ppm}
  - {edge: edge-2, drift: -34.5ppm, compress: true}
  - {edge: edge-3, drift: -48.25ppm, clock: -15h12m20.92572325s, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: 25.5ppm, compress: true}
  - {edge: edge-5, drift: 15.25ppm, ntp: true}
links:
  default: {delay: 16.377607ms, jitter: 935.163µs, corrupt: 0.13659952111571263%}
  between:
    - {nodes: [edge-5], direction: from, delay: 450.195634ms, jitter: 330.252953ms, loss: 2.0017492333482434%, corrupt: 0%}
time: {poll: 1.139348477s, servers: [{name: ntp-1, delay: 1.033133ms, jitter: 107.17µs, loss: 7.484982512176978%, conduct: lying, by: 2h39m44.571076488s, from: 9.779206015s, for: 34.396530571s}, {name: ntp-2, delay: 1.167305ms, jitter: 471.949µs, loss: 21.577058046273814%}, {name: ntp-3, delay: 98.767869ms, jitter: 11.727997ms, loss: 20.307545076825825%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns}
  - {at: 23.575635ms, client: c5, node: edge-1, erase: s0, space: default, target: 1, core: true}
  - {at: 274.109879ms, client: c3, node: edge-4, append: s0, space: default, target: 1, batch: 1, core: true, keyed: true, retries: [{after: 5.855s}]}
  - {at: 318.260548ms, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 2}
  - {at: 527.853613ms, client: c4, node: edge-5, append: s0, space: default, target: 1, batch: 2}
  - {at: 1.155391136s, client: c4, node: edge-5, append: s0, space: default, target: 3, batch: 2}
  - {at: 1.347647301s, client: c1, node: edge-2, append: s0, space: default, target: 4, batch: 2}
  - {at: 1.730925224s, client: c4, node: edge-5, insert: s2, space: default, target: 7, core: true}
  - {at: 1.750423127s, client: c2, node: edge-3, open: o0, space: default, target: 1, order: chat}
  - {at: 2.202601573s, client: c5, node: edge-1, append: s1, space: default, target: 6, batch: 1}
  - {at: 2.437821341s, client: c6, node: edge-2, append: s2, space: default, target: 7, batch: 1}
  - {at: 2.822082438s, client: c2, node: edge-3, append: s3, space: default, target: 5, batch: 2}
  - {at: 2.898449302s, client: c4, node: edge-5, redact: s0, space: default}
  - {at: 3.016959114s, client: c0, node: edge-4, append: s3, space: default, target: 6, batch: 1}
  - {at: 3.370410605s, client: c4, node: edge-5, append: s1, space: default, target: 7, batch: 1}
  - {at: 4.30504482s, client: c5, node: edge-1, append: s0, space: default, target: 6, batch: 2}
  - {at: 4.851341729s, client: c3, node: edge-4, append: s1, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 7.364s}, {after: 8.955s, node: edge-5}]}
  - {at: 5.328207907s, client: c3, node: edge-4, erase: o1, space: default, target: 5}
  - {at: 5.406247152s, client: c6, node: edge-2, append: s4, space: default, target: 7, batch: 1}
  - {at: 5.555458366s, client: c4, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 6.022647872s, client: c0, node: edge-4, patch: s4, space: default, target: 4}
  - {at: 6.175886215s, client: c2, node: edge-4, patch: s3, space: default, target: 2}
  - {at: 6.238292916s, client: c3, node: edge-5, patch: s3, space: default}
  - {at: 7.043220594s, client: c0, node: edge-4, append: s1, space: default, target: 1, batch: 1, core: true}
  - {at: 7.380885304s, client: c0, node: edge-4, append: s1, space: default, target: 6, batch: 1, core: true, keyed: true}
  - {at: 7.46722194s, client: c3, node: edge-5, patch: s0, space: default, target: 4}
  - {at: 7.944999367s, client: c5, node: edge-1, append: s2, space: default, target: 6, batch: 1}
  - {at: 8.112885529s, client: c2, node: edge-4, patch: s0, space: default}
  - {at: 8.168052367s, client: c4, node: edge-5, append: s4, space: default, target: 3, batch: 2}
  - {at: 8.241380681s, client: c1, node: edge-2, read: s0, space: default, target: 2}
  - {at: 8.411514267s, client: c0, node: edge-4, append: s0, space: default, target: 4, batch: 1}
  - {at: 8.502402599s, client: c0, node: edge-4, erase: s2, space: default, target: 2, keyed: true}
  - {at: 12.633705912s, client: c1, node: edge-2, read: s2, space: default, target: 5, core: true}
  - {at: 12.693159154s, client: c2, node: edge-4, add: s2, space: default, target: 1, core: true}
  - {at: 12.762273345s, client: c0, node: edge-4, append: s0, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 342ms, always: true}]}
  - {at: 12.826935941s, client: c3, node: edge-1, patch: s3, space: default, target: 7}
  - {at: 13.008998479s, client: c6, node: edge-2, append: s0, space: default, target: 3, batch: 2}
  - {at: 13.097079458s, client: c5, node: edge-5, patch: s0, space: default}
  - {at: 13.148220409s, client: c5, node: edge-5, append: s4, space: default, target: 5, batch: 1}
  - {at: 13.31208823s, client: c3, node: edge-1, redact: s0, space: default, target: 4}
  - {at: 13.319902077s, client: c6, node: edge-1, patch: s0, space: default, target: 4, core: true, if_match: true}
  - {at: 13.676861456s, client: c1, node: edge-5, append: s1, space: default, target: 1, batch: 2}
  - {at: 13.794513109s, client: c2, node: edge-4, append: s0, space: default, target: 3, batch: 2, core: true}
  - {at: 13.795703378s, client: c1, node: edge-3, append: s3, space: default, target: 3, batch: 2, core: true}
  - {at: 14.223237008s, client: c4, node: edge-5, insert: s0, space: default, target: 5}
  - {at: 14.387465838s, client: c6, node: edge-3, read: s0, space: default, target: 1}
  - {at: 14.780200506s, client: c1, node: edge-3, move: s0, space: default, target: 2, core: true, to: reopened}
  - {at: 14.9932801s, client: c5, node: edge-5, append: s2, space: default, batch: 2}
  - {at: 15.170796028s, client: c5, node: edge-5, erase: s3, space: default, target: 4, core: true, keyed: true}
  - {at: 15.223027028s, client: c1, node: edge-3, read: o0, space: default, target: 3}
  - {at: 15.233213885s, client: c0, node: edge-4, append: s3, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 5.389s}]}
  - {at: 15.299802757s, client: c1, node: edge-4, add: s0, space: default, target: 1, keyed: true, retries: [{after: 4.284s}]}
  - {at: 15.504887942s, client: c1, node: edge-5, append: o2, space: default, target: 4, batch: 1}
  - {at: 16.027376218s, client: c4, node: edge-5, append: s1, space: default, target: 1, batch: 2, core: true}
  - {at: 16.134659147s, client: c6, node: edge-3, append: s2, space: default, target: 3, batch: 1}
  - {at: 17.708700412s, client: c0, node: edge-4, erase: s2, space: default, target: 2}
  - {at: 17.803535142s, client: c0, node: edge-4, erase: s0, space: default, target: 4}
  - {at: 18.068682633s, client: c2, node: edge-4, patch: s0, space: default, target: 7}
  - {at: 18.073833997s, client: c5, node: edge-5, append: s0, space: default, target: 4, batch: 1}
  - {at: 18.11296625s, client: c1, node: edge-5, patch: s2, space: default, target: 7}
  - {at: 18.147172239s, client: c3, node: edge-1, append: s1, space: default, target: 3, batch: 2, core: true}
  - {at: 18.241788277s, client: c0, node: edge-4, append: s3, space: default, batch: 1}
  - {at: 19.394650967s, client: c1, node: edge-5, open: s1, space: default, target: 7, order: turns}
  - {at: 19.458680502s, client: c3, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 20.173560361s, client: c0, node: edge-4, append: s0, space: default, target: 7, batch: 2}
  - {at: 20.409885773s, client: c2, node: edge-4, patch: s4, space: default, target: 2, core: true}
  - {at: 21.001595166s, client: c2, node: edge-4, append: s0, space: default, target: 2, batch: 1}
  - {at: 21.392662262s, client: c4, node: edge-5, read: s1, space: default}
  - {at: 21.709767117s, client: c4, node: edge-5, append: s0, space: default, target: 2, batch: 2}
  - {at: 21.753436823s, client: c0, node: edge-4, read: s4, space: default, target: 1}
  - {at: 21.805511084s, client: c2, node: edge-4, append: s0, space: default, target: 7, batch: 1}
  - {at: 21.880323943s, client: c4, node: edge-5, append: o2, space: default, target: 2, batch: 1}
  - {at: 21.895785334s, client: c4, node: edge-5, open: o0, space: default, target: 4, core: true, keyed: true, order: turns, retries: [{after: 9.036s, node: edge-2}, {after: 15.111s}]}
  - {at: 22.231531114s, client: c1, node: edge-5, append: s4, space: default, target: 1, batch: 1}
  - {at: 22.294839091s, client: c5, node: edge-5, erase: s1, space: default, target: 5}
  - {at: 22.304579123s, client: c5, node: edge-5, append: s1, space: default, batch: 1}
  - {at: 22.969245847s, client: c3, node: edge-1, append: s0, space: default, target: 6, batch: 2}
  - {at: 23.071817779s, client: c4, node: edge-5, append: s2, space: default, target: 1, batch: 2}
  - {at: 23.088132551s, client: c2, node: edge-4, add: s0, space: default, target: 2}
  - {at: 23.337750111s, client: c0, node: edge-4, append: s3, space: default, target: 6, batch: 1}
  - {at: 23.913753526s, client: c4, node: edge-5, read: s0, space: default, target: 6, core: true}
  - {at: 23.93731522s, client: c4, node: edge-5, append: s1, space: default, target: 7, batch: 1}
  - {at: 24.736862273s, client: c2, node: edge-4, append: s1, space: default, target: 4, batch: 1}
  - {at: 24.890945432s, client: c5, node: edge-2, append: s1, space: default, target: 3, batch: 2}
  - {at: 25.224653838s, client: c2, node: edge-4, read: s0, space: default, target: 4}
  - {at: 25.458654582s, client: c0, node: edge-5, append: s0, space: default, target: 3, batch: 1}
  - {at: 25.507603811s, client: c6, node: edge-3, append: s2, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 615ms, node: edge-3}]}
  - {at: 25.550513814s, client: c2, node: edge-4, append: s4, space: default, target: 4, batch: 1, core: true}
  - {at: 25.824307377s, client: c1, node: edge-5, patch: s1, space: default, target: 7}
  - {at: 25.832665024s, client: c1, node: edge-5, add: s0, space: default, target: 3}
faults:
  - {at: 4.848005528s, for: 22.486477499s, crash: {nodes: [edge-3]}}
  - {at: 9.643271254s, for: 3.296918272s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 11.460835182s, for: 21.336282124s, crash: {nodes: [edge-1]}}
  - {at: 15.127285379s, for: 10.090170545s, stop: {nodes: [core-1]}}
  - {at: 21.403826849s, for: 17.927021257s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 21.798046446s, for: 5.824853149s, bit_flip: {nodes: [core-3], class: any}}
  - {at: 23.968615587s, for: 17.289513655s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 24.352882514s, for: 635.889588ms, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 25.96557709s, for: 17.136370536s, bit_flip: {nodes: [edge-5], class: op}}
expect: {converge: true}
