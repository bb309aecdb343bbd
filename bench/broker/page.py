"""The page: one line for each thing that was measured."""
import os
import platform
import statistics

# Scenario, measurement, what it is, and its format.
LINES = [
    *((f"transactions-{n}", key, f"{n} record{'s' if n > 1 else ''} in a transaction: {what}", form)
      for n in (1, 10, 100)
      for key, what, form in (("cpu_us", "broker CPU, µs", "{:,.0f}"), ("per_s", "transactions/s", "{:,.0f}"))),
    ("rebalance-classic", "seconds", "100 consumers, classic protocol: rebalance, ms", "{:.1f}"),
    ("rebalance-classic", "broker_cpu_s", "the same: broker CPU of all rounds, s", "{:.2f}"),
    ("rebalance-consumer", "seconds", "100 consumers, consumer protocol: rebalance, ms", "{:.1f}"),
    ("rebalance-consumer", "broker_cpu_s", "the same: broker CPU of all rounds, s", "{:.2f}"),
    ("compaction", "mb_per_cpu_s", "compaction: MB per second of broker CPU", "{:,.0f}"),
    ("compaction", "wall_s", "compaction: seconds", "{:.1f}"),
    ("compaction", "memory_mb", "compaction: memory that it adds, MB", "{:,.0f}"),
    ("commits", "cpu_us", "offset commit: broker CPU, µs", "{:.1f}"),
    ("commits", "per_s", "offset commits/s", "{:,.0f}"),
    ("start", "seconds", "start with committed offsets, s", "{:.2f}"),
    ("start", "broker_cpu_s", "the same: CPU, s", "{:.2f}"),
    ("start", "rss_mb", "the same: memory, MB", "{:,.0f}"),
]
SHOWN = ("cpu_us", "per_s", "seconds", "broker_cpu_s", "mb_per_cpu_s", "memory_mb", "neighbours_cores")


def text(results, targets, command):
    others = [result["neighbours_cores"] for runs in results.values() for result in runs if "neighbours_cores" in result]
    lines = [
        "# Transactions, groups, committed offsets and compaction\n",
        f"Single nodes on one machine with {os.cpu_count()} cores ({platform.machine()}), in alternating rounds; median [range]. Ratios are taken within a round.",
        f"Other load on the machine: {statistics.median(others):.1f} cores (median).\n" if others else "",
        f"```\n{command}\n```\n",
        f"| | {' | '.join([*targets, *(f'{target} : {targets[0]}' for target in targets[1:])])} |",
        "|---|" + "---:|" * (2 * len(targets) - 1),
    ]
    for scenario, key, what, form in LINES:
        if not any(results.get((scenario, target)) for target in targets):
            continue
        scale = 1000 if what.endswith("ms") else 1
        values = [[scale * result[key] for result in results.get((scenario, target), [])] for target in targets]
        ratios = [[mine / base for mine, base in zip(others, values[0]) if base] for others in values[1:]]
        cells = [spread(of, form) for of in values] + [spread(of, "{:.2f}") for of in ratios]
        lines.append(f"| {what} | {' | '.join(cells)} |")
    return "\n".join(lines) + "\n"


def spread(values, form):
    if not values:
        return "failed"
    middle, least, most = (form.format(of(values)) for of in (statistics.median, min, max))
    return middle if len(values) == 1 else f"{middle} [{least}..{most}]"


def short(result):
    return ", ".join(f"{key} {result[key]:.4g}" for key in SHOWN if key in result)
