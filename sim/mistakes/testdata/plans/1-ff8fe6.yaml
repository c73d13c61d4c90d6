# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 10.348941987s
settle: 4m
required: 0
messages: true
window: 2
frame_ops: 2
open_batches: 1
whole_spaces: true
wide: 2
history: 1.380577062s
erase_within: 12.809607981s
tool_calls: 9
timing: {}
nodes:
  - {core: core-1, drift: 34ppm}
  - {edge: edge-1, spaces: ["*"], drift: -26ppm, join: 6.586802081s, site: kiosk}
  - {edge: edge-2, drift: 29ppm, compress: true, site: kiosk}
links:
  default: {delay: 77.802758ms, jitter: 52.730353ms, corrupt: 0.8195640742049428%}
time: {poll: 11.162238632s, servers: [{name: ntp-3, delay: 36.080716ms, jitter: 12.340377ms, conduct: denying, from: 3.092866836s, for: 6.734549342s}, {name: ntp-2, delay: 30.325617ms, jitter: 1.948226ms}, {name: ntp-1, delay: 49.216728ms, jitter: 7.880505ms, loss: 14.157810346246738%}]}
workload: {clients: 4, sessions: 2, every: 1.063056629s, batch: 2, spaces: [default, store-42], roam: 20.871741737257574%, same: 63.78234992396227%, keyed: 89.8674974565262%, core: 48.880084518791106%, reply: 26.280018772728747%, after: 100%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12}, ttl: 10.135199426s}
calls:
  - {at: 3.495023437s, client: kiosk, node: edge-2, open: kiosk, space: default}
  - {at: 3.550912773s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4684}
  - {at: 3.651169048s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 7118}
  - {at: 3.699764437s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 736}
  - {at: 3.787756007s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 7105}
  - {at: 3.817631285s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4105}
  - {at: 3.863450167s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 5094}
faults:
  - {at: 328.318643ms, for: 5.174470993s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 917.637093ms, for: 5.154772688s, partition: {nodes: [edge-2, edge-1]}}
  - {at: 1.499119808s, for: 2.018014586s, partition: {nodes: [core-1, edge-1], from: [core-1], direction: from}}
  - {at: 2.002712002s, for: 1.328853164s, partition: {nodes: [core-1, edge-2], from: [core-1], direction: to}}
  - {at: 5.502789636s, for: 2.587235496s, degrade: {nodes: [edge-1, edge-2], bandwidth: 7320B/s}}
  - {at: 5.626932758s, leave: {nodes: [edge-2]}}
  - {at: 5.691980949s, for: 117.56346ms, clock_drift: {nodes: [edge-2], ppm: 80ppm}}
  - {at: 5.928842735s, for: 4.785554842s, clone: {nodes: [edge-1], ago: 2.520076335s}}
  - {at: 6.072409781s, for: 4.276532206s, degrade: {nodes: [edge-1], delay: 128.755247ms, jitter: 0s, bandwidth: 12908B/s}}
  - {at: 6.072409781s, retire: {nodes: [edge-1]}}
  - {at: 6.687308864s, for: 2.841399242s, partition: {nodes: [core-1, edge-1], direction: to}}
  - {at: 8.653031941s, for: 449.805766ms, partition: {nodes: [edge-1]}}
  - {at: 8.929952155s, for: 144.701158ms, upgrade: {nodes: [core-1]}}
  - {at: 9.382147905s, for: 827.426394ms, disk_reserve: {nodes: [core-1]}}
  - {at: 9.88487755s, for: 249.25276ms, degrade: {nodes: [core-1, edge-2], to: [edge-2], delay: 110.30403ms, jitter: 536.501144ms, loss: {chance: 44.99749400760653%, correlation: 4.442721034509639%, keep_mean: true}}}
expect: {converge: true}
