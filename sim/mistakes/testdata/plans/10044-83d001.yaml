# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 47.137774408s
settle: 4m
required: 0
messages: true
small_limits: true
whole_spaces: true
retention: 14.81622881s
timing: {}
nodes:
  - {core: core-1, drift: 45.75ppm}
  - {core: core-2, drift: -40.25ppm}
  - {core: core-3, drift: -42ppm}
  - {edge: edge-1, drift: -27.5ppm}
  - {edge: edge-2, drift: -42.25ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 0.5ppm, join: 14.469124083s}
  - {edge: edge-4, spaces: ["*"], drift: -24ppm, join: 9.255483906s, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: -13.75ppm, ntp: true}
links:
  default: {delay: 22.502514ms, jitter: 12.813091ms, burst: {enter: 0.05299568825693957%, leave: 9.657409462184247%, bad: 86.36868160925113%, good: 0%}, corrupt: 0.1%}
time: {poll: 3.261419863s, servers: [{name: ntp-5, delay: 38.280905ms, jitter: 33.993841ms, conduct: lying, by: 59m40.811050603s, from: 20.246439889s, for: 40.243209354s}, {name: ntp-2, delay: 1.518836ms, jitter: 694.767µs, conduct: lying, by: -127.272642ms, from: 23.505594122s, for: 27.085487086s}, {name: ntp-4, delay: 27.832418ms, jitter: 24.91088ms}, {name: ntp-1, delay: 10.413424ms, jitter: 2.698802ms}, {name: ntp-3, delay: 1.623176ms, jitter: 231.883µs}]}
workload: {clients: 7, sessions: 2, every: 3.667227383s, batch: 2, roam: 5.738807153920625%, same: 85.93306848183591%, keyed: 22.60307480488315%, core: 31.82731144094083%, large: 20.595153929500923%, mix: {open: 6, append: 50, edit: 60, redact: 1, insert: 4, move: 6, read: 12}, ttl: 5.074885708s, at_cores: true}
faults:
  - {at: 776.302924ms, for: 1.479129106s, partition: {nodes: [core-3, edge-1, edge-5]}}
  - {at: 2.417401992s, for: 5.383352942s, crash: {nodes: [edge-2]}}
  - {at: 2.853240989s, for: 7.047970856s, stop: {nodes: [edge-2]}}
  - {at: 3.851927516s, for: 12.429085477s, crash: {nodes: [edge-2]}}
  - {at: 13.15198636s, for: 6.506679974s, crash: {nodes: [core-1]}}
  - {at: 13.668250979s, for: 5.89611727s, clog: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3]}}
  - {at: 21.359478405s, for: 15.207754226s, partition: {nodes: [core-1, edge-2], direction: to}}
  - {at: 21.371917595s, for: 1.226930398s, crash: {nodes: [edge-4]}}
  - {at: 27.720263694s, for: 4.517432026s, bit_flip: {nodes: [edge-1], class: run}}
  - {at: 28.041745613s, for: 4.602000782s, partition: {nodes: [core-1, edge-4]}}
  - {at: 29.326438376s, for: 5.507922234s, partition: {nodes: [core-1, edge-1, edge-2], direction: to}}
  - {at: 37.861116581s, for: 211.577887ms, stop: {nodes: [edge-2]}}
  - {at: 45.250671867s, for: 383.964056ms, crash: {nodes: [edge-3]}}
  - {at: 45.923589316s, for: 1.043433953s, stream_loss: {nodes: [core-3], count: 1}}
expect: {converge: true}
