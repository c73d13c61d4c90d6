# Found: in a session with a gap, a late retry of a cleared message stayed on disk.
drawn: true
name: ""
shows: ""
length: 1m23.171264462s
settle: 4m
required: 0
messages: true
frame_ops: 3
open_batches: 1
spread_leaders: true
ahead_ops: 1
wide: 1
mixed: 116
timing: {}
nodes:
  - {core: core-1, drift: 30.25ppm}
  - {core: core-2, drift: 22.5ppm}
  - {core: core-3, drift: -36.5ppm, no_batches: true}
  - {edge: edge-1, spaces: ["*"], drift: 16ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 24ppm, ntp: true, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: 13.25ppm}
  - {edge: edge-4, drift: 14ppm, ntp: true}
  - {edge: edge-5, drift: 44ppm, ntp: true, site: kiosk}
links:
  default: {delay: 12.721016ms, jitter: 9.781305ms}
  between:
    - {nodes: [edge-5], direction: from, delay: 388.333816ms, jitter: 154.929655ms, loss: 8.692348060299872%}
time: {poll: 1.460192771s, servers: [{name: ntp-1, delay: 10.004048ms, jitter: 1.651055ms}, {name: ntp-2, delay: 3.877554ms, jitter: 2.656546ms}, {name: ntp-3, delay: 5.082294ms, jitter: 2.418589ms, loss: 24.525570449562978%}, {name: ntp-4, delay: 11.190769ms, jitter: 2.264449ms}]}
workload: {clients: 5, sessions: 5, every: 1.021463262s, batch: 4, roam: 7.369295019702056%, same: 28.54605175691374%, keyed: 29.999544164303027%, core: 18.977776645051447%, large: 2.9525834154093274%, reply: 25.18683455610199%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, read: 12}, at_cores: true}
calls:
  - {at: 12.31745341s, client: age, node: edge-2, open: day-12317, space: default}
  - {at: 13.31745341s, client: age, node: edge-2, open: day-13317, space: default}
  - {at: 14.31745341s, client: age, node: edge-2, open: day-14317, space: default}
  - {at: 16.31745341s, client: age, node: edge-2, open: day-16317, space: default}
  - {at: 17.31745341s, client: age, node: edge-2, open: day-17317, space: default}
  - {at: 18.31745341s, client: age, node: edge-2, open: day-18317, space: default}
  - {at: 25.497410861s, client: kiosk, node: edge-2, open: kiosk, space: default}
  - {at: 26.18277172s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 1701}
  - {at: 26.457052446s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 4917}
  - {at: 27.229649178s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 3390}
  - {at: 32.844483347s, client: age, node: edge-2, open: day-32844, space: default}
  - {at: 33.844483347s, client: age, node: edge-2, open: day-33844, space: default}
  - {at: 34.844483347s, client: age, node: edge-2, open: day-34844, space: default}
  - {at: 49.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 50.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 51.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 52.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 53.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 54.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 55.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 56.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 57.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 58.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 59.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m0.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m1.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m2.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m3.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m4.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m5.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m6.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m7.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
  - {at: 1m8.984893139s, client: kiosk, node: edge-5, append: kiosk, space: default, core: true}
faults:
  - {at: 1.009928583s, for: 48.974964556s, partition: {nodes: [edge-2, edge-5]}}
  - {at: 2.521640237s, for: 29.53572423s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 4.684389427s, for: 1.582336446s, clock_drift: {nodes: [edge-1], ppm: -476ppm}}
  - {at: 8.728405054s, for: 41.585632231s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 11.309912494s, for: 478.585179ms, crash: {nodes: [edge-2]}}
  - {at: 14.354452952s, for: 252.462238ms, crash: {nodes: [edge-5]}}
  - {at: 15.31745341s, for: 387.722265ms, crash: {nodes: [edge-2]}}
  - {at: 28.198492972s, for: 6.723014778s, disk_full: {nodes: [edge-4]}}
  - {at: 28.445667584s, for: 11.396408057s, partition: {nodes: [edge-2]}}
  - {at: 28.4631221s, for: 724.236222ms, stop: {nodes: [edge-3]}}
  - {at: 30.844483347s, for: 5s, partition: {nodes: [edge-2]}}
  - {at: 31.228186803s, for: 952.396258ms, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-3], direction: to}}
  - {at: 31.844483347s, for: 20.792816115s, clone: {nodes: [edge-2], ago: 20.527029937s, silent: true}}
  - {at: 34.311203501s, for: 738.987537ms, stop: {nodes: [edge-5]}}
  - {at: 36.260595669s, for: 625.012181ms, stop: {nodes: [core-1]}}
  - {at: 38.842075641s, for: 28.58244594s, crash: {nodes: [edge-2]}}
  - {at: 38.842075641s, for: 897.739731ms, crash: {nodes: [edge-2]}}
  - {at: 45.913347016s, for: 675.911918ms, crash: {nodes: [edge-3]}}
  - {at: 46.278064694s, leave: {nodes: [edge-2]}}
  - {at: 48.940410114s, for: 541.34956ms, stop: {nodes: [edge-1]}}
  - {at: 49.247460656s, for: 199.352952ms, stop: {nodes: [core-1]}}
  - {at: 49.984893139s, for: 33.186371323s, degrade: {nodes: [edge-5], delay: 455.359273ms, jitter: 0s, bandwidth: 16615B/s}}
  - {at: 50.314037285s, for: 20.792816115s, degrade: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], bandwidth: 7229B/s}}
  - {at: 51.230577611s, for: 2.7087134s, lose_synced: {nodes: [core-3], ago: 40.466241089s}}
  - {at: 58.76510686s, for: 39.910570246s, partition: {nodes: [core-1, edge-3]}}
  - {at: 1m1.108015656s, for: 750.024239ms, stop: {nodes: [edge-4]}}
  - {at: 1m1.433476568s, for: 134.264892ms, crash: {nodes: [edge-2]}}
  - {at: 1m14.111631565s, leave: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5]}}
expect: {converge: true}
