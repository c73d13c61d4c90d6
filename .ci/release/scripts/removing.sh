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
# RPM removes the files that installed.sh created, even edited ones.
if [ "$1" = 0 ]; then
  for name in core.yaml edge.yaml; do
    file=/etc/causeway/$name
    if [ -f "$file" ] && [ "$(cat "$file")" != "$(cat "/usr/share/causeway/$name")" ]; then
      cp -p "$file" "$file.rpmsave"
      echo "causeway: $file is saved as $file.rpmsave"
    fi
  done
fi
