# A till's system clock and all time servers agree on a time that is two hours behind. The till is cut off before the servers
# are set right, and erases labels that sessions get at the core meanwhile.
# The dates spare those sessions, so the reports must name them.
length: 40s
labels: 80
nodes:
  - {core: core-1}
  - {edge: till, spaces: ["*"], clock: -2h}
time: {poll: 2s, servers: [{name: ntp-1, conduct: lying, by: -2h, for: 5s}, {name: ntp-2, conduct: lying, by: -2h, for: 5s}, {name: ntp-3, conduct: lying, by: -2h, for: 5s}]}
faults:
  - {at: 5s, for: 35s, partition: {nodes: [till]}}
