"""The leg `bad-disks`: one disk fills up and another fails, while one producer sends the text."""

import os
from pathlib import Path

from clients import SteadyProducer
from harness import disks
from harness.cluster import Cluster
from harness.nodes import loopback
from disk import wait_until_replicated, wait_until_stored


# The first also holds the metadata.
DISKS = ("a", "b")
MEGABYTES = 512


def cluster_on_small_disks(folder, rebalance_delay_ms):
    os.makedirs(folder)
    library = disks.build_library(folder)
    mounted = [disks.mount_disks(Path(folder, f"node-{number}"), DISKS, library, MEGABYTES) for number in (1, 2, 3)]
    directories = tuple(f"{name}/data" for name in DISKS)
    places = [loopback()._replace(enter=prefix, directories=directories) for _, prefix in mounted]
    cluster = Cluster(folder, rebalance_delay_ms, places)
    for node, (own, _) in zip(cluster.nodes, mounted, strict=True):
        node.disks = own
    return cluster


def produce_through_faults(cluster, topic, lines, seconds):
    """Returns what was done, in words. Each fault lasts until a part of the text has been stored in spite of it."""
    producer = SteadyProducer(cluster, topic, "lz4", lines, seconds, limit=0.25)
    try:
        wait_until_stored(cluster, topic, 0.2 * len(lines))
        full = cluster.leader(topic)
        full.disks["a"].fill()
        producer.limit = 0.5
        wait_until_stored(cluster, topic, 0.5 * len(lines))
        full.disks["a"].repair()
        # It must return without a restart.
        wait_until_replicated(cluster)

        failed = cluster.nodes[full.number % len(cluster.nodes)]
        failed.disks["b"].fail()
        producer.limit = 0.8
        wait_until_stored(cluster, topic, 0.8 * len(lines))
        failed.stop()
        failed.disks["b"].repair()
        producer.limit = 1
        failed.start("barnabas")
        wait_until_replicated(cluster)
        producer.finish()
    finally:
        producer.stop()
    return f"a disk of node {full.number} was full, and one of node {failed.number} failed"
