# Found: the run ended while a damaged record of the mixed session had not been read.
drawn: true
name: ""
shows: ""
length: 1m37.32664345s
settle: 4m
required: 0
messages: false
window: 3
frame_ops: 2
whole_spaces: true
wide: 1
mixed: 118
files: 17
labels: 47
corrections: 4
timing: {}
nodes:
  - {core: core-1, drift: 24.25ppm}
  - {core: core-2, drift: -10.75ppm}
  - {core: core-3, drift: 32.25ppm}
  - {edge: edge-1, guests: 13.904528351s, drift: -45ppm}
  - {edge: edge-2, spaces: ["*"], drift: -16.25ppm}
  - {edge: edge-3, spaces: ["*"], drift: -38ppm, ntp: true, compress: true}
  - {edge: edge-4, spaces: ["*"], drift: -27.25ppm}
  - {edge: edge-5, guests: 45.469061098s, drift: 45.5ppm, ntp: true}
links:
  default: {delay: 40.793539ms, jitter: 34.659513ms, duplicate: 6.124772544643186%, corrupt: 0.944464410308861%}
  between:
    - {nodes: [edge-2], delay: 41.321544ms, jitter: 4.884273ms, loss: 7.003098759394355%}
time: {poll: 1.493954108s, servers: [{name: ntp-1, delay: 33.679764ms, jitter: 31.439617ms, loss: 4.4179760312754744%, conduct: lying, by: 10h29m50.871488654s, for: 17.78089843s}, {name: ntp-2, delay: 35.60902ms, jitter: 19.4304ms, conduct: lying, by: 10h29m50.871488654s, for: 17.78089843s}, {name: ntp-3, delay: 82.923693ms, jitter: 58.984262ms, loss: 16.982708037526567%, conduct: lying, by: 10h29m50.871488654s, for: 17.78089843s}, {name: ntp-4, delay: 97.750274ms, jitter: 74.882664ms, loss: 22.604453803242963%, conduct: lying, by: 10h29m50.871488654s, for: 17.78089843s}]}
workload: {clients: 3, sessions: 1, every: 1.128059664s, batch: 6, spaces: [default, store-42], roam: 21.12252104623983%, same: 73.0910891919817%, keyed: 92.53114468775349%, reuse: 23.48012252608102%, core: 34.75809479763105%, large: 3.011159699802892%, reply: 0.7225262280790724%, after: 100%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, erase: 1, read: 12, changes: 1}}
faults:
  - {at: 0s, for: 12.165830431s, partition: {nodes: [edge-2]}}
  - {at: 3.764453114s, for: 16.821162035s, crash: {nodes: [core-3]}}
  - {at: 4.145232279s, for: 41.65433865s, clone: {nodes: [edge-1], ago: 1.053706302s}}
  - {at: 8.714996737s, for: 5.204715429s, crash: {nodes: [core-3]}}
  - {at: 8.866739566s, for: 41.661926142s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 9.151020979s, for: 13.593000602s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 12.165830431s, for: 1m25.160813019s, degrade: {nodes: [edge-2], delay: 302.733106ms, jitter: 0s, bandwidth: 15785B/s}}
  - {at: 12.165830431s, for: 1m25.160813019s, flap: {nodes: [edge-2], up: 5.266671288s, down: 15.592118613s}}
  - {at: 14.554964845s, for: 17.342872299s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 15.314934335s, for: 14.696173708s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 17.78089843s, for: 1m19.54574502s, partition: {nodes: [edge-1]}}
  - {at: 21.836388312s, for: 624.229532ms, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 21.981698967s, for: 250.105913ms, bit_flip: {nodes: [core-3], class: op}}
  - {at: 22.384543418s, for: 447.850377ms, degrade: {nodes: [core-2, edge-1, edge-2, edge-3, edge-4, edge-5], to: [edge-3], delay: 259.070085ms, jitter: 242.689768ms, loss: {chance: 26.70767985791194%, correlation: 27.48347935495359%, keep_mean: true}, bandwidth: 44589B/s}}
  - {at: 27.793387936s, for: 203.370387ms, crash: {nodes: [edge-1]}}
  - {at: 30.187902782s, for: 1.048356803s, bit_flip: {nodes: [edge-3], class: any}}
  - {at: 31.624320456s, for: 8.676678521s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 32.816042071s, for: 13.165830431s, partition: {nodes: [edge-1]}}
  - {at: 33.275584088s, for: 701.33207ms, stop: {nodes: [edge-1]}}
  - {at: 37.551307448s, for: 6.178169845s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 39.208781976s, for: 858.36036ms, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 40.402074836s, for: 15.799075376s, degrade: {nodes: [core-1, core-2, core-3, edge-1, edge-3], direction: to, delay: 864.089045ms, jitter: 260.145994ms, loss: {chance: 36.49266899542509%, correlation: 25.24314271909642%, keep_mean: true}}}
  - {at: 42.224107237s, for: 6.873030315s, partition: {nodes: [core-1, core-2], direction: from}}
  - {at: 43.136875322s, for: 144.221934ms, clock_step: {nodes: [core-3], by: 26213h17m14.43158107s}}
  - {at: 43.851032442s, for: 8.969734845s, partition: {nodes: [edge-5]}}
  - {at: 44.562255938s, for: 12.743136358s, partition: {nodes: [core-3, edge-4], from: [core-2], direction: from}}
  - {at: 44.981872502s, for: 27.996769413s, crash: {nodes: [edge-1]}}
  - {at: 44.981872502s, for: 913.457854ms, crash: {nodes: [edge-2]}}
  - {at: 47.447047848s, for: 46.568923188s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 48.581689261s, for: 14.623328195s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 52.632477786s, for: 7.118934398s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 53.312670101s, for: 1.217216177s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 59.429895181s, for: 34.251676768s, clock_step: {nodes: [edge-5], by: 46.545802805s}}
  - {at: 59.652823854s, clock_step: {nodes: [core-3], by: -26213h17m14.43158107s}}
  - {at: 1m2.934124201s, for: 495.393905ms, stop: {nodes: [core-1]}}
  - {at: 1m2.983397602s, for: 29.080193695s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 1m3.31734433s, for: 13.839790139s, crash: {nodes: [core-1]}}
  - {at: 1m4.051472442s, for: 992.86845ms, clog: {nodes: [core-1, edge-2], from: [edge-2]}}
  - {at: 1m4.407546096s, for: 17.485675528s, partition: {nodes: [edge-3], from: [edge-1]}}
  - {at: 1m6.74851769s, for: 815.684988ms, stop: {nodes: [edge-3]}}
  - {at: 1m9.637667221s, for: 41.604839965s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 1m9.888659099s, for: 614.339805ms, crash: {nodes: [edge-1]}}
  - {at: 1m11.598060542s, for: 41.350860359s, restore: {nodes: [edge-5], ago: 14.475458906s}}
  - {at: 1m11.793163942s, for: 15.769060112s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 1m12.20096564s, for: 1.007722021s, stop: {nodes: [edge-1]}}
  - {at: 1m14.620469849s, for: 7.714279116s, partition: {nodes: [core-2, core-3, edge-1, edge-3, edge-4], direction: from}}
  - {at: 1m15.68562379s, for: 1.822794222s, bit_flip: {nodes: [core-3], class: session}}
  - {at: 1m20.436881962s, for: 503.555153ms, stop: {nodes: [edge-1]}}
  - {at: 1m23.12748989s, for: 441.564325ms, stop: {nodes: [edge-1]}}
  - {at: 1m23.946693744s, for: 13.132843833s, disk_reserve: {nodes: [edge-4]}}
  - {at: 1m24.888933579s, clock_step: {nodes: [edge-5], by: -46.545802805s}}
  - {at: 1m28.101515576s, for: 24.804214607s, bit_flip: {nodes: [edge-3], class: any}}
  - {at: 1m29.106283601s, for: 15.256071488s, clog: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4]}}
  - {at: 1m32.041415271s, for: 1.692860888s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 1m32.313923125s, for: 37.805049147s, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 1m32.604798543s, for: 931.496779ms, stop: {nodes: [core-3]}}
expect: {converge: true}
