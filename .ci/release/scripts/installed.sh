#!/bin/sh
# After the files are there, for Debian and RPM packages alike.
set -e
if command -v systemd-sysusers >/dev/null; then
  systemd-sysusers causeway.conf
elif ! getent passwd causeway >/dev/null; then
  useradd --system --user-group --no-create-home --home-dir /var/lib/causeway --shell /usr/sbin/nologin causeway
fi
install -d -m 0700 -o causeway -g causeway /var/lib/causeway

# Earlier packages installed files that set every key, so that none could be added.
unedited='
6dc60e5b960360455297740ab091d88fca33623683b0732f2ab153c83be58ee3 core.yaml 0.2.0
eb499fcbe4912416c6e699c64bbde5a94235dab0d0091ab1e273b51b9c7b8d18 edge.yaml 0.2.0
50d4511005747db1d61d727c23e3a5e9da02ca11303bbfd1259a6b30535fcd78 core.yaml 0.3.0
76c4ff621926ef4a22c9208139088811fef1e503e017cee8bd60c0f072fe29ed edge.yaml 0.3.0
e264e70c7e27581046f2a69749dc83583671ebe9839d2b5fdfa8f883135af45c core.yaml 0.4.0
d0f639b3e9ca9b049982f243384bb5e39e6d14990b2c2ae2b1867a37e7ded828 edge.yaml 0.4.0
256a075dc07eace9240efca55446e0605a17cb45c653774d8bee39fb650e7103 core.yaml 0.5.0
c38d79d5ff9a76a075ad89439a60549a3bdd392d67b7fcdd356e20a34f60e5a6 edge.yaml 0.5.0
'
for name in core.yaml edge.yaml; do
  file=/etc/causeway/$name
  if [ -L "$file" ]; then
    continue
  elif [ ! -e "$file" ]; then
    install -m 0644 "/usr/share/causeway/$name" "$file"
  else
    sum=$(sha256sum <"$file")
    case "$unedited" in
    *"${sum%% *} $name"*) cp "/usr/share/causeway/$name" "$file" ;;
    esac
  fi
done

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # Only nodes that run. If one does not come back, the upgrade fails, so that a rollout stops.
  systemctl try-restart causeway-core.service causeway-edge.service
fi

if [ ! -e /var/lib/causeway/core ] && [ ! -e /var/lib/causeway/edge ]; then
  cat <<'TEXT'
causeway is installed. To make this machine an edge of your cluster:
  sudo causeway cluster join INVITATION
  sudo systemctl enable --now causeway-edge
A core node prints an invitation with: sudo causeway cluster invite NAME
For a new cluster, see "Set up a cluster" in the manual. The settings are in /etc/causeway.
TEXT
fi
