apiVersion: v2
name: raft-lite
description: A cluster of Raft Lite nodes, a replicated key-value store with locks, leader elections and watches
type: application
version: 3.0.0-SNAPSHOT
appVersion: 3.0.0-SNAPSHOT
# The first version with the time zone of a CronJob.
kubeVersion: ">=1.27.0-0"
