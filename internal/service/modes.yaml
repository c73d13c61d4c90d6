# The degraded modes. The texts are Markdown, with links from docs/reference.
# UPDATE=1 go test ./internal/api/httpapi/problem -run Documented writes them into docs/reference/errors.md.
# It also gives "means" and "do" to the console.

# Links and the core
link_down:
  means: >-
    The edge is not attached to a core node, and keeps its writes until it is.
  do: >-
    Wait if the site is offline. Otherwise look up the detail under
    [“An edge does not attach”](../operate/monitoring.md#an-edge-does-not-attach) in the manual.
core_unreachable:
  means: >-
    The core did not confirm writes in time, so writes that ask for level `core` get `local`.
  do: >-
    Check the link, and the core for `no_quorum`.
core_stalled:
  means: >-
    The edge is attached, but the core has not stored its writes for 15 s.
  do: >-
    Check the status of the core nodes.
no_quorum:
  means: >-
    Too few core nodes are running.
  do: >-
    Start the others.
core_node_away:
  means: >-
    Another core node is down. If a second of three fails, writes wait.
  do: >-
    Start it, or [replace it](../operate/cluster.md#replacing-a-core-node).
core_nodes_split:
  means: >-
    Two running core nodes cannot reach each other, so the failure of a third can stop the core.
  do: >-
    Open the `cluster` port between the two nodes, and list all core nodes in `peers`.
store_incomplete:
  means: >-
    This core node is fetching data that it lacks.
  do: >-
    Keep the other core nodes running until this ends.
name_shared:
  means: >-
    Two running nodes have the same name, for example after a directory was copied. Sync is slow, but nothing is lost.
  do: >-
    When one of them has no backlog, give it another `node` and an empty `data`.
edges_near_limit:
  means: >-
    The region, or this core node, has three quarters of the [edges that it can serve](limits.md#the-size-of-a-fleet).
  do: >-
    Revoke edges that will not return. Grow a core of one to three nodes, or put further sites into another region.
trust_near_limit:
  means: >-
    The stream of trust records is three quarters full. When it is full, no edge can be invited or revoked.
  do: >-
    Raise `stream_bytes` at all core nodes. The stream takes a thirty-second of it, and at most 512 MiB.
feeds_near_limit:
  means: >-
    The list of this node's spaces and origins takes three quarters of the 2,048 messages that an attach may have. The core refuses a longer list.
  do: >-
    Give this edge fewer spaces, or move spaces to another region.
checkpoints_exhausted:
  means: >-
    A space can get no further [checkpoint](sessions.md#versions), because its last one has 256 parts. Its versions grow with each origin
    that writes. Nothing is lost. The status marks each such space with `checkpoints_exhausted`.
  do: >-
    Have the edges write to a new space, or to spaces of their own.
origins_near_limit:
  means: >-
    A space has 450,000 origins. From about 600,000 on it may get no further [checkpoints](sessions.md#versions), and its versions grow with each restart.
  do: >-
    Have the edges write to a new space, or to spaces of their own.
neighbours_partial:
  means: >-
    The edge has more spaces or origins than it can list to its [neighbours](../operate/edges.md#neighbours). The excess syncs only through the core.
  do: >-
    Use fewer spaces.
neighbours_off:
  means: >-
    The edge has 3,072 origins without a checkpoint, and has stopped using [neighbours](../operate/edges.md#neighbours).
  do: >-
    Use fewer spaces. Then restart the edge.
  more: |
    Each space may keep 31 origins without a checkpoint.
gossip_down:
  means: >-
    The node cannot listen for gossip, and uses the addresses that it knows.
  do: >-
    Remove the cause that the detail names.
model_server_down:
  means: >-
    A [model server](../integrate/openai.md#fallback) has failed. The next one answers, if there is one.
  do: >-
    Wait if the site is offline; otherwise follow the detail. For status 401, replace the key.

# Regions
region_away:
  means: >-
    Another region is unreachable or not ready.
  do: >-
    Check the link and that region. If it is lost, [restore or remove it](../operate/regions.md#lose-a-region).
  more: |
    A node that started during the outage shows the lag as `not known`, and its metrics count from its start.
region_behind:
  means: >-
    Another region lacks ops that are more than a minute old.
  do: >-
    Wait after an outage or a new placement; otherwise check the link's bandwidth and that region's status.
region_filling:
  means: >-
    This core node started with an empty disk, and is fetching its spaces from other regions.
  do: >-
    Wait. If `region_away` shows too, check the link.
  more: |
    Meanwhile the region is not ready and refuses backups. It and its edges answer `session_away` instead of 404, exports wait, and the
    edges are not `in_sync`. The refill waits for each region that shares its spaces, until that region is back or removed.
region_removed:
  means: >-
    This core node's region was removed, so it serves nothing and redirects its edges.
  do: >-
    Switch it off when its edges have left.
  more: |
    A removed core node serves as before until it reaches another region. Writes that clients made directly at that node reach the cluster
    only if an edge has fetched them.
placement_conflict:
  means: >-
    Two placements were signed without knowledge of each other, and their [merge](../operate/regions.md#concurrent-placements) is in force.
  do: >-
    Check `causeway cluster regions`; placing any rule confirms the result.
space_moved:
  means: >-
    No single region serves all spaces of this edge, so some sync only about once a minute, or not at all.
  do: >-
    [Place](../operate/regions.md#place-spaces) them in one region, or take one out of `spaces`.
failed_over:
  means: >-
    The edge has moved to [another region](../operate/regions.md#failover).
  do: >-
    Check its usual region. The edge returns by itself.
writes_held_back:
  means: >-
    The edge has writes in a space that it was not granted, or that its current region does not take.
  do: >-
    Grant the space, bring a region of that space back, or [place the space](../operate/regions.md#place-spaces).
writes_not_returned:
  means: >-
    The core lacks writes of other nodes in a space that this edge may only read, and the edge has no core node's signature for them.
  do: >-
    Start the node that wrote them, or another edge of the space. If none has them, let one edge that you trust
    [write the space](recovery.md#spaces-that-edges-only-read) for a while.

# Disk, memory and load
disk_low:
  means: >-
    Less than twice `reserve` is free, or a store on armv7 is near its size limit. Imports are refused.
  do: >-
    [Make room](../operate/sizing.md#when-the-disk-fills-up).
disk_reserve:
  means: >-
    Less than `reserve` is free, or a store on armv7 is at its [size limit](../operate/install.md#what-a-node-needs). Writes that add data
    are refused.
  do: >-
    [Make room](../operate/sizing.md#when-the-disk-fills-up).
  more: |
    The node still accepts erasing and clearing, unless the same batch adds something. Expiry, redaction and deleting context values work
    down to half of `reserve`. Below that, erasures can write a quarter of `reserve` until the next compaction or restart. An erasure from
    another node waits behind more than 256 KiB of other changes, so erase at the full node itself.
disk_full:
  means: >-
    This core node's disk is full, so it stores nothing that edges send. Its edges move to another core node.
  do: >-
    Make room. The mode then ends by itself.
  more: |
    The mode begins below half of `reserve`, or when the disk refuses a write. Stopped streams start again once 16 MiB are free. An edge
    without another core node accepts writes at level `local`.
memory_low:
  means: >-
    Only a quarter of the memory is left. Imports are refused.
  do: >-
    Raise the memory limit.
memory_reserve:
  means: >-
    Only an eighth of the memory is left. All writes are refused.
  do: >-
    Raise the memory limit.
overloaded:
  means: >-
    Writes were refused within the last 10 s.
  do: >-
    Find the busiest client, and set a quota or use a faster disk.
stream_bytes_pending:
  means: >-
    This core node's `stream_bytes` has not taken effect yet.
  do: >-
    Give all core nodes the same value, and start those that are down.
  more: |
    The smallest value applies to all. A lower value waits until every core node has stored the changes that would be dropped, which a
    full disk can prevent.
compaction_delayed:
  means: >-
    A compaction has failed or takes too long, so erased or unencrypted data stays on the disk.
  do: >-
    Follow the detail: make room, start or upgrade the other core nodes, or raise `erase_within`; the node tries again.
  more: |
    A compaction begins half of `erase_within` after an erasure, so that many erasures share it, or at once if the disk is full. Clients
    see only short pauses. The log line `compacted` has the duration. A recent start, a long read such as `causeway verify`, and a
    [copy of the whole store](security.md#when-the-whole-store-is-copied) can delay it. At a core node, it fails without a majority of the
    core, or if `streams/` has old streams, as after `cluster recover`. The detail then names the directories to delete.
ingest_paused:
  means: >-
    A full disk or damage keeps an edge from storing deliveries, or a core node from reading a stream (`ingest_paused_N`, with the number of
    the stream).
  do: >-
    Follow the detail; sync resumes by itself. Stop a damaged core node if two others are healthy, so that its edges move.
late_writes:
  means: >-
    Writes arrived for forgotten sessions.
  do: >-
    Read `GET …/late`, write again what you need, and call `DELETE …/late`. Raise `retention`.
  more: |
    An edge that is restored from an old copy can cause late writes too. Send `If-Match` with the deletion, so that it fails after a new write.
    Erase the session to refuse all later writes.

# Restored or damaged data
store_moved:
  means: >-
    The directory was copied, moved or restored.
  do: >-
    If you did that yourself, there is nothing to do. The mode stays until the next start.
  more: |
    Before Linux 4.11, a node can miss a copy, and it reports this mode once after you upgrade such a kernel.
restore_catching_up:
  means: >-
    The node was restored, and clients wait until it has the [erasures made since](recovery.md#erasures-made-since-the-backup).
  do: >-
    Wait until the node has caught up.
restore_unconfirmed:
  means: >-
    The node was restored and cannot catch up with the cluster, so it may show sessions that were erased since.
  do: >-
    Repair its link, or start the other core nodes and regions.
edges_unheard:
  means: >-
    The core node was restored, and the named edges have not given back what they have. They may have the only copy of a write or an erasure.
  do: >-
    Bring those edges online, or revoke the ones that will not return. The node serves meanwhile.
  more: |
    The status lists all of them in `core.unheard_since_restore`, also after a restart. Without certificates, an edge leaves the list when it has been silent for 90 days.
store_failed:
  means: >-
    The disk failed, and the node exits with code 1.
  do: >-
    Check the disk, and restart the node.
store_lost_commits:
  means: >-
    The disk lost acknowledged writes. What the core has is fetched.
  do: >-
    Check the disk; ask clients about the last writes. See [“After a reported loss”](../operate/monitoring.md#after-a-reported-loss) in the manual. The mode stays until the next start.
high_water_unusable:
  means: >-
    The file `highwater` is damaged, and writes may have been lost.
  do: >-
    Check the disk. The mode stays until the next start.
origin_renewed:
  means: >-
    The node took a new origin. It was resumed from a [memory snapshot](recovery.md#snapshots-of-a-running-machine),
    built on the writes of a resumed neighbour, or had a clock that was far ahead.
  do: >-
    Look for a second machine that was resumed from that snapshot. The mode stays until the next start.
op_lost:
  means: >-
    A change was damaged before it reached the core, or a restored core lacks messages that this edge had dropped. A damaged change is
    recovered if another node has it.
  do: >-
    Tell the users of the session or space that the detail names. After damage, check the disk. The mode stays until the next start.
repairs_unverified:
  means: >-
    A repair made before an upgrade may have accepted wrong content.
  do: >-
    Run [`causeway verify`](../operate/monitoring.md#do-two-nodes-hold-the-same). The mode stays until the next start.
messages_doubled:
  means: >-
    Messages were stored twice before an upgrade.
  do: >-
    Redact the message that the detail names. The next start names another one, if any.
conflicts_misranked:
  means: >-
    Before an upgrade, the node showed the wrong one of concurrent values.
  do: >-
    Write the value that you want where the detail says. The next start names another one, if any.
ops_not_reissued:
  means: >-
    Changes that collided with the core's are not stored again yet.
  do: >-
    Make room on the disk. If the mode stays, keep the directory and [export](../develop/import-export.md) the sessions.
history_needed:
  means: >-
    The core lacks messages that this edge has [dropped](../operate/edges.md#less-history-at-an-edge), so later changes wait.
  do: >-
    Restore a newer backup of the core, or start the edges that are off. Otherwise the edge gives the messages up.
  more: |
    The edge gives up 30 s after every known edge has connected, or the core has run for a day, but never while another region is silent.
    It then reports `op_lost`, and sends its later writes. Revoke an edge that will not return, so that the core does not wait for it.
feed_forked:
  means: >-
    This node and the core have different changes from another node.
  do: >-
    Start all core nodes, so that a majority can decide. Look for two nodes with that name.
record_damaged:
  means: >-
    A record is damaged, and is being fetched or rebuilt. An edge is not `in_sync` meanwhile.
  do: >-
    Check the disk. If the mode stays, see [“Damage”](../operate/monitoring.md#damage) in the manual.
file_damaged:
  means: >-
    A file is damaged, and no good copy has come yet.
  do: >-
    Check the disk. If the mode stays, store the file again or erase its session.
  more: |
    If no node has a good copy, the content stays on disk as `ID.damaged`, and backups leave the file out.
files_missing:
  means: >-
    This core node is fetching files from the others.
  do: >-
    Keep the other core nodes running until this ends. If the mode stays, follow the detail.
files_not_compared:
  means: >-
    A core node on a new disk has not reached one of the others, which may have files that it lacks.
  do: >-
    Start that node; replace no other disk until this ends.

# Security
retired:
  means: >-
    The node is leaving the cluster.
  do: >-
    Leave it on until `causeway cluster nodes` says revoked.
  more: |
    The node also sends its neighbours' writes, except in [spaces that it may only read](#writes_not_returned).
revoked:
  means: >-
    The node was removed from the cluster.
  do: >-
    Export what it has not sent, or [invite it again](../operate/cluster.md).
plain_nodes:
  means: >-
    Nodes without a certificate are accepted.
  do: >-
    [Give them certificates](../operate/upgrade.md#give-a-running-cluster-an-identity).
invitation_reused:
  means: >-
    Somebody presented an invitation that was already used.
  do: >-
    Find out who had the invitation. Revoke the node that joined if it is not yours.
vault:
  means: >-
    The node cannot log in to Vault.
  do: >-
    Unseal Vault, or give the node a new secret id. After a 403, look for a [lockout](security.md#secrets) of the role.
web_certificate:
  means: >-
    The API's certificate is missing, does not match, [lacks a new address](../secure/tokens.md#https) or expires within 14 days, or a file
    in `tls.local_dir` cannot be used.
  do: >-
    Remove the cause that the detail names.
token_file:
  means: >-
    A [token file](../secure/tokens.md#token-files) is not renewed: it cannot be written, or was revoked.
  do: >-
    Follow the detail before the token expires.
token_time:
  means: >-
    The clock is behind the [time for tokens](security.md#wrong-clocks).
  do: >-
    Set the clock. If it is right, give the core a time source.
audit:
  means: >-
    The audit file cannot be written, so its lines go to the node's log.
  do: >-
    Check the file's permissions and its disk.

# Clocks
clock_offset:
  means: >-
    causeway's own time is right, but the system clock is wrong.
  do: >-
    Set the system clock.
clock_contested:
  means: >-
    The time sources contradict each other.
  do: >-
    Find the wrong source with `GET /v1/clock` and remove it, or add more sources.
  more: |
    Two sources count only while they agree. `GET /v1/clock` calls a good source `truechimer`, an outvoted one
    `falseticker`, and sources without a majority `contested`.
clock_differs:
  means: >-
    This clock and the core's differ, and neither has a time source.
  do: >-
    Give the core a time source.
clock_unsure:
  means: >-
    No time source answers accurately enough.
  do: >-
    Check the firewall and the servers' names, or use nearer servers.
  more: |
    `GET /v1/clock` calls a source `silent` if it does not answer, `refusing` if it refuses to tell the time, and `unvouched` if it is not
    synchronised itself. `unsynced` in the status line `clock` is not an alarm: it means that the node has no time source.
edge_clocks:
  means: >-
    Some edges of this core node have a clock alarm.
  do: >-
    Check the edges that the detail names.
