"""The benchmark of bench/cluster on four brokers in ZooKeeper mode, beside Apache Kafka 3.9.2: see README.md."""

import functools
import os
import sys
import tempfile

import compare  # type: ignore[import]
from harness.ensemble import Ensemble
from side_by_side import PROJECT  # type: ignore[import]

TARGETS = [os.path.join(PROJECT, "bench", "targets", f"{name}.ini")
           for name in ("apache-kafka-3.9.2", "barnabas-zookeeper")]


def main() -> None:
    options = compare.options(__doc__)
    # The failures must be further apart than the session timeout of 18 s.
    options.set_defaults(targets=TARGETS, patience=25, out=os.path.join(PROJECT, "out", "bench", "zookeeper"))
    arguments = options.parse_args()
    sys.path.append(arguments.kit)
    from on_zookeeper import ZooKeeperNodes

    with tempfile.TemporaryDirectory(prefix="barnabas-bench-") as folder:
        ensemble = Ensemble(folder, chroot="")
        try:
            ensemble.start()
            cluster = functools.partial(ZooKeeperNodes, ensemble=ensemble)
            compare.compare(arguments, cluster, "bench/zookeeper/run seeds", "a ZooKeeper server")
        finally:
            ensemble.kill()


if __name__ == "__main__":
    main()
