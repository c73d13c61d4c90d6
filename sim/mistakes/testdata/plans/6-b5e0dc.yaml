# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 12.586852758s
settle: 4m
required: 0
messages: true
whole_spaces: true
wide: 2
retention: 2.979107776s
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: 26.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -0.25ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 13.75ppm, compress: true, site: shop}
links:
  default: {delay: 4.789669ms, jitter: 812.637µs, reorder: 3.589298925155298%, reorder_gap: 4, corrupt: 1.5608449925685032%}
  between:
    - {nodes: [edge-1], delay: 410.48392ms, jitter: 406.889955ms, loss: 4.806409147233062%, corrupt: 0%}
time: {poll: 1.323063646s, servers: [{name: ntp-1, delay: 58.509333ms, jitter: 28.780737ms}, {name: ntp-2, delay: 11.03008ms, jitter: 10.819112ms}, {name: ntp-3, delay: 90.437353ms, jitter: 49.292702ms}]}
workload: {clients: 2, sessions: 1, every: 6.845425613s, batch: 2, spaces: [default, store-42], roam: 11.185213018852684%, same: 57.17882414310305%, keyed: 86.99603537492558%, core: 13.533271968921978%, large: 66.47759152803767%, reply: 0.8787448910467522%, after: 100%, mix: {open: 6, append: 50, redact: 1, add: 6, remove: 2, move: 6, read: 12}}
faults:
  - {at: 12.110313ms, for: 971.429586ms, stop: {nodes: [core-1]}}
  - {at: 1.690895046s, for: 1.390865424s, stop: {nodes: [edge-2]}}
  - {at: 1.916502788s, for: 4.283450104s, stop: {nodes: [edge-2]}}
  - {at: 2.093159277s, for: 3.22754987s, partition: {nodes: [edge-1, edge-2], from: [core-1]}}
  - {at: 2.520790567s, for: 752.542353ms, stop: {nodes: [core-1]}}
  - {at: 3.676778488s, for: 1.478444259s, stop: {nodes: [edge-2]}}
  - {at: 3.776551735s, for: 989.028834ms, crash: {nodes: [edge-1]}}
  - {at: 4.256930179s, for: 809.052346ms, stop: {nodes: [edge-1]}}
  - {at: 4.479469574s, for: 601.017277ms, crash: {nodes: [core-1]}}
  - {at: 5.516190059s, for: 695.394528ms, stop: {nodes: [edge-2]}}
  - {at: 5.519459265s, for: 6.395215749s, partition: {nodes: [edge-1]}}
  - {at: 6.03420644s, for: 5.179026914s, pause: {nodes: [edge-1], suspend: true}}
  - {at: 6.33578269s, for: 1.613058815s, stop: {nodes: [edge-2]}}
  - {at: 6.957217287s, for: 912.610764ms, stop: {nodes: [edge-1]}}
  - {at: 7.237590224s, for: 1.881450311s, bit_flip: {nodes: [edge-1], class: any}}
  - {at: 7.543658034s, for: 5.288478221s, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 8.349845566s, for: 104.587085ms, bit_flip: {nodes: [edge-1], class: op}}
  - {at: 8.431705104s, for: 2.292465491s, partition: {nodes: [edge-2], direction: to}}
  - {at: 9.204453277s, for: 528.566012ms, degrade: {nodes: [edge-2], direction: from, delay: 1.070680713s, jitter: 436.613278ms, loss: {chance: 36.18186388764626%, correlation: 20.72700822167894%, keep_mean: true}, bandwidth: 24019B/s}}
  - {at: 9.504667532s, for: 761.230793ms, crash: {nodes: [edge-2]}}
  - {at: 9.530461844s, for: 897.158353ms, crash: {nodes: [edge-2]}}
  - {at: 10.493973229s, for: 5.386447602s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 10.593361023s, for: 2.069317792s, stop: {nodes: [edge-2]}}
  - {at: 11.16766777s, for: 1.01518947s, crash: {nodes: [edge-2]}}
  - {at: 11.773154706s, for: 201.214079ms, crash: {nodes: [edge-1]}}
  - {at: 12.04554039s, for: 2.411512051s, stop: {nodes: [edge-2]}}
  - {at: 12.167996288s, for: 2.502160867s, stop: {nodes: [edge-2]}}
  - {at: 12.553111418s, for: 1.398385837s, bit_flip: {nodes: [edge-2], class: op}}
expect: {converge: true}
