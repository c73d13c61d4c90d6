# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m15.521116547s
settle: 4m
required: 0
messages: true
whole_spaces: true
retention: 12.334019651s
tool_calls: 15
timing: {}
nodes:
  - {core: core-1, drift: 26.75ppm}
  - {core: core-2, drift: -0.25ppm}
  - {core: core-3, drift: 48ppm}
  - {edge: edge-1, drift: 36.75ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: -17.75ppm, compress: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: -13.75ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -38ppm, clock: 997.33428ms, join: 38.287557647s, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 1.5ppm, join: 43.147816359s, compress: true, site: shop}
links:
  default: {delay: 1.093383ms, jitter: 916.122µs, corrupt: 1.5608449925685032%}
time: {poll: 1.323063646s, servers: [{name: ntp-2, delay: 11.03008ms, jitter: 10.819112ms, conduct: mute, from: 9.000104551s, for: 1.998441842s}, {name: ntp-1, delay: 58.509333ms, jitter: 28.780737ms}, {name: ntp-3, delay: 90.437353ms, jitter: 49.292702ms}]}
workload: {clients: 7, sessions: 1, every: 1.017939941s, batch: 4, roam: 6.61015548337528%, same: 39.195606204802%, keyed: 60.58954790993529%, core: 17.748839853929865%, mix: {open: 6, append: 50, edit: 5, patch: 15, remove: 2, move: 6, read: 12, changes: 1}}
faults:
  - {at: 8.887917318s, for: 509.007651ms, bit_flip: {nodes: [edge-4], class: op}}
  - {at: 10.145370278s, for: 1.390865424s, stop: {nodes: [edge-2]}}
  - {at: 11.718513703s, for: 10.897558192s, bit_flip: {nodes: [edge-4], class: op}}
  - {at: 12.558955665s, for: 4.721333488s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 22.060670927s, for: 1.478444259s, stop: {nodes: [edge-2]}}
  - {at: 22.221325954s, for: 530.765319ms, bit_flip: {nodes: [core-3], class: op}}
  - {at: 26.876817443s, for: 3.146551167s, crash: {nodes: [edge-3]}}
  - {at: 33.116755587s, for: 26.477295435s, partition: {nodes: [edge-2]}}
  - {at: 33.676312693s, for: 21.053254127s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 36.205238641s, for: 30.984195169s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 36.547237519s, for: 33.122152443s, crash: {nodes: [core-2]}}
  - {at: 38.014696139s, for: 1.613058815s, stop: {nodes: [edge-2]}}
  - {at: 40.212917052s, for: 26.522577693s, crash: {nodes: [edge-2]}}
  - {at: 43.425541342s, for: 10.9325197s, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 44.920805434s, for: 838.089772ms, fsync_error: {nodes: [edge-2]}}
  - {at: 45.2619482s, for: 31.649739098s, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 45.291989633s, for: 1.76363606s, restore: {nodes: [edge-2], ago: 14.4471516s, silent: true, memory: true}}
  - {at: 46.019599652s, for: 27.840940988s, clone: {nodes: [edge-1], ago: 5.417104224s}}
  - {at: 50.099073394s, for: 127.89283ms, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 50.590230624s, for: 13.431792344s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-5], from: [core-1], direction: to}}
  - {at: 54.970072206s, for: 36.574170512s, crash: {nodes: [edge-2]}}
  - {at: 57.028005191s, for: 4.120766423s, crash: {nodes: [core-1]}}
  - {at: 1m2.963839371s, for: 32.245464526s, bit_flip: {nodes: [core-3], class: session}}
  - {at: 1m3.364609827s, for: 18.288915367s, crash: {nodes: [edge-5]}}
  - {at: 1m3.560166136s, for: 2.069317792s, stop: {nodes: [edge-2]}}
  - {at: 1m10.638928235s, for: 715.455564ms, crash: {nodes: [core-1]}}
  - {at: 1m12.27324234s, for: 2.411512051s, stop: {nodes: [edge-2]}}
  - {at: 1m13.007977725s, for: 2.502160867s, stop: {nodes: [edge-2]}}
  - {at: 1m15.318668507s, for: 7.995134697s, bit_flip: {nodes: [edge-4], class: op}}
expect: {converge: true}
