# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 5m
settle: 4m
required: 0
messages: false
window: 2
whole_spaces: true
retention: 1m12.39558972s
timing: {}
nodes:
  - {core: core-1, drift: 31.25ppm}
  - {core: core-2, drift: -36.75ppm}
  - {core: core-3, drift: 14.5ppm}
  - {edge: edge-1, drift: 8.5ppm, join: 23.564534983s, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -44.25ppm, ntp: true, join: 29.984890851s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 18.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: 35.5ppm, ntp: true}
  - {edge: edge-5, drift: -34ppm, ntp: true}
links:
  default: {delay: 5.030988ms, jitter: 4.263924ms, loss: 3.897778688926023%, burst: {enter: 1.8691147178263853%, leave: 27.59179705907658%, bad: 42.883500006067843%, good: 0%}, duplicate: 7.872999817468934%, corrupt: 0.5939599762461654%}
  between:
    - {nodes: [edge-5], delay: 440.468846ms, jitter: 370.708902ms, loss: 11.834417833401684%}
    - {nodes: [edge-4], delay: 364.139733ms, jitter: 162.636892ms, loss: 10.949743700485415%}
time: {poll: 1.559755876s, servers: [{name: ntp-1, delay: 1.543141ms, jitter: 379.519µs}, {name: ntp-2, delay: 37.326172ms, jitter: 35.863009ms}]}
workload: {clients: 6, sessions: 6, every: 26.344091672s, batch: 2, roam: 20%, same: 23.151705482792073%, keyed: 70%, late: 50%, core: 44.0556440859419%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, move: 6, erase: 1, read: 12}, ttl: 6.627641975s}
faults:
  - {at: 33.714427912s, for: 1.407745984s, flap: {nodes: [core-3, edge-3, edge-5], up: 4.495945732s, down: 2.012396178s}}
  - {at: 56.095092616s, for: 1m48.263799112s, bit_flip: {nodes: [core-3], class: session}}
  - {at: 57.568149248s, for: 29.660074848s, crash: {nodes: [edge-1]}}
  - {at: 58.950015128s, for: 1m57.720557872s, wipe: {nodes: [edge-4], ago: 8.872840048s}}
  - {at: 1m3.334567954s, for: 2m55.356807869s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-5], direction: from}}
  - {at: 1m34.215296368s, for: 16.658911912s, crash: {nodes: [edge-3]}}
  - {at: 1m35.659281912s, for: 1m31.21815852s, crash: {nodes: [core-1]}}
  - {at: 1m54.733815424s, for: 6.83814772s, clock_step: {nodes: [edge-3], by: -52.470662101s}}
  - {at: 2m21.443247104s, for: 1m18.782284768s, clock_step: {nodes: [edge-1], by: 15h1m21.645351143s}}
  - {at: 2m43.0908132s, for: 59.00909032s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 2m53.551158896s, for: 1m2.498144576s, crash: {nodes: [edge-2]}}
  - {at: 3m7.014505037s, for: 2m45.755627365s, partition: {nodes: [edge-1, edge-3]}}
  - {at: 3m26.061926672s, clock_step: {nodes: [edge-1], by: -15h1m21.645351143s}}
  - {at: 3m32.252013176s, clock_step: {nodes: [edge-3], by: 52.470662101s}}
  - {at: 3m49.871352552s, for: 835.944632ms, move_link: {nodes: [edge-1], to: [core-1]}}
  - {at: 4m57.480002031s, for: 23.20697566s, partition: {nodes: [core-2, edge-1, edge-3, edge-4]}}
expect: {converge: true}
