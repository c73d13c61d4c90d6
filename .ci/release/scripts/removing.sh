#!/bin/sh
# Before the files go: "remove" is Debian's word, 0 that of RPM. An upgrade leaves nodes running.
set -e
case "$1" in
remove | 0)
  if [ -d /run/systemd/system ]; then
    systemctl disable --now causeway-backup@core.timer causeway-backup@edge.timer
    systemctl disable --now causeway-core.service causeway-edge.service
  fi
  ;;
esac
