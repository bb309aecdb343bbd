import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { byteRate } from "../text/format";
import { Card } from "./Card";

export interface Line {
  label: string;
  values: (number | null)[];
}

interface Props {
  title: string;
  /** Seconds since 1970. */
  times: number[];
  lines: Line[];
  format: (value: number | null) => string;
}

// Each can be told from the others, on light and on dark.
const colors = ["#3b82d6", "#e09a1f", "#1fa98c", "#b266d9", "#e0607e", "#7d9a2d", "#38a9c9", "#a9795a"];
const powersOfTwo = Array.from({ length: 50 }, (_, power) => 2 ** power);
const height = 128;
const spanMinSeconds = 60;

/** Lines over time. The legend shows the latest values, or those under the pointer. */
export function Chart({ title, times, lines, format }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot>();
  const [pointed, setPointed] = useState<number | null>(null);

  useEffect(() => {
    const element = box.current;
    if (!element) {
      return;
    }
    const created = new uPlot(options(element, lines.length, format, setPointed), undefined, element);
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    setPlot(created);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [lines.length, format]);

  useEffect(() => {
    if (plot?.series.length === lines.length + 1) {
      plot.setData([times, ...lines.map((line) => line.values)]);
    }
  }, [plot, times, lines]);

  return (
    <Card title={title}>
      <div class="chart" ref={box} role="img" aria-label={`Chart: ${title}`} />
      <ul class="legend">
        {lines.map(({ label, values }, index) => (
          <li key={label}>
            <i style={{ background: colors[index % colors.length] }} />
            {label} <b>{format(values.at(pointed ?? -1) ?? null)}</b>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function options(
  element: HTMLElement,
  lineCount: number,
  format: Props["format"],
  onPoint: (index: number | null) => void,
): uPlot.Options {
  const axis = {
    stroke: "#748598",
    font: `11px ${getComputedStyle(element).fontFamily}`,
    ticks: { show: false },
  };
  const clock = (seconds: number) => new Date(seconds * 1000).toTimeString().slice(0, 8);
  return {
    width: element.clientWidth,
    height,
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    padding: [8, 24, 0, 0],
    hooks: { setCursor: [(plot) => onPoint(plot.cursor.idx ?? null)] },
    scales: {
      x: { range: timeRange },
      y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : 4] },
    },
    axes: [
      { ...axis, size: 28, gap: 9, space: 80, grid: { show: false }, values: (_, splits) => splits.map(clock) },
      {
        ...axis,
        size: 72,
        ...(format === byteRate && { incrs: powersOfTwo }),
        grid: { stroke: "#8394a52e", width: 1 },
        values: (_, splits) => splits.map(format),
      },
    ],
    series: [
      {},
      ...Array.from({ length: lineCount }, (_, index) => {
        const stroke = colors[index % colors.length];
        return {
          stroke,
          fill: `${stroke}12`,
          width: 1.75,
          points: { show: false, size: 4, fill: stroke, filter: isolated },
        };
      }),
    ],
  };
}

/** From the data, because uPlot stretches the range that it passes to a day if there is only one point. */
function timeRange({ data: [times] }: uPlot): [number, number] {
  const last = times?.[times.length - 1] ?? Date.now() / 1000;
  return [Math.min(times?.[0] ?? last, last - spanMinSeconds), last];
}

/** The points of a line that have no neighbour, and so would not be drawn. */
function isolated(plot: uPlot, line: number): number[] {
  const values = Array.from(plot.data[line] ?? [], (value) => value !== null);
  return [...values.keys()].filter((index) => values[index] && !values[index - 1] && !values[index + 1]);
}
