# After a suspension two of four sources that lied alike were believed, as the old answers of the others agreed with anything.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 3.791859807s
settle: 4m
required: 0
messages: true
window: 1
timing: {}
nodes:
  - {core: core-1, drift: 40.75ppm}
  - {core: core-2, drift: -15.25ppm}
  - {core: core-3, drift: -41.75ppm}
  - {edge: edge-1, guests: 2.442550842s, drift: 35.75ppm, ntp: true}
  - {edge: edge-2, guests: 19.653230813s, drift: 42.25ppm, ntp: true}
  - {edge: edge-3, guests: 2.860301047s, drift: 41.75ppm, ntp: true, compress: true}
links:
  default: {delay: 111ms, jitter: 0s}
  between:
    - {nodes: [edge-1], direction: to, delay: 302.374893ms, jitter: 201.784047ms, loss: 10.186710799699454%, duplicate: 0.5005773156331961%, corrupt: 0.10854436500676611%}
time: {poll: 1.359864281s, servers: [{name: ntp-4, delay: 13.825868ms, jitter: 13.561994ms, conduct: lying, by: 160.147939ms, from: 565.025298ms, for: 13.116634824s}, {name: ntp-1, delay: 27.538493ms, jitter: 25.276018ms, loss: 14.73659041187178%, conduct: lying, by: 160.147939ms, from: 1.757957148s, for: 6.56788261s}, {name: ntp-2, delay: 80.834572ms, jitter: 28.463883ms, loss: 17.263533352862878%}, {name: ntp-3, delay: 50.639343ms, jitter: 41.035467ms}]}
faults:
  - {at: 343.316472ms, for: 3.410970143s, pause: {nodes: [edge-2], suspend: true}}
  - {at: 3.591007462s, for: 113.602723ms, crash: {nodes: [core-1]}}
expect: {converge: true}
