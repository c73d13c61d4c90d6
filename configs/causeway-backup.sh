#!/bin/sh
# Backs up a node of this machine, for causeway-backup@.service.
# Usage: causeway-backup.sh core|edge DATA_DIRECTORY BACKUP_DIRECTORY
set -eu
role=$1 data=$2 into=$3
file=$into/$role.backup.gz

if [ -e "$data/trust/node.crt" ]; then
  set -- --data "$data"
elif [ "$role" = core ]; then
  set -- --node "${CAUSEWAY_NODE:-http://127.0.0.1:7001}"
else
  set -- --node "${CAUSEWAY_NODE:-http://127.0.0.1:7101}"
fi

rm -f "$file".part-* # left by a power cut

# The node may share this disk, so the backup gets at most half of the free space:
# df counts blocks of 1024 bytes, and ulimit blocks of 512.
ulimit -f "$(df -Pk "$into" | awk 'NR == 2 { print $4 }')"

# A timer that was missed fires at boot, while a core node is still catching up.
causeway backup "$file" --keep "${BACKUP_KEEP:-3}" --wait "${BACKUP_WAIT:-30m}" "$@"
