# Found: a restored node made its ops again without end, without a clone.
drawn: true
name: ""
shows: ""
length: 1m28.124342736s
settle: 4m
required: 0
messages: true
window: 2
pack_frames: true
ahead_ops: 1
erase_within: 23.673263552s
tool_calls: 10
timing: {}
nodes:
  - {core: core-1, drift: 49.75ppm}
  - {core: core-2, drift: -12.25ppm}
  - {core: core-3, drift: 13.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 5.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 26ppm, clock: 3h49m3.832694664s, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -23ppm}
  - {edge: edge-4, spaces: ["*"], drift: -2ppm, clock: 879.848234ms, ntp: true, join: 1m15.722513922s, compress: true}
  - {edge: edge-5, drift: -38.25ppm, join: 16.187915766s}
links:
  default: {delay: 9.885827ms, jitter: 3.459298ms}
  between:
    - {nodes: [edge-5], direction: from, delay: 435.410379ms, jitter: 254.066698ms, loss: 3.5098683933091235%, bandwidth: 83536B/s}
    - {nodes: [edge-3], direction: to, delay: 142.087997ms, jitter: 70.643097ms, loss: 3.374290792174298%, bandwidth: 86310B/s}
time: {poll: 1.455975521s, servers: [{name: ntp-1, delay: 9.98ms, jitter: 9.698651ms}, {name: ntp-2, delay: 87.68413ms, jitter: 51.980691ms, loss: 14.2521248482061%}, {name: ntp-3, delay: 28.083198ms, jitter: 10.261904ms}]}
workload: {clients: 4, sessions: 3, every: 1.573938908s, batch: 1, roam: 27.919557293349645%, same: 79.68797066438292%, keyed: 94.59900896786946%, if_match: 7.344310013826494%, core: 63.85495545332075%, mix: {open: 3, append: 50, edit: 5, redact: 12, patch: 15, add: 6, insert: 4, remove: 2, erase: 1, read: 12, changes: 1}, at_cores: true}
faults:
  - {at: 16.859461626s, for: 5.92556778s, clock_drift: {nodes: [core-2], ppm: 453ppm}}
  - {at: 25.654607147s, for: 25.176061978s, clone: {nodes: [edge-5], ago: 2.213712918s}}
  - {at: 47.645441264s, for: 2.742151891s, restore: {nodes: [edge-1], ago: 48.658945334s, silent: true, memory: true, no_rtc: true}}
  - {at: 56.01814679s, for: 418.131817ms, wipe: {nodes: [core-2], ago: 32.47677582s}}
expect: {converge: true}
