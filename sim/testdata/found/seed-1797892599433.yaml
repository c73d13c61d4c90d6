# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "The record of a session is damaged, and so is an op from which it is made again."
length: 42.914286988s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: -2.75ppm}
  - {core: core-2, drift: -40.25ppm}
  - {core: core-3, drift: -30.75ppm}
links:
  default: {delay: 46ms, jitter: 0s}
time: {poll: 9.983015532s, servers: [{name: ntp-1, delay: 59.021845ms, jitter: 19.164064ms, conduct: lying, by: -232.454378ms, from: 8.611806709s, for: 54.94581736s}, {name: ntp-4, delay: 68.872435ms, jitter: 63.632134ms, conduct: lying, by: -232.454378ms, from: 4.124201397s, for: 16.405378453s}, {name: ntp-5, delay: 9.050019ms, jitter: 5.316082ms}, {name: ntp-3, delay: 78.332873ms, jitter: 31.677858ms, loss: 5.553134908893741%}, {name: ntp-2, delay: 60.898144ms, jitter: 51.124188ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1.84941722s, client: c1, node: core-2, append: s0, space: default, target: 7, keyed: true}
  - {at: 3.910575518s, client: c1, node: core-2, erase: s0, space: default, target: 6, core: true, keyed: true, retries: [{after: 8.856s}, {after: 15.226s}]}
  - {at: 42.048497297s, client: c0, node: core-3, patch: s0, space: default, core: true, keyed: true, retries: [{after: 7.356s}, {after: 10.251s}]}
faults:
  - {at: 8.903452501s, for: 5.691992613s, pause: {nodes: [core-3]}}
  - {at: 14.717658362s, for: 4.569118831s, bit_flip: {nodes: [core-3], class: op}}
  - {at: 37.3354436s, for: 26.88694464s, crash: {nodes: [core-3]}}
  - {at: 37.493028244s, for: 1.800952142s, bit_flip: {nodes: [core-3], class: session}}
expect: {converge: true}
