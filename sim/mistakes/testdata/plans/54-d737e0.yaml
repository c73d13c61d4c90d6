# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 15.485605866s
settle: 4m
required: 0
messages: false
whole_spaces: true
wide: 3
history: 13.228950767s
mixed: 31
files: 5
tool_calls: 20
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: -7ppm}
  - {core: core-2, drift: -43ppm}
  - {core: core-3, drift: 44ppm}
  - {edge: edge-1, drift: 39.75ppm, clock: 24m20.453255315s, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -44ppm}
  - {edge: edge-3, spaces: ["*"], drift: -19.75ppm, ntp: true}
links:
  default: {delay: 10.203453ms, jitter: 8.359096ms}
time: {poll: 6.915317851s, servers: [{name: ntp-4, delay: 20.396504ms, jitter: 14.339766ms, from: 3.182922595s, for: 2.89486011s}, {name: ntp-2, delay: 31.72819ms, jitter: 30.773829ms}, {name: ntp-1, delay: 95.573658ms, jitter: 80.761285ms}, {name: ntp-3, delay: 1.311678ms, jitter: 84.321µs}]}
workload: {clients: 4, sessions: 6, every: 1.876498435s, batch: 4, roam: 24.381871315098894%, same: 36.434667797827847%, keyed: 19.654804349554855%, core: 7.449003240381596%, large: 62.1884101822174%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 1, add: 6, remove: 2, move: 3, erase: 1, read: 12, changes: 1}}
calls:
  - {at: 446.277499ms, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 648.531827ms, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 3.301s}]}
  - {at: 2.766439866s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 3.304615823s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 3.546787396s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 3.761827101s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.785433527s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 4.048570106s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.657s, always: true}, {after: 10.888s, node: edge-1}]}
  - {at: 4.704461861s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.014s, node: edge-1}, {after: 10.33s, node: edge-3}]}
  - {at: 4.978066554s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.829382752s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 6.326267459s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.524624577s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 7.53s}]}
  - {at: 9.888777105s, client: typist3, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 4.023s, always: true}]}
  - {at: 9.964466041s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.149256851s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.445859978s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 921ms}, {after: 8.468s, node: edge-2}]}
  - {at: 10.557847327s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 11.456352586s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.305181567s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.527044708s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 13.090137459s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 13.80510106s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.037705796s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 14.911394536s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 7.039s}, {after: 12.379s, node: edge-2}]}
expect: {converge: true, within: 8s, without: [attachment_lost, clone_suspected, equivocation, fenced, forked, fork_refused, frame_dropped, frame_refused, gap_found, message_dropped, message_refused, messages_missing, op_lost, ops_reissued, origin_renewed, record_damaged, regressed, store_replaced]}
