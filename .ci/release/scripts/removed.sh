#!/bin/sh
# Conversations, keys and their user stay, also after a purge.
set -e
if [ "$1" = purge ]; then
  rm -f /etc/causeway/core.yaml /etc/causeway/edge.yaml
  for dir in /etc/causeway /var/lib/causeway /var/lib/causeway-backup /var/lib/causeway-tokens; do
    if [ -d "$dir" ] && [ -n "$(ls -A "$dir")" ]; then
      echo "causeway: $dir is kept, and may hold conversations or keys"
    fi
  done
fi
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
fi
