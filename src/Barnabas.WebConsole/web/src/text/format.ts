import type { I64 } from "../api/common";

/** What stands for a value that is not known. */
export const unknown = "–";

const grouped = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function count(value: number | I64 | null): string {
  return value === null ? unknown : grouped.format(typeof value === "string" ? BigInt(value) : value);
}

export function plural(value: number, noun: string): string {
  return `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function bytes(value: number | null): string {
  if (value === null) {
    return unknown;
  }
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), byteUnits.length - 1);
  const scaled = value / 1024 ** power;
  return `${Number(scaled.toFixed(power > 0 && scaled < 100 ? 1 : 0))} ${byteUnits[power]}`;
}

export function rate(value: number | null): string {
  return value === null ? unknown : `${compact.format(value)}/s`;
}

export function byteRate(value: number | null): string {
  return value === null ? unknown : `${bytes(value)}/s`;
}

export function milliseconds(value: number | null): string {
  return value === null ? unknown : `${Number(value.toPrecision(value < 100 ? 2 : 3))} ms`;
}

export function duration(seconds: number | null): string {
  if (seconds === null) {
    return unknown;
  }
  const whole = Math.max(0, Math.round(seconds));
  const parts = [
    [Math.floor(whole / 86_400), "d"],
    [Math.floor(whole / 3600) % 24, "h"],
    [Math.floor(whole / 60) % 60, "min"],
    [whole % 60, "s"],
  ] as const;
  const first = parts.findIndex(([amount]) => amount > 0);
  const largest = parts.slice(first, first + 2).filter(([amount]) => amount > 0);
  return whole === 0 ? "0 s" : largest.flat().join(" ");
}

export function ago(time: number | null): string {
  return time === null ? unknown : `${duration((Date.now() - time) / 1000)} ago`;
}

/** Local time as 2031-04-05T06:07:08.009, the form of a date input; null if no date can hold it. */
export function localTime(time: number): string | null {
  const shifted = new Date(time - new Date(time).getTimezoneOffset() * 60_000);
  return Number.isNaN(shifted.getTime()) ? null : shifted.toISOString().slice(0, -1);
}

export function timestamp(time: I64): string {
  return time === "-1" ? unknown : (localTime(Number(time))?.replace("T", " ") ?? time);
}

/** "under-replicated" and "PreparingRebalance" as words. */
export function words(name: string): string {
  const spaced = name.replace(/([a-z])([A-Z])/g, "$1 $2").replace(/_/g, " ");
  return spaced.charAt(0).toUpperCase() + spaced.slice(1).toLowerCase();
}

/** 0, 1, 2, 5 as "0–2, 5". */
export function ranges(numbers: number[]): string {
  const runs: [number, number][] = [];
  for (const number of numbers.toSorted((a, b) => a - b)) {
    const last = runs.at(-1);
    if (last?.[1] === number - 1) {
      last[1] = number;
    } else {
      runs.push([number, number]);
    }
  }
  return runs.map(([first, last]) => (first === last ? first : `${first}–${last}`)).join(", ");
}

export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.?!]$/.test(text) ? "" : ".");
}
