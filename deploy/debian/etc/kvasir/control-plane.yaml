# Settings of kvasir-control-plane. `kvasir control-plane --show-settings` prints all, docs/SETTINGS.md explains them.
id: cp1
data: /var/lib/kvasir/control-plane

# The number of replicas of all data. 1 suits a single machine and gives no redundancy. For a cluster of three or more nodes, set 3
# before the first start, or later run `kvasir cluster replication-factor 3`.
replication-factor: 1
