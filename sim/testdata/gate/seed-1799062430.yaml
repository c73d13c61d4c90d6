# Found: a follower got the retry of a removed claim as a new change.
drawn: true
name: ""
shows: ""
length: 1m23.958597598s
settle: 4m
required: 0
messages: true
spread_leaders: true
retention: 26.256201965s
mixed: 69
files: 5
timing: {}
nodes:
  - {core: core-1, drift: 9.75ppm, clock: 52.233297ms}
  - {core: core-2, drift: -18.25ppm, clock: -8.308065733s}
  - {core: core-3, drift: -4.25ppm, clock: -24.205247ms}
  - {edge: edge-1, spaces: ["*"], drift: 40.75ppm, clock: 13019h6m12.83243346s, join: 411.762666ms}
  - {edge: edge-2, drift: 5.25ppm, clock: 124.849111ms, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -1.5ppm, clock: -14.105511807s}
  - {edge: edge-4, spaces: ["*"], drift: 17.5ppm, clock: 33.978334653s}
  - {edge: edge-5, spaces: ["*"], drift: -24.25ppm, clock: 20m42.903420867s}
links:
  default: {delay: 1.922946ms, jitter: 0s, burst: {enter: 0.820487970169076%, leave: 8.928325723426372%, bad: 36.06711886534373%, good: 0%}, duplicate: 4.2656513013922294%, corrupt: 1.0058660358352563%}
time: {poll: 2.947392974s, servers: [{name: ntp-1, delay: 10.423882ms, jitter: 10.423882ms}]}
workload: {clients: 6, sessions: 6, every: 1.341403072s, batch: 3, spaces: [default, store-42], roam: 3.403944639046636%, same: 19.753767050087234%, keyed: 89.73517736078431%, core: 39.39157352309218%, large: 4.8437130555857424%, mix: {open: 10, append: 50, patch: 15, add: 6, insert: 4, remove: 2, move: 36, erase: 1, read: 12, changes: 1}, ttl: 50.703508534s}
faults:
  - {at: 566.489741ms, for: 3.499806652s, clock_step: {nodes: [edge-1], by: 8h51m3.337902438s}}
  - {at: 1.515772363s, for: 195.336734ms, clock_step: {nodes: [edge-2], by: -151.614959ms}}
  - {at: 19.247092323s, for: 16.536028496s, fsync_error: {nodes: [core-3]}}
  - {at: 19.940153001s, for: 3.737701713s, clock_drift: {nodes: [core-1], ppm: 902ppm}}
  - {at: 22.297391653s, for: 597.65375ms, crash: {nodes: [core-2]}}
  - {at: 28.887166012s, for: 35.853806664s, partition: {nodes: [core-1, core-2, edge-1, edge-4], from: [core-1], direction: to}}
  - {at: 32.836354464s, for: 120.513505ms, crash: {nodes: [core-2]}}
  - {at: 49.32292241s, for: 5.119400677s, clock_drift: {nodes: [edge-1], ppm: -821ppm}}
  - {at: 51.022161489s, for: 500.437248ms, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 51.822057276s, for: 12.968995104s, clock_step: {nodes: [core-1], by: 3527h37m14.846644896s}}
  - {at: 59.399974964s, for: 978.165171ms, clock_step: {nodes: [edge-2], by: -20m39.316525029s}}
  - {at: 1m6.42401997s, for: 1.053100045s, crash: {nodes: [core-2]}}
  - {at: 1m9.697539392s, for: 3.464350007s, move_link: {nodes: [edge-1], to: [core-1]}}
  - {at: 1m10.845882647s, for: 12.231397431s, crash: {nodes: [edge-4]}}
  - {at: 1m13.804828283s, clock_step: {nodes: [edge-2], by: 151.614959ms}}
  - {at: 1m15.100769709s, for: 30.072828294s, crash: {nodes: [edge-4]}}
  - {at: 1m18.247067978s, for: 11.367078486s, crash: {nodes: [core-3]}}
  - {at: 1m22.157343406s, clock_step: {nodes: [edge-1], by: -8h51m3.337902438s}}
  - {at: 1m23.407090945s, clock_step: {nodes: [core-1], by: -3527h37m14.846644896s}}
expect: {converge: true}
