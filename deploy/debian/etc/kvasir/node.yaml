# Settings of kvasir-node. `kvasir node --show-settings` prints all, docs/SETTINGS.md explains them.
id: node-1
data: /var/lib/kvasir/node
control-planes: 127.0.0.1:7500
