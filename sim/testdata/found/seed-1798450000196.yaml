# An edge starts again after a memory snapshot. A neighbour with the other branch took what the edge wrote on top of the fork, so these ops reached the
# core twice.
drawn: true
name: ""
shows: ""
length: 17.671315668s
settle: 4m
required: 0
messages: true
small_limits: true
spread_leaders: true
whole_spaces: true
timing: {}
nodes:
  - {core: core-2, drift: 12.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: -11.25ppm, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 46ppm, site: shop}
links:
  default: {delay: 72.450152ms, jitter: 22.98235ms, loss: 3.0873130861674716%}
time: {poll: 11.197594317s, servers: [{name: ntp-1, delay: 3.059124ms, jitter: 2.725369ms}, {name: ntp-2, delay: 9.925413ms, jitter: 7.320028ms}, {name: ntp-3, delay: 14.597117ms, jitter: 12.907335ms}, {name: ntp-4, delay: 11.960422ms, jitter: 11.920889ms}]}
calls:
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 7s, client: pile, node: edge-4, open: before-the-pile, space: default, keyed: true}
  - {at: 11s, client: pile, node: edge-4, open: pile, space: default, keyed: true}
  - {at: 17.5s, client: pile, node: edge-4, append: pile, space: default, bytes: 32768, keyed: true}
faults:
  - {at: 2.300661539s, for: 4.455150146s, partition: {nodes: [edge-4, edge-5], from: [core-2]}}
  - {at: 7.087823609s, for: 6.648010015s, crash: {nodes: [edge-4]}}
  - {at: 10s, for: 20s, partition: {nodes: [edge-4]}}
  - {at: 10s, for: 500ms, restore: {nodes: [edge-4], ago: 4s, memory: true, no_rtc: true}}
  - {at: 12.922602241s, for: 10.635681444s, crash: {nodes: [edge-4]}}
  - {at: 13.759175066s, for: 2.738400433s, crash: {nodes: [edge-5]}}
expect: {converge: true}
