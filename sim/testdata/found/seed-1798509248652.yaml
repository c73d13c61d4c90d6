# The checker demanded level core while the core node still waited for a stream that was cut short.
drawn: true
name: ""
shows: ""
length: 1m57.059671326s
settle: 8m
required: 0
messages: true
small_limits: true
identities: true
wide: 2
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {edge: edge-1, region: eu}
links:
  default: {delay: 1ms, jitter: 0s}
time: {poll: 10.813063693s, servers: [{name: ntp-2, delay: 11.466352ms, jitter: 1.459749ms, conduct: lying, by: 566.588818ms, from: 33.056196604s, for: 17.193654032s}, {name: ntp-1, delay: 76.621107ms, jitter: 64.878735ms}, {name: ntp-3, delay: 3.732651ms, jitter: 3.021489ms, loss: 24.63768202747716%}, {name: ntp-4, delay: 58.327524ms, jitter: 176.47µs}]}
place:
  - {spaces: "*", in: [eu, us]}
  - {spaces: patients, in: [eu], pin: true}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 8.86341421s, client: c0, node: edge-1, append: s0, space: default, target: 3, batch: 1}
  - {at: 28.384620047s, client: c0, node: edge-1, insert: s0, space: default, target: 1, remote: true}
  - {at: 34.204138453s, client: c0, node: edge-1, insert: s0, space: default, target: 2, keyed: true}
faults:
  - {at: 1m56.660967604s, for: 16.416657605s, stream_loss: {count: 67, cut: true}}
expect: {converge: true}
