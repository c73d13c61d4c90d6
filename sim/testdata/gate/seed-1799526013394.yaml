# Found: a retry outlasted the removal of its message, because the only copies of the first try were lost.
drawn: true
name: ""
shows: ""
length: 22.017712071s
settle: 4m
required: 0
messages: false
ahead_ops: 1
mixed: 39
timing: {}
nodes:
  - {core: core-1, drift: 47.25ppm}
  - {core: core-2, drift: 43ppm}
  - {core: core-3, drift: 21.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 43.75ppm, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 9.75ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -4.75ppm, clock: -3379h11m44.981655465s, ntp: true, site: kiosk}
links:
  default: {delay: 1.183711ms, jitter: 75.779µs, burst: {enter: 1.2681716748718253%, leave: 33.44127713965629%, bad: 69.63263730620225%, good: 0%}}
time: {poll: 1.709084507s, servers: [{name: ntp-5, delay: 15.579795ms, jitter: 2.628825ms, conduct: denying, from: 1.353076669s, for: 20.288465636s}, {name: ntp-2, delay: 9.458993ms, jitter: 32.443µs, conduct: slowing, from: 3.800032422s, for: 17.057101286s}, {name: ntp-3, delay: 68.893685ms, jitter: 20.905162ms}, {name: ntp-4, delay: 7.952819ms, jitter: 3.593708ms}, {name: ntp-1, delay: 25.067324ms, jitter: 4.892257ms}]}
calls:
  - {at: 5.75573275s, client: kiosk, node: edge-1, open: kiosk, space: default}
  - {at: 5.779672726s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 6387}
  - {at: 5.787888108s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 1566}
  - {at: 5.902245041s, client: kiosk, node: edge-1, append: kiosk, space: default, bytes: 5451}
  - {at: 8.643900387s, client: c1, node: core-2, patch: s2, space: default, target: 4, large: true}
faults:
  - {at: 474.81126ms, for: 10.56184298s, partition: {nodes: [edge-1, edge-3]}}
  - {at: 10.625304015s, leave: {nodes: [edge-1]}}
  - {at: 11.03665424s, for: 10.981057831s, degrade: {nodes: [edge-3], delay: 363.488799ms, jitter: 0s, bandwidth: 23209B/s}}
  - {at: 12.450520887s, for: 546.463275ms, wipe: {nodes: [core-2], ago: 3.434616394s}}
  - {at: 13.166595852s, for: 131.459253ms, crash: {nodes: [core-1]}}
  - {at: 14.955084311s, for: 100.095697ms, partition: {nodes: [core-1, core-3, edge-1], direction: from}}
  - {at: 19.573985805s, leave: {nodes: [edge-1, edge-2, edge-3]}}
expect: {converge: true}
