import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** How long anything may take. It is reached only when a check fails. */
export const timeoutMs = Number(process.env.CONSOLE_TEST_TIMEOUT_MS ?? 60_000);

const running = new Set();

process.on("exit", () => void endProcesses());
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => process.exit(1));
}

/** Starts a process that ends with this one at the latest. */
export function start(command, args, log) {
  const output = openSync(log, "a");
  const child = spawn(command, args, { stdio: ["pipe", output, output] });
  // Writing to a process that has ended shows in the check that waits for its effect.
  child.stdin.on("error", () => {});
  running.add(child);
  child.on("exit", () => running.delete(child));
  return child;
}

export async function kill(child) {
  if (running.has(child)) {
    child.kill("SIGKILL");
    await once(child, "exit");
  }
}

export function endProcesses() {
  return Promise.all([...running].map(kill));
}

/** The output of a command that must succeed. */
export function run(command, args, input = "") {
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, { timeout: timeoutMs }, (error, stdout) =>
      error ? reject(error) : resolve(stdout),
    );
    child.stdin.on("error", () => {});
    child.stdin.end(input);
  });
}

/** Repeats an assertion until it holds. */
export async function eventually(assertion) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await assertion();
    } catch (error) {
      if (Date.now() > deadline) {
        throw error;
      }
    }
    await sleep(150);
  }
}
