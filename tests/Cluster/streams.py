"""An application of Java's Kafka Streams counts words exactly once while the brokers under it are killed one after the other."""

import itertools
import os
import struct
import threading
import time

from harness.commands import ROOT, kafka
from harness.nodes import PARTITIONS
from harness.processes import spawn, tail
from harness.waiting import Failed, Wrong

SOURCE = os.path.join(ROOT, "tests", "Barnabas.Streams.Tests", "Running", "WordCount.java")
WORDS = [f"word {number}" for number in range(40)]
LAST_SECONDS = 120


def run(cluster, rounds, rest, rate):
    """Every node is killed `rounds` times. Returns what one can tell of it."""
    cluster.format("barnabas")
    cluster.start("barnabas")
    for topic in ("words", "words-counts", "words-minutes"):
        cluster.create_topic(topic)
    log = cluster.log_path("application")
    with open(log, "wb") as out:
        application = spawn([*kafka(SOURCE), cluster.address, "words-application", "words", os.path.join(cluster.folder, "state"), "classic"],
                            stdin=-1, stdout=out, stderr=out)
    writer = Writer(cluster.address, rate)
    writer.start()
    await_counts(cluster, {}, application, log)
    for node in itertools.chain.from_iterable([cluster.nodes] * rounds):
        time.sleep(rest)
        node.kill()
        time.sleep(rest)
        node.start("barnabas")
        cluster.wait_in_sync()
    expected = writer.finish()
    updates = await_counts(cluster, expected, application, log)
    application.stdin.close()
    if code := application.wait(60):
        raise Failed(f"the application ended with {code}; {tail(log)}")
    return f"{sum(expected.values())} words, {updates} committed counts, {rounds * len(cluster.nodes)} kills"


class Writer(threading.Thread):
    """An idempotent producer that knows how often each word is in the topic."""

    def __init__(self, address, rate):
        super().__init__(daemon=True)
        self.address, self.rate, self.ending = address, rate, False
        self.counts, self.failures = dict.fromkeys(WORDS, 0), []

    def run(self):
        from confluent_kafka import Producer

        producer, began, number = Producer({
            "bootstrap.servers": self.address, "enable.idempotence": True, "linger.ms": 5, "message.timeout.ms": 180000,
            "socket.timeout.ms": 10000, "log_level": 0}), time.monotonic(), 0
        while not self.ending:
            while number < (time.monotonic() - began) * self.rate:
                # The words come in another order in each round, and on all partitions.
                word = WORDS[(number * 7 + number // len(WORDS)) % len(WORDS)]
                producer.produce("words", word, partition=number % PARTITIONS, on_delivery=self.delivered)
                number += 1
            producer.poll(0.01)
        if left := producer.flush(180):
            self.failures.append(f"{left} without an answer")

    def delivered(self, error, message):
        if error:
            self.failures.append(str(error))
        else:
            self.counts[message.value().decode()] += 1

    def finish(self):
        self.ending = True
        self.join()
        if self.failures:
            raise Wrong(f"{len(self.failures)} words were not written: {self.failures[0]}")
        return self.counts


def await_counts(cluster, expected, application, log):
    """Until the last committed counts are the expected ones; any at all, if none are given. A count that is committed twice, or
    less than an earlier one, is wrong at once. Returns the number of counts."""
    from confluent_kafka import Consumer, TopicPartition

    consumer = Consumer({"bootstrap.servers": cluster.address, "group.id": "judge", "isolation.level": "read_committed",
                         "auto.offset.reset": "earliest", "enable.auto.commit": False, "log_level": 0})
    consumer.assign([TopicPartition("words-counts", partition, 0) for partition in range(PARTITIONS)])
    counts, updates, deadline = {}, 0, time.monotonic() + LAST_SECONDS
    try:
        while not counts or any(counts.get(word) != count for word, count in expected.items()):
            if application.poll() is not None:
                raise Failed(f"the application ended by itself with {application.returncode}; {tail(log)}")
            if time.monotonic() > deadline:
                different = {word: (count, counts.get(word)) for word, count in expected.items() if counts.get(word) != count}
                raise Wrong(f"after {LAST_SECONDS} s written and counted differ: {different or 'nothing was counted'}; {tail(log)}")
            for message in consumer.consume(500, 0.2):
                if message.error():
                    continue
                word, (count,) = message.key().decode(), struct.unpack(">q", message.value())
                if count <= counts.get(word, 0) or (expected and count > expected[word]):
                    raise Wrong(f"'{word}' was counted up to {counts.get(word)}, then {count}; written {expected.get(word)} times")
                counts[word], updates = count, updates + 1
    finally:
        consumer.close()
    return updates
