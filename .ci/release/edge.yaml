# Settings of the service causeway-edge. Add yours below; upgrades do not change this file.
# All settings: /usr/share/doc/causeway/examples/edge.yaml
# To check this file: sudo causeway edge --config /etc/causeway/edge.yaml --check
data: /var/lib/causeway/edge
