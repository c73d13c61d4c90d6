# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 24.319576063s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-3, drift: -9.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -19.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: 47ppm}
links:
  default: {delay: 80.526587ms, jitter: 41.826268ms}
calls:
  - {at: 1ms, client: opener, node: edge-3, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-3, open: s1, space: default, keyed: true, order: turns}
  - {at: 186.866816ms, client: c2, node: edge-3, append: s0, space: default, target: 5, batch: 2, keyed: true}
  - {at: 340.695549ms, client: c4, node: edge-3, append: s0, space: default, batch: 2, core: true, keyed: true, retries: [{after: 8.195s}, {after: 10.255s, node: edge-3}]}
  - {at: 379.467688ms, client: c3, node: edge-3, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true}
  - {at: 429.296705ms, client: c4, node: edge-3, append: s1, space: default, target: 1, batch: 1, keyed: true}
  - {at: 543.688661ms, client: c1, node: edge-3, edit: s1, space: default, target: 1}
  - {at: 783.330805ms, client: c6, node: edge-3, append: s0, space: default, target: 6, batch: 1, keyed: true, retries: [{after: 8.085s}, {after: 16.411s}]}
  - {at: 1.063349367s, client: c2, node: edge-3, append: s1, space: default, target: 7, batch: 1, keyed: true, reuse: true}
  - {at: 1.143177848s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.212644286s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.353628555s, client: c5, node: edge-3, append: s0, space: default, target: 1, batch: 2}
  - {at: 1.581354392s, client: c1, node: edge-3, append: s0, space: default, target: 5, batch: 1, core: true}
  - {at: 1.765364719s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1.821355682s, client: c2, node: edge-3, redact: s0, space: default, target: 5, keyed: true}
  - {at: 1.927110882s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1.952943735s, client: c2, node: edge-3, add: s0, space: default, target: 7, keyed: true, retries: [{after: 1.411s}, {after: 8.494s}]}
  - {at: 2.012895412s, client: c4, node: edge-3, append: s0, space: default, target: 4, batch: 2, keyed: true, retries: [{after: 476ms, node: edge-3, always: true}, {after: 5.107s, node: edge-3, always: true}]}
  - {at: 2.044939659s, client: c1, node: edge-3, append: s0, space: default, batch: 2, core: true}
  - {at: 2.101199221s, client: c2, node: edge-3, read: s0, space: default}
  - {at: 2.170724008s, client: c3, node: edge-3, append: s0, space: default, target: 1, batch: 1, keyed: true, reuse: true}
  - {at: 2.304194197s, client: c3, node: edge-3, append: s1, space: default, target: 7, batch: 2}
  - {at: 2.3602183s, client: c0, node: edge-3, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 8.181s, node: edge-3}, {after: 13.733s, node: edge-3}]}
  - {at: 2.445737211s, client: c2, node: edge-3, append: s0, space: default, batch: 2, keyed: true, retries: [{after: 7.01s, always: true}]}
  - {at: 2.453170527s, client: c3, node: edge-3, append: s0, space: default, target: 5, batch: 1, reuse: true}
  - {at: 2.516933837s, client: c4, node: edge-3, edit: s0, space: default, target: 5, core: true}
  - {at: 2.584330764s, client: c2, node: edge-3, append: s1, space: default, target: 6, batch: 2, core: true, keyed: true, retries: [{after: 3.575s, node: edge-3}]}
  - {at: 2.616202217s, client: c2, node: edge-3, read: s1, space: default, keyed: true}
  - {at: 2.724310588s, client: c0, node: edge-3, append: s0, space: default, target: 7, batch: 2, reuse: true}
  - {at: 2.748507615s, client: c2, node: edge-3, move: s0, space: default, target: 3, core: true, keyed: true, to: active, retries: [{after: 5.096s, always: true}]}
  - {at: 2.757626628s, client: c6, node: edge-3, edit: s0, space: default, target: 5}
  - {at: 2.927323938s, client: c3, node: edge-3, append: s0, space: default, target: 5, batch: 2}
  - {at: 3.106746726s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.153659049s, client: c3, node: edge-3, append: s0, space: default, target: 1, batch: 1}
  - {at: 3.169192992s, client: c1, node: edge-3, append: s1, space: default, target: 7, batch: 2}
  - {at: 3.222326324s, client: c6, node: edge-3, append: s1, space: default, target: 3, batch: 1}
  - {at: 3.371208846s, client: c1, node: edge-3, read: s0, space: default, target: 5}
  - {at: 3.472932092s, client: c4, node: edge-3, append: s0, space: default, target: 5, batch: 1}
  - {at: 3.501950822s, client: c5, node: edge-3, read: s0, space: default, target: 2, core: true}
  - {at: 3.571198371s, client: c0, node: edge-3, append: s0, space: default, target: 6, batch: 1}
  - {at: 3.838718382s, client: c5, node: edge-3, append: s0, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 1.193s, always: true}, {after: 1.767s, node: edge-3}]}
  - {at: 3.913094473s, client: c4, node: edge-3, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 6.3s}]}
  - {at: 3.983919331s, client: c3, node: edge-3, edit: s0, space: default, target: 3}
  - {at: 4.087184171s, client: c6, node: edge-3, append: s0, space: default, target: 4, batch: 1}
  - {at: 4.217646537s, client: c5, node: edge-3, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 6.619s}]}
  - {at: 4.490572313s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.642s}, {after: 6.229s, always: true}]}
  - {at: 4.519270175s, client: c6, node: edge-3, append: s1, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 1.319s}, {after: 6.878s, always: true}]}
  - {at: 4.656848473s, client: c5, node: edge-3, append: s0, space: default, target: 1, batch: 1}
  - {at: 4.685438642s, client: c6, node: edge-3, append: s0, space: default, target: 7, batch: 1, keyed: true, retries: [{after: 3.849s}]}
  - {at: 4.911625659s, client: c5, node: edge-3, append: s0, space: default, batch: 1, reuse: true}
  - {at: 4.975832607s, client: c0, node: edge-3, changes: s0, space: default, target: 7}
  - {at: 5.148528051s, client: c5, node: edge-3, append: s1, space: default, target: 2, batch: 2}
  - {at: 5.182869988s, client: c2, node: edge-3, read: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 5.274526101s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 5.402843185s, client: c5, node: edge-3, append: s0, space: default, target: 4, batch: 1}
  - {at: 5.478872805s, client: c2, node: edge-3, append: s0, space: default, target: 3, batch: 1, reuse: true}
  - {at: 5.591357173s, client: c5, node: edge-3, append: s1, space: default, target: 6, batch: 2}
  - {at: 5.794265873s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.581s}]}
  - {at: 5.827101544s, client: c3, node: edge-3, read: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 5.999585246s, client: c3, node: edge-3, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 5.904s}, {after: 7.891s}]}
  - {at: 6.063121034s, client: c4, node: edge-3, append: s0, space: default, batch: 2, keyed: true, reuse: true}
  - {at: 6.13878941s, client: c4, node: edge-3, append: s1, space: default, target: 4, batch: 1}
  - {at: 6.180904284s, client: c6, node: edge-3, append: s0, space: default, batch: 2, core: true, keyed: true}
  - {at: 6.436560564s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.445597085s, client: c2, node: edge-3, edit: s0, space: default, target: 7}
  - {at: 17.407473076s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 941ms, always: true}]}
  - {at: 17.487868295s, client: c6, node: edge-3, add: s0, space: default, target: 5}
  - {at: 17.604936375s, client: c6, node: edge-3, append: s0, space: default, target: 4, batch: 1, core: true}
  - {at: 17.688724718s, client: c4, node: edge-3, read: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 18.052950063s, client: c6, node: edge-3, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 5.401s}, {after: 5.631s}]}
  - {at: 18.158430121s, client: c1, node: edge-3, add: s0, space: default, target: 4, core: true, keyed: true}
  - {at: 18.175664502s, client: c6, node: edge-3, append: s1, space: default, target: 7, batch: 2, keyed: true, retries: [{after: 7.601s}]}
  - {at: 18.36908407s, client: c1, node: edge-3, add: s0, space: default, target: 6, keyed: true, retries: [{after: 360ms, always: true}, {after: 1.276s, node: edge-3}]}
  - {at: 18.42488839s, client: c4, node: edge-3, append: s0, space: default, target: 7, batch: 1, reuse: true}
  - {at: 18.446946624s, client: c2, node: edge-3, append: s0, space: default, target: 6, batch: 2}
  - {at: 18.496253209s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.078s}, {after: 7.879s}]}
  - {at: 18.502294456s, client: c2, node: edge-3, append: s0, space: default, target: 4, batch: 2}
  - {at: 18.513216751s, client: c0, node: edge-3, edit: s0, space: default, target: 5}
  - {at: 18.552886574s, client: c3, node: edge-3, read: s0, space: default, target: 2}
  - {at: 18.570308672s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.766541412s, client: c2, node: edge-3, append: s0, space: default, target: 7, batch: 1, reuse: true}
  - {at: 19.059193124s, client: c2, node: edge-3, append: s0, space: default, target: 6, batch: 2}
  - {at: 19.063403133s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.161s}]}
  - {at: 19.085697251s, client: c4, node: edge-3, append: s0, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 6.795s, node: edge-3}]}
  - {at: 19.28922426s, client: c4, node: edge-3, move: s1, space: default, target: 1, core: true, to: active}
  - {at: 19.289684815s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.312010352s, client: c1, node: edge-3, append: s0, space: default, target: 4, batch: 1, core: true}
  - {at: 19.439370487s, client: c2, node: edge-3, add: s1, space: default, target: 2, keyed: true}
  - {at: 19.563397719s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.832s, node: edge-1}]}
  - {at: 19.658965119s, client: c5, node: edge-3, read: s0, space: default, keyed: true}
  - {at: 19.771855035s, client: c2, node: edge-3, append: s0, space: default, target: 3, batch: 1, core: true}
  - {at: 19.892403168s, client: c3, node: edge-3, append: s0, space: default, target: 3, batch: 2, reuse: true}
  - {at: 19.993238572s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.002183546s, client: c5, node: edge-3, changes: s1, space: default}
  - {at: 20.034740596s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.598s}, {after: 7.964s, always: true}]}
  - {at: 22.191555859s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.309629663s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.881s}]}
  - {at: 22.367480353s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.983s, node: edge-3, always: true}, {after: 10.021s}]}
  - {at: 22.681664414s, client: c4, node: edge-3, append: s1, space: default, target: 4, batch: 2}
faults:
  - {at: 8.877185425s, for: 785.360572ms, restore: {nodes: [edge-3], ago: 2.626647831s, silent: true}}
  - {at: 8.877185425s, for: 9.790000528s, partition: {nodes: [edge-3]}}
expect: {converge: true}
