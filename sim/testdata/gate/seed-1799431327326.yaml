# Found: the ledger did not know that a resumed edge and its original had used one number for a message and for a Saw op.
drawn: true
name: ""
shows: ""
length: 1m57.216091861s
settle: 4m
required: 0
messages: true
frame_ops: 3
ahead_ops: 1
corrections: 1
timing: {}
nodes:
  - {core: core-1, drift: 18ppm}
  - {core: core-2, drift: 11.5ppm}
  - {core: core-3, drift: -37.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 26.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: 0.5ppm}
  - {edge: edge-3, spaces: ["*"], drift: -12ppm}
  - {edge: edge-4, spaces: ["*"], drift: -22ppm}
  - {edge: edge-5, spaces: ["*"], drift: -0.25ppm}
links:
  default: {delay: 87.663201ms, jitter: 27.20645ms, loss: 5.237409746461411%}
  between:
    - {nodes: [edge-2], direction: from, delay: 287.590253ms, jitter: 171.390593ms, loss: 9.397183847461135%}
    - {nodes: [edge-3], delay: 355.098042ms, jitter: 195.481966ms, loss: 10.37440779775941%}
time: {poll: 8.53152518s, servers: [{name: ntp-1, delay: 7.037572ms, jitter: 1.42354ms, loss: 23.045664448719358%}, {name: ntp-2, delay: 97.445119ms, jitter: 66.176494ms, loss: 15.774818677881308%}, {name: ntp-3, delay: 79.619069ms, jitter: 21.557563ms}, {name: ntp-4, delay: 62.996046ms, jitter: 43.270583ms, loss: 1.8159914609105342%}, {name: ntp-5, delay: 60.983552ms, jitter: 51.637129ms, loss: 17.935169146644173%}]}
workload: {clients: 2, sessions: 2, every: 547.243849ms, batch: 4, roam: 18.490257111638747%, same: 91.34792193832412%, keyed: 1.5894471186633785%, core: 1.445347905783545%, reply: 22.58104100233529%, after: 100%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, ttl: 17.652578363s, at_cores: true, nodes: [edge-1, edge-3]}
faults:
  - {at: 0s, for: 14.652011482s, partition: {nodes: [edge-3]}}
  - {at: 9.027453927s, retire: {nodes: [edge-3]}}
  - {at: 14.652011482s, for: 1m42.564080379s, degrade: {nodes: [edge-3], delay: 444.844307ms, jitter: 0s, bandwidth: 10224B/s}}
  - {at: 14.652011482s, for: 1m42.564080379s, flap: {nodes: [edge-3], up: 6.2104347s, down: 35.649939859s}}
  - {at: 26.161600847s, for: 16.49200273s, disk_full: {nodes: [edge-1]}}
  - {at: 34.780009285s, for: 11.285601399s, degrade: {nodes: [edge-1], delay: 627.059327ms, jitter: 57.038734ms, loss: {chance: 1.6677939947654763%, correlation: 5.8621673234252936%, keep_mean: true}}}
  - {at: 46.729697675s, for: 100.362743ms, wipe: {nodes: [edge-3], ago: 1.603026213s}}
  - {at: 1m3.216924665s, for: 7.163659641s, degrade: {nodes: [core-2, edge-1, edge-2, edge-3], delay: 1.827710341s, jitter: 928.298308ms, loss: {chance: 36.87140199632603%, correlation: 19.375987460501626%, keep_mean: true}, bandwidth: 46432B/s}}
  - {at: 1m21.625344443s, for: 35.606860642s, clone: {nodes: [edge-1], ago: 1.112379185s}}
  - {at: 1m34.176803976s, for: 17.258905849s, partition: {nodes: [edge-1]}}
  - {at: 1m35.584470472s, for: 53.105556031s, clone: {nodes: [edge-1], ago: 8.068967504s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
