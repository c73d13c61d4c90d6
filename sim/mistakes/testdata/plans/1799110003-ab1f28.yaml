# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m55.599887572s
settle: 4m
required: 0
messages: false
commit_ops: 6
pack_frames: true
spread_leaders: true
whole_spaces: true
wide: 2
mixed: 108
labels: 31
rollouts: 1
timing: {}
nodes:
  - {core: core-1, drift: -39.75ppm}
  - {core: core-2, drift: 42ppm}
  - {core: core-3, drift: -33ppm}
  - {edge: edge-1, spaces: ["*"], drift: -28.75ppm, ntp: true, site: shop}
  - {edge: edge-2, drift: -41.5ppm, site: shop}
  - {edge: edge-3, drift: 27.75ppm, site: shop}
  - {edge: edge-4, drift: 1.25ppm, compress: true, site: shop}
  - {edge: edge-5, drift: 12ppm, ntp: true, site: shop}
links:
  default: {delay: 3.25259ms, jitter: 493.214µs}
  between:
    - {nodes: [edge-2], delay: 391.598053ms, jitter: 99.615546ms, loss: 4.405979880490947%, bandwidth: 94331B/s}
time: {poll: 4.436288945s, servers: [{name: ntp-3, delay: 89.231402ms, jitter: 43.864565ms, loss: 13.8973567540668%, conduct: slowing, from: 47.083746861s, for: 2.795583129s}, {name: ntp-2, delay: 11.55164ms, jitter: 4.642893ms, loss: 24.636556017824898%}, {name: ntp-1, delay: 32.579481ms, jitter: 30.516321ms}]}
workload: {clients: 7, sessions: 4, every: 1.005357016s, batch: 4, spaces: [default, store-42], roam: 2.8291373792707273%, same: 34.43268376493148%, keyed: 0.4759087136215423%, reuse: 23.798767004447058%, core: 8.57971736678304%, reply: 6.0326008470333696%, after: 100%, mix: {append: 50, patch: 15, add: 6, remove: 2, move: 3, erase: 0, read: 12}, at_cores: true}
faults:
  - {at: 0s, for: 1.065182842s, partition: {nodes: [core-2]}}
  - {at: 838.138835ms, for: 15.017428922s, revoke: {nodes: [edge-3]}}
  - {at: 2.030842667s, for: 240.090986ms, stop: {nodes: [edge-1]}}
  - {at: 16.25870909s, for: 504.297064ms, crash: {nodes: [edge-1]}}
  - {at: 17.608379914s, for: 168.1268ms, degrade: {nodes: [core-1, core-2, core-3, edge-3, edge-4], direction: to, delay: 785.043195ms, jitter: 54.990917ms, loss: {chance: 22.271572053441446%, correlation: 43.04797236066336%, keep_mean: true}, bandwidth: 90226B/s}}
  - {at: 20.535446158s, for: 15.449985946s, partition: {nodes: [edge-4]}}
  - {at: 29.280295399s, for: 5.515362915s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 34.985432104s, for: 25.353449193s, crash: {nodes: [edge-4]}}
  - {at: 34.985432104s, for: 274.082309ms, stop: {nodes: [edge-1]}}
  - {at: 37.331458105s, for: 3.870712405s, crash: {nodes: [core-3]}}
  - {at: 38.585957437s, for: 638.830994ms, pause: {nodes: [edge-1]}}
  - {at: 49.844223745s, for: 28.441789007s, clock_drift: {nodes: [edge-2], ppm: 690ppm}}
  - {at: 51.491562384s, for: 106.60203ms, stop: {nodes: [edge-3]}}
  - {at: 55.942035961s, for: 624.118053ms, stop: {nodes: [edge-5]}}
  - {at: 57.698896695s, for: 35.456722722s, pause: {nodes: [core-1], suspend: true}}
  - {at: 59.801588389s, for: 23.835697351s, crash: {nodes: [edge-2]}}
  - {at: 1m3.309681144s, for: 1.249020259s, crash: {nodes: [edge-4]}}
  - {at: 1m4.941395543s, for: 703.313144ms, stop: {nodes: [edge-1]}}
  - {at: 1m5.537780414s, for: 16.495014322s, partition: {nodes: [edge-2, edge-3, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m6.868787881s, for: 932.352492ms, stop: {nodes: [edge-4]}}
  - {at: 1m11.138942293s, for: 285.14682ms, stop: {nodes: [edge-3]}}
  - {at: 1m15.261281643s, for: 2.439650721s, stop: {nodes: [edge-4]}}
  - {at: 1m17.589925405s, for: 2.961196717s, stop: {nodes: [edge-4]}}
  - {at: 1m19.544085182s, for: 36.085175169s, clone: {nodes: [edge-4], ago: 3s, silent: true, memory: true}}
  - {at: 1m23.577958616s, for: 867.986089ms, crash: {nodes: [edge-4]}}
  - {at: 1m25.576196759s, permanent: true, leave: {nodes: [edge-4]}}
  - {at: 1m25.576196759s, for: 1s, stream_away: {}}
  - {at: 1m25.576196759s, for: 6.376626887s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m26.001509118s, for: 2.363896042s, stop: {nodes: [edge-4]}}
  - {at: 1m32.740857679s, for: 1.326083436s, stop: {nodes: [edge-4]}}
  - {at: 1m40.509572411s, for: 146.344695ms, stop: {nodes: [edge-1]}}
  - {at: 1m49.503881889s, for: 45.987408225s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m50.355052041s, for: 24.481315892s, partition: {nodes: [edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m52.018625837s, for: 35.994672749s, degrade: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], delay: 476.343461ms, jitter: 614.70629ms, loss: {chance: 25.314595034163934%, correlation: 25.41950478474267%, keep_mean: true}, bandwidth: 35696B/s}}
expect: {converge: true}
