"""The leg `rewind`: a leader stalls while a consumer asks it for the first offset of a partition.

librdkafka asks the next leader and reads on. When the request to the first leader ends at last, with an answer or an
error, librdkafka repeats the lookup (rd_kafka_toppar_handle_Offset). If the application has called seek meanwhile, the
result replaces the position, and the partition is delivered again from its beginning. This leg shows that with either
server. It requires that a consumer which names its offset, as the copiers do, reads each record once.
"""

import time

from harness.foreign_clients import produce
from harness.nodes import PARTITIONS
from harness.waiting import Failed, Wrong

RECORDS = 1200
WAIT_SECONDS = 90
# librdkafka repeats its lookup after half a second.
WATCH_SECONDS = 5


def run(cluster, server):
    # Imported here, because the leg is skipped where the library is missing.
    from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition

    cluster.format(server)
    cluster.start(server)
    cluster.create_topic("source")
    path = cluster.log_path("input")
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(f"key {number}\t{number}\n" for number in range(RECORDS))
    produce(cluster, "source", "none", path)
    cluster.wait_in_sync()

    settings = {"bootstrap.servers": cluster.address, "group.id": "rewind", "enable.auto.commit": False,
                "topic.metadata.refresh.interval.ms": 500}
    by_lookup, by_offset = Consumer(settings), Consumer(settings)
    try:
        count = by_lookup.get_watermark_offsets(TopicPartition("source", 0), 30)[1]
        # Both know every leader, and are connected to it, before one of them stalls.
        for consumer in (by_lookup, by_offset):
            consumer.assign([TopicPartition("source", partition, 0) for partition in range(1, PARTITIONS)])
        read({by_lookup: [], by_offset: []}, WAIT_SECONDS, until=RECORDS - count)
        leader = cluster.leader("source")
        leader.server.freeze()
        by_lookup.incremental_assign([TopicPartition("source", 0, OFFSET_BEGINNING)])
        by_offset.incremental_assign([TopicPartition("source", 0, 0)])
        offsets = {by_lookup: [], by_offset: []}
        read(offsets, WAIT_SECONDS, until=count)
        if any(len(found) < count for found in offsets.values()):
            raise Failed(f"of {count} records the consumers read {[len(found) for found in offsets.values()]}")
        # As after an aborted transaction: the last record is read again.
        for consumer, found in offsets.items():
            consumer.seek(TopicPartition("source", 0, found.pop()))
        read(offsets, WAIT_SECONDS, until=count)
        leader.server.thaw()
        read(offsets, WATCH_SECONDS)
    finally:
        by_lookup.close()
        by_offset.close()
    if offsets[by_offset] != list(range(count)):
        raise Wrong(f"the consumer that began at offset 0 read {offsets[by_offset]}")
    if offsets[by_lookup] not in (list(range(count)), 2 * list(range(count))):
        raise Wrong(f"the consumer that looked its offset up read {offsets[by_lookup]}")
    return (f"{server}: of {count} records, {len(offsets[by_lookup])} were delivered after librdkafka's lookup "
            f"and {len(offsets[by_offset])} without it")


def read(offsets, seconds, until=float("inf")):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline and any(len(found) < until for found in offsets.values()):
        for consumer, found in offsets.items():
            found += [message.offset() for message in consumer.consume(500, 0.1) if not message.error()]
