// The licences of the libraries in the bundle. With --print it prints them, for the notices of the packages.
import { readdirSync, readFileSync } from "node:fs";

const root = new URL("..", import.meta.url);
const notBundled = /^node_modules\/@?esbuild\b/;

export function licenses() {
  const { packages } = JSON.parse(readFileSync(new URL("package-lock.json", root), "utf8"));
  return Object.entries(packages)
    .filter(([path]) => path !== "" && !notBundled.test(path))
    .map(([path, { version }]) => `${path.replace("node_modules/", "")} ${version}\n\n${licenseText(path)}\n`)
    .join(`\n${"-".repeat(79)}\n`);
}

function licenseText(path) {
  const name = readdirSync(new URL(path, root)).find((file) => /^licen[cs]e/i.test(file));
  if (name === undefined) {
    throw new Error(`${path} has no licence file, so it cannot be bundled`);
  }
  return readFileSync(new URL(`${path}/${name}`, root), "utf8").trim();
}

if (process.argv[2] === "--print") {
  process.stdout.write(licenses());
}
