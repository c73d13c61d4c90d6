# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 19.892341044s
settle: 4m
required: 0
messages: true
spread_leaders: true
ahead_ops: 1
erase_within: 14.456527382s
mixed: 37
timing: {}
nodes:
  - {core: core-3, drift: 16.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 15ppm}
links:
  default: {delay: 55.212058ms, jitter: 1.768309ms}
time: {poll: 2.760426188s, servers: [{name: ntp-1, delay: 48.889683ms, jitter: 19.697432ms, loss: 16.638647624683084%, conduct: lying, by: 61.177856ms, from: 19.367412ms, for: 2.272752657s}, {name: ntp-2, delay: 42.387514ms, jitter: 42.387514ms, conduct: mute, from: 3.957368866s, for: 10.802786064s}, {name: ntp-3, delay: 82.324694ms, jitter: 82.324694ms, conduct: mute, from: 19.012292834s, for: 15.658018894s}, {name: ntp-4, delay: 16.719203ms, jitter: 2.100937ms, conduct: mute, from: 2.269230902s, for: 19.063606694s}]}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-3, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-3, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 105.157911ms, client: c2, node: edge-3, append: s0, space: default, target: 7, batch: 2, after: true}
  - {at: 382.040811ms, client: c1, node: edge-3, append: s1, space: store-42, target: 4, batch: 3, keyed: true, retries: [{after: 8.18s, always: true}]}
  - {at: 604.533033ms, client: c1, node: edge-3, append: s0, space: store-42, target: 6, batch: 3, after: true}
  - {at: 636.945391ms, client: c1, node: edge-3, add: s1, space: store-42, target: 4}
  - {at: 712.429486ms, client: c0, node: edge-3, append: s0, space: default, target: 4, batch: 1, reply: true}
  - {at: 827.362235ms, client: c3, node: edge-3, append: s0, space: store-42, target: 4, batch: 2, core: true}
  - {at: 1.184401165s, client: c1, node: edge-3, append: s0, space: store-42, target: 4, batch: 1, keyed: true, retries: [{after: 8.605s, node: edge-3, always: true}, {after: 13.259s}]}
  - {at: 1.397660781s, client: c3, node: edge-3, append: s0, space: store-42, target: 7, batch: 3, reply: true, after: true, core: true}
  - {at: 1.896751761s, client: c1, node: edge-3, append: s0, space: store-42, target: 4, batch: 2, after: true}
  - {at: 2.407561566s, client: c2, node: edge-3, append: s1, space: default, target: 5, batch: 3, keyed: true}
  - {at: 2.430442327s, client: c1, node: edge-3, append: s0, space: store-42, target: 4, batch: 2, keyed: true, retries: [{after: 6.818s}, {after: 15.461s}]}
  - {at: 2.526445525s, client: c0, node: edge-3, read: s0, space: default}
  - {at: 2.900983419s, client: c0, node: edge-3, read: s0, space: default, target: 1}
  - {at: 3.55588347s, client: c2, node: edge-3, append: s1, space: default, target: 2, batch: 3, after: true, keyed: true}
  - {at: 3.979539321s, client: c0, node: edge-3, append: s3, space: default, target: 5, batch: 1, after: true}
  - {at: 4.076543985s, client: c3, node: edge-3, append: s1, space: store-42, target: 3, batch: 1, after: true}
  - {at: 4.339168763s, client: c3, node: edge-3, read: s0, space: store-42, target: 4, keyed: true}
  - {at: 4.576019151s, client: c1, node: edge-3, redact: s0, space: store-42, target: 7}
  - {at: 4.793910427s, client: c0, node: edge-3, append: s1, space: default, batch: 3, reply: true, after: true}
  - {at: 4.970580756s, client: c1, node: edge-3, append: s0, space: store-42, target: 6, batch: 2, core: true}
  - {at: 5.334853964s, client: c1, node: edge-3, append: s0, space: store-42, target: 6, batch: 3, keyed: true, retries: [{after: 7.041s}, {after: 9.525s}]}
  - {at: 5.418946385s, client: c2, node: edge-3, insert: s0, space: default, target: 6}
  - {at: 5.500245772s, client: c2, node: edge-3, add: s0, space: default, target: 3, keyed: true}
  - {at: 5.571296159s, client: c1, node: edge-3, read: s1, space: store-42, target: 7, core: true}
  - {at: 5.901888692s, client: c0, node: edge-3, append: s0, space: default, target: 8, batch: 2, reply: true, core: true, keyed: true, retries: [{after: 4.754s}, {after: 9.808s, node: edge-3, always: true}]}
  - {at: 6.089994484s, client: c2, node: edge-3, redact: s2, space: default, target: 1}
  - {at: 6.177920828s, client: c2, node: edge-3, move: s0, space: default, target: 7, to: ended}
  - {at: 6.347920503s, client: c3, node: edge-3, append: s0, space: store-42, target: 6, batch: 3, reply: true, keyed: true, retries: [{after: 6.543s, node: edge-3}, {after: 7.841s, node: edge-3, always: true}]}
  - {at: 6.609306374s, client: c3, node: edge-3, read: s0, space: store-42, target: 4, core: true}
  - {at: 6.609315618s, client: c2, node: edge-3, append: s1, space: default, target: 5, batch: 2, after: true}
  - {at: 6.617582657s, client: c1, node: edge-3, read: s0, space: store-42, target: 4}
  - {at: 6.862595302s, client: c2, node: edge-3, add: s0, space: default, target: 2}
  - {at: 7.084718057s, client: c0, node: edge-3, append: s0, space: default, target: 4, batch: 2, reply: true, core: true}
  - {at: 7.200638786s, client: c1, node: edge-3, read: s0, space: store-42, core: true, keyed: true}
  - {at: 7.305665743s, client: c0, node: edge-3, insert: s1, space: default, target: 2}
  - {at: 7.58444962s, client: c2, node: edge-3, redact: s1, space: default, target: 6, keyed: true}
  - {at: 7.831598222s, client: c1, node: edge-3, append: s3, space: store-42, target: 2, batch: 2, reply: true, after: true}
  - {at: 8.120276553s, client: c3, node: edge-3, append: s0, space: store-42, target: 2, batch: 2, after: true, core: true}
  - {at: 8.312685975s, client: c1, node: edge-3, append: s0, space: store-42, target: 6, batch: 1, reply: true, after: true}
  - {at: 8.465239423s, client: c3, node: edge-3, append: s0, space: store-42, target: 5, batch: 3, after: true}
  - {at: 8.466910672s, client: c0, node: edge-3, append: s0, space: default, target: 2, batch: 3}
  - {at: 8.55168556s, client: c1, node: edge-3, append: s0, space: store-42, target: 2, batch: 1, after: true}
  - {at: 8.801595375s, client: c3, node: edge-3, read: s0, space: store-42, target: 2}
  - {at: 9.033545406s, client: c2, node: edge-3, append: s0, space: default, target: 8, batch: 1, reply: true}
  - {at: 9.216993737s, client: c1, node: edge-3, append: s0, space: store-42, target: 9, batch: 1, reply: true, after: true, core: true}
  - {at: 9.6232267s, client: c2, node: edge-3, append: s0, space: default, target: 3, batch: 2, core: true}
  - {at: 9.914211293s, client: c1, node: edge-3, append: s0, space: store-42, batch: 3, after: true}
  - {at: 10.032736557s, client: c0, node: edge-3, redact: s0, space: default, target: 7}
  - {at: 10.063581039s, client: c3, node: edge-3, read: s0, space: store-42, target: 1, core: true}
  - {at: 10.145794181s, client: c2, node: edge-3, read: s0, space: default}
  - {at: 10.294438387s, client: c2, node: edge-3, append: s1, space: default, batch: 1, core: true, keyed: true, retries: [{after: 7.495s, node: edge-3, always: true}, {after: 11.473s, always: true}]}
  - {at: 10.326924385s, client: c3, node: edge-3, append: s0, space: store-42, target: 3, batch: 3, reply: true, after: true}
  - {at: 10.588382335s, client: c3, node: edge-3, append: s0, space: store-42, target: 2, batch: 1, reply: true, after: true}
  - {at: 10.63101139s, client: c0, node: edge-3, append: s0, space: default, target: 2, batch: 1, reply: true, after: true}
  - {at: 10.721546713s, client: c0, node: edge-3, append: s0, space: default, target: 2, batch: 2, after: true, core: true, keyed: true}
  - {at: 10.752448032s, client: c0, node: edge-3, read: s0, space: default, target: 2, keyed: true}
  - {at: 11.127835629s, client: c3, node: edge-3, insert: s0, space: store-42, target: 7}
  - {at: 11.160230002s, client: c1, node: edge-3, add: s3, space: store-42, target: 7, core: true}
  - {at: 11.205671446s, client: c3, node: edge-3, append: s0, space: store-42, target: 6, batch: 1, reply: true, core: true}
  - {at: 11.281392923s, client: c3, node: edge-3, read: s0, space: store-42, target: 4, core: true}
  - {at: 12.126493932s, client: c1, node: edge-3, append: s1, space: store-42, target: 1, batch: 3, reply: true, core: true}
  - {at: 12.524554264s, client: c2, node: edge-3, append: s1, space: default, target: 6, batch: 2, reply: true, core: true, keyed: true, retries: [{after: 169ms}, {after: 5.869s}]}
  - {at: 12.906097767s, client: c3, node: edge-3, redact: s1, space: store-42, target: 2}
  - {at: 12.965426212s, client: c1, node: edge-3, append: s1, space: store-42, target: 9, batch: 3, reply: true}
  - {at: 13.881179042s, client: c2, node: edge-3, move: s2, space: default, target: 3, core: true, to: active}
  - {at: 14.018029189s, client: c2, node: edge-3, move: s0, space: default, target: 4, core: true, to: reopened}
  - {at: 14.487712159s, client: c1, node: edge-3, read: s1, space: store-42, target: 6}
  - {at: 14.652730114s, client: c1, node: edge-3, append: s0, space: store-42, target: 3, batch: 1, after: true, core: true}
  - {at: 14.656067048s, client: c2, node: edge-3, redact: s0, space: default, target: 3, core: true, keyed: true, retries: [{after: 1.626s}]}
  - {at: 15.132488706s, client: c2, node: edge-3, append: s0, space: default, target: 5, batch: 2, core: true}
  - {at: 15.183107857s, client: c1, node: edge-3, add: s0, space: store-42, target: 3}
  - {at: 15.340845992s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 3, reply: true, after: true, keyed: true}
  - {at: 15.427999285s, client: c1, node: edge-3, append: s0, space: store-42, target: 2, batch: 1, reply: true}
  - {at: 16.268562964s, client: c1, node: edge-3, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 16.312272748s, client: c2, node: edge-3, append: s3, space: default, target: 5, batch: 2, after: true}
  - {at: 16.364327779s, client: c0, node: edge-3, insert: s0, space: default, target: 2, core: true}
  - {at: 16.520558417s, client: c2, node: edge-3, read: s0, space: default, target: 6, keyed: true}
  - {at: 16.522623552s, client: c3, node: edge-3, append: s0, space: store-42, target: 7, batch: 1, reply: true}
  - {at: 16.669090712s, client: c3, node: edge-3, redact: s0, space: store-42, target: 7}
  - {at: 17.004681835s, client: c1, node: edge-3, add: s2, space: store-42, target: 6}
  - {at: 17.260899334s, client: c0, node: edge-3, append: s0, space: default, target: 8, batch: 1, reply: true}
  - {at: 17.620564128s, client: c2, node: edge-3, append: s0, space: default, target: 3, batch: 1, after: true}
  - {at: 17.713986278s, client: c0, node: edge-3, append: s0, space: default, batch: 1}
  - {at: 18.903725298s, client: c3, node: edge-3, append: s0, space: store-42, target: 6, batch: 2}
  - {at: 18.953288544s, client: c1, node: edge-3, insert: s1, space: store-42, target: 3, core: true}
  - {at: 19.820077481s, client: c1, node: edge-3, append: s3, space: store-42, target: 1, batch: 2, core: true}
faults:
  - {at: 5.209569569s, for: 25.981833202s, clone: {nodes: [edge-3], ago: 2.814332544s, silent: true, memory: true, no_rtc: true}}
  - {at: 5.209569569s, for: 9.276089895s, partition: {nodes: [edge-3]}}
expect: {converge: true}
