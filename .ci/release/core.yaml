# Settings of the service causeway-core. Add yours below; upgrades do not change this file.
# All settings: /usr/share/doc/causeway/examples/core.yaml
# To check this file: sudo causeway core --config /etc/causeway/core.yaml --check
data: /var/lib/causeway/core
