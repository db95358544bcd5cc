apiVersion: v2
name: quorate
description: A Raft cluster of Quorate nodes, for automatic MySQL and MariaDB failover
# The tarball's copy has the version of its build.
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
