# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 21m33.905208466s
settle: 4m
required: 0
messages: false
window: 3
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 16.25ppm}
  - {core: core-2, drift: -48.25ppm}
  - {core: core-3, drift: -42ppm}
  - {edge: edge-1, drift: -36.25ppm, compress: true}
  - {edge: edge-2, guests: 18.546675566s, drift: 28ppm, ntp: true}
  - {edge: edge-3, guests: 5.884252191s, drift: 34.25ppm}
  - {edge: edge-4, guests: 19.710516529s, drift: -32.5ppm, ntp: true}
  - {edge: edge-5, guests: 23.61189113s, drift: -12.25ppm}
links:
  default: {delay: 12.67182ms, jitter: 6.277939ms}
time: {poll: 4.513821756s, servers: [{name: ntp-1, delay: 66.008264ms, jitter: 31.573729ms}, {name: ntp-2, delay: 17.628336ms, jitter: 13.465171ms}, {name: ntp-3, delay: 55.377284ms, jitter: 32.11023ms}, {name: ntp-4, delay: 82.331697ms, jitter: 72.884528ms}]}
workload: {clients: 5, sessions: 6, every: 1.472815755s, batch: 4, spaces: [default, store-42], until: 1m29.104243563s, roam: 34.13241896314669%, same: 11.126083957000021%, keyed: 45.215100123275465%, core: 40.43441046981277%, mix: {append: 50, edit: 60, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
expect: {converge: true, within: 8s, without: [attachment_lost, clone_suspected, equivocation, fenced, forked, fork_refused, frame_dropped, frame_refused, gap_found, message_dropped, message_refused, messages_missing, op_lost, ops_reissued, origin_renewed, record_damaged, regressed, store_replaced]}
