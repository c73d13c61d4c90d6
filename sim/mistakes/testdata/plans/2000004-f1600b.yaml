# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m54.745078485s
settle: 8m
required: 0
messages: false
identities: true
mixed: 21
labels: 24
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, guests: 43.701575417s, ntp: true, compress: true, region: us}
  - {edge: edge-3, spaces: ["*"], region: eu}
  - {edge: edge-4, ntp: true, region: us}
  - {edge: edge-5, guests: 9.371013406s, ntp: true, region: eu}
links:
  default: {delay: 41.280764ms, jitter: 6.903197ms}
time: {poll: 2.989322289s, servers: [{name: ntp-1, delay: 30.558511ms, jitter: 30.558511ms, loss: 18.258286618873432%, conduct: mute, from: 34.661298917s, for: 33.78698356s}, {name: ntp-2, delay: 80.363958ms, jitter: 80.363958ms}]}
workload: {clients: 3, sessions: 4, every: 1.721176177s, batch: 4, spaces: [default, store-42, patients], roam: 8.680050519912154%, same: 67.66923565652121%, keyed: 90.78611257116352%, core: 15.229665914080648%, remote: 29.402691579524365%, large: 9.065312875808665%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 7.901846928s, spaces: hr, in: [us], pin: true, by: us}
  - {at: 7.901846928s, spaces: store-42, in: [us], by: us}
  - {at: 7.901846928s, spaces: vault-7, in: [us], by: us}
  - {at: 21.666257947s, remove: us}
  - {at: 21.666257947s, spaces: "vault-*", in: [eu], pin: true}
calls:
  - {at: 2.381709692s, client: mover, node: eu-1, open: s0, space: depot}
  - {at: 3.381709692s, client: mover, node: eu-1, append: s0, space: depot, core: true}
faults:
  - {at: 381.709692ms, for: 40s, partition: {nodes: [eu-1]}}
  - {at: 1.901846928s, for: 37.626642163s, partition: {nodes: [us-1, us-2, us-3], from: [eu-1]}}
  - {at: 11.286527717s, for: 1.624797623s, slow_disk: {nodes: [us-2], by: 1.120390244s}}
  - {at: 18.610780774s, for: 10.520093539s, bit_flip: {nodes: [us-1], class: session}}
  - {at: 30.549302382s, for: 1m10.454064064s, crash: {nodes: [eu-1]}}
  - {at: 33.47793154s, for: 21.112773141s, partition: {nodes: [us-1, us-2, us-3], from: [eu-1]}}
  - {at: 43.47793154s, for: 21.112773141s, crash: {nodes: [us-1, us-2, us-3]}}
  - {at: 58.653417494s, for: 37.421507639s, partition: {nodes: [us-1, us-2, us-3], from: [eu-1], direction: to}}
  - {at: 58.913624192s, for: 278.8877ms, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, us-3]}}
  - {at: 1m53.745078485s, leave: {nodes: [us-1, us-2, us-3]}}
expect: {converge: true}
